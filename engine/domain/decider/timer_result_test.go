package decider_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestResultTimerPicksCaseTimerDueLastAmongThoseRunningSinceReceipt(t *testing.T) {
	march := func(day int) time.Time { return time.Date(2026, 3, day, 10, 0, 0, 0, time.UTC) }
	running := func(name string, started, due int) sla.Timer {
		return sla.Timer{Name: name, Active: true, FirstStarted: march(started), Due: march(due)}
	}
	for name, test := range map[string]struct {
		timers       []sla.Timer
		parent, want string
	}{
		"no case timer":               {},
		"a stopped timer":             {timers: []sla.Timer{{Name: "whole"}}},
		"timers from the receipt":     {timers: []sla.Timer{running("part", 2, 4), running("whole", 2, 16)}, want: "whole"},
		"a timer that starts later":   {timers: []sla.Timer{running("part", 13, 20), running("whole", 2, 16)}, want: "whole"},
		"a request with a case timer": {timers: []sla.Timer{running("answer", 2, 9)}, parent: "asker", want: "answer"},
		"a request without one":       {parent: "asker", want: sla.StepTimer},
	} {
		c := casefile.Case{StepTimer: running(sla.StepTimer, 2, 3), Timers: test.timers}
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
