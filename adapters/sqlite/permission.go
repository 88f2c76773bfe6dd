package sqlite

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// privateMode lets only its owner read or write a file. SQLite gives the -wal, the -shm and the
// rollback journal the mode of their database.
const privateMode = 0o600

// creating keeps this process from opening a database while createPrivate has it open, because
// closing any descriptor of a file drops all locks that the process has on it.
var creating sync.Mutex

// createPrivate creates an empty file unless it exists. SQLite would let everyone read it.
// If that fails, opening the database reports it.
func createPrivate(path string) {
	creating.Lock()
	defer creating.Unlock()

	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return
	}
	if file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, privateMode); err == nil {
		_ = file.Close() // nothing was written
	}
}

// makePrivate gives privateMode to the files of a database that are open to all users. A file
// that is open only to its group is left alone, because this package never makes one.
func makePrivate(path string) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}

	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		info, err := os.Stat(path + suffix)
		if err != nil {
			continue
		}
		if isOpenToAll := info.Mode()&0o007 != 0; isOpenToAll {
			_ = os.Chmod(path+suffix, privateMode) // fails for another user's file, or on a disk without modes
		}
	}
}
