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

// Cut is how a connection ends.
type Cut int

// The ways to cut a connection. In all of them the server's reply is lost.
const (
	CutEOF        Cut = iota // a clean close, as when a load balancer goes away
	CutReset                 // a reset
	CutBlackHole             // the connection stays open, but nothing passes any more
	CutBeforeSend            // the server never receives the statement
)

// disconnectDelay is how long the server takes to notice that a client was cut off.
const disconnectDelay = 2 * time.Second

// Proxy forwards connections to a server and cuts them on demand. It is safe for concurrent use.
type Proxy struct {
	listener net.Listener
	server   string
	address  url.URL // as clients see it
	cuts     atomic.Int64

	mu    sync.Mutex
	text  []byte // cut the connection that sends this; nil for none
	how   Cut
	pause time.Duration // between the text and the cut
	live  []*link       // oldest first
}

// link is one connection through a proxy.
type link struct {
	client, server net.Conn
	dropReplies    atomic.Bool // drop what the server sends
	dropRequests   atomic.Bool // drop what the client sends
}

// NewProxy starts a proxy for the database at address on a free loopback port.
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

// URL returns the address of the database through the proxy.
func (p *Proxy) URL() string { return p.address.String() }

// CutOn cuts the next connection that sends text, pause after it did so. It fires once, and
// replaces the previous call; "" cancels.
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

// CutOne cuts one of the n live connections, chosen by pick, whatever it is doing. It reports
// whether there was one.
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

// trigger reports whether sent contains the text of CutOn, and clears the text if so.
func (p *Proxy) trigger(sent []byte) (Cut, time.Duration, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.text == nil || !bytes.Contains(sent, p.text) {
		return 0, 0, false
	}
	p.text = nil
	return p.how, p.pause, true
}

// serve accepts clients until the listener is closed or fails.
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

// forwardReplies copies from the server to the client, until the server's side ends.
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

// forwardRequests copies from the client to the server, until the client's side ends. It cuts the connection if the
// client sends the text of CutOn.
func (p *Proxy) forwardRequests(conn *link) {
	buffer := make([]byte, 1<<20)
	for {
		n, err := conn.client.Read(buffer)
		if err != nil {
			// After a cut the server keeps the session, with its transaction and locks, for a while, as it does after
			// a real network failure, unless CutBeforeSend has closed it. An ordinary close is passed on at once.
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

		// Cuts other than CutBeforeSend let the statement through, so it may take effect without the client knowing.
		// Once the connection is cut, nothing more gets through. A failed write shows in forwardReplies.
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

// cut ends a connection on the client's side. Except with CutBeforeSend, the server does not notice yet.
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

// drop removes a connection whose server has gone.
func (p *Proxy) drop(conn *link) {
	conn.close()

	p.mu.Lock()
	defer p.mu.Unlock()
	p.live = slices.DeleteFunc(p.live, func(other *link) bool { return other == conn })
}

// close closes both sides of the connection.
func (l *link) close() {
	_ = l.client.Close()
	_ = l.server.Close()
}
