package pgtest

import (
	"bytes"
	"net"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Cut is a kind of network failure that a [Proxy] can simulate on a connection.
type Cut int

// The kinds of network failure that a [Proxy] can simulate. In all of them the server's reply is lost.
const (
	CutEOF        Cut = iota // the client sees a clean close, as when a load balancer goes away
	CutReset                 // the client gets a TCP reset
	CutBlackHole             // the connection stays open, but all further data is dropped
	CutBeforeSend            // the connection is closed before the server receives the statement
)

// disconnectDelay is how long the proxy keeps the server's side of a cut connection open after the client's side has
// closed. It simulates a server that is slow to notice a network failure.
const disconnectDelay = 2 * time.Second

// Proxy is a TCP proxy that lets a test simulate network failures between a client and PostgreSQL, by cutting
// connections on demand. It is safe for concurrent use.
type Proxy struct {
	listener net.Listener
	server   string
	address  url.URL // the database's URL through the proxy
	cuts     atomic.Int64

	mu    sync.Mutex
	text  []byte // the next connection that sends these bytes is cut; nil if no cut is pending
	how   Cut
	pause time.Duration // the delay between seeing text and cutting the connection
	live  []*link       // the open connections, oldest first
}

// link is one proxied connection: the socket to the client and the socket to the server.
type link struct {
	client, server net.Conn
	dropReplies    atomic.Bool // drop what the server sends
	dropRequests   atomic.Bool // drop what the client sends
}

// NewProxy starts a proxy that listens on a free loopback port and forwards connections to a database. The address
// parameter is the database's URL.
func NewProxy(address string) (*Proxy, error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	proxy := &Proxy{listener: listener, server: parsed.Host, address: *parsed}
	proxy.address.Host = listener.Addr().String()
	go proxy.serve()
	return proxy, nil
}

// URL returns the URL for connecting to the database through the proxy.
func (p *Proxy) URL() string { return p.address.String() }

// CutOn arranges to cut the next connection on which a client sends the given text, such as part of an SQL statement.
// The pause parameter is the delay between seeing the text and cutting the connection.
//
// Only one connection is cut. Each call replaces any cut that is still pending, and an empty text just cancels it.
func (p *Proxy) CutOn(text string, how Cut, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.text = nil
	if text != "" {
		p.text = []byte(text)
	}
	p.how = how
	p.pause = pause
}

// CutOne immediately cuts one open connection, whatever the connection is doing. The pick function receives the number
// of open connections, and returns the index of the one to cut; rand.IntN is suitable. CutOne returns false if no
// connection is open.
func (p *Proxy) CutOne(how Cut, pick func(n int) int) bool {
	p.mu.Lock()
	if len(p.live) == 0 {
		p.mu.Unlock()
		return false
	}
	picked := p.live[pick(len(p.live))]
	p.mu.Unlock()

	p.cut(picked, how)
	return true
}

// CutAll cuts every live connection and returns how many there were.
func (p *Proxy) CutAll(how Cut) int {
	p.mu.Lock()
	all := slices.Clone(p.live)
	p.mu.Unlock()

	for _, conn := range all {
		p.cut(conn, how)
	}
	return len(all)
}

// Cuts returns how many connections have been cut.
func (p *Proxy) Cuts() int { return int(p.cuts.Load()) }

// Close stops the proxy and closes its connections.
func (p *Proxy) Close() error {
	err := p.listener.Close()

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conn := range p.live {
		conn.close()
	}
	return err
}

// trigger reports whether the bytes that a client has sent contain the text that [Proxy.CutOn] is waiting for. If so,
// it returns the kind of cut and the delay before it, and clears the text so that only one connection is cut.
func (p *Proxy) trigger(sent []byte) (Cut, time.Duration, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.text == nil || !bytes.Contains(sent, p.text) {
		return 0, 0, false
	}
	p.text = nil
	return p.how, p.pause, true
}

// serve accepts client connections until the listener is closed or fails. For each client it connects to the server,
// and starts forwarding data in both directions.
func (p *Proxy) serve() {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", p.server)
		if err != nil { // a test may have stopped the server; the client sees a lost connection, and may try again
			_ = client.Close()
			continue
		}

		conn := &link{client: client, server: server}
		p.mu.Lock()
		p.live = append(p.live, conn)
		p.mu.Unlock()

		go p.forwardReplies(conn)
		go p.forwardRequests(conn)
	}
}

// forwardReplies copies data from the server to the client, and discards the data once the connection has been cut.
// When the server's side closes, it closes the client's side too.
func (p *Proxy) forwardReplies(conn *link) {
	defer p.drop(conn)

	buffer := make([]byte, 1<<16)
	for {
		n, err := conn.server.Read(buffer)
		if err != nil {
			return
		}
		if !conn.dropReplies.Load() {
			_, _ = conn.client.Write(buffer[:n])
		}
	}
}

// forwardRequests copies data from the client to the server until the client's side closes. If the client sends the
// text that [Proxy.CutOn] is waiting for, forwardRequests cuts the connection.
func (p *Proxy) forwardRequests(conn *link) {
	buffer := make([]byte, 1<<20)
	for {
		n, err := conn.client.Read(buffer)
		if err != nil {
			// After a cut, delay closing the server's side. The server then keeps the session's transaction and locks
			// for a while, as it would after a real network failure. (CutBeforeSend has already closed that side.) Pass
			// on an ordinary close at once.
			if wasCut := conn.dropReplies.Load(); wasCut {
				time.AfterFunc(disconnectDelay, func() { _ = conn.server.Close() })
			} else {
				_ = conn.server.Close()
			}
			return
		}
		request := buffer[:n]

		how, pause, triggered := p.trigger(request)
		if triggered {
			conn.dropReplies.Store(true) // drop the reply, however soon it comes
		}

		// Except with CutBeforeSend, forward the statement that triggers the cut, so that it may take effect without
		// the client knowing. Ignore a write error, because forwardReplies will notice the broken connection.
		isWithheld := triggered && how == CutBeforeSend
		if !conn.dropRequests.Load() && !isWithheld {
			_, _ = conn.server.Write(request)
		}

		// The pause lets a test choose how far the server gets with the statement before the client notices the cut.
		if triggered {
			time.Sleep(pause)
			p.cut(conn, how)
		}
	}
}

// cut simulates a network failure on one proxied connection. It stops forwarding in both directions, and closes the
// sockets that the kind of failure calls for. CutBlackHole closes neither socket, and CutBeforeSend closes both. The
// other kinds close only the client's socket, so that the server does not notice the failure yet.
func (p *Proxy) cut(conn *link, how Cut) {
	p.cuts.Add(1)
	conn.dropReplies.Store(true)
	conn.dropRequests.Store(true)

	switch how {
	case CutBlackHole:
		return
	case CutBeforeSend:
		_ = conn.server.Close()
	case CutReset:
		_ = conn.client.(*net.TCPConn).SetLinger(0) // makes Close send a reset
	}
	_ = conn.client.Close()
}

// drop closes a connection and removes it from the list of open connections. It is called when the server's side has
// closed.
func (p *Proxy) drop(conn *link) {
	conn.close()

	p.mu.Lock()
	defer p.mu.Unlock()
	p.live = slices.DeleteFunc(p.live, func(other *link) bool { return other == conn })
}

func (l *link) close() {
	_ = l.client.Close()
	_ = l.server.Close()
}
