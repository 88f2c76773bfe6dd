package bench

import (
	"context"
	"errors"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// database is a database that is measured.
type database interface {
	name() string
	version(ctx context.Context) (string, error)
	// open connects anew.
	open(ctx context.Context) (store.Store, error)
	// newCeiling makes what the database itself allows, over these districts.
	newCeiling(ctx context.Context, districts []string) (*ceiling, error)
	// measure adds to a load what it cost the database.
	measure(ctx context.Context, run func() (sample, error)) (sample, error)
	// vacuum brings the database to rest before a comparison.
	vacuum(ctx context.Context) error
	// address is what motcua takes as --db.
	address() string
	// copySummaries gives other districts the summaries that one has.
	copySummaries(ctx context.Context, from string, to []string) error
	// holdSnapshot keeps an old snapshot open, as a long report does; nil where there
	// is nothing to hold.
	holdSnapshot(ctx context.Context) (release func(), err error)
	close()
}

// ErrInUse is the error for a database that already holds districts.
var ErrInUse = errors.New("it holds data already")

// ErrNoPostgres is the error if a PostgreSQL server is to be started and none is installed.
var ErrNoPostgres = pgtest.ErrMissing

func openDatabase(ctx context.Context, name string, o Options) (database, error) {
	if name == "sqlite" {
		return newSQLiteDB()
	}
	p := &postgresDB{url: o.URL}
	if err := p.start(ctx); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}
