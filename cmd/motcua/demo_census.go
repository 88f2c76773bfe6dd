package main

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxCensusCases is the size of the largest city that gets a census.
const maxCensusCases = 50_000

// addCensus adds to an overview what only the cases themselves tell: the counts by status, and all overdue cases. It
// must list the open cases of each district in full, so it leaves a large city as it is.
func addCensus(ctx context.Context, operator *engine.Client, city *report.City) error {
	// Behind counts the latest entries that the overview does not include yet. Each may have opened a case.
	if city.Cases+city.Behind > maxCensusCases {
		return nil
	}

	city.Children = new(city.Total().Children)
	city.AnyOverdue = []view.OverdueCase{}

	for i := range city.Districts {
		district := &city.Districts[i]
		client := operator.InDistrict(district.District)
		open, err := client.Cases(ctx, view.Query{Open: true})
		if err != nil {
			return err
		}
		divideOpen(district, open.Cases)

		// Details fills in Delay.
		overdue, err := client.Cases(ctx, view.Query{Open: true, AnyOverdue: true, Details: true})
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

// divideOpen divides the applications among the open cases of a district by their status.
func divideOpen(district *report.DistrictCount, open []view.ListedCase) {
	var working, waiting, suspended int
	for _, c := range open {
		switch {
		case !c.IsApplication:
		case c.Suspended: // it may be in a state of waiting too, and is counted once
			suspended++
		case c.WaitsFor != nil:
			waiting++
		default:
			working++
		}
	}

	district.Working = &working
	district.Waiting = &waiting
	district.Suspended = &suspended
}
