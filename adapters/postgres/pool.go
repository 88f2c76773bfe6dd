package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/google/uuid"
	"github.com/lib/pq"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// spareConns is how many connections the store may need beside its pool: to migrate, to restore, or
// to follow a new life of the server.
const spareConns = 2

// checkPool returns an ErrInvalid if the store cannot work with Config.DB.
func (c Config) checkPool() error {
	switch most := c.DB.Stats().MaxOpenConnections; {
	case c.URL != "":
		return fmt.Errorf("%w: set either Config.URL or Config.DB", store.ErrInvalid)
	case most > 0 && most < max(c.Conns, spareConns)+spareConns:
		return fmt.Errorf("%w: the pool allows %d connections, and the store needs %d", store.ErrInvalid, most, max(c.Conns, spareConns)+spareConns)
	}
	return nil
}

// lender is a connector that takes its connections out of a program's own pool. So they are made with
// that program's credentials and count against its limit, and the store treats them like any others.
type lender struct{ pool *sql.DB }

// Driver implements [driver.Connector].
func (l lender) Driver() driver.Driver { return l.pool.Driver() }

// Connect implements [driver.Connector]. Package sql lends a driver's connection only for the time of
// a call, so that call lasts until the connection is closed.
func (l lender) Connect(ctx context.Context) (driver.Conn, error) {
	if _, ok := l.pool.Driver().(*pq.Driver); !ok {
		return nil, fmt.Errorf("%w: the pool has the driver %T; open it with lib/pq, or give a URL", store.ErrInvalid, l.pool.Driver())
	}
	conn, err := l.pool.Conn(ctx)
	if err != nil {
		return nil, err
	}
	lent, returned, ended := make(chan pqConn), make(chan struct{}), make(chan error, 1)
	go func() {
		defer conn.Close()
		ended <- conn.Raw(func(raw any) error {
			c, ok := raw.(pqConn)
			if !ok {
				return fmt.Errorf("%w: the pool wraps its connections as %T; give a URL instead", store.ErrInvalid, raw)
			}
			lent <- c
			<-returned
			return driver.ErrBadConn // the pool closes it
		})
	}()
	select {
	case err := <-ended:
		return nil, err
	case c := <-lent:
		borrowed := &borrowedConn{pqConn: c, giveBack: func() { close(returned); <-ended }}
		if _, err := c.ExecContext(ctx, "set timezone = 'UTC'", nil); err != nil {
			borrowed.giveBack()
			return nil, err
		}
		return borrowed, nil
	}
}

// pqConn is what the store uses of a connection of lib/pq.
type pqConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.NamedValueChecker
	driver.SessionResetter
	driver.Validator
}

// borrowedConn is a connection of a program's own pool.
type borrowedConn struct {
	pqConn
	giveBack func()
}

// Close implements [driver.Conn].
func (c *borrowedConn) Close() error {
	c.giveBack()
	return nil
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
		return c.pqConn.CheckNamedValue(arg)
	}
	return nil
}

// ExecContext implements [driver.ExecerContext].
func (c *borrowedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	result, err := c.pqConn.ExecContext(ctx, query, args)
	return result, neverRepeated(err)
}

// QueryContext implements [driver.QueryerContext].
func (c *borrowedConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.pqConn.QueryContext(ctx, query, args)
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
