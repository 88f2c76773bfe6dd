package folder

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSetAsideUsesASubfolderIfItCannotLeaveTheFolder(t *testing.T) {
	ctx, dir, name := t.Context(), filepath.Join(t.TempDir(), "files"), strings.Repeat("a1", 32)
	files := NewAttachments(dir)
	if err := files.Import(ctx, name, func(io.Writer) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(dir+"-lost", nil, 0o600); err != nil { // a file is in the way
		t.Fatal(err)
	}

	location, err := files.SetAside(ctx, []string{name})
	if _, statErr := os.Stat(filepath.Join(dir, "lost", name)); err != nil || statErr != nil {
		t.Fatalf("SetAside() = %q, %v; %v", location, err, statErr)
	}
	if sizes, err := files.Attached(ctx); err != nil || len(sizes) > 0 {
		t.Errorf("afterwards, Attached() = %v, %v", sizes, err)
	}
}
