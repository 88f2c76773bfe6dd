package sqlite

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/engine/store"
)

// applicationID marks an SQLite file as a motcua database. It is "mtcu" in ASCII.
const applicationID = 0x6d746375

// sharedEdition is the file format number that the third schema migration stores in SQLite's user_version. It stands
// for the same schema edition as the number that the first migration stores.
const sharedEdition = 17

// header holds the two values in the SQLite file header that identify a motcua database. The application field is
// SQLite's application_id. The edition field is user_version, which changes when older releases must refuse the file.
// Both are zero until the first migration has run.
type header struct{ application, edition int64 }

// readHeader reads application_id and user_version from a database's header. The order matters, because another process
// may be creating the file. That process commits both values together, so if application_id is set, the later read sees
// user_version too.
func readHeader(ctx context.Context, db *sqlx.DB) (head header, err error) {
	if err := db.GetContext(ctx, &head.application, "pragma application_id"); err != nil {
		return header{}, err
	}
	if err := db.GetContext(ctx, &head.edition, "pragma user_version"); err != nil {
		return header{}, err
	}
	return head, nil
}

// checkEditionUntouched returns [store.ErrEdition] if the database at config.Path was written by an incompatible
// release of this software. It reads the file without changing anything on disk. [Open] calls it first, so that a
// refused database stays exactly as it was. An ordinary connection would leave -wal and -shm files behind, or roll back
// a -journal file.
//
// The file is read without locks, which can fail while another process writes. All read failures are therefore ignored,
// and [probe] repeats the check later.
func checkEditionUntouched(ctx context.Context, config Config) error {
	config.Mode, config.readMode = ReadOnly, immutable
	hasSchema, err := probe(ctx, config)

	// The schema of a new database may so far exist only in its write-ahead log (-wal). Look there only if the log has
	// no index file (-shm), as after the files were copied. Otherwise rely on the later check.
	if err == nil && !hasSchema && hasLoneWAL(config.Path) {
		config.readMode = "ro"
		if tempDir, failed := config.chooseReadMode(); failed == nil {
			defer os.RemoveAll(tempDir)
			_, err = probe(ctx, config)
		}
	}
	if errors.Is(err, store.ErrEdition) {
		return err
	}
	return nil
}

// hasLoneWAL reports whether the database at path has a non-empty -wal file but no -shm file. This means that somebody
// has copied the database and its -wal, and that no process has the copy open.
func hasLoneWAL(path string) bool {
	if wal, err := os.Stat(path + "-wal"); err != nil || wal.Size() == 0 {
		return false
	}
	_, err := os.Stat(path + "-shm")
	return errors.Is(err, fs.ErrNotExist)
}
