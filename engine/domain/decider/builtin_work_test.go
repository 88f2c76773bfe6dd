package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestAssignFormOffersNobodyWhoIsBarredFromTheStepOrTheCase(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa checked")
	if got := w.commandDecider("02 11:00", "le assign").presentOfficers(w.c.At); slices.Contains(got, "hoa") {
		t.Errorf("the form offers %q, although hoa checked the case", got)
	}

	w = newComplaint(t)
	w.do(t, "2026-03-02 09:01", "duc "+journal.EventExclude+" officer=dao reason=accused")
	now := inMarch("03 09:00") // Duc is on leave
	var form Option
	err := w.commandDecider("03 09:00", "le assign").assignForm(&form, nil, now)
	if !isRefusal(err) || len(form.Fields[0].Choices) > 0 {
		t.Errorf("with nobody left, the form offers %+v (%v), want a refusal", form.Fields[0].Choices, err)
	}
}

func TestUnitWithSeveralRolesIsOfferedOnceForForwarding(t *testing.T) {
	w := opened(t, "floors=3")
	state := &procedure.State{Owner: "fire", ForwardTo: []string{"agency"}}
	if got := forwardTargets(w.m, w.org.Latest(), state, w.c); !slices.Equal(got, []string{"fire"}) {
		t.Errorf("forwardTargets() = %q, want fire once", got)
	}
}

func TestForwardedCaseDoesNotReturnToAnOfficerOnLeave(t *testing.T) {
	onLeave := district
	onLeave.Leave = []organisation.Leave{leave("hoa", "2026-03-03", "2026-03-03", "")}
	w := opened(t, "floors=3")
	w.org = timeline(t, onLeave)
	w.do(t, "2026-03-02 10:00", "hoa forward unit=south reason=x")
	if got := w.do(t, "2026-03-03 09:00", "sinh forward unit=north reason=x").Assignee; got.Officer != "" {
		t.Errorf("the case goes to %+v, want the unit without an officer", got)
	}
}

func TestCaseThatEndedWhileSuspendedIsRefusedAsClosed(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han forward")
	d.c.State, d.c.Outcome, d.c.Suspension.Event = "withdrawn", procedure.Withdrawn, "suspend"
	if got := asRefusal(d.checkActive(d.c.At)); got == nil || got.Code != casefile.CodeClosed {
		t.Errorf("got %v, want %s", got, casefile.CodeClosed)
	}
}
