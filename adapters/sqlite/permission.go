package sqlite

import (
	"errors"
	"io/fs"
	"os"
	"sync"
)

// privateMode is the file mode of a database: only the owner may read or write it. SQLite gives the same mode to the
// database's -wal, -shm and -journal files.
const privateMode = 0o600

// creating serialises calls of createPrivate, so that no goroutine opens a new database while another still has the
// empty file open. Closing any descriptor of a file releases all the locks that the process holds on the file.
var creating sync.Mutex

// createPrivate creates an empty database file that only its owner can access, unless the file already exists. SQLite
// itself would make the file readable by all users. Errors are ignored, because opening the database then fails and
// reports the problem.
//
// Calls are serialised, because closing the new file would release any lock that another goroutine had just taken on
// it.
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

// makePrivate restricts a database and its companion files to their owner, if all users currently have access to them.
// A file that is shared only with a group is left alone: this package never sets such a mode, so somebody chose it.
// path must be a [RealPath].
func makePrivate(path string) {
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		info, err := os.Stat(path + suffix)
		if err != nil {
			continue
		}
		if isOpenToAll := info.Mode()&0o007 != 0; isOpenToAll {
			// Ignore the error: Chmod fails for another user's file, or on a file system without permissions.
			_ = os.Chmod(path+suffix, privateMode)
		}
	}
}
