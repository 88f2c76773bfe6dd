package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Atomic = (*Store)(nil)

// ErrNotOwner is returned by [Store.Atomically] on Citus if the store did not log in as the owner of the schema. It
// wraps [store.ErrInvalid].
var ErrNotOwner = fmt.Errorf("%w: on Citus this needs the URL of the owner", store.ErrInvalid)

// Atomically implements [store.Atomic]. It passes the given function a second store that runs all its statements in one
// transaction, and commits if the function returns nil. The server rolls the transaction back if this process dies.
// While the transaction is open, it locks the districts that it has written to, and keeps vacuum from removing dead
// rows.
//
// On Citus, Atomically returns [ErrNotOwner] unless the store logs in as the owner of the schema. The store's SQL
// functions write as the owner, and Citus lets no other role read those writes within the transaction.
func (s *Store) Atomically(ctx context.Context, do func(store.Store) error) error {
	if s.readOnly { // reopen always returns a writable store
		return store.ErrReadOnly
	}

	view, err := s.reopen(ctx, 1)
	if err != nil {
		return err
	}
	defer view.Close() // after a failure, this rolls the transaction back

	// Keep the pool from retiring its only connection, because that would end the transaction.
	view.db.SetConnMaxIdleTime(0)
	view.db.SetConnMaxLifetime(0)

	exec := func(statement string) error {
		return view.write(ctx, nil, func(ctx context.Context) error {
			_, err := view.db.ExecContext(ctx, statement)
			return err
		})
	}
	if err := exec(sqlBegin); err != nil {
		return err
	}

	// Refuse new connections from now on, because they would write outside the transaction.
	view.connector.check = func(context.Context, driver.QueryerContext) error {
		return fmt.Errorf("%w: the connection was lost in the middle of a transaction", store.ErrUnavailable)
	}

	if view.distributed {
		err := exec(sqlActAsOwner)
		if hasState(err, stateInsufficientPrivilege) {
			return ErrNotOwner
		}
		if err != nil {
			return err
		}
	}

	if err := do(view); err != nil {
		return err
	}
	return exec(sqlEnd)
}
