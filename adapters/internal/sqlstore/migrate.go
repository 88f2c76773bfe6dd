package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"

	"github.com/motcua/motcua/engine/store"
)

// Migrations are a store's SQL files in the folder migration, numbered from 1. A released migration
// never changes. A later one keeps whatever the previous release uses, because nodes of that
// release may keep working while it is applied.
type Migrations struct{ fs.FS }

// Count returns the number of migrations.
func (m Migrations) Count() (int64, error) {
	files, err := fs.Glob(m, "migration/*.sql")
	return int64(len(files)), err
}

// IsComplete reports whether a database with done migrations applied is up to date. It returns
// ErrNewer if the database has more than this program knows.
func (m Migrations) IsComplete(done int64) (bool, error) {
	known, err := m.Count()
	if err == nil && done > known {
		err = fmt.Errorf("%w: its schema has %d migrations, this program knows %d", store.ErrNewer, done, known)
	}
	return done == known, err
}

// Apply applies the pending migrations, each in its own transaction, so that the next call finishes
// an interrupted run.
func (m Migrations) Apply(ctx context.Context, dialect goose.Dialect, db *sql.DB, options ...goose.ProviderOption) error {
	files, err := fs.Sub(m, "migration")
	if err != nil {
		return err
	}
	p, err := goose.NewProvider(dialect, db, files, append(options, goose.WithDisableGlobalRegistry(true))...)
	if err == nil {
		_, err = p.Up(ctx)
	}
	return err
}
