package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Atomic = (*Store)(nil)

// ErrNotOwner is the ErrInvalid of [Store.Atomically] on Citus, if the URL is not the owner's.
var ErrNotOwner = fmt.Errorf("%w: on Citus this needs the URL of the owner", store.ErrInvalid)

// Atomically implements [store.Atomic]. The view is a store with a single connection, on which a
// transaction stays open. The server rolls that back if this process dies. While it lasts, it locks
// the districts that it has written to, and keeps dead rows from being removed.
//
// On Citus it needs the owner's URL, or returns [ErrNotOwner]. The functions write as the owner, and
// Citus lets no other role read what the transaction has written.
func (s *Store) Atomically(ctx context.Context, do func(store.Store) error) error {
	if s.readOnly { // reopen does not keep that mode, so the view would accept writes
		return store.ErrReadOnly
	}

	view, err := s.reopen(ctx, 1)
	if err != nil {
		return err
	}
	defer view.Close() // after a failure, this rolls the transaction back

	// The transaction ends with its connection, so the pool must not retire that.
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

	// From here on, a new connection would write outside the transaction.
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
