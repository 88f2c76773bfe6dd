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

// record records the result of an attempt that took some time. A success ends the stall of that work, and a failure
// begins or prolongs it.
func (m *Monitor) record(key stallKey, took time.Duration, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if err == nil {
		delete(m.current, key)
		return
	}

	// A full disk is a stall of Growing, whatever work runs into it, so that it lasts until ProbeSpace finds space.
	if errors.Is(err, store.ErrNoSpace) {
		key = stallKey{work: Growing, district: key.district}
		if m.directory.Host(key.district) == "" {
			key.district = "" // on a store with a single machine, one stall stands for all districts
		}
	}

	now := m.localNow()
	since := now.Add(-took)
	// After a long time without an attempt, the work may have been possible in between, so a new stall begins.
	if earlier, ok := m.current[key]; ok && !earlier.isOver(now) {
		since = earlier.Since
	}
	m.current[key] = Stall{Work: key.work, District: key.district, Since: since, Last: now, Err: err}
}

// RecordRead records whether the loop could read a district.
func (m *Monitor) RecordRead(district string, err error) {
	m.record(stallKey{work: Reading, district: district}, 0, err)
}

// BeginCommit records that a call of Commit begins, and returns the function that records its result. The failure of a
// batch that mixes districts is blamed on none, because each is then sent alone.
func (m *Monitor) BeginCommit(changes []store.Change) (end func(error)) {
	call := pendingCommit{changes: changes, began: time.Now()}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.pending[&changes[0]] = call
	return func(err error) { m.endCommit(call, err) }
}

// endCommit records the result of a call of Commit. err is that of the call as a whole. A conflict is the outcome of
// one change, and so is no failure here.
func (m *Monitor) endCommit(call pendingCommit, err error) {
	first := &call.changes[0]

	m.mu.Lock()
	delete(m.pending, first)
	if err == nil {
		// Usually nothing has stalled, and the changes need not be looked at.
		for i := 0; len(m.current) > 0 && i < len(call.changes); i++ {
			m.endCommitting(call.changes[i].Row.District)
		}
		m.mu.Unlock()
		return
	}
	m.mu.Unlock()

	// In a mixed batch, any one district may be the cause. Each is then sent alone, and that call is recorded.
	district := first.Row.District
	isMixed := slices.ContainsFunc(call.changes, func(c store.Change) bool { return c.Row.District != district })
	if !isMixed {
		m.record(stallKey{work: Committing, district: district}, time.Since(call.began), err)
	}
}

// endCommitting ends a district's stall of [Committing], if it has one. Apart from a lock, the cause is seldom one
// district's, so it also ends those of the other districts on its machine, which may not write again for a while. The
// caller holds m.mu.
func (m *Monitor) endCommitting(district string) {
	own := stallKey{work: Committing, district: district}
	ended, ok := m.current[own]
	if !ok {
		return
	}
	delete(m.current, own)
	if errors.Is(ended.Err, store.ErrLocked) {
		return
	}

	maps.DeleteFunc(m.current, func(key stallKey, other Stall) bool {
		if key.work != Committing || errors.Is(other.Err, store.ErrLocked) {
			return false
		}
		return m.directory.Host(key.district) == m.directory.Host(district)
	})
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

	// A commit that hangs has not failed yet, but it stalls each of its districts just the same.
	for _, call := range m.pending {
		age := time.Since(call.began)
		if age <= concurrent.Timeout { // it is merely in progress
			continue
		}
		for i := range call.changes {
			key := stallKey{work: Committing, district: call.changes[i].Row.District}
			// If the district's commits were failing already, the stall keeps its error, and dates from the first sign.
			earlier := all[key]
			all[key] = Stall{
				Work:     key.work,
				District: key.district,
				Since:    calendar.Earliest(earlier.Since, now.Add(-age)),
				Last:     now,
				Err:      cmp.Or(earlier.Err, errUnfinished),
			}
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
	stall, isStalled := m.current[stallKey{work: Reading, district: district}]
	m.mu.Unlock()
	if !isStalled || stall.Last.Sub(stall.Since) < answerTimeout {
		return nil
	}

	// Only running background work would notice that the machine is back, and end the stall.
	if m.IsRunning() && m.directory.Host(district) != "" {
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
	for _, key := range m.takeDueProbes() {
		if m.hasSpace(ctx, cmp.Or(key.district, kv.WholeStore)) {
			m.record(key, 0, nil)
		}
	}
	return false, nil
}

// takeDueProbes returns the stalls of [Growing] if it is time to probe them, and counts them as probed.
func (m *Monitor) takeDueProbes() []stallKey {
	m.mu.Lock()
	defer m.mu.Unlock()

	isDue := m.virtual || time.Since(m.probedAt) >= spaceProbeInterval
	if !isDue {
		return nil
	}

	var full []stallKey
	for key := range m.current {
		if key.work == Growing {
			full = append(full, key)
			m.probedAt = time.Now()
		}
	}
	return full
}

// hasSpace reports whether a large item can be written to a district and deleted again.
func (m *Monitor) hasSpace(ctx context.Context, district string) bool {
	filler := make([]byte, spaceProbeBytes)
	rand.Read(filler) // never fails; a database would compress anything regular

	if err := kv.Probe.PutBytes(ctx, m.store, district, "", filler); err != nil {
		return false
	}
	return kv.Probe.Delete(ctx, m.store, district, "") == nil
}
