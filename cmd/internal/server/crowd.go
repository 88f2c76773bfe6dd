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
// It sets the hook s.ConnState, which also guards against slow request headers in two ways:
//
//   - It keeps each new connection in the given [waitingRoom] until its state changes (in HTTP/1, until a header
//     arrives). A full room closes its slowest connection.
//   - It calls [meterState], which limits the memory of incomplete headers.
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
// key that identifies the entry. A client that makes progress earns credit against its waiting time; see
// [waitingRoom.grant].
type waiter struct {
	ticket any
	conn   net.Conn
	since  time.Time // when the wait began, moved later by any credit from grant
}

func newWaitingRoom(capacity int) *waitingRoom {
	return &waitingRoom{capacity: capacity, places: map[any]*list.Element{}}
}

// enter records that the server has begun to wait for the client on conn. It is like [waitingRoom.enterWith], but later
// calls identify the wait by the connection itself.
func (room *waitingRoom) enter(conn net.Conn) { room.enterWith(conn, conn) }

// enterWith records that the server has begun to wait for the client on conn. If too many connections are waiting, it
// first closes the one that has waited longest. The ticket identifies this wait to [waitingRoom.leave] and
// [waitingRoom.grant], and must not be in use already.
func (room *waitingRoom) enterWith(ticket any, conn net.Conn) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if room.queue.Len() >= room.capacity {
		room.evictLongestWaiting()
	}
	room.places[ticket] = room.queue.PushBack(&waiter{ticket: ticket, conn: conn, since: time.Now()})
}

// evictLongestWaiting makes space in the room by closing and removing the connection that has waited longest. Extra
// time that [waitingRoom.grant] has allowed a connection does not count as waiting. The caller must hold room.mu, and
// the room must not be empty.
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

// maxLead limits how long an upload is protected from eviction after it stops sending. A full [waitingRoom] closes the
// connection that has waited longest, but a client earns credit against its waiting time by sending data. Without a
// limit on that credit, a client could send a lot at once and then stall for minutes, while newer connections were
// closed instead.
const maxLead = 5 * time.Second

// grant rewards a client that is making progress, by subtracting the given credit from its waiting time. This protects
// the client, because an overcrowded server closes the connection that has waited longest. The client can save up at
// most maxLead of credit for later.
//
// The ticket identifies the waiting client. An unknown ticket is ignored.
func (room *waitingRoom) grant(ticket any, earned time.Duration) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		waiting := place.Value.(*waiter)
		untilMaxLead := time.Since(waiting.since) + maxLead
		waiting.since = waiting.since.Add(min(earned, untilMaxLead))
	}
}

// leave records that the server has stopped waiting for a client, so that this wait can no longer cause the client's
// connection to be closed. The ticket identifies the wait. An unknown ticket is ignored.
func (room *waitingRoom) leave(ticket any) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[ticket]; ok {
		room.queue.Remove(place)
		delete(room.places, ticket)
	}
}
