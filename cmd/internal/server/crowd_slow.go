package server

import (
	"context"
	"io"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/netutil"
)

// timePerBodyByte is what each byte of a body earns in its waiting room. An upload of more than 4 kB a second thus
// stays ahead of every caller who has only just begun, even across a pause of up to maxLead.
const timePerBodyByte = time.Second / (4 << 10)

type connKey struct{}

// displaceSlowBodies keeps a server's requests in a room while their bodies arrive, so that callers who send slowly
// displace one another, and cannot fill the listener. It wraps the server's Handler, ConnContext and ConnState, so it
// is called after those are set. Only ConnContext may be nil, as it is for a server without an [HTTPSListener].
func displaceSlowBodies(s *http.Server, room *waitingRoom) {
	connContext := s.ConnContext
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		if connContext != nil {
			ctx = connContext(ctx, conn)
		}
		return context.WithValue(ctx, connKey{}, conn)
	}

	connState := s.ConnState
	s.ConnState = func(conn net.Conn, state http.ConnState) {
		room.leave(conn)
		connState(conn, state)
	}

	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 { // there is no body to wait for; one of unknown length has -1
			next.ServeHTTP(w, r)
			return
		}

		// In HTTP/1, net/http waits for the rest of a body after the handler has returned, so the wait lasts until
		// the connection changes its state. In HTTP/2 it does not, and a connection has several requests at once.
		conn := r.Context().Value(connKey{}).(net.Conn)
		body := &awaitedBody{ReadCloser: r.Body, room: room, ticket: conn, unread: r.ContentLength}
		if r.ProtoMajor > 1 {
			body.ticket = body
			defer room.leave(body)
		}
		room.enterWith(body.ticket, conn)

		watched := *r // net/http looks at the body of the original to decide whether to keep the connection
		watched.Body = body
		next.ServeHTTP(w, &watched)
	})
}

// awaitedBody is the body of a request that has a ticket in a room. It earns time as it is read, and leaves at its end.
type awaitedBody struct {
	io.ReadCloser
	room   *waitingRoom
	ticket any
	unread int64 // in bytes; negative if the length is unknown
}

func (b *awaitedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.unread -= int64(n)

	// HTTP/2 reports the end only at the read after the last byte, which a handler need not make.
	if err == io.EOF || b.unread == 0 {
		b.room.leave(b.ticket)
	} else {
		b.room.grant(b.ticket, time.Duration(n)*timePerBodyByte)
	}
	return n, err
}

// limitCallers returns a public listener, with its limits on connections, unread responses and unfinished headers.
func limitCallers(listener net.Listener) net.Listener {
	limited := netutil.LimitListener(listener, maxConnections)
	return meterHeaders(&writingListener{Listener: limited, room: newWaitingRoom(maxUnreadResponses)})
}

// writingListener keeps each of its connections in a room during a write, which lasts only if the caller does not read.
type writingListener struct {
	net.Listener
	room *waitingRoom
}

func (l *writingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &writingConn{Conn: conn, room: l.room}, nil
}

// writingConn is a connection of a [writingListener]. Its server makes one write at a time.
type writingConn struct {
	net.Conn
	room *waitingRoom
}

func (c *writingConn) Write(b []byte) (int, error) {
	c.room.enter(c)
	defer c.room.leave(c)
	return c.Conn.Write(b)
}
