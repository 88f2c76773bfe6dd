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

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// session is the work of a subscriber while it holds its lease. One goroutine reads the log and queues
// the records by case. Each queue is a task of the subscription's pool, so a slow case holds up no other.
type session struct {
	*subscriber
	dispatcher *Dispatcher
	id         string // random; it names the session's items about parked cases
	lease      cursor.Lease
	stop       context.CancelCauseFunc // ends the session with an error

	handlers   sync.WaitGroup // counts the queues that are in the pool
	unstarted  sync.WaitGroup // counts those of them that still wait for a goroutine
	tasksAdded int            // how many queues the session has given to the pool
	handled    atomic.Bool    // a handler was called

	due     []uuid.UUID // the parked cases whose retries are still to be queued, the earliest first
	began   int64       // the position of the log at which the session began
	request string      // the latest request to retry when the session began; see [Dispatcher.RequestRetry]

	mu      sync.Mutex
	queues  map[uuid.UUID][]queueItem // of the cases that have work; the first item of each is under way
	queued  int64                     // the log is queued or done up to here
	parked  map[uuid.UUID]Parked
	retried map[uuid.UUID]int64 // the position up to which a retry has handled a case ahead of the log
}

// queueItem is a record to handle, or the retry of a parked case.
type queueItem struct {
	store.Record
	isRetry bool
}

// follow runs a session, unless [session.prepare] finds that it need not or cannot run. It reports whether a handler
// was called, or false with an error. With stayOpen, the session waits a while for more work.
//
// It calls caughtUp, perhaps several times, to let another session start: before it waits for a held lease, when it has
// queued its backlog, and on return.
func (dp *Dispatcher) follow(
	ctx context.Context, subscriber *subscriber, caughtUp func(), stayOpen bool,
) (handled bool, err error) {
	defer caughtUp()

	// A session that stays open ends when it is woken and sees that somebody waits.
	subscriber.waiting.Add(1)
	subscriber.wakeup.Raise()
	subscriber.working.Lock()
	defer subscriber.working.Unlock()
	subscriber.waiting.Add(-1)
	subscriber.wakeup.Clear()

	ctx, done := dp.epochs.UntilRolledBack(ctx)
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
	// ErrFenced is no failure: another node has got the lease or moved the cursor, or deliveries were paused.
	if err != nil && !errors.Is(err, store.ErrFenced) {
		return false, err
	}
	return s.handled.Load(), nil
}

// prepare reads the cursor and the lease, and reports whether a session can run: the clock is trusted, deliveries are
// not paused, there is work and the lease can be taken.
func (s *session) prepare(ctx context.Context, caughtUp func()) (canRun bool, err error) {
	now, err := s.dispatcher.clock.Now(ctx)
	// An untrusted clock holds up subscriptions like the work on cases. The clock logs that itself.
	if clock.IsUntrusted(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	// Nothing may be sent for a district that has moved to another database, or awaits approval, as after a restore.
	isPaused, err := s.dispatcher.epochs.IsOutboundPaused(ctx, s.district)
	if err != nil {
		return false, err
	}
	if isPaused {
		return false, nil
	}

	// The stored cursors show whether another node has done the work already.
	cursors, err := s.dispatcher.store.Cursors(ctx, s.district)
	if err != nil {
		return false, err
	}
	s.noteCursors(cursors[s.district])
	if !s.hasWork(now) {
		return false, nil
	}

	// Waiting for a held lease can take a whole period, and must not keep other sessions from starting.
	s.lease = s.dispatcher.leases.Among(cursors[s.district], s.district, s.sub.Name)
	if s.lease.IsHeld() {
		caughtUp()
	}
	return s.lease.Await(ctx)
}

// run takes the lease, works, saves the cursor and releases the lease.
func (s *session) run(outer context.Context, caughtUp func(), stayOpen bool) error {
	work := func(ctx context.Context, stop context.CancelCauseFunc) {
		s.stop = stop
		err := s.dispatch(ctx, caughtUp, stayOpen)
		// A request to retry is no failure. The queued work is finished, and the next session takes up the request.
		if err != nil && !errors.Is(err, errRetryRequested) {
			stop(err)
		}
		s.handlers.Wait()
	}
	save := func(ctx context.Context) error {
		isRolledBack := errors.Is(context.Cause(outer), epoch.ErrRolledBack)
		return s.save(ctx, isRolledBack)
	}
	_, err := s.lease.Run(outer, cursor.Steps{Load: s.load, Work: work, Renew: s.renew, Save: save})

	// A retry may have been interrupted, so schedule the parked cases again. While an epoch is parked, which it is
	// under uuid.Nil, the cases wait for it, and scheduling them would start sessions that cannot retry them.
	for id, row := range s.parked {
		isEpoch := id == uuid.Nil
		if isEpoch || !s.awaitsEpoch.Load() {
			s.retryBy(row.Next)
		}
	}
	return err
}

// save stores the cursor at the end of a session, unless the store has gone back in time meanwhile.
//
// If the cursor is not stored, the subscriber's progress in memory is dropped too. What this session has passed
// rests on items about parked cases, which the next holder of the lease may change.
func (s *session) save(ctx context.Context, isRolledBack bool) error {
	// The reader is unloaded if reading or moving the cursor has failed, or if somebody else has moved it.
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

// load reads the cursor, and then the parked cases. A case is parked before the cursor passes its entry, so this
// order misses none.
func (s *session) load(ctx context.Context) error {
	s.reader.Unload()
	if err := s.reader.Load(ctx); err != nil {
		return err
	}

	// Another node may have begun an epoch that pauses the district's deliveries. handleItem sees that only if the
	// cached register has it.
	state, err := s.dispatcher.configLogs.Refresh(ctx, s.district)
	if err != nil {
		return err
	}

	// A district that has joined from another database brings its old entries, which are not new events. So a
	// subscription without a cursor starts after the latest joining, unless it acts on the present state of every case.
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

// renew renews the lease, and moves the stored cursor up to the first record that was not done before.
// The renewal proves that no other node has worked meanwhile.
func (s *session) renew(ctx context.Context) error {
	reached := s.noteReached()
	if err := s.lease.Acquire(ctx); err != nil {
		return err
	}

	if err := s.reader.MoveTo(ctx, reached); err != nil {
		return err
	}
	if !s.reader.IsLoaded() { // somebody else has moved the cursor
		return store.ErrFenced
	}
	s.reader.Progress.SetSaved(reached)
	return nil
}

// noteReached returns the position up to which every record is handled or parked, and records it in the reader's
// progress.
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

// gapDelay is how long a session waits before it reads the log to close a gap between this node's commits.
// Those of one batch are handed over in any order, so most gaps close by themselves.
const gapDelay = time.Millisecond

// dispatch is the main loop of a session. Each round announces new epochs if the subscription wants them, queues the
// new records of the log, and then queues some of the retries that are due. Those epochs are records in the district's
// register which say that work may have been lost, as in a restore. dispatch calls caughtUp whenever it has queued the
// backlog of the log, so that the caller can let another session start.
//
// Without stayOpen, as in [Dispatcher.RunOnce], dispatch returns as soon as everything is queued. With stayOpen, as in
// [Dispatcher.Run], it waits for more, until the session has been idle for a whole tick or another call of follow waits
// for the subscriber. A busy log therefore needs no new lease for each record.
//
// It also returns nil when it finds that ctx has ended or that an epoch stays parked. An error ends the session, and a
// later session goes on from the cursor. Handlers may still be at work when dispatch returns; run waits for them.
func (s *session) dispatch(ctx context.Context, caughtUp func(), stayOpen bool) error {
	idle := time.NewTicker(s.dispatcher.leases.RenewalInterval())
	defer idle.Stop()

	readAtLastCleanup := s.reader.Position()
	readAtLastTick := int64(-1) // there has been no tick yet

	for ctx.Err() == nil {
		// The end is read before the epochs are announced, so that the read of the store does not reach into an epoch
		// that begins in between. It does not limit this node's own commits, which enqueueUnread takes from memory.
		logEnd := s.knownLogEnd()

		// A handler that wants epochs must learn what was lost before it gets the entries that took its place. So the
		// log is not read while an epoch stays parked, as after a failed attempt. The session then ends, and a later
		// one tries the epoch again when its retry is due.
		announced, err := s.announceEpochs(ctx)
		if err != nil {
			return err
		}
		if !announced {
			return nil
		}

		// This node's own commits arrive in memory, but not always in order. Waiting for a gap between them to close is
		// cheaper than reading the missing records from the store. The wait is only an optimisation, for a session that
		// follows commits as they arrive. Without stayOpen, or if the gap remains, enqueueUnread reads the store.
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

		// noteReached frees the node's own commits that the session has passed. Each renewal of the lease calls it, and
		// this call after each page frees that memory in between.
		if s.reader.Position()-readAtLastCleanup >= cursor.PageSize {
			readAtLastCleanup = s.reader.Position()
			s.noteReached()
		}

		// Retries are queued a few at a time, so that they cannot delay new records for long. The backlog of the log is
		// queued by now, so caughtUp is called whether or not the retries fail.
		moreRetries, err := s.enqueueRetries(ctx)
		caughtUp()
		if err != nil {
			return err
		}
		// The remaining retries are due already, so the next round starts without waiting for a wakeup.
		// A call of follow that waits for the subscriber therefore waits until all of them are queued.
		if moreRetries {
			continue
		}

		// Another call of follow, such as that of RunOnce, cannot start until this session has ended.
		isWantedElsewhere := s.waiting.Load() > 0
		if !stayOpen || isWantedElsewhere {
			return nil
		}

		// The wakeup is raised by a commit with wanted entries, by a scheduler round that finds work for the
		// subscriber, and by a call of follow that begins to wait.
		select {
		case <-ctx.Done():
		case <-s.wakeup:
			s.awaitBurst(ctx)
		case <-idle.C:
			// The session ends if it has read nothing since the last tick and no handler is at work. If it ended during
			// a slow handler, nobody would read the log for the other cases until that handler returned.
			if s.reader.Position() == readAtLastTick && s.isIdle() {
				return nil
			}
			readAtLastTick = s.reader.Position()
		}
	}
	return nil
}

// enqueueUnread queues the wanted records of the log, at least up to position end. It reports false if ctx
// ended first.
func (s *session) enqueueUnread(ctx context.Context, end int64) (complete bool, err error) {
	for rec, err := range s.reader.Unread(ctx, end) {
		if err != nil {
			return false, err
		}
		if ctx.Err() != nil {
			// The reader's position already counts rec, which is not queued. Leave s.queued behind, or the
			// stored cursor would skip that record.
			return false, nil
		}
		s.enqueue(ctx, queueItem{Record: rec})
	}

	// The records that the subscription does not want are done, too.
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queued = s.reader.Position()
	return true, nil
}

// awaitBurst delays a session that is woken often, so that it handles a stream of records in bursts.
func (s *session) awaitBurst(ctx context.Context) {
	delay := s.sub.pacer.delay()
	if delay <= 0 {
		return
	}

	concurrent.Sleep(ctx, delay)
	s.wakeup.Clear() // the next round reads whatever arrived during the delay
}

// isIdle reports whether nothing is queued or under way.
func (s *session) isIdle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queues) == 0
}

// maxUnstarted is how many cases of a session may wait in the pool, so that a backlog fills neither the memory
// nor the queue that all districts share.
const maxUnstarted = 2 * maxHandlers

// enqueue adds an item to the queue of its case, and gives a new queue to the pool. Once in maxUnstarted new queues, it
// first waits until the earlier ones have started. On a virtual clock it waits for the new queue to end, so that a
// scenario runs the same way every time.
func (s *session) enqueue(ctx context.Context, item queueItem) {
	id := item.Case
	s.mu.Lock()
	isUnderWay := len(s.queues[id]) > 0
	s.queues[id] = append(s.queues[id], item)
	s.queued = max(s.queued, item.Position)
	s.mu.Unlock()
	if isUnderWay { // the task that drains this queue will come to the item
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
	if s.dispatcher.clock.IsVirtual() {
		s.handlers.Wait()
	}
}

// drain works through the queue of a case while it has more, and then counts it as done. If the session ends
// meanwhile, the rest stays queued and holds back the cursor.
//
// If an attempt is abandoned, this call never returns, and Delivery.Abandon calls drain in its place. That is why
// Done is not deferred: an abandoned handler may end its goroutine, which would count the queue twice.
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

// dequeue removes the first queued item of a case, and reports whether there is more to do. If handling that item
// failed with err, it ends the session instead, and the item stays queued.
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

// handleItem handles one queued item. A handler's failure is stored and not returned; see [session.attempt]. An error
// means that the session cannot go on.
func (s *session) handleItem(ctx context.Context, item queueItem) error {
	// An epoch that pauses deliveries may have begun during the session.
	isPaused, err := s.dispatcher.epochs.IsOutboundPaused(ctx, s.district)
	if err != nil {
		return err
	}
	// ErrFenced ends the session like a lost lease, which follow does not report as a failure.
	if isPaused {
		return store.ErrFenced
	}

	s.mu.Lock()
	row, isParked := s.parked[item.Case]
	isHandledByRetry := item.Position <= s.retried[item.Case] // true of any retry, whose position is 0
	s.mu.Unlock()

	if isParked {
		// A handler that acts on the present state of the case may succeed now that the case has changed, so a new
		// entry retries it at once.
		if item.isRetry || s.sub.ReadsPresent {
			return s.retry(ctx, row)
		}
		// The entry is passed over, because a later retry reads it from the journal. That is safe only
		// under an item of this session; see [Parked].
		if !slices.Contains(row.items, s.itemName(item.Case)) {
			return s.putParked(ctx, row)
		}
		return nil
	}

	// An earlier retry has done this work: it read the entry from the journal, or unparked the case.
	if isHandledByRetry {
		return nil
	}
	_, err = s.attempt(ctx, Delivery{Record: item.Record}, Parked{})
	return err
}
