package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestReplacementCaseSkipsAnInheritedExtensionOnlyIfItMustRepeatTheTransition(t *testing.T) {
	for to, want := range map[string]string{"": "23 17:00", "wait": "16 17:00"} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Predecessor.Timers = []sla.Timer{{Name: "legal", Past: []sla.PastLimit{{ExtendedBy: "extend"}}}}
		transition := *d.m.State("work").Transition("extend")
		transition.Branches = []procedure.Branch{{To: to}}

		e := &journal.Entry{At: inMarch("03 09:00")}
		err := d.extendTimers(e, route{transition: &transition, to: d.m.State(to)})
		if got := d.draftTimer(e, "legal").Due; err != nil || !got.Equal(inMarch(want)) {
			t.Errorf("after a transition to %q: due %v with error %v, want %s", to, got.In(local), err, want)
		}
	}
}

// The timer is due on Monday 30 December, and the calendar ends on the next day.
func TestTimerCanBeExtendedToTheLastDayOfTheCalendar(t *testing.T) {
	timer := sla.Timer{Active: true, Limit: timerLimit("5 working days"), Started: at("2030-12-23 09:00")}
	allowed := procedure.Extension{Timer: "legal", Limit: timerLimit("10 working days")}
	got, err := timerDecider(t, timerProcedure, "work").amountUntil(&timer, &allowed, calendar.DateOf(2030, 12, 31))
	if err != nil || got != timerLimit("1 working day").Limit {
		t.Errorf("the extension is %v with error %v, want 1 working day", got, err)
	}
}

func TestExtensionRevivesATimerOnlyIfTheNewDueDateIsStillAhead(t *testing.T) {
	for now, want := range map[string]bool{"05 16:59": true, "05 17:00": false} {
		timer := timerSince(sla.StepTimer, "3 working days", "02 08:00", "04 17:00")
		e := &journal.Entry{At: inMarch(now)}
		err := timerDecider(t, timerProcedure, "work").addExtension(e, &timer, sla.Change{Kind: sla.Follow})
		if err != nil || e.TimerChanges[0].DueAhead != want {
			t.Errorf("at %s: changes %+v and error %v, want the date ahead: %t", now, e.TimerChanges, err, want)
		}
	}
}

// The timer started on Monday 2 March at 8:00 with 10 working days. A limit of 7 days has 48 working hours from then.
func TestReplacedLimitKeepsTheExtensionsOfTheTimer(t *testing.T) {
	for _, tt := range []struct{ name, current, limit, want string }{
		{"the same unit", "13 working days", "15 working days", "18 working days"},
		{"another unit", "13 working days", "7 days", "72 working hours"},
		{"another unit without extensions", "10 working days", "7 days", "7 days"},
		{"a date cannot be extended", "13 working days", "until heard_on", "until heard_on"},
	} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Data, d.c.Timers[0].Limit = timerDate("heard_on", "20"), timerLimit(tt.current)
		d.setFacts(nil, "", d.c.At)
		got, err := d.withExtensions(timerLimit(tt.limit), &d.c.Timers[0])
		if err != nil || got != timerLimit(tt.want) {
			t.Errorf("%s: the limit is %v with error %v, want %s", tt.name, got, err, tt.want)
		}
	}
}

func TestWorkingStepGainsTheLongestExtensionOfTheCaseTimers(t *testing.T) {
	days := func(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingDay} }
	step := func(limit, due string, pauses ...string) sla.Timer {
		return timerSince(sla.StepTimer, limit, "02 08:00", due, pauses...)
	}
	type limits = []calendar.Limit
	twoDays, sameDay := step("2 working days", "04 17:00"), calendar.Limit{Unit: calendar.SameDay}
	oneDay := calendar.Limit{N: 1, Unit: calendar.SameDay}

	for _, tt := range []struct {
		name, state string
		step        sla.Timer
		added       limits
		want        calendar.Limit
	}{
		{"the longer one first", "work", twoDays, limits{days(3), days(1)}, days(3)},
		{"the longer one last", "work", twoDays, limits{days(1), days(3)}, days(3)},
		{"a paused step", "work", step("2 working days", "", "03 08:00"), limits{days(3)}, days(3)},
		{"same day adds one day", "work", step("same day", "02 17:00"), limits{sameDay}, oneDay},
		{"a wait", "wait", twoDays, limits{days(3)}, calendar.Limit{}},
		{"a step due on a date", "work", step("until heard_on", "04 17:00"), limits{days(3)}, calendar.Limit{}},
	} {
		d := timerDecider(t, timerProcedure, tt.state)
		d.c.StepTimer, d.c.Data = tt.step, timerDate("heard_on", "04")
		d.setFacts(nil, "", d.c.At)
		e := &journal.Entry{At: inMarch("03 09:00")}
		for _, added := range tt.added {
			limit := sla.Limit{Limit: days(10 + added.N)}
			change := sla.Change{Timer: "legal", Kind: sla.Extend, Added: added, Limit: limit}
			e.TimerChanges = append(e.TimerChanges, change)
		}

		err := d.extendStep(e, route{transition: d.m.State("work").Transition("extend")})
		var got calendar.Limit
		if last := e.TimerChanges[len(e.TimerChanges)-1]; last.Kind == sla.Follow {
			got = last.Added
		}
		if err != nil || got != tt.want {
			t.Errorf("%s: the step gains %+v with error %v, want %+v", tt.name, got, err, tt.want)
		}
	}
}

// The step and the timer were both declared with 10 working days, and the timer has been extended to 15.
func TestNewStepSharesTheExtensionOfARunningTimerWithTheSameLimit(t *testing.T) {
	for _, tt := range []struct {
		name, start, due     string
		isActive, atMidnight bool
		want                 string
	}{
		{"two days after the timer", "04 08:00", "23 17:00", true, false, "13 working days"},
		{"a timer that ends at midnight", "02 08:00", "24 00:00", true, true, "15 working days"},
		{"a timer without a due date", "04 08:00", "", true, false, "10 working days"},
		{"a stopped timer", "04 08:00", "23 17:00", false, false, "10 working days"},
	} {
		d := timerDecider(t, timerProcedure, "work")
		ending := calendar.Ending{AtMidnight: tt.atMidnight}
		declared := procedure.Timer{Name: "legal", Ending: ending, Within: timerBudget("10 working days")}
		timer := timerSince("legal", "15 working days", "02 08:00", tt.due)
		declared.Within.Limits[0].Limit.Ending, timer.Limit.Ending, timer.Active = ending, ending, tt.isActive
		d.m.Timers, d.c.Timers[0] = []*procedure.Timer{&declared}, timer

		got, err := d.stepLimit(&journal.Entry{}, timerLimit("10 working days"), d.m.State("work"), inMarch(tt.start))
		if err != nil || got != timerLimit(tt.want) {
			t.Errorf("%s: the step gets %v with error %v, want %s", tt.name, got, err, tt.want)
		}
	}
}
