// Package postgres keeps cases in PostgreSQL 15 or later, for many districts and many nodes. An
// acknowledged commit is on the server's disk.
//
// A batch is one call of one SQL function: one transaction and one round trip. The function locks
// the rows of the batch's districts in ascending order, and assigns log positions under those
// locks. Every other write is a function too: the application role may call functions and read
// tables, but cannot change a row directly. Function names carry a version, so that two releases
// can share a database.
//
// The store never retries a write that may have happened. If a connection breaks, the outcome is
// unknown and the caller sends the same batch again. It does retry what the server has certainly
// rolled back, such as a deadlock or a lock timeout. It prepares statements only on a connection that
// ends at the server itself, so it works through a pooler in transaction mode, unless the URL is the
// owner's.
//
//	s, err := postgres.Open(ctx, postgres.Config{URL: "postgres://motcua@db/motcua", Mode: postgres.Create})
//	if err != nil { … }
//	defer s.Close()
//
// A district that is locked, or a worker of Citus that hangs, holds only a share of the pool.
//
// # Setting up a server
//
// The guide cmd/motcua/docs/province.md creates the database and three roles: the owner motcua, the
// application role motcua_app, and motcua_node for machines that never migrate.
//
// With the owner's URL the store migrates and then switches to motcua_app. With the URL of
// motcua_node it does neither. Only that URL may go through a pooler in transaction mode, because
// the owner's switch of role would stay on a connection that others use. sslmode defaults to
// verify-full, or to disable for a server on the same machine. Put a URL with a password in
// MOTCUA_DB, because every user of a machine can see command lines. Passwords are never printed.
//
// The URL may list a server and its standbys, as in postgres://motcua@db1:5432,db2:5432/motcua. The
// store connects to the one that accepts writes, and so follows a failover; see [store.Server].
//
// # Settings
//
// Every new connection checks the server. [Open] returns a [SettingsError], with each setting, its
// value, the wanted value and the reason, unless
//
//   - fsync and full_page_writes are on, and synchronous_commit is on (or local, without standbys),
//     also for the role and the database; otherwise a power cut loses acknowledged commits;
//   - default_transaction_isolation is read committed, which the commit function needs, and the
//     server is not a standby;
//   - server_encoding is UTF8;
//   - max_prepared_transactions is 0, because a forgotten prepared transaction holds its locks
//     for ever (a server with the Citus extension is exempt);
//   - autovacuum and track_counts are on;
//   - the application role is not a superuser, has no BYPASSRLS, owns no table, and cannot change
//     the journal;
//   - the clocks of this machine and the server are at most 2 s apart.
//
// Config.Unsafe skips these refusals. [Store.Warnings] lists settings that only cost speed.
//
// # Citus
//
// In a database with the extension citus, the tables of districts are distributed by district, and
// the store sends each write as one command to the worker that has the district. [Open] checks the
// settings of every worker that answers, and [Store.CheckWorkers] does so again.
package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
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
	config    Config
	connector *connector
	gate      gate
	shares    shares
	db        *sqlx.DB
	idle      int // connections kept open
	readOnly  bool
	virtual   bool
	wall      func() time.Time
	refused   []Setting
	warned    []Setting
	closed    atomic.Bool

	// distributed is true if Citus has spread the districts over its workers.
	distributed bool
	// apart is true if no statement may write or look up cases of two districts. Only tests set it
	// without distributed.
	apart bool

	blockersMu   sync.Mutex
	blockersSeen map[string]time.Time // see evaluateBlockers
	watch        watch
	hungWorkers  sync.Map // when a worker last failed to answer in time, by host
}

// Warnings returns the settings that cost speed, as they were at Open, and the findings of Health,
// CheckWorkers and CheckStandbys.
func (s *Store) Warnings(ctx context.Context) ([]Setting, error) {
	blockers, err := s.Health(ctx)
	if err != nil {
		return nil, err
	}
	workers, err := s.CheckWorkers(ctx)
	if err != nil {
		return nil, err
	}
	standbys, err := s.CheckStandbys(ctx)
	return slices.Concat(s.warned, blockers, workers, standbys), err
}

// Refused returns the unsafe settings that Config.Unsafe let pass.
func (s *Store) Refused() []Setting { return s.refused }

// Pool describes the connections that serve reads and commits.
func (s *Store) Pool() sql.DBStats { return s.db.Stats() }

// Close closes the connections. The server finishes a write in progress.
func (s *Store) Close() error {
	if s.closed.Swap(true) {
		return nil
	}
	return translate(s.db.Close())
}

// checkUsable fails if the store or its gate is closed, or ctx has ended.
func (s *Store) checkUsable(ctx context.Context) error {
	if s.closed.Load() {
		return fmt.Errorf("%w: closed", store.ErrUnavailable)
	}
	if s.gate.isClosed.Load() {
		return errReconnecting
	}
	return translate(ctx.Err())
}

// get reads one row. It returns ErrNotFound if there is none.
func (s *Store) get(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, args, func() error { return s.db.GetContext(ctx, dest, statement, args...) })
}

// all reads rows into the slice at dest.
func (s *Store) all(ctx context.Context, dest any, statement string, args ...any) error {
	return s.read(ctx, statement, args, func() error { return s.db.SelectContext(ctx, dest, statement, args...) })
}

// read runs a query, and repeats it once if the connection turns out to be broken.
func (s *Store) read(ctx context.Context, statement string, args []any, do func() error) error {
	if err := s.checkUsable(ctx); err != nil {
		return err
	}
	return translate(s.shares.onHost(ctx, statement, firstOf(args), func() error {
		err := retry(ctx, do)
		isWorkerHung := s.distributed && errors.Is(err, os.ErrDeadlineExceeded) // a second attempt would hang as long
		if err != nil && s.dropIdleIfLost(err) && !isWorkerHung {
			err = retry(ctx, do)
		}
		if hasState(err, "57014") { // how lib/pq reports the end of a context
			err = cmp.Or(ctx.Err(), err)
		}
		return err
	}))
}

// write runs do, which changes rows. district is the id of the one that it writes, if it is one.
//
// Cancelling ctx only stops the wait: once started, do runs to its end, so that one caller neither
// aborts a batch of others nor costs a connection. do may therefore outlive the call, and must not
// touch memory that the caller still uses.
func (s *Store) write(ctx context.Context, district any, do func(context.Context) error) error {
	if s.readOnly {
		return store.ErrReadOnly
	}
	if err := s.checkUsable(ctx); err != nil {
		return err
	}
	if err := s.checkStandby(ctx); err != nil {
		return err
	}
	run := func() error {
		// The server's timeouts and the read deadline bound the call. A cancellable context would
		// cost a timer and two goroutines each time.
		detached := context.WithoutCancel(ctx)
		return translate(retry(ctx, func() error {
			return s.shares.write(ctx, district, func() error {
				unconfirmed := s.connector.unconfirmed.Load()
				err := do(detached)
				if err != nil {
					s.dropIdleIfLost(err)
				} else if s.connector.unconfirmed.Load() != unconfirmed { // perhaps another write's, but a repeat is safe
					err = fmt.Errorf("%w: the wait for the synchronous standby was cancelled", store.ErrUnavailable)
				}
				return err
			})
		}))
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

// call calls an SQL function that writes, and returns its result.
func call[T any](ctx context.Context, s *Store, statement string, args ...any) (result T, err error) {
	var got T
	err = s.write(ctx, firstOf(args), func(ctx context.Context) error { return s.db.GetContext(ctx, &got, statement, args...) })
	if err != nil {
		return result, err
	}
	result = got
	return result, nil
}

// dropIdleIfLost reports whether err means a broken connection, and if so closes the idle ones.
// They have probably broken too, and each would cause another error.
func (s *Store) dropIdleIfLost(err error) bool {
	if !isLost(err) || s.closed.Load() || s.distributed && isOfWorker(err) {
		return false
	}
	s.db.SetMaxIdleConns(-1)
	s.db.SetMaxIdleConns(s.idle)
	return true
}

// Rows implements [store.Cases].
func (s *Store) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	if len(keys) == 0 {
		return nil, s.checkUsable(ctx)
	}
	if !slices.ContainsFunc(keys, func(k store.Key) bool { return k.District != keys[0].District }) {
		return s.districtRows(ctx, keys)
	}
	if !s.apart {
		return s.mixedRows(ctx, keys)
	}
	byDistrict := map[string][]store.Key{}
	for _, k := range keys {
		byDistrict[k.District] = append(byDistrict[k.District], k)
	}
	found := map[string][]store.Row{}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		if found[k.District] == nil {
			var err error
			if found[k.District], err = s.districtRows(ctx, byDistrict[k.District]); err != nil {
				return nil, err
			}
		}
		rows[i] = found[k.District][0]
		found[k.District] = found[k.District][1:]
	}
	return rows, nil
}

// districtRows is Rows for the keys of one district.
func (s *Store) districtRows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	ids := make([]uuid.UUID, len(keys))
	for i, k := range keys {
		ids[i] = k.Case
	}
	var found []sqlstore.CaseRow
	if err := s.all(ctx, &found, sqlRows, sqlstore.DistrictID(keys[0].District), caseArray(ids)); err != nil {
		return nil, err
	}
	byID := make(map[uuid.UUID]*sqlstore.CaseRow, len(found))
	for i := range found {
		byID[found[i].CaseID.UUID] = &found[i]
	}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		if c := byID[k.Case]; c != nil {
			var err error
			if rows[i], err = c.Row(k.District); err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// mixedRows is Rows for the keys of several districts on one server.
func (s *Store) mixedRows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	districts := array{elem: oid.T_int8}
	cases := array{elem: oid.T_uuid}
	for _, k := range keys {
		districts.int(sqlstore.DistrictID(k.District))
		cases.id(k.Case)
	}
	var found []struct {
		N int64 `db:"n"`
		sqlstore.CaseRow
	}
	if err := s.all(ctx, &found, sqlMixedRows, districts.bytes(), cases.bytes()); err != nil {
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
