package main

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxCensusCases is the largest number of cases for which addCensus lists the open cases.
const maxCensusCases = 50_000

// addCensus adds two things to the overview report of the demo: each district's open cases counted by status, and the
// list of all overdue cases. This requires listing every open case, so addCensus does nothing if the city may have more
// than maxCensusCases cases.
func addCensus(ctx context.Context, operator *engine.Client, city *report.City) error {
	// city.Behind is the number of recent entries that the overview does not include yet. Each of them may have opened
	// a case.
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
		countOpenByStatus(district, open.Cases)

		// Ask for details, because otherwise the cases' Delay field is not set.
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

// countOpenByStatus counts how many of a district's open cases are being worked on, waiting or suspended, and stores
// the counts in district. It counts only applications, and not the requests that offices send to each other.
func countOpenByStatus(district *report.DistrictCount, open []view.ListedCase) {
	var working, waiting, suspended int
	for _, c := range open {
		switch {
		case !c.IsApplication:
		case c.Suspended: // checked first, because a suspended case may also be waiting
			suspended++
		case c.WaitsFor != "":
			waiting++
		default:
			working++
		}
	}

	district.Working = &working
	district.Waiting = &waiting
	district.Suspended = &suspended
}
