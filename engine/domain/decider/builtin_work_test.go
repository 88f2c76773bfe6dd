package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// Hoa forwards the case on Monday, and is on leave when it comes back to her unit on Tuesday.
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
