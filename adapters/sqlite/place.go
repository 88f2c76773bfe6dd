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

// ErrDisplaced is the ErrUnavailable of every write after the database or its -wal was deleted, moved, replaced or cut
// short. SQLite would go on committing to a file that nobody can open again. See [Store.Rescue].
var ErrDisplaced = fmt.Errorf("%w: the open file is no longer the one at its path", store.ErrUnavailable)

// errOverwritten is the ErrDisplaced of a file whose content is gone.
var errOverwritten = fmt.Errorf("%w: it has been overwritten", ErrDisplaced)

// place is where a writer's files were when it opened them. It is guarded by writeLock.
type place struct {
	path      string      // absolute
	file, wal fs.FileInfo // wal is nil if there is none
	err       error       // the ErrDisplaced that was found
	rescued   string      // the file that Rescue has saved, or ""
}

// recordPlace notes which files the writer has open.
func (s *Store) recordPlace(ctx context.Context) (err error) {
	// The first read opens the -wal.
	if _, err := s.conn.ExecContext(ctx, "pragma schema_version"); err != nil {
		return err
	}

	s.place.path, err = filepath.Abs(s.path)
	if err != nil {
		return err
	}
	s.place.wal, _ = os.Stat(s.place.path + "-wal") // a draft has none
	s.place.file, err = os.Stat(s.place.path)
	return err
}

// check returns ErrDisplaced if the files are not the recorded ones, and from then on. A copy over the database keeps
// the file's identity, and shows only if it is shorter: motcua never shrinks a database.
func (p *place) check() error {
	if p.err != nil {
		return p.err
	}

	// A missing file leaves its FileInfo nil, which SameFile takes for another file.
	file, fileErr := os.Stat(p.path)
	wal, walErr := os.Stat(p.path + "-wal")
	// Any other failure of Stat does not show that a file is gone. It fails this call, but is not remembered.
	for _, err := range []error{fileErr, walErr} {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return translate(err)
		}
	}

	isSameFile := os.SameFile(file, p.file)
	isSameWAL := p.wal == nil || os.SameFile(wal, p.wal) // a draft of WriteAtomically has no -wal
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

// partSuffix ends the name of a rescued file until it is whole, so that nobody takes the remains of a crash for the
// data.
const partSuffix = ".part"

// Rescue saves all that was committed as a new database next to the path, once, if the database or its -wal was
// deleted, moved or replaced. file names the new database, or is "" if none was saved; a file that was overwritten or
// is damaged is not saved. In all these cases the error is [ErrDisplaced].
//
// Call Rescue before Close, which discards a deleted file.
func (s *Store) Rescue(ctx context.Context) (file string, err error) {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return "", err
	}
	defer release()

	// problem is nil while the files are in place. The open connection can still read a file that was moved or deleted.
	// A copy of one that was overwritten, or is damaged, could lack rows; ErrDamaged wraps errOverwritten.
	problem := s.place.check()
	canRescue := errors.Is(problem, ErrDisplaced) && !errors.Is(problem, errOverwritten)
	// The store refuses writes once it is displaced, so a later call returns the file that was saved first.
	if !canRescue || s.place.rescued != "" {
		return s.place.rescued, problem
	}

	folder := filepath.Dir(s.place.path)
	if err := os.MkdirAll(folder, 0o700); err != nil { // the folder may have gone with the file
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
	_ = syncFile(folder, os.O_RDONLY) // not every system can, and the file is whole under either name

	s.place.rescued = file
	return file, problem
}

// vacuumInto closes the empty file f, copies the database into it, and flushes the copy to disk.
func (s *Store) vacuumInto(ctx context.Context, f *os.File) error {
	if err := f.Close(); err != nil {
		return err
	}
	if _, err := s.conn.ExecContext(context.WithoutCancel(ctx), "vacuum into ?", f.Name()); err != nil {
		return err
	}
	return syncFile(f.Name(), os.O_RDWR)
}
