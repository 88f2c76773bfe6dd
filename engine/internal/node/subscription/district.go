package subscription

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/store"
)

// District is the state of the subscriptions in one district. The scheduler keeps it up to date with
// [District.Observe] and [District.Feed]. It is safe for concurrent use.
type District struct {
	dispatcher *Dispatcher
	name       string

	mu               sync.Mutex
	logEnd           int64     // when the district was last looked at
	configLogEnd     int64     // likewise
	metadataPosition int64     // the position of the register up to which lastLoss is known
	lastLoss         time.Time // the latest epoch that subscribers must announce, or zero
	subscribers      map[*Subscription]*subscriber
}

// District returns the state of a district, and makes it on first use.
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

// ClearDistricts drops the state of all districts. What is told to a dropped one has no effect on its successor, so
// positions that were read from a lost history cannot reach the new one.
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

// Observe records where the district's log and register end.
func (d *District) Observe(ends store.District) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.logEnd = ends.Log
	d.configLogEnd = ends.ConfigLog
}

// extendTo is Observe, but never moves an end back.
func (d *District) extendTo(ends store.District) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.logEnd = max(d.logEnd, ends.Log)
	d.configLogEnd = max(d.configLogEnd, ends.ConfigLog)
}

// ends returns what was last observed, and whether the register has grown since its metadata was noted.
func (d *District) ends() (ends store.District, hasGrown bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	ends = store.District{Name: d.name, Log: d.logEnd, ConfigLog: d.configLogEnd}
	return ends, d.metadataPosition < d.configLogEnd
}

// Feed hands a commit of this node to the district's subscribers, so that they need not read it back.
func (d *District) Feed(commit *txn.Committed) {
	for _, sub := range d.dispatcher.subscriptionsOf(d.name) {
		var wanted []store.Record
		for i := range commit.Entries {
			if sub.Wants == nil || sub.Wants(&commit.Entries[i]) {
				wanted = append(wanted, commit.Record(i))
			}
		}

		// A commit without wanted entries is recorded too, so that the reader can pass it without a session.
		s := d.subscriber(sub)
		s.reader.Progress.AddOwn(commit.First, commit.Last(), wanted)
		s.observe(commit.Last())
		if len(wanted) > 0 {
			d.dispatcher.wakeSubscriber(s)
		}
	}
}

// subscriber returns the district's reader for a subscription, and makes it on first use.
func (d *District) subscriber(sub *Subscription) *subscriber {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.subscribers[sub]
	if s == nil {
		s = &subscriber{
			sub:      sub,
			district: d.name,
			wakeup:   concurrent.NewSignal(),
			reader:   cursor.NewReader(d.dispatcher.store, d.name, subscriptionPrefix+sub.Name, sub.wantsRecord),
		}
		d.subscribers[sub] = s
	}
	return s
}

// keepOnly drops the subscribers of all subscriptions but the given ones, which are by name.
func (d *District) keepOnly(subs map[string]*Subscription) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.subscribers, func(s *Subscription, _ *subscriber) bool { return subs[s.Name] != s })
}

// noteMetadata records when the district last lost work. A district that has moved to another database announces
// nothing here.
func (d *District) noteMetadata(meta *configlog.Metadata) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.metadataPosition = meta.Position
	d.lastLoss = meta.LastLoss
	if meta.HasLeft {
		d.lastLoss = time.Time{}
	}
}

// loss returns when the latest epoch began that may have lost work, as far as is known.
func (d *District) loss() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lastLoss
}
