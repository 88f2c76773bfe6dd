package node

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// subscriptionPrefix begins the name of a subscription's cursor in a district's log.
const subscriptionPrefix = "on:"

// BuiltInPrefix begins the names of the subscriptions that send notifications. No program can choose such a name.
const BuiltInPrefix = "engine:"

// IsBuiltIn reports whether a subscription's name has the [BuiltInPrefix].
func IsBuiltIn(name string) bool { return strings.HasPrefix(name, BuiltInPrefix) }

// Subscription is a named reader of the logs of districts, which hands their entries to a function:
// at least once, and in order within a case. A case whose entry fails is parked; see [Parked].
type Subscription struct {
	Name string
	// Districts are the logs to read, or nil for all, including future ones.
	Districts []string
	// Wants selects the entries to handle. Nil selects all.
	Wants func(*casefile.Entry) bool
	// Handle is called concurrently for different cases. It must return soon after ctx ends. An error that matches
	// [ErrRejected] makes the entry a dead letter. Any other error parks the case, and a [PostponedError] says until when.
	Handle func(context.Context, Delivery) error
	// WantsEpochs says that Handle also gets each epoch that may have lost work, before any entry written in it.
	WantsEpochs bool
	// ReadsPresent says that Handle acts on the case as it is now, whatever the entry. Such a
	// subscription reads the past of a district that joins, and retries a parked case at each new entry. A success
	// deletes the case's dead letter.
	ReadsPresent bool
	// IgnoresTimers says that it does not matter when Handle sees the entry of a timer. A virtual clock
	// then need not stop at each timer for this subscription.
	IgnoresTimers bool

	pacer pacer
	pool  handlerPool
}

// Delivery is one attempt, counted from 1, to handle a record of a district's log.
type Delivery struct {
	store.Record
	District string
	Attempt  int
	// Epoch is set if the delivery is of an epoch instead. The record then has only Seq, the epoch's number from 1.
	Epoch *register.Epoch
	// Abandon fails the attempt of a Handle that does not return, and goes on with the work of its goroutine.
	// Handle must then never return; it may end that goroutine.
	Abandon func(error)
}

// subscriptions are those of a node. Commits read them without a lock.
type subscriptions struct {
	// byDistrict has those of all districts under "". It is replaced, never changed.
	byDistrict atomic.Pointer[map[string][]*Subscription]
	changing   sync.Mutex

	mu    sync.RWMutex
	start func(*subscriber) // starts a subscriber's goroutine; nil unless the loop runs
}

// of returns the subscriptions that read a district's log.
func (s *subscriptions) of(district string) []*Subscription {
	index := s.byDistrict.Load()
	switch {
	case index == nil:
		return nil
	case (*index)[district] == nil:
		return (*index)[""]
	}
	return slices.Concat((*index)[""], (*index)[district])
}

// Subscriptions returns the node's subscriptions by name.
func (n *Node) Subscriptions() map[string]*Subscription {
	all := map[string]*Subscription{}
	if index := n.subscriptions.byDistrict.Load(); index != nil {
		for _, subs := range *index {
			for _, s := range subs {
				all[s.Name] = s
			}
		}
	}
	return all
}

// ChangeSubscriptions lets a function change the node's subscriptions, which it gets by name.
func (n *Node) ChangeSubscriptions(change func(map[string]*Subscription)) {
	n.subscriptions.changing.Lock()
	defer n.subscriptions.changing.Unlock()
	all := n.Subscriptions()
	if change(all); maps.Equal(all, n.Subscriptions()) {
		return
	}
	index := map[string][]*Subscription{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		if s.Districts == nil {
			index[""] = append(index[""], s)
		}
		for _, district := range s.Districts {
			index[district] = append(index[district], s)
		}
	}
	n.subscriptions.byDistrict.Store(&index)
	for _, w := range n.workers.all() {
		w.mu.Lock()
		maps.DeleteFunc(w.subscribers, func(s *Subscription, _ *subscriber) bool { return all[s.Name] != s })
		w.mu.Unlock()
	}
	n.wakeup.Raise()
}

// BeginSubscription makes a new subscription of all districts skip what their logs hold so far or, unless predecessor
// is "", what that subscription has handled. It does nothing if the store knows the name. A district without a cursor
// is read from its beginning.
func (n *Node) BeginSubscription(ctx context.Context, name, predecessor string) error {
	if isKnown, err := kv.Subscribed.Has(ctx, n.Store, kv.WholeStore, name); isKnown || err != nil {
		return err
	}
	ends, err := n.Logs(ctx)
	if err != nil {
		return err
	}
	if predecessor != "" {
		for i := range ends {
			if ends[i].Log, err = n.Handled(ctx, predecessor, ends[i].Name); err != nil {
				return err
			}
		}
	}
	// If it is still new, no other node has promised an entry before these ends.
	if isKnown, err := kv.Subscribed.Has(ctx, n.Store, kv.WholeStore, name); isKnown || err != nil {
		return err
	}
	if err := n.SkipTo(ctx, name, ends); err != nil {
		return err
	}
	return kv.Subscribed.PutBytes(ctx, n.Store, kv.WholeStore, name, []byte{1})
}

// Handled returns the position of a log up to which no node hands entries to a subscription again, parked
// cases aside.
func (n *Node) Handled(ctx context.Context, name, district string) (int64, error) {
	return n.Store.Cursor(ctx, district, subscriptionPrefix+name)
}

// SkipTo moves the cursors of a subscription to the ends of logs, unless they have been moved before.
func (n *Node) SkipTo(ctx context.Context, name string, ends []store.District) error {
	var errs concurrent.Errors
	concurrent.Each(len(ends), n.parallelism(maxBusyDistricts), func(i int) {
		c := cursor{store: n.Store, district: ends[i].Name, name: subscriptionPrefix + name}
		if err := c.moveTo(ctx, ends[i].Log); err != nil {
			errs.Add(err)
		}
	})
	return errs.Join()
}

// isSubscriptionCursor reports whether a cursor is the position of a subscription.
func isSubscriptionCursor(name string) bool { return strings.HasPrefix(name, subscriptionPrefix) }

// feedSubscribers hands a commit of this node to the subscribers of its district, as feedReaders does.
func (n *Node) feedSubscribers(w *districtWorker, change *store.Change, first int64, entries []casefile.Entry) {
	last := first + int64(len(entries)) - 1
	for _, sub := range n.subscriptions.of(w.district) {
		var wanted []store.Record
		for i, rec := range change.Entries {
			if sub.Wants == nil || sub.Wants(&entries[i]) {
				rec.Case, rec.Position = change.Row.Case, first+int64(i)
				wanted = append(wanted, rec)
			}
		}
		s := w.subscriber(n.Store, sub)
		s.progress.addOwn(first, span{last, wanted})
		if s.observe(last); len(wanted) > 0 {
			n.wakeSubscriber(s)
		}
	}
}

// wakeSubscriber has a subscriber look for work, if the loop runs.
func (n *Node) wakeSubscriber(s *subscriber) {
	if s.wakeup.Raise(); s.isRunning.Load() {
		return
	}
	n.subscriptions.mu.RLock()
	defer n.subscriptions.mu.RUnlock()
	if start := n.subscriptions.start; start != nil && !s.isRunning.Swap(true) {
		start(s)
	}
}

// busySubscribers returns the subscribers that have work in the logs as they were last planned, in
// order of district and name. It reads the cursors of new ones and the outlines of changed registers, with few calls
// for all of them.
func (n *Node) busySubscribers(ctx context.Context) (busy []*subscriber, err error) {
	if index := n.subscriptions.byDistrict.Load(); index == nil || len(*index) == 0 {
		return nil, nil
	}
	now, err := n.Now(ctx)
	if err != nil {
		return nil, err
	}
	type look struct {
		worker *districtWorker
		store.District
		subscribers []*subscriber
	}
	var looks []look
	unread := map[string]look{} // the districts with a new subscriber or a new record
	for _, w := range n.workers.all() {
		l := look{worker: w}
		w.mu.Lock()
		l.District = store.District{Name: w.district, Log: w.logEnd, Register: w.registerEnd}
		isUnread := w.outlined < w.registerEnd
		w.mu.Unlock()
		for _, sub := range n.subscriptions.of(w.district) {
			s := w.subscriber(n.Store, sub)
			l.subscribers = append(l.subscribers, s)
			isUnread = isUnread || !s.progress.isStarted()
		}
		if looks = append(looks, l); isUnread && l.Register > 0 && len(l.subscribers) > 0 {
			unread[w.district] = l
		}
	}
	if len(unread) > 0 {
		_, err = Gather(ctx, n.Directory, slices.Sorted(maps.Keys(unread)), func(ctx context.Context, names []string) (struct{}, error) {
			cursors, err := n.Store.Cursors(ctx, names...)
			if err != nil {
				return struct{}{}, err
			}
			districts := make([]store.District, len(names))
			for i, name := range names {
				districts[i] = unread[name].District
			}
			outlines, _ := n.Outlines(ctx, districts) // a session reports a register that cannot be read
			for _, o := range outlines {
				unread[o.District].worker.noteOutline(o)
			}
			for _, name := range names {
				for _, s := range unread[name].subscribers {
					if !s.progress.isStarted() {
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
			s.observeLoss(l.worker.loss()) // first, so that no session passes the entries after an epoch
			s.observe(l.Log)
		}
		all = append(all, l.subscribers...)
	}
	busy = slices.DeleteFunc(all, func(s *subscriber) bool { return !s.progress.isStarted() || !s.hasWork(now) })
	slices.SortStableFunc(busy, func(a, b *subscriber) int { return strings.Compare(a.district, b.district) })
	return busy, err
}

// runSubscribers starts the subscribers that have work, after each signal of planned and each commit of
// this node. It returns when ctx has ended and they have stopped.
func (n *Node) runSubscribers(ctx context.Context, planned concurrent.Signal) {
	var running sync.WaitGroup
	defer running.Wait()
	setStart := func(start func(*subscriber)) {
		n.subscriptions.mu.Lock()
		defer n.subscriptions.mu.Unlock()
		n.subscriptions.start = start
	}
	starts := make(concurrent.WorkSlots, maxBusyDistricts)
	setStart(func(s *subscriber) { running.Go(func() { n.runSubscriber(ctx, s, starts) }) })
	defer setStart(nil)
	for {
		select {
		case <-ctx.Done():
			return
		case <-planned:
		}
		busy, _ := n.busySubscribers(ctx) // the loop logs a store that does not answer
		for _, s := range busy {
			n.wakeSubscriber(s)
		}
	}
}

// runSubscriber has a subscriber work until nothing has woken it.
func (n *Node) runSubscriber(ctx context.Context, s *subscriber, starts concurrent.WorkSlots) {
	for again := true; again; again = ctx.Err() == nil && len(s.wakeup) > 0 && !s.isRunning.Swap(true) {
		_, err := n.follow(ctx, s, sync.OnceFunc(starts.Take()), true)
		n.reportFailure(ctx, &s.failures, s.district, err, "a subscription cannot read the log", "subscription", s.sub.Name)
		if err != nil && ctx.Err() == nil {
			concurrent.Sleep(ctx, n.Lease/claimPolls)
		}
		s.isRunning.Store(false)
	}
}

// RunSubscriptions calls handlers until they have nothing left to do or the store fails, and reports
// whether it called any.
func (n *Node) RunSubscriptions(ctx context.Context) (handled bool, err error) {
	for {
		again, err := n.followAll(ctx)
		handled = handled || again
		if err != nil || !again {
			return handled, err
		}
	}
}

// followAll does the work of all subscriptions once, and reports whether it called a handler.
func (n *Node) followAll(ctx context.Context) (handled bool, err error) {
	if len(n.Subscriptions()) == 0 {
		return false, nil
	}
	logs, logsErr := n.Logs(ctx)
	for _, d := range logs {
		w := n.workers.get(d.Name)
		w.mu.Lock()
		w.logEnd = max(w.logEnd, d.Log)
		w.registerEnd = max(w.registerEnd, d.Register)
		w.mu.Unlock()
	}
	busy, err := n.busySubscribers(ctx)
	called := make([]bool, len(busy))
	errs := make([]error, len(busy))
	concurrent.Each(len(busy), n.parallelism(maxBusyDistricts), func(i int) { called[i], errs[i] = n.follow(ctx, busy[i], func() {}, false) })
	return slices.Contains(called, true), errors.Join(append(errs, logsErr, err)...)
}
