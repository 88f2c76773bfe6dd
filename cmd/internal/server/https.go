package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/crypto/acme/autocert"
	"golang.org/x/net/netutil"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Words that [Settings] accept in place of addresses.
const (
	Off         = "off"         // for HTTPS
	letsEncrypt = "letsencrypt" // for ACME
)

func (s *Settings) checkHTTPS() (faults []i18n.Text) {
	fault := func(msg i18n.Msg, args ...any) { faults = append(faults, i18n.T(msg, args...)) }
	if s.ACME == "" && (s.HTTPS == "" || s.HTTPS == Off) {
		return nil
	}
	if _, _, err := net.SplitHostPort(s.HTTPS); s.HTTPS != "" && err != nil {
		fault("--https must be an address like :8443, or off if there is no --acme")
	}
	if s.Demo || s.Certificate != "" {
		fault("--https and --acme cannot be used with --demo or --certificate")
	}
	public, ok := httpapi.ParsePublicURL(s.PublicURL)
	if ok && (public.Scheme != "https" || public.Path != "") {
		fault("with --https or --acme, --public-url must begin with https:// and have no path")
	}
	if s.ACME == "" {
		return faults
	}
	if s.ACME != letsEncrypt && parseWebURL(s.ACME) == nil {
		fault("--acme must be letsencrypt, or the URL of an authority's directory")
	}
	if !ok || net.ParseIP(public.Hostname()) != nil || !strings.Contains(public.Hostname(), ".") {
		fault("--acme needs a domain name in --public-url, like https://motcua.ward.example")
	}
	return faults
}

// OwnAddress returns the IPv4 address by which other machines probably reach this one: that of its default route, or
// else its first private one. It is the zero Addr if there is no network.
func OwnAddress() netip.Addr {
	if c, err := net.DialUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(198, 51, 100, 1), Port: 9}); err == nil { // this sends nothing
		defer c.Close()
		return c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	}
	all, _ := net.InterfaceAddrs() // none if it fails
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is4() && p.Addr().IsPrivate() {
			return p.Addr()
		}
	}
	return netip.Addr{}
}

// HTTPSListener accepts TLS connections for a [Server]. It also accepts plain HTTP on the same port, for people
// who have yet to trust the certificate or who left out the scheme.
type HTTPSListener struct {
	net.Listener
	site     string
	root     []byte // nil if the certificate comes from an authority
	config   *tls.Config
	alerts   func(context.Context) ([]view.Alert, error) // about the certificate
	accepted chan net.Conn
	closed   context.Context
}

// ListenHTTPS listens on s.HTTPS, for the server that is made of s afterwards. It sets an empty PublicURL to this
// machine's address. The settings must have no faults.
func (s *Settings) ListenHTTPS(ctx context.Context, log *slog.Logger) (_ *HTTPSListener, err error) {
	tcp, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.HTTPS)
	if err != nil {
		return nil, err
	}
	l := &HTTPSListener{Listener: netutil.LimitListener(tcp, maxConnections), site: strings.TrimSuffix(s.PublicURL, "/"), accepted: make(chan net.Conn)}
	if l.site == "" {
		l.site, err = siteOf(tcp.Addr().(*net.TCPAddr).AddrPort())
	}
	if err != nil {
		return nil, errors.Join(err, tcp.Close())
	}
	if err := l.configure(s, log); err != nil {
		return nil, errors.Join(err, tcp.Close())
	}
	var stop context.CancelFunc
	l.closed, stop = context.WithCancel(context.Background())
	go func() { l.sortConnections(); stop() }()
	s.PublicURL, s.https = l.site, l
	return l, nil
}

// siteOf returns the URL of a listener for other machines.
func siteOf(at netip.AddrPort) (string, error) {
	address := at.Addr().Unmap()
	if address.IsUnspecified() {
		address = OwnAddress()
	}
	if !address.IsValid() {
		return "", i18n.NewError("this machine is on no network")
	}
	return "https://" + strings.TrimSuffix(netip.AddrPortFrom(address, at.Port()).String(), ":443"), nil
}

// configure chooses where the certificate comes from.
func (l *HTTPSListener) configure(s *Settings, log *slog.Logger) error {
	site, err := url.Parse(l.site)
	if err != nil {
		return err
	}
	host := strings.ToLower(site.Hostname())
	if s.ACME == "" {
		own, err := openAuthority(s.Certificates, host, time.Now, log)
		if err != nil {
			return err
		}
		l.root = own.root.Raw
		l.alerts = own.alerts
		l.config = tlsConfig(own.certificate)
		return nil
	}
	m := &autocert.Manager{Prompt: autocert.AcceptTOS, HostPolicy: autocert.HostWhitelist(host), Cache: autocert.DirCache(s.Certificates)}
	if s.ACME != letsEncrypt {
		m.Client = &acme.Client{DirectoryURL: s.ACME}
	}
	l.config = m.TLSConfig()
	l.alerts = acmeAlerts(m.Cache, host)
	return nil
}

// handshakeRecord is the first byte that a TLS client sends.
const handshakeRecord = 0x16

// sortConnections passes on each connection once its first byte has told whether it is TLS, until the listener is closed.
func (l *HTTPSListener) sortConnections() {
	for {
		c, err := l.Listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(100 * time.Millisecond)
			continue
		}
		go l.sortConnection(c)
	}
}

func (l *HTTPSListener) sortConnection(c net.Conn) {
	peeked := &peekedConn{c, bufio.NewReaderSize(c, 16)}
	_ = c.SetReadDeadline(time.Now().Add(headerTimeout)) // if it fails, so does the read
	first, err := peeked.reader.Peek(1)
	if err = errors.Join(err, c.SetReadDeadline(time.Time{})); err != nil {
		_ = c.Close() // nothing was said
		return
	}
	if c = peeked; first[0] == handshakeRecord {
		c = tls.Server(peeked, l.config)
	}
	select {
	case l.accepted <- c:
	case <-l.closed.Done():
		_ = peeked.Close()
	}
}

// Accept returns the next connection, which is a *tls.Conn unless the client speaks plain HTTP.
func (l *HTTPSListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

type peekedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (c *peekedConn) Read(b []byte) (int, error) { return c.reader.Read(b) }

type plainKey struct{}

// guard makes a server answer plain HTTP on this listener with nothing but the page about the certificate, and redirects.
func (l *HTTPSListener) guard(s *http.Server) {
	next := s.Handler
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		_, isPlain := c.(*peekedConn)
		return context.WithValue(ctx, plainKey{}, isPlain)
	}
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case r.Context().Value(plainKey{}) == false:
			next.ServeHTTP(w, r)
		case l.root != nil && r.Method == http.MethodGet && (path == "/trust" || path == "/trust/motcua.crt" || strings.HasPrefix(path, "/assets/")):
			next.ServeHTTP(w, r)
		case l.root != nil && path == "/":
			http.Redirect(w, r, "/trust", http.StatusSeeOther)
		default:
			http.Redirect(w, r, l.site+"/"+strings.TrimPrefix(r.URL.RequestURI(), "/"), http.StatusSeeOther)
		}
	})
}
