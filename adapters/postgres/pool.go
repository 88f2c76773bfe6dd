package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// spareConns is how many connections the store may need in addition to Config.Conns. They are used to migrate the
// schema, to restore a backup, or to recover after the server was restarted or replaced.
const spareConns = 2

// borrowTimeout limits the wait for a connection from the caller's pool, Config.DB. If that pool is smaller than
// Config.Conns, the store may already have borrowed every connection. Without a timeout, it would then wait until one
// of its own connections expired and went back to the pool.
const borrowTimeout = 5 * time.Second

// checkPool validates a configuration in which DB is set. It returns an ErrInvalid if URL is also set, or if DB allows
// too few connections.
func (c Config) checkPool() error {
	if c.URL != "" {
		return fmt.Errorf("%w: set either Config.URL or Config.DB", store.ErrInvalid)
	}

	limit := c.DB.Stats().MaxOpenConnections // 0 means no limit
	needed := max(c.Conns, spareConns) + spareConns
	if limit > 0 && limit < needed {
		return fmt.Errorf("%w: the pool allows %d connections, and the store needs %d", store.ErrInvalid, limit, needed)
	}
	return nil
}

// defaultConns returns the maximum number of connections for a store whose Config.Conns is not set. This is 16, unless
// the store borrows its connections from an existing pool, c.DB. The store then takes at most half of that pool.
func (c Config) defaultConns() int {
	const most = 16
	if c.DB == nil {
		return most
	}
	if limit := c.DB.Stats().MaxOpenConnections; limit > 0 {
		return min(most, limit/2)
	}

	// With the pgx driver, c.DB may wrap a pgxpool, whose limit is not visible here. That limit is at least 4 by
	// default, so take half of 4.
	if _, isPQ := c.DB.Driver().(*pq.Driver); !isPQ {
		return 2
	}
	return most
}

// warnOfSearchPath logs a warning if tables created through the caller's pool, c.DB, would go into the store's schema
// "motcua" by default. This usually happens when the database role is also named motcua, because PostgreSQL's default
// search path starts with the role's name.
func (c Config) warnOfSearchPath(ctx context.Context) {
	if c.DB == nil {
		return
	}

	var createsInOurSchema bool
	if err := c.DB.QueryRowContext(ctx, sqlCreatesInSchema).Scan(&createsInOurSchema); err != nil {
		return // the warning is only advice
	}
	if createsInOurSchema {
		slog.WarnContext(ctx, "tables that this program creates without naming a schema go into the schema motcua; set the search_path of its role or pool to public")
	}
}

// lender is a [driver.Connector] that borrows its connections from the caller's pool, Config.DB. The connections
// therefore use that pool's credentials and count against its limit. The store can then pool them like connections that
// it opened itself.
type lender struct{ pool *sql.DB }

// Driver implements [driver.Connector].
func (l lender) Driver() driver.Driver { return l.pool.Driver() }

// Connect implements [driver.Connector]. It borrows a connection from l.pool, and holds it until the returned
// connection is closed. It fails if no connection is available within borrowTimeout.
//
// Package sql exposes a driver's connection only during a call of [sql.Conn.Raw], so a goroutine stays inside that call
// for the whole time.
func (l lender) Connect(ctx context.Context) (driver.Conn, error) {
	limited, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	conn, err := l.pool.Conn(limited)
	if err != nil {
		// If only borrowTimeout has expired, the pool may be too small. Say so, because err does not.
		isExhausted := limited.Err() != nil && ctx.Err() == nil
		if !isExhausted {
			return nil, err
		}

		// The store treats this error like a broken connection (see isLost), and so hands its idle connections back to
		// the pool.
		return nil, fmt.Errorf(
			"%w: Config.DB gave no connection within %s; if the server is up, let that pool have at least Config.Conns + %d connections, or lower Config.Conns",
			store.ErrUnavailable, borrowTimeout, spareConns)
	}

	lent := make(chan *borrowedConn)
	ended := make(chan error, 1)
	go func() {
		err := conn.Raw(func(raw any) error { return lendUntilClosed(ctx, raw, lent, ended) })
		_ = conn.Close()
		ended <- err
	}()

	select {
	case err := <-ended: // lendUntilClosed failed before sending the connection
		return nil, err
	case borrowed := <-lent:
		// Switch to UTC, because the store's settings check refuses any other time zone.
		if _, err := borrowed.ExecContext(ctx, "set timezone = 'UTC'", nil); err != nil {
			return nil, errors.Join(err, borrowed.Close())
		}
		return borrowed, nil
	}
}

// lendUntilClosed lets the store use a connection from the embedding program's pool, Config.DB. It must run inside
// [sql.Conn.Raw], because the driver's connection is valid only during that call.
//
// It sends a wrapper of the connection on the first channel, and blocks until the store closes the wrapper. The
// wrapper's Close method waits on the second channel, on which the caller must send after releasing the connection.
//
// Once the connection has been used, lendUntilClosed returns ErrBadConn even if nothing went wrong. This makes the pool
// discard the connection. The pool's other users could otherwise get a session that is broken, or that still has the
// store's role and settings.
func lendUntilClosed(ctx context.Context, raw any, lent chan<- *borrowedConn, ended <-chan error) error {
	inner, ok := raw.(usableConn)
	if !ok {
		return fmt.Errorf("%w: the pool wraps its connections as %T; give a URL instead", store.ErrInvalid, raw)
	}

	returned := make(chan struct{})
	conn := &borrowedConn{usableConn: inner, returned: returned, ended: ended}
	settings, err := readFacts(ctx, conn, sqlLentSettings)
	if err != nil {
		return errors.Join(err, driver.ErrBadConn)
	}
	conn.lentWith = settings

	lent <- conn
	<-returned

	// Restore the settings even though the pool will close the connection, because the driver may keep the session in a
	// pool of its own, as pgxpool does.
	restoreCtx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	names := slices.Collect(maps.Keys(settings))
	_, _ = conn.ExecContext(restoreCtx, conn.setAsLent(false, names...), nil) // best effort
	return driver.ErrBadConn
}

// usableConn lists the interfaces that the store needs from a driver's connection. Both lib/pq and pgx implement them.
type usableConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.NamedValueChecker
	driver.SessionResetter
}

// isValid reports whether a connection may be reused. It returns true if the driver does not implement
// [driver.Validator].
func isValid(c usableConn) bool {
	v, ok := c.(driver.Validator)
	return !ok || v.IsValid()
}

// borrowedConn is a connection that the store has borrowed from the caller's pool, Config.DB. Closing it returns the
// connection to that pool.
type borrowedConn struct {
	usableConn
	lentWith facts           // the session's original settings, which Close restores
	isAtomic bool            // the transaction of [Store.Atomically] has begun on this connection
	returned chan<- struct{} // closed when the store is done with the connection
	ended    <-chan error    // receives a value once the connection is back in Config.DB
}

// Close implements [driver.Conn]. It returns the borrowed connection to Config.DB. It waits at most lockTimeout for
// that to finish, in case the network is unresponsive.
func (c *borrowedConn) Close() error {
	close(c.returned)
	select {
	case <-c.ended:
	case <-time.After(lockTimeout):
	}
	return nil
}

// IsValid implements [driver.Validator].
func (c *borrowedConn) IsValid() bool { return isValid(c.usableConn) }

// ResetSession implements [driver.SessionResetter]. It does nothing once [Store.Atomically] has begun its transaction,
// because pgx would discard a connection that has an open transaction.
func (c *borrowedConn) ResetSession(ctx context.Context) error {
	if c.isAtomic {
		return nil
	}
	return c.usableConn.ResetSession(ctx)
}

// setAsLent returns SQL that resets the named session settings to the values that they had when the store borrowed the
// connection. If isLocal is true, the reset lasts only until the end of the current transaction.
func (c *borrowedConn) setAsLent(isLocal bool, names ...string) string {
	calls := make([]string, len(names))
	for i, name := range names {
		calls[i] = fmt.Sprintf(setOneAsLent, name, pq.QuoteLiteral(c.lentWith[name]), isLocal)
	}
	return fmt.Sprintf(sqlSetAsLent, strings.Join(calls, ", "))
}

// CheckNamedValue implements [driver.NamedValueChecker]. It converts the store's binary arguments (arrays and UUIDs) to
// text, because the pool that the connection was borrowed from may have been opened without binary_parameters.
func (c *borrowedConn) CheckNamedValue(arg *driver.NamedValue) error {
	switch v := arg.Value.(type) {
	case encodedArray:
		arg.Value = v.text()
	case districtIDs:
		arg.Value = v.encoded.text()
	case sqlstore.UUID:
		arg.Value = uuid.UUID(v).String()
	default:
		return c.usableConn.CheckNamedValue(arg)
	}
	return nil
}

// ExecContext implements [driver.ExecerContext].
func (c *borrowedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if query == sqlBegin {
		c.isAtomic = true
	}
	result, err := c.usableConn.ExecContext(ctx, query, args)
	return result, preventResend(err)
}

// QueryContext implements [driver.QueryerContext].
func (c *borrowedConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.usableConn.QueryContext(ctx, query, args)
	return rows, preventResend(err)
}

// preventResend replaces [driver.ErrBadConn] with an ordinary network error, and returns any other error unchanged.
// Package sql resends a statement after ErrBadConn. That is unsafe, because lib/pq also returns ErrBadConn for a
// statement that the server may have executed.
func preventResend(err error) error {
	if errors.Is(err, driver.ErrBadConn) {
		return &net.OpError{Op: "read", Net: "tcp", Err: io.ErrUnexpectedEOF}
	}
	return err
}
