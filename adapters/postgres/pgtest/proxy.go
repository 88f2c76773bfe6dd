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
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &Proxy{listener: l, server: u.Host, address: *u}
	p.address.Host = l.Addr().String()
	go p.serve()
	return p, nil
}

// URL returns the address of the database through the proxy.
func (p *Proxy) URL() string { return p.address.String() }

// CutOn cuts the next connection that sends text, pause after it did so. It fires once, and
// replaces the previous call; "" cancels.
func (p *Proxy) CutOn(text string, how Cut, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = []byte(text)
	p.how = how
	p.pause = pause
	if text == "" {
		p.text = nil
	}
}

// CutOne cuts one of the n live connections, chosen by pick, whatever it is doing. It reports
// whether there was one.
func (p *Proxy) CutOne(how Cut, pick func(n int) int) bool {
	p.mu.Lock()
	if len(p.live) == 0 {
		p.mu.Unlock()
		return false
	}
	l := p.live[pick(len(p.live))]
	p.mu.Unlock()
	p.cut(l, how)
	return true
}

// CutAll cuts every live connection and returns how many there were.
func (p *Proxy) CutAll(how Cut) int {
	p.mu.Lock()
	all := slices.Clone(p.live)
	p.mu.Unlock()
	for _, l := range all {
		p.cut(l, how)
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
	for _, l := range p.live {
		_, _ = l.client.Close(), l.server.Close()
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

func (p *Proxy) serve() {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", p.server)
		if err != nil {
			_ = client.Close()
			continue
		}
		l := &link{client: client, server: server}
		p.mu.Lock()
		p.live = append(p.live, l)
		p.mu.Unlock()
		go p.forwardReplies(l)
		go p.forwardRequests(l)
	}
}

func (p *Proxy) forwardReplies(l *link) {
	defer p.drop(l)
	b := make([]byte, 1<<16)
	for {
		n, err := l.server.Read(b)
		if err != nil {
			return
		}
		if !l.dropReplies.Load() {
			_, _ = l.client.Write(b[:n])
		}
	}
}

func (p *Proxy) forwardRequests(l *link) {
	b := make([]byte, 1<<20)
	for {
		n, err := l.client.Read(b)
		if err != nil {
			if l.dropReplies.Load() { // the server notices later
				time.AfterFunc(disconnectDelay, func() { _ = l.server.Close() })
			} else {
				_ = l.server.Close()
			}
			return
		}
		how, pause, triggered := p.trigger(b[:n])
		if triggered {
			l.dropReplies.Store(true) // drop the reply, however soon it comes
		}
		if !l.dropRequests.Load() && (!triggered || how != CutBeforeSend) {
			_, _ = l.server.Write(b[:n])
		}
		if triggered {
			time.Sleep(pause)
			p.cut(l, how)
		}
	}
}

// cut ends a connection on the client's side. The server does not notice yet.
func (p *Proxy) cut(l *link, how Cut) {
	p.cuts.Add(1)
	l.dropReplies.Store(true)
	l.dropRequests.Store(true)
	switch how {
	case CutBlackHole:
		return
	case CutBeforeSend:
		_ = l.server.Close()
	case CutReset:
		_ = l.client.(*net.TCPConn).SetLinger(0)
	}
	_ = l.client.Close()
}

// drop removes a connection whose server has gone.
func (p *Proxy) drop(l *link) {
	_, _ = l.client.Close(), l.server.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.live = slices.DeleteFunc(p.live, func(other *link) bool { return other == l })
}
