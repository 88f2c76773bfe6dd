package sqlite

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Atomic = (*Store)(nil)

// Atomically implements [store.Atomic]. It calls do with a temporary Store whose reads and writes all run in one
// transaction. The transaction commits if do returns nil. Nobody else can write to the file until the transaction ends.
func (s *Store) Atomically(ctx context.Context, do func(store.Store) error) error {
	// Keep the error from do, so that it can be returned unchanged. The write method would wrap it in an error of
	// package store, although the failure may have nothing to do with the database.
	var doErr error
	err := s.write(ctx, func(t *tx) error {
		view := newStore(s.path, s.wall)
		view.migrations = s.migrations
		view.version = s.version
		view.conn = s.conn
		view.virtual = s.virtual
		view.isView = true

		doErr = do(view)
		if err := errors.Join(doErr, view.closeStatements()); err != nil {
			return err
		}
		return t.clearGaps(itemAndPrivatePages) // do may have erased personal data
	})
	if doErr != nil {
		return doErr
	}
	if err != nil {
		return err
	}

	// The WAL may hold old copies of the data that do erased. If emptying the WAL fails, the changes stay committed.
	return s.emptyWAL(ctx)
}
