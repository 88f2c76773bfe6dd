package node

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// districtWorker is the state of one district's background work on this node.
type districtWorker struct {
	district string
	// isBusy is set while the loop works here or waits for a turn. isSpent is set when it starts to,
	// and stays until a round that is no follow-up.
	isBusy, isSpent atomic.Bool

	// working is held while the work is done. It guards the fields up to mu.
	working    sync.Mutex
	fence      int64     // of the lease; 0 without one
	leaseUntil time.Time // when the lease must be taken as lost, by this machine's clock

	delivery, summary, correction reader
	renewalTime, renewalEdition   cursor
	failures                      failureLog
	keptBlocks                    int64 // of the tree over the log, as far as this node knows
	childrenTriedAt               time.Time

	// mu guards the rest, which the planning loop reads while the work is done.
	mu           sync.Mutex
	hasCursors   bool      // start has been called
	logEnd       int64     // when the district was last looked at
	registerEnd  int64     // likewise
	outlined     int64     // the position of the register up to which lastLoss is known
	lastLoss     time.Time // the latest epoch that subscribers must announce, or zero
	sweptAt      time.Time // the instant of the last complete sweep
	fullySweptAt time.Time // the same, of the last sweep that began at the very beginning
	renewedAt    time.Time // when the summaries were last brought up to date
	childrenDue  time.Time // when a deferred child can be opened, or zero
	subscribers  map[*Subscription]*subscriber
}

// districtWorkers keeps one worker per district.
type districtWorkers struct {
	store store.Store

	mu     sync.Mutex
	byName map[string]*districtWorker
}

func (ws *districtWorkers) get(district string) *districtWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	w := ws.byName[district]
	if w == nil {
		named := func(name string) cursor { return cursor{store: ws.store, district: district, name: name} }
		w = &districtWorker{
			district:       district,
			delivery:       reader{cursor: named(deliveryReader), wants: mayBeMessage},
			summary:        reader{cursor: named(summaryReader), wants: func(store.Record) bool { return true }},
			correction:     reader{cursor: named(correctionReader)},
			renewalTime:    named(renewalTimeCursor),
			renewalEdition: named(renewalEditionCursor),
			subscribers:    map[*Subscription]*subscriber{},
		}
		ws.byName[district] = w
	}
	return w
}

func (ws *districtWorkers) forget() {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	clear(ws.byName)
}

func (ws *districtWorkers) all() []*districtWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	return slices.Collect(maps.Values(ws.byName))
}

// startWorkers gives new workers their stored cursors, with one call for all of them.
// So a new process works only in districts where something was left undone.
func (n *Node) startWorkers(ctx context.Context, all []outlook) error {
	var fresh []outlook
	var names []string
	for _, o := range all {
		o.worker.mu.Lock()
		if !o.worker.hasCursors {
			fresh, names = append(fresh, o), append(names, o.Name)
		}
		o.worker.mu.Unlock()
	}
	if len(fresh) == 0 {
		return nil
	}
	cursors, err := n.Store.Cursors(ctx, names...)
	if err != nil {
		return err
	}
	for i := range fresh {
		fresh[i].worker.start(fresh[i].District, cursors[names[i]])
	}
	return nil
}

func (w *districtWorker) start(district store.District, cursors map[string]int64) {
	for _, r := range []*reader{&w.delivery, &w.summary, &w.correction} {
		r.progress.advanceTo(cursors[r.name])
		r.progress.setSaved(cursors[r.name])
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hasCursors = true
	if w.renewedAt.IsZero() && cursors[renewalEditionCursor] >= editionUpTo(district.Register) {
		w.renewedAt = time.UnixMicro(cursors[renewalTimeCursor])
	}
}

// observe records where the district's log ends, and reports whether a reader has work.
func (w *districtWorker) observe(district store.District, now time.Time, summaryLag time.Duration) (hasWork bool) {
	w.mu.Lock()
	hasWork = w.childrenAreDue(now)
	w.logEnd = district.Log
	w.registerEnd = district.Register
	w.mu.Unlock()
	return hasWork || w.delivery.progress.isBehind(district.Log) || w.delivery.progress.needsSave() ||
		w.correction.progress.isBehind(district.Register) || w.summariesAreStale(now, summaryLag)
}

// childrenAreDue needs mu.
func (w *districtWorker) childrenAreDue(now time.Time) bool {
	return !w.childrenDue.IsZero() && !w.childrenDue.After(now)
}

func (w *districtWorker) expectChildren(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.childrenDue = calendar.Sooner(w.childrenDue, at)
}

// end returns where the log ended when the district was last observed.
func (w *districtWorker) end() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.logEnd
}

// noteOutline records the latest loss of a district. One that has left announces nothing here.
func (w *districtWorker) noteOutline(o *register.Outline) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.outlined, w.lastLoss = o.Position, o.LastLoss; o.HasLeft {
		w.lastLoss = time.Time{}
	}
}

// loss returns when the latest epoch began that may have lost work, as far as the worker knows.
func (w *districtWorker) loss() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lastLoss
}

// summariesAreStale reports whether the summaries must be brought up to date. They may be
// older by up to lag, so that entries can accumulate.
func (w *districtWorker) summariesAreStale(now time.Time, lag time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	age := now.Sub(w.renewedAt).Abs() // the clock may have been set back
	return age >= lag && w.logEnd > 0 && (age >= renewalInterval || w.summary.progress.isBehind(w.logEnd))
}

func (w *districtWorker) setRenewed(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.renewedAt = at
}

// reset makes the next work start from the store's cursors, because another node may have
// worked in the district meanwhile.
func (w *districtWorker) reset() {
	for _, c := range []*cursor{&w.delivery.cursor, &w.summary.cursor, &w.renewalTime, &w.renewalEdition} {
		c.loaded = false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sweptAt, w.fullySweptAt = time.Time{}, time.Time{}
}

// lease takes the lease of a district, or renews it once half of it has passed. It returns
// store.ErrFenced while another node holds the lease.
//
// A node takes a lease only when there is work, and lets it run out. So idle districts
// cost nothing, and the next node that finds work takes over from a dead one.
func (n *Node) lease(ctx context.Context, w *districtWorker) error {
	now := time.Now()
	if w.fence != 0 && now.Before(w.leaseUntil.Add(-n.Lease/2)) {
		return nil
	}
	fence, err := n.Store.Lease(ctx, w.district, n.id, n.Lease)
	if err != nil {
		w.fence = 0
		return err
	}
	if fence != w.fence {
		w.reset()
	}
	w.fence, w.leaseUntil = fence, now.Add(n.Lease)
	return nil
}

// releaseLeases saves the delivery cursors and gives up all leases, so that no other node
// has to wait for them.
func (n *Node) releaseLeases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	workers := n.workers.all()
	concurrent.Each(len(workers), n.parallelism(maxBusyDistricts), func(i int) {
		w := workers[i]
		w.working.Lock()
		_ = w.delivery.save(ctx) // on failure messages are delivered again, with no effect
		if w.fence != 0 && time.Now().Before(w.leaseUntil) {
			_, _ = n.Store.Lease(ctx, w.district, n.id, 0) // on failure the lease runs out
		}
		w.fence = 0
		w.working.Unlock()
	})
}
