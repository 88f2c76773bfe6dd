package server

import (
	"context"
	"io"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/netutil"
)

// timePerBodyByte protects active uploads from being closed as stalled. A full [waitingRoom] closes the connection that
// has waited longest, and each byte of request body takes this much off a connection's waiting time. An upload of at
// least 4 KiB a second therefore counts as not waiting at all.
const timePerBodyByte = time.Second / (4 << 10)

// connKey is the context key for the net.Conn on which a request arrived.
type connKey struct{}

// evictSlowBodies protects a server from clients that send request bodies very slowly in order to use up its
// connections. Each request stays in the given [waitingRoom] while its body is arriving. When the room is full, it
// closes the slowest connection.
//
// evictSlowBodies wraps s.Handler, s.ConnState and s.ConnContext, so call it after setting those fields. Only
// s.ConnContext may be nil.
func evictSlowBodies(s *http.Server, room *waitingRoom) {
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
		if r.ContentLength == 0 { // there is no body to wait for; a body of unknown length has -1
			next.ServeHTTP(w, r)
			return
		}

		// In HTTP/1, net/http still waits for the rest of the body after the handler returns, so the connection stays
		// in the room until its state changes. In HTTP/2 the wait ends with the handler. An HTTP/2 connection also
		// carries several requests at once, so each request needs its own ticket.
		conn := r.Context().Value(connKey{}).(net.Conn)
		body := &awaitedBody{ReadCloser: r.Body, room: room, ticket: conn, unread: r.ContentLength}
		if r.ProtoMajor > 1 {
			body.ticket = body
			defer room.leave(body)
		}
		room.enterWith(body.ticket, conn)

		// copy the request, because net/http inspects the original body to decide whether to keep the connection
		watched := *r
		watched.Body = body
		next.ServeHTTP(w, &watched)
	})
}

// awaitedBody wraps a request body, and reports its progress to the [waitingRoom] that evicts slow clients. Each byte
// that is read earns the request credit against eviction. When the whole body has been read, the request's ticket is
// removed from the room.
type awaitedBody struct {
	io.ReadCloser
	room   *waitingRoom
	ticket any
	unread int64 // the bytes still expected; negative if the length is unknown
}

func (b *awaitedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.unread -= int64(n)

	// Check the length too. HTTP/2 returns io.EOF only from the read after the last byte, and a handler may never make
	// that read.
	if err == io.EOF || b.unread == 0 {
		b.room.leave(b.ticket)
	} else {
		b.room.grant(b.ticket, time.Duration(n)*timePerBodyByte)
	}
	return n, err
}

// limitClients wraps a public listener to protect the server from too many or too slow clients. It limits the number of
// open connections, the number of clients that are not reading their responses, and the memory used by incomplete
// request headers.
func limitClients(listener net.Listener) net.Listener {
	limited := netutil.LimitListener(listener, maxConnections)
	return meterHeaders(&writingListener{Listener: limited, room: newWaitingRoom(maxUnreadResponses)})
}

// writingListener protects the server from clients that do not read their responses, which makes writes block. Each of
// its connections is in a [waitingRoom] for the duration of every write. If too many writes are blocked, the room
// closes the connection that has been blocked longest.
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

// writingConn is a connection that can be closed if its client stops reading; see [writingListener]. It registers with
// a [waitingRoom] for the duration of each Write. It relies on the HTTP server making only one Write at a time.
type writingConn struct {
	net.Conn
	room *waitingRoom
}

func (c *writingConn) Write(b []byte) (int, error) {
	c.room.enter(c)
	defer c.room.leave(c)
	return c.Conn.Write(b)
}
