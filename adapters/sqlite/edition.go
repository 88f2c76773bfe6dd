package sqlite

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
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

// checkEdition returns [store.ErrEdition] if the header's edition (SQLite's user_version) shows that an incompatible
// release of this software wrote the database. It returns nil for another program's database, which [probe] rejects
// separately.
func (h header) checkEdition() error {
	if h.application != applicationID || h.edition == sharedEdition {
		return nil
	}
	return sqlstore.CheckEdition(h.edition)
}

// checkEditionUntouched returns [store.ErrEdition] if the database at config.Path was written by an incompatible
// release of this software. It reads the file without changing anything on disk. [Open] calls it first, so that a
// refused database stays exactly as it was. An ordinary connection would leave -wal and -shm files behind, or roll back
// a -journal file.
//
// The file is read without locks, which can fail while another process writes. All read failures are therefore ignored,
// and [probe] repeats the check later.
func checkEditionUntouched(ctx context.Context, config Config) error {
	config.readMode = immutable
	head, err := peek(ctx, config)
	if errors.Is(err, store.ErrEdition) {
		return err
	}
	// The header of a new database may so far exist only in its write-ahead log (-wal). Look there only if the log has
	// no index file (-shm), as after the files were copied. Otherwise rely on the later check.
	if err != nil || head.application != 0 || !hasLoneWAL(config.Path) {
		return nil
	}

	// SQLite must create a -shm file to read the log, so let it work on a temporary copy.
	tempDir, err := copyToTemp(config.Path)
	if err != nil {
		return nil
	}
	defer os.RemoveAll(tempDir)

	config.Path = filepath.Join(tempDir, filepath.Base(config.Path))
	config.readMode = "ro"
	if _, err := peek(ctx, config); errors.Is(err, store.ErrEdition) {
		return err
	}
	return nil
}

// peek returns the header of the database at c.Path, and [store.ErrEdition] if its schema or data is from an
// incompatible release. It uses a temporary SQLite connection. It must not read the file directly, because closing the
// file would release the locks that this process's other connections hold on it.
func peek(ctx context.Context, c Config) (header, error) {
	db, err := connect(ctx, c, true)
	if err != nil {
		return header{}, err
	}
	defer db.Close()

	head, err := readHeader(ctx, db)
	if err != nil || head.application != applicationID {
		return head, err
	}
	if err := head.checkEdition(); err != nil {
		return head, err
	}

	var applied int64
	if err := db.GetContext(ctx, &applied, sqlVersion); err != nil {
		return head, err
	}
	return head, c.migrations.CheckHistory(ctx, applied, queryOf(db))
}

// hasLoneWAL reports whether the database at path has a non-empty -wal file but no -shm file. This means that somebody
// has copied the database and its -wal, and that no process has the copy open.
func hasLoneWAL(path string) bool {
	wal, err := os.Stat(path + "-wal")
	if err != nil {
		return false
	}
	if wal.Size() == 0 {
		return false
	}

	_, err = os.Stat(path + "-shm")
	return errors.Is(err, fs.ErrNotExist)
}
