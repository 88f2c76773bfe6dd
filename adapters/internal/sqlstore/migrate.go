package sqlstore

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"regexp"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
)

// Edition is the generation of the database schema. Each store's first migration records it in the database. No
// migration converts one edition to another, so do not raise it: all existing databases would be refused.
const Edition = 16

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

// unsupportedIndicators matches the versions of the built-in indicator sets of releases 0.4.0 and 0.5.0. A district
// records such a version when it is created.
var unsupportedIndicators = regexp.MustCompile(`#(8f1ddeb4ef68|e5fced70071c|e12306324682)`)

// CheckHistory returns [store.ErrEdition] if a database holds data of releases 0.4.0 to 0.6.0, which this release
// cannot read. The schema does not show that, because a later release may have migrated it. Stores call CheckHistory
// before they migrate a database, because afterwards no release could use it.
//
// applied is the number of migrations that the database has had, and selectAll queries the database. A database without
// pending migrations has passed this check before, and is not read.
func (m Migrations) CheckHistory(ctx context.Context, applied int64, selectAll Query) error {
	if applied == 0 || applied >= m.Count() {
		return nil
	}

	// Rules editions never decrease within a district's log, so its first entry has the oldest.
	var entries [][]byte
	if err := selectAll(ctx, &entries, sqlFirstEntries); err != nil {
		return err
	}
	if slices.ContainsFunc(entries, journal.IsUnsupported) {
		return store.ErrEdition
	}

	// An old release may have configured a district that got its first case only later, or has none yet.
	var records [][]byte
	if err := selectAll(ctx, &records, sqlIndicatorRecords); err != nil {
		return err
	}
	if slices.ContainsFunc(records, unsupportedIndicators.Match) {
		return store.ErrEdition
	}
	return nil
}
