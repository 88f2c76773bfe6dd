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
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// Work says which kind of operation is failing or late in a [Stall].
type Work uint8

// The kinds of work whose failures and delays a [Monitor] tracks.
const (
	// Committing is writing changes to cases.
	Committing Work = iota
	// Growing covers writes that need more disk space. Any write counts as Growing if it fails because the database's
	// disk is full.
	Growing
	// Reading is the scheduler's regular read of a district. A failure is recorded only if other districts can still be
	// read. A complete outage is recorded as Background.
	Reading
	// Background is any background task, such as firing a district's timers, feeding a subscriber or running a
	// recurring job.
	Background
	// Lagging is background work that is taking too long, whether or not anything has failed. See [Monitor.Lags].
	Lagging
)

// Stall describes an operation that keeps failing or does not finish, such as the commits of one district. Stalls are
// the source of the operator's alerts.
type Stall struct {
	Work Work
	// District is the affected district, or "" if the operation is not specific to one district.
	District string
	// Since is when the first failed attempt began. Last is when the latest attempt failed, and Err is its error. Both
	// times come from Config.LocalNow.
	Since, Last time.Time
	Err         error
}

// stallMemory is how long a stall is remembered after its last failed attempt. If nobody retries the operation for that
// long, nobody is waiting for it any more.
const stallMemory = 2 * time.Minute

// stallKey identifies an operation whose failures are tracked together, such as the commits of one district. A district
// can have several [Background] tasks. Each task has its own FailureLog, so the source field uses that pointer to tell
// the tasks apart.
type stallKey struct {
	work     Work
	district string
	source   *FailureLog
}

// pendingCommit is a call of the store's Commit method that has not returned yet. It is tracked to detect commits that
// hang.
type pendingCommit struct {
	changes []store.Change
	began   time.Time
}

// record notes the duration and result of one attempt at the operation identified by key. A failure begins or continues
// a [Stall], which is a series of failures of one operation. A new stall dates from the start of the attempt. A nil err
// ends the stall.
func (m *Monitor) record(key stallKey, took time.Duration, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if err == nil {
		delete(m.current, key)
		return
	}

	// Track a full disk as its own kind of work, Growing, whichever operation failed. A later success of that operation
	// then does not end the stall; only ProbeSpace does, when it finds free space.
	if errors.Is(err, store.ErrNoSpace) {
		key = stallKey{work: Growing, district: key.district}
		if m.Directory.Host(key.district) == "" {
			key.district = "" // all districts share one database server, so one stall covers them all
		}
	}

	now := m.LocalNow()
	since := now.Add(-took)
	// Continue the earlier stall only if it is recent. After a long time without attempts, the problem may have gone
	// away in between.
	if earlier, ok := m.current[key]; ok && !earlier.isOver(now) {
		since = earlier.Since
	}
	m.current[key] = Stall{Work: key.work, District: key.district, Since: since, Last: now, Err: err}
}

// RecordRead records whether the scheduler could read a district. A non-nil err begins or continues a [Reading] stall,
// and nil ends the stall.
func (m *Monitor) RecordRead(district string, err error) {
	m.record(stallKey{work: Reading, district: district}, 0, err)
}

// BeginCommit starts tracking a commit, so that the monitor notices if the commit fails or hangs. Call it just before
// sending the changes to the store. Afterwards, pass the store's error to the returned function. There must be at least
// one change.
func (m *Monitor) BeginCommit(changes []store.Change) (end func(error)) {
	call := pendingCommit{changes: changes, began: time.Now()}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.pending[&changes[0]] = call
	return func(err error) { m.endCommit(call, err) }
}

// endCommit stops tracking a commit that has returned, and records its success or failure for the districts involved.
// The err parameter is the error of the whole call. A conflict in an individual change does not count as a failure.
func (m *Monitor) endCommit(call pendingCommit, err error) {
	first := &call.changes[0]

	m.mu.Lock()
	delete(m.pending, first)
	if err == nil {
		// Success clears the record of earlier failed commits. Usually nothing is failing, and the loop is skipped.
		for i := 0; len(m.current) > 0 && i < len(call.changes); i++ {
			m.endCommitting(call.changes[i].Row.District)
		}
		m.mu.Unlock()
		return
	}
	m.mu.Unlock()

	// If the batch has changes of several districts, any of them may be the cause. Record nothing, because each
	// district is then retried separately, and those calls are recorded.
	district := first.Row.District
	isMixed := slices.ContainsFunc(call.changes, func(c store.Change) bool { return c.Row.District != district })
	if !isMixed {
		m.record(stallKey{work: Committing, district: district}, time.Since(call.began), err)
		m.RecordOutage(district)
	}
}

// endCommitting is called after a successful commit. If the district's commits had been failing, it clears the record
// of those failures (a [Stall]). The caller must hold m.mu.
//
// Districts on the same database server usually recover together, but may not write again for a while. So their commit
// failures are cleared too. Failures that were caused by a lock are the exception, because a lock is specific to one
// district.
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
		return m.Directory.Host(key.district) == m.Directory.Host(district)
	})
}

// isOver reports whether this record of a failing operation has expired. It expires when the last attempt is more than
// [stallMemory] ago. The record of a full disk ([Growing]) never expires; only [Monitor.ProbeSpace] ends it.
func (s Stall) isOver(now time.Time) bool { return s.Work != Growing && now.Sub(s.Last) > stallMemory }

var errUnfinished = errors.New("a commit has not returned")

// Stalls returns the operations that are currently failing in this process, in no particular order. It includes commits
// that have been running for longer than [concurrent.Timeout]. It does not access the store, so it works during a
// database outage.
func (m *Monitor) Stalls() []Stall {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := m.LocalNow()
	maps.DeleteFunc(m.current, func(_ stallKey, s Stall) bool { return s.isOver(now) })
	all := maps.Clone(m.current)

	// A commit that hangs has not failed yet, but report it as a stall of each district in its batch.
	for _, call := range m.pending {
		age := time.Since(call.began)
		if age <= concurrent.Timeout { // still within the normal time
			continue
		}
		for i := range call.changes {
			key := stallKey{work: Committing, district: call.changes[i].Row.District}
			// If the district's commits were already failing, keep that error, and use the earlier start time.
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

// answerTimeout is how long reads of a district must have been failing before [Monitor.CheckAnswering] reports the
// district as unreachable.
const answerTimeout = 5 * time.Second

// CheckAnswering lets a request fail at once, instead of waiting for a timeout, when a district's database server is
// known to be down. It does not access the store.
//
// It returns a *directory.MissingError if the scheduler is running and has been unable to read the district for at
// least answerTimeout. The check applies only to a store that spreads its districts over several servers.
func (m *Monitor) CheckAnswering(district string) error {
	m.mu.Lock()
	stall, isStalled := m.current[stallKey{work: Reading, district: district}]
	m.mu.Unlock()
	if !isStalled || stall.Last.Sub(stall.Since) < answerTimeout {
		return nil
	}

	// Refuse only while background work is running, because nothing else would notice that the server is back.
	if m.IsRunning() && m.Directory.Host(district) != "" {
		return directory.Unreachable(district)
	}
	return nil
}

// While a disk is full, [Monitor.ProbeSpace] tries to write spaceProbeBytes once per spaceProbeInterval.
const (
	spaceProbeInterval = 10 * time.Second
	spaceProbeBytes    = 1 << 20
)

// ProbeSpace checks whether a full database disk has free space again. Wherever a write has failed for lack of space,
// it tries a large test write. If that succeeds, it clears the recorded failure. An ordinary commit would prove
// nothing, because it may fit into space that the database has already allocated.
//
// The scheduler runs ProbeSpace as a recurring job. The results are always false and nil.
func (m *Monitor) ProbeSpace(ctx context.Context) (again bool, err error) {
	for _, key := range m.takeDueProbes() {
		if m.hasSpace(ctx, cmp.Or(key.district, kv.WholeStore)) {
			m.record(key, 0, nil)
		}
	}
	return false, nil
}

// takeDueProbes returns the recorded full-disk failures that are due for a test write by [Monitor.ProbeSpace], and
// notes the time of this test. It returns nil if the last test was less than spaceProbeInterval ago. With a virtual
// clock, a test is always due.
func (m *Monitor) takeDueProbes() []stallKey {
	m.mu.Lock()
	defer m.mu.Unlock()

	isDue := m.Virtual || time.Since(m.probedAt) >= spaceProbeInterval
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

// hasSpace tests for free disk space by writing a large value to a district's key-value storage and deleting it again.
// It reports whether both steps succeeded.
func (m *Monitor) hasSpace(ctx context.Context, district string) bool {
	filler := make([]byte, spaceProbeBytes)
	rand.Read(filler) // never fails; the bytes are random so that the database cannot compress them

	if err := kv.Probe.PutBytes(ctx, m.Store, district, "", filler); err != nil {
		return false
	}
	return kv.Probe.Delete(ctx, m.Store, district, "") == nil
}
