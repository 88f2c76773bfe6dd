package bench

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"

	_ "github.com/lib/pq" // the driver "postgres"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// postgresDB is a PostgreSQL database, accessed as its owner.
type postgresDB struct {
	url     string
	cluster *pgtest.Cluster // nil if the server is the caller's
	admin   *sql.DB         // for statistics and maintenance
	counter writeCounter
	// isVirtual gives the database a virtual clock.
	isVirtual bool
}

// start starts a server unless there is a URL, and checks that the database is empty.
func (p *postgresDB) start(ctx context.Context) (err error) {
	if p.url == "" {
		// The last two settings make checkpoints rare, because one would slow whichever contender was running.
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
	p.admin.SetMaxOpenConns(2) // merely a bound: the benchmark uses one of these connections at a time
	return p.admin.PingContext(ctx)
}

// connect returns a pool of the driver itself. Like the store, it needs no TLS on this machine.
func (p *postgresDB) connect(parameters ...string) (*sql.DB, error) {
	address := p.url + "?binary_parameters=yes"
	if strings.Contains(p.url, "?") {
		address = p.url + "&binary_parameters=yes"
	}
	if !strings.Contains(address, "sslmode=") { // the store has connected, so a remote server has TLS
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

// vacuum makes no checkpoint, because the next writes would then pay for a full image of each page they touch.
func (p *postgresDB) vacuum(ctx context.Context) error {
	_, err := p.admin.ExecContext(ctx, `vacuum (analyze)`)
	return err
}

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

func (p *postgresDB) copySummaries(ctx context.Context, from string, to []string) error {
	c, err := p.admin.Conn(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	const indexes = `select indexname, indexdef from pg_indexes
		where schemaname = 'motcua' and tablename = 'summary' and indexname <> 'summary_pkey'`
	return copySummaries(ctx, c, indexes, "motcua.", from, to)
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

// readCounters returns the costs so far, of the server and of this process. It first waits about two seconds at most
// for other sessions to end, because an open session may not have reported its latest counts. Each transaction counts
// as one statement.
func (p *postgresDB) readCounters(ctx context.Context) (c costs, err error) {
	// The wait is limited because a session of somebody else may never end. The counters are then read as they are.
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

// pgCopies copies the cases and journals of some districts, whose names must contain neither a comma nor a quote.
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

// newCeiling copies the cases of the districts into the schema motcua_ceiling, and returns a ceiling that moves the
// copies, with one connection for each caller.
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
	c.close = func() { _ = db.Close() } // the copies stay until the next ceiling replaces them
	return c, nil
}

// connectPostgres gives a caller of the ceiling a connection of its own, with the statement prepared.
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
		// ErrBadConn makes the pool end the session, so that the server counts its work.
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		_ = conn.Close()
	}
	return write, disconnect, nil
}
