// Package sqlite stores a motcua engine's data in one SQLite file. A program that runs on a single machine calls
// [Open], and passes the resulting [Store] to the engine.
//
//	s, err := sqlite.Open(ctx, sqlite.Config{Path: "motcua.db", Mode: sqlite.Create})
//	if err != nil { … }
//	defer s.Close()
//
// An acknowledged commit survives kill -9 and power loss, because the file uses a write-ahead log (WAL) with
// synchronous=FULL. Several processes may share the file. Each Store has one connection for writing and a small pool
// for reading. Write transactions take the lock when they begin (_txlock=immediate), because upgrading a read
// transaction can fail regardless of the busy timeout.
//
// Never back up the file without its WAL. Instead, let the engine write a backup, using [WriteAtomically].
//
// A database holds personal data and secrets, so it is created with mode 0600. So are its -wal and -shm files and its
// backups. If all users have access to a database, its mode is reset to 0600 when its owner opens it for writing. A
// mode that only adds group access, such as 0660, is kept. On Windows, a file has the permissions of its folder.
//
// Version 1 will keep [Open], [Config], the values of [Mode], and [Store.Close]. The rest of this package may change in
// any release.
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

// Store is an open SQLite database that implements [store.Store]. Create it with [Open]. It is safe for concurrent use.
type Store struct {
	sqlstore.Reader
	path    string
	tempDir string     // the folder of a temporary copy that is read instead of the file, or ""
	writer  *sqlx.DB   // nil in a read-only store
	conn    *sqlx.Conn // the writer's only connection
	readers *sqlx.DB
	virtual bool
	isView  bool       // this is the temporary Store of Atomically, which does everything in conn's open transaction
	copy    store.Copy // says whether the file is a backup; guarded by writeLock
	wall    func() time.Time
	place   place // zero in a read-only store, and if isView is set

	migrations  sqlstore.Migrations // the schema migrations that this release knows
	version     int64               // the number of migrations
	wasUpgraded bool                // Open has migrated the file from an older schema

	isCopy    atomic.Bool // see IsCopy
	isSuspect atomic.Bool // a statement has reported corruption since WatchFile last checked the file

	writeLock chan struct{} // a mutex; it is a channel so that a context can cancel the wait

	mu       sync.Mutex
	prepared map[statementKey]*sqlx.Stmt
	closed   bool
}

// Close waits for any write in progress, and closes the database. Calling it again does nothing.
func (s *Store) Close() error {
	s.writeLock <- struct{}{}
	defer func() { <-s.writeLock }()
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.closed {
		return nil
	}
	s.closed = true

	// Connections may be nil, because the store is read-only or because Open failed halfway.
	errs := []error{s.closeStatements()}
	if s.conn != nil {
		errs = append(errs, s.conn.Close())
	}
	// Close the writer last, because SQLite merges the WAL into the database when the last connection closes.
	for _, db := range []*sqlx.DB{s.readers, s.writer} {
		if db != nil {
			errs = append(errs, db.Close())
		}
	}

	errs = append(errs, os.RemoveAll(s.tempDir))
	return translate(errors.Join(errs...))
}

// write calls the given function in a write transaction, and commits if the function succeeds. It converts any error to
// an error of package store.
//
// Cancelling ctx stops only the wait for the write lock. A transaction that has begun runs to its end, because it may
// also contain other callers' changes.
func (s *Store) write(ctx context.Context, do func(*tx) error) error {
	release, err := s.lockWriter(ctx)
	if err != nil {
		return err
	}
	defer release()

	ctx = context.WithoutCancel(ctx)
	if s.isView { // Atomically has already begun a transaction, and will commit it
		return translate(do(&tx{ctx: ctx, s: s}))
	}
	err = s.transact(ctx, func(t *tx, _ *sql.Tx) error { return do(t) })
	return s.observe(err)
}

// transact runs the callback in a transaction, and commits unless the callback fails or panics. The caller must hold
// the write lock. Before and after the transaction, transact checks that the database file has not been deleted, moved
// or replaced. If it has, the error is [ErrDisplaced].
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

	// A backup file has a mark that identifies it as a backup, and s.copy caches that mark. Writing to the file makes
	// it a live database, so remove the mark. Otherwise WriteAtomically could overwrite the file with a later backup.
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
	return s.place.check() // the file may have been deleted or moved during the transaction
}

// lockWriter acquires the write lock, and returns a function that releases it. It fails if the store is read-only or
// closed, or if ctx ends first.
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

// tx runs statements in a write transaction. It holds no sql.Tx, because the transaction is open on the store's only
// write connection, and so includes every statement on that connection.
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

// get runs a query in the transaction, and scans one row into dest. It returns false and no error if there is no row.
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

// get runs a query, and scans one row into dest. It returns [store.ErrNotFound] if there is no row.
func (s *Store) get(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, func(st *sqlx.Stmt) error { return st.GetContext(ctx, dest, args...) })
}

// all runs a query, and scans all rows into the slice that dest points to. An empty result is not an error.
func (s *Store) all(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, func(st *sqlx.Stmt) error { return st.SelectContext(ctx, dest, args...) })
}

// read prepares a query, passes it to the run callback, and converts any error to an error of package store. Outside
// [Store.Atomically], it uses the pool of read connections.
//
// Inside Atomically (s.isView), all calls share the write connection, so read takes the write lock. Without the lock, a
// concurrent call could restart the same prepared statement, and the first call would lose its remaining rows.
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

// statementKey is the key for the cache of prepared statements. A statement is prepared separately for the pool of read
// connections and for the write connection, so the key holds one of these as well as the SQL text.
type statementKey struct {
	on   sqlx.PreparerContext
	text string
}

// fromPostgres rewrites the shared statements of package sqlstore from PostgreSQL's syntax to SQLite's.
var fromPostgres = strings.NewReplacer(
	sqlstore.AmongCases, "case_id in (select unhex(value) from json_each(?2))",
	sqlstore.AmongDistricts, "district_id in (select value from json_each(?1))",
	"motcua.", "",
	"$", "?",
)

// statement returns the prepared form of an SQL statement for the given pool or connection. On first use, the SQL is
// converted from PostgreSQL's syntax if necessary, prepared and cached. The caller must not close the result.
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

	stmt, err := sqlx.PreparexContext(ctx, on, fromPostgres.Replace(statement))
	if err != nil {
		return nil, err
	}
	s.prepared[key] = stmt
	return stmt, nil
}

// districtRow is a row of the table "district". It holds the state against which writes are checked.
//
// LogSize counts the journal entries of all the district's cases, and ConfigLogSize counts its configuration records.
// LastAt is the time of the latest entry or record. EpochAt is the time of the latest break in the district's history,
// such as a restore from a backup. The last three fields describe the lease on the district's background work; see
// [Store.Lease].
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

// district returns the row of the named district, or [store.ErrNotFound]. No other writer can change the row until the
// transaction ends.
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

// Rows implements [store.Cases]. It returns the row of each requested case, in the order of keys, using one query per
// district. The row is zero if the case does not exist.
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
		rows[i] = byKey[key]
	}
	return rows, nil
}

// micros converts a time to an SQL parameter in Unix microseconds. The zero time becomes NULL.
func micros(t time.Time) sql.NullInt64 {
	return sql.NullInt64{Int64: t.UnixMicro(), Valid: !t.IsZero()}
}

// nullableID converts a UUID to an SQL parameter. uuid.Nil becomes NULL.
func nullableID(id uuid.UUID) any {
	if id == uuid.Nil {
		return nil
	}
	return id[:]
}

// notNull returns b, or an empty slice if b is nil. The driver would store a nil slice as NULL.
func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// translate wraps a driver error in the matching error of package store, such as [store.ErrCorrupt], so that callers
// can use errors.Is. It returns err unchanged if err is nil or is already a store error.
func translate(err error) error {
	if err == nil {
		return nil
	}
	if store.IsStoreError(err) {
		return err
	}
	return fmt.Errorf("%w: %w", storeErrorFor(err), err)
}

// storeErrorFor classifies a driver error by returning the matching sentinel error of package store.
func storeErrorFor(err error) error {
	if errors.Is(err, sql.ErrNoRows) {
		return store.ErrNotFound
	}
	// A cancelled or expired context is no sign of corruption, even if err also wraps an SQLite error.
	if isContextError(err) {
		return store.ErrUnavailable
	}

	switch primaryCode(err) {
	case lib.SQLITE_CORRUPT, lib.SQLITE_NOTADB, lib.SQLITE_MISMATCH: // MISMATCH means a value of the wrong type
		return store.ErrCorrupt
	// The store's writes should never violate a constraint, so the stored rows must be wrong.
	case lib.SQLITE_CONSTRAINT:
		return store.ErrCorrupt
	case lib.SQLITE_ERROR: // the generic code, which SQLite returns if a table or column is missing
		return store.ErrCorrupt
	case lib.SQLITE_FULL:
		return store.ErrNoSpace
	case lib.SQLITE_BUSY:
		return store.ErrLocked
	case lib.SQLITE_READONLY:
		return store.ErrReadOnly
	}
	// Any other error, such as an I/O error, may be temporary and is no sign of corruption.
	return store.ErrUnavailable
}

// primaryCode returns the primary result code of an SQLite error, which is the low byte of its extended code. It
// returns SQLITE_OK if err is nil or does not come from SQLite.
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

// sortableInstant converts a time to an SQL parameter in Unix microseconds. The zero time becomes the smallest integer,
// so that it sorts before all other times.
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

// checkUsable returns [store.ErrUnavailable] if the store is closed or ctx has ended.
func (s *Store) checkUsable(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return translate(ctx.Err())
}

// idArray encodes district IDs as one SQL parameter, a JSON array such as "[1,2,3]". It implements
// [sqlstore.Dialect.IDs].
func idArray(ids []int64) any { return strings.ReplaceAll(fmt.Sprint(ids), " ", ",") }

// caseArray encodes case IDs as one SQL parameter, a JSON array of hexadecimal strings. It implements
// [sqlstore.Dialect.CaseIDs].
func caseArray(ids []uuid.UUID) any {
	quoted := make([]string, len(ids))
	for i, id := range ids {
		quoted[i] = `"` + hex.EncodeToString(id[:]) + `"`
	}
	return "[" + strings.Join(quoted, ",") + "]"
}
