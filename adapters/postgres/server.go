package postgres

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Server = (*Store)(nil)

// server describes the running server and its database, with enough detail to detect a restart, a failover or a
// restore.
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

// serverOf decodes the result of sqlServer.
func serverOf(reported facts) server {
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(reported[name], 10, 64) // the statement gives it in this form
		return n
	}
	instant := func(name string) time.Time {
		t, _ := time.Parse(time.RFC3339Nano, reported[name]) // likewise
		return t
	}

	decoded := server{
		system:          reported["system"] + "/" + reported["tables"],
		tables:          number("tables"),
		timeline:        reported["timeline"],
		started:         instant("started"),
		now:             instant("now"),
		standbys:        number("standbys"),
		waitsForStandby: reported["synchronous_standby_names"] != "",
		readsArchive:    reported["restore_command"] == "true",
	}
	// Without pg_read_all_stats the states of standbys are hidden, and none is counted as synchronous. So if commits
	// wait for a standby and any is connected, at least one is taken to be synchronous. If they do not wait, none is.
	if decoded.waitsForStandby {
		decoded.synchronous = max(number("synchronous"), min(decoded.standbys, 1))
	}
	return decoded
}

// incarnation identifies one run of the server with one database. It changes whenever the server is restarted or
// replaced.
func (v server) incarnation() string { return fmt.Sprint(v.system, v.timeline, v.started.UnixMicro()) }

// recordedServer is the server on which the database was last known to be whole.
type recordedServer struct {
	System   string    `db:"system"`
	Timeline string    `db:"timeline"`
	At       time.Time `db:"at"`
}

// rewind says whether a database that was recorded to be on r, and is now on current, may have been rolled back.
//
// Every new timeline counts. The record on a standby is as stale as the rest of it, so it cannot show that
// nothing was missed.
func (r recordedServer) rewind(current server) store.Rewind {
	wasNeverRecorded := r.At.IsZero()
	if wasNeverRecorded || r.matches(current) {
		return store.Rewind{}
	}

	// A recovery from a base backup begins a timeline as a promotion does. But its server started after the record
	// was written, and either reads an archive or started long after. A standby that looks the same is taken for such
	// a copy, which is the safer mistake.
	isOtherDatabase := r.System != current.system
	isFromArchive := current.readsArchive && current.started.After(r.At)
	startedLongAfter := current.started.Sub(r.At) > maxStandbyDowntime

	return store.Rewind{
		Occasion: fmt.Sprintf("%s/%s/%d", current.system, current.timeline, r.At.UnixMicro()),
		IsCopy:   isOtherDatabase || isFromArchive || startedLongAfter,
		Since:    r.At.UTC(),
	}
}

// matches reports whether a server has the recorded database, on the recorded timeline.
func (r recordedServer) matches(current server) bool {
	return r.System == current.system && r.Timeline == current.timeline
}

const (
	// recordInterval is how often the record of a server is renewed.
	recordInterval = time.Minute
	// maxStandbyDowntime is how long after its record a server may have started and still count as a standby.
	maxStandbyDowntime = time.Hour
)

// gate keeps the store closed from when it finds a new incarnation of its server until the nodes are ready
// for it. Calls fail instead of waiting, because what they would write was decided under the old one.
type gate struct {
	isClosed atomic.Bool
	tables   atomic.Int64 // server.tables of the incarnation, or 0 if no node uses the store

	mu          sync.Mutex
	incarnation string            // the one that the nodes are ready for
	handlers    []store.Reconnect // those of OnReconnect
}

var errReconnecting = fmt.Errorf("%w: the server has been restarted or replaced", store.ErrUnavailable)

// OnReconnect implements [store.Server].
func (s *Store) OnReconnect(ctx context.Context, handler store.Reconnect) error {
	// A read-only store can neither handle a rollback nor record the server, so it never calls the handler.
	if s.readOnly {
		return nil
	}

	// The database may have been rolled back before this node started.
	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	err = s.reconcile(ctx, current, func(rewind store.Rewind) error {
		// The node has decided nothing under an earlier run of the server, so only a sign of a rollback concerns it.
		if rewind.Occasion == "" {
			return nil
		}
		return handler(ctx, s, rewind)
	})
	if err != nil {
		return err
	}

	s.gate.mu.Lock()
	defer s.gate.mu.Unlock()
	s.gate.incarnation = current.incarnation()
	s.gate.handlers = append(s.gate.handlers, handler)
	s.gate.tables.Store(current.tables)
	return nil
}

// CheckServer implements [store.Server].
func (s *Store) CheckServer(ctx context.Context) error {
	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	if err := s.admit(ctx, current); err != nil {
		return err
	}
	// The rest handles a rollback and renews the record of the server, and both need to write.
	if s.readOnly {
		return nil
	}

	return s.reconcile(ctx, current, func(rewind store.Rewind) error {
		if rewind.Occasion == "" { // there is no sign of a rollback
			return nil
		}
		// admit saw no change of server, and yet the record names another database or timeline. That happens if the rows
		// of a backup from there, including its record, are loaded into the existing tables of the running server.
		return s.reconnect(ctx, current)
	})
}

// Item implements [store.Items]. Tokens and sessions are items, so it returns none from tables that
// were restored under a node, until the node has begun its epochs.
func (s *Store) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	knownTables := s.gate.tables.Load()
	item, err := s.readItem(ctx, kind, district, name)
	if err != nil {
		return nil, err
	}

	if knownTables != 0 && item.Tables != knownTables {
		return nil, s.replaced(ctx)
	}
	return item.Value, nil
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

	// The item lies on a worker, whose tables have other OIDs. So a second statement asks the coordinator.
	item.Value, err = s.Reader.Item(ctx, kind, district, name)
	if err != nil {
		return item, err
	}
	err = s.get(ctx, &item.Tables, sqlTables)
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
	if err := s.all(ctx, &rows, sqlServer); err != nil {
		return server{}, err
	}

	reported := facts{}
	for _, row := range rows {
		reported[row.Name] = row.Value
	}
	return serverOf(reported), nil
}

// admitConnection is admit for a new connection.
func (s *Store) admitConnection(ctx context.Context, conn driver.QueryerContext) error {
	reported, err := readFacts(ctx, conn, sqlServer)
	if err != nil {
		return err
	}
	return s.admit(ctx, serverOf(reported))
}

// admit returns nil if the nodes are ready for a server. Otherwise it prepares them, and still fails, because the
// call that found the server was decided under the previous one.
func (s *Store) admit(ctx context.Context, current server) error {
	s.gate.mu.Lock()
	isReady := len(s.gate.handlers) == 0 || s.gate.incarnation == current.incarnation()
	s.gate.mu.Unlock()

	if isReady {
		return nil
	}
	return errors.Join(errReconnecting, s.reconnect(ctx, current))
}

// reconnect prepares the nodes for a server by calling their handlers, while the gate is closed. If a handler fails,
// the gate opens again but keeps the old incarnation, so that the next check of the server tries again.
func (s *Store) reconnect(ctx context.Context, current server) error {
	wasClosed := s.gate.isClosed.Swap(true)
	if wasClosed { // another call is doing the work
		return errReconnecting
	}
	defer s.gate.isClosed.Store(false)

	s.gate.mu.Lock()
	handlers := s.gate.handlers
	s.gate.mu.Unlock()

	// The work is done for all callers, so this one may not cancel it.
	ctx = context.WithoutCancel(ctx)

	// This store refuses reads and writes now, so the handlers need another.
	side, err := s.reopen(ctx, s.config.sideConns())
	if err != nil {
		return err
	}
	defer side.Close()

	err = side.reconcile(ctx, current, func(rewind store.Rewind) (err error) {
		for _, handler := range handlers {
			err = errors.Join(err, handler(ctx, side, rewind))
		}
		return err
	})
	if err != nil {
		return err
	}

	s.gate.mu.Lock()
	defer s.gate.mu.Unlock()
	s.gate.incarnation = current.incarnation()
	s.gate.tables.Store(current.tables)
	return nil
}

// sideConns returns the size of the pool that the handlers of a reconnection get.
func (c Config) sideConns() int {
	if c.DB != nil { // a program's pool may have no more than spareConns left
		return spareConns
	}
	return 4
}

// reopen opens the same database with another pool.
func (s *Store) reopen(ctx context.Context, conns int) (*Store, error) {
	config := s.config
	config.Mode = Existing
	config.Virtual = false
	config.Conns = conns
	return Open(ctx, config)
}

// reconcile compares a server with the record, and has handle deal with the result. It then renews the record, unless
// that is recent and matches the server.
func (s *Store) reconcile(ctx context.Context, current server, handle func(store.Rewind) error) error {
	var recorded recordedServer // stays zero if no server has been recorded yet
	if err := s.get(ctx, &recorded, sqlRecordedServer); err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}

	// Renewing the record erases the sign of a rollback, so the rollback must be handled first.
	if err := handle(recorded.rewind(current)); err != nil {
		return err
	}

	isRecent := current.now.Sub(recorded.At) < recordInterval
	if recorded.matches(current) && isRecent {
		return nil
	}
	_, err := call[bool](ctx, s, sqlRecordServer, current.system, current.timeline)
	return err
}

// CheckStandbys returns a warning if standbys are connected and none is synchronous.
func (s *Store) CheckStandbys(ctx context.Context) ([]Setting, error) {
	current, err := s.readServer(ctx)
	if err != nil {
		return nil, err
	}
	return current.checkStandbys(), nil
}

func (v server) checkStandbys() []Setting {
	if v.standbys == 0 || v.synchronous > 0 {
		return nil
	}
	return []Setting{{
		Name:   "synchronous_standby_names",
		Value:  "''",
		Wanted: "'*'",
		Why:    i18n.T("no standby is synchronous, so a failover can lose acknowledged commits"),
	}}
}
