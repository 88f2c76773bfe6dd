package subscription

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/epoch"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// session delivers one district's entries to one subscription, for as long as this node holds the lease that gives it
// the exclusive right to do so.
//
// One goroutine reads the district's log, and puts each record in a queue for its case. Each queue runs as a separate
// task in the subscription's goroutine pool, so a slow case does not block the others. If a delivery fails, the case is
// parked: its entries wait for a retry.
type session struct {
	*subscriber
	dispatcher *Dispatcher
	id         string // random; part of the key under which the session stores a parked case
	lease      cursor.Lease
	stop       context.CancelCauseFunc // ends the session with an error

	handlers   sync.WaitGroup // counts the queues that are waiting or running in the pool
	unstarted  sync.WaitGroup // counts the queues that are still waiting for a goroutine
	tasksAdded int            // how many queues the session has given to the pool
	handled    atomic.Bool    // a handler was called

	due     []uuid.UUID // parked cases that are due for a retry but not queued yet, earliest first
	began   int64       // the log position at which the session began
	request string      // the id of the latest [Dispatcher.RequestRetry] call when the session began

	mu      sync.Mutex
	queues  map[uuid.UUID][]queueItem // pending work by case id; the first item of each queue is in progress
	queued  int64                     // every record up to this log position is queued or done
	parked  map[uuid.UUID]Parked
	retried map[uuid.UUID]int64 // by case id, the log position up to which a retry has delivered the entries
}

// queueItem is one unit of work in a case's queue: either a log record to deliver, or a request to retry the case's
// failed or postponed deliveries.
type queueItem struct {
	store.Record
	isRetry bool
}

// follow delivers one district's pending entries to one subscription. It takes the lease that gives this node the
// exclusive right to do so, delivers the entries, and releases the lease. This is called a session. It does nothing if
// there is no work or the lease is unavailable, and it reports whether any handler was called.
//
// If stayOpen is true, the session also waits for new entries until it has been idle for a while.
//
// The caller may limit how many sessions start at once. The caughtUp callback tells it that this session no longer
// counts towards that limit, because the session has queued its backlog, must wait for the lease, or has ended. The
// callback may be called more than once.
func (dp *Dispatcher) follow(
	ctx context.Context, subscriber *subscriber, caughtUp func(), stayOpen bool,
) (handled bool, err error) {
	defer caughtUp()

	// Ask any open session of this subscriber to end. That session ends when it wakes and sees subscriber.waiting > 0.
	subscriber.waiting.Add(1)
	subscriber.wakeup.Raise()
	subscriber.working.Lock()
	defer subscriber.working.Unlock()
	subscriber.waiting.Add(-1)
	subscriber.wakeup.Clear()

	ctx, done := dp.Epochs.UntilRolledBack(ctx)
	defer done()
	s := &session{
		subscriber: subscriber,
		dispatcher: dp,
		id:         record.RandomID(),
		queues:     map[uuid.UUID][]queueItem{},
		retried:    map[uuid.UUID]int64{},
	}
	canRun, err := s.prepare(ctx, caughtUp)
	if err != nil {
		return false, err
	}
	if !canRun {
		return false, nil
	}

	err = s.run(ctx, caughtUp, stayOpen)
	// ErrFenced is not a failure. It means that another node has taken the lease or moved the cursor, or that
	// deliveries were paused.
	if err != nil && !errors.Is(err, store.ErrFenced) {
		return false, err
	}
	return s.handled.Load(), nil
}

// prepare reports whether a delivery session should start, and if so sets s.lease. The lease ensures that only one node
// at a time delivers the district's entries to the subscription.
//
// It returns false if the engine's clock seems to be wrong, the district's deliveries are paused, there is nothing to
// deliver, or another node keeps the lease.
//
// If another node has the lease, prepare may wait up to one lease period for it. It calls caughtUp before waiting, so
// that the caller can start other sessions meanwhile.
func (s *session) prepare(ctx context.Context, caughtUp func()) (canRun bool, err error) {
	now, err := s.dispatcher.Clock.Now(ctx)
	// Subscriptions wait while the clock is untrusted, as all work on cases does. The clock logs the problem itself.
	if clock.IsUntrusted(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	// Send nothing for a district that has been relocated to another database, or that awaits approval after a restore.
	isPaused, err := s.dispatcher.Epochs.IsOutboundPaused(ctx, s.district)
	if err != nil {
		return false, err
	}
	if isPaused {
		return false, nil
	}

	// Read the stored cursors, because another node may have done the work already.
	cursors, err := s.dispatcher.Store.Cursors(ctx, s.district)
	if err != nil {
		return false, err
	}
	s.noteCursors(cursors[s.district])
	if !s.hasWork(now) {
		return false, nil
	}

	// Waiting for a held lease can take a whole period, and must not keep other sessions from starting.
	s.lease = s.dispatcher.Leases.Among(cursors[s.district], s.district, s.sub.Name)
	if s.lease.IsHeld() {
		caughtUp()
	}
	return s.lease.Await(ctx)
}

// run takes the session's lease, delivers entries, saves the subscription's position in the log, and releases the
// lease. It waits for running handlers before it saves.
//
// It calls caughtUp whenever all known entries have been queued. If stayOpen is true, it then waits a while for new
// entries; see [session.dispatch].
func (s *session) run(outer context.Context, caughtUp func(), stayOpen bool) error {
	work := func(ctx context.Context, stop context.CancelCauseFunc) {
		s.stop = stop
		err := s.dispatch(ctx, caughtUp, stayOpen)
		// A retry request is not a failure, so let the queued work finish. The next session handles the request.
		if err != nil && !errors.Is(err, errRetryRequested) {
			stop(err)
		}
		s.handlers.Wait()
	}
	save := func(ctx context.Context) error {
		isRolledBack := errors.Is(context.Cause(outer), epoch.ErrRolledBack)
		return s.save(ctx, isRolledBack)
	}
	s.holdsLease.Store(true)
	_, err := s.lease.Run(outer, cursor.Steps{Load: s.load, Work: work, Renew: s.renew, Save: save})
	s.holdsLease.Store(false)

	// Reschedule the failed or postponed deliveries, because a retry may have been interrupted. The nil id stands for a
	// notice of data loss. While such a notice is pending it blocks all cases, so schedule only the notice.
	for id, row := range s.parked {
		isEpoch := id == uuid.Nil
		if isEpoch || !s.awaitsEpoch.Load() {
			s.retryBy(row.Next)
		}
	}
	return err
}

// save stores the subscription's position in the district's log at the end of a session. It stores nothing if
// isRolledBack is true, which means that the database has gone back to an earlier state.
//
// If the position cannot be stored, save resets the position in memory to the last stored value, so that the later
// entries are read again. Skipping them would be unsafe: some may still await a retry, and another node may take over
// and change the stored retries.
func (s *session) save(ctx context.Context, isRolledBack bool) error {
	// IsLoaded is false if the stored position could not be read or saved, or if another node has changed it.
	if !s.reader.IsLoaded() || isRolledBack {
		s.reader.Progress.Rewind()
		return nil
	}

	reached := s.noteReached()
	if reached <= s.reader.Value() {
		return nil
	}
	if err := s.renew(ctx); err != nil {
		s.reader.Progress.Rewind()
		return err
	}
	return nil
}

// load reads the state from which a session resumes: the subscription's cursor, and the deliveries that are waiting for
// a retry.
//
// The cursor must be read first. A failed delivery is recorded before the cursor moves past its entry, so reading in
// this order cannot miss a failure.
func (s *session) load(ctx context.Context) error {
	s.reader.Unload()
	if err := s.reader.Load(ctx); err != nil {
		return err
	}

	// Refresh the configuration log, because another node may have paused the district's deliveries, and handleItem
	// checks only the cached copy.
	state, err := s.dispatcher.ConfigLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}

	// A district that was relocated to this database brings its old entries, which are not new events. So a
	// subscription without a cursor starts after the latest relocation, unless it needs to see every case
	// (ReadsPresent).
	start := s.reader.Value()
	if start == 0 && !s.sub.ReadsPresent {
		for _, e := range state.Epochs() {
			if e.Cause == configlog.Joined {
				start = e.Position
			}
		}
	}

	s.reader.ResumeAfter(start)
	s.queued = start
	s.began = start
	return s.loadParked(ctx)
}

// renew renews the session's lease, and then saves how far the subscription has got in the district's log. The lease
// comes first, because a successful renewal proves that no other node has taken over. It returns [store.ErrFenced] if
// another node has taken the lease or changed the saved position.
func (s *session) renew(ctx context.Context) error {
	reached := s.noteReached()
	if err := s.lease.Acquire(ctx); err != nil {
		return err
	}

	if err := s.reader.MoveTo(ctx, reached); err != nil {
		return err
	}
	if !s.reader.IsLoaded() { // another node has moved the cursor
		return store.ErrFenced
	}
	s.reader.Progress.SetSaved(reached)
	return nil
}

// noteReached returns the log position up to which every record has been either handled or stored for a retry. That is
// the position that can safely be saved, although later records of other cases may have finished too. It also advances
// the reader's in-memory progress to that position.
func (s *session) noteReached() int64 {
	s.mu.Lock()
	reached := s.queued
	for _, queue := range s.queues {
		for _, item := range queue {
			if !item.isRetry {
				reached = min(reached, item.Position-1)
			}
		}
	}
	maps.DeleteFunc(s.retried, func(_ uuid.UUID, position int64) bool { return position <= reached })
	s.mu.Unlock()

	s.reader.Progress.AdvanceTo(reached)
	return reached
}

// gapDelay is how long a session waits for a commit that is out of order. This node passes its own commits to the
// session in memory, and those of one batch can arrive in any order. If a commit is still missing after gapDelay, the
// session reads it from the store.
const gapDelay = time.Millisecond

// dispatch is the main loop of a delivery session. Each round first tells the handler of any new epoch. It then queues
// the new records of the district's log, and some of the retries that are due. Finally it calls caughtUp, so that the
// caller can let another session start.
//
// If stayOpen is false, dispatch returns as soon as everything is queued. Otherwise it waits for more records, so that
// a busy log does not need a new lease for each record. It stops waiting if the session has been idle for one lease
// renewal interval, or if another session is waiting to start for the same subscriber.
//
// It also returns nil if ctx is done, or if an epoch could not be announced. After an error, a later session resumes
// from the stored cursor. Handlers may still be running when dispatch returns, and the caller must wait for them.
func (s *session) dispatch(ctx context.Context, caughtUp func(), stayOpen bool) error {
	idle := time.NewTicker(s.dispatcher.Leases.RenewalInterval())
	defer idle.Stop()

	readAtLastCleanup := s.reader.Position()
	readAtLastTick := int64(-1) // there has been no tick yet

	for ctx.Err() == nil {
		// Note the end of the log before announcing epochs, and read the store only up to there. Otherwise the read
		// could include the entries of a newer epoch that has not been announced. This node's own commits come from
		// memory, and are not limited in this way.
		logEnd := s.knownLogEnd()

		// The handler must learn of a data loss before it gets the entries that replace the lost ones. So end the
		// session if that notice could not be delivered. A later session retries it.
		announced, err := s.announceEpochs(ctx)
		if err != nil {
			return err
		}
		if !announced {
			return nil
		}

		// This node's own commits arrive in memory, but not always in order. Waiting briefly for a missing commit is
		// cheaper than reading it from the store. If the gap remains, enqueueUnread reads the store.
		if stayOpen && s.reader.Progress.HasGap(s.reader.Position(), logEnd) {
			concurrent.Sleep(ctx, gapDelay)
		}

		complete, err := s.enqueueUnread(ctx, logEnd)
		if err != nil {
			return err
		}
		if !complete { // ctx has ended
			return nil
		}

		// After each page of records, let noteReached free the handled commits that are still held in memory. Otherwise
		// they would stay until the next renewal of the lease.
		if s.reader.Position()-readAtLastCleanup >= cursor.PageSize {
			readAtLastCleanup = s.reader.Position()
			s.noteReached()
		}

		// Queue only a few retries at a time, so that they cannot delay new records for long. Call caughtUp even if
		// that fails, because the new records are all queued by now.
		moreRetries, err := s.enqueueRetries(ctx)
		caughtUp()
		if err != nil {
			return err
		}
		// The remaining retries are already due, so start the next round at once, even if another session is waiting.
		if moreRetries {
			continue
		}

		// Make way for a waiting session, such as one for RunOnce, which cannot start until this session ends.
		isWantedElsewhere := s.waiting.Load() > 0
		if !stayOpen || isWantedElsewhere {
			return nil
		}

		// s.Wakeup is signalled when a commit contains entries that the subscriber wants, when the scheduler finds work
		// for the subscriber, or when another session is waiting to start.
		select {
		case <-ctx.Done():
		case <-s.wakeup:
			s.awaitBurst(ctx)
		case <-idle.C:
			// End the session if it has read nothing since the last tick and no handler is running. If it ended during
			// a slow handler, the other cases' new entries would not be read until that handler returned.
			if s.reader.Position() == readAtLastTick && s.isIdle() {
				return nil
			}
			readAtLastTick = s.reader.Position()
		}
	}
	return nil
}

// enqueueUnread reads the new records in the district's log, at least up to the given position, and queues those that
// the subscription wants. It returns false if it stopped early because ctx was done.
func (s *session) enqueueUnread(ctx context.Context, end int64) (complete bool, err error) {
	for rec, err := range s.reader.Unread(ctx, end) {
		if err != nil {
			return false, err
		}
		if ctx.Err() != nil {
			// The reader's position already includes rec, which is not queued. Do not update s.queued, because the
			// stored cursor would then skip that record.
			return false, nil
		}
		s.enqueue(ctx, queueItem{Record: rec})
	}

	// Advance s.queued past every record read, including those that the subscription does not want.
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queued = s.reader.Position()
	return true, nil
}

// awaitBurst sleeps briefly if the subscription was last woken less than wakePause ago. A steady stream of new entries
// is then handled in batches, which is cheaper than waking for each entry.
func (s *session) awaitBurst(ctx context.Context) {
	delay := s.sub.pacer.delay()
	if delay <= 0 {
		return
	}

	concurrent.Sleep(ctx, delay)
	s.wakeup.Clear() // the next round reads whatever arrived during the delay
}

// isIdle reports whether the session has no queued or running deliveries.
func (s *session) isIdle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queues) == 0
}

// maxUnstarted limits how many of a session's cases may wait for a goroutine. A large backlog then cannot fill the
// memory, or the pool's queue that all districts share.
const maxUnstarted = 2 * maxHandlers

// enqueue appends a delivery or a retry to the queue of its case. If that queue was empty, it submits a task to the
// goroutine pool to work through the queue.
//
// To limit the backlog, enqueue blocks after every maxUnstarted tasks until the earlier tasks have started. With a
// virtual clock, it also waits for each task to finish, so that tests and simulations are repeatable.
func (s *session) enqueue(ctx context.Context, item queueItem) {
	id := item.Case
	s.mu.Lock()
	isUnderWay := len(s.queues[id]) > 0
	s.queues[id] = append(s.queues[id], item)
	s.queued = max(s.queued, item.Position)
	s.mu.Unlock()
	if isUnderWay { // the existing task for this queue will reach the item
		return
	}

	s.tasksAdded++
	if s.tasksAdded%maxUnstarted == 0 {
		s.unstarted.Wait()
	}

	s.handlers.Add(1)
	s.unstarted.Add(1)
	s.sub.pool.add(func() {
		s.unstarted.Done()
		s.drain(ctx, id, true)
	})
	if s.dispatcher.Clock.IsVirtual() {
		s.handlers.Wait()
	}
}

// drain handles the queued items of one case in order, and then calls s.handlers.Done. The caller passes false for
// hasMore if no item is left to handle, and drain then only calls Done. If ctx is done first, the remaining items stay
// queued, so that the saved log position cannot move past them.
//
// If a handler hangs or exits its goroutine, drain never returns, and Delivery.Abandon calls drain again on another
// goroutine. Done is therefore not deferred, because it could then be called twice.
func (s *session) drain(ctx context.Context, id uuid.UUID, hasMore bool) {
	for hasMore && ctx.Err() == nil {
		s.mu.Lock()
		item := s.queues[id][0]
		s.mu.Unlock()

		err := s.handleItem(ctx, item)
		hasMore = s.dequeue(id, err)
	}
	s.handlers.Done()
}

// dequeue removes the item that has just been handled from a case's queue, and reports whether more items remain. The
// err parameter is the result of handling the item. If err is not nil, dequeue stops the session, leaves the item
// queued and returns false.
func (s *session) dequeue(id uuid.UUID, err error) (hasMore bool) {
	if err != nil {
		s.stop(err)
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.queues[id] = s.queues[id][1:]
	if len(s.queues[id]) == 0 {
		delete(s.queues, id)
		return false
	}
	return true
}

// handleItem delivers one queued entry to the subscription's handler, or retries a case whose delivery failed earlier.
//
// A case that is waiting for a retry is "parked". Its new entries must not overtake the failed entry, so they are left
// for the retry to deliver.
//
// A handler's failure is stored rather than returned. An error from handleItem means that the session must end.
func (s *session) handleItem(ctx context.Context, item queueItem) error {
	// Check for each item, because a restore or a relocation may have paused deliveries during the session.
	isPaused, err := s.dispatcher.Epochs.IsOutboundPaused(ctx, s.district)
	if err != nil {
		return err
	}
	// ErrFenced ends the session quietly, as if it had lost its lease.
	if isPaused {
		return store.ErrFenced
	}

	s.mu.Lock()
	row, isParked := s.parked[item.Case]
	isHandledByRetry := item.Position <= s.retried[item.Case] // always true for a retry item, whose position is 0
	s.mu.Unlock()

	if isParked {
		// A ReadsPresent handler acts on the case's current state, and may succeed now that the case has changed. So
		// retry it at once on a new entry.
		if item.isRetry || s.sub.ReadsPresent {
			return s.retry(ctx, row)
		}
		// Skip the entry, because a later retry reads it from the journal. That relies on the stored retry record,
		// which a delayed write from an earlier session could still delete. So first copy the record to a key that only
		// this session uses.
		if !slices.Contains(row.items, s.itemName(item.Case)) {
			return s.putParked(ctx, row)
		}
		return nil
	}

	// An earlier retry has already delivered this entry. Or the item is itself a retry, for a case that is no longer
	// parked.
	if isHandledByRetry {
		return nil
	}
	_, err = s.attempt(ctx, Delivery{Record: item.Record}, Parked{})
	return err
}
