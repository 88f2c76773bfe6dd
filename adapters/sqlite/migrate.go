package sqlite

import (
	"context"
	"database/sql/driver"
	"embed"
	"fmt"
	"io/fs"
	"slices"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

//go:embed migration/*.sql
var migrations embed.FS

// versionTable has one row for each migration that has been applied.
const versionTable = "compatibility"

// The third migration adds triggers that call an SQL function, so that programs which lack the function cannot write.
// Register that function here. It only has to exist.
func init() {
	doNothing := func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) { return nil, nil }
	sqlite.MustRegisterScalarFunction("requires_motcua_0_6", 0, doNothing)
}

var _ store.Versioned = (*Store)(nil)

// CheckVersion implements [store.Versioned]. It returns [store.ErrNewer] if a newer release of motcua has migrated the
// database.
func (s *Store) CheckVersion(ctx context.Context) error {
	var applied int64
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	return sqlstore.CheckVersion(applied, s.version)
}

// checkVersion returns [store.ErrNewer] if a newer release of motcua has migrated the database. The result stays valid
// until the transaction ends, because no other process can migrate the file before then.
func (t *tx) checkVersion() error {
	var applied int64
	if _, err := t.get(&applied, sqlVersion); err != nil {
		return err
	}
	return sqlstore.CheckVersion(applied, t.s.version)
}

// migrate applies all pending schema migrations, and reports whether it upgraded an existing schema. It returns false
// if the database was new or already up to date.
//
// It makes several attempts if the file is locked. SQLite does not queue writers, so a busy server can take the lock
// repeatedly.
func migrate(ctx context.Context, steps sqlstore.Migrations, db *sqlx.DB) (upgraded bool, err error) {
	const attempts = 5
	for range attempts {
		upgraded, err = migrateTo(ctx, steps, db, steps.Count())
		if primaryCode(err) != lib.SQLITE_BUSY {
			break
		}
	}
	return upgraded, err
}

// migrateTo applies the pending schema migrations up to and including the target version, in one transaction. It
// reports whether it upgraded an existing schema. It returns false if the database was new or had nothing to apply.
func migrateTo(ctx context.Context, steps sqlstore.Migrations, db *sqlx.DB, target int64) (upgraded bool, err error) {
	sqlTx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return false, err
	}
	defer func() { _ = sqlTx.Rollback() }() // a no-op after Commit

	// Read the version inside the transaction, because another process may have just migrated the file.
	var tables []string
	if err := sqlTx.SelectContext(ctx, &tables, sqlTables); err != nil {
		return false, err
	}
	var applied int64
	if slices.Contains(tables, versionTable) {
		if err := sqlTx.GetContext(ctx, &applied, sqlVersion); err != nil {
			return false, err
		}
	}

	for version := applied + 1; version <= target; version++ {
		if err := applyMigration(ctx, sqlTx, steps, version); err != nil {
			return false, fmt.Errorf("migration %d: %w", version, err)
		}
	}
	if err := sqlTx.Commit(); err != nil {
		return false, err
	}
	return 0 < applied && applied < target, nil
}

// applyMigration runs the SQL file of one schema migration, and records that its version has been applied. Versions are
// numbered from 1. A migration file may record its own version, and that record is then kept.
func applyMigration(ctx context.Context, sqlTx *sqlx.Tx, steps sqlstore.Migrations, version int64) error {
	statements, err := fs.ReadFile(steps, steps.Files()[version-1])
	if err != nil {
		return err
	}
	if _, err := sqlTx.ExecContext(ctx, string(statements)); err != nil {
		return err
	}

	_, err = sqlTx.ExecContext(ctx, sqlNewVersion, version)
	return err
}
