package postgres

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lib/pq"

	"github.com/motcua/motcua/engine/store"
)

// The timeouts of a session. Each is shorter than the next, so that the server gives up first and
// reports why.
const (
	lockTimeout      = 2 * time.Second
	statementTimeout = 10 * time.Second
	readTimeout      = 15 * time.Second // without a byte from the server
	migrationTimeout = 10 * time.Minute
)

// The timeouts of Citus.
const (
	workerTimeout       = 3 * time.Second // for a worker to tell its settings
	distributionTimeout = 24 * time.Hour  // for copying a table to the workers
)

// connector opens connections that work around two hazards of lib/pq. The driver treats an EOF as
// if the statement had not been sent, so database/sql executes it a second time. And it waits for
// ever on a network that drops packets.
type connector struct {
	// hosts are those of a URL, among which primary chooses. For a pool, the only one is its lender, and primary
	// is nil.
	hosts   []host
	primary *primary
	setup   string // sent once on every new connection
	// prepares lets its connections prepare statements; see [preparingConn].
	prepares bool
	// check, if not nil, vets each new connection.
	check func(ctx context.Context, c driver.QueryerContext) error
	// unconfirmed counts the commits of its connections that no standby has confirmed; see noteWarning.
	unconfirmed atomic.Int64
}

// connector returns a connector for the pool or the URL of a configuration. timeout is as for
// newConnector, and applies only to a URL.
func (c Config) connector(timeout time.Duration) (*connector, error) {
	if c.DB != nil {
		onlyHost := host{connector: lender{pool: c.DB}}
		return &connector{hosts: []host{onlyHost}}, c.checkPool()
	}

	ofURL, err := newConnector(c.URL, timeout, "")
	if err != nil {
		return nil, err
	}
	if c.primary != nil { // the store has chosen a host already
		ofURL.primary = c.primary
	}
	return ofURL, nil
}

// newConnector returns a connector whose reads time out after timeout.
func newConnector(rawURL string, timeout time.Duration, setup string) (*connector, error) {
	dsn, err := completeURL(rawURL)
	if err != nil {
		return nil, err
	}
	hosts, err := splitHosts(dsn, timeout)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	return &connector{hosts: hosts, primary: newPrimary(), setup: setup}, nil
}

var errNotPostgresURL = fmt.Errorf("%w: the database address must start with postgres://", store.ErrInvalid)

// completeURL adds the parameters that every connection needs. sslmode defaults to verify-full if isRemote holds for a
// host or a hostaddr, and otherwise to disable. Of several hosts, one that accepts writes is taken by default.
func completeURL(rawURL string) (string, error) {
	rawURL, listedHosts, listedPorts := cutHostList(rawURL)
	parsed, err := url.Parse(rawURL)
	if err != nil {
		return "", errNotPostgresURL // err quotes the URL, which may hold a password
	}
	if parsed.Scheme != "postgres" && parsed.Scheme != "postgresql" {
		return "", errNotPostgresURL
	}

	params := parsed.Query()
	setDefault := func(name, value string) {
		if !params.Has(name) {
			params.Set(name, value)
		}
	}
	if listedHosts != nil { // the URL had several hosts, which the driver reads only as parameters
		setDefault("host", strings.Join(listedHosts, ","))
		setDefault("port", strings.Join(listedPorts, ","))
	}

	// What the URL leaves out, the driver takes from the environment. It dials hostaddr, if there is one.
	hosts := strings.Split(cmp.Or(params.Get("host"), parsed.Hostname(), os.Getenv("PGHOST")), ",")
	addresses := strings.Split(cmp.Or(params.Get("hostaddr"), os.Getenv("PGHOSTADDR")), ",")
	if len(hosts) > 1 { // a server and its standbys, of which only the primary can serve the store
		setDefault("target_session_attrs", "read-write")
	}
	// What crosses a network needs encryption. A server on this machine should work without a certificate.
	if slices.ContainsFunc(hosts, isRemote) || slices.ContainsFunc(addresses, isRemote) {
		setDefault("sslmode", "verify-full")
	} else {
		setDefault("sslmode", "disable")
	}
	setDefault("connect_timeout", "5")
	setDefault("application_name", "motcua")

	// These two replace the URL's own values. Without binary_parameters, a statement with arguments takes two round
	// trips, between which a pooler may switch the connection. The check of the settings refuses any time zone but UTC.
	params.Set("binary_parameters", "yes")
	params.Set("timezone", "UTC")

	parsed.RawQuery = params.Encode()
	return parsed.String(), nil
}

// hostList matches a URL with several hosts. Its groups are what precedes the hosts, the hosts, and what follows them.
var hostList = regexp.MustCompile(`^([^/]*//(?:[^/?]*@)?)([^/?@]*,[^/?@]*)([/?].*|)$`)

// cutHostList takes several hosts out of a URL, because the driver reads them only as parameters. It
// returns any other URL as it is.
func cutHostList(rawURL string) (rest string, hosts, ports []string) {
	match := hostList.FindStringSubmatch(rawURL)
	if match == nil {
		return rawURL, nil, nil
	}
	before := match[1]
	addresses := match[2]
	after := match[3]

	for address := range strings.SplitSeq(addresses, ",") {
		host, port, err := net.SplitHostPort(address)
		if err != nil { // it has no port, but may have the brackets of IPv6
			host = strings.Trim(address, "[]")
		}
		hosts = append(hosts, host)
		ports = append(ports, cmp.Or(port, "5432"))
	}
	return before + "/" + strings.TrimPrefix(after, "/"), hosts, ports
}

// isRemote reports whether a host may be another machine.
func isRemote(host string) bool {
	isUnixSocket := strings.HasPrefix(host, "/")
	if host == "" || host == "localhost" || isUnixSocket {
		return false
	}
	return !net.ParseIP(host).IsLoopback()
}

// Connect implements [driver.Connector].
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	// preparingConn needs the socket to detect a pooler. The driver does not expose it, so the dialer hands it over
	// through the context.
	var socket net.Conn
	conn, server, err := c.dial(context.WithValue(ctx, socketKey{}, &socket))
	if err != nil {
		return nil, err
	}
	if err := c.initialise(ctx, conn); err != nil {
		_ = conn.Close()
		return nil, err
	}

	// A connection that is borrowed from Config.DB was not opened by the dialer, and may be of another driver.
	if socket == nil {
		return conn, nil
	}

	pq.SetNoticeHandler(conn, c.noteWarning)
	return &preparingConn{
		usableConn: conn.(usableConn),
		connector:  c,
		socket:     socket,
		server:     server,
		statements: map[string]*statement{},
	}, nil
}

// dial borrows a connection from the pool, or opens one to the primary.
func (c *connector) dial(ctx context.Context) (driver.Conn, instance, error) {
	if c.primary != nil {
		return c.primary.connect(ctx, c.hosts)
	}
	conn, err := c.hosts[0].connector.Connect(ctx)
	return conn, instance{}, err
}

// noteWarning counts the warning with which a commit succeeds if somebody cancels its wait for a standby. It has no
// code of its own, and its text may be translated. A coordinator of Citus passes on only the text.
func (c *connector) noteWarning(warning *pq.Error) {
	if warning.Routine == "SyncRepWaitForLSN" || strings.Contains(warning.Message, "synchronous replication") {
		c.unconfirmed.Add(1)
	}
}

// socketKey is the context key of a *net.Conn, in which the dialer leaves what it has opened last.
type socketKey struct{}

// initialise sets up and checks a new connection.
func (c *connector) initialise(ctx context.Context, conn driver.Conn) error {
	if c.setup != "" {
		if _, err := conn.(driver.ExecerContext).ExecContext(ctx, c.setup, nil); err != nil {
			return err
		}
	}
	if c.check != nil {
		return c.check(ctx, conn.(driver.QueryerContext))
	}
	return nil
}

// Driver implements [driver.Connector].
func (c *connector) Driver() driver.Driver { return c.hosts[0].connector.Driver() }

// dialer opens a deadlineConn.
type dialer struct{ timeout time.Duration }

// Dial implements [pq.Dialer].
func (d dialer) Dial(network, address string) (net.Conn, error) {
	return d.DialContext(context.Background(), network, address)
}

// DialTimeout implements [pq.Dialer].
func (d dialer) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return d.DialContext(ctx, network, address)
}

// DialContext implements [pq.DialerContext].
func (d dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	var inner net.Dialer
	conn, err := inner.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}

	if socket, ok := ctx.Value(socketKey{}).(*net.Conn); ok {
		*socket = conn
	}
	return &deadlineConn{Conn: conn, timeout: d.timeout}, nil
}

// deadlineConn is a connection that fails if the server sends nothing for longer than timeout. It turns
// an EOF into an ordinary network error.
type deadlineConn struct {
	net.Conn
	timeout time.Duration
}

// Write also sets the deadline for reading the server's answer.
func (c *deadlineConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

func (c *deadlineConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if errors.Is(err, io.EOF) {
		// After an EOF, the statement would be sent again, although the server may have executed it.
		return n, &net.OpError{Op: "read", Net: "tcp", Addr: c.RemoteAddr(), Err: io.ErrUnexpectedEOF}
	}
	if err != nil {
		return n, err
	}

	// Renew the deadline, because a long result may take longer than the timeout.
	return n, c.SetReadDeadline(time.Now().Add(c.timeout))
}
