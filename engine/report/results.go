package report

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/calendar"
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

// trendMonths is the length of [view.City.Trend].
const trendMonths = 6

// districtResults are the results of a district by month and unit, as of readAt. Calls share them through the cache, so
// they must not be changed.
type districtResults struct {
	results []presenter.Result
	sum     view.Punctuality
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
	o.doc.Trend = make([]view.MonthCount, trendMonths)
	o.doc.Units = []view.UnitCount{}
	for i := range o.doc.Trend {
		o.doc.Trend[i].Month = view.MonthOf(calendar.DateOf(year, month-time.Month(trendMonths-1-i), 1))
	}
	results, err := o.resultsOfEach(ctx)
	if err != nil {
		return err
	}
	for i, district := range o.districts {
		n := &o.doc.Districts[i]
		_, n.External.Punctuality = o.described[district].Units(o.external[district], view.MonthOf(first), view.MonthOf(last))
		results[district] = slices.Concat(results[district], o.external[district])
		units, sum := o.described[district].Units(results[district], view.MonthOf(first), view.MonthOf(last))
		if n.Punctuality = sum; len(units) > 0 && units[0].Late() > 0 {
			n.Slowest = units[0].Title
		}
		if len(o.districts) == 1 {
			o.doc.Units = units
		}
		for _, r := range results[district] {
			if at := slices.IndexFunc(o.doc.Trend, func(m view.MonthCount) bool { return m.Month == r.Month }); at >= 0 {
				o.doc.Trend[at].Punctuality = o.doc.Trend[at].Plus(r.Punctuality)
			}
		}
	}
	return nil
}

// resultsOfEach returns the own results of each district. If a district's results come from the cache, the results that
// were recorded since are added to the current month, without a unit.
func (o *overview) resultsOfEach(ctx context.Context) (map[string][]presenter.Result, error) {
	all := map[string][]presenter.Result{}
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
				r.results, r.sum = presenter.Results(counts[district])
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
func (o *overview) cachedResults(district string) (_ *districtResults, since presenter.Result) {
	r, ok := o.cache().Get(district)
	if !ok || o.Districts.Present != nil || len(o.districts) <= maxRecountedDistricts {
		return nil, since
	}
	sum := o.settled[district]
	cal := o.described[district].Calendar()
	since.Month = view.MonthOf(cal.DateOf(o.At))
	since.Settled = sum.Settled - r.sum.Settled
	since.OnTime = sum.OnTime - r.sum.OnTime
	if view.MonthOf(cal.DateOf(r.readAt)) != since.Month || since.OnTime < 0 || since.Late() < 0 { // another month, or a result was undone
		return nil, since
	}
	return r, since
}

// cache returns the engine's cache of results, by district.
func (o *overview) cache() *cache.Cache[string, *districtResults] {
	return cache.Shared[string, *districtResults](&o.Today.Districts.Node.Caches)
}
