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
// A new migration also stops older releases from writing to the database. So add one whenever the engine's decision
// rules get a new version, even if the schema is unchanged. Otherwise an older release could append to a journal that
// already uses the new rules, and that case would permanently fail its audit.
type Migrations struct{ fs.FS }

// Files returns the paths of the migrations, in order.
func (m Migrations) Files() []string {
	files, _ := fs.Glob(m, "migration/*.sql") // fails only for a malformed pattern
	return files
}

// Count returns the number of migrations.
func (m Migrations) Count() int64 { return int64(len(m.Files())) }

// CheckVersion returns store.ErrNewer if a newer release has migrated the database. It compares the number of
// migrations applied to the database with the number that this program contains.
func CheckVersion(applied, known int64) error {
	if applied > known {
		return fmt.Errorf("%w: its schema has version %d, and this program knows only %d", store.ErrNewer, applied, known)
	}
	return nil
}

// notForReaders is a marker comment for a migration file. It declares that a database can still be opened read-only
// without that migration. See [Migrations.CheckReadable].
const notForReaders = "-- Readers do not need this migration.\n"

// CheckReadable checks whether a database that has had the given number of migrations can be read without applying the
// rest. It is called when a database, such as a backup, is opened read-only.
//
// It returns store.ErrOlder unless each pending migration's file contains the marker comment [notForReaders], which
// says that readers do not need that migration.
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
// The caller passes the number of migrations that the database has had, which identifies its release, and a function
// that queries the database.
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
