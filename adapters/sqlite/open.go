package sqlite

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/pressly/goose/v3"
	"modernc.org/sqlite"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Mode says what Open may do to the file.
type Mode uint8

const (
	// Existing opens a database that must be there; a missing one is
	// ErrMissing and nothing is created. A half-done migration is finished.
	Existing Mode = iota
	// Create opens a database and makes it first if it is missing.
	Create
	// ReadOnly opens a database that must be there to ask it: no byte of the file
	// changes, and nothing is left beside it, also in a folder where nobody may
	// write. One whose migration was interrupted holds nothing yet: ErrMissing. One of an
	// older motcua must be opened to write first: ErrOlder.
	ReadOnly
)

// Config says which file to open and how. The zero values but Path are fit
// for use.
type Config struct {
	// Path is the file. It is never a URI and never ":memory:".
	Path string
	Mode Mode
	// Virtual gives the database a virtual clock, which must have one already
	// or no district yet; else Open fails with ErrNotVirtual. A database that
	// has one keeps it, whatever this says.
	Virtual bool
	// Busy is how long a write waits for another process; 0 means 5 s. Then
	// it fails with ErrUnavailable.
	Busy time.Duration
	// Now is the wall clock of leases and commit instants; nil means time.Now.
	Now func() time.Time

	reading string // mode of the connections that read, see [Config.traceless]
	draft   bool   // the file is nobody's yet, see [Write]: a crash may spoil it
	steps   sqlstore.Migrations
}

func (c Config) withDefaults() Config {
	if c.Busy <= 0 {
		c.Busy = 5 * time.Second
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.steps.FS == nil {
		c.steps.FS = migrations
	}
	c.reading = "ro"
	return c
}

// What the first migration sets: applicationID is "mtcu"; edition changes when
// steps already done change, which is over with the first release.
const (
	applicationID = 0x6d746375
	edition       = 11
)

// readConns is the size of the pool of reading connections.
const readConns = 4

// Open opens a database file. ErrMissing: there is none and Mode may not make
// one. ErrForeign: it is another program's; ErrNewer: a newer motcua's. ErrCorrupt:
// it is no database, or damaged. ErrUnavailable: it cannot be opened.
func Open(ctx context.Context, c Config) (*Store, error) {
	c = c.withDefaults()
	s, err := open(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", c.Path, translate(err))
	}
	return s, nil
}

func open(ctx context.Context, c Config) (*Store, error) {
	var copied string
	if c.Mode == ReadOnly {
		var err error
		if copied, err = c.traceless(); err != nil {
			return nil, err
		}
	}
	whole, err := probe(ctx, c)
	if err == nil && !whole && c.Mode == ReadOnly {
		err = fmt.Errorf("%w: it was begun and holds no tables yet", store.ErrMissing)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(copied))
	}
	s := &Store{path: c.Path, copied: copied, wall: c.Now, token: make(chan struct{}, 1), prepared: map[statementKey]*sqlx.Stmt{}}
	s.Reader = sqlstore.NewReader(sqlstore.Dialect{
		Get: s.get, Select: s.all, Instant: instantOf, MoveSweeps: s.moveSweeps, Summaries: summariesStatement,
		CasesByNumberEnd: sqlEnding, SearchSummaries: sqlSought, AwaitingAnswer: sqlAsked, Count: sqlCount,
	})
	if c.Mode != ReadOnly {
		if s.writer, err = connect(ctx, c, false); err != nil {
			return nil, err
		}
		s.writer.SetMaxOpenConns(1)
	}
	if err := s.prepare(ctx, c, whole); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// prepare brings the schema up to date and opens the readers.
func (s *Store) prepare(ctx context.Context, c Config, whole bool) (err error) {
	if !whole {
		if err := migrate(ctx, c.steps, s.writer.DB); err != nil {
			return err
		}
	}
	if c.Mode != ReadOnly {
		if s.conn, err = s.writer.Connx(ctx); err != nil {
			return err
		}
	}
	if c.Virtual && c.Mode != ReadOnly {
		if err := s.makeVirtual(ctx); err != nil {
			return err
		}
	}
	if s.readers, err = connect(ctx, c, true); err != nil {
		return err
	}
	s.readers.SetMaxOpenConns(readConns)
	s.readers.SetMaxIdleConns(readConns)
	if _, s.virtual, err = s.Clock(ctx); err != nil {
		return err
	}
	s.copy, err = s.CopyInfo(ctx)
	return err
}

// probe looks at the file before anything is done to it, and reports whether
// its schema is this program's, up to date.
func probe(ctx context.Context, c Config) (whole bool, err error) {
	info, err := os.Stat(c.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && c.Mode == Create:
		return false, nil
	case errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("%w: %w", store.ErrMissing, err)
	case err != nil:
		return false, fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	case info.IsDir():
		return false, fmt.Errorf("%w: %w", store.ErrUnavailable, syscall.EISDIR)
	case info.Size() == 0: // interrupted before the first page was written
		return false, nil
	}
	db, err := connect(ctx, c, true)
	if err != nil {
		return false, err
	}
	defer db.Close()
	var id, made int64
	var tables []string
	if err := db.GetContext(ctx, &id, "pragma application_id"); err != nil {
		return false, err
	}
	if err := db.GetContext(ctx, &made, "pragma user_version"); err != nil {
		return false, err
	}
	if err := db.SelectContext(ctx, &tables, sqlTables); err != nil {
		return false, err
	}
	if id != applicationID && (id != 0 || !begun(tables)) {
		return false, store.ErrForeign
	}
	if id == applicationID && made != edition {
		return false, fmt.Errorf("%w (edition %d of the schema, this is %d)", store.ErrEdition, made, edition)
	}
	if !slices.Contains(tables, versionTable) {
		return false, nil
	}
	var steps int64
	if err := db.GetContext(ctx, &steps, sqlVersion); err != nil {
		return false, err
	}
	if whole, err = c.steps.IsComplete(steps); err == nil && !whole && steps > 0 && c.Mode == ReadOnly {
		err = store.ErrOlder
	}
	if err != nil || !whole || c.Mode == ReadOnly {
		return whole, err
	}
	is, err := copyIn(ctx, db)
	if err == nil && is.ForAudit {
		err = ErrForAudit
	}
	return whole, err
}

// begun reports whether these are the tables of a migration that was
// interrupted before its first step was done.
func begun(tables []string) bool {
	for _, t := range tables {
		if t != versionTable && t != "sqlite_sequence" {
			return false
		}
	}
	return true
}

// connect opens a pool over the file. Pragmas stand in the name, so that each
// new connection has them. Only Create lets SQLite make a file.
func connect(ctx context.Context, c Config, reading bool) (*sqlx.DB, error) {
	q := url.Values{}
	q.Add("_pragma", fmt.Sprintf("busy_timeout(%d)", c.Busy.Milliseconds()))
	q.Add("_pragma", "foreign_keys(1)")
	switch {
	case reading:
		q.Set("mode", c.reading)
		if c.reading == immutable {
			q.Set("mode", "ro")
			q.Set("immutable", "1")
		}
		q.Add("_pragma", "query_only(1)")
	case c.Mode == Create:
		q.Set("mode", "rwc")
	default:
		q.Set("mode", "rw")
	}
	if !reading {
		q.Set("_txlock", "immediate")
		if c.draft {
			q.Add("_pragma", "journal_mode(MEMORY)")
			q.Add("_pragma", "synchronous(OFF)")
		} else {
			q.Add("_pragma", "journal_mode(WAL)")
			q.Add("_pragma", "synchronous(FULL)")
		}
		q.Add("_pragma", "secure_delete(ON)") // what is erased leaves the file
	}
	name := url.URL{Path: c.Path}
	db, err := sqlx.Open("sqlite", "file:"+name.EscapedPath()+"?"+q.Encode())
	if err != nil {
		return nil, err
	}
	if err := ping(ctx, db, c.Busy); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// ping opens the first connection. It retries while the file is locked, because SQLite ignores the
// busy timeout when it switches a new file to WAL mode.
func ping(ctx context.Context, db *sqlx.DB, timeout time.Duration) error {
	for deadline := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) {
		err := db.PingContext(ctx)
		if e, ok := errors.AsType[*sqlite.Error](err); !ok || e.Code()&0xff != lib.SQLITE_BUSY || time.Now().After(deadline) {
			return err
		}
	}
}

//go:embed migration/*.sql
var migrations embed.FS

// versionTable is where the steps already done are noted.
const versionTable = "goose_db_version"

// migrate does the steps that are left. Another process may be doing the same: who comes
// second looks again.
func migrate(ctx context.Context, steps sqlstore.Migrations, db *sql.DB) (err error) {
	const attempts = 5
	for range attempts {
		if err = steps.Apply(ctx, goose.DialectSQLite3, db); err == nil || ctx.Err() != nil {
			break
		}
	}
	return err
}

// Now implements [store.Clock]. Time stands still in a copy that is only read.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
	if s.conn == nil && !s.copy.At.IsZero() {
		return s.copy.At, true, s.open(ctx)
	}
	if !s.virtual {
		if err := s.open(ctx); err != nil {
			return time.Time{}, false, err
		}
		return s.wallNow(), false, nil
	}
	return s.Clock(ctx)
}

// Advance implements [store.Clock].
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	return s.write(ctx, func(t *tx) error {
		if !s.virtual {
			return store.ErrNotVirtual
		}
		return t.lift(to)
	})
}

// lift moves a virtual clock forward to an instant, if there is one and it
// has not come so far.
func (t *tx) lift(to time.Time) error {
	if !t.s.virtual || to.IsZero() {
		return nil
	}
	_, err := t.exec(sqlLiftClock, to.UnixMicro())
	return err
}

// open says whether the store can still be used.
func (s *Store) open(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return translate(ctx.Err())
}

// makeVirtual gives a database that has no district yet a virtual clock.
func (s *Store) makeVirtual(ctx context.Context) error {
	return s.write(ctx, func(t *tx) error {
		var now sql.NullInt64
		if found, err := t.get(&now, sqlstore.SQLClock); found || err != nil {
			return err
		}
		var d districtRow
		if found, err := t.get(&d, sqlstore.SQLDistricts); err != nil {
			return err
		} else if found {
			return fmt.Errorf("%w: it has districts already, whose time is real", store.ErrNotVirtual)
		}
		_, err := t.exec(sqlNewClock)
		return err
	})
}
