package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Counting a district by month reads thousands of stored counts, which is too much to do for every district of a city
// in every call. The results are therefore cached. The first call of a month counts all districts. A later call counts
// only a few of those that have new results or whose cached results have expired.
const (
	maxCounts             = 4         // concurrent reads of counts
	maxRecountedDistricts = 4         // districts in one read, and cached districts that one call counts again
	resultsTTL            = time.Hour // the age at which cached results expire
)

// trendMonths is the length of [City.Trend].
const trendMonths = 6

// districtResults are the results of a district by month and unit, as of readAt. Calls share them through the cache, so
// they must not be changed.
type districtResults struct {
	results []unitResult
	sum     Punctuality
	readAt  time.Time
}

// addResults adds the results of the period, and the trend that leads up to it.
func (o *overview) addResults(ctx context.Context) error {
	today := o.doc.Zone.DateOf(o.At)
	if o.doc.Period == "" {
		o.doc.Period = view.MonthOf(today)
	}
	first, last, err := presenter.ParsePeriod(o.doc.Period)
	if err != nil {
		return err
	}
	year, month, _ := min(last, today).Civil()
	o.doc.Trend = make([]MonthCount, trendMonths)
	o.doc.Units = []UnitCount{}
	for i := range o.doc.Trend {
		o.doc.Trend[i].Month = view.MonthOf(calendar.DateOf(year, month-time.Month(trendMonths-1-i), 1))
	}
	results, err := o.resultsOfEach(ctx)
	if err != nil {
		return err
	}
	for i, district := range o.districts {
		n := &o.doc.Districts[i]
		_, n.External.Punctuality = resultsByUnit(o.described[district], o.external[district], view.MonthOf(first), view.MonthOf(last))
		results[district] = slices.Concat(results[district], o.external[district])
		units, sum := resultsByUnit(o.described[district], results[district], view.MonthOf(first), view.MonthOf(last))
		if n.Punctuality = sum; len(units) > 0 && units[0].Late() > 0 {
			n.Slowest = units[0].Title
		}
		if len(o.districts) == 1 {
			o.doc.Units = units
		}
		for _, r := range results[district] {
			if at := slices.IndexFunc(o.doc.Trend, func(m MonthCount) bool { return m.Month == r.month }); at >= 0 {
				o.doc.Trend[at].Punctuality = o.doc.Trend[at].Plus(r.Punctuality)
			}
		}
	}
	return nil
}

// resultsOfEach returns the own results of each district. If a district's results come from the cache, the results that
// were recorded since are added to the current month, without a unit.
func (o *overview) resultsOfEach(ctx context.Context) (map[string][]unitResult, error) {
	all := map[string][]unitResult{}
	cached := map[string]*districtResults{}
	var uncached, outdated []string
	for _, district := range o.districts {
		r, since := o.cachedResults(district)
		if r == nil {
			uncached = append(uncached, district)
			continue
		}
		if cached[district], all[district] = r, append(slices.Clip(r.results), since); since.Settled > 0 || o.At.Sub(r.readAt) > resultsTTL {
			outdated = append(outdated, district)
		}
	}
	slices.SortStableFunc(outdated, func(a, b string) int { return cached[a].readAt.Compare(cached[b].readAt) })
	counting, ctx := errgroup.WithContext(ctx)
	var mu sync.Mutex
	counting.SetLimit(maxCounts)
	outdated = outdated[:min(len(outdated), maxRecountedDistricts)]
	for some := range slices.Chunk(append(uncached, outdated...), maxRecountedDistricts) { // a read of many districts must not time out
		counting.Go(func() error {
			counts, err := o.countCases(ctx, some, store.Grouping{Month: true}, o.recounted)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			for _, district := range some {
				r := &districtResults{readAt: o.At}
				r.results, r.sum = resultsIn(counts[district])
				all[district] = r.results
				if o.Districts.Present == nil {
					o.cache().Put(district, r)
				}
			}
			return nil
		})
	}
	return all, counting.Wait()
}

// cachedResults returns the cached results of a district, and the sum of the results that were recorded since. It
// returns nil if the district must be counted.
func (o *overview) cachedResults(district string) (_ *districtResults, since unitResult) {
	r, ok := o.cache().Get(district)
	if !ok || o.Districts.Present != nil || len(o.districts) <= maxRecountedDistricts {
		return nil, since
	}
	sum := o.settled[district]
	cal := o.described[district].Calendar()
	since.month = view.MonthOf(cal.DateOf(o.At))
	since.Settled = sum.Settled - r.sum.Settled
	since.OnTime = sum.OnTime - r.sum.OnTime
	if view.MonthOf(cal.DateOf(r.readAt)) != since.month || since.OnTime < 0 || since.Late() < 0 { // another month, or a result was undone
		return nil, since
	}
	return r, since
}

// cache returns the engine's cache of results, by district.
func (o *overview) cache() *cache.Cache[string, *districtResults] {
	return cache.Shared[string, *districtResults](&o.Today.Node.Caches)
}

// unitResult counts the applications that a unit settled in a month. It holds only ids and numbers, so
// it may be kept for any caller in any language.
type unitResult struct {
	month view.Period
	unit  string
	Punctuality
}

// resultsIn returns the results among counts that are grouped by month, and their sum.
func resultsIn(counts []store.Count) (results []unitResult, sum Punctuality) {
	byGroup := map[string]unitResult{}
	for i := range counts {
		if n := &counts[i]; n.Settled > 0 {
			month, unit := n.Settlement()
			byGroup[n.Month] = unitResult{view.Period(month), unit, byGroup[n.Month].Plus(punctuality(n))}
			sum = sum.Plus(punctuality(n))
		}
	}
	return slices.Collect(maps.Values(byGroup)), sum
}

// resultOf returns a settlement as a result of its own.
func resultOf(x finding.Settlement) unitResult {
	r := unitResult{month: view.Period(x.Month), unit: x.Unit, Punctuality: Punctuality{Settled: 1}}
	if !x.IsLate {
		r.OnTime = 1
	}
	return r
}

func punctuality(n *store.Count) Punctuality {
	return Punctuality{Settled: int(n.Settled), OnTime: int(n.Settled - n.SettledLate)}
}

// resultsByUnit adds up the results of the lineage from one month to another, both included. It returns them
// by unit, those with the most late ones first, and in total, which includes results without a unit.
func resultsByUnit(d *presenter.District, results []unitResult, first, last view.Period) (units []UnitCount, sum Punctuality) {
	byUnit := map[string]Punctuality{}
	for _, r := range results {
		if first <= r.month && r.month <= last {
			byUnit[r.unit] = byUnit[r.unit].Plus(r.Punctuality)
			sum = sum.Plus(r.Punctuality)
		}
	}
	delete(byUnit, "")
	units = []UnitCount{}
	_, lastDay, _ := last.Dates()
	for unit, p := range byUnit {
		title := unitTitleOn(d, unit, lastDay)
		units = append(units, UnitCount{Unit: unit, Title: title, CurrentTitle: changedTitle(d, unit, title), Punctuality: p})
	}
	slices.SortFunc(units, func(a, b UnitCount) int {
		return cmp.Or(cmp.Compare(b.Late(), a.Late()), cmp.Compare(b.Settled, a.Settled), cmp.Compare(a.Unit, b.Unit))
	})
	return units, sum
}
