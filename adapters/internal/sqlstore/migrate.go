package sqlstore

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"

	"github.com/motcua/motcua/engine/store"
)

// The first migration of each store marks a database with its schema edition. Migrations lead only from one schema of
// an edition to the next.
const (
	// edition is that of release 0.4.0. It must not rise, because the databases of every release would be refused.
	edition = 16
	// lastIncompatibleEdition is that of [store.LastIncompatibleRelease] and of the releases before it.
	lastIncompatibleEdition = 12
)

// CheckEdition returns a [*store.EditionError] unless the schema edition of a database is that of this program.
func CheckEdition(found int64) error {
	switch found {
	case edition:
		return nil
	case lastIncompatibleEdition:
		return &store.EditionError{Found: found, Wanted: edition, Release: store.LastIncompatibleRelease}
	}
	return &store.EditionError{Found: found, Wanted: edition}
}

// Migrations are a store's SQL files in the folder migration, numbered from 1. The version of a database is the number
// of those applied to it. A released migration never changes.
//
// No release may write once a later one has migrated: it would decide by older rules, and an entry of an older rules
// edition after one of a newer fails the audit for good. So a new rules edition needs a migration too.
type Migrations struct{ fs.FS }

// Files returns the paths of the migrations, in order.
func (m Migrations) Files() []string {
	files, _ := fs.Glob(m, "migration/*.sql") // fails only for a malformed pattern
	return files
}

// Count returns the number of migrations.
func (m Migrations) Count() int64 { return int64(len(m.Files())) }

// CheckVersion returns ErrNewer if more migrations were applied to a database than this program knows.
func CheckVersion(applied, known int64) error {
	if applied > known {
		return fmt.Errorf("%w: its schema has version %d, and this program knows only %d", store.ErrNewer, applied, known)
	}
	return nil
}

// notForReaders is the line by which a migration says that a program can read a database that lacks it.
const notForReaders = "-- Readers do not need this migration.\n"

// CheckReadable returns ErrOlder unless a database, given the number of migrations applied to it, can be read as it
// is. Reading a backup or an audit copy does not migrate it, so it stays readable only while that holds.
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

// CheckNoExternalCases returns a [*store.ExternalCasesError] if a migration would remove external cases from a
// database, given the number of migrations applied to it.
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
