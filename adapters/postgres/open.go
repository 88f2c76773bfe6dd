package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"embed"
	"errors"
	"fmt"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Mode says what Open may do to the database.
type Mode uint8

const (
	// Existing opens a database that must hold a schema; without one it is
	// ErrMissing. An owner brings it up to date.
	Existing Mode = iota
	// Create makes the schema first if it is missing.
	Create
	// ReadOnly opens a database that must hold a schema, up to date, for an audit:
	// nothing is written.
	ReadOnly
)

// Config says which database to open and how. The zero values but URL are fit
// for use.
type Config struct {
	// URL begins with postgres://. An owner's migrates, then works as the
	// application role; another must be of a member of that role, and finds
	// the schema up to date. sslmode is verify-full unless it says otherwise
	// (disable on this machine). Through a pooler in transaction mode it must
	// not be the owner's.
	URL  string
	Mode Mode
	// Virtual gives the database a virtual clock, which must have one already
	// or no district yet; else Open fails with ErrNotVirtual. A database that
	// has one keeps it, whatever this says.
	Virtual bool
	// Conns is the most connections at a time; 0 means 16.
	Conns int
	// Unsafe opens a server whose settings are refused; Refused then names them.
	Unsafe bool
	// Now is the wall clock of commit instants, compared with the server's;
	// nil means time.Now.
	Now func() time.Time

	steps sqlstore.Migrations
}

func (c Config) withDefaults() Config {
	if c.Conns <= 0 {
		c.Conns = 16
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.steps.FS == nil {
		c.steps.FS = migrations
	}
	return c
}

// Connections are replaced before a network or a balancer forgets them.
const (
	maxIdleTime = time.Minute
	maxLifetime = 15 * time.Minute
)

// Open opens a database. ErrMissing: there is no database, or no schema and
// Mode may not make one. ErrForeign: its schema is another program's; ErrNewer: a newer
// motcua's; ErrOlder: an older one's, and neither this role nor Mode may bring it up to
// date. ErrUnavailable: it cannot be reached. A *SettingsError: the server's
// settings are refused.
//
// It returns when ctx ends, though a network that swallows packets may keep
// what it began for a while.
func Open(ctx context.Context, c Config) (*Store, error) {
	type opened struct {
		s   *Store
		err error
	}
	done := make(chan opened, 1)
	go func() {
		s, err := open(ctx, c.withDefaults())
		done <- opened{s, err}
	}()
	var o opened
	select {
	case o = <-done:
	case <-ctx.Done():
		go func() {
			if o := <-done; o.s != nil {
				_ = o.s.Close()
			}
		}()
		o.err = ctx.Err()
	}
	if o.err != nil {
		return nil, fmt.Errorf("open the database: %w", translate(o.err))
	}
	return o.s, nil
}

// prepare brings the schema up to date if the URL is its owner's, and reports
// whether it is.
func prepare(ctx context.Context, c Config, db *sqlx.DB) (owner bool, err error) {
	var there struct{ Owner, Begun, Used bool }
	err = db.GetContext(ctx, &there, sqlSchema)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return true, create(ctx, c, db)
	case err != nil:
		return false, err
	case !there.Begun && there.Used:
		return false, store.ErrForeign
	case !there.Begun && (!there.Owner || c.Mode == ReadOnly):
		return false, fmt.Errorf("%w: it holds no schema yet", store.ErrMissing)
	case !there.Begun:
		return true, migrate(ctx, c)
	}
	whole, err := upToDate(ctx, c.steps, db)
	switch {
	case err != nil || whole:
		return there.Owner, err
	case !there.Owner || c.Mode == ReadOnly:
		return false, store.ErrOlder
	}
	return true, migrate(ctx, c)
}

// create makes the schema and what stands in it.
func create(ctx context.Context, c Config, db *sqlx.DB) error {
	var may bool
	if err := db.GetContext(ctx, &may, sqlMayCreate); err != nil {
		return err
	}
	if c.Mode != Create || !may {
		return fmt.Errorf("%w: it holds no schema yet", store.ErrMissing)
	}
	return migrate(ctx, c)
}

func open(ctx context.Context, c Config) (_ *Store, err error) {
	conn, err := newConnector(c.URL, readBound, "")
	if err != nil {
		return nil, err
	}
	db := sqlx.NewDb(sql.OpenDB(conn), "postgres")
	db.SetMaxOpenConns(c.Conns)
	db.SetMaxIdleConns(c.Conns)
	db.SetConnMaxIdleTime(maxIdleTime)
	db.SetConnMaxLifetime(maxLifetime)
	defer func() {
		if err != nil {
			_ = db.Close()
		}
	}()
	owner, err := prepare(ctx, c, db)
	if err != nil {
		return nil, err
	}
	conn.setup = fmt.Sprintf("set lock_timeout = %d; set statement_timeout = %d; set idle_in_transaction_session_timeout = %d; set jit = off",
		lockTimeout.Milliseconds(), statementTimeout.Milliseconds(), statementTimeout.Milliseconds())
	if owner {
		conn.setup = sqlRole + "; " + conn.setup
	}
	s := &Store{db: db, idle: c.Conns, readOnly: c.Mode == ReadOnly, wall: c.Now}
	s.Reader = sqlstore.NewReader(sqlstore.Dialect{
		Get: s.get, Select: s.all, Instant: instantOf, MoveSweeps: s.moveSweeps, Summaries: summariesStatement,
		CasesByNumberEnd: sqlEnding, SearchSummaries: sqlSought, AwaitingAnswer: sqlAsked, Count: sqlCount,
	})
	if err := s.start(ctx, c, conn); err != nil {
		return nil, err
	}
	return s, nil
}

// check refuses a server that is not fit, whenever a connection is opened: it
// may have been started again with other settings.
func (c Config) check(ctx context.Context, conn driver.QueryerContext) error {
	if c.Unsafe {
		return nil
	}
	f, err := look(ctx, conn)
	if err != nil {
		return err
	}
	if refused, _ := f.judge(c.Now()); len(refused) > 0 {
		return &SettingsError{Settings: refused}
	}
	return nil
}

// start looks at the server, the role and the clock. The connection that prepare left in
// the pool becomes like all that follow it: another would double what a short command costs.
func (s *Store) start(ctx context.Context, c Config, conn *connector) error {
	first, err := s.db.Conn(ctx)
	if err != nil {
		return err
	}
	var f facts
	err = first.Raw(func(raw any) error {
		if err := conn.prepare(ctx, raw.(driver.Conn)); err != nil {
			return err
		}
		f, err = look(ctx, raw.(driver.QueryerContext))
		return err
	})
	_ = first.Close()
	if err != nil {
		return err
	}
	conn.check = c.check
	refused, warned := f.judge(c.Now())
	if len(refused) > 0 && !c.Unsafe {
		return &SettingsError{Settings: refused}
	}
	s.refused, s.warned = refused, warned
	if c.Virtual && !s.readOnly {
		if err := s.makeVirtual(ctx); err != nil {
			return err
		}
	}
	_, s.virtual, err = s.Clock(ctx)
	return err
}

//go:embed migration/*.sql
var migrations embed.FS

// versionTable is where the steps already done are noted.
const versionTable = "motcua.goose_db_version"

// edition is what the first migration writes down: it changes when steps already
// done change, which is over with the first release.
const edition = "motcua, edition 11"

// upToDate reports whether every step is done. ErrNewer: more are done than this program
// knows. ErrForeign: others.
func upToDate(ctx context.Context, steps sqlstore.Migrations, db *sqlx.DB) (bool, error) {
	var done struct {
		Steps   int64
		Edition string
	}
	if err := db.GetContext(ctx, &done, sqlVersion); err != nil {
		return false, err
	}
	if done.Steps > 0 && done.Edition != edition {
		return false, fmt.Errorf("%w (schema %q, this is %q)", store.ErrEdition, done.Edition, edition)
	}
	return steps.IsComplete(done.Steps)
}

// migrate does the steps that are left. Only one node does so at a time.
func migrate(ctx context.Context, c Config) error {
	conn, err := newConnector(c.URL, migrationBound, "") // a migration may be long without a word
	if err != nil {
		return err
	}
	db := sql.OpenDB(conn)
	defer db.Close()
	locker, err := lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 300)) // once a second, for five minutes
	if err != nil {
		return err
	}
	if err := newSchema(ctx, db); err != nil {
		return err
	}
	return c.steps.Apply(ctx, goose.DialectPostgres, db, goose.WithTableName(versionTable), goose.WithSessionLocker(locker))
}

// newSchema makes the schema. Of several nodes that do so at once some fail
// on the catalogue's own index, and find it there.
func newSchema(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, sqlNewSchema)
	if isDuplicate(err) {
		_, err = db.ExecContext(ctx, sqlNewSchema)
	}
	return err
}

// Now implements [store.Clock]. A real clock is this machine's, which Open
// and every new connection compare with the server's: it costs no round trip.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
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
	there, err := call[bool](ctx, s, sqlAdvance, instantOf(to)) // the zero time moves nothing
	if err == nil && !there {
		err = store.ErrNotVirtual
	}
	return err
}

// WallTime implements [store.WallClock].
func (s *Store) WallTime(ctx context.Context) (time.Time, error) {
	var server time.Time
	err := s.get(ctx, &server, sqlWall)
	return server.UTC(), err
}

// makeVirtual gives a database that has no district yet a virtual clock.
func (s *Store) makeVirtual(ctx context.Context) error {
	made, err := call[bool](ctx, s, sqlVirtual)
	if err == nil && !made {
		err = fmt.Errorf("%w: it has districts already, whose time is real", store.ErrNotVirtual)
	}
	return err
}

// wallNow is the wall clock, cut to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }
