// Package postgres keeps cases in PostgreSQL 15 or later: the store of many
// districts and many nodes. What it has acknowledged is on the server's disk.
//
// A batch is one call of one function, one transaction, one round trip. The
// function holds the rows of the batch's districts, in ascending order, and
// gives the entries their positions under them. Everything else that writes
// is a function too: the application role may call functions and read tables,
// and can change no row by itself. Functions bear a version, so that two
// versions of this program can work on one database.
//
// It does no retrying of what may have happened: when a connection breaks the
// outcome is unknown, and the caller sends the same batch again. What the
// server has certainly rolled back (a deadlock, a lock not to be had) is done
// again here. No session state is relied on, so that a pooler in transaction
// mode may stand between, as long as the URL is not the owner's.
//
//	s, err := postgres.Open(ctx, postgres.Config{URL: "postgres://motcua@db/motcua", Mode: postgres.Create})
//	if err != nil { … }
//	defer s.Close()
//
// # Setting up a server
//
// An administrator makes the owner, the database and the role at work:
//
//	create role motcua login password '…';      -- owns the tables
//	create role motcua_app nologin;             -- what the program works as
//	grant motcua_app to motcua;
//	create database motcua owner motcua template template0 encoding 'UTF8';
//	create role motcua_node login password '…' in role motcua_app;   -- for machines that never migrate
//
// The owner's address migrates, then works as motcua_app; that of motcua_node
// works as it is. sslmode is verify-full unless the address says otherwise, and
// disable on the same machine. Only the address of motcua_node may go through a
// pooler in transaction mode: the role that the owner takes on would stay with a
// connection that others use. Addresses with passwords belong in MOTCUA_DB, as
// anybody on a machine can see its command lines; they are never printed.
//
// # Settings
//
// Each new connection is looked at. [Open] refuses a server ([SettingsError], with
// setting, value, wanted value and reason) unless
//
//   - fsync and full_page_writes are on, and synchronous_commit is on (local
//     without standbys) for the role and the database, too: else a power cut loses
//     what was acknowledged;
//   - default_transaction_isolation is read committed, on which the commit function
//     rests, and the server is no standby;
//   - server_encoding is UTF8;
//   - max_prepared_transactions is 0, but with Citus: a forgotten one holds its locks
//     for ever;
//   - autovacuum and track_counts are on;
//   - the role at work is no superuser, has no BYPASSRLS, owns no table, and may not
//     change the journal;
//   - the clocks of machine and server are at most 2 s apart.
//
// Config.Unsafe goes ahead all the same. [Store.Warnings] names what only costs
// speed.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var (
	_ store.Store     = (*Store)(nil)
	_ store.WallClock = (*Store)(nil)
)

// Store is a pool of connections to one database, safe for concurrent use.
type Store struct {
	sqlstore.Reader
	db       *sqlx.DB
	idle     int // connections kept open
	readOnly bool
	virtual  bool
	wall     func() time.Time
	refused  []Setting
	warned   []Setting
	closed   atomic.Bool

	holdersLock sync.Mutex
	holders     map[string]time.Time // see judgeHolders
}

// Warnings are the settings of the server that cost speed, as they stood when the
// store was opened, and what Health finds.
func (s *Store) Warnings(ctx context.Context) ([]Setting, error) {
	held, err := s.Health(ctx)
	return slices.Concat(s.warned, held), err
}

// Refused are the settings that cost safety, which Config.Unsafe let pass.
func (s *Store) Refused() []Setting { return s.refused }

// Close frees the connections. A write under way is finished by the server.
func (s *Store) Close() error {
	if s.closed.Swap(true) {
		return nil
	}
	return translate(s.db.Close())
}

// open says whether the store can still be used.
func (s *Store) open(ctx context.Context) error {
	if s.closed.Load() {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	return translate(ctx.Err())
}

// get reads one row; ErrNotFound when there is none.
func (s *Store) get(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, func() error { return s.db.GetContext(ctx, dest, statement, args...) })
}

// all reads rows into the slice at dest.
func (s *Store) all(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, func() error { return s.db.SelectContext(ctx, dest, statement, args...) })
}

// read reads once more when the connection was one that had broken while it
// lay idle.
func (s *Store) read(ctx context.Context, do func() error) error {
	if err := s.open(ctx); err != nil {
		return err
	}
	err := retry(ctx, do)
	if err != nil && s.lost(err) {
		err = retry(ctx, do)
	}
	return translate(err)
}

// write does something that changes rows. The context ends the waiting; what
// was sent runs to its end, so that a caller who gives up does not tear a
// batch of others, and costs no connection. do must not touch what the caller
// still uses.
func (s *Store) write(ctx context.Context, do func(context.Context) error) error {
	if s.readOnly {
		return store.ErrReadOnly
	}
	if err := s.open(ctx); err != nil {
		return err
	}
	run := func() error {
		// Bounded by the server and the network. A context that can end would cost
		// a timer and two goroutines for each call.
		free := context.WithoutCancel(ctx)
		err := retry(free, func() error { return do(free) })
		if err != nil {
			s.lost(err)
		}
		return translate(err)
	}
	if ctx.Done() == nil {
		return run()
	}
	done := make(chan error, 1)
	go func() { done <- run() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return translate(ctx.Err())
	}
}

// call calls a function that writes and answers with one value.
func call[T any](ctx context.Context, s *Store, statement string, args ...any) (answer T, err error) {
	var got T
	err = s.write(ctx, func(ctx context.Context) error { return s.db.GetContext(ctx, &got, statement, args...) })
	if err == nil {
		answer = got
	}
	return answer, err
}

// lost reports whether an error means a broken connection. Those that lie
// idle are then closed: they broke with it, and each would cost an error.
func (s *Store) lost(err error) bool {
	if !isLost(err) || s.closed.Load() {
		return false
	}
	s.db.SetMaxIdleConns(-1)
	s.db.SetMaxIdleConns(s.idle)
	return true
}

// Rows implements [store.Cases].
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	if len(keys) == 0 {
		return nil, s.open(ctx)
	}
	if len(keys) == 1 { // the server plans this in half the time
		var c sqlstore.CaseRow
		err := s.get(ctx, &c, sqlCase, sqlstore.DistrictID(keys[0].District), keys[0].Case[:])
		if errors.Is(err, store.ErrNotFound) {
			return make([]store.Row, 1), nil
		}
		if err != nil {
			return nil, err
		}
		row, err := c.Row(keys[0].District)
		return []store.Row{row}, err
	}
	districts, cases := array{of: oid.T_int8}, array{of: oid.T_uuid}
	for _, k := range keys {
		districts.int(sqlstore.DistrictID(k.District))
		cases.id(k.Case)
	}
	var found []struct {
		N int64 `db:"n"`
		sqlstore.CaseRow
	}
	if err := s.all(ctx, &found, sqlRows, districts.bytes(), cases.bytes()); err != nil {
		return nil, err
	}
	rows := make([]store.Row, len(keys))
	for i := range found {
		n := found[i].N - 1
		var err error
		if rows[n], err = found[i].Row(keys[n].District); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// Erase implements [store.PrivateValues]. No statement can read the values again.
// Their bytes leave the table's file with its next vacuum, and the write-ahead
// log, its archive and the backups when those are thrown away.
func (s *Store) Erase(ctx context.Context, name string, id uuid.UUID, names ...string) (int, error) {
	list := array{of: oid.T_text}
	for _, field := range names {
		list.text(field)
	}
	return call[int](ctx, s, sqlErase, sqlstore.DistrictID(name), id, list.bytes())
}

// SetSecret implements [store.PrivateValues].
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}
	switch said, err := call[int](ctx, s, sqlAdopt, sqlstore.DistrictID(name), secret); {
	case err != nil:
		return err
	case said == saidUnknown:
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	case said != saidDone:
		return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
	}
	return nil
}
