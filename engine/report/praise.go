package report

import (
	"cmp"
	"maps"
	"slices"
)

// maxSingledOut is the most districts to follow up, and the most districts or units to praise.
const maxSingledOut = 5

// minPraisedResults is the fewest results on time that earn praise. Two of two prove nothing.
const minPraisedResults = 10

// singleOut sets whom an overview follows up and whom it praises, from its figures. It praises none of the
// blamed units, and nobody among those that lost the most time.
func singleOut(doc *City, blamed map[string]bool) {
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
				candidates[w.District] = w.Plus(Punctuality{Settled: w.Overdue})
			}
		}
	}
	for _, lost := range doc.MostLost() {
		delete(candidates, lost.ID)
	}
	doc.Praised = praised(candidates, all)
}

// compareLateness puts the district with more late results and late open cases first.
func compareLateness(a, b DistrictCount) int {
	return cmp.Compare(b.Late()+b.Overdue, a.Late()+a.Overdue)
}

// worstDistricts returns the ids of the districts that were late most often: at most half of those that have cases.
func worstDistricts(all []DistrictCount) (ids []string) {
	active := slices.DeleteFunc(slices.Clone(all), func(w DistrictCount) bool { return w.Cases+w.Children+w.Settled+w.Overdue == 0 })
	slices.SortStableFunc(active, compareLateness)
	for i, w := range active {
		if w.Late()+w.Overdue > 0 && i < min(maxSingledOut, max(1, len(active)/2)) {
			ids = append(ids, w.District)
		}
	}
	return ids
}

// followUp returns the ids of the districts that have overdue cases now, the most first, and then the other worst ones.
func followUp(all []DistrictCount, worst []string) []string {
	late := slices.DeleteFunc(slices.Clone(all), func(w DistrictCount) bool {
		return w.ResultOverdue == 0 && !slices.Contains(worst, w.District)
	})
	slices.SortStableFunc(late, func(a, b DistrictCount) int {
		return cmp.Or(cmp.Compare(b.ResultOverdue, a.ResultOverdue), compareLateness(a, b))
	})
	return nonNil(mapSlice(late[:min(len(late), maxSingledOut)], func(w DistrictCount) string { return w.District }))
}

// faultlessUnits returns the results of the units that have no late result and are not excluded, by id.
func faultlessUnits(units []UnitCount, excluded map[string]bool) map[string]Punctuality {
	results := map[string]Punctuality{}
	for _, u := range units {
		if u.Late() == 0 && !excluded[u.Unit] {
			results[u.Unit] = u.Punctuality
		}
	}
	return results
}

// praised returns the ids of the best candidates among those without a late result, or with a
// smaller share of them than all. Each has at least minPraisedResults results on time.
func praised(candidates map[string]Punctuality, all Punctuality) []string {
	byLateShare := func(a, b Punctuality) int { return cmp.Compare(a.Late()*b.Settled, b.Late()*a.Settled) }
	maps.DeleteFunc(candidates, func(_ string, p Punctuality) bool {
		return p.OnTime < minPraisedResults || p.Late() > 0 && byLateShare(p, all) >= 0
	})
	ids := slices.SortedFunc(maps.Keys(candidates), func(a, b string) int {
		x, y := candidates[a], candidates[b]
		return cmp.Or(byLateShare(x, y), cmp.Compare(y.Settled, x.Settled), cmp.Compare(a, b))
	})
	return nonNil(ids[:min(len(ids), maxSingledOut)])
}
