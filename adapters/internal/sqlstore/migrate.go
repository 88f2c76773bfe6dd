package sqlstore

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"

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

// Migrations are a store's SQL files in the folder migration, numbered from 1. A released migration never changes. A
// later one should keep whatever the previous release uses, so that nodes of that release can keep working.
//
// Each migration enters in the table compatibility the oldest program that it allows, by the number
// of migrations that this program knows. One that enters nothing allows no program that lacks it.
type Migrations struct{ fs.FS }

// Count returns the number of migrations.
func (m Migrations) Count() (int64, error) {
	files, err := fs.Glob(m, "migration/*.sql")
	return int64(len(files)), err
}

// IsComplete reports whether a database, given the number of migrations applied to it, has all that this
// program knows. If it has more, get reads whether they allow this program, and otherwise the error is
// ErrNewer.
func (m Migrations) IsComplete(ctx context.Context, applied int64, get Query) (bool, error) {
	known, err := m.Count()
	if err != nil {
		return false, err
	}
	if applied <= known {
		return applied == known, nil
	}

	var required int64
	if err := get(ctx, &required, sqlOldestProgram, applied); err != nil {
		return false, err
	}
	if known < required {
		return false, fmt.Errorf("%w: its schema needs a program that knows %d migrations, this one knows %d",
			store.ErrNewer, required, known)
	}
	return true, nil
}

// notForReaders is the line by which a migration says that a program can read a database that lacks it.
const notForReaders = "-- Readers do not need this migration.\n"

// CheckReadable returns ErrOlder unless a database, given the number of migrations applied to it, can be read as it
// is. Reading a backup or an audit copy does not migrate it, so it stays readable only while that holds.
func (m Migrations) CheckReadable(applied int64) error {
	files, err := fs.Glob(m, "migration/*.sql")
	if err != nil {
		return err
	}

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

// Apply applies the pending migrations, each in its own transaction, so that the next call finishes
// an interrupted run.
func (m Migrations) Apply(
	ctx context.Context, dialect goose.Dialect, db *sql.DB, options ...goose.ProviderOption,
) error {
	files, err := fs.Sub(m, "migration")
	if err != nil {
		return err
	}

	options = append(options, goose.WithDisableGlobalRegistry(true))
	provider, err := goose.NewProvider(dialect, db, files, options...)
	if err != nil {
		return err
	}

	_, err = provider.Up(ctx)
	return err
}
