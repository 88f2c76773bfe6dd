package report

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Most of an overview's cases are at rest: they have ended, their result awaits collection, or they are in progress and
// on time. Time does not change the tally of such a case before a known moment, so the engine caches it for all
// callers. Nothing invalidates the cache. Instead, each call compares what a tally was computed from with the store, so
// it does not matter which engine has changed a case.

// maxTallies is the capacity of the cache. It is enough for 13 weeks of 80 wards with 2000 cases a year.
const maxTallies = 50_000

// tallyKey identifies a cached tally.
type tallyKey struct {
	id store.Key
	// district is the overview's. It differs from the case's after a merger.
	district string
	// The positions of the last changes to the configuration of these two districts.
	ofCase, ofOverview int64
	// These fields are set only if the case has findings, because their review depends on the period.
	period view.Period
	isOver bool
}

// rest says for how long the tally of a case at rest holds.
type rest struct {
	seq     int64     // of the case's last entry
	changed time.Time // the time of that entry
	// The tally holds from since, and before until. A zero until means for ever.
	since, until time.Time
	// relatives holds the other cases on which the tally depends, as they were.
	relatives map[store.Key]caseVersion
}

// caseVersion changes whenever a case gets an entry, or its district's configuration changes.
type caseVersion struct{ seq, micros, configLog int64 }

// sharedCache returns the engine's size-limited cache with the given types. Call it before reading the values to cache,
// so that those which were read before a restore end up in a discarded cache.
func (c *call) sharedCache[K comparable, V any](capacity int) *cache.Recent[K, V] {
	holder := cache.Shared[struct{}, *cache.Recent[K, V]](&c.Today.Node.Caches)
	return holder.GetOrPut(struct{}{}, cache.NewRecent[K, V](capacity))
}

// turn is a semaphore with room for one call.
type turn chan struct{}

// awaitTurn waits until no other call is computing the whole overview of the district. Simultaneous viewers then find
// the first one's tallies in the cache, instead of all holding the same journals in memory. Call release when done.
func (c *call) awaitTurn(ctx context.Context, district string) (release func(), err error) {
	own := cache.Shared[string, turn](&c.Today.Node.Caches).GetOrPut(district, make(turn, 1))
	select {
	case own <- struct{}{}:
		return func() { <-own }, nil
	case <-ctx.Done():
		return nil, errmap.Wrap(ctx.Err())
	}
}

func (o *overview) tallyKey(id store.Key, of *presenter.District, hasFindings bool) tallyKey {
	key := tallyKey{id: id, district: o.districts[0], ofCase: of.ConfigLog.Changed}
	key.ofOverview = o.described[key.district].ConfigLog.Changed
	if hasFindings {
		_, end := o.bounds(key.district)
		key.period = o.doc.Period
		key.isOver = end.Before(o.At)
	}
	return key
}

// tallyAndCache is like [overview.tallyOf], and also caches the tally if the case is at rest.
func (o *overview) tallyAndCache(ctx context.Context, c *presenter.Case) (*tally, error) {
	rest := o.restOf(ctx, c)
	t, err := o.tallyOf(c)
	if err != nil || rest == nil {
		return t, err
	}

	t.rest = rest
	id := record.CaseKey(c.File.District, c.File.ID)
	o.tallies.Put(o.tallyKey(id, c.District, len(c.Found()) > 0), t, 1)
	return t, nil
}

// restOf returns for how long the tally of c holds, or nil if c is not at rest.
func (o *overview) restOf(ctx context.Context, c *presenter.Case) *rest {
	// How a voided case counts depends on its replacement, which may not even exist yet.
	if c.File.Voided {
		return nil
	}

	r := &rest{seq: c.File.Seq, changed: c.File.At, since: c.File.At, until: c.FoundExpires()}
	for _, found := range c.Found() {
		r.since = calendar.Later(r.since, found.At)
	}

	if !c.File.Ended() {
		if !isSteady(c) {
			return nil
		}
		// Leave begins and ends at midnight. Like a change of staff, it can make another unit responsible for work.
		today := c.Calendar().DateOf(c.Now)
		r.until = calendar.Earliest(r.until, c.Calendar().Midnight(today+1))
		if c.File.Awaited() != procedure.WaitsForApplicant {
			r.since = calendar.Later(r.since, calendar.Later(c.Calendar().Midnight(today), c.ConfigLog.ChangedAt))
		}
		// A change shows in the time breakdown only from the next whole second.
		r.since = r.since.Truncate(time.Second).Add(time.Second)
	}

	if !o.addRelatives(ctx, r, c) || !r.holdsAt(c.Now) {
		return nil
	}
	return r
}

// isSteady reports whether an open case needs nobody's attention, and gathers no delay until a timer fires.
func isSteady(c *presenter.Case) bool {
	// The timers of a parent, or the end of a period that bars the next step, change a case without one of its own.
	if c.File.Parent.Case != "" || c.History.IsBarred() {
		return false
	}
	if summary := c.Summary(); summary.AnyOverdue || summary.Result.Overdue || summary.Looping {
		return false
	}
	if c.IsPending() {
		return c.CountsOn() == 0
	}

	isActive := func(timer sla.Timer) bool { return timer.Active }
	return c.File.Awaited() == procedure.WaitsForApplicant && !slices.ContainsFunc(c.File.Timers, isActive)
}

func (r *rest) holdsAt(at time.Time) bool {
	return !at.Before(r.since) && (r.until.IsZero() || at.Before(r.until))
}

// addRelatives sets r.relatives for c. It returns false if a relative cannot be read, or if the time breakdown of c
// depends on a case that is still open.
func (o *overview) addRelatives(ctx context.Context, r *rest, c *presenter.Case) bool {
	sources := map[store.Key]*history.History{}
	if !addEndedSources(sources, c.History) {
		return false
	}
	keys := slices.Collect(maps.Keys(sources))
	// A parent in another district may have sent a message that the case's own district does not know of yet.
	if parent := c.File.Parent; parent.Case != "" && parent.District != c.File.District {
		keys = append(keys, record.CaseKey(parent.District, parent.Case))
	}
	if len(keys) == 0 {
		return true
	}

	r.relatives = o.versionsOf(ctx, keys)
	for key, source := range sources {
		if r.relatives[key].seq != source.Case.Seq {
			return false
		}
		r.since = calendar.Later(r.since, source.Case.At)
	}
	return len(r.relatives) == len(keys)
}

// addEndedSources adds to sources the histories that are linked to h, at any depth. It returns false if one of them is
// missing or has not ended.
func addEndedSources(sources map[store.Key]*history.History, h *history.History) bool {
	for _, ref := range h.Case.Sources() {
		source := h.Relatives[ref.Case].History
		if source == nil || !source.Case.Ended() || !addEndedSources(sources, source) {
			return false
		}
		sources[record.CaseKey(ref.District, ref.Case)] = source
	}
	return true
}

// versionsOf returns the current versions of the given cases. It omits the cases that cannot be read, without an error,
// because their absence only keeps a tally from being cached or reused.
func (o *overview) versionsOf(ctx context.Context, keys []store.Key) map[store.Key]caseVersion {
	byDistrict := map[string][]uuid.UUID{}
	for _, key := range keys {
		byDistrict[key.District] = append(byDistrict[key.District], key.Case)
	}

	versions := map[store.Key]caseVersion{}
	for district, ids := range byDistrict {
		if o.Node.Districts.Reach(ctx, district) != nil {
			continue
		}
		state, err := o.Node.ConfigLogs.Recent(ctx, district)
		if err != nil || state.HasLeft() {
			continue
		}

		for page := range slices.Chunk(store.Keys(district, ids), rowPage) {
			rows, _ := o.Store.Rows(ctx, page)
			for i := range rows {
				if rows[i].Seq > 0 {
					versions[page[i]] = caseVersion{rows[i].Seq, rows[i].At.UnixMicro(), state.Changed}
				}
			}
		}
	}
	return versions
}

// cachedTallies returns the cached tallies that still hold, among those of the cases with the given summaries. The
// summaries must be up to date, and from the given district's log.
func (o *overview) cachedTallies(ctx context.Context, log string, summaries []store.Summary) map[uuid.UUID]*tally {
	district, err := o.District(ctx, log)
	if err != nil { // loading the cases will report the error
		return nil
	}

	tallies := map[uuid.UUID]*tally{}
	var relatives []store.Key
	for i := range summaries {
		if t := o.cachedTally(district, &summaries[i]); t != nil {
			tallies[summaries[i].Case] = t
			relatives = slices.AppendSeq(relatives, maps.Keys(t.rest.relatives))
		}
	}

	current := o.versionsOf(ctx, relatives)
	for id, t := range tallies {
		for key, version := range t.rest.relatives {
			if current[key] != version {
				delete(tallies, id)
			}
		}
	}
	return tallies
}

// cachedTally returns the cached tally of the case with the given summary, or nil if there is none that holds. It does
// not check the case's relatives.
func (o *overview) cachedTally(district *presenter.District, summary *store.Summary) *tally {
	id := store.Key{District: district.ConfigLog.District, Case: summary.Case}
	for _, hasFindings := range []bool{false, true} {
		key := o.tallyKey(id, district, hasFindings)
		t, ok := o.tallies.Get(key)
		if ok && t.rest.seq == summary.Seq && t.rest.changed.Equal(summary.Changed) && t.rest.holdsAt(o.At) {
			o.tallies.Put(key, t, 1) // delays its eviction
			return t
		}
	}
	return nil
}
