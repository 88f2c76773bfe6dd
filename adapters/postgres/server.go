package postgres

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Server = (*Store)(nil)

// server is what tells one life of a database from another.
type server struct {
	// system names the cluster, the database, the schema and its tables. A dump that is restored gets another.
	system string
	// tables is the OID of one table, which stands for all. It can change under an open connection.
	tables int64
	// timeline changes when a standby is promoted, and after recovery to an instant.
	timeline string
	// started is when the server's process began, and now is its clock.
	started, now time.Time
	// standbys are those that are connected. Every commit waits for at least the synchronous ones.
	standbys, synchronous int64
	// waitsForStandby is true if commits need a standby, whether or not one is connected.
	waitsForStandby bool
	// readsArchive is true if the server has a restore_command, as a recovery to an instant usually leaves it.
	readsArchive bool
}

func serverOf(f facts) server {
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(f[name], 10, 64) // the statement gives it in this form
		return n
	}
	instant := func(name string) time.Time {
		t, _ := time.Parse(time.RFC3339Nano, f[name]) // likewise
		return t
	}
	v := server{
		system: f["system"] + "/" + f["tables"], tables: number("tables"), timeline: f["timeline"],
		started: instant("started"), now: instant("now"), standbys: number("standbys"),
		readsArchive: f["restore_command"] == "true",
	}
	if v.waitsForStandby = f["synchronous_standby_names"] != ""; v.waitsForStandby {
		// Without pg_read_all_stats the states are hidden, but commits do wait for one standby.
		v.synchronous = max(number("synchronous"), min(v.standbys, 1))
	}
	return v
}

// life changes whenever the server is restarted or replaced.
func (v server) life() string { return fmt.Sprint(v.system, v.timeline, v.started.UnixMicro()) }

// recordedServer is the server on which the database was last known to be whole.
type recordedServer struct {
	System   string    `db:"system"`
	Timeline string    `db:"timeline"`
	At       time.Time `db:"at"`
}

// rewind says what it means that a database, which was recorded to be on r, is now on v.
//
// Every new timeline counts. The record on a standby is as stale as the rest of it, so it cannot show that
// nothing was missed.
//
// A recovery from a base backup begins a timeline as a promotion does. But its server started after the record was
// written, and either reads an archive or started long after. A standby that looks the same is taken for such a copy,
// which is the safer mistake.
func (r recordedServer) rewind(v server) store.Rewind {
	if r.At.IsZero() || r.System == v.system && r.Timeline == v.timeline {
		return store.Rewind{}
	}
	return store.Rewind{
		Occasion: fmt.Sprintf("%s/%s/%d", v.system, v.timeline, r.At.UnixMicro()), Since: r.At.UTC(),
		IsCopy: r.System != v.system || v.readsArchive && v.started.After(r.At) || v.started.Sub(r.At) > maxStandbyDowntime,
	}
}

const (
	// recordInterval is how often the record of a server is renewed.
	recordInterval = time.Minute
	// maxStandbyDowntime is how long after its record a server may have started and still count as a standby.
	maxStandbyDowntime = time.Hour
)

// gate keeps the store closed from when it finds a new life of its server until the nodes are ready
// for it. Calls fail instead of waiting, because what they would write was decided in the old one.
type gate struct {
	isClosed atomic.Bool
	tables   atomic.Int64 // those of life, or 0 if no node uses the store

	mu       sync.Mutex
	life     string // the one that the nodes are ready for
	handlers []store.Reconnect
}

var errReconnecting = fmt.Errorf("%w: the server has been restarted or replaced", store.ErrUnavailable)

// OnReconnect implements [store.Server].
func (s *Store) OnReconnect(ctx context.Context, f store.Reconnect) error {
	if s.readOnly {
		return nil
	}
	v, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	err = s.reconcile(ctx, v, func(r store.Rewind) error {
		if r.Occasion == "" {
			return nil
		}
		return f(ctx, s, r)
	})
	if err != nil {
		return err
	}
	s.gate.mu.Lock()
	defer s.gate.mu.Unlock()
	s.gate.life = v.life()
	s.gate.handlers = append(slices.Clip(s.gate.handlers), f)
	s.gate.tables.Store(v.tables)
	return nil
}

// CheckServer implements [store.Server].
func (s *Store) CheckServer(ctx context.Context) error {
	v, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	if err := s.admit(ctx, v); err != nil {
		return err
	}
	if s.readOnly {
		return nil
	}
	return s.reconcile(ctx, v, func(r store.Rewind) error {
		if r.Occasion == "" {
			return nil
		}
		return s.reconnect(ctx, v) // the rows of an earlier time were put under the running server
	})
}

// Item implements [store.Items]. Tokens and sessions are items, so it returns none from tables that
// were restored under a node, until the node has begun its epochs.
func (s *Store) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	known := s.gate.tables.Load()
	item, err := s.readItem(ctx, kind, district, name)
	if err == nil && known != 0 && item.Tables != known {
		return nil, s.replaced(ctx)
	}
	return item.Value, err
}

// itemRow is the value of an item, and the result of sqlTables after it was read.
type itemRow struct {
	Value  []byte
	Tables int64
}

func (s *Store) readItem(ctx context.Context, kind, district, name string) (item itemRow, err error) {
	if !s.distributed {
		err = s.get(ctx, &item, sqlItemAndTables, sqlstore.DistrictID(district), kind, name)
		return item, err
	}
	if item.Value, err = s.Reader.Item(ctx, kind, district, name); err != nil {
		return item, err
	}
	err = s.get(ctx, &item.Tables, sqlTables) // a worker has other tables
	return item, err
}

// ifSameTables makes a commit statement do nothing, and return no row, in tables that the nodes are
// not ready for. Citus sends only a bare call to a worker, so there it changes nothing.
func (s *Store) ifSameTables(statement string) string {
	if known := s.gate.tables.Load(); known != 0 && !s.distributed {
		return statement + fmt.Sprintf(sqlIfSameTables, known)
	}
	return statement
}

// replaced makes the nodes ready for new tables, and returns the error of the call that found them.
func (s *Store) replaced(ctx context.Context) error {
	if err := s.CheckServer(ctx); err != nil && !errors.Is(err, errReconnecting) {
		return fmt.Errorf("%w: %s", errReconnecting, err.Error())
	}
	return errReconnecting
}

func (s *Store) readServer(ctx context.Context) (server, error) {
	var rows []struct{ Name, Value string }
	err := s.all(ctx, &rows, sqlServer)
	f := facts{}
	for _, r := range rows {
		f[r.Name] = r.Value
	}
	return serverOf(f), err
}

// admitConnection is admit for a new connection.
func (s *Store) admitConnection(ctx context.Context, conn driver.QueryerContext) error {
	f, err := readFacts(ctx, conn, sqlServer)
	if err != nil {
		return err
	}
	return s.admit(ctx, serverOf(f))
}

// admit returns nil if the nodes are ready for a server. Otherwise it makes them so, and fails.
func (s *Store) admit(ctx context.Context, v server) error {
	s.gate.mu.Lock()
	isReady := len(s.gate.handlers) == 0 || s.gate.life == v.life()
	s.gate.mu.Unlock()
	if isReady {
		return nil
	}
	return errors.Join(errReconnecting, s.reconnect(ctx, v))
}

// reconnect closes the gate and calls the handlers, with connections of their own.
func (s *Store) reconnect(ctx context.Context, v server) error {
	if s.gate.isClosed.Swap(true) {
		return errReconnecting
	}
	defer s.gate.isClosed.Store(false)
	s.gate.mu.Lock()
	handlers := s.gate.handlers
	s.gate.mu.Unlock()
	ctx = context.WithoutCancel(ctx) // it is done for all callers
	side, err := s.reopen(ctx, sideConns)
	if err != nil {
		return err
	}
	defer side.Close()
	err = side.reconcile(ctx, v, func(r store.Rewind) (err error) {
		for _, f := range handlers {
			err = errors.Join(err, f(ctx, side, r))
		}
		return err
	})
	if err != nil {
		return err
	}
	s.gate.mu.Lock()
	defer s.gate.mu.Unlock()
	s.gate.life = v.life()
	s.gate.tables.Store(v.tables)
	return nil
}

// sideConns is the size of the pool that the handlers of a reconnection get.
const sideConns = 4

// reopen opens the same database with another pool.
func (s *Store) reopen(ctx context.Context, conns int) (*Store, error) {
	c := s.config
	c.Mode = Existing
	c.Virtual = false
	c.Conns = conns
	return Open(ctx, c)
}

// reconcile compares a server with the record, has handle deal with the result, and then renews the record.
func (s *Store) reconcile(ctx context.Context, v server, handle func(store.Rewind) error) error {
	var r recordedServer
	if err := s.get(ctx, &r, sqlRecordedServer); err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if err := handle(r.rewind(v)); err != nil {
		return err
	}
	if r.System == v.system && r.Timeline == v.timeline && v.now.Sub(r.At) < recordInterval {
		return nil
	}
	_, err := call[bool](ctx, s, sqlRecordServer, v.system, v.timeline)
	return err
}

// CheckStandbys returns a warning if standbys are connected and none is synchronous.
func (s *Store) CheckStandbys(ctx context.Context) ([]Setting, error) {
	v, err := s.readServer(ctx)
	return v.checkStandbys(), err
}

func (v server) checkStandbys() []Setting {
	if v.standbys == 0 || v.synchronous > 0 {
		return nil
	}
	return []Setting{{
		Name: "synchronous_standby_names", Value: "''", Wanted: "'*'",
		Why: i18n.T("no standby is synchronous, so a failover can lose acknowledged commits"),
	}}
}
