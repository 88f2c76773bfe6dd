package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// The opinion safety is extended to 10 March, and the opinion power is given. Then the case is suspended for two days.
func TestResumptionPostponesAnExtendedRequestAndSkipsOneAnsweredBeforeTheSuspension(t *testing.T) {
	w, _ := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask power", "")
	w.answer(t, "2026-03-02 11:00", "power", procedure.Done)
	w.manage(t, "2026-03-02 12:00", "duc request.extend safety 2026-03-10", "")
	w.do(t, "2026-03-03 08:00", "duc halt reason=x")
	got := w.do(t, "2026-03-05 08:00", "duc resume").Notices
	if len(got) != 1 || got[0].ID != w.c.Children[0].ID || !got[0].Due.Equal(inMarch("12 17:00")) {
		t.Errorf("the notices are %+v, want one that moves safety by two days, to 12 March", got)
	}
}

// The parent sends three notices: a suspension, a resumption and a second suspension. The request gets the first and
// the third, and only then the second.
func TestSecondSuspensionThatOvertakesAResumptionKeepsTheRequestSuspended(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 08:00", "duc halt reason=x")
	w.do(t, "2026-03-04 08:00", "duc resume")
	w.do(t, "2026-03-04 09:00", "duc halt reason=x")
	w.deliver(t, "2026-03-03 08:00", 1, safety)
	w.deliver(t, "2026-03-04 09:00", 3, safety)
	w.deliver(t, "2026-03-04 09:05", 2, safety)
	if !safety.c.IsSuspendedByParent() {
		t.Error("the request runs, although its parent is suspended")
	}
}
