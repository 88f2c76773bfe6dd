package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"modernc.org/sqlite"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Joiner = (*Store)(nil)

// CheckJoin implements [store.Joiner]. It always returns nil, because this store always supports [Store.CommitWith].
func (s *Store) CheckJoin() error { return nil }

// errNotWon makes [Store.CommitWith] roll back its transaction when the change to the case is not written, as after a
// conflict. Callers never see this error.
var errNotWon = errors.New("the change was not committed")

// CommitWith implements [store.Joiner]. It lets an application commit its own SQL statements atomically with a change
// to a case. The callback runs those statements, and CommitWith then writes the change in the same transaction. All
// other writes wait until the callback returns or times out, or ctx ends.
//
// The application's tables must be in the store's file, and must be created after [Open] has created the file. The
// engine's backups do not include these tables.
func (s *Store) CommitWith(
	ctx context.Context, change store.Change, first func(context.Context, *sql.Tx) error,
) (store.Outcome, error) {
	unlock, err := s.lockWriter(ctx)
	if err != nil {
		return store.Outcome{}, err
	}
	release := sync.OnceFunc(unlock) // runOrAbort may release the lock early
	defer release()

	// Cancellation may abort the transaction only during the callback, which runOrAbort handles. If the transaction had
	// ctx, database/sql could roll it back at any point.
	var outcome store.Outcome
	err = s.transact(context.WithoutCancel(ctx), func(t *tx, sqlTx *sql.Tx) (err error) {
		if err := runOrAbort(ctx, sqlTx, first, release); err != nil {
			return err
		}

		b := batch{tx: t, districts: map[string]*districtRow{}}
		outcome, err = b.decide(&change)
		if err != nil {
			return err
		}
		if outcome.Kind != store.Won {
			return errNotWon // roll back the application's writes too
		}
		return b.finish()
	})

	switch {
	case errors.Is(err, errNotWon): // not a failure; the outcome tells the caller what happened
		err = nil
	case outcome.Kind == store.Won && hasCode(err, lib.SQLITE_CONSTRAINT_FOREIGNKEY):
		// A deferred foreign key failed at commit. Only the application's tables have such keys, so report this as the
		// application's error. It would otherwise be taken for a corrupt database.
		err = sqlstore.Unusable(err)
	}
	return sqlstore.JoinedOutcome(outcome, err, translate)
}

// runOrAbort runs the callback that an application passed to [Store.CommitWith], inside the given transaction. If the
// callback fails, panics or times out, runOrAbort rolls the transaction back and frees the write lock by calling
// release. After a timeout it does so without waiting for the callback to return, so that other writers can proceed.
func runOrAbort(ctx context.Context, sqlTx *sql.Tx, first func(context.Context, *sql.Tx) error, release func()) error {
	abort := sync.OnceFunc(func() {
		_ = sqlTx.Rollback() // ignore the error: the callback may have ended the transaction itself
		release()
	})
	succeeded := false
	defer func() {
		if !succeeded {
			abort() // if a timeout has already started the abort, this waits for it
		}
	}()

	// RunProgram wraps the callback in a savepoint. If the callback has ended the transaction or the savepoint,
	// releasing the savepoint fails with SQLITE_ERROR. That is the application's mistake, not a database failure.
	isDatabaseFailure := func(err error) bool { return !hasCode(err, lib.SQLITE_ERROR) }
	if err := sqlstore.RunProgram(ctx, sqlTx, first, "", "", isDatabaseFailure, abort); err != nil {
		return err
	}
	succeeded = true
	return nil
}

// hasCode reports whether err wraps an SQLite error whose extended result code equals code.
func hasCode(err error, code int) bool {
	sqliteErr, ok := errors.AsType[*sqlite.Error](err)
	return ok && sqliteErr.Code() == code
}
