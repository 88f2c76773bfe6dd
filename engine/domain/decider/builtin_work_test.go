package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// Hoa forwards the case on Monday 2 March, and it comes back to her unit on Tuesday.
func TestForwardedCaseReturnsToItsOfficerUnlessSheIsOnLeave(t *testing.T) {
	for dayOfLeave, wantOfficer := range map[string]string{"2026-03-03": "", "2026-03-04": "hoa"} {
		onLeave := district
		onLeave.Leave = []organisation.Leave{leave("hoa", dayOfLeave, dayOfLeave, "")}
		w := opened(t, "floors=3")
		w.org = timeline(t, onLeave)
		w.do(t, "2026-03-02 10:00", "hoa forward unit=south reason=x")

		got := w.do(t, "2026-03-03 09:00", "sinh forward unit=north reason=x").Assignee
		if got.Unit != "north" || got.Officer != wantOfficer {
			t.Errorf("with leave on %s, the case goes to %+v, want north and the officer %q",
				dayOfLeave, got, wantOfficer)
		}
	}
}
