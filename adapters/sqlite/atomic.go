package sqlite

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Atomic = (*Store)(nil)

// Atomically implements [store.Atomic]. The view reads and writes on the writer's connection, so
// nobody else can write to the file meanwhile.
func (s *Store) Atomically(ctx context.Context, do func(store.Store) error) error {
	// write translates each error into one of package store. An error of do need not be the store's, so it is kept
	// here, and returned unchanged in preference to that translation.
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
		return t.clearGaps(itemAndPrivatePages) // the view may have erased something
	})
	if doErr != nil {
		return doErr
	}
	if err != nil {
		return err
	}

	// The WAL may hold older copies of what the view erased. If this fails, the changes are committed all the same.
	return s.emptyWAL(ctx)
}
