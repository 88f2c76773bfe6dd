package sqlstore

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"

	"github.com/motcua/motcua/engine/store"
)

// A schema edition is a generation of the database schema. Each store's first migration records the edition in the
// database. Migrations upgrade a database within its edition, but never convert it to another edition.
const (
	// edition is the current schema edition, introduced in release 0.4.0. Do not raise it, because all existing
	// databases would then be refused.
	edition = 16
	// lastIncompatibleEdition is the schema edition of [store.LastIncompatibleRelease] and of the releases before it.
	lastIncompatibleEdition = 12
)

// CheckEdition returns a [*store.EditionError] if this program cannot use or upgrade a database's schema. Stores call
// it when they open a database, and pass the schema edition that the database has recorded. An edition is a generation
// of the schema; migrations cannot convert one edition into another.
func CheckEdition(found int64) error {
	switch found {
	case edition:
		return nil
	case lastIncompatibleEdition:
		return &store.EditionError{Found: found, Wanted: edition, Release: store.LastIncompatibleRelease}
	}
	return &store.EditionError{Found: found, Wanted: edition}
}

// Migrations holds a store's schema migrations, which are the files migration/*.sql, numbered from 1. A database's
// version is the number of migrations that have been applied to it. A released migration must never change.
//
// Add a migration whenever the engine gets a new version of its decision logic (a rules edition), even if the schema is
// unchanged. Older releases then refuse to write to the database. If they could still write, a case's journal could go
// back from newer rules to older ones, and the case would permanently fail its audit.
type Migrations struct{ fs.FS }

// Files returns the paths of the migrations, in order.
func (m Migrations) Files() []string {
	files, _ := fs.Glob(m, "migration/*.sql") // fails only for a malformed pattern
	return files
}

// Count returns the number of migrations.
func (m Migrations) Count() int64 { return int64(len(m.Files())) }

// CheckVersion returns store.ErrNewer if a newer release has migrated the database. The applied parameter is the number
// of migrations that the database has had. The known parameter is the number that this program contains.
func CheckVersion(applied, known int64) error {
	if applied > known {
		return fmt.Errorf("%w: its schema has version %d, and this program knows only %d", store.ErrNewer, applied, known)
	}
	return nil
}

// notForReaders is a marker comment for a migration file. It declares that a database can still be opened read-only
// without that migration. See [Migrations.CheckReadable].
const notForReaders = "-- Readers do not need this migration.\n"

// CheckReadable checks whether a database can be read without migrating it. It is called when a database, such as a
// backup, is opened read-only. The applied parameter is the number of migrations that the database has had.
//
// A migration file can declare, with the comment in [notForReaders], that reading does not depend on it. CheckReadable
// returns store.ErrOlder if any pending migration lacks that comment.
func (m Migrations) CheckReadable(applied int64) error {
	files := m.Files()
	for pending := applied; pending < int64(len(files)); pending++ {
		text, err := fs.ReadFile(m, files[pending])
		if err != nil {
			return err
		}
		if !bytes.Contains(text, []byte(notForReaders)) {
			return store.ErrOlder
		}
	}
	return nil
}

// CheckNoExternalCases guards against losing data when a database of release 0.4.0 is upgraded. That release could
// import lists of cases from other systems, and upgrading deletes those lists. If the database has any,
// CheckNoExternalCases returns a [*store.ExternalCasesError].
//
// The applied parameter is the number of migrations that the database has had, which identifies its release. The
// selectAll function runs a query on the database.
func CheckNoExternalCases(ctx context.Context, applied int64, selectAll Query) error {
	const withExternalCases = 1 // the schema of 0.4.0
	if applied != withExternalCases {
		return nil
	}

	var lists []store.Item
	if err := selectAll(ctx, &lists, sqlAllItems, store.ExternalListKind); err != nil {
		return err
	}
	if len(lists) == 0 {
		return nil
	}
	return &store.ExternalCasesError{Cases: store.CountExternalCases(lists), Lists: len(lists)}
}
