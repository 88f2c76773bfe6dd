package health

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Work is a kind of work that can stall.
type Work uint8

// The kinds of work.
const (
	// Committing is writing the changes of cases.
	Committing Work = iota
	// Growing is any write that needs more space on the database's disk.
	Growing
	// Reading is reading a district while other districts answer.
	Reading
	// Background is a pass over a district, a subscription's reading of a log, or a call of a job.
	Background
	// Lagging is background work that has not ended, whether or not anything fails. See [Monitor.Lags].
	Lagging
)

// Stall is work that has failed on every attempt since some time.
type Stall struct {
	Work Work
	// District is "" if the work concerns no single district.
	District string
	// Since is when the first of those attempts began, and Last when the latest failed with Err. Both are read from
	// Config.LocalNow.
	Since, Last time.Time
	Err         error
}

// stallMemory is how long a stall lasts without another attempt. Work that nobody repeats is no longer waiting.
const stallMemory = 2 * time.Minute

// stallKey identifies a piece of work. source tells the pieces of background work apart.
type stallKey struct {
	work     Work
	district string
	source   *FailureLog
}

// pendingCommit is a call of Commit that has not returned.
type pendingCommit struct {
	changes []store.Change
	began   time.Time
}

// record records the result of an attempt that took some time.
func (m *Monitor) record(k stallKey, took time.Duration, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err == nil {
		delete(m.current, k)
		return
	}
	now := m.localNow()
	began := now.Add(-took)
	if errors.Is(err, store.ErrNoSpace) {
		if k = (stallKey{work: Growing, district: k.district}); m.directory.Host(k.district) == "" {
			k.district = "" // all districts are on that disk
		}
	}
	if earlier, ok := m.current[k]; ok && !earlier.isOver(now) {
		began = earlier.Since
	}
	m.current[k] = Stall{Work: k.work, District: k.district, Since: began, Last: now, Err: err}
}

// RecordRead records whether the loop could read a district.
func (m *Monitor) RecordRead(district string, err error) {
	m.record(stallKey{work: Reading, district: district}, 0, err)
}

// BeginCommit records that a call of Commit begins, and returns the function that records its result. The failure of a
// batch that mixes districts is blamed on none, because each is then sent alone.
func (m *Monitor) BeginCommit(changes []store.Change) (end func(error)) {
	first, began := &changes[0], time.Now()
	m.mu.Lock()
	m.pending[first] = pendingCommit{changes, began}
	m.mu.Unlock()
	return func(err error) {
		m.mu.Lock()
		delete(m.pending, first)
		for i := 0; err == nil && len(m.current) > 0 && i < len(changes); i++ {
			m.endCommitting(changes[i].Row.District)
		}
		m.mu.Unlock()
		if err != nil && !slices.ContainsFunc(changes, func(c store.Change) bool { return c.Row.District != first.Row.District }) {
			m.record(stallKey{work: Committing, district: first.Row.District}, time.Since(began), err)
		}
	}
}

// endCommitting ends a district's stall of [Committing], if it has one. Apart from a lock, the cause is seldom one
// district's, so it also ends those of the other districts on its machine, which may not write again for a while. The
// caller holds m.mu.
func (m *Monitor) endCommitting(district string) {
	own := stallKey{work: Committing, district: district}
	ended, ok := m.current[own]
	if delete(m.current, own); ok && !errors.Is(ended.Err, store.ErrLocked) {
		maps.DeleteFunc(m.current, func(k stallKey, other Stall) bool {
			return k.work == Committing && !errors.Is(other.Err, store.ErrLocked) && m.directory.Host(k.district) == m.directory.Host(district)
		})
	}
}

// isOver reports whether nobody has repeated the work for stallMemory. Only [Monitor.ProbeSpace] ends a stall
// of [Growing].
func (s Stall) isOver(now time.Time) bool { return s.Work != Growing && now.Sub(s.Last) > stallMemory }

var errUnfinished = errors.New("a commit has not returned")

// Stalls returns the work of this node that is failing, and the commits that hang, in no order. It asks no store.
func (m *Monitor) Stalls() []Stall {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.localNow()
	maps.DeleteFunc(m.current, func(_ stallKey, s Stall) bool { return s.isOver(now) })
	all := maps.Clone(m.current)
	for _, p := range m.pending {
		age := time.Since(p.began)
		for i := 0; age > concurrent.Timeout && i < len(p.changes); i++ {
			k := stallKey{work: Committing, district: p.changes[i].Row.District}
			s := all[k]
			all[k] = Stall{Work: k.work, District: k.district, Since: calendar.Sooner(s.Since, now.Add(-age)), Last: now, Err: cmp.Or(s.Err, errUnfinished)}
		}
	}
	return slices.Collect(maps.Values(all))
}

// answerTimeout is how long a machine must have failed to answer before its districts are refused without asking it.
const answerTimeout = 5 * time.Second

// CheckAnswering returns a *directory.MissingError if a district is on a machine of its own that has stopped
// answering the running node. It asks no store. A request that goes on regardless would wait for the store's timeouts.
func (m *Monitor) CheckAnswering(district string) error {
	m.mu.Lock()
	s, ok := m.current[stallKey{work: Reading, district: district}]
	m.mu.Unlock()
	if ok && s.Last.Sub(s.Since) >= answerTimeout && m.IsRunning() && m.directory.Host(district) != "" {
		return directory.Unreachable(district)
	}
	return nil
}

// A full disk is probed once in every spaceProbeInterval, with a write of spaceProbeBytes.
const (
	spaceProbeInterval = 10 * time.Second
	spaceProbeBytes    = 1 << 20
)

// ProbeSpace ends a stall of [Growing] once the disk takes a large write. A commit that succeeds proves nothing,
// because it may fit into space that the database has already.
func (m *Monitor) ProbeSpace(ctx context.Context) (again bool, err error) {
	var full []stallKey
	m.mu.Lock()
	if m.virtual || time.Since(m.probedAt) >= spaceProbeInterval {
		for k := range m.current {
			if k.work == Growing {
				full, m.probedAt = append(full, k), time.Now()
			}
		}
	}
	m.mu.Unlock()
	for _, k := range full {
		district := cmp.Or(k.district, kv.WholeStore)
		filler := make([]byte, spaceProbeBytes)
		rand.Read(filler) // never fails; a database would compress anything regular
		if kv.Probe.PutBytes(ctx, m.store, district, "", filler) == nil && kv.Probe.Delete(ctx, m.store, district, "") == nil {
			m.record(k, 0, nil)
		}
	}
	return false, nil
}
