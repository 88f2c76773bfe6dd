//go:build unix

package sqlite

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

func TestWritesFailAfterDatabaseFileIsDeletedMovedReplacedOrTruncated(t *testing.T) {
	for name, displace := range map[string]func(path string) error{
		"folder deleted": func(path string) error { return os.RemoveAll(filepath.Dir(path)) },
		"wal deleted":    func(path string) error { return os.Remove(path + "-wal") },
		"moved":          func(path string) error { return os.Rename(path, path+".old") },
		"replaced": func(path string) error {
			return errors.Join(os.Remove(path), os.WriteFile(path, make([]byte, 1<<20), 0o600))
		},
		"cut short": func(path string) error { return os.Truncate(path, 100) },
	} {
		t.Run(name, func(t *testing.T) {
			path, id := filepath.Join(t.TempDir(), "motcua.db"), uuid.New()
			s, err := Open(ctx, Config{Path: path, Mode: Create})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			enrol(t, s)
			win(t, s, change(id, 0, uuid.New()))
			if file, err := s.Rescue(ctx); file != "" || err != nil {
				t.Fatalf("a file in its place is rescued as %q: %v", file, err)
			}
			if err := displace(path); err != nil {
				t.Fatal(err)
			}
			if _, err := s.Commit(ctx, []store.Change{change(id, 1, uuid.New())}); !errors.Is(err, ErrDisplaced) {
				t.Fatalf("the commit returns %v", err)
			}
			file, err := s.Rescue(ctx)
			if again, _ := s.Rescue(ctx); !errors.Is(err, ErrDisplaced) || again != file || (file == "") != (name == "cut short") {
				t.Fatalf("rescued as %q and %q: %v", file, again, err)
			}
			if file == "" {
				return
			}
			rescued, err := Open(ctx, Config{Path: file})
			if err != nil {
				t.Fatal(err)
			}
			defer rescued.Close()
			win(t, rescued, change(id, 1, uuid.New())) // follows the acknowledged commit, and not the refused one
		})
	}
}

// SQLite keeps the -wal next to the file itself, so the folder of a link says nothing about it.
func TestDatabaseBehindSymbolicLinkIsReadWholeAndWatched(t *testing.T) {
	folder := t.TempDir()
	path, link := filepath.Join(t.TempDir(), "motcua.db"), filepath.Join(folder, "link.db")
	if err := os.Symlink(path, link); err != nil {
		t.Fatal(err)
	}
	s, err := Open(ctx, Config{Path: link, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	enrol(t, s)
	id := uuid.New()
	win(t, s, change(id, 0, uuid.New()))

	if err := os.Chmod(folder, 0o555); err != nil {
		t.Fatal(err)
	}
	defer os.Chmod(folder, 0o755)
	reading := Config{Path: link, Mode: ReadOnly}
	reader, err := Open(ctx, reading)
	if err != nil {
		t.Fatal(err)
	}
	if reader.path != RealPath(path) { // root can write to any folder, and would read the case even through the link
		t.Errorf("the reader inspects %s, want %s", reader.path, path)
	}
	if err := errors.Join(reader.Close(), ask(link, id)); err != nil {
		t.Errorf("reading a case that is only in the -wal: %v", err)
	}

	if err := os.Remove(path + "-wal"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Commit(ctx, []store.Change{change(id, 1, uuid.New())}); !errors.Is(err, ErrDisplaced) {
		t.Errorf("a commit after the -wal was deleted returns %v", err)
	}
}
