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

// CheckJoin implements [store.Joiner].
func (s *Store) CheckJoin() error { return nil }

// errNotWon rolls back the transaction of a change that has not won.
var errNotWon = errors.New("the change was not committed")

// CommitWith implements [store.Joiner]. No other write to the file can go ahead while first runs, until it times out or
// ctx ends. The program's tables must be in this file, and must be created after the store has created it. A backup
// does not include them.
func (s *Store) CommitWith(
	ctx context.Context, change store.Change, first func(context.Context, *sql.Tx) error,
) (store.Outcome, error) {
	unlock, err := s.lockWriter(ctx)
	if err != nil {
		return store.Outcome{}, err
	}
	release := sync.OnceFunc(unlock) // a timeout of first releases the lock early
	defer release()

	// database/sql rolls a transaction back when its context ends. As in write, ctx must not do that to one that has
	// begun. From here on, ctx can abort it only through runOrAbort, before the change is decided.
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
			return errNotWon // rolls back what first has written
		}
		return b.finish()
	})

	switch {
	case errors.Is(err, errNotWon): // it only served to roll back; the outcome tells the caller what happened
		err = nil
	case outcome.Kind == store.Won && hasCode(err, lib.SQLITE_CONSTRAINT_FOREIGNKEY):
		// The change had won, so it was the commit that failed, on a deferred constraint. Only a program's tables have
		// those, so the program is blamed; translate would report a corrupt database.
		err = sqlstore.Unusable(err)
	}
	return sqlstore.JoinedOutcome(outcome, err, translate)
}

// runOrAbort runs the function of CommitWith. If that fails, panics or runs out of time, runOrAbort rolls sqlTx back
// and calls release. On a timeout it does so while the function is still running, so that other writers can go on.
func runOrAbort(ctx context.Context, sqlTx *sql.Tx, first func(context.Context, *sql.Tx) error, release func()) error {
	abort := sync.OnceFunc(func() {
		_ = sqlTx.Rollback() // the function may have ended the transaction itself; the cause of the abort is reported
		release()
	})
	succeeded := false
	defer func() {
		if !succeeded {
			abort() // waits for a rollback that is in progress
		}
	}()

	// RunProgram releases a savepoint after the function. If a statement of the function has ended the transaction or
	// the savepoint, that fails with SQLITE_ERROR, which is the program's fault and not the database's.
	isDatabaseFailure := func(err error) bool { return !hasCode(err, lib.SQLITE_ERROR) }
	if err := sqlstore.RunProgram(ctx, sqlTx, first, "", isDatabaseFailure, abort); err != nil {
		return err
	}
	succeeded = true
	return nil
}

// hasCode reports whether err is an error of SQLite with an extended result code.
func hasCode(err error, code int) bool {
	sqliteErr, ok := errors.AsType[*sqlite.Error](err)
	return ok && sqliteErr.Code() == code
}
