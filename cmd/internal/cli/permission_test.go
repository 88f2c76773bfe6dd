//go:build unix

package cli

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The file is private while it is written too, and when it replaces one that was not.
func TestOnlyItsOwnerCanReadAWrittenFile(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	dir := t.TempDir()
	name := filepath.Join(dir, "cases.xes")
	expectPrivate := func(pattern string) {
		t.Helper()
		found, _ := filepath.Glob(pattern)
		if len(found) != 1 {
			t.Fatalf("Glob(%q) = %v, want one file", pattern, found)
		}
		info, err := os.Stat(found[0])
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode() != 0o600 {
			t.Errorf("mode of %s = %v, want -rw-------", found[0], info.Mode())
		}
	}
	for range 2 {
		err := WriteFile(name, func(io.Writer) error {
			expectPrivate(name + ".*.part")
			return nil
		})
		expectPrivate(name)
		if err := errors.Join(err, os.Chmod(name, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}
