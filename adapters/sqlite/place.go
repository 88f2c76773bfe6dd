package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// ErrDisplaced means that the database file or its -wal was deleted, moved, replaced or truncated while the store had
// it open. All further writes fail with this error, because SQLite would otherwise keep committing to a file that
// nobody can open again. [Store.Rescue] may still be able to save the data. ErrDisplaced wraps [store.ErrUnavailable].
var ErrDisplaced = fmt.Errorf("%w: the open file is no longer the one at its path", store.ErrUnavailable)

// errOverwritten is an [ErrDisplaced] for a file whose original content is lost, so that [Store.Rescue] cannot save it.
var errOverwritten = fmt.Errorf("%w: it has been overwritten", ErrDisplaced)

// place records which database file and -wal file the writer has open, so that the store can detect that they were
// deleted, moved or replaced. It is guarded by Store.writeLock.
type place struct {
	path      string      // the absolute path of the database
	walPath   string      // the absolute path of its -wal
	name      string      // the file's own name, and not that of a link to it; never changes
	inode     uint64      // never changes
	file, wal fs.FileInfo // wal is nil if the database has no -wal
	err       error       // the ErrDisplaced with which all writes now fail, or nil
	rescued   string      // the path of the copy that Rescue has saved, or ""
}

// recordPlace remembers which files on disk are the open database and its -wal file. Each later write checks that the
// paths still lead to these files, in order to detect that they were deleted, moved or replaced.
func (s *Store) recordPlace(ctx context.Context) (err error) {
	// Read something first, because SQLite opens the -wal only at the first read.
	if _, err := s.conn.ExecContext(ctx, "pragma schema_version"); err != nil {
		return err
	}

	s.place.path, err = filepath.Abs(s.path)
	if err != nil {
		return err
	}
	s.place.walPath = RealPath(s.place.path) + "-wal"
	s.place.wal, _ = os.Stat(s.place.walPath) // the temporary database of WriteAtomically has no -wal
	s.place.file, err = os.Stat(s.place.path)
	if err != nil {
		return err
	}
	s.place.name, s.place.inode = filepath.Base(RealPath(s.place.path)), inodeOf(s.place.file)
	return nil
}

// check returns [ErrDisplaced] if the database file or its -wal has been deleted, moved or replaced since it was
// opened. Every later call then returns the same error.
//
// Overwriting the file in place, as cp does, is harder to detect, because it is still the same file on disk. check
// notices this only if the file has become shorter, which never happens in normal use.
func (p *place) check() error {
	if p.err != nil {
		return p.err
	}

	// A missing file has a nil FileInfo, which os.SameFile treats as a different file.
	file, fileErr := os.Stat(p.path)
	wal, walErr := os.Stat(p.walPath)
	// If Stat fails for another reason, the file may still be there. Fail this call, but do not remember the error.
	for _, err := range []error{fileErr, walErr} {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return translate(err)
		}
	}

	isSameFile := os.SameFile(file, p.file)
	isSameWAL := p.wal == nil || os.SameFile(wal, p.wal) // the temporary database of WriteAtomically has no -wal
	switch {
	case !isSameFile || !isSameWAL:
		p.err = ErrDisplaced
	case file.Size() < p.file.Size():
		p.err = errOverwritten
	default:
		p.file = file // the next check compares with the new size
	}
	return p.err
}

// partSuffix is appended to the name of the file that [Store.Rescue] is writing. A crash then cannot leave an
// incomplete file that looks like a finished copy.
const partSuffix = ".part"

// Rescue saves the committed data after the database file or its -wal was deleted, moved or replaced while the store
// had it open. It copies the data from the open connection to a new file in the original folder. Call Rescue before
// [Store.Close], because closing a deleted file loses its data.
//
// If nothing has happened to the files, Rescue returns "" and nil. Otherwise the error wraps [ErrDisplaced] even after
// a successful rescue, so check the returned path:
//
//   - If the data was saved, it is the path of the new file. Later calls return the same path.
//   - If the data cannot be saved, it is "". This happens, for example, if the file was overwritten or is damaged.
func (s *Store) Rescue(ctx context.Context) (file string, err error) {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return "", err
	}
	defer release()

	// The open connection can still read a file that was moved or deleted. Do not copy a file that was overwritten or
	// is damaged, because the copy could lack rows. ErrDamaged wraps errOverwritten, so one test covers both.
	problem := s.place.check()
	canRescue := errors.Is(problem, ErrDisplaced) && !errors.Is(problem, errOverwritten)
	// One copy is enough, because a displaced store accepts no more writes.
	if !canRescue || s.place.rescued != "" {
		return s.place.rescued, problem
	}

	folder := filepath.Dir(s.place.path)
	if err := os.MkdirAll(folder, 0o700); err != nil { // the folder may have been deleted too
		return "", errors.Join(problem, err)
	}

	part, err := os.CreateTemp(folder, "rescued-*.db"+partSuffix)
	if err != nil {
		return "", errors.Join(problem, err)
	}
	if err := s.vacuumInto(ctx, part); err != nil {
		return "", errors.Join(problem, err, os.Remove(part.Name()))
	}

	file = strings.TrimSuffix(part.Name(), partSuffix)
	if err := os.Rename(part.Name(), file); err != nil {
		return "", errors.Join(problem, err, os.Remove(part.Name()))
	}
	// Ignore the error, because not every system can sync a folder, and the file is complete under either name.
	_ = syncFile(folder, os.O_RDONLY)

	s.place.rescued = file
	return file, problem
}

// vacuumInto copies the open database into the empty file f, and flushes the copy to disk. It closes f first, because
// SQLite opens the file by name.
func (s *Store) vacuumInto(ctx context.Context, f *os.File) error {
	if err := f.Close(); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)
	if _, err := s.conn.ExecContext(ctx, "vacuum into ?", f.Name()); err != nil {
		return err
	}
	if err := forgetPlace(ctx, f.Name()); err != nil {
		return err
	}
	return syncFile(f.Name(), os.O_RDWR)
}
