package subscription

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
)

// District holds the in-memory state of all subscriptions in one district. The scheduler keeps it up to date by calling
// [District.Observe] and [District.Feed]. It is safe for concurrent use.
type District struct {
	dispatcher *Dispatcher
	name       string

	mu               sync.Mutex
	logEnd           int64     // the last known position of the district's log
	configLogEnd     int64     // the last known position of its configuration log
	metadataPosition int64     // the configuration log position at which lastLoss was read
	lastLoss         time.Time // the time of the latest restore or other possible data loss, or zero
	subscribers      map[*Subscription]*subscriber
}

// District returns the in-memory state of the subscriptions in the named district, creating it on first use.
func (dp *Dispatcher) District(name string) *District {
	dp.statesMu.Lock()
	defer dp.statesMu.Unlock()
	d := dp.states[name]
	if d == nil {
		d = &District{dispatcher: dp, name: name, subscribers: map[*Subscription]*subscriber{}}
		dp.states[name] = d
	}
	return d
}

// ClearDistricts discards the subscriptions' in-memory state for all districts. It is needed when the database has gone
// back to an earlier state, as after a restore. Updates to a discarded [District] do not affect its replacement, so log
// positions from before the restore cannot leak into the new state.
func (dp *Dispatcher) ClearDistricts() {
	dp.statesMu.Lock()
	defer dp.statesMu.Unlock()
	clear(dp.states)
}

func (dp *Dispatcher) allDistricts() []*District {
	dp.statesMu.Lock()
	defer dp.statesMu.Unlock()
	return slices.Collect(maps.Values(dp.states))
}

// Observe records the current lengths of the district's log and configuration log, so that the dispatcher can tell
// which subscriptions have unread entries.
func (d *District) Observe(ends store.District) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.logEnd = ends.Log
	d.configLogEnd = ends.ConfigLog
}

// extendTo records the lengths of the district's log and configuration log, so that the dispatcher can tell which
// subscriptions have unread entries. Unlike [District.Observe], it only ever increases the known lengths, so an older
// reading cannot replace a newer one.
func (d *District) extendTo(ends store.District) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.logEnd = max(d.logEnd, ends.Log)
	d.configLogEnd = max(d.configLogEnd, ends.ConfigLog)
}

// ends returns the last known lengths of the district's log and configuration log.
//
// The result hasGrown is true if the configuration log has grown since the last call to [District.noteMetadata]. The
// new records may report a data loss, such as a restore, so the caller must check for that again.
func (d *District) ends() (ends store.District, hasGrown bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	ends = store.District{Name: d.name, Log: d.logEnd, ConfigLog: d.configLogEnd}
	return ends, d.metadataPosition < d.configLogEnd
}

// Feed passes the entries that this node has just committed to the district's subscriptions, so that they need not read
// those entries back from the store. It wakes each subscription that wants at least one of the entries.
func (d *District) Feed(commit *txn.Committed) {
	for _, sub := range d.dispatcher.subscriptionsOf(d.name) {
		var wanted []store.Record
		for i := range commit.Entries {
			if sub.Wants == nil || sub.Wants(&commit.Entries[i]) {
				wanted = append(wanted, commit.Record(i))
			}
		}

		// Record the commit even if no entry is wanted, so that the subscription can move past it without reading the
		// store.
		s := d.subscriber(sub)
		s.reader.Progress.AddOwn(commit.First, commit.Last(), wanted)
		s.observe(commit.Last())
		if len(wanted) > 0 {
			d.dispatcher.wakeSubscriber(s)
		}
	}
}

// subscriber returns the subscriber that reads this district's log for the given subscription, creating it on first
// use.
func (d *District) subscriber(sub *Subscription) *subscriber {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.subscribers[sub]
	if s == nil {
		s = &subscriber{
			sub:      sub,
			district: d.name,
			wakeup:   concurrent.NewSignal(),
			reader:   cursor.NewReader(d.dispatcher.Store, d.name, subscriptionPrefix+sub.Name, sub.wantsRecord),
		}
		d.subscribers[sub] = s
	}
	return s
}

// keepOnly discards the district's state for subscriptions that have been removed or replaced. The subs map holds the
// current subscriptions, keyed by name.
func (d *District) keepOnly(subs map[string]*Subscription) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.subscribers, func(s *Subscription, _ *subscriber) bool { return subs[s.Name] != s })
}

// noteMetadata records the time of the district's latest possible data loss, such as a restore from backup, so that
// subscriptions can be told of it. If the district has been relocated to another database, the time is cleared, because
// this database no longer sends the district's events.
func (d *District) noteMetadata(meta *configlog.Metadata) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.metadataPosition = meta.Position
	d.lastLoss = meta.LastLoss
	if meta.HasLeft {
		d.lastLoss = time.Time{}
	}
}

// loss returns the time of the district's latest known restore or other possible data loss. It returns zero if there is
// none to announce.
func (d *District) loss() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lastLoss
}
