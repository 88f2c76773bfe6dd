package report

import (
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

// districtResults are the results of a district by month, as of readAt. Calls share them through the cache, so
// they must not be changed.
type districtResults struct {
	results []MonthCount
	sum     Punctuality
	readAt  time.Time
}

// addResults adds the results of the period, and the trend that leads up to it. It counts whole months, so addActivity
// replaces the results of a weekly period.
func (o *overview) addResults(ctx context.Context) error {
	today := o.doc.Zone.DateOf(o.At)
	if o.doc.Period == "" {
		o.doc.Period = view.MonthOf(today)
	}
	first, last, err := presenter.ParsePeriod(o.doc.Period)
	if err != nil {
		return err
	}
	firstMonth := view.MonthOf(first)
	lastMonth := view.MonthOf(last)

	byDistrict, err := o.resultsOfEach(ctx)
	if err != nil {
		return err
	}

	// The trend of a period that has not ended stops at this month, because later months would be empty.
	o.doc.Trend = emptyTrend(min(last, today))
	for i, district := range o.districts {
		figures := &o.doc.Districts[i]
		results := byDistrict[district]

		// So far the figures hold the results of all time, which those of the period replace.
		figures.Punctuality = sumResults(results, firstMonth, lastMonth)
		addToTrend(o.doc.Trend, results)
	}
	return nil
}

// emptyTrend returns the months of a trend that ends with the month of a day, the oldest first.
func emptyTrend(lastDay calendar.Date) []MonthCount {
	trend := make([]MonthCount, trendMonths)
	for i := range trend {
		trend[i].Month = monthBefore(lastDay, trendMonths-1-i)
	}
	return trend
}

// addToTrend adds the results that fall in the months of a trend.
func addToTrend(trend []MonthCount, results []MonthCount) {
	for _, result := range results {
		if i := slices.IndexFunc(trend, func(m MonthCount) bool { return m.Month == result.Month }); i >= 0 {
			trend[i].Punctuality = trend[i].Plus(result.Punctuality)
		}
	}
}

// resultsOfEach returns the own results of each district. If a district's results come from the cache, the results
// that were recorded since are added to the current month.
func (o *overview) resultsOfEach(ctx context.Context) (map[string][]MonthCount, error) {
	all := map[string][]MonthCount{}
	readAt := map[string]time.Time{}
	var uncached, outdated []string
	for _, district := range o.districts {
		cached, since := o.cachedResults(district)
		if cached == nil {
			uncached = append(uncached, district)
			continue
		}

		all[district] = append(slices.Clip(cached.results), since) // other calls share the cached slice
		readAt[district] = cached.readAt
		// The cached figures are still usable, but may have the new results in the wrong month. They also expire,
		// because a change that leaves the sums as they are, such as a result that moves to another month, does not
		// show in since.
		if since.Settled > 0 || o.At.Sub(cached.readAt) > resultsTTL {
			outdated = append(outdated, district)
		}
	}

	// Of the outdated districts, one call refreshes only the few that were counted longest ago.
	slices.SortStableFunc(outdated, func(a, b string) int { return readAt[a].Compare(readAt[b]) })
	outdated = outdated[:min(len(outdated), maxRecountedDistricts)]

	if err := o.countResults(ctx, append(uncached, outdated...), all); err != nil {
		return nil, err
	}
	return all, nil
}

// countResults counts the own results of districts, and puts them in all. It also caches them, unless the overview is
// of the past or leaves out a log of the district, whose results would later pass for new ones.
func (o *overview) countResults(ctx context.Context, districts []string, all map[string][]MonthCount) error {
	var mu sync.Mutex // guards all
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxCounts)

	// One read of many districts could time out.
	for batch := range slices.Chunk(districts, maxRecountedDistricts) {
		group.Go(func() error {
			counts, err := o.countCases(ctx, batch, store.Grouping{Month: true}, o.recounted)
			if err != nil {
				return err
			}

			mu.Lock()
			defer mu.Unlock()
			for _, district := range batch {
				results, sum := resultsIn(counts[district])
				all[district] = results
				// An overview of few districts does not use the cached results, but refreshes them for one of many.
				if !o.isOfPast() && !o.leftOut[district] {
					o.cache().Put(district, &districtResults{results: results, sum: sum, readAt: o.At})
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// cachedResults returns the cached results of a district, and the sum of the results that were recorded since. It
// returns nil if the district must be counted.
func (o *overview) cachedResults(district string) (_ *districtResults, since MonthCount) {
	cached, ok := o.cache().Get(district)
	// The cache holds only the present. An overview of few districts can afford to count them at every call.
	if !ok || o.isOfPast() || !o.isOfManyDistricts() {
		return nil, MonthCount{}
	}

	current := o.settled[district]
	cal := o.described[district].Calendar()
	since.Month = view.MonthOf(cal.DateOf(o.At))
	since.Settled = current.Settled - cached.sum.Settled
	since.OnTime = current.OnTime - cached.sum.OnTime

	// In either of these cases, the difference cannot be put down to the current month. A result is undone if, for
	// example, its case is reopened, or a corrected calendar turns a late result into a timely one.
	isOfAnotherMonth := view.MonthOf(cal.DateOf(cached.readAt)) != since.Month
	resultWasUndone := since.OnTime < 0 || since.Late() < 0
	if isOfAnotherMonth || resultWasUndone {
		return nil, MonthCount{}
	}
	return cached, since
}

// cache returns the engine's cache of results, by district.
func (o *overview) cache() *cache.Cache[string, *districtResults] {
	return cache.Shared[string, *districtResults](&o.Today.Node.Caches)
}

// resultsIn returns the results among counts that are grouped by month, and their sum.
func resultsIn(counts []store.Count) (results []MonthCount, sum Punctuality) {
	byMonth := map[string]MonthCount{}
	for i := range counts {
		group := &counts[i]
		if group.Settled <= 0 {
			continue
		}

		byMonth[group.Month] = MonthCount{
			Month:       view.Period(group.Month),
			Punctuality: byMonth[group.Month].Plus(punctuality(group)),
		}
		sum = sum.Plus(punctuality(group))
	}
	return slices.Collect(maps.Values(byMonth)), sum
}

// resultOf returns a settlement as a result of its own.
func resultOf(x finding.Settlement) MonthCount {
	r := MonthCount{Month: view.Period(x.Month), Punctuality: Punctuality{Settled: 1}}
	if !x.IsLate {
		r.OnTime = 1
	}
	return r
}

func punctuality(n *store.Count) Punctuality {
	return Punctuality{Settled: int(n.Settled), OnTime: int(n.Settled - n.SettledLate)}
}

// sumResults adds up the results from one month to another, both included.
func sumResults(results []MonthCount, first, last view.Period) (sum Punctuality) {
	for _, result := range results {
		if first <= result.Month && result.Month <= last {
			sum = sum.Plus(result.Punctuality)
		}
	}
	return sum
}
