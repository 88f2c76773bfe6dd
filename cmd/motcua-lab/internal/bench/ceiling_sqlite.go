package bench

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	_ "modernc.org/sqlite" // the driver "sqlite"

	"github.com/motcua/motcua/engine/store"
)

// sqliteCeiling measures what SQLite itself allows. It moves copies of cases and their journals
// with two prepared statements each, in one durable transaction a move: it updates the case row
// and inserts an entry, with the bytes, columns and indexes of the real ones. It checks nothing,
// and writes tables of its own into the file. It is safe for concurrent use.
type sqliteCeiling struct {
	db             *sql.DB
	update, insert *sql.Stmt

	mu       sync.Mutex // one writes
	cases    []sqliteCase
	rows     [2]store.Row // what a case is moved to, in turn
	entry    store.Record
	position int64
}

type sqliteCase struct {
	district int64
	id       []byte
	seq      int64
}

// openSQLiteCeiling makes the copies in a file, of the cases of these districts. They can be
// moved once Like has said to what.
func openSQLiteCeiling(ctx context.Context, path string, districts []string) (*sqliteCeiling, error) {
	db, err := openSQLite(path, "FULL")
	if err != nil {
		return nil, err
	}
	c := &sqliteCeiling{db: db, position: 1 << 40} // beyond every one that was copied
	if err := c.copy(ctx, districts); err != nil {
		_ = db.Close()
		return nil, err
	}
	return c, nil
}

// openSQLite connects to a file, whose commits reach the disk as synchronous says.
func openSQLite(path, synchronous string) (*sql.DB, error) {
	dsn := "file:" + (&url.URL{Path: path}).EscapedPath() +
		"?_pragma=journal_mode(WAL)&_pragma=synchronous(" + synchronous + ")&_pragma=busy_timeout(5000)&_pragma=secure_delete(ON)&_txlock=immediate"
	db, err := sql.Open("sqlite", dsn)
	if err == nil {
		db.SetMaxOpenConns(1)
	}
	return db, err
}

// copy makes tables like the real ones, under other names, and fills them.
func (c *sqliteCeiling) copy(ctx context.Context, districts []string) error {
	statements, err := c.likenesses(ctx)
	if err != nil {
		return err
	}
	names := "'" + strings.Join(districts, "','") + "'"
	for _, table := range []string{"cases", "journal"} {
		statements = append(statements, fmt.Sprintf(
			`insert into ceiling_%[1]s select t.* from %[1]s t join district d on d.district_id = t.district_id where d.name in (%[2]s)`, table, names))
	}
	for _, s := range statements {
		if _, err := c.db.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	if c.update, err = c.db.PrepareContext(ctx, `update ceiling_cases set seq = ?4, at = ?5, outcome = ?8, unit = ?9, officer = ?10,
		wake_at = ?6, doc = ?7 where district_id = ?1 and case_id = ?2 and seq = ?3`); err != nil {
		return err
	}
	if c.insert, err = c.db.PrepareContext(ctx, `insert into ceiling_journal (district_id, case_id, seq, position, command_id, hash, bytes)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7)`); err != nil {
		return err
	}
	rows, err := c.db.QueryContext(ctx, `select district_id, case_id, seq from ceiling_cases`)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var r sqliteCase
		if err := rows.Scan(&r.district, &r.id, &r.seq); err != nil {
			return err
		}
		c.cases = append(c.cases, r)
	}
	return rows.Err()
}

// Like says what the rows look like from now on: those of a case after each
// of two moves, which it makes in turn, and the entry of a move. Nobody may be
// moving.
func (c *sqliteCeiling) Like(rows [2]store.Row, entry store.Record) { c.rows, c.entry = rows, entry }

// likenesses are the statements that make the tables anew, from those that
// made the real ones.
func (c *sqliteCeiling) likenesses(ctx context.Context) ([]string, error) {
	rows, err := c.db.QueryContext(ctx, `select sql from sqlite_master where tbl_name in ('cases', 'journal') and sql is not null order by type desc`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	all := []string{`drop table if exists ceiling_cases`, `drop table if exists ceiling_journal`}
	for rows.Next() {
		var s string
		if err := rows.Scan(&s); err != nil {
			return nil, err
		}
		for _, name := range []string{"TABLE cases", "TABLE journal", "ON cases", "ON journal", "INDEX cases", "INDEX journal"} {
			before, table, _ := strings.Cut(name, " ")
			s = strings.ReplaceAll(s, name, before+" ceiling_"+table)
		}
		all = append(all, s)
	}
	return all, rows.Err()
}

// Close removes the copies and frees the file.
func (c *sqliteCeiling) Close() error {
	_, _ = c.update.Close(), c.insert.Close()
	for _, table := range []string{"cases", "journal"} {
		_, _ = c.db.Exec(`drop table ceiling_` + table) // the file is thrown away with them
	}
	return c.db.Close()
}

// Cases is how many there are to move.
func (c *sqliteCeiling) Cases() int { return len(c.cases) }

// Move moves case i once.
func (c *sqliteCeiling) Move(ctx context.Context, i int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := &c.cases[i]
	var hash [32]byte
	_, _ = rand.Read(hash[:]) // as incompressible as the real ones; it never fails
	command := uuid.Must(uuid.NewV7())
	now := time.Now()
	at, to := now.UnixMicro(), &c.rows[(r.seq+1)%2]
	t, err := c.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = t.Rollback() }() // after a commit it does nothing
	res, err := t.StmtContext(ctx, c.update).ExecContext(ctx, r.district, r.id, r.seq, r.seq+1, at,
		now.Add(to.Wake.Sub(to.At)).UnixMicro(), to.Doc, to.Outcome, to.Unit, to.Officer)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n != 1 {
		return fmt.Errorf("case %d did not move: %d rows, %w", i, n, err)
	}
	c.position++
	if _, err := t.StmtContext(ctx, c.insert).ExecContext(ctx, r.district, r.id, r.seq+1, c.position, command[:], hash[:], c.entry.Bytes); err != nil {
		return err
	}
	if err := t.Commit(); err != nil {
		return err
	}
	r.seq++
	return nil
}

// spreadSQLite gives other districts in a file the summaries that one has.
func spreadSQLite(ctx context.Context, path, from string, to []string) error {
	db, err := openSQLite(path, "OFF")
	if err != nil {
		return err
	}
	defer db.Close()
	return copySummaries(ctx, db, `select name, sql from sqlite_schema where type = 'index' and tbl_name = 'summary' and sql <> ''`, "", from, to)
}

// copySummaries gives other districts the summaries of one, with their counts: so a benchmark
// fills a city. All is done on one connection; the tables stand in schema, which ends in a
// point or is "". No name has a quote. indexes is a query for the names and statements of
// the indexes of the table summary: they are made anew at the end, which takes far less
// than to keep them all the while.
func copySummaries(ctx context.Context, on connection, indexes, schema, from string, to []string) error {
	rows, err := on.QueryContext(ctx, indexes)
	if err != nil {
		return err
	}
	var before, after []string
	for rows.Next() {
		var name, statement string
		if err := rows.Scan(&name, &statement); err != nil {
			return errors.Join(err, rows.Close())
		}
		before, after = append(before, "drop index "+schema+name), append(after, statement)
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return err
	}
	for _, table := range []string{"summary", "tally"} {
		before = append(before,
			fmt.Sprintf(`create temp table one_%[2]s as select * from %[1]s%[2]s where district_id = (select district_id from %[1]sdistrict where name = '%[3]s')`, schema, table, from),
			fmt.Sprintf(`alter table one_%s drop column district_id`, table))
		for _, name := range to { // each a transaction, so that no log has to hold them all
			before = append(before, fmt.Sprintf(`insert into %[1]s%[2]s select d.district_id, o.* from %[1]sdistrict d cross join one_%[2]s o where d.name = '%[3]s'`, schema, table, name))
		}
		before = append(before, `drop table one_`+table)
	}
	for _, s := range slices.Concat(before, after) {
		if _, err := on.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}

// connection is a [sql.Conn], or a [sql.DB] that has only one.
type connection interface {
	ExecContext(ctx context.Context, statement string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, statement string, args ...any) (*sql.Rows, error)
}
