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

// The limits of shares, in connections.
const (
	// maxWriters is enough for a district, whose writes take turns at its row anyway.
	maxWriters = 2
	// minHostShare leaves room on a worker beside the writers of a locked district.
	minHostShare = 2 * maxWriters
)

// shares divides the pool, so that statements which are stuck cannot take all of it. A statement
// waits for each share that applies to it before it asks for a connection:
//
//   - a district has two connections for its writes;
//   - all districts whose last write gave up on a lock have a quarter of the pool together;
//   - the writes of all districts leave about an eighth of the pool to reads, because an unreachable standby stops
//     them all;
//   - the transactions that run a program's function have half of the pool;
//   - on Citus each worker has an equal part, and so have the statements that ask all workers.
//
// The zero value limits nothing. It is safe for concurrent use.
type shares struct {
	pool      int                       // the size of the pool
	placement atomic.Pointer[placement] // nil unless the districts are spread

	mu   sync.Mutex
	used map[shareKey]*share
}

// placement says on which workers the districts were when the directory was last read.
type placement struct {
	hosts map[int64]string // by district
	share int              // the size of each worker's share
}

// shareKey names a share.
type shareKey struct {
	kind     shareKind
	district int64
	host     string
}

type shareKind uint8

const (
	ofWriters shareKind = iota
	ofLocked
	ofAllWriters
	ofHost
	ofAllHosts
	ofJoined
)

// share is a semaphore. It exists only while it is held, waited for or locked.
type share struct {
	slots    chan struct{}
	users    int         // how many hold a slot or wait for one; guarded by shares.mu
	isLocked atomic.Bool // the district's last write gave up on a lock
}

// districtIDs is a parameter that lists districts. The engine names only those of one host together.
type districtIDs struct {
	first   int64
	encoded encodedArray
}

// Value implements [driver.Valuer].
func (d districtIDs) Value() (driver.Value, error) { return d.encoded.Value() }

// place records the directory of a Citus cluster.
func (s *shares) place(directory []store.Listing) {
	hosts := make(map[int64]string, len(directory))
	workers := map[string]bool{}
	for _, listing := range directory {
		hosts[sqlstore.DistrictID(listing.Name)] = listing.Host
		workers[listing.Host] = true
	}

	parts := len(workers) + 1 // one more for the statements that ask all workers
	s.placement.Store(&placement{hosts: hosts, share: max(minHostShare, s.pool/parts)})
}

// take waits for a slot of a share, and returns the function that gives it back. size is the number of slots, if the
// share does not exist yet.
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

// addUser returns a share, which it creates if necessary. The share exists at least until removeUser is called.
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

// removeUser deletes a share with its last user. That of a locked district stays, so that its next write knows.
func (s *shares) removeUser(key shareKey, used *share) {
	s.mu.Lock()
	defer s.mu.Unlock()

	used.users--
	if used.users == 0 && !used.isLocked.Load() {
		delete(s.used, key)
	}
}

// awaitSlot occupies a slot. It fails if none becomes free within statementTimeout, or before ctx ends.
func (s *share) awaitSlot(ctx context.Context) error {
	// A free slot is taken without the cost of a timer.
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

// onHost runs a statement within the share of the worker that it asks, if any. first is its first
// parameter, or nil. That parameter is the district wherever a statement has one.
func (s *shares) onHost(ctx context.Context, statement string, first any, run func() error) error {
	placed := s.placement.Load()
	if placed == nil { // there are no workers, or the directory that names them has not been read yet
		return run()
	}

	// The districts that were not in the directory at its last reading have the host "", and so use one share.
	var key shareKey
	switch first := first.(type) {
	case int64:
		key = shareKey{kind: ofHost, host: placed.hosts[first]}
	case districtIDs:
		key = shareKey{kind: ofHost, host: placed.hosts[first.first]}
	default:
		// A statement that mentions districts without selecting one is taken to go to every worker. sqlHosts
		// mentions the table district only to compute shards, and does not read it.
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

// firstOf returns the first parameter of a statement, or nil.
func firstOf(args []any) any {
	if len(args) == 0 {
		return nil
	}
	return args[0]
}

// write makes one attempt at a write within its shares. A write takes none unless district is the id of a district.
func (s *shares) write(ctx context.Context, district any, run func() error) error {
	id, isDistrict := district.(int64)
	// A batch of several districts, or a write of none, such as that of definitions, has no district's share to wait
	// for. Open sets the size of the pool. It is 0 in the zero value of shares, which limits nothing.
	if !isDistrict || s.pool == 0 {
		return run()
	}

	writers, release, err := s.take(ctx, shareKey{kind: ofWriters, district: id}, maxWriters)
	if err != nil {
		return err
	}
	defer release()

	// This write will probably wait for the lock too, and many such districts must not fill the pool.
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

		// Remember for the district's next write whether this one gave up on a lock.
		err = run()
		writers.isLocked.Store(hasState(err, stateLockNotAvailable))
		return err
	})
}
