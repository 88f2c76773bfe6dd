package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

// Each public listener accepts maxConnections at a time, which bounds the memory that callers can occupy. One
// connection of HTTP/2 carries up to maxStreams requests, and keeps a buffer for its largest frame.
const (
	maxConnections = 4096
	maxStreams     = 16
	maxFrameBytes  = 16 << 10
)

// A caller can keep a connection waiting in four ways, and each has a [waitingRoom] of its own, so that a flood of one
// kind displaces nobody of another. Together they leave an eighth of a listener to requests that are being served.
const (
	maxSilent          = maxConnections / 8 // not known yet to be TLS or plain
	maxWithoutHeader   = maxConnections * 3 / 8
	maxUnfinishedBody  = maxConnections / 4
	maxUnreadResponses = maxConnections / 8
)

// takeTurnsWhenCrowded turns a server's keep-alives off, from when its open connections exceed three quarters of limit
// until they are down to half. Otherwise callers could keep every connection for good, with a request now and then.
// A new connection waits in the room withoutHeader until its state first changes, as it does in HTTP/1 when a header
// has arrived. Every state is also reported to [meterState].
func takeTurnsWhenCrowded(s *http.Server, limit int, withoutHeader *waitingRoom) {
	var (
		mu        sync.Mutex
		open      int
		isCrowded bool
	)

	s.ConnState = func(conn net.Conn, state http.ConnState) {
		meterState(conn, state)
		if state == http.StateNew {
			withoutHeader.enter(conn)
		} else {
			withoutHeader.leave(conn)
		}

		// These are the states between a connection's beginning and its end, which do not change the count.
		if state == http.StateActive || state == http.StateIdle {
			return
		}

		mu.Lock()
		defer mu.Unlock()
		if state == http.StateNew {
			open++
		} else { // closed or hijacked
			open--
		}

		// The gap between the two thresholds keeps the server from switching at every connection.
		switch {
		case !isCrowded && open > limit*3/4:
			isCrowded = true
			s.SetKeepAlivesEnabled(false)
		case isCrowded && open <= limit/2:
			isCrowded = false
			s.SetKeepAlivesEnabled(true)
		}
	}
}

// waitingRoom holds the connections that wait for their callers. When it is full, a new one displaces the one that is
// furthest behind. Otherwise callers who are slow, or do nothing at all, could fill a listener. It is safe for
// concurrent use.
type waitingRoom struct {
	capacity int

	mu     sync.Mutex
	queue  list.List             // of *waiter, in the order of arrival
	places map[any]*list.Element // by ticket
}

// waiter is a connection in a [waitingRoom].
type waiter struct {
	ticket any
	conn   net.Conn
	since  time.Time // when it entered, plus the time that it has been granted
}

func newWaitingRoom(capacity int) *waitingRoom {
	return &waitingRoom{capacity: capacity, places: map[any]*list.Element{}}
}

// enter adds a connection, which is its own ticket.
func (room *waitingRoom) enter(conn net.Conn) { room.enterWith(conn, conn) }

// enterWith adds a connection under a ticket that is not in the room. If the room is full, it first closes the
// connection that is furthest behind.
func (room *waitingRoom) enterWith(ticket any, conn net.Conn) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if room.queue.Len() >= room.capacity {
		room.displace()
	}
	room.places[ticket] = room.queue.PushBack(&waiter{ticket: ticket, conn: conn, since: time.Now()})
}

// displace closes the connection that is furthest behind. The caller holds the mutex, and the room is not empty.
func (room *waitingRoom) displace() {
	slowest := room.queue.Front().Value.(*waiter)
	for place := room.queue.Front(); place != nil; place = place.Next() {
		if other := place.Value.(*waiter); other.since.Before(slowest.since) {
			slowest = other
		}
	}
	room.queue.Remove(room.places[slowest.ticket])
	delete(room.places, slowest.ticket)

	conn := slowest.conn
	if encrypted, ok := conn.(*tls.Conn); ok { // its Close writes to the caller, and could wait for them
		conn = encrypted.NetConn()
	}
	_ = conn.Close() // the caller may have closed it first
}

// maxLead is how far a waiter may be ahead of one who enters now. It bridges a pause in an upload. Without it, callers
// who had sent much at once could stall in a full room for minutes, and each newcomer would be the next to go.
const maxLead = 5 * time.Second

// grant lets a ticket count as if it had entered some time later, up to maxLead from now, if it is in the room.
func (room *waitingRoom) grant(ticket any, earned time.Duration) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		waiting := place.Value.(*waiter)
		untilMaxLead := time.Since(waiting.since) + maxLead
		waiting.since = waiting.since.Add(min(earned, untilMaxLead))
	}
}

// leave takes a ticket out, if it is in the room.
func (room *waitingRoom) leave(ticket any) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		room.queue.Remove(place)
		delete(room.places, ticket)
	}
}
