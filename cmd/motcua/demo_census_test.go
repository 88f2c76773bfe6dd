package main

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// A return that the loop policy refused moved nothing.
func TestARefusedReturnIsNoHandover(t *testing.T) {
	there, back := casefile.Handover{From: "a", To: "b"}, casefile.Handover{From: "b", To: "a", ReturnNumber: 1, Reverses: 2}
	handovers, returns := countHandovers([]casefile.Entry{
		{Kind: casefile.Opened}, {Kind: casefile.Moved, Handover: there}, {Kind: casefile.RefusedByPolicy, Handover: back}, {Kind: casefile.Moved, Handover: back},
	})
	if handovers != 2 || returns != 1 {
		t.Errorf("%d handovers, %d returns, want 2 and 1", handovers, returns)
	}
}

func TestACensusCountsCasesByState(t *testing.T) {
	var cases []view.ListedCase
	for _, c := range []view.Case{
		{Procedure: "permit", State: "check", Overdue: true},
		{Procedure: "permit", State: "withdrawn", Outcome: new("withdrawn")},
		{Procedure: "permit", State: "check", Suspended: true},
		{Procedure: "permit", State: "ask", WaitsFor: new("applicant")},
		{Procedure: "letter", State: "check"},
	} {
		cases = append(cases, view.ListedCase{Case: c})
	}
	var states []string
	for _, s := range countStates("ward", cases) {
		states = append(states, fmt.Sprintf("%s %s %s %d/%d", s.District, s.Procedure, s.State, s.Overdue, s.Cases))
	}
	if want := []string{"ward letter check 0/1", "ward permit ask 0/1", "ward permit check 1/2", "ward permit withdrawn 0/1"}; !slices.Equal(states, want) {
		t.Errorf("states: %q", states)
	}
	var d view.DistrictCount
	if countOpenCases(&d, cases); *d.Working != 2 || *d.Waiting != 1 || *d.Suspended != 1 {
		t.Errorf("%d working, %d waiting, %d suspended", *d.Working, *d.Waiting, *d.Suspended)
	}
}
