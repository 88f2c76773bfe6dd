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

	mark, err := readCopyMark(ctx, s.readers)
	if err != nil {
		return store.Copy{}, translate(err)
	}
	mark.Virtual = s.virtual
	return mark, nil
}

// readCopyMark reads a file's mark as a copy, except for the field Virtual. The mark is zero if the file is no copy.
func readCopyMark(ctx context.Context, db *sqlx.DB) (store.Copy, error) {
	var row struct {
		At    int64 `db:"at"`
		Audit bool  `db:"audit"`
	}
	err := db.GetContext(ctx, &row, sqlCopy)
	if errors.Is(err, sql.ErrNoRows) {
		return store.Copy{}, nil
	}
	if err != nil {
		return store.Copy{}, err
	}
	return store.Copy{At: time.UnixMicro(row.At).UTC(), ForAudit: row.Audit}, nil
}

// WriteAtomically creates a database file completely or not at all. fill gets an empty database in
// a temporary folder next to config.Path. Once that is on disk, check gets it read-only, and then it is
// renamed to config.Path.
//
// A file that exists when the call begins is replaced only if it is a copy, and not if it is a full copy and the new
// one is for audit. Otherwise the error is fs.ErrExist.
//
// It also removes the temporary folders next to config.Path that are more than a day old.
func WriteAtomically(ctx context.Context, config Config, forAudit bool, fill, check func(*Store) error) error {
	config = config.withDefaults()
	target := config.Path
	if err := checkReplaceable(ctx, config, forAudit); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}

	// The draft, which is the database in such a folder, may hold personal values, and a killed process leaves it
	// behind, hidden. A failure to remove it fails this call, before anything is written, and so does not go unnoticed.
	if err := removeOldDrafts(filepath.Dir(target), config.Now()); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}

	// The draft gets a folder, because SQLite creates further files next to it.
	draftFolder, err := os.MkdirTemp(filepath.Dir(target), draftPattern)
	if err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}
	config.Path = filepath.Join(draftFolder, filepath.Base(target))

	if err := writeDraft(ctx, config, fill, check); err != nil {
		return errors.Join(err, os.RemoveAll(draftFolder))
	}
	err = renameDurably(config.Path, target)
	return errors.Join(err, os.RemoveAll(draftFolder))
}

// writeDraft creates the database at config.Path with fill, flushes it, and then has SQLite and check verify it.
func writeDraft(ctx context.Context, config Config, fill, check func(*Store) error) error {
	// A draft is useless after a crash, so one flush at the end replaces those of its commits.
	config.Mode = Create
	config.draft = true
	if err := withStore(ctx, config, fill); err != nil {
		return err
	}
	if err := syncFile(config.Path, os.O_RDWR); err != nil {
		return err
	}

	config.Mode = ReadOnly
	config.draft = false
	return withStore(ctx, config, func(s *Store) error {
		if err := s.checkIntegrity(ctx); err != nil {
			return err
		}
		return check(s)
	})
}

// renameDurably renames a file, and flushes the folder that has its new name.
func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	if runtime.GOOS == "windows" {
		return nil // Windows cannot sync a folder, and does not need to
	}
	return syncFile(filepath.Dir(to), os.O_RDONLY)
}

// draftPattern names the temporary folders of WriteAtomically.
const draftPattern = ".motcua-*"

// removeOldDrafts removes the folders of killed processes. After a day none is still in use.
func removeOldDrafts(folder string, now time.Time) error {
	names, err := fs.Glob(os.DirFS(folder), draftPattern)
	for _, name := range names {
		draft := filepath.Join(folder, name)
		info, statErr := os.Stat(draft)
		if statErr != nil {
			continue
		}

		if now.Sub(info.ModTime()) > 24*time.Hour {
			err = errors.Join(err, os.RemoveAll(draft))
		}
	}
	return err
}

// withStore opens a store, calls do, and closes the store.
func withStore(ctx context.Context, config Config, do func(*Store) error) error {
	s, err := Open(ctx, config)
	if err != nil {
		return err
	}
	return errors.Join(do(s), s.Close())
}

// checkReplaceable returns an error if a file at config.Path must not be replaced by a copy.
func checkReplaceable(ctx context.Context, config Config, forAudit bool) error {
	// Any other failure of Lstat does not show that the path is free, so it is examined below like an existing file.
	if _, err := os.Lstat(config.Path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	errKeep := fmt.Errorf("%w, and is not a copy of this kind", fs.ErrExist)

	config.Mode = ReadOnly
	var mark store.Copy
	err := withStore(ctx, config, func(s *Store) (err error) {
		mark, err = s.CopyInfo(ctx)
		return err
	})
	if err != nil {
		return errKeep // a file that cannot be read may be anything
	}

	// A mistyped path must not destroy a live database. Nor may a copy for auditors, from which no engine can run,
	// take the place of a backup.
	isOriginal := mark.At.IsZero()
	wouldLoseFullCopy := forAudit && !mark.ForAudit
	if isOriginal || wouldLoseFullCopy {
		return errKeep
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
