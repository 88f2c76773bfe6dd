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

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/i18n"
)

// Words that [Settings] accept in place of addresses.
const (
	Off         = "off"         // for HTTPS
	letsEncrypt = "letsencrypt" // for ACME
)

// checkHTTPS returns the faults of HTTPS and ACME, and those of the settings that must suit them.
func (s *Settings) checkHTTPS() (diags []i18n.Text) {
	// Neither is asked for. `motcua serve` may still add HTTPS by default, but only if the other settings suit it.
	if s.ACME == "" && (s.HTTPS == "" || s.HTTPS == Off) {
		return nil
	}
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }

	// With ACME, HTTPS may be empty, and `motcua serve` then uses port 443. Off is no host and port, so it is refused.
	if s.HTTPS != "" && !isHostPort(s.HTTPS) {
		diag("--https must be an address like :8443, or off; off cannot be used with --acme")
	}
	// A demo lets anyone sign in, so it must not serve other machines. --certificate is the other way to serve HTTPS,
	// on --listen.
	if s.Demo || s.Certificate != "" {
		diag("--https and --acme cannot be used with --demo or --certificate")
	}
	public, hasPublicURL := httpapi.ParsePublicURL(s.PublicURL)
	// The public URL is then that of this listener, which serves TLS and has the pages at its root. Without ACME it may
	// be empty, and ListenHTTPS fills it in. checkAddresses reports one that is malformed.
	if hasPublicURL && (public.Scheme != "https" || public.Path != "") {
		diag("with --https or --acme, --public-url must begin with https:// and have no path")
	}

	if s.ACME == "" {
		return diags
	}
	if s.ACME != letsEncrypt && parseWebURL(s.ACME) == nil {
		diag("--acme must be letsencrypt, or the ACME directory URL of a certificate authority")
	}
	// autocert gets certificates for DNS names, and refuses a name without a dot.
	hasDomainName := hasPublicURL && net.ParseIP(public.Hostname()) == nil && strings.Contains(public.Hostname(), ".")
	if !hasDomainName {
		diag("--acme needs a domain name in --public-url, like https://motcua.ward.example")
	}
	return diags
}

// OwnAddress returns the IPv4 address by which other machines probably reach this one: that of its default route, or
// else its first private one. It is the zero Addr if the machine has neither.
func OwnAddress() netip.Addr {
	// Dialling UDP chooses a route, but sends nothing.
	outside := &net.UDPAddr{IP: net.IPv4(198, 51, 100, 1), Port: 9}
	if conn, err := net.DialUDP("udp4", nil, outside); err == nil {
		defer conn.Close()
		return conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	}

	// A network without a gateway has no default route.
	addresses, _ := net.InterfaceAddrs() // none if it fails
	for _, address := range addresses {
		network, err := netip.ParsePrefix(address.String())
		if err != nil { // a precaution, because the addresses of interfaces are printed as prefixes
			continue
		}
		// This passes over loopback and link-local addresses, which are not those of the office's network.
		if ip := network.Addr(); ip.Is4() && ip.IsPrivate() {
			return ip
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
	alerts   func(context.Context) ([]adminview.Alert, error) // about the certificate
	accepted chan net.Conn
	closed   context.Context
}

// ListenHTTPS listens on s.HTTPS, for the server that is made of s afterwards. It sets an empty PublicURL to the URL at
// which other machines probably reach the listener. The settings must have no faults.
func (s *Settings) ListenHTTPS(ctx context.Context, log *slog.Logger) (*HTTPSListener, error) {
	tcp, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.HTTPS)
	if err != nil {
		return nil, err
	}

	site := strings.TrimSuffix(s.PublicURL, "/")
	if site == "" {
		site, err = siteOf(tcp.Addr().(*net.TCPAddr).AddrPort())
		if err != nil {
			return nil, errors.Join(err, tcp.Close())
		}
	}

	listener := &HTTPSListener{
		Listener: limitCallers(tcp),
		site:     site,
		accepted: make(chan net.Conn),
	}
	if err := listener.configure(s, log); err != nil {
		return nil, errors.Join(err, tcp.Close())
	}

	closed, markClosed := context.WithCancel(context.Background())
	listener.closed = closed
	go func() {
		listener.sortConnections()
		markClosed()
	}()

	s.PublicURL = site
	s.https = listener
	return listener, nil
}

// siteOf returns the URL of a listener for other machines.
func siteOf(at netip.AddrPort) (string, error) {
	address := at.Addr().Unmap()
	if address.IsUnspecified() {
		address = OwnAddress()
	}
	if !address.IsValid() {
		return "", i18n.NewError("this machine has no network address; connect it to a network")
	}
	return "https://" + strings.TrimSuffix(netip.AddrPortFrom(address, at.Port()).String(), ":443"), nil
}

// configure chooses where the certificate comes from: an ACME authority if the settings name one, or else an authority
// of the server's own, whose root the desks must install.
func (l *HTTPSListener) configure(settings *Settings, log *slog.Logger) error {
	site, err := url.Parse(l.site)
	if err != nil {
		return err
	}
	host := strings.ToLower(site.Hostname())

	if settings.ACME == "" {
		own, err := openAuthority(settings.Certificates, host, time.Now, log)
		if err != nil {
			return err
		}
		l.root = own.root.Raw
		l.alerts = own.alerts
		l.config = tlsConfig(own.certificate)
		return nil
	}

	manager := &autocert.Manager{
		Prompt:     autocert.AcceptTOS,
		HostPolicy: autocert.HostWhitelist(host),
		Cache:      autocert.DirCache(settings.Certificates),
	}
	if settings.ACME != letsEncrypt { // which is autocert's default
		manager.Client = &acme.Client{DirectoryURL: settings.ACME}
	}
	l.config = manager.TLSConfig()
	l.alerts = acmeAlerts(manager.Cache, host)
	return nil
}

// handshakeRecord is the first byte that a TLS client sends.
const handshakeRecord = 0x16

// sortConnections passes on each connection once its first byte has told whether it is TLS, until the listener is
// closed.
func (l *HTTPSListener) sortConnections() {
	silent := newWaitingRoom(maxSilent)

	for {
		conn, err := l.Listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(100 * time.Millisecond)
			continue
		}
		silent.enter(conn)
		go l.sortConnection(conn, silent)
	}
}

// sortConnection waits for the first byte of a connection that is in the room silent. It then hands the connection to
// Accept, as TLS or as it is.
func (l *HTTPSListener) sortConnection(raw net.Conn, silent *waitingRoom) {
	peeked := &peekedConn{raw, bufio.NewReaderSize(raw, 16)}
	_ = raw.SetReadDeadline(time.Now().Add(headerTimeout)) // if it fails, so does the read
	first, peekErr := peeked.reader.Peek(1)
	silent.leave(raw)

	resetErr := raw.SetReadDeadline(time.Time{})
	// Peek fails if the client hangs up or stays silent. The deadline is for this first byte alone, and the HTTP
	// server sets its own.
	if peekErr != nil || resetErr != nil {
		_ = raw.Close() // the connection is of no use, and nothing was written to it
		return
	}

	var conn net.Conn = peeked
	if first[0] == handshakeRecord {
		conn = tls.Server(peeked, l.config)
	}

	select {
	case l.accepted <- conn:
	case <-l.closed.Done(): // the listener was closed in the meantime, so Accept may never be called again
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

// guard makes a server answer plain HTTP on this listener with redirects, except for what a browser needs in order to
// install the server's own root.
func (l *HTTPSListener) guard(s *http.Server) {
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		_, isPlain := conn.(*peekedConn)
		return context.WithValue(ctx, plainKey{}, isPlain)
	}

	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// The request came over TLS, or through another listener.
		if r.Context().Value(plainKey{}) == false {
			next.ServeHTTP(w, r)
			return
		}

		// A browser needs the server's own root before it can use HTTPS, so it may get the page that offers the root,
		// the root itself and the assets in plain HTTP, and the home page leads there. With ACME, every plain request
		// is redirected to HTTPS. The exception is for GET alone, because a POST to those paths would reach the pages'
		// fallback route, which is for signed-in users.
		hasOwnRoot := l.root != nil
		path := r.URL.Path
		isForTrustPage := path == "/trust" || path == "/trust/motcua.crt" || strings.HasPrefix(path, "/assets/")
		switch {
		case hasOwnRoot && isForTrustPage && r.Method == http.MethodGet:
			next.ServeHTTP(w, r)
		case hasOwnRoot && path == "/":
			http.Redirect(w, r, "/trust", http.StatusSeeOther)
		default:
			http.Redirect(w, r, l.site+"/"+strings.TrimPrefix(r.URL.RequestURI(), "/"), http.StatusSeeOther)
		}
	})
}
