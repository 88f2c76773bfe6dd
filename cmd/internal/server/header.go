package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

// net/http parses a header as it arrives, and one of many short fields then takes thirty times its bytes. So the size
// of one header is not enough to bound the memory of thousands of connections.
const (
	maxHeaderBytes  = 16 << 10
	maxHeaderFields = 100
	// maxUnfinishedBytes is for all the headers that are still arriving at one listener.
	maxUnfinishedBytes = 4 << 20
)

// limitHeaderFields refuses a request with more than maxHeaderFields, so that a slow body cannot keep them in memory.
func limitHeaderFields(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fields := 0
		for _, values := range r.Header {
			fields += len(values)
		}
		if fields <= maxHeaderFields {
			next.ServeHTTP(w, r)
			return
		}

		// net/http would otherwise wait for the body. Not every connection supports deadlines.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now())
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusRequestHeaderFieldsTooLarge)
	})
}

// meteredListener limits the bytes that its connections have received towards requests that have not begun. When they
// exceed the budget, it closes the connections that have been at it for longest. It belongs beneath TLS, and its server
// must report the states of connections to [meterState].
type meteredListener struct {
	net.Listener
	budget int

	mu      sync.Mutex
	used    int
	debtors list.List // of the *meteredConn that have a charge, the oldest first
}

// meterHeaders returns a listener with the budget maxUnfinishedBytes.
func meterHeaders(listener net.Listener) net.Listener {
	return &meteredListener{Listener: listener, budget: maxUnfinishedBytes}
}

func (l *meteredListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &meteredConn{Conn: conn, listener: l}, nil
}

// meteredConn is a connection of a [meteredListener], whose mutex guards the fields after listener.
type meteredConn struct {
	net.Conn
	listener *meteredListener

	state   http.ConnState
	charged int           // bytes
	place   *list.Element // among the debtors, or nil
}

// meterState tells a connection of a [meteredListener] its new state, which cancels its charge. It ignores any other.
func meterState(conn net.Conn, state http.ConnState) {
	switch conn := conn.(type) {
	case *tls.Conn:
		meterState(conn.NetConn(), state)
	case *peekedConn:
		meterState(conn.Conn, state)
	case *meteredConn:
		conn.listener.mu.Lock()
		defer conn.listener.mu.Unlock()

		conn.state = state
		conn.cancelCharge()
	}
}

// Read charges what arrives outside a request. HTTP/2 can send a header during another request, which is then free. But
// it counts 32 bytes more for each field, so maxHeaderBytes does bound its memory.
func (c *meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.chargeIn(http.StateNew, n)
		c.chargeIn(http.StateIdle, n)
	}
	return n, err
}

// SetReadDeadline charges a whole header when an idle connection begins one, which shows only in that net/http shortens
// its deadline. The bytes may have arrived with the previous request, and have waited in a buffer since.
func (c *meteredConn) SetReadDeadline(deadline time.Time) error {
	if isForHeader := !deadline.IsZero() && time.Until(deadline) <= headerTimeout; isForHeader {
		c.chargeIn(http.StateIdle, maxHeaderBytes)
	}
	return c.Conn.SetReadDeadline(deadline)
}

// Close also cancels the charge, because a connection may end before a server has seen it.
func (c *meteredConn) Close() error {
	meterState(c, http.StateClosed)
	return c.Conn.Close()
}

// chargeIn charges some bytes to the connection, if it is in the given state. While the listener is over its budget, it
// closes the connection with the oldest charge, which may be this one.
func (c *meteredConn) chargeIn(state http.ConnState, bytes int) {
	l := c.listener
	var displaced []*meteredConn

	l.mu.Lock()
	if c.state == state {
		if c.place == nil { // a further charge keeps the place, so that sending a byte now and then gains nothing
			c.place = l.debtors.PushBack(c)
		}
		c.charged += bytes
		l.used += bytes
	}
	for l.used > l.budget {
		oldest := l.debtors.Front().Value.(*meteredConn)
		oldest.cancelCharge()
		displaced = append(displaced, oldest)
	}
	l.mu.Unlock()

	// Close takes the mutex, so the connections are closed after it is released.
	for _, conn := range displaced {
		_ = conn.Close() // its server may have closed it first
	}
}

// cancelCharge gives the connection's bytes back to the budget. The caller holds the listener's mutex.
func (c *meteredConn) cancelCharge() {
	if c.place == nil {
		return
	}
	c.listener.debtors.Remove(c.place)
	c.listener.used -= c.charged
	c.place = nil
	c.charged = 0
}
