package decider

import (
	"strings"
	"testing"
)

// For the notation of times and commands, see world_test.go.

// The unit south gives the steps back. They are sent again without naming a unit.
func TestDelegatedStepsGoBackToTheUnitThatHadThem(t *testing.T) {
	w := newWorld(t, strings.Replace(boundary, "at: place", "at: expert", 1))
	w.do(t, "2026-03-02 08:00", "dao open place=hill")
	w.do(t, "2026-03-02 09:00", "dao send unit.measure=south")
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 09:30", "sinh give_back reason=no")
	w.hearFrom(t, "2026-03-02 09:30", office)
	if got := w.do(t, "2026-03-02 10:00", "dao send").ChildRequests[0].Unit; got != "south" {
		t.Errorf("the steps go to %s, want south", got)
	}
}
