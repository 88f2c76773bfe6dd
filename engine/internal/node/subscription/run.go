package subscription

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// maxBusyDistricts is in how many districts sessions are started, or cursors are moved, at a time.
const maxBusyDistricts = 8

// wakeSubscriber has a subscriber look for work, if the loop runs.
func (dp *Dispatcher) wakeSubscriber(s *subscriber) {
	if s.wakeup.Raise(); s.isRunning.Load() {
		return
	}
	dp.startMu.RLock()
	defer dp.startMu.RUnlock()
	if start := dp.start; start != nil && !s.isRunning.Swap(true) {
		start(s)
	}
}

// busySubscribers returns the subscribers that have work in the logs as they were last planned, in
// order of district and name. It reads the cursors of new ones and the metadata of changed registers, with few calls
// for all of them.
func (dp *Dispatcher) busySubscribers(ctx context.Context) (busy []*subscriber, err error) {
	if index := dp.byDistrict.Load(); index == nil || len(*index) == 0 {
		return nil, nil
	}
	now, err := dp.clock.Now(ctx)
	if err != nil {
		return nil, err
	}
	type look struct {
		state *District
		store.District
		subscribers []*subscriber
	}
	var looks []look
	unread := map[string]look{} // the districts with a new subscriber or a new record
	for _, d := range dp.allDistricts() {
		ends, isUnread := d.ends()
		l := look{state: d, District: ends}
		for _, sub := range dp.of(d.name) {
			s := d.subscriber(sub)
			l.subscribers = append(l.subscribers, s)
			isUnread = isUnread || !s.reader.Progress.IsStarted()
		}
		if looks = append(looks, l); isUnread && l.Register > 0 && len(l.subscribers) > 0 {
			unread[d.name] = l
		}
	}
	if len(unread) > 0 {
		_, err = directory.Gather(ctx, dp.directory, slices.Sorted(maps.Keys(unread)), func(ctx context.Context, names []string) (struct{}, error) {
			cursors, err := dp.store.Cursors(ctx, names...)
			if err != nil {
				return struct{}{}, err
			}
			districts := make([]store.District, len(names))
			for i, name := range names {
				districts[i] = unread[name].District
			}
			metadata, _ := dp.districts.ListMetadata(ctx, districts) // a session reports a register that cannot be read
			for _, meta := range metadata {
				unread[meta.District].state.noteMetadata(meta)
			}
			for _, name := range names {
				for _, s := range unread[name].subscribers {
					if !s.reader.Progress.IsStarted() {
						s.noteCursors(cursors[name])
					}
				}
			}
			return struct{}{}, nil
		})
	}
	var all []*subscriber
	for _, l := range looks {
		for _, s := range l.subscribers {
			s.observeLoss(l.state.loss()) // first, so that no session passes the entries after an epoch
			s.observe(l.Log)
		}
		all = append(all, l.subscribers...)
	}
	busy = slices.DeleteFunc(all, func(s *subscriber) bool { return !s.reader.Progress.IsStarted() || !s.hasWork(now) })
	slices.SortStableFunc(busy, func(a, b *subscriber) int { return strings.Compare(a.district, b.district) })
	return busy, err
}

// Run starts the subscribers that have work, after each signal of planned and each commit of
// this node. It returns when ctx has ended and they have stopped.
func (dp *Dispatcher) Run(ctx context.Context, planned concurrent.Signal) {
	var running sync.WaitGroup
	defer running.Wait()
	setStart := func(start func(*subscriber)) {
		dp.startMu.Lock()
		defer dp.startMu.Unlock()
		dp.start = start
	}
	starts := make(concurrent.WorkSlots, maxBusyDistricts)
	setStart(func(s *subscriber) { running.Go(func() { dp.runSubscriber(ctx, s, starts) }) })
	defer setStart(nil)
	for {
		select {
		case <-ctx.Done():
			return
		case <-planned:
		}
		busy, _ := dp.busySubscribers(ctx) // the loop logs a store that does not answer
		for _, s := range busy {
			dp.wakeSubscriber(s)
		}
	}
}

// runSubscriber has a subscriber work until nothing has woken it.
func (dp *Dispatcher) runSubscriber(ctx context.Context, s *subscriber, starts concurrent.WorkSlots) {
	for again := true; again; again = ctx.Err() == nil && len(s.wakeup) > 0 && !s.isRunning.Swap(true) {
		_, err := dp.follow(ctx, s, sync.OnceFunc(starts.Take()), true)
		dp.health.ReportFailure(ctx, &s.failures, s.district, err, "a subscription cannot read the log", "subscription", s.sub.Name)
		if err != nil && ctx.Err() == nil {
			concurrent.Sleep(ctx, dp.leases.PollInterval())
		}
		s.isRunning.Store(false)
	}
}

// RunOnce calls handlers until they have nothing left to do or the store fails, and reports
// whether it called any.
func (dp *Dispatcher) RunOnce(ctx context.Context) (handled bool, err error) {
	for {
		again, err := dp.followAll(ctx)
		handled = handled || again
		if err != nil || !again {
			return handled, err
		}
	}
}

// followAll does the work of all subscriptions once, and reports whether it called a handler.
func (dp *Dispatcher) followAll(ctx context.Context) (handled bool, err error) {
	if len(dp.All()) == 0 {
		return false, nil
	}
	logs, logsErr := dp.districts.Logs(ctx)
	for _, d := range logs {
		dp.District(d.Name).extendTo(d)
	}
	busy, err := dp.busySubscribers(ctx)
	called := make([]bool, len(busy))
	errs := make([]error, len(busy))
	concurrent.Each(len(busy), dp.clock.Parallelism(maxBusyDistricts), func(i int) {
		called[i], errs[i] = dp.follow(ctx, busy[i], func() {}, false)
	})
	return slices.Contains(called, true), errors.Join(append(errs, logsErr, err)...)
}
