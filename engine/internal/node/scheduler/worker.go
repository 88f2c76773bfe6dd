package scheduler

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/store"
)

// districtWorker is the state of one district's background work on this node.
type districtWorker struct {
	district    string
	subscribers *subscription.District // told of commits, and of where the log ends

	// isBusy is set while the loop works here or waits for a work slot.
	isBusy atomic.Bool
	// wasTried is set when the loop starts work here, and stays until a round that is no follow-up.
	wasTried atomic.Bool

	// working is held while the work is done. It guards the fields up to mu.
	working    sync.Mutex
	fence      int64     // the fencing token of the lease; 0 without one
	leaseUntil time.Time // when the lease must be taken as lost, by this machine's clock

	delivery, summary, correction *cursor.Reader
	renewalTime, renewalEdition   *cursor.Cursor
	failures                      health.FailureLog
	tree                          *logtree.Writer
	childrenTriedAt               time.Time

	// mu guards the rest, which the planning loop reads while the work is done.
	mu           sync.Mutex
	hasCursors   bool      // start has been called
	logEnd       int64     // where the log ended when the district was last observed
	sweptAt      time.Time // the instant of the last complete sweep
	fullySweptAt time.Time // the same, of the last sweep that began at the very beginning
	renewedAt    time.Time // when the summaries were last brought up to date
	childrenDue  time.Time // when a deferred child can be opened, or zero
}

// districtWorkers keeps one worker per district.
type districtWorkers struct {
	store         store.Store
	subscriptions *subscription.Dispatcher

	mu     sync.Mutex
	byName map[string]*districtWorker
}

// get returns the worker of a district, and makes it on first use.
func (ws *districtWorkers) get(district string) *districtWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if w := ws.byName[district]; w != nil {
		return w
	}

	everyRecord := func(store.Record) bool { return true }
	w := &districtWorker{
		district:       district,
		delivery:       cursor.NewReader(ws.store, district, cursor.Delivery, mayBeMessage),
		summary:        cursor.NewReader(ws.store, district, cursor.Summary, everyRecord),
		correction:     cursor.NewReader(ws.store, district, cursor.Correction, nil), // it reads no log
		renewalTime:    cursor.New(ws.store, district, cursor.RenewalTime),
		renewalEdition: cursor.New(ws.store, district, cursor.RenewalEdition),
		tree:           logtree.NewWriter(ws.store, district),
		subscribers:    ws.subscriptions.District(district),
	}
	ws.byName[district] = w
	return w
}

// clear drops all workers, and the state of the subscriptions with them. It does both under one lock, so that no new
// worker is tied to a state that is then dropped.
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

// startWorkers gives new workers their stored cursors, with one call for all of them.
// So a new process works only in districts where something was left undone.
func (s *Scheduler) startWorkers(ctx context.Context, backlogs []districtBacklog) error {
	var unstarted []districtBacklog
	var names []string
	for _, backlog := range backlogs {
		if !backlog.worker.isStarted() {
			unstarted = append(unstarted, backlog)
			names = append(names, backlog.Name)
		}
	}
	if len(unstarted) == 0 {
		return nil
	}

	cursors, err := s.store.Cursors(ctx, names...)
	if err != nil {
		return err
	}
	for _, backlog := range unstarted {
		backlog.worker.start(backlog.District, cursors[backlog.Name])
	}
	return nil
}

func (w *districtWorker) isStarted() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hasCursors
}

// start tells a new worker how far the work has come, by the stored cursors of its district.
func (w *districtWorker) start(district store.District, cursors map[string]int64) {
	for _, r := range []*cursor.Reader{w.delivery, w.summary, w.correction} {
		r.Progress.AdvanceTo(cursors[r.Name()])
		r.Progress.SetSaved(cursors[r.Name()])
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.hasCursors = true

	// The stored renewal counts only if neither the program nor the register is newer than it.
	isRenewalCurrent := cursors[cursor.RenewalEdition] >= summary.EditionUpTo(district.Register)
	if w.renewedAt.IsZero() && isRenewalCurrent {
		w.renewedAt = time.UnixMicro(cursors[cursor.RenewalTime])
	}
}

// observe records where the district's log ends, and reports whether the district has work other than timers.
func (w *districtWorker) observe(district store.District, now time.Time, summaryLag time.Duration) (hasWork bool) {
	w.mu.Lock()
	hasChildrenToOpen := w.childrenAreDueLocked(now)
	w.logEnd = district.Log
	w.mu.Unlock()
	w.subscribers.Observe(district)

	needsDelivery := w.delivery.Progress.IsBehind(district.Log) || w.delivery.Progress.NeedsSave()
	needsCorrection := w.correction.Progress.IsBehind(district.Register)
	return hasChildrenToOpen || needsDelivery || needsCorrection || w.summariesAreStale(now, summaryLag)
}

// childrenAreDueLocked reports whether the deferred children are to be tried now. The caller holds w.mu.
func (w *districtWorker) childrenAreDueLocked(now time.Time) bool {
	return !w.childrenDue.IsZero() && !w.childrenDue.After(now)
}

// expectChildren has the district's deferred children tried at an instant, unless they are due sooner.
func (w *districtWorker) expectChildren(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.childrenDue = calendar.Sooner(w.childrenDue, at)
}

// knownLogEnd returns where the log ended when the district was last observed.
func (w *districtWorker) knownLogEnd() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.logEnd
}

// summariesAreStale reports whether the summaries must be brought up to date. They may be
// older by up to lag, so that entries can accumulate.
func (w *districtWorker) summariesAreStale(now time.Time, lag time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	age := now.Sub(w.renewedAt).Abs() // the clock may have been set back
	if age < lag || w.logEnd <= 0 {
		return false
	}
	return age >= summary.RenewalInterval || w.summary.Progress.IsBehind(w.logEnd)
}

func (w *districtWorker) setRenewed(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.renewedAt = at
}

// reset makes the next work start from the store's cursors, because another node may have
// worked in the district meanwhile.
func (w *districtWorker) reset() {
	for _, c := range []*cursor.Cursor{&w.delivery.Cursor, &w.summary.Cursor, w.renewalTime, w.renewalEdition} {
		c.Unload()
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.sweptAt = time.Time{}
	w.fullySweptAt = time.Time{}
}

// lease takes the lease of a district, or renews it once half of it has passed. It returns
// store.ErrFenced while another node holds the lease.
//
// A node takes a lease only when there is work, and lets it run out. So idle districts
// cost nothing, and the next node that finds work takes over from a dead one.
func (s *Scheduler) lease(ctx context.Context, w *districtWorker) error {
	now := time.Now()
	renewAt := w.leaseUntil.Add(-s.leasePeriod / 2)
	if w.fence != 0 && now.Before(renewAt) {
		return nil
	}

	fence, err := s.store.Lease(ctx, w.district, s.id, s.leasePeriod)
	if err != nil {
		// Even after an outage the lease may have passed to another node, so it counts as lost.
		w.fence = 0
		return err
	}
	// A new fencing token means that the lease was not held without a break.
	if fence != w.fence {
		w.reset()
	}
	w.fence = fence
	w.leaseUntil = now.Add(s.leasePeriod)
	return nil
}

// keepLease renews the lease during long work, if that work is done under one.
func (s *Scheduler) keepLease(ctx context.Context, w *districtWorker) error {
	if w.fence == 0 {
		return nil
	}
	return s.lease(ctx, w)
}

// releaseLeases saves the delivery cursors and gives up all leases, so that no other node
// has to wait for them.
func (s *Scheduler) releaseLeases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	workers := s.workers.all()
	concurrent.Each(len(workers), s.clock.Parallelism(maxBusyDistricts), func(i int) {
		w := workers[i]
		w.working.Lock()
		defer w.working.Unlock()

		_ = w.delivery.Save(ctx) // on failure messages are delivered again, with no effect
		if w.fence != 0 && time.Now().Before(w.leaseUntil) {
			_, _ = s.store.Lease(ctx, w.district, s.id, 0) // on failure the lease runs out
		}
		w.fence = 0
	})
}
