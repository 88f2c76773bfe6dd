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
var errNotWon = errors.New("the change has not won")

// CommitWith implements [store.Joiner]. All other writers of the file wait for first. The program's tables must be in
// this file, and must be created after the store has created it. A backup does not include them.
func (s *Store) CommitWith(ctx context.Context, c store.Change, first func(context.Context, *sql.Tx) error) (out store.Outcome, err error) {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return out, err
	}
	release = sync.OnceFunc(release)
	defer release()
	err = s.transact(context.WithoutCancel(ctx), func(w *tx, t *sql.Tx) error {
		abort := sync.OnceFunc(func() { _ = t.Rollback(); release() })
		isAborted := true // until first has returned in time
		defer func() {
			if isAborted {
				abort() // waits for a rollback that is in progress
			}
		}()
		isLost := func(err error) bool { return !hasCode(err, lib.SQLITE_ERROR) }
		if err := sqlstore.RunProgram(ctx, t, first, "", isLost, abort); err != nil {
			return err
		}
		isAborted = false
		b := batch{tx: w, districts: map[string]*districtRow{}}
		if out, err = b.decide(&c); err != nil {
			return err
		} else if out.Kind != store.Won {
			return errNotWon
		}
		return b.finish()
	})
	switch {
	case err == errNotWon:
		err = nil
	case out.Kind == store.Won && hasCode(err, lib.SQLITE_CONSTRAINT_FOREIGNKEY): // only a program defers a constraint
		err = sqlstore.Unusable(err)
	}
	return sqlstore.JoinedOutcome(out, err, translate)
}

// hasCode reports whether err is an error of SQLite with an extended result code.
func hasCode(err error, code int) bool {
	e, ok := errors.AsType[*sqlite.Error](err)
	return ok && e.Code() == code
}
