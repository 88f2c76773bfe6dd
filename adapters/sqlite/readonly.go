package sqlite

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ErrUnfinished means that a file in a read-only folder has commits in its -wal, which only a
// writer can merge.
var ErrUnfinished = errors.New("a -wal beside it holds commits, and its folder cannot be written to")

// immutable is the read mode for a file that nobody can change.
const immutable = "immutable"

// chooseReadMode picks a way to read the file that changes neither it nor its folder. By default
// even a read-only connection leaves a -wal and a -shm behind.
//
//   - Normally the file is opened read-write but never written. SQLite then removes its extra files
//     when the last connection closes.
//   - If the -wal holds commits, closing the last read-write connection would merge them into the
//     file, so it is opened read-only. The -wal and -shm belong to another process, running or
//     killed.
//   - A -wal without a -shm means that somebody copied the file and its -wal. A temporary copy of
//     both is read.
//   - If the file or its folder is read-only, nobody can write, so the file is read without locks.
//     Commits in a -wal would be missed that way, so they cause ErrUnfinished.
//
// If it makes a copy, it sets c.Path to it and returns its folder.
func (c *Config) chooseReadMode() (tempDir string, err error) {
	info, err := os.Stat(c.Path)
	if err != nil || info.IsDir() || info.Size() == 0 {
		return "", nil // probe reports the problem
	}
	wal, err := os.Stat(c.Path + "-wal")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	unfinished := err == nil && wal.Size() > 0
	readOnly := info.Mode().Perm()&0o222 == 0 || isReadOnlyDir(filepath.Dir(c.Path))
	_, err = os.Stat(c.Path + "-shm")
	switch {
	case readOnly && unfinished:
		return "", ErrUnfinished
	case readOnly:
		c.readMode = immutable
	case unfinished && errors.Is(err, fs.ErrNotExist):
		if tempDir, err = copyToTemp(c.Path); err != nil {
			return "", err
		}
		c.Path = filepath.Join(tempDir, filepath.Base(c.Path))
	case unfinished:
		c.readMode = "ro"
	default:
		c.readMode = "rw"
	}
	return tempDir, nil
}

// isReadOnlyDir reports whether no file can be created in a folder. Only an attempt can tell.
func isReadOnlyDir(folder string) bool {
	f, err := os.CreateTemp(folder, ".motcua-*")
	if err != nil {
		return true
	}
	return errors.Join(f.Close(), os.Remove(f.Name())) != nil
}

// copyToTemp copies a file and its -wal to a new temporary folder.
func copyToTemp(path string) (folder string, err error) {
	if folder, err = os.MkdirTemp("", "motcua-"); err != nil {
		return "", err
	}
	for _, suffix := range []string{"", "-wal"} {
		if err := copyFile(filepath.Join(folder, filepath.Base(path)+suffix), path+suffix); err != nil {
			return "", errors.Join(fmt.Errorf("copy %s to read it: %w", path+suffix, err), os.RemoveAll(folder))
		}
	}
	return folder, nil
}

func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
