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
	rescued   string
}

// recordPlace notes which files the writer has open.
func (s *Store) recordPlace(ctx context.Context) (err error) {
	if _, err := s.conn.ExecContext(ctx, "pragma schema_version"); err != nil { // the first read opens the -wal
		return err
	}
	if s.place.path, err = filepath.Abs(s.path); err != nil {
		return err
	}
	s.place.wal, _ = os.Stat(s.place.path + "-wal")
	s.place.file, err = os.Stat(s.place.path)
	return err
}

// check returns ErrDisplaced if the files are not the recorded ones, and from then on. A copy over the database keeps
// the file's identity, and shows only if it is shorter: motcua never shrinks a database.
func (p *place) check() error {
	if p.err != nil {
		return p.err
	}
	file, err := os.Stat(p.path)
	wal, walErr := os.Stat(p.path + "-wal")
	for _, err := range []error{err, walErr} {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return translate(err)
		}
	}
	switch {
	case !os.SameFile(file, p.file), p.wal != nil && !os.SameFile(wal, p.wal):
		p.err = ErrDisplaced
	case file.Size() < p.file.Size():
		p.err = errOverwritten
	default:
		p.file = file
	}
	return p.err
}

// unfinished ends the name of a rescued file until it is whole, so that nobody takes the remains of a crash for the data.
const unfinished = ".part"

// Rescue returns "" and nil while the database is in its place. Otherwise it returns [ErrDisplaced], and saves all that
// was committed as a new database next to the path, once. file names that database, and is "" if it could not be saved.
// Call Rescue before Close, which discards a deleted file.
func (s *Store) Rescue(ctx context.Context) (file string, err error) {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return "", err
	}
	defer release()
	p := &s.place
	if err := p.check(); !errors.Is(err, ErrDisplaced) || errors.Is(err, errOverwritten) || p.rescued != "" {
		return p.rescued, err
	}
	folder := filepath.Dir(p.path)
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", errors.Join(p.err, err)
	}
	f, err := os.CreateTemp(folder, "rescued-*.db"+unfinished)
	if err != nil {
		return "", errors.Join(p.err, err)
	}
	if err := s.vacuumInto(ctx, f); err != nil {
		return "", errors.Join(p.err, err, os.Remove(f.Name()))
	}
	file = strings.TrimSuffix(f.Name(), unfinished)
	if err := os.Rename(f.Name(), file); err != nil {
		return "", errors.Join(p.err, err, os.Remove(f.Name()))
	}
	_ = syncFile(folder, os.O_RDONLY) // not every system can, and the file is whole under either name
	p.rescued = file
	return p.rescued, p.err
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
