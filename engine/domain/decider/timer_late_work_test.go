package decider

import "testing"

// For the notation of times and commands, see world_test.go.

// The answer was due on the agreed day, Wednesday 4 March, and was given on Thursday.
func TestClosureEnteredLateExcusesAMissedDateOnlyIfItCoversThatDay(t *testing.T) {
	for closed, wantLate := range map[string]bool{"2026-03-03": true, "2026-03-04": false} {
		o := newOffice(t, machine(t, edited(t, enquiry, "RULES", "within: until day")), nil)
		o.play("02 09:00", "open day=2026-03-04")
		o.play("05 09:00", "answer", "send")

		o.close(inMarch("06 09:00"), []string{closed})
		o.must(o.enter(nil, inMarch("06 10:00")))
		if got := o.c.HasMissedLimit(); got != wantLate {
			t.Errorf("closed on %s: the case is late = %v, want %v", closed, got, wantLate)
		}
	}
}
