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

// wakeSubscriber has a subscriber look for work. If it has no goroutine, one is started, provided that
// [Dispatcher.Run] is in progress.
func (dp *Dispatcher) wakeSubscriber(s *subscriber) {
	// The signal comes first, because a goroutine that is about to end looks at it after clearing isRunning.
	s.wakeup.Raise()
	if s.isRunning.Load() {
		return
	}

	dp.startMu.RLock()
	defer dp.startMu.RUnlock()
	if dp.start == nil {
		return
	}
	if wasRunning := s.isRunning.Swap(true); !wasRunning {
		dp.start(s)
	}
}

// districtSnapshot is a district with its subscribers, and the ends of its log and register as last observed.
type districtSnapshot struct {
	state       *District
	ends        store.District
	subscribers []*subscriber
}

// busySubscribers returns the subscribers that have work in the logs as they were last observed, sorted by district. It
// reads the cursors of new ones and the metadata of changed registers, with few calls for all of them. If the cursors
// of some districts cannot be read, it returns the error beside the subscribers that it knows of.
func (dp *Dispatcher) busySubscribers(ctx context.Context) (busy []*subscriber, err error) {
	// The node has no subscriptions: the index is nil before the first, and empty once the last has been removed.
	if index := dp.byDistrict.Load(); index == nil || len(*index) == 0 {
		return nil, nil
	}
	now, err := dp.clock.Now(ctx)
	if err != nil {
		return nil, err
	}

	snapshots, unread := dp.snapshotDistricts()
	readErr := dp.readCursorsAndMetadata(ctx, unread)

	for _, district := range snapshots {
		for _, s := range district.subscribers {
			// The loss is noted before the end of the log. Otherwise a running session could read the entries of a new
			// epoch before it knows that it must announce that epoch.
			s.observeLoss(district.state.loss())
			s.observe(district.ends.Log)

			// A subscriber whose cursor has not been read yet would seem to have the whole log before it.
			if s.reader.Progress.IsStarted() && s.hasWork(now) {
				busy = append(busy, s)
			}
		}
	}

	// A fixed order lets a scenario on a virtual clock run the same way every time.
	slices.SortStableFunc(busy, func(a, b *subscriber) int { return strings.Compare(a.district, b.district) })
	return busy, readErr
}

// snapshotDistricts returns all districts with their subscribers. unread holds, by name, those for which the store
// must be read: they have a new subscriber, or a new record in the register.
func (dp *Dispatcher) snapshotDistricts() (all []districtSnapshot, unread map[string]districtSnapshot) {
	unread = map[string]districtSnapshot{}
	for _, d := range dp.allDistricts() {
		ends, isUnread := d.ends()
		snapshot := districtSnapshot{state: d, ends: ends}
		for _, sub := range dp.subscriptionsOf(d.name) {
			s := d.subscriber(sub)
			snapshot.subscribers = append(snapshot.subscribers, s)
			isUnread = isUnread || !s.reader.Progress.IsStarted()
		}

		all = append(all, snapshot)
		isObserved := ends.ConfigLog > 0
		if isUnread && isObserved && len(snapshot.subscribers) > 0 {
			unread[d.name] = snapshot
		}
	}
	return all, unread
}

// readCursorsAndMetadata gives districts the metadata of their registers, which says when they last lost work, and
// gives their new subscribers the stored cursors. Its errors are those of [directory.Gather].
func (dp *Dispatcher) readCursorsAndMetadata(ctx context.Context, unread map[string]districtSnapshot) error {
	if len(unread) == 0 {
		return nil
	}

	read := func(ctx context.Context, names []string) (struct{}, error) {
		cursors, err := dp.store.Cursors(ctx, names...)
		if err != nil {
			return struct{}{}, err
		}

		districts := make([]store.District, len(names))
		for i, name := range names {
			districts[i] = unread[name].ends
		}
		// A register that cannot be read must not keep the subscribers from getting their cursors. While its metadata
		// is out of date, snapshotDistricts returns the district as unread again.
		metadata, _ := dp.districts.ListMetadata(ctx, districts)
		for _, meta := range metadata {
			unread[meta.District].state.noteMetadata(meta)
		}

		for _, name := range names {
			for _, s := range unread[name].subscribers {
				// A subscriber that has started keeps track of its own progress.
				if !s.reader.Progress.IsStarted() {
					s.noteCursors(cursors[name])
				}
			}
		}
		return struct{}{}, nil
	}
	_, err := directory.Gather(ctx, dp.directory, slices.Sorted(maps.Keys(unread)), read)
	return err
}

// Run starts the subscribers that have work after each signal of planned. While it runs, a commit of this node starts
// those that want one of its entries. It returns when ctx has ended and they have stopped.
func (dp *Dispatcher) Run(ctx context.Context, planned concurrent.Signal) {
	var running sync.WaitGroup
	defer running.Wait()

	startSlots := make(concurrent.WorkSlots, maxBusyDistricts)
	dp.setStart(func(s *subscriber) {
		running.Go(func() { dp.runSubscriber(ctx, s, startSlots) })
	})
	defer dp.setStart(nil) // before the wait, so that no commit adds a goroutine during it

	for {
		select {
		case <-ctx.Done():
			return
		case <-planned:
		}

		// After an error the subscribers that were found start all the same, and the next signal tries the others. The
		// scheduler's loop logs a store that does not answer.
		busy, _ := dp.busySubscribers(ctx)
		for _, s := range busy {
			dp.wakeSubscriber(s)
		}
	}
}

func (dp *Dispatcher) setStart(start func(*subscriber)) {
	dp.startMu.Lock()
	defer dp.startMu.Unlock()
	dp.start = start
}

// runSubscriber runs the sessions of a subscriber, until ctx ends, or one ends and no wakeup is left for this
// goroutine. A session holds one of startSlots at most until it has read its backlog or begins to wait for a held
// lease.
func (dp *Dispatcher) runSubscriber(ctx context.Context, s *subscriber, startSlots concurrent.WorkSlots) {
	for {
		releaseSlot := sync.OnceFunc(startSlots.Take())
		_, err := dp.follow(ctx, s, releaseSlot, true)
		dp.health.ReportFailure(ctx, &s.failures, s.district, err,
			"a subscription cannot read the log", "subscription", s.sub.Name)
		if err != nil {
			concurrent.Sleep(ctx, dp.leases.PollInterval()) // or every commit would start another failing session
		}

		// A wakeup that came while isRunning was set has started no goroutine, so this one must go on,
		// unless a later wakeup has started another.
		s.isRunning.Store(false)
		if ctx.Err() != nil || len(s.wakeup) == 0 {
			return
		}
		if wasRunning := s.isRunning.Swap(true); wasRunning {
			return
		}
	}
}

// RunOnce calls handlers until they have nothing left to do or the store fails, and reports
// whether it called any.
func (dp *Dispatcher) RunOnce(ctx context.Context) (handled bool, err error) {
	for {
		called, err := dp.followAll(ctx)
		if err != nil {
			return false, err
		}
		if !called {
			return handled, nil
		}
		handled = true
	}
}

// followAll does the work of all subscriptions once, and reports whether it called a handler. A district that fails
// stops no other. All errors are returned together, and handled is then false.
func (dp *Dispatcher) followAll(ctx context.Context) (handled bool, err error) {
	if len(dp.All()) == 0 {
		return false, nil
	}

	// The logs may have grown since the scheduler last observed them, as by the commands of a handler.
	logs, logsErr := dp.districts.Logs(ctx)
	for _, ends := range logs {
		dp.District(ends.Name).extendTo(ends)
	}
	busy, busyErr := dp.busySubscribers(ctx)

	called := make([]bool, len(busy))
	errs := make([]error, len(busy))
	concurrent.Each(len(busy), dp.clock.Parallelism(maxBusyDistricts), func(i int) {
		called[i], errs[i] = dp.follow(ctx, busy[i], func() {}, false)
	})
	if err := errors.Join(append(errs, logsErr, busyErr)...); err != nil {
		return false, err
	}
	return slices.Contains(called, true), nil
}
