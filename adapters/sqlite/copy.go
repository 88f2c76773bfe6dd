package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/engine/store"
)

var _ store.CopyMarker = (*Store)(nil)

// ErrForAudit: a copy for auditors, which lacks what work needs, was opened to be
// written to.
var ErrForAudit = errors.New("a copy for auditors can only be read")

// MarkAsCopy implements [store.CopyMarker].
func (s *Store) MarkAsCopy(ctx context.Context, c store.Copy) error {
	return s.write(ctx, func(t *tx) error {
		_, err := t.exec(sqlDate, c.At.UnixMicro(), c.ForAudit)
		return err
	})
}

// CopyInfo implements [store.CopyMarker].
func (s *Store) CopyInfo(ctx context.Context) (store.Copy, error) {
	if err := s.open(ctx); err != nil {
		return store.Copy{}, err
	}
	c, err := copyIn(ctx, s.readers)
	c.Virtual = s.virtual
	return c, translate(err)
}

// copyIn reads what a file is a copy of, apart from its clock.
func copyIn(ctx context.Context, db *sqlx.DB) (c store.Copy, err error) {
	var row struct {
		At    int64 `db:"at"`
		Audit bool  `db:"audit"`
	}
	if err = db.GetContext(ctx, &row, sqlCopy); errors.Is(err, sql.ErrNoRows) {
		return c, nil
	}
	return store.Copy{At: time.UnixMicro(row.At).UTC(), ForAudit: row.Audit}, err
}

// WriteAtomically makes a database file whole or not at all. fill gets an empty database beside
// the file; once it has returned and all is on disk, check gets what can be read there,
// and then the file takes its place. A copy that lies there is replaced, but a whole one
// not by one for an audit; anything else is left alone, with fs.ErrExist.
func WriteAtomically(ctx context.Context, c Config, forAudit bool, fill, check func(*Store) error) error {
	c = c.withDefaults()
	place := c.Path
	if err := replaceable(ctx, c, forAudit); err != nil {
		return fmt.Errorf("write %s: %w", place, err)
	}
	if err := sweepDrafts(filepath.Dir(place), c.Now()); err != nil {
		return fmt.Errorf("write %s: %w", place, err)
	}
	folder, err := os.MkdirTemp(filepath.Dir(place), drafts) // and what SQLite puts beside the file
	if err != nil {
		return fmt.Errorf("write %s: %w", place, err)
	}
	c.Path, c.Mode, c.draft = filepath.Join(folder, filepath.Base(place)), Create, true
	err = use(ctx, c, fill)
	if err == nil {
		err = syncFile(c.Path, os.O_RDWR)
	}
	if err == nil {
		c.Mode, c.draft = ReadOnly, false
		err = use(ctx, c, func(s *Store) error {
			if err := s.sound(ctx); err != nil {
				return err
			}
			return check(s)
		})
	}
	if err == nil {
		err = os.Rename(c.Path, place)
	}
	if err == nil && runtime.GOOS != "windows" { // where a folder cannot be synced, and need not be
		err = syncFile(filepath.Dir(place), os.O_RDONLY)
	}
	return errors.Join(err, os.RemoveAll(folder))
}

// drafts is the pattern of the folders in which files are written.
const drafts = ".motcua-*"

// sweepDrafts removes what was left by whoever was killed while writing: after a day
// nobody is still at it.
func sweepDrafts(folder string, now time.Time) error {
	left, err := fs.Glob(os.DirFS(folder), drafts)
	for _, name := range left {
		name = filepath.Join(folder, name)
		if info, gone := os.Stat(name); gone == nil && now.Sub(info.ModTime()) > 24*time.Hour {
			err = errors.Join(err, os.RemoveAll(name))
		}
	}
	return err
}

func use(ctx context.Context, c Config, do func(*Store) error) error {
	s, err := Open(ctx, c)
	if err != nil {
		return err
	}
	return errors.Join(do(s), s.Close())
}

// replaceable reports as an error what must not be replaced by a copy.
func replaceable(ctx context.Context, c Config, forAudit bool) error {
	if _, err := os.Lstat(c.Path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	c.Mode = ReadOnly
	var is store.Copy
	err := use(ctx, c, func(s *Store) (err error) {
		is, err = s.CopyInfo(ctx)
		return err
	})
	if err != nil || is.At.IsZero() || forAudit && !is.ForAudit {
		return fmt.Errorf("%w, and is no copy of this kind", fs.ErrExist)
	}
	return nil
}

// sound reads the whole file as SQLite sees it.
func (s *Store) sound(ctx context.Context) error {
	var said string
	if err := s.get(ctx, &said, "pragma quick_check(1)"); err != nil {
		return err
	}
	if said != "ok" {
		return fmt.Errorf("%w: %s", store.ErrCorrupt, said)
	}
	return nil
}

// syncFile brings a file, or the names in a folder, to the disk.
func syncFile(name string, flag int) error {
	f, err := os.OpenFile(name, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// ErrUnfinished: a file lies in a folder where nobody may write, and a -wal beside
// it holds commits that only a writer can bring into it.
var ErrUnfinished = errors.New("a -wal beside it holds commits, and its folder cannot be written to")

// immutable is how a file is read that nobody can change.
const immutable = "immutable"

// traceless chooses how a file is read so that neither it nor its folder changes.
// SQLite by itself leaves a -wal and a -shm behind whoever only reads.
//
//   - As a rule the file is opened as for writing, and not written to: SQLite then
//     removes what it put beside the file when the last connection closes.
//   - While a -wal holds commits, whoever opened the file for writing and closes last
//     would bring them into the file. So it is opened for reading; the -wal and -shm
//     are another process's, or were left by one that was killed.
//   - A -wal without a -shm is a copy that somebody made of both: a copy of it is read.
//   - Where nothing can be written nobody else can write either: the file is read as
//     it is, without locks. With commits in a -wal it would be out of date:
//     ErrUnfinished.
//
// It returns the folder of the copy, if it made one, and sets Path to it.
func (c *Config) traceless() (copied string, err error) {
	info, err := os.Stat(c.Path)
	if err != nil || info.IsDir() || info.Size() == 0 {
		return "", nil // probe says what is wrong with it
	}
	wal, err := os.Stat(c.Path + "-wal")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	unfinished := err == nil && wal.Size() > 0
	sealed := info.Mode().Perm()&0o222 == 0 || isSealed(filepath.Dir(c.Path))
	_, err = os.Stat(c.Path + "-shm")
	switch {
	case sealed && unfinished:
		return "", ErrUnfinished
	case sealed:
		c.reading = immutable
	case unfinished && errors.Is(err, fs.ErrNotExist):
		if copied, err = copyAside(c.Path); err != nil {
			return "", err
		}
		c.Path = filepath.Join(copied, filepath.Base(c.Path))
	case unfinished:
		c.reading = "ro"
	default:
		c.reading = "rw"
	}
	return copied, nil
}

// isSealed reports whether nothing can be written in a folder. Only trying tells.
func isSealed(folder string) bool {
	f, err := os.CreateTemp(folder, ".motcua-*")
	if err != nil {
		return true
	}
	return errors.Join(f.Close(), os.Remove(f.Name())) != nil
}

// copyAside copies a file and its -wal to a folder of their own.
func copyAside(path string) (folder string, err error) {
	if folder, err = os.MkdirTemp("", "motcua-"); err != nil {
		return "", err
	}
	for _, end := range []string{"", "-wal"} {
		if err := copyFile(filepath.Join(folder, filepath.Base(path)+end), path+end); err != nil {
			return "", errors.Join(fmt.Errorf("copy %s to read it: %w", path+end, err), os.RemoveAll(folder))
		}
	}
	return folder, nil
}

func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
