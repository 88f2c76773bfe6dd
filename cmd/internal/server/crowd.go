package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
)

// Each public listener accepts maxConnections at a time, which bounds the memory that callers can occupy. One
// connection of HTTP/2 carries up to maxStreams requests, and keeps a buffer for its largest frame.
const (
	maxConnections = 4096
	maxStreams     = 16
	maxFrameBytes  = 16 << 10
)

// takeTurnsWhenCrowded makes a server close its connections after each request, and close the idle ones, from when it
// has more than three quarters of a limit until it is down to half. Otherwise callers could keep every connection for
// good, with a request now and then. At most half of the limit may be waiting for their first header. It also
// reports every state to [meterState].
func takeTurnsWhenCrowded(s *http.Server, limit int) {
	var (
		mu        sync.Mutex
		open      int
		isCrowded bool
	)
	withoutHeader := newWaitingRoom(limit / 2)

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

// waitingRoom holds the connections whose callers have yet to send something. When it is full, a new connection
// displaces the oldest. Otherwise callers who send slowly, or not at all, could fill a listener. It is safe for
// concurrent use.
type waitingRoom struct {
	capacity int

	mu     sync.Mutex
	queue  list.List // of net.Conn, the oldest first
	places map[net.Conn]*list.Element
}

func newWaitingRoom(capacity int) *waitingRoom {
	return &waitingRoom{capacity: capacity, places: map[net.Conn]*list.Element{}}
}

// enter adds a connection, and closes the oldest if there are then too many.
func (room *waitingRoom) enter(conn net.Conn) {
	room.mu.Lock()
	defer room.mu.Unlock()

	room.places[conn] = room.queue.PushBack(conn)
	if room.queue.Len() <= room.capacity {
		return
	}

	oldest := room.queue.Remove(room.queue.Front()).(net.Conn)
	delete(room.places, oldest)
	if encrypted, ok := oldest.(*tls.Conn); ok { // its Close writes to the caller, and could wait for them
		oldest = encrypted.NetConn()
	}
	_ = oldest.Close() // the caller may have closed it first
}

// leave takes a connection out, if it is in the room.
func (room *waitingRoom) leave(conn net.Conn) {
	room.mu.Lock()
	defer room.mu.Unlock()

	if place, ok := room.places[conn]; ok {
		room.queue.Remove(place)
		delete(room.places, conn)
	}
}
