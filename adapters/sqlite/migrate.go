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

const (
	// versionTable has a row for each applied migration, in the files of every release.
	versionTable = "compatibility"
	// gooseTable is the default table of goose, which a program may use for migrations of its own. Releases 0.4.0
	// and 0.5.0 recorded theirs there too, up to lastGooseVersion.
	gooseTable       = "goose_db_version"
	lastGooseVersion = 2
)

// The triggers of the third migration call this function, so that releases which lack it cannot write.
func init() {
	doNothing := func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) { return nil, nil }
	sqlite.MustRegisterScalarFunction("requires_motcua_0_6", 0, doNothing)
}

var _ store.Versioned = (*Store)(nil)

// CheckVersion implements [store.Versioned].
func (s *Store) CheckVersion(ctx context.Context) error {
	var applied int64
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	return sqlstore.CheckVersion(applied, s.version)
}

// checkVersion is [Store.CheckVersion] within a transaction. Nobody can migrate the file until that has ended.
func (t *tx) checkVersion() error {
	var applied int64
	if _, err := t.get(&applied, sqlVersion); err != nil {
		return err
	}
	return sqlstore.CheckVersion(applied, t.s.version)
}

// migrate applies the pending migrations. It retries while the file is locked, because SQLite keeps no queue of
// writers, and a busy server may take the lock again and again.
//
// It reports whether it upgraded an existing schema, as opposed to creating one or finding it up to date.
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

// migrateTo applies the pending migrations up to a version, all or none of them. Its result is that of migrate.
func migrateTo(ctx context.Context, steps sqlstore.Migrations, db *sqlx.DB, target int64) (upgraded bool, err error) {
	sqlTx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return false, err
	}
	defer func() { _ = sqlTx.Rollback() }() // a no-op after Commit

	// The version is read under the lock, because another process may have migrated meanwhile.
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

	// goose would take the rows of an older release for the program's own first migrations, and skip those.
	if applied <= lastGooseVersion && slices.Contains(tables, gooseTable) {
		if _, err := sqlTx.ExecContext(ctx, sqlLeaveGoose, applied); err != nil {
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

// applyMigration runs one migration, and records it unless it has done so itself.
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
