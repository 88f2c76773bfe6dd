package decider_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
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

func TestCaseIsLateOnlyIfMissedTimerGaveApplicantsDateWhenItExpired(t *testing.T) {
	march := func(day int) time.Time { return time.Date(2026, 3, day, 17, 0, 0, 0, time.UTC) }
	ran := func(name string, started, due, stopped int) sla.Timer {
		return sla.Timer{
			Name: name, Run: 1, FirstStarted: march(started), Started: march(started),
			FirstDue: march(due), Due: march(due), Stopped: march(stopped),
		}
	}
	// This timer stopped on the 5th, and ran again from the 10th.
	restarted := ran("whole", 2, 20, 18)
	restarted.Started = march(10)
	restarted.Past = []sla.PastLimit{{Run: 1, Started: march(2), Due: march(20), Stopped: march(5)}}

	for name, test := range map[string]struct {
		timers []sla.Timer
		isLate bool
	}{
		"an inner timer from the receipt":      {[]sla.Timer{ran("part", 2, 4, 5), ran("whole", 2, 16, 10)}, false},
		"an inner timer that starts later":     {[]sla.Timer{ran("part", 6, 9, 10), ran("whole", 2, 16, 10)}, false},
		"the outer timer":                      {[]sla.Timer{ran("part", 13, 20, 17), ran("whole", 2, 16, 17)}, true},
		"the first of two timers in a row":     {[]sla.Timer{ran("accept", 2, 4, 5), ran("decide", 5, 20, 10)}, true},
		"the second of two timers in a row":    {[]sla.Timer{ran("accept", 2, 4, 3), ran("decide", 3, 9, 10)}, true},
		"during an earlier run of the outer":   {[]sla.Timer{ran("part", 2, 4, 12), restarted}, false},
		"between two runs of the outer":        {[]sla.Timer{ran("part", 2, 9, 12), restarted}, true},
		"two timers that have the same limits": {[]sla.Timer{ran("one", 2, 4, 5), ran("other", 2, 4, 5)}, true},
	} {
		c := casefile.Case{Timers: test.timers}
		var missed []sla.Miss
		for i := range c.Timers {
			missed = append(missed, c.MissedResultDues(&c.Timers[i], march(31))...)
		}
		if got := c.HasMissedLimit(); got != test.isLate || (len(missed) > 0) != test.isLate {
			t.Errorf("missing %s: HasMissedLimit() = %t with the limits %v, want %t", name, got, missed, test.isLate)
		}
		if !c.HasMissedLimitUnder(journal.Edition7) {
			t.Errorf("missing %s: HasMissedLimitUnder(7) = false, want true", name)
		}
	}
}
