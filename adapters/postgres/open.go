package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"embed"
	"errors"
	"fmt"
	"strconv"
	"strings"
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
	// Existing opens a database that has the schema, or returns ErrMissing. With the owner's URL it
	// applies pending migrations.
	Existing Mode = iota
	// Create is like Existing, but creates a missing schema.
	Create
	// ReadOnly opens a database with an up-to-date schema and never writes to it.
	ReadOnly
	// Migrate is like Create. On Citus it also distributes tables that were made without it, which
	// stops all work until their rows are copied.
	Migrate
)

// Config says which database to open and how. It needs either URL or DB.
type Config struct {
	// URL begins with postgres://, and names the owner or a member of the application role. See the
	// package comment.
	URL string
	// DB is a program's own pool for such a role, of lib/pq or pgx, which allows at least four connections. The store
	// takes up to Conns of them, and gives each back with the settings that it had. It does not close the pool. Only
	// with DB can a command write the program's rows in its transaction; see [Store.CommitWith].
	//
	// A URL is faster. Only with a URL does the store notice an unresponsive network, or a commit whose wait for
	// the synchronous standby somebody has cancelled.
	DB   *sql.DB
	Mode Mode
	// Virtual gives the database a virtual clock. Open fails with ErrNotVirtual if the database
	// already has districts on a real clock. A database keeps its virtual clock even if this is
	// false.
	Virtual bool
	// Conns is the size of the store's pool; 0 means 16, but at most half of what DB allows. The limit of a pgxpool
	// does not show in the DB that wraps it, so for a DB of pgx without a limit 0 means 2. DB must allow two more
	// connections than Conns. A call that gets none from it within five seconds fails with ErrUnavailable.
	Conns int
	// Unsafe accepts a server with unsafe settings, which [Store.Refused] then lists.
	Unsafe bool
	// Now is this machine's clock, which is compared with the server's; nil means time.Now.
	Now func() time.Time

	migrations sqlstore.Migrations

	primary *primary // set once the store has a connector, so that its views and migrations use the same host
}

func (c Config) withDefaults() Config {
	if c.Conns <= 0 {
		c.Conns = c.defaultConns()
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.migrations.FS == nil {
		c.migrations.FS = migrations
	}
	return c
}

// Connections are replaced before a firewall or load balancer drops them.
const (
	maxIdleTime = time.Minute
	maxLifetime = 15 * time.Minute
)

// Open opens a database. It returns
//
//   - ErrMissing if there is no database, or no schema and it may not create one;
//   - ErrForeign if the schema belongs to another program, and ErrNewer if to a newer motcua that
//     does not allow this one;
//   - ErrEdition, before anything is written, if it belongs to an incompatible release;
//   - ErrOlder if migrations are pending that the role or Mode does not allow;
//   - ErrUnavailable if the server cannot be reached, or the role lacks privileges; see [ErrNotGranted];
//   - a *SettingsError if the server's settings are unsafe.
//
// It returns when ctx ends, even if a connection attempt is still hanging in the background.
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

// prepareSchema checks the schema and migrates it if it may. It reports whether the URL is the
// owner's, and whether the schema is new.
func prepareSchema(ctx context.Context, c Config, db *sqlx.DB) (owner, created bool, err error) {
	var schema struct{ Owner, Begun, Used bool }
	err = db.GetContext(ctx, &schema, sqlSchema)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return true, true, createSchema(ctx, c, db)
	case err != nil:
		return false, false, explainDenial(ctx, db, err)
	case !schema.Begun && schema.Used:
		return false, false, store.ErrForeign
	case !schema.Begun && (!schema.Owner || c.Mode == ReadOnly):
		return false, false, fmt.Errorf("%w: it has no schema yet", store.ErrMissing)
	case !schema.Begun:
		return true, true, migrate(ctx, c)
	}
	upToDate, err := isUpToDate(ctx, c.migrations, db)
	switch {
	case err != nil || upToDate:
		return schema.Owner, false, err
	case !schema.Owner || c.Mode == ReadOnly:
		return false, false, store.ErrOlder
	}
	return true, false, migrate(ctx, c)
}

// createSchema creates the schema if the mode and the role allow it.
func createSchema(ctx context.Context, c Config, db *sqlx.DB) error {
	var allowed bool
	if err := db.GetContext(ctx, &allowed, sqlMayCreate); err != nil {
		return err
	}
	if c.Mode != Create && c.Mode != Migrate || !allowed {
		return fmt.Errorf("%w: it has no schema yet", store.ErrMissing)
	}
	return migrate(ctx, c)
}

func open(ctx context.Context, c Config) (_ *Store, err error) {
	conn, err := c.connector(readTimeout)
	if err != nil {
		return nil, err
	}
	c.primary = conn.primary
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
	owner, created, err := prepareSchema(ctx, c, db)
	if err != nil {
		return nil, err
	}
	distributed, err := prepareCitus(ctx, c, db, owner, created)
	if err != nil {
		return nil, err
	}
	conn.setup = fmt.Sprintf("set lock_timeout = %d; set statement_timeout = %d; set idle_in_transaction_session_timeout = %d; set jit = off",
		lockTimeout.Milliseconds(), statementTimeout.Milliseconds(), statementTimeout.Milliseconds())
	if owner {
		conn.setup = sqlRole + "; " + conn.setup
	}
	conn.prepares = !distributed // Citus plans each call anew, and keeps memory for a generic plan
	s := &Store{config: c, connector: conn, db: db, idle: c.Conns, readOnly: c.Mode == ReadOnly, distributed: distributed, apart: distributed, wall: c.Now}
	s.shares.pool = c.Conns
	s.Reader = sqlstore.NewReader(sqlstore.Dialect{
		Get: s.get, Select: s.all, Instant: sortableInstant, IDs: idArray, MoveSweeps: s.moveSweeps, Summaries: summariesStatement,
		CasesByNumberEnd: sqlCasesByNumberEnd, SearchSummaries: sqlSearchSummaries, AwaitingAnswer: sqlAwaitingAnswer, Count: sqlCount,
		SomeDistricts: sqlSomeDistricts, SomeCursors: sqlSomeCursors, CaseIDs: caseArray,
	})
	if err := s.start(ctx, c, conn); err != nil {
		return nil, explainDenial(ctx, db, err)
	}
	c.warnOfSearchPath(ctx)
	return s, nil
}

// ErrNotGranted means that the application role itself may not use the schema: its first migration
// has not finished, or it was restored from a dump without privileges.
var ErrNotGranted = errors.New("the schema grants nothing to motcua_app")

// explainDenial adds ErrNotGranted to a lack of privileges that membership of the application role
// would not cure, because the role is a member. It returns any other error as it is.
func explainDenial(ctx context.Context, db *sqlx.DB, denial error) error {
	if !hasState(denial, "42501") {
		return denial
	}
	t, err := db.BeginTx(ctx, nil)
	if err != nil {
		return denial
	}
	defer func() { _ = t.Rollback() }() // undoes the switch of role
	if _, err := t.ExecContext(ctx, sqlRole); err != nil {
		return denial
	}
	return fmt.Errorf("%w: %w", ErrNotGranted, denial)
}

// checkServer rejects a server with unsafe settings. It runs on every new connection, because the
// server may have been restarted with other settings.
func (c Config) checkServer(ctx context.Context, conn driver.QueryerContext) error {
	if c.Unsafe {
		return nil
	}
	f, err := readFacts(ctx, conn, sqlFacts)
	if err != nil {
		return err
	}
	if refused, _ := f.evaluate(c.Now()); len(refused) > 0 {
		return &SettingsError{Settings: refused}
	}
	return nil
}

// start checks the server, the role and the clock. It sets up and reuses the connection that
// prepareSchema left in the pool, because a second one would double the cost of a short command.
func (s *Store) start(ctx context.Context, c Config, conn *connector) error {
	first, err := s.db.Conn(ctx)
	if err != nil {
		return err
	}
	var f facts
	err = first.Raw(func(raw any) error {
		if err := conn.initialise(ctx, raw.(driver.Conn)); err != nil {
			return err
		}
		f, err = readFacts(ctx, raw.(driver.QueryerContext), sqlFacts)
		return err
	})
	_ = first.Close()
	if err != nil {
		return err
	}
	conn.check = func(ctx context.Context, conn driver.QueryerContext) error {
		if err := c.checkServer(ctx, conn); err != nil {
			return err
		}
		return s.admitConnection(ctx, conn)
	}
	refused, warned := f.evaluate(c.Now())
	if f["citus"] == "true" && !s.distributed {
		warned = append(warned, notDistributed)
	}
	if len(refused) == 0 || c.Unsafe {
		ofWorkers, err := s.checkWorkers(ctx)
		if err != nil {
			return err
		}
		refused = append(refused, ofWorkers.refused...)
		warned = append(warned, ofWorkers.warned...)
	}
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

// versionTable is where goose records applied migrations.
const versionTable = "motcua.goose_db_version"

// editionOf returns the schema edition that the first migration has put in the schema's comment, or 0.
func editionOf(comment string) int64 {
	edition, _ := strconv.ParseInt(strings.TrimPrefix(comment, "motcua, edition "), 10, 64)
	return edition
}

// isUpToDate reports whether all migrations are applied. It returns ErrNewer if later ones no longer
// allow this program, and ErrEdition if the database has different ones.
func isUpToDate(ctx context.Context, steps sqlstore.Migrations, db *sqlx.DB) (bool, error) {
	var done struct {
		Steps   int64
		Comment string
	}
	if err := db.GetContext(ctx, &done, sqlVersion); err != nil {
		return false, err
	}
	if done.Steps > 0 {
		if err := sqlstore.CheckEdition(editionOf(done.Comment)); err != nil {
			return false, err
		}
	}
	return steps.IsComplete(ctx, done.Steps, db.GetContext)
}

// migrate applies the pending migrations. A lock lets only one node do so at a time.
func migrate(ctx context.Context, c Config) error {
	conn, err := c.connector(migrationTimeout) // a migration may send nothing for long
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
	err = c.migrations.Apply(ctx, goose.DialectPostgres, db, goose.WithTableName(versionTable), goose.WithSessionLocker(locker))
	if hasState(err, "42501") {
		return fmt.Errorf("%w; if your role may not create roles, "+
			"ask an administrator to run: create role motcua_app nologin; grant motcua_app to your_role", err)
	}
	return err
}

// newSchema creates the empty schema. If several nodes do so at once, some hit a unique index of
// the system catalogue, and find the schema on the second attempt.
func newSchema(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, sqlNewSchema)
	if isDuplicate(err) {
		_, err = db.ExecContext(ctx, sqlNewSchema)
	}
	return err
}
