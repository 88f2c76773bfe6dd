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

// server describes the running PostgreSQL server and its database, in enough detail to detect a restart, a failover or
// a restore.
type server struct {
	// system identifies the cluster, database, schema and tables. Restoring a dump changes it.
	system string
	// tables is the OID of the table motcua.server. It changes if the tables are recreated, which can happen while a
	// connection stays open.
	tables int64
	// timeline changes when a standby is promoted, and after a point-in-time recovery.
	timeline string
	// started is when the server process started, and now is the server's current time.
	started, now time.Time
	// standbys is the number of connected standbys, and synchronous is how many of them are synchronous.
	standbys, synchronous int64
	// waitsForStandby is true if commits must wait for a standby, whether or not one is connected.
	waitsForStandby bool
	// readsArchive is true if restore_command is set, as it usually still is after a point-in-time recovery.
	readsArchive bool
}

// serverOf builds a description of the PostgreSQL server from the results of the query sqlServer.
func serverOf(reported facts) server {
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(reported[name], 10, 64) // the query returns a valid number
		return n
	}
	instant := func(name string) time.Time {
		t, _ := time.Parse(time.RFC3339Nano, reported[name]) // the query returns a valid time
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
	// Without pg_read_all_stats, the standbys' states are hidden and none is reported as synchronous. So assume at
	// least one synchronous standby if commits wait for a standby and any standby is connected.
	if decoded.waitsForStandby {
		decoded.synchronous = max(number("synchronous"), min(decoded.standbys, 1))
	}
	return decoded
}

// incarnation returns a string that identifies this run of the server and its database. The string changes whenever the
// server is restarted or replaced.
func (v server) incarnation() string { return fmt.Sprint(v.system, v.timeline, v.started.UnixMicro()) }

// recordedServer is the row in which the database remembers its own server. It holds the server's identity and
// PostgreSQL timeline, and the time when they were last confirmed. If the row does not match the running server, the
// database has been restored or has failed over, and may have lost commits.
type recordedServer struct {
	System   string    `db:"system"`
	Timeline string    `db:"timeline"`
	At       time.Time `db:"at"`
}

// rewind reports whether the database may have lost commits through a failover or a restore. It compares the running
// server with r, the database's record of the server that it last ran on. It returns the zero Rewind if the two match,
// or if there is no record yet.
//
// Every failover counts as a possible loss, because the record cannot show whether the promoted standby had received
// all commits.
func (r recordedServer) rewind(current server) store.Rewind {
	wasNeverRecorded := r.At.IsZero()
	if wasNeverRecorded || r.matches(current) {
		return store.Rewind{}
	}

	// Distinguish a restored backup (IsCopy) from a promoted standby. Any of these signs suggests a backup:
	//
	//   - The database has another identity.
	//   - The server reads a WAL archive, and started after the record was written.
	//   - The server started long after the record was written.
	//
	// A standby can show the last two signs too, but mistaking it for a backup is the safer error.
	isOtherDatabase := r.System != current.system
	isFromArchive := current.readsArchive && current.started.After(r.At)
	startedLongAfter := current.started.Sub(r.At) > maxStandbyDowntime

	return store.Rewind{
		Occasion: fmt.Sprintf("%s/%s/%d", current.system, current.timeline, r.At.UnixMicro()),
		IsCopy:   isOtherDatabase || isFromArchive || startedLongAfter,
		Since:    r.At.UTC(),
	}
}

// matches reports whether the running server has the same database and PostgreSQL timeline as the recorded server r.
func (r recordedServer) matches(current server) bool {
	return r.System == current.system && r.Timeline == current.timeline
}

const (
	// recordInterval is how often the stored [recordedServer] row is refreshed.
	recordInterval = time.Minute
	// maxStandbyDowntime helps to tell a failover from a restore. A server that started more than this long after
	// recordedServer.At is treated as a restored backup, and not as a promoted standby.
	maxStandbyDowntime = time.Hour
)

// gate stops the store's reads and writes after the database server has been restarted or replaced, until the engine
// has recovered. The engine recovers in the handlers that it registers with [Store.OnReconnect], and the gate is closed
// while they run. Calls fail during that time instead of waiting, because they are based on data from the previous
// server.
type gate struct {
	isClosed atomic.Bool
	tables   atomic.Int64 // the table OID last seen, which a restore changes; 0 if no handler is registered

	mu          sync.Mutex
	incarnation string            // identifies the run of the server that the engine last caught up with
	handlers    []store.Reconnect // registered by OnReconnect
}

var errReconnecting = fmt.Errorf("%w: the server has been restarted or replaced", store.ErrUnavailable)

// OnReconnect implements [store.Server]. It registers a handler to be called whenever the database server has been
// restarted or replaced. The engine uses the handler to recover, because such a server may have lost recent commits.
//
// A failover or a restore may also have happened before this process started. If the database shows signs of one,
// OnReconnect calls the handler immediately.
func (s *Store) OnReconnect(ctx context.Context, handler store.Reconnect) error {
	// Never call the handler in a read-only store, because recovering from lost commits requires writing.
	if s.readOnly {
		return nil
	}

	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	err = s.reconcile(ctx, current, func(rewind store.Rewind) error {
		// An empty Occasion means that there is no sign of lost commits. The server may have restarted, but that does
		// not matter yet, because the engine has no state from its earlier run.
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

// CheckServer implements [store.Server]. It checks whether the database server has been restarted or replaced, and if
// so calls the handlers registered with [Store.OnReconnect]. Call it every few seconds, because a connection pooler can
// keep connections open across such a change.
func (s *Store) CheckServer(ctx context.Context) error {
	current, err := s.readServer(ctx)
	if err != nil {
		return err
	}
	if err := s.admit(ctx, current); err != nil {
		return err
	}
	// Stop here in a read-only store, because recovering from lost commits requires writing.
	if s.readOnly {
		return nil
	}

	return s.reconcile(ctx, current, func(rewind store.Rewind) error {
		if rewind.Occasion == "" { // there is no sign of lost commits
			return nil
		}
		// The server itself has not changed, or s.admit would have noticed. Yet the database says that it last ran on a
		// different server. This happens if another server's backup is loaded into the existing tables.
		return s.reconnect(ctx, current)
	})
}

// Item implements [store.Items]. It returns the value of one item in the key-value store, or ErrNotFound.
//
// If the tables have been replaced by a restored backup, Item fails with ErrUnavailable until the engine has handled
// the restore. This matters because access tokens and sessions are items, and the backup's copies of them may be out of
// date.
func (s *Store) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	knownTables := s.gate.tables.Load()
	item, err := s.readItem(ctx, kind, district, name)
	if err != nil {
		return nil, err
	}

	if knownTables != 0 && item.Tables != knownTables {
		return nil, s.handleReplacedTables(ctx)
	}
	return item.Value, nil
}

// itemRow is the result of reading one item from the key-value store. Besides the item's Value, it has Tables, an id
// that changes whenever the database's tables are recreated. The id lets the reader notice that a backup has been
// restored.
type itemRow struct {
	Value  []byte
	Tables int64
}

// readItem reads one item from the key-value store. It also returns an id of the database's tables, so that the caller
// can detect that they have been replaced by a restore.
func (s *Store) readItem(ctx context.Context, kind, district, name string) (item itemRow, err error) {
	if !s.distributed {
		err = s.get(ctx, &item, sqlItemAndTables, sqlstore.DistrictID(district), kind, name)
		return item, err
	}

	// On Citus the item is on a worker, whose tables have different OIDs. Ask the coordinator in a second query.
	item.Value, err = s.Reader.Item(ctx, kind, district, name)
	if err != nil {
		return item, err
	}
	err = s.get(ctx, &item.Tables, sqlTables)
	return item, err
}

// ifSameTables keeps a commit from writing to tables that have just been restored from a dump. It appends a condition
// to the commit's SQL statement. If the tables have been recreated since the store last checked, the statement then
// writes nothing and returns no row.
//
// The store tracks its tables only once [Store.OnReconnect] has been called, so there is no condition before that. Nor
// is there one on Citus, which can route only a plain function call to a worker.
func (s *Store) ifSameTables(statement string) string {
	if known := s.gate.tables.Load(); known != 0 && !s.distributed {
		return statement + fmt.Sprintf(sqlIfSameTables, known)
	}
	return statement
}

// handleReplacedTables is called when an operation finds that the database's tables have been replaced, as by restoring
// a dump. It runs [Store.CheckServer], so that the engine can recover. It always returns an error that wraps
// errReconnecting, which the operation should pass on to its caller.
func (s *Store) handleReplacedTables(ctx context.Context) error {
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

// admitConnection uses a new connection to check whether the database server has been restarted or replaced. If so, it
// calls the [Store.OnReconnect] handlers, so that the engine can recover. It then returns an error, because the
// operation that needs the connection was based on data from the previous server.
func (s *Store) admitConnection(ctx context.Context, conn driver.QueryerContext) error {
	reported, err := readFacts(ctx, conn, sqlServer)
	if err != nil {
		return err
	}
	return s.admit(ctx, serverOf(reported))
}

// admit checks whether the database server has been restarted or replaced, given its current description. It returns
// nil if the server is unchanged, or if no [Store.OnReconnect] handler is registered.
//
// Otherwise it calls the handlers. It then returns an error even if they succeed, because the operation that noticed
// the change was based on data from the previous server.
func (s *Store) admit(ctx context.Context, current server) error {
	s.gate.mu.Lock()
	isReady := len(s.gate.handlers) == 0 || s.gate.incarnation == current.incarnation()
	s.gate.mu.Unlock()

	if isReady {
		return nil
	}
	return errors.Join(errReconnecting, s.reconnect(ctx, current))
}

// reconnect calls the [Store.OnReconnect] handlers after the database server has been restarted or replaced. The store
// refuses reads and writes while they run. If all handlers succeed, the store accepts the given server from then on. If
// a handler fails, the next check of the server calls the handlers again.
func (s *Store) reconnect(ctx context.Context, current server) error {
	wasClosed := s.gate.isClosed.Swap(true)
	if wasClosed { // another goroutine is already reconnecting
		return errReconnecting
	}
	defer s.gate.isClosed.Store(false)

	s.gate.mu.Lock()
	handlers := s.gate.handlers
	s.gate.mu.Unlock()

	// Ignore cancellation, because all users of the store depend on this work.
	ctx = context.WithoutCancel(ctx)

	// Open a second store for the handlers, because this store now refuses reads and writes.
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

// sideConns returns the pool size for the temporary second store that the engine uses to recover after the database
// server has been restarted or replaced.
func (c Config) sideConns() int {
	if c.DB != nil { // a program's pool may have no more than spareConns left
		return spareConns
	}
	return 4
}

// reopen opens a second store on the same database, for work that needs its own connections, such as a long
// transaction. The conns parameter is the size of the new pool. The new store is writable even if s is read-only. The
// caller must close it.
func (s *Store) reopen(ctx context.Context, conns int) (*Store, error) {
	config := s.config
	config.Mode = Existing
	config.Virtual = false
	config.Conns = conns
	return Open(ctx, config)
}

// reconcile checks whether the database may have lost commits through a failover or a restore. The database keeps a
// record of the server that it last ran on, and reconcile compares that record with the running server.
//
// It always passes the result to the given callback. A zero Rewind means that there is no sign of a loss. If the
// callback succeeds, reconcile brings the record up to date.
func (s *Store) reconcile(ctx context.Context, current server, handle func(store.Rewind) error) error {
	var recorded recordedServer // stays zero if no server has been recorded yet
	if err := s.get(ctx, &recorded, sqlRecordedServer); err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}

	// Handle any loss first, because updating the record erases the evidence of it.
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

// CheckStandbys returns a warning if the server has standbys but none is synchronous, because a failover could then
// lose acknowledged commits. Otherwise it returns an empty list.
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
