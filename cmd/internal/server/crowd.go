package server

import (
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

// takeTurnsWhenCrowded makes a server close its connections after each request, and close the idle ones, from when it
// has more than three quarters of a limit until it is down to half. Otherwise callers could keep every connection for
// good, with a request now and then.
func takeTurnsWhenCrowded(s *http.Server, limit int) {
	var (
		mu        sync.Mutex
		open      int
		isCrowded bool
	)
	s.ConnState = func(_ net.Conn, state http.ConnState) {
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
