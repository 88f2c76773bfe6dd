package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/url"
	"time"

	"github.com/lib/pq"

	"github.com/motcua/motcua/engine/store"
)

// Bounds of a session. Each is below the one after it: the server gives up
// first, and says so.
const (
	lockTimeout      = 2 * time.Second
	statementTimeout = 10 * time.Second
	readBound        = 15 * time.Second // without a byte from the server
	migrationBound   = 10 * time.Minute
)

// connector opens connections that never lose an outcome silently. The
// driver takes an end of file for a connection that did nothing, and
// database/sql then sends the statement a second time; and it waits for ever
// on a network that swallows packets.
type connector struct {
	inner *pq.Connector
	setup string // sent once on every new connection
	// check looks at a new connection before it is used; nil looks at nothing.
	check func(ctx context.Context, c driver.QueryerContext) error
}

// newConnector reads a URL. sslmode, unless it is given, is verify-full, and
// disable on this machine.
func newConnector(rawURL string, bound time.Duration, setup string) (*connector, error) {
	dsn, err := complete(rawURL)
	if err != nil {
		return nil, err
	}
	inner, err := pq.NewConnector(dsn)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	inner.Dialer(dialer{bound: bound})
	return &connector{inner: inner, setup: setup}, nil
}

// complete adds to a URL what every connection needs.
func complete(rawURL string) (string, error) {
	u, err := url.Parse(rawURL)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" {
		return "", fmt.Errorf("%w: the address of the database begins with postgres://", store.ErrInvalid)
	}
	q := u.Query()
	q.Set("binary_parameters", "yes")
	q.Set("timezone", "UTC")
	if !q.Has("sslmode") {
		q.Set("sslmode", "verify-full")
		host := u.Hostname()
		if q.Has("host") {
			host = q.Get("host")
		}
		if ip := net.ParseIP(host); host == "" || host == "localhost" || host[0] == '/' || ip != nil && ip.IsLoopback() {
			q.Set("sslmode", "disable")
		}
	}
	if !q.Has("connect_timeout") {
		q.Set("connect_timeout", "5")
	}
	if !q.Has("application_name") {
		q.Set("application_name", "motcua")
	}
	u.RawQuery = q.Encode()
	return u.String(), nil
}

// Connect implements [driver.Connector].
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.inner.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.prepare(ctx, conn); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

func (c *connector) prepare(ctx context.Context, conn driver.Conn) error {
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
func (c *connector) Driver() driver.Driver { return c.inner.Driver() }

// dialer opens network connections that are never waited for without bound.
type dialer struct{ bound time.Duration }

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
	return &bounded{Conn: conn, bound: d.bound}, nil
}

// bounded is a network connection on which an answer must begin, and go on,
// within a bound; and whose end is an error like any other.
type bounded struct {
	net.Conn
	bound time.Duration
}

func (b *bounded) Write(p []byte) (int, error) {
	if err := b.SetDeadline(time.Now().Add(b.bound)); err != nil {
		return 0, err
	}
	return b.Conn.Write(p)
}

func (b *bounded) Read(p []byte) (int, error) {
	n, err := b.Conn.Read(p)
	if err == nil {
		return n, b.SetReadDeadline(time.Now().Add(b.bound)) // a long answer goes on
	}
	if errors.Is(err, io.EOF) {
		err = &net.OpError{Op: "read", Net: "tcp", Addr: b.RemoteAddr(), Err: io.ErrUnexpectedEOF}
	}
	return n, err
}

// translate turns what the driver says into the errors of the port, once.
// What is one already stays as it is.
func translate(err error) error {
	if err == nil || store.IsStoreError(err) {
		return err
	}
	switch e := pq.As(err); {
	case errors.Is(err, sql.ErrNoRows):
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	case e != nil && e.Constraint == "numbers_full":
		return fmt.Errorf("%w: %w", store.ErrFull, err)
	case e == nil: // the network, the pool, the context
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	default:
		return fmt.Errorf("%w: %w", meaning(string(e.Code)), err)
	}
}

// meaning is what an SQLSTATE is to the port.
func meaning(code string) error {
	switch code {
	case "3D000": // no such database
		return store.ErrMissing
	case "42P01", "42703", "42883", "42804", "3F000": // a table, column or function is not ours
		return store.ErrCorrupt
	}
	switch code[:2] {
	case "22", "54": // a value or a size that never fits
		return store.ErrInvalid
	case "23", "XX": // a row that breaks the schema's rules was there; damaged data
		return store.ErrCorrupt
	}
	return store.ErrUnavailable // for example a lost privilege, a failover to a standby, a timeout
}

// Pauses between attempts at something the server has rolled back.
const (
	attempts   = 5
	shortPause = 5 * time.Millisecond
	longPause  = 200 * time.Millisecond
)

// rolledBack reports whether the server undid the statement for a reason that
// passes: a serialization failure, a deadlock, a lock not to be had.
func rolledBack(err error) bool {
	return pq.As(err, "40001", "40P01", "55P03") != nil
}

// isPoison reports whether the server refused what it was sent: doing it
// again without one of the changes may well succeed.
func isPoison(err error) bool {
	e := pq.As(err)
	return e != nil && (e.Code.Class() == "22" || e.Code.Class() == "23" || e.Code.Class() == "54")
}

// isLost reports whether the connection broke, or never came to be: others of
// the pool that are idle may have broken with it.
func isLost(err error) bool {
	e := pq.As(err)
	if e == nil {
		return !errors.Is(err, sql.ErrNoRows) && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded)
	}
	return e.Code.Class() == "08" || e.Code.Class() == "57" && e.Code != "57014" || e.Code == "25006"
}

// retry does something again that was rolled back, a few times.
func retry(ctx context.Context, do func() error) error {
	pause := shortPause
	for i := 1; ; i++ {
		err := do()
		if err == nil || i == attempts || !rolledBack(err) {
			return err
		}
		select {
		case <-time.After(rand.N(pause)):
		case <-ctx.Done():
			return err
		}
		pause = min(2*pause, longPause)
	}
}

// isDuplicate reports whether somebody was faster with the same key.
func isDuplicate(err error) bool { return pq.As(err, "23505", "42P06") != nil }
