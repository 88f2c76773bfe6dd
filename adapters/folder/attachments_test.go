package folder

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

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
