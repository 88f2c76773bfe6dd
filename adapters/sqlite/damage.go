package sqlite

import (
	"context"
	"errors"
	"fmt"
	"time"

	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/engine/store"
)

// ErrDamaged means that [Store.WatchFile] has found the database file corrupt. All further writes fail with this error,
// which wraps [ErrDisplaced]. [Store.Rescue] does not copy a damaged file, because the copy could silently lack rows.
var ErrDamaged = fmt.Errorf("%w, or is damaged", errOverwritten)

// [Store.WatchFile] checks the file every checkInterval, or sooner if a statement reports corruption. It waits at least
// minCheckPause between two checks.
const (
	checkInterval = 24 * time.Hour
	minCheckPause = time.Minute
)

// WatchFile monitors the database file for corruption until ctx ends, and then returns nil. A server runs it in a
// goroutine. It runs SQLite's structural check immediately, once a day, and whenever a statement reports corruption.
//
// If a check finds damage, WatchFile returns [ErrDamaged], and all further writes fail. Reads continue as far as the
// damage allows. WatchFile does not detect altered journal entries; an audit does that.
func (s *Store) WatchFile(ctx context.Context) error {
	var lastPassed time.Time
	for ctx.Err() == nil {
		// Poll isSuspect every second, which is cheap. Pause longer after a check, because a check reads the whole
		// file, and failing statements would otherwise trigger checks continuously.
		pause := time.Second
		hasMetDamage := s.isSuspect.Swap(false)
		if hasMetDamage || time.Since(lastPassed) >= checkInterval {
			switch err := s.checkFile(ctx); {
			case errors.Is(err, ErrDamaged):
				return err
			case err != nil:
				// The check could not be completed, for example because the file was moved. Try again after the pause.
				lastPassed = time.Time{}
			default:
				lastPassed = time.Now()
			}
			pause = minCheckPause
		}

		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	return nil
}

// checkFile checks the database file for corruption once. If the file is damaged, checkFile returns [ErrDamaged] and
// makes all further writes fail. Any other error means that the check could not be completed.
func (s *Store) checkFile(ctx context.Context) error {
	// Make sure first that the file has not been replaced. The check opens the path again, and SQLite must not pair a
	// different database with this database's -wal file.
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

// checkWritable returns an error if the store cannot accept writes. For example, the store may be closed or read-only,
// or its file may have been moved or found damaged.
func (s *Store) checkWritable(ctx context.Context) error {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()
	return s.place.check()
}

// refuseWrites disables writing after the file has been found corrupt. All further writes fail with the given error,
// which refuseWrites also returns. If writes already fail for another reason, refuseWrites returns that earlier error
// instead.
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

// observe converts the error from an SQL statement to an error of package store. If SQLite reported corruption, observe
// also sets s.isSuspect, so that [Store.WatchFile] checks the whole file.
func (s *Store) observe(err error) error {
	if code := primaryCode(err); code == lib.SQLITE_CORRUPT || code == lib.SQLITE_NOTADB {
		s.isSuspect.Store(true)
	}
	return translate(err)
}

// quickCheck runs SQLite's quick_check on the whole file. It uses a new connection, so that cached pages cannot hide
// damage on the disk.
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
