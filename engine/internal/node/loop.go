package node

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/store"
)

const (
	// roundPause is the least time between two rounds: what is committed meanwhile
	// is done together.
	roundPause = 20 * time.Millisecond
	// maxBusyDistricts is how many districts are worked on at a time.
	maxBusyDistricts = 8
)

// Loop does the background work of all districts until ctx ends: timers,
// deliveries, corrected calendars. It sleeps until the next timer, a commit that concerns it, or
// poll, whichever comes first. It returns once its work has stopped and its
// leases are given up.
func (n *Node) Loop(ctx context.Context, poll time.Duration) error {
	defer n.releaseLeases(context.WithoutCancel(ctx))
	for ctx.Err() == nil {
		n.wakeAt.Store(math.MaxInt64) // what is committed while the round is planned stirs again
		next := n.round(ctx)
		n.sweepPapers(ctx)
		if !sleep(ctx, roundPause) {
			break
		}
		n.waitForWork(ctx, next, poll)
	}
	return nil
}

// round does once what is to be done everywhere, each district under its
// lease, and returns when the next timer falls due, zero if none is set. A
// district's fault is logged and stops no other.
func (n *Node) round(ctx context.Context) (next time.Time) {
	for idle := false; ctx.Err() == nil; {
		todo, next, err := n.plan(ctx, summaryPause)
		if err != nil {
			n.logError(ctx, "background work cannot be read", "", err)
		}
		if err != nil || len(todo) == 0 || idle {
			return next // what cannot be done now is tried again after poll
		}
		idle = !n.each(todo, func(d *districtWorker) bool { return n.workUnderLease(ctx, d) })
	}
	return next
}

// plan finds the districts in which there is something to do, by a few calls of
// the store however many there are, and the next instant at which there is
// something to do in any of the others.
func (n *Node) plan(ctx context.Context, patience time.Duration) (todo []*districtWorker, next time.Time, err error) {
	now, err := n.Now(ctx)
	if err != nil {
		return nil, next, err
	}
	districts, err := n.Store.Districts(ctx)
	if err != nil {
		return nil, next, err
	}
	duties := make([]*districtWorker, len(districts))
	sweeps := make([]store.Sweep, len(districts))
	for i, d := range districts {
		duties[i] = n.workers.get(d.Name)
		sweeps[i] = store.Sweep{District: d.Name, After: n.sweepStart(duties[i], now)}
	}
	if err := n.loadProgress(ctx, districts, duties); err != nil {
		return nil, next, err
	}
	bounds, err := n.Store.NextSweeps(ctx, sweeps)
	if err != nil {
		return nil, next, err
	}
	for i, d := range districts {
		known := duties[i].isUpToDate(d, now, patience)
		if at := bounds[i]; !at.IsZero() && !at.After(now) || !known {
			todo = append(todo, duties[i])
		} else if !at.IsZero() && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return todo, next, nil
}

// each works on several districts at a time and reports whether any had more
// to do.
func (n *Node) each(todo []*districtWorker, work func(*districtWorker) bool) (again bool) {
	var mu sync.Mutex
	var all sync.WaitGroup
	places := n.places(maxBusyDistricts)
	for _, d := range todo {
		places <- struct{}{}
		all.Go(func() {
			defer func() { <-places }()
			if work(d) {
				mu.Lock()
				defer mu.Unlock()
				again = true
			}
		})
	}
	all.Wait()
	return again
}

// places are for so many at a time; on a virtual clock for one, so that a
// story told again is written down in the same order.
func (n *Node) places(many int) chan struct{} {
	if n.Virtual {
		many = 1
	}
	return make(chan struct{}, many)
}

// workUnderLease works in a district if its lease is to be had.
func (n *Node) workUnderLease(ctx context.Context, d *districtWorker) (again bool) {
	d.working.Lock()
	defer d.working.Unlock()
	err := n.lease(ctx, d)
	if err == nil {
		again, err = n.work(ctx, d, summaryPause)
	}
	switch {
	case errors.Is(err, store.ErrFenced): // another node's, now
		d.fence = 0
	case err != nil:
		n.logError(ctx, "background work failed", d.district, err)
	}
	return again
}

func (n *Node) logError(ctx context.Context, what, district string, err error) {
	if ctx.Err() == nil {
		n.Log.ErrorContext(ctx, what, "district", district, "error", err)
	}
}

// Settle does once, in every district and without a lease, what is to be done
// there. again reports whether that may have given any more to do. What fails
// is returned together, and stops nothing else. Summaries may lag behind by patience.
func (n *Node) Settle(ctx context.Context, patience time.Duration) (again bool, err error) {
	todo, _, err := n.plan(ctx, patience)
	if err != nil {
		return false, err
	}
	var mu sync.Mutex
	var faults []error
	again = n.each(todo, func(d *districtWorker) bool {
		d.working.Lock()
		defer d.working.Unlock()
		d.fence = 0
		did, err := n.work(ctx, d, patience)
		mu.Lock()
		defer mu.Unlock()
		faults = append(faults, err)
		return did
	})
	n.sweepPapers(ctx)
	return again, errors.Join(faults...)
}

// work does once what is to be done in one district: corrects calendars, fires
// timers, delivers, keeps summaries. It reports whether that may have given other
// districts, or this one, more to do.
func (n *Node) work(ctx context.Context, d *districtWorker, patience time.Duration) (again bool, err error) {
	now, err := n.Now(ctx)
	if err != nil {
		return false, err
	}
	_, corrected := n.correct(ctx, d, now)
	fired, swept := n.sweep(ctx, d, now)
	acted, delivered := n.deliver(ctx, d, d.logEnd())
	again = fired > 0 || acted
	var summed error
	d.mu.Lock()
	stale := d.summariesAreStale(now, patience)
	d.mu.Unlock()
	if stale && (!again || patience > 0) { // whoever waits for the end comes again
		summed = n.summarise(ctx, d, now)
	}
	return again, errors.Join(corrected, swept, delivered, summed)
}

// waitForWork waits for the next timer, a kick, the poll interval, or the end.
func (n *Node) waitForWork(ctx context.Context, next time.Time, poll time.Duration) {
	wait := poll
	// A virtual clock does not come nearer by sleeping.
	if now, err := n.Now(ctx); err == nil && !n.Virtual {
		if !next.IsZero() {
			wait = min(wait, max(0, next.Sub(now)))
		}
		n.wakeAt.Store(now.Add(wait).UnixMicro())
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-n.wakeup:
	case <-timer.C:
	}
}

// wakeLoop wakes the loop when what was committed gives it something to do before
// it would wake by itself: a message to deliver, a nearer timer.
func (n *Node) wakeLoop(wake time.Time, letters bool) {
	if !letters && (wake.IsZero() || wake.UnixMicro() >= n.wakeAt.Load()) {
		return
	}
	select {
	case n.wakeup <- struct{}{}:
	default:
	}
}

// districtWorker is what this node knows of the background work of one district.
// Whoever works on it holds working.
type districtWorker struct {
	district string
	working  sync.Mutex

	// fence is that of the lease, 0 without one; until is when the lease is as
	// good as lost, by this machine's clock.
	fence      int64
	leaseUntil time.Time

	delivery, summary           reader // of its log
	renewalTime, renewalEdition reader

	mu           sync.Mutex // of the rest, which todo looks at while somebody works
	known        bool       // whether the store was asked what had been done there
	sweptAt      time.Time  // the now of the last sweep that came to its end
	fullySweptAt time.Time  // that of the last one from the very beginning
	end          int64      // of its log, when it was last looked at
	set          int64      // how far the register was put to open cases
	// summed is how far its log was summarised at renewed.
	summed    int64
	renewedAt time.Time
	outbox           // what this node wrote itself, to be delivered
	recent    outbox // and to be summarised: there each change is one message
}

// districtWorkers keeps one worker per district.
type districtWorkers struct {
	mu    sync.Mutex
	known map[string]*districtWorker
}

func (a *districtWorkers) get(district string) *districtWorker {
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.known[district]
	if d == nil {
		d = &districtWorker{
			district: district, set: -1, summed: -1, outbox: outbox{done: -1}, recent: outbox{done: -1},
			delivery: reader{name: deliveryReader}, summary: reader{name: summaryReader},
			renewalTime: reader{name: renewalTimeCursor}, renewalEdition: reader{name: renewalEditionCursor},
		}
		a.known[district] = d
	}
	return d
}

func (a *districtWorkers) all() []*districtWorker {
	a.mu.Lock()
	defer a.mu.Unlock()
	var all []*districtWorker
	for _, d := range a.known {
		all = append(all, d)
	}
	return all
}

// loadProgress learns from the store, by one call, what had been done in districts that this
// node has not seen yet. So a new process works only where something was left undone.
func (n *Node) loadProgress(ctx context.Context, districts []store.District, workers []*districtWorker) (err error) {
	var cursors map[string]map[string]int64
	for i, d := range workers {
		d.mu.Lock()
		known := d.known
		d.mu.Unlock()
		if known {
			continue
		}
		if cursors == nil {
			if cursors, err = n.Store.Cursors(ctx); err != nil {
				return err
			}
		}
		d.recall(districts[i], cursors[d.district])
	}
	return nil
}

func (d *districtWorker) recall(district store.District, cursors map[string]int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.known = true
	d.delivered(cursors[deliveryReader])
	d.noted = max(d.noted, cursors[deliveryReader])
	d.recent.delivered(cursors[summaryReader])
	d.set, d.summed = max(d.set, cursors[correctionReader]), max(d.summed, cursors[summaryReader])
	if d.renewedAt.IsZero() && cursors[renewalEditionCursor] >= editionUpTo(district.Register) {
		d.renewedAt = time.UnixMicro(cursors[renewalTimeCursor])
	}
}

// isUpToDate reports whether nothing was recorded in the district, or has become
// due for its summaries, that this node has not acted upon.
func (d *districtWorker) isUpToDate(district store.District, now time.Time, patience time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.end = district.Log
	return d.done >= district.Log && d.done-d.noted < mostUnnoted && d.set >= district.Register && !d.summariesAreStale(now, patience)
}

// summariesAreStale reports whether the summaries are to be brought up to date. They may lag behind by
// patience, so that some entries gather first.
func (d *districtWorker) summariesAreStale(now time.Time, patience time.Duration) bool {
	since := now.Sub(d.renewedAt).Abs() // the clock may have been set back
	return since >= patience && d.end > 0 && (since >= renewalInterval || d.summed < d.end)
}

func (d *districtWorker) logEnd() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.end
}

func (d *districtWorker) corrected(register int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.set = register
}

// forget makes the next work in a district begin at what the store says:
// another node may have worked there since.
func (d *districtWorker) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sweptAt, d.fullySweptAt, d.delivery.loaded, d.summary.loaded = time.Time{}, time.Time{}, false, false
	d.renewalTime.loaded, d.renewalEdition.loaded = false, false
}

// lease takes the lease of a district for its background work, or renews it
// when half of it has passed. store.ErrFenced while another node has it.
//
// A node takes a lease when there is something to do, and keeps it until it
// runs out: idle districts cost nothing, and what a dead node held is taken
// over by whoever next finds something to do there.
func (n *Node) lease(ctx context.Context, d *districtWorker) error {
	asked := time.Now()
	if d.fence != 0 && asked.Before(d.leaseUntil.Add(-n.Lease/2)) {
		return nil
	}
	fence, err := n.Store.Lease(ctx, d.district, n.id, n.Lease)
	if err != nil {
		d.fence = 0
		return err
	}
	if fence != d.fence {
		d.forget()
	}
	d.fence, d.leaseUntil = fence, asked.Add(n.Lease)
	return nil
}

// releaseLeases gives up the leases that still run, so that nobody has to wait.
func (n *Node) releaseLeases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for _, d := range n.workers.all() {
		d.working.Lock()
		_ = n.noteCursor(ctx, d) // else somebody delivers again, with no effect
		if d.fence != 0 && time.Now().Before(d.leaseUntil) {
			_, _ = n.Store.Lease(ctx, d.district, n.id, 0) // else it runs out
		}
		d.fence = 0
		d.working.Unlock()
	}
}
