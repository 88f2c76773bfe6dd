package cli

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// WriteError reports that a file could not be written, with [StatusFailed]. It returns nil if err is nil.
func WriteError(name string, err error) error {
	if err == nil {
		return nil
	}
	return Failed(err, "không ghi được %q", "cannot write %q", name)
}

// WriteFile calls write to produce a file atomically: the data goes to a temporary file in the same directory, which is
// synced and renamed if write succeeds. An existing file keeps its permissions, and a symbolic link stays a link.
// A pipe or device is written directly. A name that ends in .gz is compressed.
//
// The error of write is returned as it is.
func WriteFile(name string, write func(io.Writer) error) error {
	target := name
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		target = resolved
	}
	mode, path := os.FileMode(0o666), target+"."+strconv.Itoa(os.Getpid())+".part"
	if info, err := os.Stat(target); err == nil {
		mode = info.Mode().Perm()
		if !info.Mode().IsRegular() {
			path = target
		}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode)
	if err != nil {
		if e, ok := errors.AsType[*os.PathError](err); ok {
			err = e.Err // hides the temporary name
		}
		message := i18n.Textf("không ghi được tệp %q", "cannot write file %q", name)
		return &ExitError{Status: StatusBadInput, Message: withCause(message, err), Cause: err}
	}
	if path != target {
		defer os.Remove(path) // finds nothing after the rename
	}
	defer file.Close() // for early returns; a second Close is harmless

	if err := writeBuffered(file, name, write); err != nil {
		return err
	}
	if path == target {
		return WriteError(name, file.Close())
	}
	if err := cmp.Or(file.Sync(), file.Close()); err != nil {
		return WriteError(name, err)
	}
	return WriteError(name, os.Rename(path, target))
}

// writeBuffered calls write with a buffer over file, and with compression if name ends in .gz.
func writeBuffered(file io.Writer, name string, write func(io.Writer) error) error {
	buffer := bufio.NewWriter(file)
	if !strings.HasSuffix(name, ".gz") {
		return cmp.Or(write(buffer), WriteError(name, buffer.Flush()))
	}
	zip := gzip.NewWriter(buffer)
	if err := write(zip); err != nil {
		return err
	}
	return WriteError(name, cmp.Or(zip.Close(), buffer.Flush()))
}

// Spool is a temporary file that is written and then read back.
type Spool struct{ *os.File }

// NewSpool creates an empty spool.
func NewSpool() (Spool, error) {
	f, err := os.CreateTemp("", "motcua-*")
	if err != nil {
		return Spool{}, Failed(err, "không ghi được tệp tạm", "cannot write a temporary file")
	}
	return Spool{f}, nil
}

// Discard closes and removes the file.
func (s Spool) Discard() {
	_ = s.Close() // the content is no longer needed
	_ = os.Remove(s.Name())
}
