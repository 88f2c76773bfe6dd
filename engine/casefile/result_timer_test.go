package casefile_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

func TestWhichTimerSetsTheApplicantsDueDate(t *testing.T) {
	march := func(day int) time.Time { return time.Date(2026, 3, day, 10, 0, 0, 0, time.UTC) }
	running := func(name string, started, due int) casefile.Timer {
		return casefile.Timer{Name: name, Active: true, FirstStarted: march(started), Due: march(due)}
	}
	for name, test := range map[string]struct {
		clocks       []casefile.Timer
		parent, want string
	}{
		"no clock":                  {},
		"a stopped clock":           {clocks: []casefile.Timer{{Name: "whole"}}},
		"clocks from the receipt":   {clocks: []casefile.Timer{running("part", 2, 4), running("whole", 2, 16)}, want: "whole"},
		"a clock that starts later": {clocks: []casefile.Timer{running("part", 13, 20), running("whole", 2, 16)}, want: "whole"},
		"a request with a clock":    {clocks: []casefile.Timer{running("answer", 2, 9)}, parent: "asker", want: "answer"},
		"a request without one":     {parent: "asker", want: procedure.VisitClock},
	} {
		c := casefile.Case{Visit: running(procedure.VisitClock, 2, 3), Clocks: test.clocks}
		c.Parent.Case = test.parent
		got := ""
		if timer := c.ResultTimer(); timer != nil {
			got = timer.Name
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
