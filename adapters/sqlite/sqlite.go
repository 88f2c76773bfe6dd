// Package sqlite keeps cases in one SQLite file, for a single machine. An acknowledged commit
// survives kill -9 and power loss (WAL, synchronous FULL). Several processes may share the file.
//
// One connection writes and a small pool reads. Write transactions begin as writers
// (_txlock=immediate), because upgrading a read transaction fails regardless of the busy timeout.
// Never back up the file without its WAL: let the engine make a copy, with [WriteAtomically].
//
// A database holds personal values and secrets, so it is created with mode 0600, as are its -wal,
// its -shm and its copies. One that is open to all users gets that mode when its owner opens it for
// writing. One that is open only to a group, such as 0660, keeps its mode. On Windows a file has the
// permissions of its folder.
//
//	s, err := sqlite.Open(ctx, sqlite.Config{Path: "motcua.db", Mode: sqlite.Create})
//	if err != nil { … }
//	defer s.Close()
//
// Version 1 will keep [Open] and [Config]. The rest of this package may change in any release.
package sqlite

import (
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Store = (*Store)(nil)

// Store is an open database file, safe for concurrent use.
type Store struct {
	sqlstore.Reader
	path    string
	tempDir string     // temporary folder of a copy that is read instead of the file, or ""
	writer  *sqlx.DB   // nil when opened for reading
	conn    *sqlx.Conn // the writer's only connection
	readers *sqlx.DB
	virtual bool
	isView  bool       // of Atomically: everything goes through conn, on which a transaction is open
	copy    store.Copy // the file's mark as a copy; guarded by writeLock
	wall    func() time.Time
	place   place // unset in a reader and in a view

	migrations   sqlstore.Migrations // the schema that this program creates
	version      int64               // the number of those migrations
	wasUpgraded  bool                // Open has migrated the file from an older schema
	lacksOutline bool                // the file is of 0.4.0, and is read without being migrated

	isSuspect atomic.Bool // a statement has met damage since the file was last checked

	writeLock chan struct{} // a mutex that can be waited for with a context

	mu       sync.Mutex
	prepared map[statementKey]*sqlx.Stmt
	closed   bool
}

// Close waits for a write in progress and closes the file.
func (s *Store) Close() error {
	s.writeLock <- struct{}{}
	defer func() { <-s.writeLock }()
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.closed {
		return nil
	}
	s.closed = true

	// A store that is opened for reading has no writer, and one whose opening failed halfway may lack any of these.
	errs := []error{s.closeStatements()}
	if s.conn != nil {
		errs = append(errs, s.conn.Close())
	}
	// The writer is closed last, because it falls to the file's last connection to merge the WAL into it.
	for _, db := range []*sqlx.DB{s.readers, s.writer} {
		if db != nil {
			errs = append(errs, db.Close())
		}
	}

	errs = append(errs, os.RemoveAll(s.tempDir))
	return translate(errors.Join(errs...))
}

// write runs do in one durable transaction. Cancelling ctx only stops the wait for the write lock.
// A transaction that has begun runs to its end, so that one caller cannot abort a batch of others.
func (s *Store) write(ctx context.Context, do func(*tx) error) error {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()

	ctx = context.WithoutCancel(ctx)
	if s.isView { // Atomically has begun the transaction
		return translate(do(&tx{ctx: ctx, s: s}))
	}
	err = s.transact(ctx, func(t *tx, _ *sql.Tx) error { return do(t) })
	return s.observe(err)
}

// transact runs do in a transaction, and commits it unless do fails or panics. It returns [ErrDisplaced] if the file is
// found displaced beforehand, or after the commit. The caller holds the write lock.
func (s *Store) transact(ctx context.Context, do func(*tx, *sql.Tx) error) error {
	if err := s.place.check(); err != nil {
		return err
	}

	sqlTx, err := s.conn.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = sqlTx.Rollback() }() // a no-op after Commit
	t := &tx{ctx: ctx, s: s}
	if err := t.checkVersion(); err != nil {
		return err
	}

	// A backup that is written to has become a live database. Its mark would let WriteAtomically replace it.
	if !s.copy.At.IsZero() {
		if _, err := t.exec(sqlUnmarkCopy); err != nil {
			return err
		}
	}

	if err := do(t, sqlTx); err != nil {
		return err
	}
	if err := sqlTx.Commit(); err != nil {
		return err
	}

	s.copy = store.Copy{}
	return s.place.check() // the file may have gone during the transaction
}

// lockWriter takes the write lock. It fails if the store is read-only or closed, or if ctx ends first.
func (s *Store) lockWriter(ctx context.Context) (release func(), err error) {
	if s.conn == nil {
		return nil, store.ErrReadOnly
	}
	if err := s.checkUsable(ctx); err != nil {
		return nil, err
	}

	select {
	case s.writeLock <- struct{}{}:
		return func() { <-s.writeLock }, nil
	case <-ctx.Done():
		return nil, translate(ctx.Err())
	}
}

// tx is a write transaction. Its statements are prepared on the writer's connection, on which the
// transaction runs.
type tx struct {
	ctx context.Context
	s   *Store
}

// exec runs a statement, and returns the number of rows that it changed.
func (t *tx) exec(statement string, args ...any) (int64, error) {
	stmt, err := t.s.statement(t.ctx, t.s.conn, statement)
	if err != nil {
		return 0, err
	}

	result, err := stmt.ExecContext(t.ctx, args...)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

// get reads one row, and reports false when there is none.
func (t *tx) get(dest any, statement string, args ...any) (bool, error) {
	stmt, err := t.s.statement(t.ctx, t.s.conn, statement)
	if err != nil {
		return false, err
	}

	err = stmt.GetContext(t.ctx, dest, args...)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// get reads one row, outside a transaction unless s is a view. It returns ErrNotFound if there is none.
func (s *Store) get(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, func(st *sqlx.Stmt) error { return st.GetContext(ctx, dest, args...) })
}

// all is get for any number of rows, which it reads into the slice at dest. Finding none is no error.
func (s *Store) all(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, func(st *sqlx.Stmt) error { return st.SelectContext(ctx, dest, args...) })
}

// read runs a query. In a view it takes turns with all other calls, because they share one
// connection, and a statement that is started again loses the rows that it was returning.
func (s *Store) read(ctx context.Context, statement string, run func(*sqlx.Stmt) error) error {
	var source sqlx.PreparerContext = s.readers
	if s.isView {
		release, err := s.lockWriter(ctx)
		if err != nil {
			return err
		}
		defer release()
		source = s.conn
	}

	stmt, err := s.statement(ctx, source, statement)
	if err != nil {
		return s.observe(err)
	}
	return s.observe(run(stmt))
}

// statementKey identifies a statement prepared on the readers' pool or on the writer's connection.
type statementKey struct {
	on   sqlx.PreparerContext
	text string
}

// fromPostgres translates the statements of package sqlstore.
var fromPostgres = strings.NewReplacer(
	sqlstore.AmongCases, "case_id in (select unhex(value) from json_each(?2))",
	sqlstore.AmongDistricts, "district_id in (select value from json_each(?1))",
	"motcua.", "",
	"$", "?",
)

// withoutOutline rewrites a query for a file of 0.4.0, whose summaries lack that column.
var withoutOutline = strings.NewReplacer(", outline", ", '' as outline", ", s.outline", ", '' as outline")

// statement returns a prepared statement, preparing it on first use.
func (s *Store) statement(ctx context.Context, on sqlx.PreparerContext, statement string) (*sqlx.Stmt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, fmt.Errorf("%w: closed", store.ErrUnavailable)
	}

	key := statementKey{on, statement}
	if stmt := s.prepared[key]; stmt != nil {
		return stmt, nil
	}

	if s.lacksOutline {
		statement = withoutOutline.Replace(statement)
	}
	stmt, err := sqlx.PreparexContext(ctx, on, fromPostgres.Replace(statement))
	if err != nil {
		return nil, err
	}
	s.prepared[key] = stmt
	return stmt, nil
}

type districtRow struct {
	ID            int64            `db:"district_id"`
	Name          string           `db:"name"`
	LogSize       int64            `db:"log_size"`
	ConfigLogSize int64            `db:"register_size"`
	LastAt        sqlstore.Instant `db:"last_at"`
	EpochAt       sqlstore.Instant `db:"epoch_at"`
	Fence         int64            `db:"fence"`
	LeaseOwner    []byte           `db:"lease_owner"`
	LeaseUntil    sqlstore.Instant `db:"lease_until"`
}

// district reads a district's row, which cannot change until the transaction ends.
func (t *tx) district(name string) (districtRow, error) {
	var d districtRow
	found, err := t.get(&d, sqlDistrict, name)
	if err != nil {
		return districtRow{}, err
	}
	if !found {
		return districtRow{}, fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	return d, nil
}

// Rows implements [store.Cases] with one statement per district.
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	idsByDistrict := map[string][]uuid.UUID{}
	for _, key := range keys {
		idsByDistrict[key.District] = append(idsByDistrict[key.District], key.Case)
	}

	byKey := make(map[store.Key]store.Row, len(keys))
	for district, ids := range idsByDistrict {
		var found []sqlstore.CaseRow
		if err := s.all(ctx, &found, sqlCasesByID, sqlstore.DistrictID(district), caseArray(ids)); err != nil {
			return nil, err
		}

		for i := range found {
			row, err := found[i].Row(district)
			if err != nil {
				return nil, err
			}
			byKey[store.Key{District: district, Case: row.Case}] = row
		}
	}

	rows := make([]store.Row, len(keys))
	for i, key := range keys {
		rows[i] = byKey[key] // the zero Row for an unknown case, as the interface requires
	}
	return rows, nil
}

// micros converts an instant to a parameter; the zero time becomes NULL.
func micros(t time.Time) sql.NullInt64 {
	return sql.NullInt64{Int64: t.UnixMicro(), Valid: !t.IsZero()}
}

// nullableID converts an id to a parameter; uuid.Nil becomes NULL.
func nullableID(id uuid.UUID) any {
	if id == uuid.Nil {
		return nil
	}
	return id[:]
}

// notNull converts nil, which would become NULL, to an empty slice.
func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// translate wraps a driver error in an error of package store, unless it already is one.
func translate(err error) error {
	if err == nil {
		return nil
	}
	if store.IsStoreError(err) {
		return err
	}
	return fmt.Errorf("%w: %w", storeErrorFor(err), err)
}

// storeErrorFor returns the error of package store that describes a driver error.
func storeErrorFor(err error) error {
	if errors.Is(err, sql.ErrNoRows) {
		return store.ErrNotFound
	}
	// The end of a context says nothing against the data. Alone it would reach the last line anyway, so this test matters
	// only if err also wraps an error of SQLite.
	if isContextError(err) {
		return store.ErrUnavailable
	}

	switch primaryCode(err) {
	case lib.SQLITE_CORRUPT, lib.SQLITE_NOTADB, lib.SQLITE_MISMATCH: // the last means a value of the wrong type
		return store.ErrCorrupt
	case lib.SQLITE_CONSTRAINT: // the store's writes are not expected to break one, so the stored rows are blamed
		return store.ErrCorrupt
	case lib.SQLITE_ERROR: // the generic code, which a statement gets if a table or column that it names is missing
		return store.ErrCorrupt
	case lib.SQLITE_FULL:
		return store.ErrNoSpace
	case lib.SQLITE_BUSY:
		return store.ErrLocked
	case lib.SQLITE_READONLY:
		return store.ErrReadOnly
	}
	// What remains, such as an I/O error, says nothing against the data, and may pass.
	return store.ErrUnavailable
}

// primaryCode returns the primary result code of an error of SQLite, which is the low byte of its extended code.
// For any other error it returns SQLITE_OK.
func primaryCode(err error) int {
	sqliteErr, ok := errors.AsType[*sqlite.Error](err)
	if !ok {
		return lib.SQLITE_OK
	}
	return sqliteErr.Code() & 0xff
}

func isContextError(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// sortableInstant converts an instant to a parameter; the zero time sorts before all others.
func sortableInstant(t time.Time) any {
	if t.IsZero() {
		return int64(math.MinInt64)
	}
	return t.UnixMicro()
}

func (s *Store) closeStatements() (err error) {
	for _, st := range s.prepared {
		err = errors.Join(err, st.Close())
	}
	return err
}

// checkUsable fails if the store is closed or ctx has ended.
func (s *Store) checkUsable(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return translate(ctx.Err())
}

// idArray implements [sqlstore.Dialect.IDs] with a JSON array.
func idArray(ids []int64) any { return strings.ReplaceAll(fmt.Sprint(ids), " ", ",") }

// caseArray implements [sqlstore.Dialect.CaseIDs] with a JSON array of hexadecimal strings.
func caseArray(ids []uuid.UUID) any {
	quoted := make([]string, len(ids))
	for i, id := range ids {
		quoted[i] = `"` + hex.EncodeToString(id[:]) + `"`
	}
	return "[" + strings.Join(quoted, ",") + "]"
}
