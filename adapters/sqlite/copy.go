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

// ErrForAudit is returned by [Open] when a copy that was made for auditors is opened for writing. Such a copy lacks
// personal data and secrets that an engine needs.
var ErrForAudit = errors.New("an audit copy is read-only")

// MarkAsCopy implements [store.CopyMarker]. It marks the database as a backup. The next write removes the mark.
func (s *Store) MarkAsCopy(ctx context.Context, c store.Copy) error {
	return s.write(ctx, func(t *tx) error {
		_, err := t.exec(sqlMarkCopy, c.At.UnixMicro(), c.ForAudit)
		return err
	})
}

// CopyInfo implements [store.CopyMarker]. It reports whether the database is a backup, and when the backup was made.
// The result's At is zero if the database is not a backup.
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

// readCopyMark reads the mark that [Store.MarkAsCopy] stores in a backup. It returns the zero value if the database is
// not a backup. The result's Virtual field is not part of the stored mark, and is always false.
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

// WriteAtomically creates a backup file at config.Path, such that a failure or crash never leaves a partial file there.
// The fill callback populates an empty database in a temporary folder. That database is then reopened read-only, and
// the check callback verifies it. If both succeed, the database is moved to config.Path.
//
// If config.Path already holds anything other than a backup, the error wraps [fs.ErrExist]. Set forAudit if the new
// file is a copy for auditors, which has no personal data. Such a copy may not replace a full backup either. The
// existing file is checked only when the call begins.
//
// WriteAtomically also removes the temporary folders that interrupted calls left next to config.Path more than a day
// ago.
func WriteAtomically(ctx context.Context, config Config, forAudit bool, fill, check func(*Store) error) error {
	config = config.withDefaults()
	target := config.Path
	if err := checkReplaceable(ctx, config, forAudit); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}

	// A killed process leaves its unfinished database (the draft) in a hidden folder, and the draft may hold personal
	// data. Fail if such a folder cannot be removed, so that somebody notices.
	if err := removeOldDrafts(filepath.Dir(target), config.Now()); err != nil {
		return fmt.Errorf("write %s: %w", target, err)
	}

	// Put the draft in its own folder, because SQLite creates further files next to a database.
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

// writeDraft creates and verifies the temporary database for [WriteAtomically]. It creates a database at config.Path,
// lets the fill callback populate it, and flushes the file to disk. It then reopens the file read-only, runs SQLite's
// integrity check, and lets the check callback verify the contents.
func writeDraft(ctx context.Context, config Config, fill, check func(*Store) error) error {
	// Flush once at the end instead of at each commit, because the draft is useless after a crash anyway.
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

// renameDurably renames a file and flushes the destination folder to disk, so that the new name survives a power loss.
func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	if runtime.GOOS == "windows" {
		return nil // Windows cannot sync a folder, and does not need to
	}
	return syncFile(filepath.Dir(to), os.O_RDONLY)
}

// draftPattern is the name pattern of the temporary folders that [WriteAtomically] creates.
const draftPattern = ".motcua-*"

// removeOldDrafts deletes the temporary folders that [WriteAtomically] left in folder when its process was killed. It
// deletes only those that are more than a day old, because a newer folder may still be in use.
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

func withStore(ctx context.Context, config Config, do func(*Store) error) error {
	s, err := Open(ctx, config)
	if err != nil {
		return err
	}
	return errors.Join(do(s), s.Close())
}

// checkReplaceable keeps a new backup from overwriting a file that must be kept. It returns nil if config.Path is free
// or holds an earlier backup. Otherwise the error wraps [fs.ErrExist].
//
// Set forAudit if the new file is a copy for auditors. Such a copy lacks data, so it may replace only another copy for
// auditors, and never a full backup.
func checkReplaceable(ctx context.Context, config Config, forAudit bool) error {
	// If Lstat fails for another reason, the file may still exist, so go on and examine it.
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
		return errKeep // an unreadable file could be anything, so keep it
	}

	// A mistyped path must not destroy a live database. A copy for auditors must not replace a full backup either,
	// because no engine can run from such a copy.
	isOriginal := mark.At.IsZero()
	wouldLoseFullCopy := forAudit && !mark.ForAudit
	if isOriginal || wouldLoseFullCopy {
		return errKeep
	}
	return nil
}

// checkIntegrity runs SQLite's quick_check on the whole file. The error wraps [store.ErrCorrupt] if the file is
// damaged.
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

// syncFile flushes the named file or folder to disk. The flag is passed to [os.OpenFile].
func syncFile(name string, flag int) error {
	f, err := os.OpenFile(name, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
