package main

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

const (
	maxCensusCases    = 50_000 // a larger city gets no census
	maxCensusJournals = 1000   // read in search of the most travelled cases
	maxTravelled      = 3
)

// addCensus adds to an overview what only the cases themselves tell: the counts by state, all overdue
// cases, and the cases that changed hands most often. It lists every case of the overview's districts.
func addCensus(ctx context.Context, c *engine.Client, city *view.City) error {
	if city.Cases+city.Behind > maxCensusCases {
		return nil
	}
	city.Cases = 0
	city.Children = new(0)
	city.States = []view.StateCount{}
	city.Overdue = []view.OverdueCase{}
	var routes []route
	for i := range city.Districts {
		district := &city.Districts[i]
		client := c.Within(district.District)
		all, err := client.Cases(ctx, engine.Query{Own: true})
		if err != nil {
			return err
		}
		countStoredCases(district, all.Cases)
		city.Cases += district.Cases
		city.States = append(city.States, countStates(district.District, all.Cases)...)
		for _, listed := range all.Cases {
			if listed.Parent != nil {
				*city.Children++
			}
			routes = append(routes, route{client: client, id: listed.ID, order: len(routes), entries: listed.Seq})
		}
		overdue, err := client.Cases(ctx, engine.Query{Own: true, Open: true, Overdue: true, Details: true})
		if err != nil {
			return err
		}
		for _, listed := range overdue.Cases {
			city.Overdue = append(city.Overdue, *listed.Delay)
		}
	}
	slices.SortStableFunc(city.Overdue, func(a, b view.OverdueCase) int { return cmp.Compare(b.LateMinutes, a.LateMinutes) })
	var err error
	city.Travelled, err = mostTravelled(ctx, routes)
	return err
}

// countStoredCases divides all cases of a district by their status. Unlike a report, it includes voided and child
// cases, so that its figures match the counts by state.
func countStoredCases(district *view.DistrictCount, cases []view.ListedCase) {
	var working, waiting, suspended int
	ended := map[procedure.Outcome]int{}
	for _, c := range cases {
		switch {
		case c.Outcome != nil:
			ended[procedure.Outcome(*c.Outcome)]++
		case c.Suspended:
			suspended++
		case c.WaitsFor != nil:
			waiting++
		default:
			working++
		}
	}
	district.Working, district.Waiting, district.Suspended = &working, &waiting, &suspended
	district.Cases = len(cases)
	district.Open = working + waiting + suspended
	district.Done, district.Refused, district.Withdrawn = ended[procedure.Done], ended[procedure.Refused], ended[procedure.Withdrawn]
	district.Other = district.Cases - district.Open - district.Done - district.Refused - district.Withdrawn
}

// countStates counts the cases of a district in each state, sorted by procedure and state.
func countStates(district string, cases []view.ListedCase) []view.StateCount {
	counts := map[[2]string]view.StateCount{}
	for _, c := range cases {
		key := [2]string{c.Procedure, c.State}
		count, ok := counts[key]
		if !ok {
			count = view.StateCount{District: district, Procedure: c.Procedure, ProcedureTitle: c.Title, State: c.State, Title: c.StateTitle, Outcome: c.Outcome}
		}
		if count.Cases++; c.Overdue {
			count.Overdue++
		}
		counts[key] = count
	}
	return slices.SortedFunc(maps.Values(counts), func(a, b view.StateCount) int {
		return cmp.Or(cmp.Compare(a.Procedure, b.Procedure), cmp.Compare(a.State, b.State))
	})
}

// route is a case that may be among the most travelled.
type route struct {
	client             *engine.Client // within the district of the case
	id                 string
	order              int // in the census
	entries            int64
	handovers, returns int
}

// mostTravelled returns the cases with the most handovers, among those with the longest journals.
func mostTravelled(ctx context.Context, routes []route) ([]view.TravelledCase, error) {
	mostTravelledFirst := func(a, b route) int {
		return cmp.Or(cmp.Compare(b.handovers, a.handovers), cmp.Compare(b.entries, a.entries), cmp.Compare(a.order, b.order))
	}
	slices.SortFunc(routes, mostTravelledFirst) // no handovers are counted yet, so this sorts by entries
	routes = routes[:min(len(routes), maxCensusJournals)]
	for i := range routes {
		r := &routes[i]
		var journal []casefile.Entry
		for entry, err := range r.client.Journal(ctx, r.id, 0) {
			if err != nil {
				return nil, err
			}
			journal = append(journal, entry)
		}
		r.handovers, r.returns = countHandovers(journal)
	}
	slices.SortFunc(routes, mostTravelledFirst)
	var travelled []view.TravelledCase
	for _, r := range routes[:min(len(routes), maxTravelled)] {
		detail, err := r.client.Case(ctx, r.id)
		if err != nil {
			return nil, err
		}
		travelled = append(travelled, view.TravelledCase{Case: detail.Case, Handovers: r.handovers, Returns: r.returns, Journal: detail.Journal})
	}
	return travelled, nil
}

// countHandovers counts how often a case changed hands, and how often that was a return.
func countHandovers(journal []casefile.Entry) (handovers, returns int) {
	for _, e := range casefile.WithoutTakenBack(journal) {
		if e.Kind == casefile.RefusedByPolicy || e.Handover == (casefile.Handover{}) { // the case stayed where it was
			continue
		}
		if handovers++; e.Handover.ReturnNumber > 0 {
			returns++
		}
	}
	return handovers, returns
}
