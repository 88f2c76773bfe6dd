package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
)

// Each public listener accepts maxConnections at a time, which bounds the memory that callers can occupy. One
// connection of HTTP/2 carries up to maxStreams requests.
const (
	maxConnections = 4096
	maxStreams     = 16
)

// crowd counts the connections of a server, and keeps some callers from occupying all of them.
type crowd struct {
	server *http.Server
	limit  int

	mu        sync.Mutex
	open      int
	isCrowded bool
	// silent are the connections that have not yet sent the header of a request, the oldest first. inSilent has the
	// element of each.
	silent   list.List
	inSilent map[net.Conn]*list.Element
}

// takeTurnsWhenCrowded makes a server close its connections after each request, and close the idle ones, from when it
// has more than three quarters of a limit until it is down to half. Otherwise callers could keep every connection for
// good, with a request now and then.
//
// If more than half of the limit are connections that have not yet sent a header, each new one displaces the oldest of
// them. Otherwise callers who send their headers slowly could fill the server.
func takeTurnsWhenCrowded(s *http.Server, limit int) {
	c := &crowd{server: s, limit: limit, inSilent: map[net.Conn]*list.Element{}}
	s.ConnState = c.observe
}

// observe follows a connection into a new state.
func (c *crowd) observe(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.forget(conn)
	switch state {
	case http.StateActive, http.StateIdle: // these do not change the count
		return
	case http.StateNew:
		c.open++
		c.inSilent[conn] = c.silent.PushBack(conn)
	case http.StateClosed, http.StateHijacked:
		c.open--
	}

	if c.silent.Len() > c.limit/2 {
		c.displace(c.silent.Front().Value.(net.Conn))
	}

	// The gap between the two thresholds keeps the server from switching at every connection.
	switch {
	case !c.isCrowded && c.open > c.limit*3/4:
		c.isCrowded = true
		c.server.SetKeepAlivesEnabled(false)
	case c.isCrowded && c.open <= c.limit/2:
		c.isCrowded = false
		c.server.SetKeepAlivesEnabled(true)
	}
}

// forget takes a connection out of the silent ones, if it is among them.
func (c *crowd) forget(conn net.Conn) {
	if element, ok := c.inSilent[conn]; ok {
		c.silent.Remove(element)
		delete(c.inSilent, conn)
	}
}

// displace closes a silent connection. The server reports that later, and only then does the count fall.
func (c *crowd) displace(conn net.Conn) {
	c.forget(conn)
	if encrypted, ok := conn.(*tls.Conn); ok { // its Close writes to the caller, and could wait for them
		conn = encrypted.NetConn()
	}
	_ = conn.Close() // the caller may have closed it first
}
