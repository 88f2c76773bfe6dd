package subscription

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a [Dispatcher] works with.
type Config struct {
	// Store holds the logs, and the cursors, parked cases and dead letters of subscriptions.
	Store store.Store
	// Machines supplies the procedure versions of a [Journal].
	Machines *catalogue.Machines
	// Directory reads many districts at once, without waiting long for one that does not answer.
	Directory *directory.Directory
	// Districts says where the logs end, and has the metadata of registers.
	Districts *directory.Districts
	// ConfigLogs supplies the epochs of a district.
	ConfigLogs *directory.ConfigLogs
	// Health is told of sessions that fail.
	Health *health.Monitor
	// Clock is the time by which parked cases are retried.
	Clock *clock.Clock
	// Epochs says whether deliveries are paused, and ends the sessions after a rollback.
	Epochs *epoch.Tracker
	// Leases gives each subscription in each district to one node at a time.
	Leases cursor.Leases
	// Cases supplies the number of a [Journal]'s case.
	Cases *txn.Cases
	// Wakeup makes the scheduler plan a round, after which the subscribers look for work.
	Wakeup concurrent.Signal
}

// Dispatcher runs the subscriptions of one node. It is safe for concurrent use.
type Dispatcher struct {
	store      store.Store
	machines   *catalogue.Machines
	directory  *directory.Directory
	districts  *directory.Districts
	configLogs *directory.ConfigLogs
	health     *health.Monitor
	clock      *clock.Clock
	epochs     *epoch.Tracker
	leases     cursor.Leases
	cases      *txn.Cases
	wakeup     concurrent.Signal

	journals journalCache

	// byDistrict has the subscriptions of all districts under "". It is replaced, never changed, so commits read it
	// without a lock.
	byDistrict atomic.Pointer[map[string][]*Subscription]
	changing   sync.Mutex

	startMu sync.RWMutex
	start   func(*subscriber) // starts a subscriber's goroutine; nil unless the loop runs

	statesMu sync.Mutex
	states   map[string]*District // by name
}

// New returns a dispatcher without subscriptions. It starts nothing.
func New(config Config) *Dispatcher {
	return &Dispatcher{
		store:      config.Store,
		machines:   config.Machines,
		directory:  config.Directory,
		districts:  config.Districts,
		configLogs: config.ConfigLogs,
		health:     config.Health,
		clock:      config.Clock,
		epochs:     config.Epochs,
		leases:     config.Leases,
		cases:      config.Cases,
		wakeup:     config.Wakeup,
		states:     map[string]*District{},
	}
}

// ClearJournals drops the cached journals.
func (dp *Dispatcher) ClearJournals() { dp.journals.clear() }

// subscriptionsOf returns the subscriptions that read a district's log.
func (dp *Dispatcher) subscriptionsOf(district string) []*Subscription {
	index := dp.byDistrict.Load()
	if index == nil {
		return nil
	}

	ofAll := (*index)[""]
	ofDistrict := (*index)[district]
	if ofDistrict == nil { // every commit comes here, so copy only if need be
		return ofAll
	}
	return slices.Concat(ofAll, ofDistrict)
}

// All returns the node's subscriptions by name.
func (dp *Dispatcher) All() map[string]*Subscription {
	all := map[string]*Subscription{}
	index := dp.byDistrict.Load()
	if index == nil {
		return all
	}

	for _, subs := range *index {
		for _, sub := range subs {
			all[sub.Name] = sub
		}
	}
	return all
}

// Change lets a function change the node's subscriptions, which it gets by name.
func (dp *Dispatcher) Change(change func(map[string]*Subscription)) {
	dp.changing.Lock()
	defer dp.changing.Unlock()

	all := dp.All()
	change(all)
	// The scan of webhooks calls Change again and again, mostly with no effect. That must not wake the scheduler.
	if maps.Equal(all, dp.All()) {
		return
	}

	// A fixed order of the subscriptions lets a scenario on a virtual clock run the same way every time.
	index := map[string][]*Subscription{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		sub := all[name]
		// A subscription whose Districts are nil reads them all, and subscriptionsOf looks for it under "".
		if sub.Districts == nil {
			index[""] = append(index[""], sub)
		}
		for _, district := range sub.Districts {
			index[district] = append(index[district], sub)
		}
	}
	dp.byDistrict.Store(&index)

	for _, d := range dp.allDistricts() {
		d.keepOnly(all)
	}
	dp.wakeup.Raise()
}

// Begin makes a new subscription of all districts skip what their logs hold so far. It does nothing if the store
// knows the name. A district that is created later has no cursor, and is read from its beginning.
func (dp *Dispatcher) Begin(ctx context.Context, name string) error {
	isKnown, err := kv.Subscribed.Has(ctx, dp.store, kv.WholeStore, name)
	if err != nil {
		return err
	}
	if isKnown {
		return nil
	}

	// Even one district that does not answer fails the call. Without a cursor, it would be read from its beginning.
	ends, err := dp.districts.Logs(ctx)
	if err != nil {
		return err
	}

	// Another node may have begun the subscription meanwhile, at earlier ends. A log that was empty then still has no
	// cursor, and SkipTo would skip entries that are owed to the subscription. If the name is still new, no node has
	// guaranteed to deliver an entry before these ends.
	isKnown, err = kv.Subscribed.Has(ctx, dp.store, kv.WholeStore, name)
	if err != nil {
		return err
	}
	if isKnown {
		return nil
	}

	if err := dp.SkipTo(ctx, name, ends); err != nil {
		return err
	}
	return kv.Subscribed.PutBytes(ctx, dp.store, kv.WholeStore, name, []byte{1})
}

// Handled returns the position of a log up to which no node hands entries to a subscription again, parked
// cases aside.
func (dp *Dispatcher) Handled(ctx context.Context, name, district string) (int64, error) {
	return dp.store.Cursor(ctx, district, subscriptionPrefix+name)
}

// SkipTo moves the cursors of a subscription to the ends of logs, unless they have been moved before.
func (dp *Dispatcher) SkipTo(ctx context.Context, name string, ends []store.District) error {
	var errs concurrent.Errors
	concurrent.Each(len(ends), dp.clock.Parallelism(maxBusyDistricts), func(i int) {
		// The cursor is not loaded, so it moves only if it is still at 0. A conflict is no error.
		c := cursor.New(dp.store, ends[i].Name, subscriptionPrefix+name)
		if err := c.MoveTo(ctx, ends[i].Log); err != nil {
			errs.Add(err)
		}
	})
	return errs.Join()
}

// IsCursor reports whether a cursor is the position of a subscription.
func IsCursor(name string) bool { return strings.HasPrefix(name, subscriptionPrefix) }
