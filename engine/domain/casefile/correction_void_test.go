package casefile

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestOnlyTheDueDateOfTheResultDecidesWhetherAnOldApplicationWentBackToPaper(t *testing.T) {
	// The application came on 2 March, was entered on the 16th, and was voided on the 19th.
	timer := func(name string, started, due time.Time, days int64) sla.Timer {
		return sla.Timer{
			Name: name, Run: 1, Limit: sla.Limit{Limit: calendar.Limit{N: days, Unit: calendar.WorkingDay}},
			FirstStarted: started, Started: started, FirstDue: due, Due: due, Stopped: march(19, 9),
		}
	}
	missed, met := timer("legal", march(2, 9), march(9, 17), 5), timer("legal", march(2, 9), march(30, 17), 20)
	inner := timer("survey", march(3, 9), march(4, 17), 1)
	undated := sla.Timer{Name: "fee", Run: 1, FirstStarted: march(2, 8), Started: march(2, 8), Stopped: march(2, 10)}

	for _, tt := range []struct {
		name   string
		timers []sla.Timer
		want   bool
	}{
		{"the result was overdue on entry", []sla.Timer{missed}, true},
		{"an inner timer ran out as well", []sla.Timer{missed, inner}, true},
		{"only an inner timer was overdue on entry", []sla.Timer{met, inner}, false},
		{"another timer stopped without a due date", []sla.Timer{missed, undated}, true},
	} {
		c := Case{Voided: true, Opened: march(16, 9), Timers: tt.timers, Fold: FoldState{IsBacklog: true}}
		if got := c.WentBackToPaper(weekdays(t)); got != tt.want {
			t.Errorf("%s: WentBackToPaper() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
