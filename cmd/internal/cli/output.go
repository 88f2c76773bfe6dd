package cli

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// WriteError is an error of writing a file, which is the machine's; nil for none.
func WriteError(name string, err error) error {
	if err == nil {
		return nil
	}
	return Failed("không ghi được "+Quote(name), "cannot write "+Quote(name), err)
}

// Output is a file that takes its place when it is whole: until then it stands
// beside it. What is there and is no file, as a pipe, is written at once. A
// name that ends in .gz is compressed.
type Output struct {
	io.Writer
	name string // of the place
	file *os.File
	zip  *gzip.Writer
}

// NewOutput begins a file; its errors are the user's.
func NewOutput(name string) (*Output, error) {
	o := &Output{name: name}
	if real, err := filepath.EvalSymlinks(name); err == nil {
		o.name = real // a link stays one
	}
	mode := os.FileMode(0o666)
	place := o.name + "." + strconv.Itoa(os.Getpid()) + ".part"
	if info, err := os.Stat(o.name); err == nil {
		mode = info.Mode().Perm()
		if !info.Mode().IsRegular() {
			place = o.name
		}
	}
	var err error
	if o.file, err = os.OpenFile(place, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode); err != nil {
		var path *os.PathError
		if errors.As(err, &path) {
			err = path.Err // which does not name the place beside
		}
		return nil, &ExitError{Status: StatusBadInput, Message: withCause(i18n.Textf("không ghi được tệp %q", "cannot write file %q", name), err), Cause: err}
	}
	o.Writer = o.file
	if strings.HasSuffix(name, ".gz") {
		o.zip = gzip.NewWriter(o.file)
		o.Writer = o.zip
	}
	return o, nil
}

// Finish puts the file in its place, on disk.
func (o *Output) Finish() error {
	if o.zip != nil {
		if err := o.zip.Close(); err != nil {
			return err
		}
	}
	file := o.file
	if file.Name() == o.name {
		o.file = nil
		return file.Close()
	}
	if err := file.Sync(); err != nil {
		return err
	}
	if err := file.Close(); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), o.name); err != nil {
		return err
	}
	o.file = nil
	return nil
}

// Discard takes away what is not finished. Of none it does nothing.
func (o *Output) Discard() {
	if o == nil || o.file == nil {
		return
	}
	_ = o.file.Close() // nothing of it is wanted any more
	if o.file.Name() != o.name {
		_ = os.Remove(o.file.Name())
	}
}

// Spool is a temporary file: it is written, then read, then gone.
type Spool struct{ *os.File }

// NewSpool makes an empty one.
func NewSpool() (Spool, error) {
	f, err := os.CreateTemp("", "motcua-*")
	if err != nil {
		return Spool{}, Failed("không ghi được tệp tạm", "cannot write a temporary file", err)
	}
	return Spool{f}, nil
}

// Discard takes it away.
func (s Spool) Discard() {
	_ = s.Close() // nothing of it is wanted any more
	_ = os.Remove(s.Name())
}
