package cli

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// put writes text with WriteFile. If whole is false, the write function fails after writing, to simulate an
// interruption.
func put(t *testing.T, name, text string, whole bool) {
	t.Helper()
	var failure error
	if !whole {
		failure = errors.New("stopped half-way")
	}
	err := WriteFile(name, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return cmp.Or(err, failure)
	})
	if err != failure {
		t.Fatal(err)
	}
}

func TestWriteFileIsAtomic(t *testing.T) {
	dir := t.TempDir()
	name, link := filepath.Join(dir, "a"), filepath.Join(dir, "link")
	says := func(want string, entries int) {
		t.Helper()
		b, err := os.ReadFile(name)
		if list, _ := os.ReadDir(dir); err != nil || string(b) != want || len(list) != entries {
			t.Errorf("%q among %d, want %q among %d (%v)", b, len(list), want, entries, err)
		}
	}
	put(t, name, "first", true)
	says("first", 1)
	put(t, name, "half", false)
	says("first", 1)
	if err := os.Symlink("a", link); err != nil {
		t.Fatal(err)
	}
	put(t, link, "second", true)
	says("second", 2)
	if info, err := os.Lstat(link); err != nil || info.Mode()&os.ModeSymlink == 0 {
		t.Errorf("the link is gone: %v, %v", info, err)
	}
	put(t, os.DevNull, "nothing", true)
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode().IsRegular() {
		t.Errorf("a file stands in the place of a device: %v, %v", info, err)
	}
	if err := WriteFile(dir, func(io.Writer) error { return nil }); err == nil {
		t.Error("a folder is overwritten")
	}
}
