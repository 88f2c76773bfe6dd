package sqlite

import (
	"context"
	"errors"
	"fmt"
	"time"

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

// WatchFile has SQLite check the structure of the file: at once, every day, and when the failure of a statement has
// raised a suspicion of damage. If a check finds damage, the store refuses all further writes, and WatchFile returns
// [ErrDamaged]. Otherwise it returns nil when ctx ends. Reads go on as far as the damage allows. Finding altered
// entries is the task of an audit.
func (s *Store) WatchFile(ctx context.Context) error {
	var lastPassed time.Time
	for ctx.Err() == nil {
		// Looking at the flag is cheap, so it is done every second. A check reads the whole file, so a longer rest
		// follows it, however many statements meet damage.
		pause := time.Second
		hasMetDamage := s.isSuspect.Swap(false)
		if hasMetDamage || time.Since(lastPassed) >= checkInterval {
			switch err := s.checkFile(ctx); {
			case errors.Is(err, ErrDamaged):
				return err
			case err != nil:
				// The check gave no verdict, as when the file has been moved, so it is due again after the rest.
				lastPassed = time.Time{}
			default:
				lastPassed = time.Now()
			}
			pause = checkRest
		}

		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	return nil
}

// checkFile checks the file, and stops all writes if it is damaged.
func (s *Store) checkFile(ctx context.Context) error {
	// The check opens the path anew, and another file must not be opened beside this one's -wal.
	if err := s.checkWritable(ctx); err != nil {
		return err
	}

	err := s.quickCheck(ctx)
	isDamaged := ctx.Err() == nil && errors.Is(err, store.ErrCorrupt)
	if !isDamaged {
		return err
	}
	return s.refuseWrites(ctx, fmt.Errorf("%w: %s", ErrDamaged, err.Error()))
}

// checkWritable returns the error that a write would get before it begins, or nil.
func (s *Store) checkWritable(ctx context.Context) error {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()
	return s.place.check()
}

// refuseWrites makes all further writes fail with damage, and returns it. If writes fail already, it keeps and returns
// that error instead.
func (s *Store) refuseWrites(ctx context.Context, damage error) error {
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
	if code := primaryCode(err); code == lib.SQLITE_CORRUPT || code == lib.SQLITE_NOTADB {
		s.isSuspect.Store(true)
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
