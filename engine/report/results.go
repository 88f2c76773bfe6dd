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
	firstMonth := view.MonthOf(first)
	lastMonth := view.MonthOf(last)

	ownResults, err := o.resultsOfEach(ctx)
	if err != nil {
		return err
	}

	// The trend of a period that has not ended stops at this month, because later months would be empty.
	o.doc.Trend = emptyTrend(min(last, today))
	o.doc.Units = []UnitCount{}
	for i, district := range o.districts {
		described := o.described[district]
		figures := &o.doc.Districts[i]
		results := slices.Concat(ownResults[district], o.external[district])

		_, figures.External.Punctuality = resultsByUnit(described, o.external[district], firstMonth, lastMonth)
		units, sum := resultsByUnit(described, results, firstMonth, lastMonth)
		figures.Punctuality = sum // until now, it had the results of all time
		// The units are sorted by their late results, the most first.
		if len(units) > 0 && units[0].Late() > 0 {
			figures.Slowest = units[0].Title
		}
		// An overview of several districts compares the districts, and lists no units.
		if len(o.districts) == 1 {
			o.doc.Units = units
		}

		addToTrend(o.doc.Trend, results)
	}
	return nil
}

// emptyTrend returns the months of a trend that ends with the month of a day, the oldest first.
func emptyTrend(lastDay calendar.Date) []MonthCount {
	year, month, _ := lastDay.Civil()
	trend := make([]MonthCount, trendMonths)
	for i := range trend {
		monthsBack := time.Month(trendMonths - 1 - i)
		trend[i].Month = view.MonthOf(calendar.DateOf(year, month-monthsBack, 1))
	}
	return trend
}

// addToTrend adds the results that fall in the months of a trend.
func addToTrend(trend []MonthCount, results []unitResult) {
	for _, result := range results {
		if i := slices.IndexFunc(trend, func(m MonthCount) bool { return m.Month == result.month }); i >= 0 {
			trend[i].Punctuality = trend[i].Plus(result.Punctuality)
		}
	}
}

// resultsOfEach returns the own results of each district. If a district's results come from the cache, the results
// that were recorded since are added to the current month, without a unit.
func (o *overview) resultsOfEach(ctx context.Context) (map[string][]unitResult, error) {
	all := map[string][]unitResult{}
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
		// The cached figures are still usable, but lack the units of the new results, or have expired.
		if since.Settled > 0 || o.At.Sub(cached.readAt) > resultsTTL {
			outdated = append(outdated, district)
		}
	}

	// One call refreshes only the few districts that were counted longest ago.
	slices.SortStableFunc(outdated, func(a, b string) int { return readAt[a].Compare(readAt[b]) })
	outdated = outdated[:min(len(outdated), maxRecountedDistricts)]

	if err := o.countResults(ctx, append(uncached, outdated...), all); err != nil {
		return nil, err
	}
	return all, nil
}

// countResults counts the own results of districts, and puts them in all. It also caches them, unless the overview is
// of the past.
func (o *overview) countResults(ctx context.Context, districts []string, all map[string][]unitResult) error {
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
				if !o.isOfPast() {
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
func (o *overview) cachedResults(district string) (_ *districtResults, since unitResult) {
	cached, ok := o.cache().Get(district)
	// The cache holds only the present. An overview of few districts can afford to count them at every call.
	if !ok || o.isOfPast() || !o.isOfManyDistricts() {
		return nil, unitResult{}
	}

	current := o.settled[district]
	cal := o.described[district].Calendar()
	since.month = view.MonthOf(cal.DateOf(o.At))
	since.Settled = current.Settled - cached.sum.Settled
	since.OnTime = current.OnTime - cached.sum.OnTime

	// In either of these cases, the difference cannot be put down to the current month.
	isOfAnotherMonth := view.MonthOf(cal.DateOf(cached.readAt)) != since.month
	resultWasUndone := since.OnTime < 0 || since.Late() < 0
	if isOfAnotherMonth || resultWasUndone {
		return nil, unitResult{}
	}
	return cached, since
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
	byMonthAndUnit := map[string]unitResult{}
	for i := range counts {
		group := &counts[i]
		if group.Settled <= 0 {
			continue
		}

		month, unit := group.Settlement() // group.Month holds both
		byMonthAndUnit[group.Month] = unitResult{
			month:       view.Period(month),
			unit:        unit,
			Punctuality: byMonthAndUnit[group.Month].Plus(punctuality(group)),
		}
		sum = sum.Plus(punctuality(group))
	}
	return slices.Collect(maps.Values(byMonthAndUnit)), sum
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
func resultsByUnit(
	d *presenter.District, results []unitResult, first, last view.Period,
) (units []UnitCount, sum Punctuality) {
	byUnit := map[string]Punctuality{}
	for _, result := range results {
		if first <= result.month && result.month <= last {
			byUnit[result.unit] = byUnit[result.unit].Plus(result.Punctuality)
			sum = sum.Plus(result.Punctuality)
		}
	}
	delete(byUnit, "") // results without a unit count only in the total

	units = []UnitCount{}
	_, lastDay, _ := last.Dates()
	for unit, counted := range byUnit {
		title := unitTitleOn(d, unit, lastDay)
		units = append(units, UnitCount{
			Unit:         unit,
			Title:        title,
			CurrentTitle: changedTitle(d, unit, title),
			Punctuality:  counted,
		})
	}

	slices.SortFunc(units, func(a, b UnitCount) int {
		return cmp.Or(cmp.Compare(b.Late(), a.Late()), cmp.Compare(b.Settled, a.Settled), cmp.Compare(a.Unit, b.Unit))
	})
	return units, sum
}
