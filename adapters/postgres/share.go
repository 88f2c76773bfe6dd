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
//   - the writes of all districts leave about an eighth of the pool to reads, because an unreachable standby stops them all;
//   - the transactions that run a program's function have half of the pool;
//   - on Citus each worker has an equal part, and so have the statements that ask all workers.
//
// The zero value limits nothing. It is safe for concurrent use.
type shares struct {
	pool      int
	placement atomic.Pointer[placement] // nil unless the districts are spread

	mu   sync.Mutex
	used map[shareKey]*share
}

// placement says on which workers the districts were when the directory was last read.
type placement struct {
	hosts map[int64]string // by district
	share int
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
	users    int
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
func (s *shares) place(all []store.Listing) {
	p := &placement{hosts: make(map[int64]string, len(all))}
	workers := map[string]bool{}
	for _, l := range all {
		p.hosts[sqlstore.DistrictID(l.Name)] = l.Host
		workers[l.Host] = true
	}
	p.share = max(minHostShare, s.pool/(len(workers)+1))
	s.placement.Store(p)
}

// take waits for a slot of a share, and returns the function that gives it back.
func (s *shares) take(ctx context.Context, k shareKey, size int) (_ *share, release func(), err error) {
	s.mu.Lock()
	sh := s.used[k]
	if sh == nil {
		if sh = (&share{slots: make(chan struct{}, max(1, size))}); s.used == nil {
			s.used = map[shareKey]*share{}
		}
		s.used[k] = sh
	}
	sh.users++
	s.mu.Unlock()
	leave := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if sh.users--; sh.users == 0 && !sh.isLocked.Load() {
			delete(s.used, k)
		}
	}
	select {
	case sh.slots <- struct{}{}:
	default:
		select {
		case sh.slots <- struct{}{}:
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(statementTimeout):
			err = fmt.Errorf("%w: earlier statements for this district or its worker have not returned", store.ErrUnavailable)
		}
	}
	if err != nil {
		leave()
		return nil, nil, err
	}
	return sh, func() { <-sh.slots; leave() }, nil
}

// onHost runs a statement within the share of the worker that it asks, if any. first is its first
// parameter, or nil.
func (s *shares) onHost(ctx context.Context, statement string, first any, run func() error) error {
	p := s.placement.Load()
	if p == nil {
		return run()
	}
	k := shareKey{kind: ofHost}
	switch first := first.(type) {
	case int64:
		k.host = p.hosts[first]
	case districtIDs:
		k.host = p.hosts[first.first]
	default:
		if k.kind = ofAllHosts; statement == sqlHosts || !strings.Contains(statement, "district") { // the coordinator answers it
			return run()
		}
	}
	_, release, err := s.take(ctx, k, p.share)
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

// write makes one attempt at a write within its shares. district is an id if it concerns one.
func (s *shares) write(ctx context.Context, district any, run func() error) error {
	id, isDistrict := district.(int64)
	if !isDistrict || s.pool == 0 {
		return run()
	}
	writers, release, err := s.take(ctx, shareKey{kind: ofWriters, district: id}, maxWriters)
	if err != nil {
		return err
	}
	defer release()
	if writers.isLocked.Load() {
		_, release, err := s.take(ctx, shareKey{kind: ofLocked}, s.pool/4)
		if err != nil {
			return err
		}
		defer release()
	}
	return s.onHost(ctx, "", id, func() error {
		_, release, err := s.take(ctx, shareKey{kind: ofAllWriters}, s.pool-(s.pool+4)/8)
		if err != nil {
			return err
		}
		defer release()
		err = run()
		writers.isLocked.Store(hasState(err, "55P03"))
		return err
	})
}
