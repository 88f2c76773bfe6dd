package sqlite

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// listing returns the names in a folder, with a hash of each file except the -shm, which is shared
// memory.
func listing(t *testing.T, folder string) (all []string) {
	t.Helper()
	files, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		b, err := os.ReadFile(filepath.Join(folder, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(f.Name()) == ".db-shm" {
			b = nil
		}
		all = append(all, fmt.Sprintf("%s %x", f.Name(), sha256.Sum256(b)))
	}
	return all
}

// ask opens a file read-only and fails unless the case is there.
func ask(path string, id uuid.UUID) error {
	s, err := Open(ctx, Config{Path: path, Mode: ReadOnly})
	if err != nil {
		return err
	}
	_, err = store.Case(ctx, s, "d1", id)
	return errors.Join(err, s.Close())
}

func TestReadOnlyOpenLeavesFilesUnchanged(t *testing.T) {
	s := create(t, false)
	enrol(t, s)
	c := change(uuid.New(), 0, uuid.New())
	win(t, s, c)
	folder := filepath.Dir(s.path)
	check := func(what, folder string) {
		t.Helper()
		before := listing(t, folder)
		if err := ask(filepath.Join(folder, filepath.Base(s.path)), c.Row.Case); err != nil {
			t.Errorf("%s: reading the case: %v", what, err)
		}
		if after := listing(t, folder); !slices.Equal(before, after) {
			t.Errorf("%s:\nbefore %q\nafter  %q", what, before, after)
		}
	}
	check("beside a writer", folder)

	copies := map[string][]string{"killed": {"", "-wal", "-shm"}, "copied with its -wal": {"", "-wal"}}
	for what, ends := range copies {
		other := t.TempDir()
		for _, end := range ends {
			if err := copyFile(filepath.Join(other, filepath.Base(s.path)+end), s.path+end); err != nil {
				t.Fatal(err)
			}
		}
		if len(listing(t, other)) != len(ends) {
			t.Fatal("nothing stands in the -wal")
		}
		check(what, other)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	check("alone", folder)
}

// TestAskingInASealedFolder runs itself again as a user who may write nothing.
func TestAskingInASealedFolder(t *testing.T) {
	if path := os.Getenv("SEALED"); path != "" {
		fmt.Println("ANSWER", ask(path, uuid.MustParse(os.Getenv("SEALED_CASE"))))
		return
	}
	s := create(t, false)
	enrol(t, s)
	c := change(uuid.New(), 0, uuid.New())
	win(t, s, c)
	folder, err := os.MkdirTemp("", "sealed") // t.TempDir lies in a folder of this user only
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, "a.db")
	program := filepath.Join(folder, "program")
	t.Cleanup(func() {
		_ = os.Chmod(folder, 0o700)
		_ = os.RemoveAll(folder)
	})
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for to, from := range map[string]string{path: s.path, path + "-wal": s.path + "-wal", program: self} {
		if err := errors.Join(copyFile(to, from), os.Chmod(to, 0o555)); err != nil {
			t.Fatal(err)
		}
	}
	answer := func() string {
		t.Helper()
		if err := os.Chmod(folder, 0o555); err != nil {
			t.Fatal(err)
		}
		before := listing(t, folder)
		cmd := exec.Command(program, "-test.run", "^TestAskingInASealedFolder$")
		cmd.Dir = folder
		cmd.Env = append(os.Environ(), "SEALED="+path, "SEALED_CASE="+c.Row.Case.String())
		if os.Geteuid() == 0 { // root ignores permissions
			cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
		}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("reading in a sealed folder: %v: %s", err, out)
		}
		if after := listing(t, folder); !slices.Equal(before, after) {
			t.Errorf("before %q\nafter  %q", before, after)
		}
		_, said, _ := bytes.Cut(out, []byte("ANSWER "))
		line, _, _ := bytes.Cut(said, []byte("\n"))
		return string(line)
	}
	if got := answer(); got != "open "+path+": "+store.ErrUnavailable.Error()+": "+ErrUnfinished.Error() {
		t.Errorf("with commits in a -wal: %s", got)
	}
	if err := s.Close(); err != nil { // closing moves the commits from the -wal into the file
		t.Fatal(err)
	}
	if err := errors.Join(os.Chmod(folder, 0o755), os.Remove(path), os.Remove(path+"-wal"), copyFile(path, s.path), os.Chmod(path, 0o644)); err != nil {
		t.Fatal(err)
	}
	if got := answer(); got != "<nil>" {
		t.Errorf("alone: %s", got)
	}
}
