package scheduler

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/runtime/logtree"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// districtWorker holds the state of one district's background work on this node. The work consists of firing timers,
// delivering messages between cases, applying configuration changes to cases, and updating case summaries.
type districtWorker struct {
	district    string
	subscribers *subscription.District // receives this node's commits, and the latest log positions

	// isBusy is set while the scheduler's loop is working on this district, or is waiting for a slot to do so.
	isBusy atomic.Bool
	// wasTried is set when the loop starts work on this district. It keeps the loop from retrying a failing district
	// without a pause; see [loop.round].
	wasTried atomic.Bool
	// hasFlagged is set when [Scheduler.flag] has added a journal entry. The new entry means that the district has work
	// again.
	hasFlagged atomic.Bool

	// This mutex is held during the work, and guards the fields below, up to mu. Four of them are cursors, one for each
	// task:
	//
	//   - delivery: delivering messages between cases;
	//   - summary: summarising new entries;
	//   - correction: applying configuration changes to cases;
	//   - renewal: rebuilding summaries after a configuration change or an upgrade.
	working    sync.Mutex
	fence      int64     // the fencing token of the district's lease, or 0 if there is no lease
	leaseUntil time.Time // when the lease expires, by this machine's clock

	delivery, summary, correction *cursor.Reader
	renewal                       *cursor.Cursor
	failures                      health.FailureLog
	tree                          *logtree.Writer

	// mu guards the remaining fields, which the loop reads while work is in progress.
	mu              sync.Mutex
	head            store.District // the district's log positions and cursors, as last read
	grewTo          int64          // the length of the log at grewAt
	grewAt          time.Time      // when the log was last seen to have grown; zero on a virtual clock
	renewedAt       time.Time      // when this node last brought the summaries up to date
	edition         int64          // the version ([record.SummaryEdition]) of the summaries written at renewedAt
	childrenDue     time.Time      // when to try again to open a child case that had to wait, or zero
	childrenTriedAt time.Time
	// childrenWaitUntil is the next midnight at which to retry the waiting child cases. Until then, only a
	// configuration change can let them open, and such a change resets this field to zero.
	childrenWaitUntil time.Time
	allRecords        int64 // the total length of all configuration logs; it grows with any configuration change
	// damaged holds the cases whose journals this node could not replay. The value is true until the case has been
	// summarised.
	damaged map[uuid.UUID]bool
}

// districtWorkers holds the background worker of each district. It is safe for concurrent use.
type districtWorkers struct {
	store         store.Store
	subscriptions *subscription.Dispatcher

	mu     sync.Mutex
	byName map[string]*districtWorker
}

// get returns the background worker for a district, creating it on first use.
func (ws *districtWorkers) get(district string) *districtWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if w := ws.byName[district]; w != nil {
		return w
	}

	everyRecord := func(store.Record) bool { return true }
	w := &districtWorker{
		district: district,
		damaged:  map[uuid.UUID]bool{},
		delivery: cursor.NewReader(ws.store, district, store.DeliveryCursor, mayBeMessage),
		summary:  cursor.NewReader(ws.store, district, store.SummaryCursor, everyRecord),
		// This reader follows the configuration log, so it needs no filter.
		correction:  cursor.NewReader(ws.store, district, store.CorrectionCursor, nil),
		renewal:     cursor.New(ws.store, district, store.RenewalCursor),
		tree:        logtree.NewWriter(ws.store, district),
		subscribers: ws.subscriptions.District(district),
	}
	ws.byName[district] = w
	return w
}

// clear discards the in-memory state of all districts' workers and subscriptions. It is needed when the database has
// gone back to an earlier state, as after a restore. Both are cleared under one lock, because otherwise a new worker
// could be linked to subscription state that is about to be discarded.
func (ws *districtWorkers) clear() {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	clear(ws.byName)
	ws.subscriptions.ClearDistricts()
}

func (ws *districtWorkers) all() []*districtWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	return slices.Collect(maps.Values(ws.byName))
}

// observe updates the worker with the district's log positions and cursors, which the caller has just read from the
// store. Work that the cursors show as done is not repeated, even if another node did it. A newly started process
// therefore works only on districts with unfinished work.
func (w *districtWorker) observe(head store.District) {
	advance := func(reader *cursor.Reader, stored int64) {
		reader.Progress.AdvanceTo(stored)
		reader.Progress.SetSaved(stored)
	}
	advance(w.delivery, head.Delivered)
	advance(w.summary, head.Summarised)
	advance(w.correction, head.Corrected)
	w.subscribers.Observe(head)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.head = head
	// A case with damaged data gets a placeholder summary until it is repaired. Any edition other than
	// ProvisionalEdition means that the district has no placeholders left. Forget the repaired cases then, so that new
	// damage to them can be noted.
	if head.Edition != record.ProvisionalEdition {
		maps.DeleteFunc(w.damaged, func(_ uuid.UUID, isPending bool) bool { return !isPending })
	}
}

// A burst of at least minBurst entries is over when the district's log has not grown for burstGap.
const (
	minBurst = 256
	burstGap = 500 * time.Millisecond
)

// observeGrowth notes the time if the district's log has grown.
func (w *districtWorker) observeGrowth(now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.head.Log != w.grewTo {
		w.grewTo, w.grewAt = w.head.Log, now
	}
}

// hasEndedBurst reports whether a burst of entries, such as an import, is over and awaits its summaries. Putting them
// off would then save nothing, and each list would load all those cases meanwhile.
func (w *districtWorker) hasEndedBurst(now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	isUntried := w.renewedAt.Before(w.grewAt)
	return isUntried && w.head.Log-w.head.Summarised >= minBurst && now.Sub(w.grewAt) >= burstGap
}

// hasWork reports whether the district has background work to do now, such as due timers or undelivered messages. It
// uses the state that was last read, and does not access the store. The summaryLag parameter is how long updates to the
// stored case summaries may be put off.
func (w *districtWorker) hasWork(now time.Time, summaryLag time.Duration) bool {
	head := w.knownHead()
	hasCaseWork := head.MayHaveDue(now) || w.needsCorrection() || w.childrenAreDue(now)
	return hasCaseWork || w.needsDelivery(now, summaryLag) || w.summariesAreStale(now, summaryLag)
}

// needsCorrection reports whether the district has configuration changes that have not yet been applied to its cases.
func (w *districtWorker) needsCorrection() bool {
	return w.correction.Progress.IsBehind(w.knownHead().ConfigLog)
}

// needsDelivery reports whether the district's log may contain undelivered messages between cases, such as a request to
// another office. It also returns true if the only task is to save the delivery cursor, which marks how much of the log
// has been checked for messages. The summaryLag parameter is how long saving the cursor may be put off.
func (w *districtWorker) needsDelivery(now time.Time, summaryLag time.Duration) bool {
	head := w.knownHead()
	if w.delivery.Progress.IsBehind(head.Log) || w.delivery.Progress.NeedsSave() {
		return true
	}

	// The remaining entries hold no messages, but queries keep searching them until the cursor is saved. Save it on the
	// same schedule as the district's case summaries, so that one pass usually writes both.
	return head.Delivered < head.Log && w.timeSinceRenewal(now) >= summaryLag
}

// observeConfigLogs lets the worker notice a configuration change in any district. The allRecords parameter is the
// total length of all districts' configuration logs.
//
// After a change, the worker retries the child cases that its district could not open earlier. Changes in other
// districts matter too, because whether a child case is accepted also depends on the configuration of the parent's
// district.
func (w *districtWorker) observeConfigLogs(allRecords int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if allRecords != w.allRecords {
		w.allRecords = allRecords
		w.childrenWaitUntil = time.Time{}
	}
}

// childrenAreDue reports whether it is time to retry the child cases that the district could not open earlier, for
// example because it had not adopted their procedure. A retry is due:
//
//   - at the time that this node has scheduled with [districtWorker.expectChildren];
//   - after each midnight, restart or configuration change, if any children are waiting.
//
// The second kind happens at most once per [summary.RenewalInterval]. It is needed because the scheduled time is kept
// only in one node's memory.
func (w *districtWorker) childrenAreDue(now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	isExpected := !w.childrenDue.IsZero() && !w.childrenDue.After(now)
	wasTriedLately := now.Sub(w.childrenTriedAt).Abs() < summary.RenewalInterval
	wasClockSetBack := now.Before(w.childrenTriedAt)
	mayOpen := !now.Before(w.childrenWaitUntil) || wasClockSetBack
	return isExpected || (w.head.HasDeferredChildren && mayOpen && !wasTriedLately)
}

// expectChildren schedules another attempt to open the child cases that the district could not accept earlier. If an
// attempt is already scheduled for an earlier time, that time is kept.
func (w *districtWorker) expectChildren(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.childrenDue = calendar.Earliest(w.childrenDue, at)
}

// knownHead returns the district's log positions and cursors as they were last read from the store.
func (w *districtWorker) knownHead() store.District {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.head
}

// noteDamage records that a case's journal is damaged. The scheduler will then rebuild the case's stored summary, which
// marks the case as damaged and raises an alert. It does nothing if the case is already known to be damaged.
func (w *districtWorker) noteDamage(id uuid.UUID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, isKnown := w.damaged[id]; !isKnown {
		w.damaged[id] = true
	}
}

// pendingDamage returns the cases whose journals were found to be damaged, and whose stored summaries have not been
// rebuilt since. The order is unspecified.
func (w *districtWorker) pendingDamage() (ids []uuid.UUID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, isPending := range w.damaged {
		if isPending {
			ids = append(ids, id)
		}
	}
	return ids
}

// markDamageSummarised records that the scheduler has tried to rebuild the summaries of the given damaged cases. The
// cases stay in w.damaged, so that finding the same damage again does not cause another rebuild.
func (w *districtWorker) markDamageSummarised(ids []uuid.UUID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range ids {
		w.damaged[id] = false
	}
}

// summariesAreStale reports whether it is time to update the district's case summaries, the stored rows that lists and
// reports read. The lag parameter is the minimum time between updates, which lets new entries accumulate.
//
// Summaries can become outdated even without new entries, for example as time passes. They are then updated at most
// once per [summary.RenewalInterval]. If a journal has just been found to be damaged, an update is due at once.
func (w *districtWorker) summariesAreStale(now time.Time, lag time.Duration) bool {
	head := w.knownHead()
	if head.Log == 0 {
		return false
	}
	if len(w.pendingDamage()) > 0 { // the rebuilt summary raises the alert about the damage
		return true
	}

	age := w.timeSinceRenewal(now)
	allowsAnyLag := lag == math.MaxInt64 // checked separately, because age has this value before the first update
	if allowsAnyLag || (age < lag && !w.hasEndedBurst(now)) {
		return false
	}
	return w.summary.Progress.IsBehind(head.Log) || (age >= summary.RenewalInterval && w.needsRenewal(now))
}

// nextRenewal returns when this node will next refresh the district's case summaries, assuming that no new entries
// arrive. Tests and simulations use a virtual clock that jumps ahead, and that clock must stop at this time to let the
// refresh run.
//
// It returns zero if no refresh is scheduled after now. It also returns zero if the last refresh left a summary
// outdated, because otherwise a case that always fails would make the clock stop again and again.
func (w *districtWorker) nextRenewal(now time.Time) time.Time {
	head := w.knownHead()
	last := now.Add(-min(w.timeSinceRenewal(now), summary.RenewalInterval))
	next := last.Add(summary.RenewalInterval)

	// The next refresh comes at least one RenewalInterval after the last. If there is no new configuration record to
	// apply, it must also wait for head.NextRenewal, when the first summary becomes outdated.
	if hasNewRecord := summary.RenewedUpTo(&head) < head.ConfigLog; !hasNewRecord {
		if !head.NextRenewal.After(last) {
			return time.Time{}
		}
		next = calendar.Later(next, head.NextRenewal)
	}

	if !next.After(now) {
		return time.Time{}
	}
	return next
}

// needsRenewal reports whether any of the district's stored case summaries may be outdated for a reason other than a
// new entry, such as the passage of time or a configuration change.
func (w *districtWorker) needsRenewal(now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	// Each summary stores an edition, a version number that increases when the calendar changes. Another node with an
	// outdated calendar may have written a summary of a lower edition. To detect that, also compare with the edition
	// that this node last wrote.
	return summary.NeedsRenewal(&w.head, now) || w.head.HasOutdated(w.edition, now)
}

// timeSinceRenewal returns how long ago this node last updated the district's case summaries. If it never has, the
// result is the maximum duration.
func (w *districtWorker) timeSinceRenewal(now time.Time) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return now.Sub(w.renewedAt).Abs() // the clock may have been set back
}

func (w *districtWorker) setRenewed(at time.Time, edition int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.edition = edition
	w.renewedAt = at
}

// reset makes the worker reload its cursors from the store before it does more work. It is called when the node gets a
// new lease on the district, because another node may have advanced the cursors meanwhile.
func (w *districtWorker) reset() {
	w.delivery.Unload()
	w.summary.Unload()
	w.renewal.Unload()
}

// unloadStaleCursors makes the worker reload any cursor that another node has advanced. That can happen even under a
// lease, because [Scheduler.RunOnce] works without leases. With a stale cursor, the worker would repeat finished work
// and then fail to save it.
//
// head holds the cursors' stored values. The caller must hold w.working.
func (w *districtWorker) unloadStaleCursors(head *store.District) {
	unload := func(own *cursor.Cursor, stored int64) {
		if stored > own.Value() {
			own.Unload()
		}
	}
	unload(&w.delivery.Cursor, head.Delivered)
	unload(&w.summary.Cursor, head.Summarised)
	unload(w.renewal, head.Renewed)
}

// lease acquires or renews this node's lease on a district. The scheduler's loop works on a district only while it
// holds that lease. A lease that the node already holds is renewed only after half of its period has passed. The result
// is [store.ErrFenced] if another node holds the lease.
//
// A node takes a lease only when there is work, and afterwards lets it expire. Idle districts therefore cost nothing,
// and if a node dies, the next node that finds work takes over.
func (s *Scheduler) lease(ctx context.Context, w *districtWorker) error {
	now := time.Now()
	renewAt := w.leaseUntil.Add(-s.LeasePeriod / 2)
	// A fence of 0 means that the node holds no lease, whatever leaseUntil still says.
	if w.fence != 0 && now.Before(renewAt) {
		return nil
	}

	fence, err := s.Store.Lease(ctx, w.district, s.id, s.LeasePeriod)
	if err != nil {
		// Treat the lease as lost after any error, because another node may take it during an outage.
		w.fence = 0
		return err
	}
	// The fencing token identifies the lease. If it has changed, another node may have held the lease and moved the
	// district's cursors meanwhile.
	if fence != w.fence {
		w.reset()
	}
	w.fence = fence
	w.leaseUntil = now.Add(s.LeasePeriod)
	return nil
}

// keepLease renews this node's lease on a district, so that the lease does not expire during a long task. It does
// nothing if the work is being done without a lease, as in [Scheduler.RunOnce].
func (s *Scheduler) keepLease(ctx context.Context, w *districtWorker) error {
	if w.fence == 0 {
		return nil
	}
	return s.lease(ctx, w)
}

// releaseLeases gives up this node's leases on all districts when the background loop stops, so that other nodes can
// take over without waiting for the leases to expire. It first saves how far message delivery has got in each district.
// The store calls share a timeout of one second, and their errors are ignored.
func (s *Scheduler) releaseLeases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	workers := s.workers.all()
	concurrent.Each(len(workers), s.Clock.Parallelism(maxBusyDistricts), func(i int) {
		w := workers[i]
		w.working.Lock()
		defer w.working.Unlock()

		_ = w.delivery.Save(ctx) // if this fails, some messages are delivered again, which is harmless
		if w.fence != 0 && time.Now().Before(w.leaseUntil) {
			_, _ = s.Store.Lease(ctx, w.district, s.id, 0) // if this fails, the lease simply expires
		}
		w.fence = 0
	})
}
