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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/adminview"
)

// Keywords that some fields of [Settings] accept in place of an address.
const (
	Off         = "off"         // as Settings.HTTPS: do not open the extra HTTPS listener
	letsEncrypt = "letsencrypt" // as Settings.ACME: get certificates from Let's Encrypt
)

// checkHTTPS validates the --https and --acme settings, including their conflicts with other settings. It returns one
// message for each problem.
func (s *Settings) checkHTTPS() (diags []i18n.Text) {
	// Neither flag is in use, so there is nothing to check.
	if s.ACME == "" && (s.HTTPS == "" || s.HTTPS == Off) {
		return nil
	}
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }

	// An empty address is valid with --acme, and means port 443. The value "off" contradicts --acme, and fails this
	// test.
	if s.HTTPS != "" && !isHostPort(s.HTTPS) {
		diag("--https must be an address like :8443, or off; off cannot be used with --acme")
	}
	// A demo lets anyone sign in, so it must not serve other machines. --certificate is an alternative way to serve
	// HTTPS, on the address of --listen.
	if s.Demo || s.Certificate != "" {
		diag("--https and --acme cannot be used with --demo or --certificate")
	}
	public, hasPublicURL := httpapi.ParsePublicURL(s.PublicURL)
	// The public URL must lead to the HTTPS listener, which serves the pages at its root. Without ACME the URL may be
	// empty, because ListenHTTPS fills it in. checkAddresses reports a malformed URL.
	if hasPublicURL && (public.Scheme != "https" || public.Path != "") {
		diag("with --https or --acme, --public-url must begin with https:// and have no path")
	}

	if s.ACME == "" {
		return diags
	}
	if s.ACME != letsEncrypt && parseWebURL(s.ACME) == nil {
		diag("--acme must be letsencrypt, or the ACME directory URL of a certificate authority")
	}
	// autocert gets certificates only for DNS names, and rejects a name without a dot.
	hasDomainName := hasPublicURL && net.ParseIP(public.Hostname()) == nil && strings.Contains(public.Hostname(), ".")
	if !hasDomainName {
		diag("--acme needs a domain name in --public-url, like https://motcua.ward.example")
	}
	return diags
}

// OwnAddress returns the IPv4 address at which other machines can probably reach this machine. It prefers the local
// address of the default route, and falls back to the first private address of any interface. It returns the zero Addr
// if there is neither.
func OwnAddress() netip.Addr {
	// Dialling UDP makes the system choose a route, but sends nothing.
	outside := &net.UDPAddr{IP: net.IPv4(198, 51, 100, 1), Port: 9}
	if conn, err := net.DialUDP("udp4", nil, outside); err == nil {
		defer conn.Close()
		return conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	}

	// There is no default route, as on a network without a gateway, so search the interfaces.
	addresses, _ := net.InterfaceAddrs() // empty on failure
	for _, address := range addresses {
		network, err := netip.ParsePrefix(address.String())
		if err != nil { // not expected: an interface's address is printed as a prefix
			continue
		}
		// IsPrivate excludes loopback and link-local addresses, which do not belong to the office's network.
		if ip := network.Addr(); ip.Is4() && ip.IsPrivate() {
			return ip
		}
	}
	return netip.Addr{}
}

// HTTPSListener accepts TLS connections for a [Server]. It also accepts plain HTTP on the same port, so that users who
// leave out "https://" can be redirected, and so that new users can download the server's root certificate. Create it
// with [Settings.ListenHTTPS].
type HTTPSListener struct {
	net.Listener
	site     string
	root     []byte // the server's own root certificate, in DER; nil if an ACME authority issues certificates
	config   *tls.Config
	alerts   func(context.Context) ([]adminview.Alert, error) // reports problems with the certificate
	accepted chan net.Conn
	closed   context.Context
}

// ListenHTTPS opens an HTTPS listener on the address s.HTTPS. It records the listener in s, so call it before passing s
// to [New]. If s.PublicURL is empty, ListenHTTPS sets it to the URL at which other machines can probably reach the
// listener. The settings must have passed [Settings.Check].
func (s *Settings) ListenHTTPS(ctx context.Context, log *slog.Logger) (*HTTPSListener, error) {
	tcp, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.HTTPS)
	if err != nil {
		return nil, err
	}

	site := strings.TrimSuffix(s.PublicURL, "/")
	if site == "" {
		site, err = listenerURL(tcp.Addr().(*net.TCPAddr).AddrPort())
		if err != nil {
			return nil, errors.Join(err, tcp.Close())
		}
	}

	listener := &HTTPSListener{
		Listener: limitClients(tcp),
		site:     site,
		accepted: make(chan net.Conn),
	}
	if err := listener.configure(s, log); err != nil {
		return nil, errors.Join(err, tcp.Close())
	}

	closed, markClosed := context.WithCancel(context.Background())
	listener.closed = closed
	go func() {
		listener.acceptConnections()
		markClosed()
	}()

	s.PublicURL = site
	s.https = listener
	return listener, nil
}

// listenerURL returns the URL at which other machines can reach an HTTPS listener, such as "https://192.168.1.5:8443".
// If the listener is bound to all interfaces, the URL uses [OwnAddress].
func listenerURL(at netip.AddrPort) (string, error) {
	address := at.Addr().Unmap()
	if address.IsUnspecified() {
		address = OwnAddress()
	}
	if !address.IsValid() {
		return "", i18n.NewError("this machine has no network address; connect it to a network")
	}
	return "https://" + strings.TrimSuffix(netip.AddrPortFrom(address, at.Port()).String(), ":443"), nil
}

// configure sets up the listener's source of TLS certificates. If the settings name an ACME certificate authority, that
// authority issues them. Otherwise the server acts as its own authority, and users must install its root certificate.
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
	if settings.ACME != letsEncrypt { // autocert uses Let's Encrypt by default
		manager.Client = &acme.Client{DirectoryURL: settings.ACME}
	}
	l.config = manager.TLSConfig()
	l.alerts = acmeAlerts(manager.Cache, host)
	return nil
}

// handshakeRecord is the first byte that a TLS client sends.
const handshakeRecord = 0x16

// acceptConnections accepts TCP connections until the listener is closed. It starts a goroutine for each connection,
// which detects whether the client speaks TLS or plain HTTP.
func (l *HTTPSListener) acceptConnections() {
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
		go l.detectTLS(conn, silent)
	}
}

// detectTLS peeks at the first byte of a new connection to detect whether the client speaks TLS. It then passes the
// connection to Accept, wrapped in a TLS server if necessary. It closes a connection that sends nothing within
// headerTimeout.
//
// The caller must have added the connection to the waitingRoom, which tracks connections that have sent nothing yet.
// detectTLS removes it from there.
func (l *HTTPSListener) detectTLS(raw net.Conn, silent *waitingRoom) {
	peeked := &peekedConn{raw, bufio.NewReaderSize(raw, 16)}
	_ = raw.SetReadDeadline(time.Now().Add(headerTimeout)) // if it fails, so does the read
	first, peekErr := peeked.reader.Peek(1)
	silent.leave(raw)

	resetErr := raw.SetReadDeadline(time.Time{})
	// Peek fails if the client hangs up or times out. The deadline must be cleared because it applies only to the first
	// byte; the HTTP server sets its own deadlines.
	if peekErr != nil || resetErr != nil {
		_ = raw.Close() // nothing was written, so the error does not matter
		return
	}

	var conn net.Conn = peeked
	if first[0] == handshakeRecord {
		conn = tls.Server(peeked, l.config)
	}

	select {
	case l.accepted <- conn:
	case <-l.closed.Done(): // the listener has been closed, so Accept may never be called again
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

// peekedConn is a connection that reads through a buffer, so that its first byte can be inspected without being lost.
type peekedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (c *peekedConn) Read(b []byte) (int, error) { return c.reader.Read(b) }

// plainKey is the context key for a bool that is true if a request reached the HTTPS listener as plain HTTP.
type plainKey struct{}

// guard modifies the HTTP server so that a plain HTTP request on this listener is redirected to HTTPS. If the server is
// its own certificate authority, the /trust page is still served over plain HTTP, because browsers must download the
// root certificate from that page before they can use HTTPS.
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

		// Serve the trust page, the root certificate and the page's assets over plain HTTP, and redirect the home page
		// to the trust page. With ACME there is no root to install, so every request is redirected to HTTPS. Allow only
		// GET, because a POST to these paths would reach the web UI's fallback route, which is for signed-in users.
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
