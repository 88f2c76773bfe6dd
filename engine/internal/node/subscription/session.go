package subscription

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// session is the work of a subscriber while it holds its lease. One goroutine reads the log and queues
// the records by case. Each queue is a task of the subscription's pool, so a slow case holds up no other.
type session struct {
	*subscriber
	dispatcher *Dispatcher
	id         string // random
	lease      cursor.Lease
	stop       context.CancelCauseFunc
	handlers   sync.WaitGroup // counts the queues that are in the pool
	unbegun    sync.WaitGroup // counts those of them that wait there
	added      int            // how many it has given to the pool
	due        []uuid.UUID    // the parked cases whose retries are still to be queued, the earliest first
	handled    atomic.Bool    // a handler was called
	began      int64          // the position of the log at which it began
	request    string         // the latest request to retry when it began; see [Dispatcher.RequestRetry]

	mu      sync.Mutex
	queues  map[uuid.UUID][]queueItem // of the cases that have work; the first of each is under way
	queued  int64                     // the log is queued or done up to here
	parked  map[uuid.UUID]Parked
	retried map[uuid.UUID]int64 // the position up to which a retry has handled a case ahead of the log
}

// queueItem is a record to handle, or the retry of a parked case.
type queueItem struct {
	store.Record
	isRetry bool
}

// follow runs a session if the subscriber has work and no living node has its lease. It calls started
// once it no longer has a backlog to read. With waitsForWork, the session waits a while for more work.
func (dp *Dispatcher) follow(ctx context.Context, s *subscriber, started func(), waitsForWork bool) (handled bool, err error) {
	defer started()
	s.waiting.Add(1)
	s.wakeup.Raise() // a session that waits for work makes room
	s.working.Lock()
	defer s.working.Unlock()
	s.waiting.Add(-1)
	s.wakeup.Clear()
	ctx, done := dp.epochs.UntilRolledBack(ctx)
	defer done()
	p := &session{
		subscriber: s, dispatcher: dp, id: record.RandomID(),
		queues: map[uuid.UUID][]queueItem{}, retried: map[uuid.UUID]int64{},
	}
	if ok, err := p.prepare(ctx, started); !ok {
		return false, err
	}
	err = p.run(ctx, started, waitsForWork)
	if errors.Is(err, store.ErrFenced) {
		err = nil
	}
	return p.handled.Load(), err
}

// prepare reads the cursor and the lease, and reports whether there is work and the lease can be taken.
func (p *session) prepare(ctx context.Context, started func()) (ok bool, err error) {
	now, err := p.dispatcher.clock.Now(ctx)
	if clock.IsUntrusted(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if isPaused, err := p.dispatcher.epochs.IsOutboundPaused(ctx, p.district); isPaused {
		return false, err
	}
	cursors, err := p.dispatcher.store.Cursors(ctx, p.district)
	if err != nil {
		return false, err
	}
	if p.noteCursors(cursors[p.district]); !p.hasWork(now) {
		return false, nil
	}
	p.lease = p.dispatcher.leases.Among(cursors[p.district], p.district, p.sub.Name)
	if p.lease.IsHeld() {
		started()
	}
	return p.lease.Await(ctx)
}

// run takes the lease, works, saves the cursor and releases the lease.
func (p *session) run(outer context.Context, started func(), waitsForWork bool) error {
	_, err := p.lease.Run(outer, cursor.Steps{
		Load: p.load,
		Work: func(ctx context.Context, stop context.CancelCauseFunc) {
			p.stop = stop
			if err := p.dispatch(ctx, started, waitsForWork); err != nil && !errors.Is(err, errRetryRequested) {
				stop(err)
			}
			p.handlers.Wait()
		},
		Renew: p.renew,
		Save: func(ctx context.Context) error {
			return p.save(ctx, errors.Is(context.Cause(outer), epoch.ErrRolledBack))
		},
	})
	for id, row := range p.parked { // a retry may have been interrupted
		if id == uuid.Nil || !p.awaitsEpoch.Load() {
			p.retryBy(row.Next)
		}
	}
	return err
}

// save stores the cursor at the end of a session, unless the store has gone back in time meanwhile.
func (p *session) save(ctx context.Context, isRolledBack bool) (err error) {
	canSave := p.reader.IsLoaded() && !isRolledBack
	if canSave && p.noteReached() > p.reader.Value() {
		err = p.renew(ctx)
	}
	if !canSave || err != nil {
		p.reader.Progress.Rewind() // what this session has passed rests on items that the next holder may change
	}
	return err
}

// load reads the cursor, and then the parked cases, which are written before it.
func (p *session) load(ctx context.Context) error {
	p.reader.Unload()
	if err := p.reader.Load(ctx); err != nil {
		return err
	}
	state, err := p.dispatcher.registers.Refresh(ctx, p.district) // another node may have begun an epoch that pauses the district's messages
	if err != nil {
		return err
	}
	start := p.reader.Value()
	if start == 0 && !p.sub.ReadsPresent { // the past of a district that has joined is no news
		for _, e := range state.Epochs() {
			if e.Cause == register.Joined {
				start = e.Position
			}
		}
	}
	p.reader.ResumeAfter(start)
	p.queued, p.began = start, start
	return p.loadParked(ctx)
}

// renew renews the lease, and moves the stored cursor up to the first record that was not done before.
// The renewal proves that no other node has worked meanwhile.
func (p *session) renew(ctx context.Context) error {
	reached := p.noteReached()
	if err := p.lease.Acquire(ctx); err != nil {
		return err
	}
	if err := p.reader.MoveTo(ctx, reached); err != nil {
		return err
	}
	if !p.reader.IsLoaded() {
		return store.ErrFenced
	}
	p.reader.Progress.SetSaved(reached)
	return nil
}

// noteReached returns the position up to which every record is handled or parked.
func (p *session) noteReached() int64 {
	p.mu.Lock()
	reached := p.queued
	for _, queue := range p.queues {
		for _, t := range queue {
			if !t.isRetry {
				reached = min(reached, t.Position-1)
			}
		}
	}
	maps.DeleteFunc(p.retried, func(_ uuid.UUID, position int64) bool { return position <= reached })
	p.mu.Unlock()
	p.reader.Progress.AdvanceTo(reached)
	return reached
}

// gapDelay is how long a session waits before it reads the log to close a gap between this node's commits.
// Those of one batch are handed over in any order, so most gaps close by themselves.
const gapDelay = time.Millisecond

// dispatch queues the records of the log and the retries that are due, until there are no more. With
// waitsForWork it goes on until it has been idle for a while, so that a busy log needs no new leases.
func (p *session) dispatch(ctx context.Context, started func(), waitsForWork bool) error {
	idle := time.NewTicker(p.dispatcher.leases.RenewalInterval())
	defer idle.Stop()
	for notedAt, readAtTick := p.reader.Position(), int64(-1); ctx.Err() == nil; {
		end := p.observe(0)
		if isDone, err := p.announceEpochs(ctx); !isDone {
			return err
		}
		if waitsForWork && p.reader.Progress.HasGap(p.reader.Position(), end) {
			concurrent.Sleep(ctx, gapDelay)
		}
		for rec, err := range p.reader.Unread(ctx, end) {
			if err != nil || ctx.Err() != nil {
				return err
			}
			p.enqueue(ctx, queueItem{Record: rec})
		}
		p.mu.Lock()
		p.queued = p.reader.Position()
		p.mu.Unlock()
		if p.reader.Position()-notedAt >= cursor.PageSize { // frees the commits that progress keeps
			notedAt = p.reader.Position()
			p.noteReached()
		}
		more, err := p.enqueueRetries(ctx)
		if started(); err != nil {
			return err
		}
		if more {
			continue
		}
		if !waitsForWork || p.waiting.Load() > 0 {
			return nil
		}
		select {
		case <-ctx.Done():
		case <-p.wakeup:
			if delay := p.sub.pacer.delay(); delay > 0 {
				concurrent.Sleep(ctx, delay)
				p.wakeup.Clear()
			}
		case <-idle.C:
			if p.reader.Position() == readAtTick && p.isIdle() {
				return nil
			}
			readAtTick = p.reader.Position()
		}
	}
	return nil
}

func (p *session) isIdle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queues) == 0
}

// maxUnbegun is how many cases of a session may wait in the pool, so that a backlog fills neither the memory
// nor the queue that all districts share.
const maxUnbegun = 2 * maxHandlers

// enqueue adds an item to the queue of its case. It waits while too many cases wait in the pool. On a
// virtual clock it waits until the item is done, so that a scenario runs the same way every time.
func (p *session) enqueue(ctx context.Context, t queueItem) {
	id := t.Case
	p.mu.Lock()
	isUnderWay := len(p.queues[id]) > 0
	p.queues[id] = append(p.queues[id], t)
	p.queued = max(p.queued, t.Position)
	p.mu.Unlock()
	if isUnderWay {
		return
	}
	if p.added++; p.added%maxUnbegun == 0 {
		p.unbegun.Wait()
	}
	p.handlers.Add(1)
	p.unbegun.Add(1)
	p.sub.pool.add(func() {
		p.unbegun.Done()
		p.drain(ctx, id, true)
	})
	if p.dispatcher.clock.IsVirtual() {
		p.handlers.Wait()
	}
}

// drain works through the queue of a case while it has more, and then counts it as done. If the session ends
// meanwhile, the rest stays queued and holds back the cursor. If an attempt is abandoned, the call never
// returns, and another goes on in its place.
func (p *session) drain(ctx context.Context, id uuid.UUID, hasMore bool) {
	for hasMore && ctx.Err() == nil {
		p.mu.Lock()
		t := p.queues[id][0]
		p.mu.Unlock()
		hasMore = p.dequeue(id, p.take(ctx, t))
	}
	p.handlers.Done()
}

// dequeue removes the first queued item of a case, and reports whether there is more to do. An error of that item
// ends the session instead.
func (p *session) dequeue(id uuid.UUID, err error) (hasMore bool) {
	if err != nil {
		p.stop(err)
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.queues[id] = p.queues[id][1:]; len(p.queues[id]) == 0 {
		delete(p.queues, id)
		return false
	}
	return true
}

// take handles one queued item. A handler's failure parks the case; an error means that not even this was possible.
func (p *session) take(ctx context.Context, t queueItem) error {
	if isPaused, err := p.dispatcher.epochs.IsOutboundPaused(ctx, p.district); isPaused { // an epoch has begun during the session
		return cmp.Or(err, store.ErrFenced)
	}
	p.mu.Lock()
	row, isParked := p.parked[t.Case]
	isHandled := t.Position <= p.retried[t.Case]
	p.mu.Unlock()
	switch {
	case isParked && (t.isRetry || p.sub.ReadsPresent):
		return p.retry(ctx, row)
	case isParked && !slices.Contains(row.items, p.itemName(t.Case)):
		return p.putParked(ctx, row)
	case isParked || isHandled || t.isRetry: // a retry reads the entry from the journal
		return nil
	}
	_, err := p.attempt(ctx, Delivery{Record: t.Record}, Parked{})
	return err
}
