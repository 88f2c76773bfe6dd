package subscription

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// maxBusyDistricts limits concurrent work across districts. It applies both to starting delivery for subscriptions and
// to updating their stored positions in the log.
const maxBusyDistricts = 8

// wakeSubscriber tells a subscriber to check for entries to deliver. If the subscriber has no goroutine and
// [Dispatcher.Run] is in progress, it starts one. It does not wait for the delivery.
func (dp *Dispatcher) wakeSubscriber(s *subscriber) {
	// Raise the signal first, because a goroutine that is about to exit checks the signal after clearing isRunning.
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

// districtSnapshot holds a district's subscribers, and the last known lengths of its log and configuration log.
type districtSnapshot struct {
	state       *District
	ends        store.District
	subscribers []*subscriber
}

// busySubscribers returns the subscribers that have work to do, such as unread entries or a due retry. A subscriber
// reads one district's log for one subscription. The result is sorted by district, and is based on the last known
// length of each log.
//
// It first loads the stored progress of any new subscribers. If that fails for some districts, it returns the error
// together with the busy subscribers that it could find.
func (dp *Dispatcher) busySubscribers(ctx context.Context) (busy []*subscriber, err error) {
	// There are no subscriptions. The index is nil before the first is added, and empty after the last is removed.
	if index := dp.byDistrict.Load(); index == nil || len(*index) == 0 {
		return nil, nil
	}
	now, err := dp.Clock.Now(ctx)
	if err != nil {
		return nil, err
	}

	snapshots, unread := dp.snapshotDistricts()
	readErr := dp.readCursorsAndMetadata(ctx, unread)

	for _, district := range snapshots {
		for _, s := range district.subscribers {
			// Tell the subscriber about any data loss, such as a restore, before telling it that the log has grown.
			// Otherwise it could deliver entries written after the loss without first announcing the loss.
			s.observeLoss(district.state.loss())
			s.observe(district.ends.Log)

			// Skip a subscriber whose cursor has not been read yet, because the whole log would seem unread.
			if s.reader.Progress.IsStarted() && s.hasWork(now) {
				busy = append(busy, s)
			}
		}
	}

	// Sort, so that a run on a virtual clock is repeatable.
	slices.SortStableFunc(busy, func(a, b *subscriber) int { return strings.Compare(a.district, b.district) })
	return busy, readErr
}

// snapshotDistricts returns every known district with its subscribers, and creates any subscribers that are missing.
//
// The second result, keyed by name, holds the districts for which the caller must load either of these from the store:
//
//   - the saved progress of a new subscriber
//   - new records in the configuration log, which may report a data loss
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

// readCursorsAndMetadata loads what the subscribers in the given districts need before they can start. Each new
// subscriber gets its stored cursors, which say how far it has read. Each district gets the time of its last possible
// data loss, such as a restore.
//
// A district that does not respond does not stop the others; see [directory.Gather] for the errors.
func (dp *Dispatcher) readCursorsAndMetadata(ctx context.Context, unread map[string]districtSnapshot) error {
	if len(unread) == 0 {
		return nil
	}

	read := func(ctx context.Context, names []string) (struct{}, error) {
		cursors, err := dp.Store.Cursors(ctx, names...)
		if err != nil {
			return struct{}{}, err
		}

		districts := make([]store.District, len(names))
		for i, name := range names {
			districts[i] = unread[name].ends
		}
		// Ignore the error, because an unreadable configuration log must not keep the subscribers from getting their
		// cursors. While the metadata is out of date, snapshotDistricts keeps returning the district as unread.
		metadata, _ := dp.Districts.ListMetadata(ctx, districts)
		for _, meta := range metadata {
			unread[meta.District].state.noteMetadata(meta)
		}

		for _, name := range names {
			for _, s := range unread[name].subscribers {
				// A subscriber that has started already tracks its own progress.
				if !s.reader.Progress.IsStarted() {
					s.noteCursors(cursors[name])
				}
			}
		}
		return struct{}{}, nil
	}
	_, err := directory.Gather(ctx, dp.Directory, slices.Sorted(maps.Keys(unread)), read)
	return err
}

// Run delivers entries to the subscriptions in the background until ctx is done, and returns once all delivery
// goroutines have stopped.
//
// Run does not poll the store. Instead it waits for the given signal, which the scheduler raises whenever it has read
// the lengths of the districts' logs. Run then starts delivery wherever there is work. This node's own commits start
// delivery directly.
func (dp *Dispatcher) Run(ctx context.Context, planned concurrent.Signal) {
	var running sync.WaitGroup
	defer running.Wait()

	startSlots := make(concurrent.WorkSlots, maxBusyDistricts)
	dp.setStart(func(s *subscriber) {
		running.Go(func() { dp.runSubscriber(ctx, s, startSlots) })
	})
	defer dp.setStart(nil) // runs before running.Wait, so that no commit adds a goroutine during the wait

	for {
		select {
		case <-ctx.Done():
			return
		case <-planned:
		}

		// Ignore the error: the subscribers that were found can start, and the next signal tries the others. The
		// scheduler's loop already logs an unresponsive store.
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

// runSubscriber is the goroutine that delivers one district's entries to one subscription. It runs a delivery session,
// and starts another if the subscriber was woken meanwhile. It returns when no wakeup is pending or ctx is done.
//
// The startSlots semaphore limits how many subscribers catch up on old entries at once. A session releases its slot
// once it has queued those entries, or when it has to wait for another node's lease.
func (dp *Dispatcher) runSubscriber(ctx context.Context, s *subscriber, startSlots concurrent.WorkSlots) {
	for {
		releaseSlot := sync.OnceFunc(startSlots.Take())
		_, err := dp.follow(ctx, s, releaseSlot, true)
		dp.Health.ReportFailure(ctx, &s.failures, s.district, err,
			"a subscription cannot read the log", "subscription", s.sub.Name)
		if err != nil {
			// Pause, because otherwise every commit would start another failing session.
			concurrent.Sleep(ctx, dp.Leases.PollInterval())
		}

		// A wakeup that arrived while isRunning was set did not start a goroutine, so this goroutine must handle it,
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

// RunOnce delivers all pending entries to the subscriptions, including entries that the handlers themselves cause, and
// returns when none are left. It reports whether any handler was called. A handler's failure is stored for a retry and
// is not returned, but an error from the store stops RunOnce.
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

// CatchUp delivers the pending entries of the given districts to sub, and returns when they have been handled. While
// [Dispatcher.Run] is in progress, it leaves out a district in which another node is delivering them.
func (dp *Dispatcher) CatchUp(ctx context.Context, sub *Subscription, districts []string) error {
	logs, err := dp.Store.Districts(ctx, districts...)
	if err != nil {
		return err
	}

	for _, ends := range logs {
		s := dp.District(ends.Name).subscriber(sub)
		s.observe(ends.Log)
		if s.reader.Progress.IsStarted() && !s.reader.Progress.IsBehind(ends.Log) {
			continue
		}

		cursors, err := dp.Store.Cursors(ctx, ends.Name)
		if err != nil {
			return err
		}
		lease := dp.Leases.Among(cursors[ends.Name], ends.Name, sub.Name)
		if lease.IsHeld() && !s.holdsLease.Load() && dp.Health.IsRunning() { // Run takes over if that node has died
			continue
		}
		if _, err := dp.follow(ctx, s, func() {}, false); err != nil {
			return err
		}
	}
	return nil
}

// followAll makes one pass over all subscriptions in all districts, delivering pending entries and due retries. It
// reports whether any handler was called. A failure in one district does not stop the others. If there are errors,
// followAll returns false and all the errors joined.
func (dp *Dispatcher) followAll(ctx context.Context) (handled bool, err error) {
	if len(dp.All()) == 0 {
		return false, nil
	}

	// Read the lengths of the logs again, because handlers may have sent commands since the scheduler last read them.
	logs, logsErr := dp.Districts.Logs(ctx)
	for _, ends := range logs {
		dp.District(ends.Name).extendTo(ends)
	}
	busy, busyErr := dp.busySubscribers(ctx)

	called := make([]bool, len(busy))
	errs := make([]error, len(busy))
	concurrent.Each(len(busy), dp.Clock.Parallelism(maxBusyDistricts), func(i int) {
		called[i], errs[i] = dp.follow(ctx, busy[i], func() {}, false)
	})
	if err := errors.Join(append(errs, logsErr, busyErr)...); err != nil {
		return false, err
	}
	return slices.Contains(called, true), nil
}
