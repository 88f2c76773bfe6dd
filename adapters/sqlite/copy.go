package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/engine/store"
)

var _ store.CopyMarker = (*Store)(nil)

// ErrForAudit means that a copy for auditors was opened for writing. It lacks data that an engine needs.
var ErrForAudit = errors.New("an audit copy is read-only")

// MarkAsCopy implements [store.CopyMarker].
func (s *Store) MarkAsCopy(ctx context.Context, c store.Copy) error {
	return s.write(ctx, func(t *tx) error {
		_, err := t.exec(sqlMarkCopy, c.At.UnixMicro(), c.ForAudit)
		return err
	})
}

// CopyInfo implements [store.CopyMarker].
func (s *Store) CopyInfo(ctx context.Context) (store.Copy, error) {
	if err := s.checkUsable(ctx); err != nil {
		return store.Copy{}, err
	}
	c, err := readCopyMark(ctx, s.readers)
	c.Virtual = s.virtual
	return c, translate(err)
}

// readCopyMark reads a file's mark as a copy, except for the field Virtual.
func readCopyMark(ctx context.Context, db *sqlx.DB) (c store.Copy, err error) {
	var row struct {
		At    int64 `db:"at"`
		Audit bool  `db:"audit"`
	}
	if err = db.GetContext(ctx, &row, sqlCopy); errors.Is(err, sql.ErrNoRows) {
		return c, nil
	}
	return store.Copy{At: time.UnixMicro(row.At).UTC(), ForAudit: row.Audit}, err
}

// WriteAtomically creates a database file completely or not at all. fill gets an empty database in
// a temporary folder next to c.Path. Once that is on disk, check gets it read-only, and then it is
// renamed to c.Path.
//
// An existing file is replaced only if it is a copy, and a full copy is never replaced by one for
// audit. Otherwise the error is fs.ErrExist.
func WriteAtomically(ctx context.Context, c Config, forAudit bool, fill, check func(*Store) error) error {
	c = c.withDefaults()
	target := c.Path
	if err := checkReplaceable(ctx, c, forAudit); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}
	if err := removeOldDrafts(filepath.Dir(target), c.Now()); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}
	folder, err := os.MkdirTemp(filepath.Dir(target), draftPattern) // a folder, because SQLite creates further files
	if err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}
	c.Path = filepath.Join(folder, filepath.Base(target))
	c.Mode = Create
	c.draft = true
	err = withStore(ctx, c, fill)
	if err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	if err := syncFile(c.Path, os.O_RDWR); err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	c.Mode, c.draft = ReadOnly, false
	err = withStore(ctx, c, func(s *Store) error {
		if err := s.checkIntegrity(ctx); err != nil {
			return err
		}
		return check(s)
	})
	if err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	if err := os.Rename(c.Path, target); err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	if runtime.GOOS != "windows" {
		// Windows cannot sync a folder, and does not need to
		err = syncFile(filepath.Dir(target), os.O_RDONLY)
	}
	return errors.Join(err, os.RemoveAll(folder))
}

// draftPattern names the temporary folders of WriteAtomically.
const draftPattern = ".motcua-*"

// removeOldDrafts removes the folders of killed processes. After a day none is still in use.
func removeOldDrafts(folder string, now time.Time) error {
	names, err := fs.Glob(os.DirFS(folder), draftPattern)
	for _, name := range names {
		name = filepath.Join(folder, name)
		if info, statErr := os.Stat(name); statErr == nil && now.Sub(info.ModTime()) > 24*time.Hour {
			err = errors.Join(err, os.RemoveAll(name))
		}
	}
	return err
}

func withStore(ctx context.Context, c Config, do func(*Store) error) error {
	s, err := Open(ctx, c)
	if err != nil {
		return err
	}
	return errors.Join(do(s), s.Close())
}

// checkReplaceable returns an error if a file at c.Path must not be replaced by a copy.
func checkReplaceable(ctx context.Context, c Config, forAudit bool) error {
	if _, err := os.Lstat(c.Path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	c.Mode = ReadOnly
	var mark store.Copy
	err := withStore(ctx, c, func(s *Store) (err error) {
		mark, err = s.CopyInfo(ctx)
		return err
	})
	if err != nil || mark.At.IsZero() || forAudit && !mark.ForAudit {
		return fmt.Errorf("%w, and is not a copy of this kind", fs.ErrExist)
	}
	return nil
}

// checkIntegrity has SQLite verify the whole file.
func (s *Store) checkIntegrity(ctx context.Context) error {
	var verdict string
	if err := s.get(ctx, &verdict, "pragma quick_check(1)"); err != nil {
		return err
	}
	if verdict != "ok" {
		return fmt.Errorf("%w: %s", store.ErrCorrupt, verdict)
	}
	return nil
}

// syncFile flushes a file, or a folder's entries, to disk.
func syncFile(name string, flag int) error {
	f, err := os.OpenFile(name, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
