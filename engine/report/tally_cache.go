package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/internal/apicall/listing"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Most cases of an overview or a process map are at rest: until a known moment, the passing of time leaves their tally
// unchanged, or only adds working time to it; see [growth]. The engine caches such tallies for all callers. Nothing
// invalidates the cache. Instead, each call compares what a tally was computed from with the store, so it does not
// matter which engine has changed a case.

// maxTallies is the capacity of the cache. It is enough for 13 weeks of 80 wards with 2000 cases a year.
const maxTallies = 50_000

// tallyKey identifies a cached tally.
type tallyKey struct {
	id     store.Key
	ofCase int64 // the position of the last change to the configuration of the case's district
	tallyPurpose
}

// tallyPurpose says what a tally was computed for.
type tallyPurpose struct {
	// district is the report's. It differs from the case's after a merger.
	district   string
	ofDistrict int64 // the position of the last change to that district's configuration
	mapVersion int   // the version of the procedure that a process map shows, or 0 for an overview
	// These fields are set only if the case has findings, because their review depends on the period.
	period view.Period
	isOver bool
}

// tallier gets the tallies of one report.
type tallier struct {
	*call
	cache   *cache.Recent[tallyKey, *tally] // shared with other calls
	purpose tallyPurpose
	// compute returns the tally of a case whose history is loaded and linked.
	compute func(*presenter.Case) (*tally, error)
	// byCase holds the tallies that the report has got so far.
	byCase map[uuid.UUID]*tally
}

func (c *call) newTallier(of *presenter.District, compute func(*presenter.Case) (*tally, error)) *tallier {
	return &tallier{
		call:    c,
		cache:   c.sharedCache[tallyKey, *tally](maxTallies),
		purpose: tallyPurpose{district: of.ConfigLog.District, ofDistrict: of.ConfigLog.Changed},
		compute: compute,
		byCase:  map[uuid.UUID]*tally{},
	}
}

// sorted returns the tallies in a fixed order, so that no list or rounding depends on which of them were cached.
func (tr *tallier) sorted() []*tally {
	all := slices.AppendSeq(make([]*tally, 0, len(tr.byCase)), maps.Values(tr.byCase))
	slices.SortFunc(all, func(a, b *tally) int { return record.CompareIDs(a.id.Case, b.id.Case) })
	return all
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

func (tr *tallier) key(id store.Key, of *presenter.District, hasFindings bool) tallyKey {
	key := tallyKey{id, of.ConfigLog.Changed, tr.purpose}
	if !hasFindings {
		key.period, key.isOver = "", false
	}
	return key
}

// addActive adds to tr.byCase the tallies of the district's cases that the activity selects.
func (tr *tallier) addActive(ctx context.Context, district string, of listing.Activity) error {
	of.Known = func(log string, summaries []*store.Summary) func(*store.Summary) bool {
		tr.addCached(ctx, log, summaries)
		return func(summary *store.Summary) bool { return tr.byCase[summary.Case] != nil }
	}
	var tallyErr error
	err := tr.List.EachActive(ctx, district, of, func(c *presenter.Case) { tallyErr = cmp.Or(tallyErr, tr.add(ctx, c)) })
	return cmp.Or(err, tallyErr)
}

// add computes the tally of c for tr.byCase, and caches it if the case is at rest.
func (tr *tallier) add(ctx context.Context, c *presenter.Case) error {
	var found []finding.Finding
	expires := c.History.Wake()
	if tr.purpose.mapVersion == 0 { // a process map shows no findings
		expires = c.FoundExpires()
		found = c.Found()
	}
	t, err := tr.compute(c)
	if err != nil {
		return err
	}

	rest := tr.restOf(ctx, c, found, expires)
	if rest != nil && t.hasTimes() && mayGatherTime(c) {
		if rest, err = tr.addGrowth(t, c, rest); err != nil {
			return err
		}
	}

	t.id = record.CaseKey(c.File.District, c.File.ID)
	t.rest = rest
	tr.byCase[t.id.Case] = t
	if rest != nil {
		tr.cache.Put(tr.key(t.id, c.District, len(found) > 0), t, 1)
	}
	return nil
}

// restOf returns for how long the tally of c holds, apart from its growth, or nil if c is not at rest. found holds the
// findings on which the tally depends. Neither they nor the case change by themselves before expires.
func (tr *tallier) restOf(ctx context.Context, c *presenter.Case, found []finding.Finding, expires time.Time) *rest {
	// How a voided case counts depends on its replacement, which may not even exist yet.
	if c.File.Voided {
		return nil
	}

	r := &rest{seq: c.File.Seq, changed: c.File.At, since: c.File.At, until: expires}
	for i := range found {
		r.since = calendar.Later(r.since, found[i].At)
	}

	if !c.File.Ended() {
		// The timers of a parent, or the end of a period that bars the next step, change a case without a timer of its
		// own. An overview needs more of a case in a loop than its tally.
		isLooping := finding.IsLooping(c.Machine, c.File, func() []finding.Finding { return found })
		if c.File.Parent.Case != "" || c.History.IsBarred() || isLooping {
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

	if !tr.addRelatives(ctx, r, c) || !r.holdsAt(c.Now) {
		return nil
	}
	return r
}

// mayGatherTime reports whether the time breakdown of c may change as time passes.
func mayGatherTime(c *presenter.Case) bool {
	isActive := func(timer sla.Timer) bool { return timer.Active }
	awaitsCollection := !c.IsPending() && c.File.Awaited() == procedure.WaitsForApplicant
	return !c.File.Ended() && (!awaitsCollection || slices.ContainsFunc(c.File.Timers, isActive))
}

func (r *rest) holdsAt(at time.Time) bool {
	return !at.Before(r.since) && (r.until.IsZero() || at.Before(r.until))
}

// addRelatives sets r.relatives for c. It returns false if a relative cannot be read, or if the time breakdown of c
// depends on a case that is still open.
func (tr *tallier) addRelatives(ctx context.Context, r *rest, c *presenter.Case) bool {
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

	r.relatives = tr.versionsOf(ctx, keys)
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
func (tr *tallier) versionsOf(ctx context.Context, keys []store.Key) map[store.Key]caseVersion {
	byDistrict := map[string][]uuid.UUID{}
	for _, key := range keys {
		byDistrict[key.District] = append(byDistrict[key.District], key.Case)
	}

	versions := map[store.Key]caseVersion{}
	for district, ids := range byDistrict {
		if tr.Node.Districts.Reach(ctx, district) != nil {
			continue
		}
		state, err := tr.Node.ConfigLogs.Recent(ctx, district)
		if err != nil || state.HasLeft() {
			continue
		}

		for page := range slices.Chunk(store.Keys(district, ids), rowPage) {
			rows, _ := tr.Store.Rows(ctx, page)
			for i := range rows {
				if rows[i].Seq > 0 {
					versions[page[i]] = caseVersion{rows[i].Seq, rows[i].At.UnixMicro(), state.Changed}
				}
			}
		}
	}
	return versions
}

// addCached adds to tr.byCase the cached tallies that still hold, among those of the cases with the given summaries.
// The summaries must be up to date, and from the given district's log.
func (tr *tallier) addCached(ctx context.Context, log string, summaries []*store.Summary) {
	district, err := tr.District(ctx, log)
	if err != nil { // loading the cases will report the error
		return
	}

	var dependent []*tally
	var relatives []store.Key
	for _, summary := range summaries {
		if t := tr.cached(district, summary); t != nil {
			tr.byCase[summary.Case] = t
			if len(t.rest.relatives) > 0 {
				dependent = append(dependent, t)
				relatives = slices.AppendSeq(relatives, maps.Keys(t.rest.relatives))
			}
		}
	}

	current := tr.versionsOf(ctx, relatives)
	for _, t := range dependent {
		for key, version := range t.rest.relatives {
			if current[key] != version {
				delete(tr.byCase, t.id.Case)
			}
		}
	}
}

// cached returns the cached tally of the case with the given summary, or nil if there is none that holds. It does not
// check the case's relatives.
func (tr *tallier) cached(district *presenter.District, summary *store.Summary) *tally {
	id := store.Key{District: district.ConfigLog.District, Case: summary.Case}
	for _, hasFindings := range [...]bool{false, true} {
		key := tr.key(id, district, hasFindings)
		t, ok := tr.cache.Get(key)
		if ok && t.rest.seq == summary.Seq && t.rest.changed.Equal(summary.Changed) && t.rest.holdsAt(tr.At) {
			tr.cache.Put(key, t, 1) // delays its eviction
			return t
		}
	}
	return nil
}
