package attribution

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Each request is open on the hours 2 to 8. The optional one is overdue from 4 to 6, and after it has ended.
func TestCaseWaitsForRequestOnlyWhileItHoldsUpWork(t *testing.T) {
	const (
		working  = ""
		children = string(procedure.WaitsForChild)
		agency   = string(procedure.WaitsForAgency)
	)
	asking := &StateVisit{Case: "own", number: 2}
	handedOver, later := &StateVisit{Case: "own", number: 2}, &StateVisit{Case: "own", number: 3}
	ofReplacement := &StateVisit{Case: "next", number: 2}

	required := journal.ChildRequest{}
	optional := journal.ChildRequest{Procedure: "licence--" + procedure.AdvisoryRequest}
	steps := journal.ChildRequest{IsSteps: true}

	for _, c := range []struct {
		name     string
		request  journal.ChildRequest
		from, to int
		wait     string
		visit    *StateVisit
		want     bool
	}{
		{"a required opinion in a wait", required, 2, 4, children, later, true},
		{"before it was made", required, 1, 2, children, later, false},
		{"in a wait for an outside body", required, 2, 4, agency, asking, false},
		{"an optional opinion until its date", optional, 2, 4, working, asking, false},
		{"overdue in the step that asked", optional, 4, 6, working, handedOver, true},
		{"overdue in a wait", optional, 4, 6, children, later, true},
		{"overdue in a suspension", optional, 4, 6, journal.WaitSuspended, asking, false},
		{"overdue in a later step", optional, 4, 6, working, later, false},
		{"overdue in a replacement", optional, 4, 6, working, ofReplacement, false},
		{"after an extension", optional, 6, 8, working, asking, false},
		{"after its answer", optional, 8, 9, working, asking, false},
		{"delegated steps", steps, 2, 4, agency, asking, true},
		{"after they have ended", steps, 8, 9, agency, asking, false},
		{"in a later wait", steps, 2, 4, children, later, false},
	} {
		request := Request{ChildRequest: &c.request, From: atHour(2), To: atHour(8), visit: asking}
		request.late = []calendar.Pause{{From: atHour(4), To: atHour(6)}, {From: atHour(8), To: atHour(9)}}
		span := &Span{From: atHour(c.from), To: atHour(c.to), Wait: c.wait, Visit: c.visit}
		if got := request.isAwaitedIn(span); got != c.want {
			t.Errorf("%s: the case waits for the request: %t, want %t", c.name, got, c.want)
		}
	}
}

func TestWaitForOptionalOpinionIsFreeUntilItIsOverdueOrRuledOn(t *testing.T) {
	for _, c := range []struct {
		unruled, reason Reason
		want            bool
	}{{Held, Held, true}, {Held, Ruled, false}, {Asked, Asked, false}, {Outside, Outside, false}} {
		span := Span{needsOpinion: true, Unruled: Cause{Reason: c.unruled}, Cause: Cause{Reason: c.reason}}
		if got := span.isFreeWait(); got != c.want {
			t.Errorf("time with the reason %s is free: %t, want %t", c.reason, got, c.want)
		}
	}
}

// The wait is due at hour 4. The extra opinion is open until hour 8, but was not wanted on the hours 5 to 6.
func TestWaitIsProlongedOnlyAfterItsDateAndWhileExtraOpinionIsOutstanding(t *testing.T) {
	r := recorder{requests: []*Request{{
		From: atHour(1), To: atHour(8),
		wanted: []calendar.Pause{{From: atHour(1), To: atHour(5)}, {From: atHour(6), To: atHour(9)}},
	}}}
	for from, want := range map[int]bool{3: false, 4: true, 5: false, 6: true, 8: false} {
		span := &Span{From: atHour(from), To: atHour(from + 1), Visit: &StateVisit{Due: atHour(4)}}
		if got := r.isProlonged(span); got != want {
			t.Errorf("at hour %d the wait is prolonged: %t, want %t", from, got, want)
		}
	}
}
