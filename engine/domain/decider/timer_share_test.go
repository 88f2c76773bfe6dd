package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// The total of 40 working hours started on Monday 2 March at 8:00, and the step starts on Wednesday at 8:00.
func TestShareShrinksOnlyToMeetTheDueDateOfARunningTotal(t *testing.T) {
	share, rest := sla.Limit{Limit: timerLimit("10 working hours").Limit, Of: 40 * 60}, sla.Limit{IsRest: true}
	for _, tt := range []struct {
		name      string
		share     sla.Limit
		isActive  bool
		due, want string
	}{
		{"the case has only 32 hours", share, true, "05 17:00", "8 working hours"},
		{"the total has stopped", share, false, "05 17:00", "10 working hours"},
		{"the total has no due date", share, true, "", "10 working hours"},
		{"one minute is left", rest, true, "04 08:01", "1 working minute"},
		{"no time is left", rest, true, "04 08:00", "40 working hours"},
	} {
		d, total := env{cal: weekdays(t)}, timerSince("legal", "40 working hours", "02 08:00", tt.due)
		total.Active = tt.isActive
		if got := d.limitOfShare(tt.share, &total, inMarch("04 08:00")); got != timerLimit(tt.want) {
			t.Errorf("%s: the step gets %v, want %s", tt.name, got, tt.want)
		}
	}
}

// The step started on Wednesday 4 March at 8:00 with 10 working hours.
func TestRestOfTheTotalChangesByAsMuchAsTheTotalWhileTimeIsLeft(t *testing.T) {
	for _, tt := range []struct{ name, oldDue, newDue, want string }{
		{"the total gains a day", "05 17:00", "06 17:00", "18 working hours"},
		{"the old total had run out", "03 17:00", "06 17:00", "24 working hours"},
		{"the new total has run out", "05 17:00", "03 17:00", "16 working hours"},
	} {
		d := timerDecider(t, timerProcedure, "rest")
		d.c.StepTimer.Started = inMarch("04 08:00")
		old, total := sla.Timer{Due: inMarch(tt.oldDue)}, timerSince("legal", "16 working hours", "02 08:00", tt.newDue)
		got := d.shareOfNewTotal(sla.Limit{IsRest: true}, timerLimit("10 working hours"), &old, &total)
		if got != timerLimit(tt.want) {
			t.Errorf("%s: the step gets %v, want %s", tt.name, got, tt.want)
		}
	}
}
