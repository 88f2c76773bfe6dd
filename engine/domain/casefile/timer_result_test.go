package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// The draft was due on 4 March at 17:00, and its timer is the only one that is still active.
func TestResultIsNotPastDueBecauseOfADateThatWasInternalWhenItPassed(t *testing.T) {
	for stopped, want := range map[int]bool{4: true, 5: false} {
		c := Case{Timers: []sla.Timer{
			{Name: "answer", FirstStarted: march(2, 9), Started: march(2, 9), Stopped: march(stopped, 9)},
			{Name: "draft", FirstStarted: march(3, 9), Active: true, Due: march(4, 17), Expired: true},
		}}
		if got := c.IsPastResultDue(); got != want {
			t.Errorf("the outer timer stopped on %d March: IsPastResultDue() = %v, want %v", stopped, got, want)
		}
	}
}
