//go:build unix

package sqlite

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// expectModes checks that a folder holds that many files with that mode, and only private folders.
func expectModes(t *testing.T, folder string, files int, mode fs.FileMode) {
	t.Helper()
	found := 0
	err := filepath.Walk(folder, func(name string, info fs.FileInfo, err error) error {
		if err != nil || name == folder {
			return err
		}
		want := fs.ModeDir | 0o700
		if !info.IsDir() {
			found, want = found+1, mode
		}
		if info.Mode() != want {
			t.Errorf("%s is %v, want %v", name, info.Mode(), want)
		}
		return nil
	})
	if err != nil || found != files {
		t.Errorf("%d files, want %d (%v)", found, files, err)
	}
}

func TestOnlyItsOwnerCanReadADatabase(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	for _, linked := range []bool{false, true} {
		folder := t.TempDir()
		name := filepath.Join(folder, "w.db")
		if linked { // to a file that does not exist yet
			link := filepath.Join(t.TempDir(), "link.db")
			if err := os.Symlink(name, link); err != nil {
				t.Fatal(err)
			}
			name = link
		}
		err := withStore(t.Context(), Config{Path: name, Mode: Create}, func(*Store) error {
			expectModes(t, folder, 3, 0o600) // with its -wal and -shm
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestDatabaseCopyIsReadableOnlyByFileOwner(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	folder := t.TempDir()
	name := filepath.Join(folder, "copy.db")
	for existing := range 2 {
		err := WriteAtomically(t.Context(), Config{Path: name}, false, func(s *Store) error {
			if existing == 0 {
				expectModes(t, folder, 1, 0o600)
			}
			return s.MarkAsCopy(t.Context(), store.Copy{At: time.Now()})
		}, func(*Store) error { return nil })
		expectModes(t, folder, 1, 0o600)
		if err := errors.Join(err, os.Chmod(name, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestWriterRestrictsPermissionsOfWorldReadableDatabase(t *testing.T) {
	for _, c := range []struct {
		mode          Mode
		before, after fs.FileMode
	}{{Existing, 0o644, 0o600}, {Create, 0o666, 0o600}, {Existing, 0o660, 0o660}, {ReadOnly, 0o644, 0o644}} {
		folder := t.TempDir()
		name := filepath.Join(folder, "w.db")
		err := withStore(t.Context(), Config{Path: name, Mode: Create}, func(*Store) error { // keeps the -wal and -shm
			for _, suffix := range []string{"", "-wal", "-shm"} {
				if err := os.Chmod(name+suffix, c.before); err != nil {
					return err
				}
			}
			return withStore(t.Context(), Config{Path: name, Mode: c.mode}, func(*Store) error {
				expectModes(t, folder, 3, c.after)
				return nil
			})
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
