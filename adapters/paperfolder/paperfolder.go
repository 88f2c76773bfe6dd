// Package paperfolder keeps papers in a folder, each in a file of its own: new ones in
// the folder "new", those that cases name in one of 256 others. Machines may share the
// folder over a network, and databases, too, as no two papers have one name. Copies of it
// are made with any program, at any time: no file ever changes.
//
//	papers := paperfolder.New("/var/lib/motcua/papers")
package paperfolder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"runtime"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Papers = (*Folder)(nil)

// Folder is a folder with papers. It is made when the first one comes.
type Folder struct{ dir string }

// New returns the papers in a folder, which need not be there.
func New(dir string) *Folder { return &Folder{dir} }

const (
	incoming = "new"
	part     = ".part" // how the name of an unfinished file ends
)

// Put implements [store.Papers].
func (f *Folder) Put(ctx context.Context, write func(io.Writer) (string, error)) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return failed(err)
	}
	return f.in(func(r *os.Root) error {
		if err := folder(r, incoming); err != nil {
			return failed(err)
		}
		draft := path.Join(incoming, uuid.NewString()+part)
		file, err := r.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return failed(err)
		}
		name, err := write(file)
		if err == nil {
			err = store.CheckPaperName(name)
		}
		if err == nil {
			err = failed(file.Sync())
		}
		if err = errors.Join(err, failed(file.Close())); err == nil {
			err = failed(r.Rename(draft, path.Join(incoming, name)))
		}
		if err != nil {
			return errors.Join(err, r.Remove(draft))
		}
		return failed(sync(r, incoming))
	})
}

// Open implements [store.Papers].
func (f *Folder) Open(ctx context.Context, name string) (p *store.Paper, err error) {
	err = f.find(name, func(r *os.Root, place string, kept bool) error {
		file, err := r.Open(place)
		if err != nil {
			return err
		}
		info, err := file.Stat()
		if err != nil {
			return errors.Join(err, file.Close())
		}
		p = &store.Paper{ReadSeekCloser: file, Size: info.Size(), Stored: info.ModTime(), Attached: kept}
		return nil
	})
	return p, err
}

// Attach implements [store.Papers].
func (f *Folder) Attach(ctx context.Context, name string) error {
	return f.find(name, func(r *os.Root, place string, kept bool) error {
		if _, err := r.Stat(place); err != nil || kept {
			return err
		}
		if err := folder(r, shelf(name)); err != nil {
			return err
		}
		if err := r.Rename(place, path.Join(shelf(name), name)); err != nil {
			return err
		}
		return sync(r, shelf(name))
	})
}

// Remove implements [store.Papers].
func (f *Folder) Remove(ctx context.Context, name string) error {
	for {
		err := f.find(name, func(r *os.Root, place string, _ bool) error { return r.Remove(place) })
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Unattached implements [store.Papers].
func (f *Folder) Unattached(ctx context.Context, before time.Time) (names []string, err error) {
	err = f.in(func(r *os.Root) error {
		files, err := fs.ReadDir(r.FS(), incoming)
		for _, file := range files {
			info, err := file.Info()
			if errors.Is(err, fs.ErrNotExist) || err == nil && !info.ModTime().Before(before) {
				continue
			}
			if err != nil {
				return failed(err)
			}
			if strings.HasSuffix(file.Name(), part) {
				err = r.Remove(path.Join(incoming, file.Name()))
			} else if store.CheckPaperName(file.Name()) == nil {
				names = append(names, file.Name())
			}
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return failed(err)
			}
		}
		return failed(err)
	})
	if errors.Is(err, store.ErrNotFound) { // nobody ever brought one
		err = nil
	}
	return names, err
}

// find has do look for a paper in its places, until it is there. A paper may be moved
// from the first to the second meanwhile.
func (f *Folder) find(name string, do func(r *os.Root, place string, kept bool) error) error {
	if err := store.CheckPaperName(name); err != nil {
		return err
	}
	return f.in(func(r *os.Root) error {
		err := do(r, path.Join(incoming, name), false)
		if errors.Is(err, fs.ErrNotExist) {
			err = do(r, path.Join(shelf(name), name), true)
		}
		return failed(err)
	})
}

// in opens the folder, out of which no name leads.
func (f *Folder) in(do func(*os.Root) error) error {
	r, err := os.OpenRoot(f.dir)
	if err != nil {
		return failed(err)
	}
	defer r.Close()
	return do(r)
}

// shelf is the folder of a paper that a case names.
func shelf(name string) string { return name[:2] }

// folder makes a folder if it is not there.
func folder(r *os.Root, name string) error {
	err := r.Mkdir(name, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err == nil {
		err = sync(r, ".")
	}
	return err
}

// sync brings the names in a folder to the disk.
func sync(r *os.Root, name string) error {
	if runtime.GOOS == "windows" { // where a folder cannot be synced, and need not be
		return nil
	}
	d, err := r.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// failed gives an error of the machine the kind that callers know it by.
func failed(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	}
	return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
}
