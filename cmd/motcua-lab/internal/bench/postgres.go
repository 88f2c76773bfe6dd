package bench

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	_ "github.com/lib/pq" // registers the "postgres" driver

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// postgresDB implements the database interface for PostgreSQL. It connects as the database's owner.
type postgresDB struct {
	url     string
	cluster *pgtest.Cluster // the temporary server, or nil if the user supplied a URL
	admin   *sql.DB         // for statistics and maintenance
	counter writeCounter
	// isVirtual makes the store use a simulated clock instead of the real one.
	isVirtual bool
}

// start prepares the database for a benchmark, and opens p.admin. If p.url is "", it first starts a temporary
// PostgreSQL server. It returns ErrInUse if the database already has districts.
func (p *postgresDB) start(ctx context.Context) (err error) {
	if p.url == "" {
		// The last two settings make WAL checkpoints rare, because a checkpoint would slow whichever measurement was
		// running.
		p.cluster, err = pgtest.NewCluster("shared_buffers = 1GB", "max_wal_size = 4GB", "checkpoint_timeout = 1h")
		if err != nil {
			return err
		}
		p.url = p.cluster.Address("postgres")
	}

	st, err := p.open(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	districts, err := st.Districts(ctx)
	if err != nil {
		return err
	}
	// The benchmark leaves its made-up districts and cases behind, so it must not run in a database that is in use.
	if len(districts) > 0 {
		return ErrInUse
	}

	if p.admin, err = p.connect(); err != nil {
		return err
	}
	p.admin.SetMaxOpenConns(2) // only an upper bound; the benchmark uses one of these connections at a time
	return p.admin.PingContext(ctx)
}

// connect returns a plain connection pool for the database, which bypasses the store. Each of the parameters is
// appended to the URL, and must have the form "&name=value". Unless the URL or PGSSLMODE sets sslmode, TLS is used if
// the server offers it.
func (p *postgresDB) connect(parameters ...string) (*sql.DB, error) {
	address := p.url + "?binary_parameters=yes"
	if strings.Contains(p.url, "?") {
		address = p.url + "&binary_parameters=yes"
	}
	// There is no need to insist on TLS here. The store has already connected to the same URL, and it would have
	// rejected a remote server without TLS.
	if !strings.Contains(address, "sslmode=") && os.Getenv("PGSSLMODE") == "" {
		address += "&sslmode=prefer"
	}
	return sql.Open("postgres", address+strings.Join(parameters, ""))
}

func (p *postgresDB) close() {
	if p.admin != nil {
		_ = p.admin.Close()
	}
	if p.cluster != nil {
		_ = p.cluster.Close()
	}
}

func (p *postgresDB) name() string    { return "postgres" }
func (p *postgresDB) address() string { return p.url }

func (p *postgresDB) version(ctx context.Context) (version string, err error) {
	err = p.admin.QueryRowContext(ctx, `select split_part(current_setting('server_version'), ' ', 1)`).Scan(&version)
	return version, err
}

func (p *postgresDB) open(ctx context.Context) (store.Store, error) {
	s, err := postgres.Open(ctx, postgres.Config{URL: p.url, Mode: postgres.Create, Virtual: p.isVirtual})
	if err != nil {
		return nil, err
	}
	return newCountingStore(s, &p.counter, func() {}), nil
}

func (p *postgresDB) openWithProgram(ctx context.Context) (store.Store, *sql.DB, error) {
	pool, err := p.connect("&search_path=public")
	if err != nil {
		return nil, nil, err
	}
	s, err := postgres.Open(ctx, postgres.Config{DB: pool})
	if err != nil {
		return nil, nil, errors.Join(err, pool.Close())
	}
	return newCountingStore(s, &p.counter, func() {}), pool, nil
}

// vacuum runs VACUUM ANALYZE. It deliberately forces no WAL checkpoint, because the next writes would then have to log
// a full image of each page that they touch.
func (p *postgresDB) vacuum(ctx context.Context) error {
	_, err := p.admin.ExecContext(ctx, `vacuum (analyze)`)
	return err
}

// holdSnapshot opens a repeatable-read transaction, as a slow report would, and keeps it open until release is called.
// It runs one query, because PostgreSQL takes the snapshot at a transaction's first query.
func (p *postgresDB) holdSnapshot(ctx context.Context) (release func(), err error) {
	t, err := p.admin.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return nil, err
	}
	var n int
	if err := t.QueryRowContext(ctx, `select count(1) from motcua.district`).Scan(&n); err != nil {
		_ = t.Rollback()
		return nil, err
	}
	return func() { _ = t.Rollback() }, nil
}

func (p *postgresDB) measure(ctx context.Context, run func() (sample, error)) (sample, error) {
	before, err := p.readCounters(ctx)
	if err != nil {
		return sample{}, err
	}
	s, err := run()
	if err != nil {
		return s, err
	}
	after, err := p.readCounters(ctx)
	s.costs = after.minus(before)
	return s, err
}

// readCounters returns the costs that the PostgreSQL server and this process have accumulated so far, such as rows
// written and CPU time. To measure some work, subtract two readings. The statements field actually counts transactions.
//
// An open session may not have reported its latest counts, so readCounters first waits up to about two seconds for
// other sessions to end.
func (p *postgresDB) readCounters(ctx context.Context) (c costs, err error) {
	// Limit the wait, because another program's session may never end.
	for range 100 {
		var others int
		err = p.admin.QueryRowContext(ctx, `select count(1) from pg_stat_activity
			where datname = current_database() and pid <> pg_backend_pid() and backend_type = 'client backend'`).Scan(&others)
		if err != nil {
			return c, err
		}
		if others == 0 {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}

	var pid int
	row := p.admin.QueryRowContext(ctx, `select
		(select coalesce(sum(n_tup_ins + n_tup_upd), 0)::bigint from pg_stat_user_tables where schemaname in ('motcua', 'motcua_ceiling')),
		(select xact_commit + xact_rollback from pg_stat_database where datname = current_database()),
		pg_stat_get_tuples_updated('motcua.cases'::regclass), pg_stat_get_tuples_hot_updated('motcua.cases'::regclass),
		pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '0/0')::bigint, pg_backend_pid()`)
	err = row.Scan(&c.rows, &c.statements, &c.updates, &c.hotUpdates, &c.wal, &pid)

	c.commits, _ = p.counter.totals() // the rows come from the server's statistics above
	c.cpu = serverCPU(pid) + ownCPU()
	return c, err
}

// pgCopies is a format string for SQL that copies the cases and journals of some districts into the schema
// motcua_ceiling. Its argument is a comma-separated list of district names, which must not contain commas or quotes.
const pgCopies = `
create schema if not exists motcua_ceiling;
drop table if exists motcua_ceiling.cases, motcua_ceiling.journal;
create table motcua_ceiling.cases (like motcua.cases including all);
create table motcua_ceiling.journal (like motcua.journal including all);
alter table motcua_ceiling.cases set (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);
insert into motcua_ceiling.cases select c.* from motcua.cases c join motcua.district d using (district_id) where d.name = any (string_to_array('%[1]s', ','));
insert into motcua_ceiling.journal select j.* from motcua.journal j join motcua.district d using (district_id) where d.name = any (string_to_array('%[1]s', ','));
analyze motcua_ceiling.cases; analyze motcua_ceiling.journal;`

const pgTransition = `with c as (
		update motcua_ceiling.cases set seq = $4, at = $5, outcome = $6, wake_at = $7
		where district_id = $1 and case_id = $2 and seq = $3 returning district_id, case_id)
	insert into motcua_ceiling.journal (district_id, case_id, seq, position, command_id, hash, bytes)
	select district_id, case_id, $4, $8, $9, $10, $11 from c`

// newCeiling returns a ceiling, which measures how fast PostgreSQL stores transitions without the engine. It copies the
// districts' cases and journals into the schema motcua_ceiling, and the ceiling writes only to those copies.
func (p *postgresDB) newCeiling(ctx context.Context, districts []string) (*ceiling, error) {
	if _, err := p.admin.ExecContext(ctx, fmt.Sprintf(pgCopies, strings.Join(districts, ","))); err != nil {
		return nil, err
	}

	db, err := p.connect()
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(ceilingCallers)

	c, err := loadCeiling(ctx, db, "motcua_ceiling.cases", &p.counter)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	c.connect = func(ctx context.Context) (ceilingWrite, func(), error) { return connectPostgres(ctx, db, c) }
	c.close = func() { _ = db.Close() } // the copies remain until the next call replaces them
	return c, nil
}

// connectPostgres sets up one concurrent writer for the baseline benchmark, which writes transitions with plain SQL
// instead of the engine. The writer gets its own connection from the pool. The returned write function commits one
// transition, and disconnect closes the connection.
func connectPostgres(ctx context.Context, db *sql.DB, c *ceiling) (write ceilingWrite, disconnect func(), err error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, nil, err
	}
	stmt, err := conn.PrepareContext(ctx, pgTransition)
	if err != nil {
		return nil, nil, errors.Join(err, conn.Close())
	}

	write = func(ctx context.Context, k *ceilingCase) error {
		transition := c.nextTransition(k)
		return checkMoved(stmt.ExecContext(ctx,
			k.district, k.id, k.seq,
			k.seq+1, transition.at, transition.row.Outcome, transition.wake,
			transition.position, transition.command, transition.hash[:], c.entry.Bytes))
	}

	disconnect = func() {
		_ = stmt.Close()
		// Return ErrBadConn to make the pool close the connection, because PostgreSQL may not report a session's
		// statistics until the session ends.
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		_ = conn.Close()
	}
	return write, disconnect, nil
}

// totalCPU returns the processor time that this process has used so far, together with db's server if it has one on
// this machine.
func totalCPU(ctx context.Context, db database) time.Duration {
	var session int
	server, isPostgres := db.(*postgresDB)
	if !isPostgres || server.admin.QueryRowContext(ctx, `select pg_backend_pid()`).Scan(&session) != nil {
		return ownCPU()
	}
	return ownCPU() + serverCPU(session)
}
