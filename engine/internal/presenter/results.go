package presenter

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Result counts the applications that a unit settled in a month. It holds only ids and numbers, so
// it may be kept for any caller in any language.
type Result struct {
	Month view.Period
	Unit  string
	view.Punctuality
}

// Results returns the results among counts that are grouped by month, and their sum.
func Results(counts []store.Count) (results []Result, sum view.Punctuality) {
	byGroup := map[string]Result{}
	for i := range counts {
		if n := &counts[i]; n.Settled > 0 {
			month, unit := n.Settlement()
			byGroup[n.Month] = Result{view.Period(month), unit, byGroup[n.Month].Plus(punctuality(n))}
			sum = sum.Plus(punctuality(n))
		}
	}
	return slices.Collect(maps.Values(byGroup)), sum
}

// ResultOf returns a settlement as a result of its own.
func ResultOf(x finding.Settlement) Result {
	r := Result{Month: view.Period(x.Month), Unit: x.Unit, Punctuality: view.Punctuality{Settled: 1}}
	if !x.IsLate {
		r.OnTime = 1
	}
	return r
}

func punctuality(n *store.Count) view.Punctuality {
	return view.Punctuality{Settled: int(n.Settled), OnTime: int(n.Settled - n.SettledLate)}
}

// Units adds up the results of the lineage from one month to another, both included. It returns them
// by unit, those with the most late ones first, and in total, which includes results without a unit.
func (d *District) Units(results []Result, first, last view.Period) (units []view.UnitCount, sum view.Punctuality) {
	byUnit := map[string]view.Punctuality{}
	for _, r := range results {
		if first <= r.Month && r.Month <= last {
			byUnit[r.Unit] = byUnit[r.Unit].Plus(r.Punctuality)
			sum = sum.Plus(r.Punctuality)
		}
	}
	delete(byUnit, "")
	units = []view.UnitCount{}
	_, lastDay, _ := last.Dates()
	for unit, p := range byUnit {
		title := d.unitTitleOn(unit, lastDay)
		units = append(units, view.UnitCount{Unit: unit, Title: title, CurrentTitle: d.changedTitle(unit, title), Punctuality: p})
	}
	slices.SortFunc(units, func(a, b view.UnitCount) int {
		return cmp.Or(cmp.Compare(b.Late(), a.Late()), cmp.Compare(b.Settled, a.Settled), cmp.Compare(a.Unit, b.Unit))
	})
	return units, sum
}

// maxSingledOut is the most districts to follow up, and the most districts or units to praise.
const maxSingledOut = 5

// minPraisedResults is the fewest results on time that earn praise. Two of two prove nothing.
const minPraisedResults = 10

// SingleOut sets whom an overview follows up and whom it praises, from its figures. It praises none of the
// blamed units, and nobody among those that lost the most time.
func SingleOut(doc *view.City, blamed map[string]bool) {
	doc.FollowUp = []string{}
	candidates := faultlessUnits(doc.Units, blamed)
	total := doc.Total()
	all := total.Punctuality
	if len(doc.Districts) > 1 {
		all.Settled += total.Overdue // a district does not look better for leaving its late cases open
		worst := worstDistricts(doc.Districts)
		doc.FollowUp = followUp(doc.Districts, worst)
		for _, w := range doc.Districts {
			if !slices.Contains(worst, w.District) && !slices.Contains(doc.FollowUp, w.District) {
				candidates[w.District] = w.Plus(view.Punctuality{Settled: w.Overdue})
			}
		}
	}
	for _, lost := range doc.MostLost() {
		delete(candidates, lost.ID)
	}
	doc.Praised = praised(candidates, all)
}

// compareLateness puts the district with more late results and late open cases first.
func compareLateness(a, b view.DistrictCount) int {
	return cmp.Compare(b.Late()+b.Overdue, a.Late()+a.Overdue)
}

// worstDistricts returns the ids of the districts that were late most often: at most half of those that have cases.
func worstDistricts(all []view.DistrictCount) (ids []string) {
	active := slices.DeleteFunc(slices.Clone(all), func(w view.DistrictCount) bool { return w.Cases+w.Children+w.Settled+w.Overdue == 0 })
	slices.SortStableFunc(active, compareLateness)
	for i, w := range active {
		if w.Late()+w.Overdue > 0 && i < min(maxSingledOut, max(1, len(active)/2)) {
			ids = append(ids, w.District)
		}
	}
	return ids
}

// followUp returns the ids of the districts that have overdue cases now, the most first, and then the other worst ones.
func followUp(all []view.DistrictCount, worst []string) []string {
	late := slices.DeleteFunc(slices.Clone(all), func(w view.DistrictCount) bool {
		return w.ResultOverdue == 0 && !slices.Contains(worst, w.District)
	})
	slices.SortStableFunc(late, func(a, b view.DistrictCount) int {
		return cmp.Or(cmp.Compare(b.ResultOverdue, a.ResultOverdue), compareLateness(a, b))
	})
	return nonNil(mapSlice(late[:min(len(late), maxSingledOut)], func(w view.DistrictCount) string { return w.District }))
}

// faultlessUnits returns the results of the units that have no late result and are not excluded, by id.
func faultlessUnits(units []view.UnitCount, excluded map[string]bool) map[string]view.Punctuality {
	results := map[string]view.Punctuality{}
	for _, u := range units {
		if u.Late() == 0 && !excluded[u.Unit] {
			results[u.Unit] = u.Punctuality
		}
	}
	return results
}

// praised returns the ids of the best candidates among those without a late result, or with a
// smaller share of them than all. Each has at least minPraisedResults results on time.
func praised(candidates map[string]view.Punctuality, all view.Punctuality) []string {
	byLateShare := func(a, b view.Punctuality) int { return cmp.Compare(a.Late()*b.Settled, b.Late()*a.Settled) }
	maps.DeleteFunc(candidates, func(_ string, p view.Punctuality) bool {
		return p.OnTime < minPraisedResults || p.Late() > 0 && byLateShare(p, all) >= 0
	})
	ids := slices.SortedFunc(maps.Keys(candidates), func(a, b string) int {
		x, y := candidates[a], candidates[b]
		return cmp.Or(byLateShare(x, y), cmp.Compare(y.Settled, x.Settled), cmp.Compare(a, b))
	})
	return nonNil(ids[:min(len(ids), maxSingledOut)])
}
