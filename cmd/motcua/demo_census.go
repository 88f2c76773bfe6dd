package main

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxCensusCases is the size of the largest city that gets a census.
const maxCensusCases = 50_000

// addCensus adds to an overview what only the cases themselves tell: the counts by status, and all overdue cases. It
// must list the cases of each district in full, so it leaves a large city as it is.
func addCensus(ctx context.Context, operator *engine.Client, city *report.City) error {
	// Behind counts the latest entries that the overview does not include yet. Each may have opened a case.
	if city.Cases+city.Behind > maxCensusCases {
		return nil
	}

	city.Cases = 0
	city.Children = new(0)
	city.AnyOverdue = []view.OverdueCase{}

	for i := range city.Districts {
		district := &city.Districts[i]
		client := operator.Within(district.District)
		all, err := client.Cases(ctx, engine.Query{})
		if err != nil {
			return err
		}

		countStoredCases(district, all.Cases)
		city.Cases += district.Cases
		for _, listed := range all.Cases {
			if listed.Parent != nil {
				*city.Children++
			}
		}

		// Details fills in Delay.
		overdue, err := client.Cases(ctx, engine.Query{Open: true, AnyOverdue: true, Details: true})
		if err != nil {
			return err
		}
		for _, listed := range overdue.Cases {
			city.AnyOverdue = append(city.AnyOverdue, *listed.Delay)
		}
	}

	mostOverdueFirst := func(a, b view.OverdueCase) int { return cmp.Compare(b.LateMinutes, a.LateMinutes) }
	slices.SortStableFunc(city.AnyOverdue, mostOverdueFirst)
	return nil
}

// countStoredCases divides the given cases of a district by their status. It counts voided and child cases like any
// other.
func countStoredCases(district *report.DistrictCount, cases []view.ListedCase) {
	var working, waiting, suspended int
	ended := map[procedure.Outcome]int{}
	for _, c := range cases {
		switch {
		case c.Outcome != nil:
			ended[procedure.Outcome(*c.Outcome)]++
		case c.Suspended: // it may be in a state of waiting too, and is counted once
			suspended++
		case c.WaitsFor != nil:
			waiting++
		default:
			working++
		}
	}

	district.Cases = len(cases)
	district.Working = &working
	district.Waiting = &waiting
	district.Suspended = &suspended
	district.Open = working + waiting + suspended

	district.Done = ended[procedure.Done]
	district.Refused = ended[procedure.Refused]
	district.Withdrawn = ended[procedure.Withdrawn]
	// The rest have lapsed, or were transferred or cancelled.
	district.Other = district.Cases - district.Open - district.Done - district.Refused - district.Withdrawn
}
