package sqlite

import (
	"context"
	"errors"
	"fmt"
	"time"

	"modernc.org/sqlite"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/engine/store"
)

// ErrDamaged is the [ErrDisplaced] of every write after the file has failed the check of [Store.WatchFile]. Such a file
// is not rescued, because the copy could lack rows without saying so.
var ErrDamaged = fmt.Errorf("%w, or is damaged", errOverwritten)

// The file is checked every checkInterval, and never twice within checkRest.
const (
	checkInterval = 24 * time.Hour
	checkRest     = time.Minute
)

// WatchFile has SQLite check the structure of the file: at once, every day, and after a statement has met damage. If a
// check fails, the store refuses all further writes, and WatchFile returns [ErrDamaged]. Otherwise it returns nil when
// ctx ends. Reads go on as far as the damage allows. Finding altered entries is the task of an audit.
func (s *Store) WatchFile(ctx context.Context) error {
	var passed time.Time
	for ctx.Err() == nil {
		rest := time.Second
		if s.isSuspect.Swap(false) || time.Since(passed) >= checkInterval {
			err := s.checkFile(ctx)
			if errors.Is(err, ErrDamaged) {
				return err
			}
			passed = time.Time{} // a check that could not run is repeated
			if err == nil {
				passed = time.Now()
			}
			rest = checkRest
		}
		select {
		case <-ctx.Done():
		case <-time.After(rest):
		}
	}
	return nil
}

// checkFile checks the file, and stops all writes if it is damaged.
func (s *Store) checkFile(ctx context.Context) error {
	if err := s.inPlace(ctx, nil); err != nil { // another file must not be opened beside this one's -wal
		return err
	}
	err := s.quickCheck(ctx)
	if ctx.Err() != nil || !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	return s.inPlace(ctx, fmt.Errorf("%w: %s", ErrDamaged, err.Error()))
}

// inPlace returns the error that writes get. If they get none yet, they get damage from now on, which may be nil.
func (s *Store) inPlace(ctx context.Context, damage error) error {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()
	if err := s.place.check(); err != nil {
		return err
	}
	s.place.err = damage
	return damage
}

// observe translates the error of a statement, and asks for a check of the file if the statement met damage.
func (s *Store) observe(err error) error {
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		if code := e.Code() & 0xff; code == lib.SQLITE_CORRUPT || code == lib.SQLITE_NOTADB {
			s.isSuspect.Store(true)
		}
	}
	return translate(err)
}

// quickCheck has SQLite verify the whole file, on a new connection whose cache is empty.
func (s *Store) quickCheck(ctx context.Context) error {
	db, err := connect(ctx, Config{Path: s.path}.withDefaults(), true)
	if err != nil {
		return translate(err)
	}
	defer db.Close()
	reader := newStore(s.path, s.wall)
	reader.readers = db
	return errors.Join(reader.checkIntegrity(ctx), reader.closeStatements())
}
