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
	average := total.Punctuality

	// Several districts compete with each other. Units is then empty, so the candidates are districts only.
	if len(doc.Districts) > 1 {
		worst := worstDistricts(doc.Districts)
		doc.FollowUp = followUp(doc.Districts, worst)

		// Open cases in which an office is late count as late results, so that a district does not look better for
		// leaving them open.
		average.Settled += total.Overdue
		// A district that is named for its lateness must not be praised in the same overview. Nor is one of the worst,
		// which districts with more overdue cases may have pushed off the short list to follow up.
		for _, d := range doc.Districts {
			if !slices.Contains(worst, d.District) && !slices.Contains(doc.FollowUp, d.District) {
				candidates[d.District] = d.Plus(Punctuality{Settled: d.Overdue})
			}
		}
	}

	for _, lost := range doc.MostLost() {
		delete(candidates, lost.ID)
	}
	doc.Praised = praised(candidates, average)
}

// compareLateness puts the district with more late results and late open cases first.
func compareLateness(a, b DistrictCount) int {
	return cmp.Compare(b.Late()+b.Overdue, a.Late()+a.Overdue)
}

// worstDistricts returns the ids of the districts that were late most often: at most half of those that have cases.
func worstDistricts(all []DistrictCount) (ids []string) {
	hasNoCases := func(d DistrictCount) bool { return d.Cases+d.Children+d.Settled+d.Overdue == 0 }
	active := slices.DeleteFunc(slices.Clone(all), hasNoCases)
	slices.SortStableFunc(active, compareLateness)

	limit := min(maxSingledOut, max(1, len(active)/2))
	for i, d := range active {
		if i < limit && d.Late()+d.Overdue > 0 {
			ids = append(ids, d.District)
		}
	}
	return ids
}

// followUp returns the ids of the districts that have overdue cases now, the most first, and then the other worst ones.
func followUp(all []DistrictCount, worst []string) []string {
	late := slices.DeleteFunc(slices.Clone(all), func(d DistrictCount) bool {
		return d.ResultOverdue == 0 && !slices.Contains(worst, d.District)
	})
	slices.SortStableFunc(late, func(a, b DistrictCount) int {
		return cmp.Or(cmp.Compare(b.ResultOverdue, a.ResultOverdue), compareLateness(a, b))
	})

	late = late[:min(len(late), maxSingledOut)]
	return mapSlice(late, func(d DistrictCount) string { return d.District })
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

// praised returns the ids of the best candidates among those without a late result, or with a smaller share of them
// than the average. Each has at least minPraisedResults results on time. It removes the others from candidates.
func praised(candidates map[string]Punctuality, average Punctuality) []string {
	byLateShare := func(a, b Punctuality) int { return cmp.Compare(a.Late()*b.Settled, b.Late()*a.Settled) }
	maps.DeleteFunc(candidates, func(_ string, results Punctuality) bool {
		isGood := results.Late() <= 0 || byLateShare(results, average) < 0
		return results.OnTime < minPraisedResults || !isGood
	})

	ids := slices.SortedFunc(maps.Keys(candidates), func(a, b string) int {
		x, y := candidates[a], candidates[b]
		return cmp.Or(byLateShare(x, y), cmp.Compare(y.Settled, x.Settled), cmp.Compare(a, b))
	})
	return nonNil(ids[:min(len(ids), maxSingledOut)])
}
