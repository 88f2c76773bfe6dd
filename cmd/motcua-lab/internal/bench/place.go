package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/store"
)

// database is a database that is measured.
type database interface {
	name() string
	version(ctx context.Context) (string, error)
	// open connects anew.
	open(ctx context.Context) (store.Store, error)
	// newCeiling makes what the database itself allows, over these districts.
	newCeiling(ctx context.Context, districts []string) (*limit, error)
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

// limit is a ceiling ready to run.
type limit struct {
	run   func(ctx context.Context, callers int, warm, measured time.Duration) (sample, error)
	close func()
}

// errInUse refuses a database that holds districts.
var errInUse = errors.New("it holds data already")

// InUse reports whether a measurement was refused because its database holds
// data.
func InUse(err error) bool { return errors.Is(err, errInUse) }

// Missing reports whether PostgreSQL was to be started and is not installed.
func Missing(err error) bool { return errors.Is(err, pgtest.ErrMissing) }

func openDatabase(ctx context.Context, name string, o Options) (database, error) {
	if name == "sqlite" {
		dir, err := os.MkdirTemp("", "motcua-bench-")
		p := &sqliteDB{dir: dir}
		p.wal.path = p.path()
		return p, err
	}
	p := &postgresDB{url: o.URL}
	if p.url == "" {
		c, err := pgtest.NewCluster("shared_buffers = 1GB", "max_wal_size = 4GB", "checkpoint_timeout = 1h")
		if err != nil {
			return nil, err
		}
		p.cluster, p.url = c, c.Address("postgres")
	}
	s, err := p.open(ctx)
	if err == nil {
		var there []store.District
		if there, err = s.Districts(ctx); err == nil && len(there) > 0 {
			err = errInUse
		}
		_ = s.Close()
	}
	if err == nil {
		p.meter, err = openMeter(ctx, p.url)
	}
	if err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

// postgresDB is a PostgreSQL database.
type postgresDB struct {
	url     string
	cluster *pgtest.Cluster // nil: it is not ours
	meter   *pgMeter
	counter writeCounter
}

func (p *postgresDB) name() string { return "postgres" }

func (p *postgresDB) version(ctx context.Context) (string, error) { return p.meter.Version(ctx) }

func (p *postgresDB) open(ctx context.Context) (store.Store, error) {
	s, err := postgres.Open(ctx, postgres.Config{URL: p.url, Mode: postgres.Create})
	if err != nil {
		return nil, err
	}
	return newCountingStore(s, &p.counter, func() {}), nil
}

func (p *postgresDB) vacuum(ctx context.Context) error { return p.meter.Vacuum(ctx) }

func (p *postgresDB) address() string { return p.url }

func (p *postgresDB) copySummaries(ctx context.Context, from string, to []string) error {
	return p.meter.Spread(ctx, from, to)
}

func (p *postgresDB) holdSnapshot(ctx context.Context) (func(), error) { return p.meter.Hold(ctx) }

func (p *postgresDB) close() {
	if p.meter != nil {
		_ = p.meter.Close()
	}
	if p.cluster != nil {
		_ = p.cluster.Close()
	}
}

func (p *postgresDB) measure(ctx context.Context, run func() (sample, error)) (sample, error) {
	before, err := p.meter.Read(ctx)
	if err != nil {
		return sample{}, err
	}
	p.counter.reset()
	own := ownCPU()
	l, err := run()
	if err != nil {
		return l, err
	}
	own = ownCPU() - own
	l.commits, _ = p.counter.totals()
	after, err := p.meter.Read(ctx)
	d := after.Sub(before)
	l.rows, l.wal, l.cpu = d.Rows, d.WAL, d.CPU+own
	return l, err
}

func (p *postgresDB) newCeiling(ctx context.Context, districts []string) (*limit, error) {
	c, err := p.meter.newCeiling(ctx, strings.Join(districts, ","), ceilingCallers)
	if err != nil {
		return nil, err
	}
	free := newFree(c.Cases())
	var callers []*pgCaller
	return &limit{
		run: func(ctx context.Context, n int, warm, measured time.Duration) (sample, error) {
			if rows, entry, ok := p.counter.typicalMove(); ok {
				c.Like(rows, entry)
			}
			callers = callers[:0]
			for range n {
				k, err := c.connect(ctx)
				if err != nil {
					return sample{}, err
				}
				defer k.Disconnect()
				callers = append(callers, k)
			}
			return runLoad(ctx, n, warm, measured, func(w int) error {
				err := free.with(func(i int) error { return callers[w].Move(ctx, i) })
				p.counter.commit(nil, 2)
				return err
			})
		},
		close: func() { _ = c.Close() },
	}, nil
}

// sqliteDB is a SQLite database.
type sqliteDB struct {
	dir     string
	counter writeCounter
	wal     walCounter
}

func (p *sqliteDB) name() string { return "sqlite" }

func (p *sqliteDB) path() string { return filepath.Join(p.dir, "bench.db") }

func (p *sqliteDB) version(context.Context) (string, error) { return "(modernc.org/sqlite)", nil }

func (p *sqliteDB) open(ctx context.Context) (store.Store, error) {
	s, err := sqlite.Open(ctx, sqlite.Config{Path: p.path(), Mode: sqlite.Create})
	if err != nil {
		return nil, err
	}
	return newCountingStore(s, &p.counter, p.wal.poll), nil
}

func (p *sqliteDB) vacuum(context.Context) error { return nil }

func (p *sqliteDB) address() string { return p.path() }

func (p *sqliteDB) copySummaries(ctx context.Context, from string, to []string) error {
	return spreadSQLite(ctx, p.path(), from, to)
}

func (p *sqliteDB) holdSnapshot(context.Context) (func(), error) { return nil, nil }

func (p *sqliteDB) close() {
	p.wal.close()
	_ = os.RemoveAll(p.dir)
}

func (p *sqliteDB) measure(_ context.Context, run func() (sample, error)) (sample, error) {
	p.counter.reset()
	p.wal.reset()
	own := ownCPU()
	l, err := run()
	l.cpu = ownCPU() - own
	l.commits, l.rows = p.counter.totals()
	l.wal = p.wal.total()
	return l, err
}

func (p *sqliteDB) newCeiling(ctx context.Context, districts []string) (*limit, error) {
	c, err := openSQLiteCeiling(ctx, p.path(), districts)
	if err != nil {
		return nil, err
	}
	free := newFree(c.Cases())
	return &limit{
		run: func(ctx context.Context, n int, warm, measured time.Duration) (sample, error) {
			if rows, entry, ok := p.counter.typicalMove(); ok {
				c.Like(rows, entry)
			}
			return runLoad(ctx, n, warm, measured, func(int) error {
				err := free.with(func(i int) error { return c.Move(ctx, i) })
				p.wal.poll()
				p.counter.commit(nil, 2)
				return err
			})
		},
		close: func() { _ = c.Close() },
	}, nil
}

// free gives out cases that nobody is moving.
type free struct{ taken []sync.Mutex }

func newFree(n int) *free { return &free{taken: make([]sync.Mutex, n)} }

func (f *free) with(do func(i int) error) error {
	i := rand.IntN(len(f.taken))
	for !f.taken[i].TryLock() {
		i = rand.IntN(len(f.taken))
	}
	defer f.taken[i].Unlock()
	if err := do(i); err != nil {
		return fmt.Errorf("the ceiling: %w", err)
	}
	return nil
}
