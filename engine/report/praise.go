package report

import (
	"cmp"
	"math"
	"slices"
)

// judged is a district or a unit, with the figure for which it is named.
type judged struct {
	id string
	Comparison
}

// singleOut sets whom an overview follows up and whom it praises, from its comparisons. It praises none of the blamed
// units.
func singleOut(doc *City, blamed map[string]bool) {
	var worse, better []judged
	if len(doc.Districts) == 1 {
		worse, better = outstandingUnits(doc.Districts[0].District, doc.Units, blamed)
	} else {
		withholdPraise(doc.Districts)
		worse, better = outstandingDistricts(doc.Districts)
	}

	slices.SortStableFunc(worse, func(a, b judged) int { return cmp.Compare(b.deviation(), a.deviation()) })
	slices.SortStableFunc(better, func(a, b judged) int {
		return cmp.Or(cmp.Compare(a.deviation(), b.deviation()), cmp.Compare(b.Cases, a.Cases))
	})

	idOf := func(j judged) string { return j.id }
	doc.FollowUp = mapSlice(worse, idOf)
	doc.Praised = mapSlice(better, idOf)
}

// withholdPraise takes the verdict Better from each district that has more overdue cases, in proportion to those
// compared, than all districts together.
func withholdPraise(districts []DistrictCount) {
	var overdue, cases int
	for i := range districts {
		overdue += districts[i].ResultOverdue
		cases += districts[i].Comparison.Cases
	}

	for i := range districts {
		own := &districts[i].Comparison
		if own.Verdict == Better && districts[i].ResultOverdue*cases > overdue*own.Cases {
			own.Verdict = AsExpected
		}
	}
}

// deviation measures how far a figure lies above what was expected, on the scale on which chance is the same for all.
func (c Comparison) deviation() float64 { return math.Sqrt(c.Observed) - math.Sqrt(c.Expected) }

// outstandingDistricts returns the districts to follow up, and those to praise.
func outstandingDistricts(districts []DistrictCount) (worse, better []judged) {
	for i := range districts {
		id := districts[i].District
		figures := &districts[i].Comparison

		// A district could have few late cases because it excuses many, or refuses those that would be late.
		mayFlatterItself := figures.Excused.isHigh() || figures.Refused.isHigh()
		// A district is named once, for the first of its figures that is worse. That figure decides its rank.
		switch {
		case figures.Verdict == Worse:
			worse = append(worse, judged{id, figures.Comparison})
		case figures.Excused.Verdict == Worse:
			worse = append(worse, judged{id, figures.Excused})
		case figures.Refused.Verdict == Worse:
			worse = append(worse, judged{id, figures.Refused})
		case figures.Verdict == Better && !mayFlatterItself:
			better = append(better, judged{id, figures.Comparison})
		}
	}
	return worse, better
}

// outstandingUnits returns the units of a district to follow up, and those to praise. Those of its predecessors are
// neither, because an id could not tell them from its own.
func outstandingUnits(district string, units []UnitCount, blamed map[string]bool) (worse, better []judged) {
	for _, unit := range units {
		// Often no other unit has the same steps, so a unit needs a way to be praised without being compared.
		isFaultless := unit.ExcessSeconds == 0 && unit.Count >= minCompared
		isGood := isFaultless || unit.Comparison.Verdict == Better
		// The row counts a case by its receipt, so the finding itself may be of a later period.
		isBlamed := blamed[unit.Unit] || unit.BuckPassing > 0

		switch {
		case unit.District != district:
		case unit.Comparison.Verdict == Worse:
			worse = append(worse, judged{unit.Unit, unit.Comparison})
		case isGood && !isBlamed:
			better = append(better, judged{unit.Unit, unit.Comparison})
		}
	}
	return worse, better
}
