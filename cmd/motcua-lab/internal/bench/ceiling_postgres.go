package bench

import (
	"context"
	"crypto/rand"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	_ "github.com/lib/pq" // the driver "postgres"

	"github.com/motcua/motcua/engine/store"
)

// pgMeter reads the counters of a server.
type pgMeter struct {
	db  *sql.DB
	url string
}

// pgCounters only ever grow; the difference of two readings is what was done
// between them.
type pgCounters struct {
	// Rows are those inserted or updated, WAL bytes of the write-ahead log.
	Rows, WAL int64
	// CPU is that of the server's processes; 0 when it runs on another machine.
	CPU time.Duration
}

// Sub is what was done since before.
func (c pgCounters) Sub(before pgCounters) pgCounters {
	return pgCounters{Rows: c.Rows - before.Rows, WAL: c.WAL - before.WAL, CPU: c.CPU - before.CPU}
}

// openMeter connects to the database at url, which must be its owner's.
func openMeter(ctx context.Context, url string) (*pgMeter, error) {
	db, err := sql.Open("postgres", url)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(2)
	m := &pgMeter{db: db, url: url}
	if err := db.PingContext(ctx); err != nil {
		_ = db.Close()
		return nil, err
	}
	return m, nil
}

// Close frees the connection.
func (m *pgMeter) Close() error { return m.db.Close() }

// Version is that of the server: "15.14".
func (m *pgMeter) Version(ctx context.Context) (version string, err error) {
	err = m.db.QueryRowContext(ctx, `select split_part(current_setting('server_version'), ' ', 1)`).Scan(&version)
	return version, err
}

// Read reads the counters. Sessions report theirs when they end, so the load's
// must have ended: it waits a while for that.
func (m *pgMeter) Read(ctx context.Context) (c pgCounters, err error) {
	for range 100 {
		var others int
		err = m.db.QueryRowContext(ctx, `select count(1) from pg_stat_activity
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
	err = m.db.QueryRowContext(ctx, `select (select coalesce(sum(n_tup_ins + n_tup_upd), 0)::bigint from pg_stat_user_tables where schemaname in ('motcua', 'motcua_ceiling')),
		pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '0/0')::bigint, pg_backend_pid()`).Scan(&c.Rows, &c.WAL, &pid)
	if err == nil {
		c.CPU = serverCPU(pid)
	}
	return c, err
}

// Hold keeps a snapshot open, as a long report does, until release is called.
func (m *pgMeter) Hold(ctx context.Context) (release func(), err error) {
	t, err := m.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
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

// Vacuum brings statistics and the visibility map up to date, as autovacuum
// does in time. It makes no checkpoint: what is written next would pay for an
// image of each page it touches first.
func (m *pgMeter) Vacuum(ctx context.Context) error {
	_, err := m.db.ExecContext(ctx, `vacuum (analyze)`)
	return err
}

// ticksPerSecond a second, as Linux tells processes.
const ticksPerSecond = 100

// serverCPU is what the server has used that a session of it belongs to: its
// parent process, that one's children, and those that have ended.
func serverCPU(session int) time.Duration {
	parent, _ := readProcess(session)
	if name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", parent)); string(name) != "postgres\n" {
		return 0 // the number of a process on another machine
	}
	var total int64
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, path := range stats {
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if err != nil {
			continue
		}
		of, used := readProcess(pid)
		if pid == parent {
			total += used.own + used.ended
		} else if of == parent {
			total += used.own
		}
	}
	return time.Duration(total) * time.Second / ticksPerSecond
}

// cpuTicks is processor time in ticks: a process's own, and its ended children's.
type cpuTicks struct{ own, ended int64 }

// readProcess reads a process's parent and times; zeros when it is not here.
func readProcess(pid int) (parent int, u cpuTicks) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, u
	}
	_, rest, _ := strings.Cut(string(b), ") ") // the name may hold anything
	f := strings.Fields(rest)
	if len(f) < 15 {
		return 0, u
	}
	n := func(i int) int64 { v, _ := strconv.ParseInt(f[i], 10, 64); return v }
	return int(n(1)), cpuTicks{own: n(11) + n(12), ended: n(13) + n(14)}
}

// Spread gives other districts the summaries that one has.
func (m *pgMeter) Spread(ctx context.Context, from string, to []string) error {
	c, err := m.db.Conn(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	return copySummaries(ctx, c, `select indexname, indexdef from pg_indexes where schemaname = 'motcua' and tablename = 'summary' and indexname <> 'summary_pkey'`, "motcua.", from, to)
}

// pgCeiling is what the database itself allows: copies of cases and their
// journals, moved by one prepared statement each, every move a commit of its
// own: the case row updated, an entry inserted, with the bytes, columns and
// indexes that the real ones have. It checks nothing and gives no positions.
type pgCeiling struct {
	db       *sql.DB
	cases    []ceilingCase
	rows     [2]store.Row // what a case is moved to, in turn
	entry    store.Record
	position atomic.Int64
}

// ceilingCase is a row that moves. Only one caller at a time may move it.
type ceilingCase struct {
	district int64
	id       uuid.UUID
	seq      int64
}

const pgCopies = `
create schema if not exists motcua_ceiling;
drop table if exists motcua_ceiling.cases, motcua_ceiling.journal;
create table motcua_ceiling.cases (like motcua.cases including all);
create table motcua_ceiling.journal (like motcua.journal including all);
alter table motcua_ceiling.cases set (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);
insert into motcua_ceiling.cases select c.* from motcua.cases c join motcua.district d using (district_id) where d.name = any (string_to_array('%[1]s', ','));
insert into motcua_ceiling.journal select j.* from motcua.journal j join motcua.district d using (district_id) where d.name = any (string_to_array('%[1]s', ','));
analyze motcua_ceiling.cases; analyze motcua_ceiling.journal;`

const pgMove = `with c as (
		update motcua_ceiling.cases set seq = $4, at = $5, outcome = $6, unit = $7, officer = $8, wake_at = $9, doc = $10
		where district_id = $1 and case_id = $2 and seq = $3 returning district_id, case_id)
	insert into motcua_ceiling.journal (district_id, case_id, seq, position, command_id, hash, bytes)
	select district_id, case_id, $4, $11, $12, $13, $14 from c`

// newCeiling makes the copies, of the cases of these districts, whose names hold
// neither comma nor quote. They can be moved once Like has said to what.
func (m *pgMeter) newCeiling(ctx context.Context, names string, callers int) (*pgCeiling, error) {
	if _, err := m.db.ExecContext(ctx, fmt.Sprintf(pgCopies, names)); err != nil {
		return nil, err
	}
	db, err := sql.Open("postgres", m.url+separator(m.url)+"binary_parameters=yes")
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(callers)
	db.SetMaxIdleConns(callers)
	c := &pgCeiling{db: db}
	c.position.Store(1 << 40) // beyond every one that was copied
	rows, err := db.QueryContext(ctx, `select district_id, case_id, seq from motcua_ceiling.cases`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var k ceilingCase
		if err := rows.Scan(&k.district, &k.id, &k.seq); err != nil {
			return nil, err
		}
		c.cases = append(c.cases, k)
	}
	return c, rows.Err()
}

// Like says what the rows look like from now on: those of a case after each
// of two moves, which it makes in turn, and the entry of a move. No caller may
// be moving.
func (c *pgCeiling) Like(rows [2]store.Row, entry store.Record) { c.rows, c.entry = rows, entry }

func separator(url string) string {
	for _, r := range url {
		if r == '?' {
			return "&"
		}
	}
	return "?"
}

// Close frees the connections; the copies stay until the next pgCeiling.
func (c *pgCeiling) Close() error { return c.db.Close() }

// Cases is how many there are to move.
func (c *pgCeiling) Cases() int { return len(c.cases) }

// pgCaller is one connection with its statement prepared. For one goroutine.
type pgCaller struct {
	c    *pgCeiling
	conn *sql.Conn
	stmt *sql.Stmt
}

// connect opens the connection of one caller.
func (c *pgCeiling) connect(ctx context.Context) (*pgCaller, error) {
	conn, err := c.db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	stmt, err := conn.PrepareContext(ctx, pgMove)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return &pgCaller{c: c, conn: conn, stmt: stmt}, nil
}

// Disconnect ends the connection, so that the server counts what it did.
func (k *pgCaller) Disconnect() {
	_ = k.stmt.Close()
	_ = k.conn.Raw(func(any) error { return driver.ErrBadConn }) // which takes it out of the pool
	_ = k.conn.Close()
}

// Move moves case i once.
func (k *pgCaller) Move(ctx context.Context, i int) error {
	row := &k.c.cases[i]
	var hash [32]byte
	_, _ = rand.Read(hash[:]) // as incompressible as the real ones; it never fails
	command := uuid.Must(uuid.NewV7())
	now := time.Now().UTC()
	to, entry := &k.c.rows[(row.seq+1)%2], &k.c.entry
	res, err := k.stmt.ExecContext(ctx, row.district, row.id, row.seq, row.seq+1, now, to.Outcome, to.Unit, to.Officer,
		now.Add(to.Wake.Sub(to.At)), to.Doc, k.c.position.Add(1), command, hash[:], entry.Bytes)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n != 1 {
		return fmt.Errorf("case %d did not move: %d rows, %w", i, n, err)
	}
	row.seq++
	return nil
}
