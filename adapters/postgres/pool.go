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

// spareConns is how many connections the store may need beside its pool: to migrate, to restore, or
// to reconnect after the server was restarted or replaced.
const spareConns = 2

// borrowTimeout bounds the wait for a connection of a program's pool. If that pool is smaller than Config.Conns, the
// store may itself hold all its connections, and would wait until they expire.
const borrowTimeout = 5 * time.Second

// checkPool returns an ErrInvalid if the store cannot work with Config.DB.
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

// defaultConns returns the size of the store's pool if Config.Conns is 0.
func (c Config) defaultConns() int {
	const most = 16
	if c.DB == nil {
		return most
	}
	if limit := c.DB.Stats().MaxOpenConnections; limit > 0 {
		return min(most, limit/2)
	}

	// Behind another driver there may be a pgxpool, whose limit is hidden and at least 4 by default.
	if _, isPQ := c.DB.Driver().(*pq.Driver); !isPQ {
		return 2
	}
	return most
}

// warnOfSearchPath logs a warning if a table that the program creates without naming a schema would be put into the
// store's. PostgreSQL does that by default for a role that is named like a schema.
func (c Config) warnOfSearchPath(ctx context.Context) {
	if c.DB == nil {
		return
	}

	var createsInOurSchema bool
	if err := c.DB.QueryRowContext(ctx, sqlCreatesInSchema).Scan(&createsInOurSchema); err != nil {
		return // the store works without this advice
	}
	if createsInOurSchema {
		slog.WarnContext(ctx, "tables that this program creates without naming a schema go into the schema motcua; set the search_path of its role or pool to public")
	}
}

// lender is a connector that takes its connections out of a program's own pool. So they are made with
// that program's credentials and count against its limit, and the store treats them like any others.
type lender struct{ pool *sql.DB }

// Driver implements [driver.Connector].
func (l lender) Driver() driver.Driver { return l.pool.Driver() }

// Connect implements [driver.Connector]. Package sql lends a driver's connection only for the time of
// a call, so a goroutine stays in that call until the connection is closed.
func (l lender) Connect(ctx context.Context) (driver.Conn, error) {
	limited, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	conn, err := l.pool.Conn(limited)
	if err != nil {
		// If only borrowTimeout has passed, the program's pool may be too small, which err does not say.
		isExhausted := limited.Err() != nil && ctx.Err() == nil
		if !isExhausted {
			return nil, err
		}

		// isLost is true of this error, so the store gives its idle connections back.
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
	case err := <-ended: // the loan failed before it began
		return nil, err
	case borrowed := <-lent:
		// The program's session may have any time zone, and the check of the server's settings refuses all but UTC.
		if _, err := borrowed.ExecContext(ctx, "set timezone = 'UTC'", nil); err != nil {
			return nil, errors.Join(err, borrowed.Close())
		}
		return borrowed, nil
	}
}

// lendUntilClosed wraps a driver's connection, sends it on lent, and waits until the store closes it. The caller
// reports on ended when the program's pool has the connection back. Once the session has been used, the error is an
// ErrBadConn, so that the pool closes the connection. The program could otherwise get a session that is broken, or
// that still has the store's role and settings.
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

	// Restore the settings although the pool closes the connection, because the driver may keep the session in a
	// pool of its own, as pgxpool does.
	restoreCtx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	names := slices.Collect(maps.Keys(settings))
	_, _ = conn.ExecContext(restoreCtx, conn.setAsLent(false, names...), nil) // a failure cannot be remedied
	return driver.ErrBadConn
}

// usableConn is what the store uses of a connection of lib/pq or pgx.
type usableConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.NamedValueChecker
	driver.SessionResetter
}

// isValid reports whether a connection may be used again. A driver need not be able to tell.
func isValid(c usableConn) bool {
	v, ok := c.(driver.Validator)
	return !ok || v.IsValid()
}

// borrowedConn is a connection of a program's own pool.
type borrowedConn struct {
	usableConn
	lentWith facts           // the settings that the store changes or restores, as the program had them
	isAtomic bool            // it has begun the transaction of [Store.Atomically]
	returned chan<- struct{} // closed when the store is done with the connection
	ended    <-chan error    // receives when the program's pool has the connection back
}

// Close implements [driver.Conn]. It gives the connection back, and waits for that unless the network is unresponsive.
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

// ResetSession implements [driver.SessionResetter]. pgx would discard a connection with an open transaction.
func (c *borrowedConn) ResetSession(ctx context.Context) error {
	if c.isAtomic {
		return nil
	}
	return c.usableConn.ResetSession(ctx)
}

// setAsLent returns the statements that give settings the values that the program had. If isLocal, they last for the
// transaction.
func (c *borrowedConn) setAsLent(isLocal bool, names ...string) string {
	var statements strings.Builder
	for _, name := range names {
		fmt.Fprintf(&statements, sqlSetAsLent, name, pq.QuoteLiteral(c.lentWith[name]), isLocal)
	}
	return statements.String()
}

// CheckNamedValue implements [driver.NamedValueChecker]. It turns into text what the store sends in
// binary, because the pool may have been opened without binary_parameters.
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
	return result, neverRepeated(err)
}

// QueryContext implements [driver.QueryerContext].
func (c *borrowedConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.usableConn.QueryContext(ctx, query, args)
	return rows, neverRepeated(err)
}

// neverRepeated replaces the error on which package sql sends a statement again. The driver also gives
// it for a statement that the server may have executed; see [connector].
func neverRepeated(err error) error {
	if errors.Is(err, driver.ErrBadConn) {
		return &net.OpError{Op: "read", Net: "tcp", Err: io.ErrUnexpectedEOF}
	}
	return err
}
