package postgres

import (
	"bytes"
	"context"
	"database/sql"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"testing/fstest"

	"github.com/jmoiron/sqlx"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

//go:embed migration/*.sql
var migrations embed.FS

//go:embed functions.sql
var functions string

// includeFunctions is the line of a migration at which the functions are replaced.
const includeFunctions = "-- include functions.sql\n"

// versionTable is where goose records applied migrations.
const versionTable = "motcua.goose_db_version"

// schemaVersion is the result of sqlVersion, which tells how far the database has been migrated.
type schemaVersion struct {
	Steps   int64  // the number of applied migrations
	Comment string // the comment on the schema, in which the first migration records the edition
}

// CheckVersion implements [store.Versioned]. It returns an ErrNewer if a newer release of motcua has migrated the
// database.
func (s *Store) CheckVersion(ctx context.Context) error {
	var applied schemaVersion
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	return sqlstore.CheckVersion(applied.Steps, s.config.migrations.Count())
}

// isUpToDate reports whether all of this program's schema migrations have been applied to the database. It returns an
// ErrNewer if the database has later migrations, and an ErrEdition if the schema or data is from an incompatible
// release.
func isUpToDate(ctx context.Context, config Config, db *sqlx.DB) (bool, error) {
	var applied schemaVersion
	if err := db.GetContext(ctx, &applied, sqlVersion); err != nil {
		return false, err
	}

	if applied.Steps > 0 && applied.Comment != fmt.Sprint("motcua, edition ", sqlstore.Edition) {
		return false, store.ErrEdition
	}
	if err := config.migrations.CheckHistory(ctx, applied.Steps, db.SelectContext); err != nil {
		return false, err
	}

	known := config.migrations.Count()
	return applied.Steps == known, sqlstore.CheckVersion(applied.Steps, known)
}

// migrate applies the pending schema migrations, and creates the schema first if necessary. Each migration has its own
// transaction, so the next call can finish an interrupted run. A database lock keeps two processes from migrating at
// once.
func migrate(ctx context.Context, config Config) error {
	connector, err := config.connector(migrationTimeout) // a migration may be silent for a long time
	if err != nil {
		return err
	}
	db := sql.OpenDB(connector)
	defer db.Close()

	locker, err := lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 300)) // try once a second, for five minutes
	if err != nil {
		return err
	}

	// Create the schema here and not in a migration, because goose keeps its own table in the schema.
	if err := newSchema(ctx, db); err != nil {
		return err
	}

	files, err := withFunctions(config.migrations)
	if err != nil {
		return err
	}
	provider, err := goose.NewProvider(goose.DialectPostgres, db, files,
		goose.WithTableName(versionTable), goose.WithSessionLocker(locker), goose.WithDisableGlobalRegistry(true))
	if err != nil {
		return err
	}

	_, err = provider.Up(ctx)
	// The first migration creates the role motcua_app and grants it to the owner, unless an administrator has already
	// done so. Owning the database is not enough for that, so explain what to ask for.
	if hasState(err, stateInsufficientPrivilege) {
		return fmt.Errorf("%w; if your role may not create roles, "+
			"ask an administrator to run: create role motcua_app nologin; grant motcua_app to your_role", err)
	}
	return err
}

// withFunctions returns the files that goose applies: the migrations, with functions.sql inserted into the last one.
// The functions and the schema's version then change in one transaction.
func withFunctions(m sqlstore.Migrations) (fs.FS, error) {
	files := fstest.MapFS{}
	for i, name := range m.Files() {
		text, err := fs.ReadFile(m, name)
		if err != nil {
			return nil, err
		}
		if version := int64(i + 1); version == m.Count() {
			present := strings.Replace(functions, ":schema", strconv.FormatInt(version, 10), 1)
			text = bytes.Replace(text, []byte(includeFunctions), []byte(present), 1)
		}
		files[path.Base(name)] = &fstest.MapFile{Data: text}
	}
	return files, nil
}

// newSchema creates the empty motcua schema if it does not exist. If several processes do this at once, some fail on a
// unique index of the system catalogue. newSchema then tries once more, and finds that the schema exists.
func newSchema(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, sqlNewSchema)
	if isDuplicate(err) {
		_, err = db.ExecContext(ctx, sqlNewSchema)
	}
	return err
}
