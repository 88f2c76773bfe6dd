package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// The case timer pauses while the applicant is asked for the plan. The plan arrives, and the case is then suspended for
// a day. After that, the office has everything, so its own time runs.
func TestResumptionAfterTheLastDocumentRunsTheCaseTimerButNotTheWait(t *testing.T) {
	w := newWorld(t, strings.NewReplacer(
		"stops: [asked, collect], paused_in: [pay]", "stops: [collect], paused_in: [asked, pay]",
		"      bring:", "      hold: {title: Hold, suspends: 10 days}\n      bring:",
	).Replace(accepted))
	for _, line := range []string{"open", "accept", "ask reason=x lacks=plan", "bring plan", "hold"} {
		w.do(t, "2026-03-02 09:00", "duc "+line)
	}
	w.do(t, "2026-03-03 09:00", "duc "+journal.EventResume)

	if legal, wait := w.c.Timer("legal").Paused(), w.c.StepTimer.Paused(); legal || !wait {
		t.Errorf("paused: the case timer %t and the wait %t, want only the wait", legal, wait)
	}
}
