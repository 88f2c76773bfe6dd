package subscription

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/epoch"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies of a [Dispatcher].
type Config struct {
	// Store holds the districts' logs, and each subscription's progress and failed deliveries.
	Store store.Store
	// Machines looks up the procedure versions that a case has used.
	Machines *catalogue.Machines
	// Directory runs reads across many districts, without waiting long for a district that does not respond.
	Directory *directory.Directory
	// Districts reports the length of each district's log, and when the district last lost data, as in a restore.
	Districts *directory.Districts
	// ConfigLogs provides each district's configuration log, which records restores and other epochs.
	ConfigLogs *directory.ConfigLogs
	// Health receives the errors that stop a subscription from reading a log.
	Health *health.Monitor
	// Clock provides the time for scheduling retries.
	Clock *clock.Clock
	// Epochs reports whether a district's deliveries are paused. It also cancels deliveries if the database goes back
	// to an earlier state.
	Epochs *epoch.Tracker
	// Leases ensures that only one node at a time runs a subscription in a district.
	Leases cursor.Leases
	// Cases looks up case numbers.
	Cases *txn.Cases
	// Wakeup wakes the scheduler's loop, which then tells the dispatcher to look for work.
	Wakeup concurrent.Signal
}

// Dispatcher delivers journal entries to the subscriptions (event handlers, webhooks and notifications) of one node,
// that is, one engine instance. It is safe for concurrent use.
type Dispatcher struct {
	Config

	journals journalCache

	// byDistrict indexes the subscriptions by district. The key "" holds the subscriptions that read every district.
	// The map is replaced rather than modified, so that commits can read it without a lock.
	byDistrict atomic.Pointer[map[string][]*Subscription]
	changing   sync.Mutex

	startMu sync.RWMutex
	start   func(*subscriber) // starts a subscriber's goroutine; nil unless Run is in progress

	statesMu sync.Mutex
	states   map[string]*District // by district name
}

// New returns a dispatcher with no subscriptions. Add subscriptions with [Dispatcher.Change], and start delivery with
// [Dispatcher.Run].
func New(config Config) *Dispatcher {
	return &Dispatcher{
		Config:   config,
		journals: journalCache{Recent: cache.NewRecent[store.Key, Journal](journalGeneration)},
		states:   map[string]*District{},
	}
}

// ClearJournals empties the cache of recently delivered journals. It is needed when the database has gone back to an
// earlier state.
func (dp *Dispatcher) ClearJournals() { dp.journals.Clear() }

// subscriptionsOf returns the subscriptions that receive a district's entries, including those that cover all
// districts. The caller must not modify the result.
func (dp *Dispatcher) subscriptionsOf(district string) []*Subscription {
	index := dp.byDistrict.Load()
	if index == nil {
		return nil
	}

	ofAll := (*index)[""]
	ofDistrict := (*index)[district]
	if ofDistrict == nil { // avoid a copy, because this runs for every commit
		return ofAll
	}
	return slices.Concat(ofAll, ofDistrict)
}

// All returns the dispatcher's subscriptions in a new map, keyed by name.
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

// Change adds, replaces or removes subscriptions. It calls the change function with a map of the current subscriptions,
// keyed by name. The function edits that map, and the result becomes the new set of subscriptions. Concurrent calls to
// Change run one at a time.
func (dp *Dispatcher) Change(change func(map[string]*Subscription)) {
	dp.changing.Lock()
	defer dp.changing.Unlock()

	all := dp.All()
	change(all)
	// Do not wake the scheduler if nothing has changed, because the periodic scan for webhooks calls Change repeatedly.
	if maps.Equal(all, dp.All()) {
		return
	}

	// Sort by name, so that a run on a virtual clock is repeatable.
	index := map[string][]*Subscription{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		sub := all[name]
		// Nil Districts means all districts, which subscriptionsOf looks up under "".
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
	dp.Wakeup.Raise()
}

// Begin initialises a subscription that covers all districts, so that it receives only the entries written from now on.
// It does nothing if a subscription with this name was initialised before, so it can be called at every startup. A
// district that is created later is read from the start of its log.
func (dp *Dispatcher) Begin(ctx context.Context, name string) error {
	isKnown, err := kv.Subscribed.Has(ctx, dp.Store, kv.WholeStore, name)
	if err != nil {
		return err
	}
	if isKnown {
		return nil
	}

	// Fail if even one district does not respond. That district would get no cursor, and so would be read from the
	// start.
	ends, err := dp.Districts.Logs(ctx)
	if err != nil {
		return err
	}

	// Check again, because another node may have initialised the subscription in the meantime. That node stores no
	// cursor for a district with an empty log. Calling SkipTo now would skip any entries written to that log since.
	isKnown, err = kv.Subscribed.Has(ctx, dp.Store, kv.WholeStore, name)
	if err != nil {
		return err
	}
	if isKnown {
		return nil
	}

	if err := dp.SkipTo(ctx, name, ends); err != nil {
		return err
	}
	return kv.Subscribed.PutBytes(ctx, dp.Store, kv.WholeStore, name, []byte{1})
}

// Handled returns the named subscription's saved position in a district's log. Entries up to that position are not
// delivered again, except to retry a [Parked] case.
func (dp *Dispatcher) Handled(ctx context.Context, name, district string) (int64, error) {
	return dp.Store.Cursor(ctx, district, subscriptionPrefix+name)
}

// SkipTo makes a new subscription skip the existing entries of the given districts. It stores the end of each
// district's log (the Log field) as the subscription's position, unless the subscription already has a position there.
func (dp *Dispatcher) SkipTo(ctx context.Context, name string, ends []store.District) error {
	var errs concurrent.Errors
	concurrent.Each(len(ends), dp.Clock.Parallelism(maxBusyDistricts), func(i int) {
		// The cursor is deliberately not loaded, so the compare-and-set succeeds only if the stored value is still 0.
		// MoveTo ignores a conflict.
		c := cursor.New(dp.Store, ends[i].Name, subscriptionPrefix+name)
		if err := c.MoveTo(ctx, ends[i].Log); err != nil {
			errs.Add(err)
		}
	})
	return errs.Join()
}

// IsCursor reports whether name is the name of a stored cursor that holds a subscription's position in a district's
// log.
func IsCursor(name string) bool { return strings.HasPrefix(name, subscriptionPrefix) }
