package enginetest

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/motcua/motcua/engine/i18n"
)

// A folder reads the files that a scenario names.
type folder struct {
	path string // the scenario's own folder
	root string // the tested folder, which is path or a folder above it
}

// join returns the path of a file, given its absolute path or its path from the scenario's folder.
func (f folder) join(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(f.path, name)
}

// readFile returns the contents of the file at f.join(name), unless that path or a link leads out of the tested folder.
// The error for a missing file matches [fs.ErrNotExist].
func (f folder) readFile(name string) ([]byte, error) {
	top, err := filepath.Abs(f.root)
	if err != nil {
		return nil, err
	}
	path, err := filepath.Abs(f.join(name))
	if err != nil {
		return nil, err
	}
	fromTop, err := filepath.Rel(top, path)
	if err != nil {
		fromTop = path // on another drive, which the root refuses
	}

	root, err := os.OpenRoot(top)
	if err != nil {
		return nil, err
	}
	defer root.Close()

	text, err := root.ReadFile(fromTop)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, i18n.NewError("cannot read file %q; a scenario can read only the files in the tested folder, and follows no path or link out of it", name)
	}
	return text, err
}

// fileWithText returns the name of the YAML file in the scenario's folder that holds text, or "". A file need not be
// named after its procedure.
func (f folder) fileWithText(text []byte) string {
	entries, _ := os.ReadDir(f.path)
	for _, entry := range entries {
		if ext := filepath.Ext(entry.Name()); ext != ".yaml" && ext != ".yml" {
			continue
		}
		if held, err := f.readFile(entry.Name()); err == nil && bytes.Equal(held, text) {
			return entry.Name()
		}
	}
	return ""
}
