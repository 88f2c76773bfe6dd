package attribution

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRequestIsNotLateForDateOfStepInWhichItWaits(t *testing.T) {
	request := &casefile.Case{Parent: journal.CaseRef{Case: "parent"}, StepTimer: sla.Timer{Due: atHour(5)}}
	for waitsFor, wantDue := range map[procedure.WaitsFor]bool{"": true, procedure.WaitsForApplicant: false} {
		visit := &StateVisit{State: &procedure.State{WaitsFor: waitsFor}}
		a := Breakdown{history: &history.History{Case: request}, Visits: []*StateVisit{visit}}
		if due := a.caseTimers()[0].Due; due.IsZero() == wantDue {
			t.Errorf("while it waits for %q, the request is due at %v", waitsFor, due)
		}
	}
}

func TestOnlyDelaysOfOneUnitInSeveralRequestsShareOneTotal(t *testing.T) {
	in := func(unit, request string) Party { return Party{Unit: unit, Request: request} }
	for _, c := range []struct{ earlier, party, want Party }{
		{in("roads", "1"), in("roads", "2"), in("roads", "1")},
		{in("fire", "1"), in("roads", "2"), in("roads", "2")},
		{in("roads", ""), in("roads", "2"), in("roads", "2")},
		{in("roads", "1"), in("roads", ""), in("roads", "")},
	} {
		if got := (Charges{{Party: c.earlier}}).partyOfShare(c.party); got != c.want {
			t.Errorf("after %v, a delay of %v is listed under %v, want %v", c.earlier, c.party, got, c.want)
		}
	}
}
