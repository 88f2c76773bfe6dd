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
	// hosts are those of a URL, among which primary chooses. For a pool, the only one is its lender, and primary is nil.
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
		return &connector{hosts: []host{{connector: lender{c.DB}}}}, c.checkPool()
	}
	conn, err := newConnector(c.URL, timeout, "")
	if err == nil && c.primary != nil {
		conn.primary = c.primary
	}
	return conn, err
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

// completeURL adds the parameters that every connection needs. sslmode defaults to verify-full, or
// to disable for this machine. Of several hosts, the one that accepts writes is taken.
func completeURL(rawURL string) (string, error) {
	rawURL, hosts, ports := cutHostList(rawURL)
	u, err := url.Parse(rawURL)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" {
		return "", fmt.Errorf("%w: the database address must start with postgres://", store.ErrInvalid)
	}
	q := u.Query()
	setDefault := func(name, value string) {
		if !q.Has(name) {
			q.Set(name, value)
		}
	}
	if hosts != nil {
		setDefault("host", strings.Join(hosts, ","))
		setDefault("port", strings.Join(ports, ","))
	}
	if hosts = strings.Split(cmp.Or(q.Get("host"), u.Hostname()), ","); len(hosts) > 1 {
		setDefault("target_session_attrs", "read-write")
	}
	if slices.ContainsFunc(hosts, isRemote) {
		setDefault("sslmode", "verify-full")
	}
	setDefault("sslmode", "disable")
	setDefault("connect_timeout", "5")
	setDefault("application_name", "motcua")
	q.Set("binary_parameters", "yes")
	q.Set("timezone", "UTC")
	u.RawQuery = q.Encode()
	return u.String(), nil
}

// hostList matches a URL with several hosts. Its groups are what precedes them, they, and the rest.
var hostList = regexp.MustCompile(`^([^/]*//(?:[^/?]*@)?)([^/?@]*,[^/?@]*)([/?].*|)$`)

// cutHostList takes several hosts out of a URL, because the driver reads them only as parameters. It
// returns any other URL as it is.
func cutHostList(rawURL string) (rest string, hosts, ports []string) {
	m := hostList.FindStringSubmatch(rawURL)
	if m == nil {
		return rawURL, nil, nil
	}
	for address := range strings.SplitSeq(m[2], ",") {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			host = strings.Trim(address, "[]")
		}
		hosts = append(hosts, host)
		ports = append(ports, cmp.Or(port, "5432"))
	}
	return m[1] + "/" + strings.TrimPrefix(m[3], "/"), hosts, ports
}

func isRemote(host string) bool {
	return host != "" && host != "localhost" && host[0] != '/' && !net.ParseIP(host).IsLoopback()
}

// Connect implements [driver.Connector].
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	var socket net.Conn
	conn, server, err := c.dial(context.WithValue(ctx, socketKey{}, &socket))
	if err != nil {
		return nil, err
	}
	if err := c.initialise(ctx, conn); err != nil {
		_ = conn.Close()
		return nil, err
	}
	if socket == nil { // it is borrowed
		return conn, nil
	}
	pq.SetNoticeHandler(conn, c.noteWarning)
	return &preparingConn{usableConn: conn.(usableConn), connector: c, socket: socket, server: server, statements: map[string]*statement{}}, nil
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
func (c *connector) noteWarning(w *pq.Error) {
	if w.Routine == "SyncRepWaitForLSN" || strings.Contains(w.Message, "synchronous replication") {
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

func (b *deadlineConn) Write(p []byte) (int, error) {
	if err := b.SetDeadline(time.Now().Add(b.timeout)); err != nil {
		return 0, err
	}
	return b.Conn.Write(p)
}

func (b *deadlineConn) Read(p []byte) (int, error) {
	n, err := b.Conn.Read(p)
	if err == nil {
		return n, b.SetReadDeadline(time.Now().Add(b.timeout)) // a long result may take longer than the timeout
	}
	if errors.Is(err, io.EOF) {
		err = &net.OpError{Op: "read", Net: "tcp", Addr: b.RemoteAddr(), Err: io.ErrUnexpectedEOF}
	}
	return n, err
}
