package sqlite

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Atomic = (*Store)(nil)

// Atomically implements [store.Atomic]. It passes the callback a temporary Store whose reads and writes all run in one
// transaction. The transaction commits if the callback returns nil. Nobody else can write to the file until the
// transaction ends.
func (s *Store) Atomically(ctx context.Context, do func(store.Store) error) error {
	// Keep the callback's error, so that it can be returned unchanged. s.write would wrap it as a store error, although
	// it may have nothing to do with the database.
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

	// The write-ahead log may still hold data that the callback erased. If emptying the log fails, the changes stay
	// committed.
	return s.emptyWAL(ctx)
}
