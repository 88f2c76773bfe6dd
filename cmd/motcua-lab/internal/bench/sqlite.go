package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	_ "modernc.org/sqlite" // registers the "sqlite" driver

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/store"
)

// sqliteDB implements the database interface for a SQLite file in a temporary directory.
type sqliteDB struct {
	dir     string
	counter writeCounter
	wal     walCounter
}

func newSQLiteDB() (*sqliteDB, error) {
	dir, err := os.MkdirTemp("", "motcua-bench-")
	p := &sqliteDB{dir: dir}
	p.wal.path = p.address()
	return p, err
}

func (p *sqliteDB) close() {
	p.wal.close()
	_ = os.RemoveAll(p.dir)
}

func (p *sqliteDB) name() string    { return "sqlite" }
func (p *sqliteDB) address() string { return filepath.Join(p.dir, "bench.db") }

func (p *sqliteDB) version(context.Context) (string, error)      { return "(modernc.org/sqlite)", nil }
func (p *sqliteDB) vacuum(context.Context) error                 { return nil }
func (p *sqliteDB) holdSnapshot(context.Context) (func(), error) { return nil, nil }

func (p *sqliteDB) open(ctx context.Context) (store.Store, error) {
	s, err := sqlite.Open(ctx, sqlite.Config{Path: p.address(), Mode: sqlite.Create})
	if err != nil {
		return nil, err
	}
	return newCountingStore(s, &p.counter, p.wal.poll), nil
}

func (p *sqliteDB) openWithProgram(ctx context.Context) (store.Store, *sql.DB, error) {
	pool, err := p.openRaw("FULL")
	if err != nil {
		return nil, nil, err
	}
	s, err := p.open(ctx)
	if err != nil {
		return nil, nil, errors.Join(err, pool.Close())
	}
	return s, pool, nil
}

// openRaw opens a single connection to the SQLite file, bypassing the store. For a fair comparison, it has the same
// journal, locking and cache settings as the store's own writer. synchronous is the value of PRAGMA synchronous, such
// as "FULL" or "OFF".
func (p *sqliteDB) openRaw(synchronous string) (*sql.DB, error) {
	db, err := sql.Open("sqlite", "file:"+(&url.URL{Path: p.address()}).EscapedPath()+
		"?_pragma=journal_mode(WAL)&_pragma=synchronous("+synchronous+")"+
		"&_pragma=busy_timeout(5000)&_pragma=secure_delete(ON)&_txlock=immediate"+
		"&_pragma=cache_size(-32768)&_pragma=wal_autocheckpoint(8000)")
	if err != nil {
		return db, err
	}
	db.SetMaxOpenConns(1)
	return db, nil
}

func (p *sqliteDB) measure(_ context.Context, run func() (sample, error)) (sample, error) {
	p.counter.reset()
	p.wal.reset()
	own := ownCPU()
	s, err := run()
	s.cpu = ownCPU() - own
	s.commits, s.rows = p.counter.totals()
	s.wal = p.wal.total()
	return s, err
}

// newCeiling prepares a benchmark of how fast SQLite stores transitions without the engine. It copies the districts'
// cases and journals to new tables, and the benchmark writes only to those copies. All of the benchmark's goroutines
// share one connection.
func (p *sqliteDB) newCeiling(ctx context.Context, districts []string) (*ceiling, error) {
	db, err := p.openRaw("FULL")
	if err != nil {
		return nil, err
	}

	writer := &sqliteWriter{db: db}
	if err := writer.prepare(ctx, districts); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if writer.ceiling, err = loadCeiling(ctx, db, "ceiling_cases", &p.counter); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	write := func(ctx context.Context, k *ceilingCase) error {
		defer p.wal.poll()
		return writer.write(ctx, k)
	}
	writer.ceiling.connect = func(context.Context) (ceilingWrite, func(), error) { return write, func() {}, nil }
	writer.ceiling.close = writer.close
	return writer.ceiling, nil
}

// sqliteWriter writes transitions directly to copies of the SQLite tables, for the benchmark of the bare database. All
// goroutines share one sqliteWriter, and mu serialises their writes.
type sqliteWriter struct {
	mu             sync.Mutex
	db             *sql.DB
	update, insert *sql.Stmt
	ceiling        *ceiling
}

// prepare sets up the baseline benchmark, which writes transitions with plain SQL instead of the engine. That benchmark
// must not touch the real tables, so prepare copies the districts' cases and journals to the tables ceiling_cases and
// ceiling_journal. It then prepares the statements that write to those copies.
func (w *sqliteWriter) prepare(ctx context.Context, districts []string) error {
	statements, err := w.createStatements(ctx)
	if err != nil {
		return err
	}
	names := "'" + strings.Join(districts, "','") + "'"
	for _, table := range []string{"cases", "journal"} {
		statements = append(statements, fmt.Sprintf(`insert into ceiling_%[1]s
			select t.* from %[1]s t join district d on d.district_id = t.district_id where d.name in (%[2]s)`, table, names))
	}
	if err := execAll(ctx, w.db, statements); err != nil {
		return err
	}

	w.update, err = w.db.PrepareContext(ctx, `update ceiling_cases set seq = ?4, at = ?5, wake_at = ?6, outcome = ?7
		where district_id = ?1 and case_id = ?2 and seq = ?3`)
	if err != nil {
		return err
	}
	w.insert, err = w.db.PrepareContext(ctx, `insert into ceiling_journal (district_id, case_id, seq, position, command_id, hash, bytes)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7)`)
	return err
}

// createStatements returns SQL statements that create empty copies of the tables cases and journal, with their indexes.
// The copies' names have the prefix "ceiling_". The statements first drop any earlier copies.
func (w *sqliteWriter) createStatements(ctx context.Context) ([]string, error) {
	// Sort by type so that tables come before their indexes. Skip SQLite's automatic indexes, which have no SQL.
	rows, err := w.db.QueryContext(ctx,
		`select sql from sqlite_master where tbl_name in ('cases', 'journal') and sql is not null order by type desc`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	// Each mention of a table or an index gets a prefix: "TABLE cases" becomes "TABLE ceiling_cases".
	mentions := []string{"TABLE cases", "TABLE journal", "ON cases", "ON journal", "INDEX cases", "INDEX journal"}
	statements := []string{`drop table if exists ceiling_cases`, `drop table if exists ceiling_journal`}
	for rows.Next() {
		var statement string
		if err := rows.Scan(&statement); err != nil {
			return nil, err
		}
		for _, mention := range mentions {
			statement = strings.ReplaceAll(statement, mention, strings.Replace(mention, " ", " ceiling_", 1))
		}
		statements = append(statements, statement)
	}
	return statements, rows.Err()
}

// write stores the next transition of a case with plain SQL, bypassing the engine. It updates the case's row and
// inserts a journal entry, in one transaction. Concurrent calls run one at a time.
func (w *sqliteWriter) write(ctx context.Context, k *ceilingCase) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	transition := w.ceiling.nextTransition(k)

	tx, err := w.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after a commit

	err = checkMoved(tx.StmtContext(ctx, w.update).ExecContext(ctx, k.district, k.id[:], k.seq, k.seq+1,
		transition.at.UnixMicro(), transition.wake.UnixMicro(), transition.row.Outcome))
	if err != nil {
		return err
	}
	_, err = tx.StmtContext(ctx, w.insert).ExecContext(ctx, k.district, k.id[:], k.seq+1,
		transition.position, transition.command[:], transition.hash[:], w.ceiling.entry.Bytes)
	if err != nil {
		return err
	}
	return tx.Commit()
}

// close drops the copied tables and closes the connection. It ignores errors, because the database file is temporary.
func (w *sqliteWriter) close() {
	_ = w.update.Close()
	_ = w.insert.Close()
	_, _ = w.db.Exec(`drop table ceiling_cases; drop table ceiling_journal`)
	_ = w.db.Close()
}
