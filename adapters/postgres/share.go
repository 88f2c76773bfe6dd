package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Limits on the use of the connection pool, in connections. See [shares].
const (
	// maxWriters is how many connections may write to one district at once. More would not help, because the writes
	// take turns locking the district's row.
	maxWriters = 2
	// minHostShare is a lower bound on each Citus worker's connection limit. It exceeds maxWriters, so that writes
	// waiting for one locked district cannot block the whole worker.
	minHostShare = 2 * maxWriters
)

// shares is a set of semaphores that keep stuck statements from using up the connection pool. Each semaphore, called a
// share, limits one kind of work. A statement takes a slot in every share that applies to it before it asks for a
// connection. The limits are:
//
//   - The writes of one district may use two connections.
//   - Districts whose last write timed out on a lock may together use a quarter of the pool for writes.
//   - The writes of all districts must leave about an eighth of the pool for reads, because an unreachable standby
//     blocks every write.
//   - Calls of [Store.CommitWith] may use half of the pool.
//   - On Citus, each worker gets an equal part of the pool. Statements that go to all workers get one further part.
//
// The zero value limits nothing. It is safe for concurrent use.
type shares struct {
	pool      int                       // the number of connections in the pool
	placement atomic.Pointer[placement] // nil until the directory of a Citus cluster has been read

	mu   sync.Mutex
	used map[shareKey]*share
}

// placement records which Citus worker had each district when [Store.Directory] was last called.
type placement struct {
	hosts map[int64]string // worker addresses by district id
	share int              // the connection limit for each worker
}

// shareKey identifies one of the semaphores in [shares], each of which limits the database connections for one kind of
// work. Some kinds have a separate semaphore for each district (ofWriters) or for each Citus worker (ofHost). The
// district or host field then says which one is meant, and is otherwise zero.
type shareKey struct {
	kind     shareKind
	district int64
	host     string
}

// shareKind selects one of the connection limits listed at [shares].
type shareKind uint8

const (
	ofWriters shareKind = iota
	ofLocked
	ofAllWriters
	ofHost
	ofAllHosts
	ofJoined
)

// share is a semaphore that limits how many database connections one kind of work may use, such as the writes to one
// district.
//
// A share is created on demand, and normally deleted when it has no users. It is kept while isLocked is set, because
// the district's next write needs that flag.
type share struct {
	slots    chan struct{}
	users    int         // number of goroutines that hold or await a slot; guarded by shares.mu
	isLocked atomic.Bool // the district's last write timed out on a lock, so its next write has a stricter limit
}

// districtIDs is a statement parameter that lists district ids. On Citus, the store limits the connections used for
// each worker, so it must know which worker a statement goes to. The first id is enough to tell, because the engine
// only combines districts that are on the same worker.
type districtIDs struct {
	first   int64
	encoded encodedArray
}

// Value implements [driver.Valuer].
func (d districtIDs) Value() (driver.Value, error) { return d.encoded.Value() }

// place records which Citus worker has each district, so that statements can be counted against that worker's
// connection limit.
//
// It also recomputes that limit. Each worker gets an equal part of the pool, and one more part is for statements that
// go to all workers. For example, 20 connections and 3 workers give four parts of 5.
func (s *shares) place(directory []store.Listing) {
	hosts := make(map[int64]string, len(directory))
	workers := map[string]bool{}
	for _, listing := range directory {
		hosts[sqlstore.DistrictID(listing.Name)] = listing.Host
		workers[listing.Host] = true
	}

	parts := len(workers) + 1
	s.placement.Store(&placement{hosts: hosts, share: max(minHostShare, s.pool/parts)})
}

// take acquires a slot in the semaphore identified by key, waiting if necessary. If the semaphore does not exist, take
// creates it with size slots. On success, it returns the semaphore and a release function, which the caller must call
// exactly once.
func (s *shares) take(ctx context.Context, key shareKey, size int) (_ *share, release func(), err error) {
	taken := s.addUser(key, size)
	if err := taken.awaitSlot(ctx); err != nil {
		s.removeUser(key, taken)
		return nil, nil, err
	}

	release = func() {
		<-taken.slots
		s.removeUser(key, taken)
	}
	return taken, release, nil
}

// addUser returns the semaphore for key, and increments its reference count. If the semaphore does not exist, addUser
// creates it with the given number of slots, but at least one. Each call must be matched by a call of removeUser.
func (s *shares) addUser(key shareKey, size int) *share {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.used == nil {
		s.used = map[shareKey]*share{}
	}
	found := s.used[key]
	if found == nil {
		found = &share{slots: make(chan struct{}, max(1, size))}
		s.used[key] = found
	}
	found.users++
	return found
}

// removeUser decrements a semaphore's reference count, and deletes the semaphore when the count reaches zero. It keeps
// a semaphore whose isLocked flag is set. That flag records that a write to a district timed out on a lock, and the
// district's next write needs to see it.
func (s *shares) removeUser(key shareKey, used *share) {
	s.mu.Lock()
	defer s.mu.Unlock()

	used.users--
	if used.users == 0 && !used.isLocked.Load() {
		delete(s.used, key)
	}
}

// awaitSlot acquires a slot in the semaphore. It fails if ctx ends or statementTimeout passes before a slot is free.
func (s *share) awaitSlot(ctx context.Context) error {
	// Try without blocking first, to avoid the cost of a timer.
	select {
	case s.slots <- struct{}{}:
		return nil
	default:
	}

	select {
	case s.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(statementTimeout):
		return fmt.Errorf("%w: earlier statements for this district or its worker have not returned", store.ErrUnavailable)
	}
}

// onHost runs a callback that sends an SQL statement, after waiting until the Citus worker concerned is below its
// connection limit. This keeps a hung worker from tying up the whole pool. Without Citus, it does not wait.
//
// Pass the statement's text and its first SQL argument, or nil if it has none. If that argument is a district id or a
// list of them, it determines the worker.
func (s *shares) onHost(ctx context.Context, statement string, first any, run func() error) error {
	placed := s.placement.Load()
	if placed == nil { // no Citus, or the directory has not been read yet
		return run()
	}

	// The directory lists the worker (host) of each district. Districts created since it was last read have the host
	// "", and so share one limit.
	var key shareKey
	switch first := first.(type) {
	case int64:
		key = shareKey{kind: ofHost, host: placed.hosts[first]}
	case districtIDs:
		key = shareKey{kind: ofHost, host: placed.hosts[first.first]}
	default:
		// The first argument names no district. If the SQL still mentions districts, assume that it reads them all, and
		// so goes to every worker. sqlHosts is an exception: it names the table "district" only to compute shards, and
		// does not read it.
		staysOnCoordinator := statement == sqlHosts || !strings.Contains(statement, "district")
		if staysOnCoordinator {
			return run()
		}
		key = shareKey{kind: ofAllHosts}
	}

	_, release, err := s.take(ctx, key, placed.share)
	if err != nil {
		return err
	}
	defer release()
	return run()
}

// firstOf returns the first of a statement's arguments, or nil if there are none.
func firstOf(args []any) any {
	if len(args) == 0 {
		return nil
	}
	return args[0]
}

// write performs a database write, while preventing any one district from using too many connections. It waits for a
// slot under each applicable limit in [shares], and then calls the run function once.
//
// Pass the district's id as an int64. For a write that is not for a single district, pass any other value; no limits
// then apply.
func (s *shares) write(ctx context.Context, district any, run func() error) error {
	id, isDistrict := district.(int64)
	// Do not limit a write to several districts or to none. The zero value of shares, whose pool is 0, limits nothing
	// either.
	if !isDistrict || s.pool == 0 {
		return run()
	}

	writers, release, err := s.take(ctx, shareKey{kind: ofWriters, district: id}, maxWriters)
	if err != nil {
		return err
	}
	defer release()

	// The district's last write timed out on a lock, so this write will probably wait too. Keep many such districts
	// from filling the pool.
	if writers.isLocked.Load() {
		_, release, err := s.take(ctx, shareKey{kind: ofLocked}, s.pool/4)
		if err != nil {
			return err
		}
		defer release()
	}

	return s.onHost(ctx, "", id, func() error {
		leftToReads := (s.pool + 4) / 8 // an eighth, rounded
		_, release, err := s.take(ctx, shareKey{kind: ofAllWriters}, s.pool-leftToReads)
		if err != nil {
			return err
		}
		defer release()

		// Record whether this write timed out on a lock, for the district's next write.
		err = run()
		writers.isLocked.Store(hasState(err, stateLockNotAvailable))
		return err
	})
}
