package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

// These limits bound the memory that clients can occupy. Each public listener accepts at most maxConnections at a time.
// An HTTP/2 connection carries at most maxStreams concurrent requests. It keeps a buffer as large as its largest frame,
// which maxFrameBytes limits.
const (
	maxConnections = 4096
	maxStreams     = 16
	maxFrameBytes  = 16 << 10
)

// A slow or malicious client can stall a connection in four ways: by sending nothing, by not finishing its header, by
// not finishing its body, or by not reading the response. These constants limit the connections that are stalled in
// each way.
//
// Each way has its own [waitingRoom], so that a flood of one kind cannot evict connections of another kind. The limits
// add up to seven eighths of maxConnections, which leaves an eighth for requests that are being served.
const (
	maxSilent          = maxConnections / 8 // waiting for the first byte, which tells TLS from plain HTTP
	maxWithoutHeader   = maxConnections * 3 / 8
	maxUnfinishedBody  = maxConnections / 4
	maxUnreadResponses = maxConnections / 8
)

// disableKeepAlivesWhenCrowded stops clients from occupying all of a server's connections indefinitely by sending an
// occasional request. It disables keep-alives when the number of open connections exceeds three quarters of the limit.
// It enables them again when the number has fallen to half of the limit.
//
// It does this by setting s.ConnState, and that hook also guards against slow request headers. Each new connection
// stays in the given [waitingRoom] until its state first changes, which in HTTP/1 means that a header has arrived. A
// full room closes its slowest connection. The hook also reports every change of state to [meterState], which limits
// the memory of incomplete headers.
func disableKeepAlivesWhenCrowded(s *http.Server, limit int, withoutHeader *waitingRoom) {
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

		// These two states neither open nor close a connection, so the count is unchanged.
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

		// Use two different thresholds, so that the server does not switch back and forth with every connection.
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

// waitingRoom limits how many connections may be waiting for a slow client, so that slow or idle clients cannot use up
// all of a listener's connections. When the room is full, adding a connection closes the connection that has waited
// longest. A client that is making progress can earn credit against its waiting time; see [waitingRoom.grant].
//
// Each entry is identified by a ticket, which is any comparable value. A waitingRoom is safe for concurrent use.
type waitingRoom struct {
	capacity int

	mu     sync.Mutex
	queue  list.List             // holds *waiter values, in order of arrival
	places map[any]*list.Element // the element of queue for each ticket
}

// waiter is an entry in a [waitingRoom]: a connection on which the server is waiting for the client. The ticket is the
// key that identifies the entry.
type waiter struct {
	ticket any
	conn   net.Conn
	since  time.Time // when the wait began, moved later by any credit from grant
}

func newWaitingRoom(capacity int) *waitingRoom {
	return &waitingRoom{capacity: capacity, places: map[any]*list.Element{}}
}

// enter is like [waitingRoom.enterWith], but uses the connection itself as the ticket.
func (room *waitingRoom) enter(conn net.Conn) { room.enterWith(conn, conn) }

// enterWith records that the server has begun to wait for the client on conn. If the room is full, it first closes the
// connection that has waited longest. The ticket is the key for later calls to leave and grant, and must not be in the
// room already.
func (room *waitingRoom) enterWith(ticket any, conn net.Conn) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if room.queue.Len() >= room.capacity {
		room.evictLongestWaiting()
	}
	room.places[ticket] = room.queue.PushBack(&waiter{ticket: ticket, conn: conn, since: time.Now()})
}

// evictLongestWaiting makes space in the room by closing and removing the connection that has waited longest, after any
// credit from [waitingRoom.grant]. The caller must hold room.mu, and the room must not be empty.
func (room *waitingRoom) evictLongestWaiting() {
	slowest := room.queue.Front().Value.(*waiter)
	for place := room.queue.Front(); place != nil; place = place.Next() {
		if other := place.Value.(*waiter); other.since.Before(slowest.since) {
			slowest = other
		}
	}
	room.queue.Remove(room.places[slowest.ticket])
	delete(room.places, slowest.ticket)

	conn := slowest.conn
	if encrypted, ok := conn.(*tls.Conn); ok { // bypass TLS, whose Close writes to the client and could block
		conn = encrypted.NetConn()
	}
	_ = conn.Close() // the connection may be closed already
}

// maxLead limits the credit that a connection in a [waitingRoom] can save up by sending data. The credit protects an
// upload from eviction during a short pause. Without a limit, clients could send a lot at once and then stall for
// minutes, while every new connection would be the next to be evicted.
const maxLead = 5 * time.Second

// grant rewards a client that is making progress. A full room closes the connection that has waited longest, so grant
// subtracts the given credit from this client's waiting time. The client can save up at most maxLead of credit for
// later.
//
// The ticket identifies the client's entry in the room. If there is no such entry, grant does nothing.
func (room *waitingRoom) grant(ticket any, earned time.Duration) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		waiting := place.Value.(*waiter)
		untilMaxLead := time.Since(waiting.since) + maxLead
		waiting.since = waiting.since.Add(min(earned, untilMaxLead))
	}
}

// leave records that the wait identified by ticket is over, so that the room will not close its connection. It does
// nothing if the ticket is not in the room.
func (room *waitingRoom) leave(ticket any) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		room.queue.Remove(place)
		delete(room.places, ticket)
	}
}
