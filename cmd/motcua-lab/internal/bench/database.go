package bench

import (
	"context"
	"database/sql"
	"errors"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// database is a SQLite or PostgreSQL database on which the benchmarks run.
type database interface {
	name() string
	version(ctx context.Context) (string, error)
	// open opens a store with new connections. The store counts its commits, for use by measure.
	open(ctx context.Context) (store.Store, error)
	// openWithProgram is like open, but also returns a connection pool, such as an application would use for its own
	// tables.
	openWithProgram(ctx context.Context) (store.Store, *sql.DB, error)
	// newCeiling returns a baseline benchmark (a ceiling), which writes transitions with plain SQL instead of the
	// engine. It works on copies of the given districts' cases.
	newCeiling(ctx context.Context, districts []string) (*ceiling, error)
	// measure calls run, and fills in the returned sample's costs, such as commits and CPU time.
	measure(ctx context.Context, run func() (sample, error)) (sample, error)
	// vacuum updates PostgreSQL's statistics and visibility map, as autovacuum eventually would. It does nothing on
	// SQLite.
	vacuum(ctx context.Context) error
	// address returns the path or URL to pass to motcua's --db flag.
	address() string
	// holdSnapshot keeps a read transaction open until release is called, as a slow report would. On SQLite it does
	// nothing, and release is nil.
	holdSnapshot(ctx context.Context) (release func(), err error)
	close()
}

// ErrInUse is returned by [Run] if the database at Options.URL already has districts.
var ErrInUse = errors.New("the database already contains data")

// ErrNoPostgres is returned by [Run] if it needs to start a PostgreSQL server, but PostgreSQL is not installed.
var ErrNoPostgres = pgtest.ErrMissing

func openDatabase(ctx context.Context, name string, o Options) (database, error) {
	if name == "sqlite" {
		return newSQLiteDB()
	}
	p := &postgresDB{url: o.URL, isVirtual: o.Life > 0}
	if err := p.start(ctx); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}
