package decider

import (
	"strings"
	"testing"
)

// For the notation of times and commands, see world_test.go.

// Either of two units may do the steps. The chosen one gives them back, and they are sent again without naming a unit.
func TestDelegatedStepsGoBackToTheUnitThatHadThem(t *testing.T) {
	for unit, head := range map[string]string{"north": "han", "south": "sinh"} {
		w := newWorld(t, strings.Replace(boundary, "at: place", "at: expert", 1))
		w.do(t, "2026-03-02 08:00", "dao open place=hill")
		w.do(t, "2026-03-02 09:00", "dao send unit.measure="+unit)
		office := w.openLastRequest(t)
		office.do(t, "2026-03-02 09:30", head+" give_back reason=no")
		w.hearFrom(t, "2026-03-02 09:30", office)
		if got := w.do(t, "2026-03-02 10:00", "dao send").ChildRequests[0].Unit; got != unit {
			t.Errorf("the steps go to %s, want %s", got, unit)
		}
	}
}
