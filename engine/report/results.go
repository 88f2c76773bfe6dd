package report

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Counting a ward by month reads thousands of stored counts, too many for every ward of a city at
// every call. So the results are cached. A call counts maxRecountedDistricts of them again, among those
// that have new results or are older than resultsTTL. The first call of a month counts all, in
// maxCounts reads at a time.
const (
	maxCounts             = 4
	maxRecountedDistricts = 4
	resultsTTL            = time.Hour
)

// trendMonths is the length of [view.City.Trend].
const trendMonths = 6

// districtResults are the results of a ward by month and unit, as of readAt. They are shared, and must
// not be changed.
type districtResults struct {
	results []describe.Result
	sum     view.Punctuality
	readAt  time.Time
}

// addResults adds the results of the period, and the trend that leads up to it.
func (o *overview) addResults(ctx context.Context) error {
	today := o.doc.Zone.DateOf(o.At)
	if o.doc.Period == "" {
		o.doc.Period = view.MonthOf(today)
	}
	first, last, err := describe.ParsePeriod(o.doc.Period)
	if err != nil {
		return err
	}
	year, month, _ := min(last, today).Civil()
	o.doc.Trend, o.doc.Units = make([]view.MonthCount, trendMonths), []view.UnitCount{}
	for i := range o.doc.Trend {
		o.doc.Trend[i].Month = view.MonthOf(calendar.DateOf(year, month-time.Month(trendMonths-1-i), 1))
	}
	results, err := o.resultsOfEach(ctx)
	if err != nil {
		return err
	}
	for i, district := range o.districts {
		n := &o.doc.Districts[i]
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
	describe.SingleOut(&o.doc)
	return nil
}

// resultsOfEach returns the results of each ward. Where it uses the cache, it adds the results that
// have come since to this month, without a unit.
func (o *overview) resultsOfEach(ctx context.Context) (map[string][]describe.Result, error) {
	all := map[string][]describe.Result{}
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
	for some := range slices.Chunk(append(uncached, outdated...), maxRecountedDistricts) { // a read of many wards must not time out
		counting.Go(func() error {
			counts, err := o.countCases(ctx, some, store.Grouping{Month: true}, o.recounted)
			mu.Lock()
			defer mu.Unlock()
			for i := 0; err == nil && i < len(some); i++ {
				r := &districtResults{readAt: o.At}
				r.results, r.sum = describe.Results(counts[some[i]])
				if all[some[i]] = r.results; o.Present == nil {
					o.cache().Put(some[i], r)
				}
			}
			return err
		})
	}
	return all, counting.Wait()
}

// cachedResults returns the cached results of a ward with those that have come since, or nil if
// they must be counted.
func (o *overview) cachedResults(district string) (_ *districtResults, since describe.Result) {
	r, ok := o.cache().Get(district)
	if !ok || o.Present != nil || len(o.districts) <= maxRecountedDistricts {
		return nil, since
	}
	sum, cal := o.settled[district], o.described[district].Calendar()
	since.Month, since.Settled, since.OnTime = view.MonthOf(cal.DateOf(o.At)), sum.Settled-r.sum.Settled, sum.OnTime-r.sum.OnTime
	if view.MonthOf(cal.DateOf(r.readAt)) != since.Month || since.OnTime < 0 || since.Late() < 0 { // or a result was undone
		return nil, since
	}
	return r, since
}

// cache returns the engine's cache of results, by ward.
func (o *overview) cache() *cache.Cache[string, *districtResults] {
	return cache.Shared[string, *districtResults](&o.Today.Node.Caches)
}
