package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"

	"github.com/motcua/motcua/engine/store"
)

// Migrations are the SQL files of a store in the folder migration, numbered from 1. A released step
// never changes. A later step keeps whatever the previous release uses, because nodes of that
// release may keep working while it is applied.
type Migrations struct{ fs.FS }

// Count is how many steps there are.
func (s Migrations) Count() (int64, error) {
	files, err := fs.Glob(s, "migration/*.sql")
	return int64(len(files)), err
}

// IsComplete reports whether a database in which so many steps are done lacks none.
// ErrNewer: it has more than there are here.
func (s Migrations) IsComplete(done int64) (bool, error) {
	known, err := s.Count()
	if err == nil && done > known {
		err = fmt.Errorf("%w: %d steps are done on its schema, this one knows %d", store.ErrNewer, done, known)
	}
	return done == known, err
}

// Apply does the steps that are left, each in a transaction of its own, so that whatever was
// interrupted is finished by the next.
func (s Migrations) Apply(ctx context.Context, dialect goose.Dialect, db *sql.DB, options ...goose.ProviderOption) error {
	files, err := fs.Sub(s, "migration")
	if err != nil {
		return err
	}
	p, err := goose.NewProvider(dialect, db, files, append(options, goose.WithDisableGlobalRegistry(true))...)
	if err == nil {
		_, err = p.Up(ctx)
	}
	return err
}
