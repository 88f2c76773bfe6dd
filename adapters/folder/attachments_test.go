package folder

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func TestAttachmentsPassConformanceSuiteAndLeaveNoFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "papers")
	storetest.RunAttachments(t, NewAttachments(dir))
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			t.Errorf("%s is left behind", name)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestImportStoresAnAttachedFileInPlaceOfAnyOther(t *testing.T) {
	ctx, name := t.Context(), strings.Repeat("ab", 32)
	files := NewAttachments(filepath.Join(t.TempDir(), "papers"))
	writing := func(text string, result error) func(io.Writer) error {
		return func(w io.Writer) error {
			_, err := io.WriteString(w, text)
			return errors.Join(err, result)
		}
	}

	upload := func(w io.Writer) (string, error) { return name, writing("damaged", nil)(w) }
	if err := errors.Join(files.Put(ctx, upload), files.Import(ctx, name, writing("scan", nil)), files.Sync(ctx)); err != nil {
		t.Fatal(err)
	}
	if err := files.Import(ctx, name, writing("half", io.ErrUnexpectedEOF)); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("an interrupted import returns %v", err)
	}
	if err := files.Import(ctx, "../"+name, writing("scan", nil)); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("an import under a path returns %v", err)
	}

	file, err := files.Open(ctx, name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if text, err := io.ReadAll(file); string(text) != "scan" || !file.Attached {
		t.Errorf("the file holds %q, %v, and is attached: %t", text, err, file.Attached)
	}
	if left, err := os.ReadDir(filepath.Join(files.dir, incoming)); err != nil || len(left) > 0 {
		t.Errorf("the folder of uploads holds %v, %v", left, err)
	}
}
