package node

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

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// subscriber is the reader of one subscription in one district. It works in sessions, outside
// districtWorker.working, so that a handler holds up neither timers nor other subscriptions.
type subscriber struct {
	sub *Subscription
	// working is held during a session, and guards the reader. waiting counts those who want it.
	working sync.Mutex
	waiting atomic.Int32
	reader

	wakeup    concurrent.Signal
	isRunning atomic.Bool // the loop has a goroutine for it
	failures  failureLog
	// awaitsEpoch is set while a parked epoch holds up the log.
	awaitsEpoch atomic.Bool

	mu      sync.Mutex
	logEnd  int64
	nextTry time.Time // the earliest of its parked cases, or zero
	// lastLoss is when the latest epoch that it must announce began, and lossQueued is its cursor of epochs.
	lastLoss, lossQueued int64
}

// subscriber returns the worker's reader for a subscription.
func (w *districtWorker) subscriber(st store.Store, sub *Subscription) *subscriber {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.subscribers[sub]
	if s == nil {
		s = &subscriber{sub: sub, wakeup: concurrent.NewSignal()}
		s.cursor = cursor{store: st, district: w.district, name: subscriptionPrefix + sub.Name}
		s.wants = sub.wantsRecord
		w.subscribers[sub] = s
	}
	return s
}

// wantsRecord is Wants for a record. An unreadable record counts, so that its case is parked.
func (s *Subscription) wantsRecord(rec store.Record) bool {
	if s.Wants == nil {
		return true
	}
	e, err := record.DecodeEntry(rec)
	return err != nil || s.Wants(&e)
}

// observe records that the log has reached a position, and returns the furthest that is known.
func (s *subscriber) observe(position int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logEnd = max(s.logEnd, position)
	return s.logEnd
}

// noteCursors records the values of its stored cursors, which are among those of its district.
func (s *subscriber) noteCursors(cursors map[string]int64) {
	s.noteEpochCursor(cursors[epochCursorPrefix+s.sub.Name])
	s.progress.advanceTo(cursors[s.name])
	s.progress.setSaved(cursors[s.name])
}

// retryBy records when a parked case is to be tried again.
func (s *subscriber) retryBy(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nextTry = calendar.Sooner(s.nextTry, at)
}

// isRetryDue reports whether a parked case is to be tried now. With clear it then forgets when the
// others are, so the caller must call retryBy for each.
func (s *subscriber) isRetryDue(now time.Time, clear bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isDue := !s.nextTry.IsZero() && !s.nextTry.After(now)
	if isDue && clear {
		s.nextTry = time.Time{}
	}
	return isDue
}

func (s *subscriber) hasWork(now time.Time) bool {
	hasEntries := s.progress.isBehind(s.observe(0)) || s.progress.needsSave()
	return hasEntries && !s.awaitsEpoch.Load() || s.isRetryDue(now, false) || s.hasNewEpoch()
}

// session is the work of a subscriber while it holds its claim. One goroutine reads the log and queues
// the records by case. Each queue is a task of the subscription's pool, so a slow case holds up no other.
type session struct {
	*subscriber
	node     *Node
	id       string // random
	claim    claim
	stop     context.CancelCauseFunc
	handlers sync.WaitGroup // counts the queues that are in the pool
	unbegun  sync.WaitGroup // counts those of them that wait there
	added    int            // how many it has given to the pool
	due      []uuid.UUID    // the parked cases whose retries are still to be queued, the earliest first
	handled  atomic.Bool    // a handler was called
	began    int64          // the position of the log at which it began
	request  string         // the latest request to retry when it began; see [Node.RequestRetry]

	mu      sync.Mutex
	queues  map[uuid.UUID][]turn // of the cases that have work; the first of each is under way
	queued  int64                // the log is queued or done up to here
	parked  map[uuid.UUID]Parked
	retried map[uuid.UUID]int64 // the position up to which a retry has handled a case ahead of the log
}

// turn is a record to handle, or the retry of a parked case.
type turn struct {
	store.Record
	isRetry bool
}

// follow runs a session if the subscriber has work and no living node has its claim. It calls started
// once it no longer has a backlog to read. With lingers, the session waits a while for more work.
func (n *Node) follow(ctx context.Context, s *subscriber, started func(), lingers bool) (handled bool, err error) {
	defer started()
	s.waiting.Add(1)
	s.wakeup.Raise() // a session that lingers makes room
	s.working.Lock()
	defer s.working.Unlock()
	s.waiting.Add(-1)
	s.wakeup.Clear()
	ctx, done := n.untilForgotten(ctx)
	defer done()
	p := &session{subscriber: s, node: n, id: record.RandomID(), queues: map[uuid.UUID][]turn{}, retried: map[uuid.UUID]int64{}}
	if ok, err := p.prepare(ctx, started); !ok {
		return false, err
	}
	err = p.run(ctx, started, lingers)
	if errors.Is(err, store.ErrFenced) {
		err = nil
	}
	return p.handled.Load(), err
}

// prepare reads the cursor and the claim, and reports whether there is work and the claim can be taken.
func (p *session) prepare(ctx context.Context, started func()) (ok bool, err error) {
	now, err := p.node.Now(ctx)
	if isHold(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if isSilent, err := p.node.IsSilent(ctx, p.district); isSilent {
		return false, err
	}
	cursors, err := p.store.Cursors(ctx, p.district)
	if err != nil {
		return false, err
	}
	if p.noteCursors(cursors[p.district]); !p.hasWork(now) {
		return false, nil
	}
	name := claimPrefix + p.sub.Name
	p.claim.cursor = cursor{store: p.store, district: p.district, name: name, loaded: true, value: cursors[p.district][name]}
	if p.claim.isHeld() {
		started()
	}
	return p.claim.await(ctx, p.node.Lease)
}

// run takes the claim, works, saves the cursor and releases the claim.
func (p *session) run(outer context.Context, started func(), lingers bool) error {
	_, err := p.claim.run(outer, p.node.Lease, claimSteps{
		load: p.load,
		work: func(ctx context.Context, stop context.CancelCauseFunc) {
			p.stop = stop
			if err := p.dispatch(ctx, started, lingers); err != nil && !errors.Is(err, errRetryRequested) {
				stop(err)
			}
			p.handlers.Wait()
		},
		renew: p.renew,
		save:  func(ctx context.Context) error { return p.save(ctx, errors.Is(context.Cause(outer), errForgotten)) },
	})
	for id, row := range p.parked { // a retry may have been interrupted
		if id == uuid.Nil || !p.awaitsEpoch.Load() {
			p.retryBy(row.Next)
		}
	}
	return err
}

// save stores the cursor at the end of a session, unless the store has gone back in time meanwhile.
func (p *session) save(ctx context.Context, isForgotten bool) (err error) {
	canSave := p.loaded && !isForgotten
	if canSave && p.noteReached() > p.value {
		err = p.renew(ctx)
	}
	if !canSave || err != nil {
		p.progress.rewind() // what this session has passed rests on items that the next holder may change
	}
	return err
}

// load reads the cursor, and then the parked cases, which are written before it.
func (p *session) load(ctx context.Context) error {
	p.loaded = false
	if err := p.cursor.load(ctx); err != nil {
		return err
	}
	state, err := p.node.Districts.Refresh(ctx, p.district) // another node may have begun an epoch that silences the district
	if err != nil {
		return err
	}
	if p.read = p.value; p.read == 0 && !p.sub.ReadsPresent { // the past of a district that has joined is no news
		for _, e := range state.Epochs() {
			if e.Cause == register.Joined {
				p.read = e.Position
			}
		}
	}
	p.queued, p.began = p.read, p.read
	return p.loadParked(ctx)
}

// renew renews the claim, and moves the stored cursor up to the first record that was not done before.
// The renewal proves that no other node has worked meanwhile.
func (p *session) renew(ctx context.Context) error {
	reached := p.noteReached()
	if err := p.claim.hold(ctx); err != nil {
		return err
	}
	if err := p.moveTo(ctx, reached); err != nil {
		return err
	}
	if !p.loaded {
		return store.ErrFenced
	}
	p.progress.setSaved(reached)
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
	p.progress.advanceTo(reached)
	return reached
}

// gapPatience is how long a session waits before it reads the log to close a gap between this node's commits.
// Those of one batch are handed over in any order, so most gaps close by themselves.
const gapPatience = time.Millisecond

// dispatch queues the records of the log and the retries that are due, until there are no more. With
// lingers it goes on until it has been idle for a while, so that a busy log needs no new claims.
func (p *session) dispatch(ctx context.Context, started func(), lingers bool) error {
	idle := time.NewTicker(p.node.Lease / claimRenewals)
	defer idle.Stop()
	for notedAt, readAtTick := p.read, int64(-1); ctx.Err() == nil; {
		end := p.observe(0)
		if isDone, err := p.announceEpochs(ctx); !isDone {
			return err
		}
		if lingers && p.progress.hasGap(p.read, end) {
			concurrent.Sleep(ctx, gapPatience)
		}
		for rec, err := range p.unread(ctx, end) {
			if err != nil || ctx.Err() != nil {
				return err
			}
			p.enqueue(ctx, turn{Record: rec})
		}
		p.mu.Lock()
		p.queued = p.read
		p.mu.Unlock()
		if p.read-notedAt >= readerPage { // frees the commits that progress keeps
			notedAt = p.read
			p.noteReached()
		}
		more, err := p.enqueueRetries(ctx)
		if started(); err != nil {
			return err
		}
		if more {
			continue
		}
		if !lingers || p.waiting.Load() > 0 {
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
			if p.read == readAtTick && p.isIdle() {
				return nil
			}
			readAtTick = p.read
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

// enqueue adds a turn to the queue of its case. It waits while too many cases wait in the pool. On a
// virtual clock it waits until the turn is done, so that a scenario runs the same way every time.
func (p *session) enqueue(ctx context.Context, t turn) {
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
	if p.node.Virtual {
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
		hasMore = p.endTurn(id, p.take(ctx, t))
	}
	p.handlers.Done()
}

// endTurn removes the first turn of a case, and reports whether there is more to do. An error of the turn
// ends the session instead.
func (p *session) endTurn(id uuid.UUID, err error) (hasMore bool) {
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

// take does one turn. A handler's failure parks the case; an error means that not even this was possible.
func (p *session) take(ctx context.Context, t turn) error {
	if isSilent, err := p.node.IsSilent(ctx, p.district); isSilent { // an epoch has begun during the session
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
