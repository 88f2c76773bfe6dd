package postgres

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lib/pq"
)

// Timeouts for a database session. The server enforces lockTimeout and statementTimeout. They are shorter than the
// client's readTimeout, so that the server gives up first and can report why. During a schema migration,
// migrationTimeout replaces readTimeout.
const (
	lockTimeout      = 2 * time.Second
	statementTimeout = 10 * time.Second
	readTimeout      = 15 * time.Second // longest wait for the next byte from the server
	migrationTimeout = 10 * time.Minute
)

// Timeouts that apply only on Citus.
const (
	workerTimeout       = 3 * time.Second // for a worker to answer a health check
	distributionTimeout = 24 * time.Hour  // for copying a table to the workers
)

// connector is the [driver.Connector] for the store's connection pool. It obtains, sets up and checks each new
// connection.
//
// It wraps the network connections of lib/pq to avoid two hazards. First, the driver would wait for ever on a network
// that drops packets. Second, it treats an EOF as if the statement had not been sent, so database/sql would execute the
// statement twice.
type connector struct {
	// hosts lists the servers in Config.URL, and connector.primary tracks which of them to use.
	//
	// If the store borrows its connections from Config.DB instead, that pool is the only host, and connector.primary is
	// nil.
	hosts   []host
	primary *primary
	setup   string // SQL to run once on every new connection
	// prepares enables prepared statements; see [preparingConn].
	prepares bool
	// check, if not nil, is called for each new connection. An error rejects the connection.
	check func(ctx context.Context, c driver.QueryerContext) error
	// unconfirmed is the number of commits that succeeded without confirmation from the synchronous standby; see
	// noteWarning.
	unconfirmed atomic.Int64
}

// connector returns the source of new connections for the store's pool. If c.DB is set, connections are borrowed from
// that existing pool. Otherwise they are opened from c.URL, and fail if the server sends nothing for longer than the
// timeout.
func (c Config) connector(timeout time.Duration) (*connector, error) {
	if c.DB != nil {
		onlyHost := host{connector: lender{pool: c.DB}}
		return &connector{hosts: []host{onlyHost}}, c.checkPool()
	}

	ofURL, err := newConnector(c.URL, timeout, "")
	if err != nil {
		return nil, err
	}
	if c.primary != nil { // reuse the store's choice of host
		ofURL.primary = c.primary
	}
	return ofURL, nil
}

// newConnector returns a connector for a postgres:// URL. Its connections fail if the server sends nothing for longer
// than timeout. If setup is not empty, it is SQL to run on each new connection.
func newConnector(rawURL string, timeout time.Duration, setup string) (*connector, error) {
	dsn, err := completeURL(rawURL)
	if err != nil {
		return nil, &URLError{err}
	}
	hosts, err := splitHosts(dsn, timeout)
	if err != nil {
		return nil, &URLError{err}
	}
	return &connector{hosts: hosts, primary: newPrimary(), setup: setup}, nil
}

// completeURL returns a postgres:// URL with the connection parameters that the store needs. It fails for any other
// kind of URL.
//
// [completeTLS] chooses the parameters of TLS. If the URL lists several hosts, the default is to use a host that
// accepts writes.
func completeURL(rawURL string) (string, error) {
	rawURL, listedHosts, listedPorts := cutHostList(rawURL)
	parsed, err := parseURL(rawURL)
	if err != nil {
		return "", err
	}

	params := parsed.Query()
	setDefault := func(name, value string) {
		if !params.Has(name) {
			params.Set(name, value)
		}
	}
	if listedHosts != nil { // the driver accepts several hosts only as parameters
		setDefault("host", strings.Join(listedHosts, ","))
		setDefault("port", strings.Join(listedPorts, ","))
	}

	// Find the hosts as the driver does. It falls back on the environment, and dials hostaddr if that is set.
	hosts := strings.Split(cmp.Or(params.Get("host"), parsed.Hostname(), os.Getenv("PGHOST")), ",")
	addresses := strings.Split(cmp.Or(params.Get("hostaddr"), os.Getenv("PGHOSTADDR")), ",")
	if len(hosts) > 1 { // a primary and its standbys; only the primary can serve the store
		setDefault("target_session_attrs", "read-write")
	}
	crossesNetwork := slices.ContainsFunc(hosts, isRemote) || slices.ContainsFunc(addresses, isRemote)
	if err := completeTLS(params, crossesNetwork); err != nil {
		return "", err
	}
	setDefault("connect_timeout", "5")
	setDefault("application_name", "motcua")

	// Override these two parameters even if the URL sets them. Without binary_parameters, a statement with arguments
	// takes two round trips, and a connection pooler may send them over different connections. The time zone must be
	// UTC, because the store refuses to run with any other.
	params.Set("binary_parameters", "yes")
	params.Set("timezone", "UTC")

	parsed.RawQuery = params.Encode()
	return parsed.String(), nil
}

// hostList matches a URL with several hosts, such as postgres://user@db1,db2/name. Its three groups are the text before
// the hosts, the comma-separated hosts, and the text after them.
var hostList = regexp.MustCompile(`^([^/]*//(?:[^/?]*@)?)([^/?@]*,[^/?@]*)([/?].*|)$`)

// cutHostList removes a comma-separated list of hosts from a URL, and returns the hosts and ports separately. The
// driver accepts such a list only in query parameters. A URL without a list is returned unchanged, with nil slices.
//
// For example, "postgres://u@db1,db2:6432/x" gives "postgres://u@/x", the hosts db1 and db2, and the ports 5432 (the
// default) and 6432.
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
		if err != nil { // no port; strip the brackets of an IPv6 address
			host = strings.Trim(address, "[]")
		}
		hosts = append(hosts, host)
		ports = append(ports, cmp.Or(port, "5432"))
	}
	return before + "/" + strings.TrimPrefix(after, "/"), hosts, ports
}

// isRemote reports whether a database host may be another machine. It is false for "", "localhost", a loopback address
// and the path of a Unix socket.
func isRemote(host string) bool {
	isUnixSocket := strings.HasPrefix(host, "/")
	if host == "" || host == "localhost" || isUnixSocket {
		return false
	}
	return !net.ParseIP(host).IsLoopback()
}

// Connect implements [driver.Connector]. It returns a new connection that has been set up and checked.
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	// Obtain the network socket, which preparingConn uses to detect a connection pooler such as pgbouncer. The driver
	// does not expose the socket, so the dialer passes it back through the context.
	var socket net.Conn
	conn, server, err := c.dial(context.WithValue(ctx, socketKey{}, &socket))
	if err != nil {
		return nil, err
	}
	if err := c.initialise(ctx, conn); err != nil {
		_ = conn.Close()
		return nil, err
	}

	// There is no socket if the connection was borrowed from Config.DB. Such a connection may belong to another driver.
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

// dial opens a connection to the primary server, and also returns that server's identity. If the store uses Config.DB,
// dial borrows a connection from that pool instead, and the identity is zero.
func (c *connector) dial(ctx context.Context) (driver.Conn, instance, error) {
	if c.primary != nil {
		return c.primary.connect(ctx, c.hosts)
	}
	conn, err := c.hosts[0].connector.Connect(ctx)
	return conn, instance{}, err
}

// noteWarning is the notice handler for the connector's connections. If somebody cancels a commit's wait for the
// synchronous standby, PostgreSQL reports success and only sends a warning. noteWarning counts these warnings in
// c.unconfirmed, so that the store can report such a write as failed.
//
// The warning has no SQLSTATE of its own, and its text may be translated, so it is recognised by the routine that
// raised it. The text is checked too, because a Citus coordinator passes on only the text.
func (c *connector) noteWarning(warning *pq.Error) {
	if warning.Routine == "SyncRepWaitForLSN" || strings.Contains(warning.Message, "synchronous replication") {
		c.unconfirmed.Add(1)
	}
}

// socketKey is the context key for a *net.Conn in which [dialer] stores the socket that it opened last.
type socketKey struct{}

// initialise prepares a new connection for use. It runs the SQL in c.setup, which sets the session's role and timeouts.
// It then calls c.check, which can reject the connection, for example if the server's settings are unsafe. Either step
// is skipped if its field is not set.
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

// dialer opens network connections for lib/pq, and wraps each in a [deadlineConn] with the given timeout.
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

// DialContext implements [pq.DialerContext]. If ctx has a socketKey value, DialContext also stores the new socket
// there, because the driver does not expose it.
func (d dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	var inner net.Dialer
	conn, err := inner.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}

	if socket, ok := ctx.Value(socketKey{}).(*net.Conn); ok {
		// With sslmode=prefer, the driver dials again if the server has no TLS, but leaves its first socket open.
		if *socket != nil {
			_ = (*socket).Close()
		}
		*socket = conn
	}
	return &deadlineConn{Conn: conn, timeout: d.timeout}, nil
}

// deadlineConn is a network connection that fails if the server sends nothing for longer than timeout. It also reports
// an EOF as an ordinary network error, so that database/sql does not send the statement again.
type deadlineConn struct {
	net.Conn
	timeout time.Duration
}

// Write sends p. It first resets the deadline, both for this write and for reading the server's response.
func (c *deadlineConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

func (c *deadlineConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if errors.Is(err, io.EOF) {
		// Hide the EOF, because database/sql would resend a statement that the server may already have executed.
		return n, &net.OpError{Op: "read", Net: "tcp", Addr: c.RemoteAddr(), Err: io.ErrUnexpectedEOF}
	}
	if err != nil {
		return n, err
	}

	// Renew the deadline, because a long result may take longer than the timeout.
	return n, c.SetReadDeadline(time.Now().Add(c.timeout))
}
