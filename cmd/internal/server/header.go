package server

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

// Limits on the memory that request headers can use. net/http parses a header as it arrives, and a header with many
// short fields then takes thirty times its size in memory. With thousands of connections, limiting the size of each
// header is therefore not enough.
const (
	maxHeaderBytes  = 16 << 10
	maxHeaderFields = 100
	// maxUnfinishedBytes limits the total size of all the headers that are still arriving at one listener.
	maxUnfinishedBytes = 4 << 20
)

// limitHeaderFields returns a handler that rejects a request with more than maxHeaderFields header fields, with status
// 431. Many fields take a lot of memory, and a client could otherwise keep that memory in use by sending its body
// slowly.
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

		// Expire the read deadline, because net/http would otherwise wait for the body. Ignore the error, because not
		// every connection supports deadlines.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now())
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusRequestHeaderFieldsTooLarge)
	})
}

// meteredListener limits the total memory that incomplete request headers can use. It counts the bytes that each
// connection receives while no request is being served on that connection. When the total exceeds budget, it closes the
// connections that began sending earliest.
//
// Any TLS listener must wrap the meteredListener, not the other way round. The HTTP server must report each
// connection's state to [meterState].
type meteredListener struct {
	net.Listener
	budget int

	mu      sync.Mutex
	used    int
	debtors list.List // the *meteredConn values that have bytes counted in used, oldest first
}

// meterHeaders wraps a listener so that the incomplete request headers of all its connections cannot exceed
// maxUnfinishedBytes in total.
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

// meteredConn is a connection accepted by a [meteredListener], which limits the total memory of request headers that
// are still arriving. The connection counts its own share of that memory. The fields state, charged and place are
// guarded by listener.mu.
type meteredConn struct {
	net.Conn
	listener *meteredListener

	state   http.ConnState
	charged int           // the bytes that this connection has added to listener.used
	place   *list.Element // the connection's element in listener.debtors, or nil
}

// meterState records a connection's new HTTP state, for the [meteredListener] that limits the memory of incomplete
// headers. After a change of state the connection is no longer waiting for the same header, so its bytes are returned
// to the listener's budget.
//
// meterState looks through TLS and other wrappers. It ignores a connection that does not come from a meteredListener.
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

// Read reads from the connection. If no request is being served, the bytes belong to an incomplete header, so Read
// counts them towards the listener's memory limit for such headers.
//
// An HTTP/2 header that arrives during another request is not counted. That is safe because HTTP/2 includes an overhead
// for each field when it enforces maxHeaderBytes, so such a header cannot take much memory.
func (c *meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.chargeIn(http.StateNew, n)
		c.chargeIn(http.StateIdle, n)
	}
	return n, err
}

// SetReadDeadline sets the read deadline, and also helps to limit the memory of incomplete request headers.
//
// A client can send the start of a header together with its previous request. Those bytes wait in a buffer, so Read
// never counts them. When net/http starts to parse them, the only sign is that it shortens the idle connection's
// deadline to headerTimeout. SetReadDeadline then counts the largest possible header towards the listener's limit.
func (c *meteredConn) SetReadDeadline(deadline time.Time) error {
	if isForHeader := !deadline.IsZero() && time.Until(deadline) <= headerTimeout; isForHeader {
		c.chargeIn(http.StateIdle, maxHeaderBytes)
	}
	return c.Conn.SetReadDeadline(deadline)
}

// Close closes the connection. The listener counts the bytes of all incomplete request headers, so Close also subtracts
// this connection's share. The HTTP server's ConnState hook normally does that, but a connection may be closed before
// the server has seen it.
func (c *meteredConn) Close() error {
	meterState(c, http.StateClosed)
	return c.Conn.Close()
}

// chargeIn counts the given number of bytes towards the listener's memory limit for incomplete request headers. It does
// so only if the connection is in the given state. Callers pass StateNew or StateIdle, in which the server is waiting
// for a header.
//
// If the limit is then exceeded, chargeIn closes connections until the rest fit. It starts with the connection whose
// header began earliest, which may be c itself.
func (c *meteredConn) chargeIn(state http.ConnState, bytes int) {
	l := c.listener
	var displaced []*meteredConn

	l.mu.Lock()
	if c.state == state {
		if c.place == nil { // keep an existing position, so that a client gains nothing by sending an occasional byte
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

	// Close the connections only after unlocking, because Close locks l.mu too.
	for _, conn := range displaced {
		_ = conn.Close() // the HTTP server may have closed it already
	}
}

// cancelCharge subtracts this connection's bytes from the listener's total for incomplete request headers. The caller
// must hold c.listener.mu.
func (c *meteredConn) cancelCharge() {
	if c.place == nil {
		return
	}
	c.listener.debtors.Remove(c.place)
	c.listener.used -= c.charged
	c.place = nil
	c.charged = 0
}
