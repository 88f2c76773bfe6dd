package sqlite

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
)

// applicationID spells "mtcu", and marks a file as ours.
const applicationID = 0x6d746375

// sharedEdition is the schema edition that the third migration gives a file, so that 0.4.0 and 0.5.0 refuse it.
const sharedEdition = 17

// header is what the first migration writes to the header of a file. It is zero until then.
type header struct{ application, edition int64 }

// readHeader reads the id first. Another process may be creating the file, and if its id is there, so is its edition.
func readHeader(ctx context.Context, db *sqlx.DB) (head header, err error) {
	if err := db.GetContext(ctx, &head.application, "pragma application_id"); err != nil {
		return header{}, err
	}
	if err := db.GetContext(ctx, &head.edition, "pragma user_version"); err != nil {
		return header{}, err
	}
	return head, nil
}

// checkEdition returns ErrEdition for a file that is ours, but of another schema edition.
func (h header) checkEdition() error {
	if h.application != applicationID || h.edition == sharedEdition {
		return nil
	}
	return sqlstore.CheckEdition(h.edition)
}

// checkEditionUntouched refuses a file of another schema edition before an ordinary connection is made. Even one that
// only reads leaves a -wal and a -shm behind, and one that may write rolls back a -journal.
//
// It reads without locks, which can fail while another process writes. So it ignores all failures, and [probe] checks
// the edition again.
func checkEditionUntouched(ctx context.Context, config Config) error {
	config.readMode = immutable
	head, err := peekAtHeader(ctx, config)
	if err != nil {
		return nil
	}
	// The file's own header settles the matter if it has an id. If it has none, a lone -wal may hold it. Any other -wal
	// is empty or has its -shm already, and is left to probe.
	if head.application != 0 || !hasLoneWAL(config.Path) {
		return head.checkEdition()
	}

	// Until the first checkpoint, the header is only in the -wal. SQLite needs a -shm to read that, so it gets a copy.
	tempDir, err := copyToTemp(config.Path)
	if err != nil {
		return nil
	}
	defer os.RemoveAll(tempDir)

	config.Path = filepath.Join(tempDir, filepath.Base(config.Path))
	config.readMode = "ro"
	head, err = peekAtHeader(ctx, config)
	if err != nil {
		return nil
	}
	return head.checkEdition()
}

// peekAtHeader reads the header on a connection of its own. To read the bytes directly would drop the locks that other
// connections of this process hold on the file.
func peekAtHeader(ctx context.Context, c Config) (header, error) {
	db, err := connect(ctx, c, true)
	if err != nil {
		return header{}, err
	}
	defer db.Close()
	return readHeader(ctx, db)
}

// hasLoneWAL reports whether a file has commits in a -wal, but no -shm. Somebody has then copied the two, and no
// process has the file open.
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
