package bench

import (
	"context"
	"database/sql"
	"errors"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// database is a database under measurement.
type database interface {
	name() string
	version(ctx context.Context) (string, error)
	// open opens a store with new connections.
	open(ctx context.Context) (store.Store, error)
	// openWithProgram is open for a program that has tables of its own, and also returns its pool.
	openWithProgram(ctx context.Context) (store.Store, *sql.DB, error)
	// newCeiling copies the cases of the districts for a ceiling.
	newCeiling(ctx context.Context, districts []string) (*ceiling, error)
	// measure calls run and adds the costs in the database to its sample.
	measure(ctx context.Context, run func() (sample, error)) (sample, error)
	// vacuum updates statistics and the visibility map, as autovacuum would in time.
	vacuum(ctx context.Context) error
	// address returns the value for motcua's --db.
	address() string
	// copySummaries copies the summaries of one district to others.
	copySummaries(ctx context.Context, from string, to []string) error
	// holdSnapshot keeps a snapshot open, as a long report does. release is nil if the database has no snapshots to
	// hold.
	holdSnapshot(ctx context.Context) (release func(), err error)
	close()
}

// ErrInUse is the error for a database that already holds districts.
var ErrInUse = errors.New("the database already contains data")

// ErrNoPostgres is the error if a PostgreSQL server is to be started and none is installed.
var ErrNoPostgres = pgtest.ErrMissing

func openDatabase(ctx context.Context, name string, o Options) (database, error) {
	if name == "sqlite" {
		return newSQLiteDB()
	}
	p := &postgresDB{url: o.URL, isVirtual: o.Life > 0 || o.Years > 0}
	if err := p.start(ctx); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}
