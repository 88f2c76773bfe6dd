// Package sqlite keeps cases in one SQLite file: the store of a single
// machine. What it has acknowledged survives kill -9 and power loss (WAL,
// synchronous FULL), and several processes may share the file.
//
// One connection writes, in transactions begun as writers (_txlock=immediate:
// a transaction that begins as a reader and turns writer fails in spite of
// the busy timeout), some others read. A copy is made by the engine ([Write] keeps
// it from being half there), never of the file without its WAL.
//
//	s, err := sqlite.Open(ctx, sqlite.Config{Path: "motcua.db", Mode: sqlite.Create})
//	if err != nil { … }
//	defer s.Close()
package sqlite

import (
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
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
	copied  string     // folder of a copy that is read in its stead, "" for none
	writer  *sqlx.DB   // nil when opened for reading
	conn    *sqlx.Conn // its one connection, on which everything is written
	readers *sqlx.DB
	virtual bool
	copy    store.Copy // what the file was when it was opened; whoever writes has the token
	wall    func() time.Time

	token chan struct{} // holds one element while somebody writes

	mu       sync.Mutex
	prepared map[statementKey]*sqlx.Stmt
	closed   bool
}

// Close waits for the write under way, then frees the file.
func (s *Store) Close() error {
	s.token <- struct{}{}
	defer func() { <-s.token }()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	var errs []error
	for _, st := range s.prepared {
		errs = append(errs, st.Close())
	}
	if s.conn != nil {
		errs = append(errs, s.conn.Close())
	}
	for _, db := range []*sqlx.DB{s.readers, s.writer} { // the writer last: it empties the WAL
		if db != nil {
			errs = append(errs, db.Close())
		}
	}
	errs = append(errs, os.RemoveAll(s.copied))
	return translate(errors.Join(errs...))
}

// write runs do in one durable transaction. The context ends the waiting for
// the writer's turn; a transaction once begun runs to its end, so that a
// caller who gives up does not tear a batch of others.
func (s *Store) write(ctx context.Context, do func(*tx) error) error {
	release, err := s.turn(ctx)
	if err != nil {
		return err
	}
	defer release()
	ctx = context.WithoutCancel(ctx)
	t, err := s.conn.BeginTxx(ctx, nil)
	if err != nil {
		return translate(err)
	}
	w := &tx{ctx: ctx, s: s}
	if !s.copy.At.IsZero() { // no more: somebody goes on from it
		_, err = w.exec(sqlUndate)
	}
	if err == nil {
		err = do(w)
	}
	if err != nil {
		_ = t.Rollback() // what made it fail says more
		return translate(err)
	}
	if err := t.Commit(); err != nil {
		return translate(err)
	}
	s.copy = store.Copy{}
	return nil
}

// turn waits until nobody else writes.
func (s *Store) turn(ctx context.Context) (release func(), err error) {
	if s.conn == nil {
		return nil, store.ErrReadOnly
	}
	if err := s.open(ctx); err != nil {
		return nil, err
	}
	select {
	case s.token <- struct{}{}:
		return func() { <-s.token }, nil
	case <-ctx.Done():
		return nil, translate(ctx.Err())
	}
}

// tx is a write transaction. Its statements are prepared on the connection,
// which is inside the transaction while there is one.
type tx struct {
	ctx context.Context
	s   *Store
}

func (t *tx) exec(statement string, args ...any) (int64, error) {
	st, err := t.s.statement(t.ctx, t.s.conn, statement)
	if err != nil {
		return 0, err
	}
	res, err := st.ExecContext(t.ctx, args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

// get reads one row, and reports false when there is none.
func (t *tx) get(dest any, statement string, args ...any) (bool, error) {
	st, err := t.s.statement(t.ctx, t.s.conn, statement)
	if err != nil {
		return false, err
	}
	err = st.GetContext(t.ctx, dest, args...)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, err
}

// get reads one row outside a transaction; ErrNotFound when there is none.
func (s *Store) get(ctx context.Context, dest any, statement string, args ...any) error {
	st, err := s.statement(ctx, s.readers, statement)
	if err != nil {
		return translate(err)
	}
	return translate(st.GetContext(ctx, dest, args...))
}

// all reads rows outside a transaction into the slice at dest.
func (s *Store) all(ctx context.Context, dest any, statement string, args ...any) error {
	st, err := s.statement(ctx, s.readers, statement)
	if err != nil {
		return translate(err)
	}
	return translate(st.SelectContext(ctx, dest, args...))
}

// statementKey identifies a statement prepared on the readers' pool or on the writer's connection.
type statementKey struct {
	on   sqlx.PreparerContext
	text string
}

// fromPostgres translates the statements of package sqlstore.
var fromPostgres = strings.NewReplacer("motcua.", "", "$", "?")

// statement returns a prepared statement, preparing it on first use.
func (s *Store) statement(ctx context.Context, on sqlx.PreparerContext, statement string) (*sqlx.Stmt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	key := statementKey{on, statement}
	if st := s.prepared[key]; st != nil {
		return st, nil
	}
	st, err := sqlx.PreparexContext(ctx, on, fromPostgres.Replace(statement))
	if err != nil {
		return nil, err
	}
	s.prepared[key] = st
	return st, nil
}

type districtRow struct {
	ID           int64            `db:"district_id"`
	Name         string           `db:"name"`
	LogSize      int64            `db:"log_size"`
	RegisterSize int64            `db:"register_size"`
	LastAt       sqlstore.Instant `db:"last_at"`
	Fence        int64            `db:"fence"`
	LeaseOwner   []byte           `db:"lease_owner"`
	LeaseUntil   sqlstore.Instant `db:"lease_until"`
}

// district reads a district's row inside a transaction, where it stays so.
func (t *tx) district(name string) (districtRow, error) {
	var d districtRow
	found, err := t.get(&d, sqlDistrict, name)
	if err == nil && !found {
		err = fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	return d, err
}

// Rows implements [store.Cases], one district after the other.
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	ids := map[string][]string{}
	for _, k := range keys {
		ids[k.District] = append(ids[k.District], hex.EncodeToString(k.Case[:]))
	}
	there := make(map[store.Key]store.Row, len(keys))
	for district, named := range ids {
		list, err := json.Marshal(named)
		if err != nil {
			return nil, err
		}
		var found []sqlstore.CaseRow
		if err := s.all(ctx, &found, sqlCasesNamed, sqlstore.DistrictID(district), string(list)); err != nil {
			return nil, err
		}
		for i := range found {
			row, err := found[i].Row(district)
			if err != nil {
				return nil, err
			}
			there[store.Key{District: district, Case: row.Case}] = row
		}
	}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		rows[i] = there[k]
	}
	return rows, nil
}

// Lease implements [store.Leases].
func (s *Store) Lease(ctx context.Context, name string, owner uuid.UUID, life time.Duration) (fence int64, err error) {
	if err := store.CheckLease(owner, life); err != nil {
		return 0, err
	}
	err = s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err != nil {
			return err
		}
		now := s.wallNow()
		if string(d.LeaseOwner) != string(owner[:]) {
			if now.Before(d.LeaseUntil.Time) {
				return fmt.Errorf("district %q: %w", name, store.ErrFenced)
			}
			d.Fence++
		}
		fence = d.Fence
		_, err = t.exec(sqlTakeLease, d.ID, fence, owner[:], micros(now.Add(life)))
		return err
	})
	if err != nil {
		return 0, err
	}
	return fence, nil
}

// wallNow is the wall clock, cut to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// micros writes an instant; the zero time is NULL.
func micros(t time.Time) sql.NullInt64 {
	return sql.NullInt64{Int64: t.UnixMicro(), Valid: !t.IsZero()}
}

// blob writes an id; uuid.Nil is NULL.
func blob(id uuid.UUID) any {
	if id == uuid.Nil {
		return nil
	}
	return id[:]
}

// bytesOf writes bytes that are not nullable.
func bytesOf(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// translate turns what the driver says into the errors of the port, once.
// What is one already stays as it is.
func translate(err error) error {
	if err == nil || store.IsStoreError(err) {
		return err
	}
	kind := store.ErrUnavailable
	if errors.Is(err, sql.ErrNoRows) {
		kind = store.ErrNotFound
	} else if e, ok := errors.AsType[*sqlite.Error](err); ok && !isContextError(err) {
		switch e.Code() & 0xff { // the primary result code
		case lib.SQLITE_CORRUPT, lib.SQLITE_NOTADB, lib.SQLITE_MISMATCH:
			kind = store.ErrCorrupt
		case lib.SQLITE_CONSTRAINT: // values and keys are checked before they are written, so the stored rows are wrong
			kind = store.ErrCorrupt
		case lib.SQLITE_ERROR: // a table or column that a statement names is missing
			kind = store.ErrCorrupt
		case lib.SQLITE_READONLY:
			kind = store.ErrReadOnly
		}
	}
	return fmt.Errorf("%w: %w", kind, err)
}

func isContextError(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
