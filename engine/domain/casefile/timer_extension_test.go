package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The extension was of two working days. The states allow extensions of 1, 2 and 3 days, in that order.
func TestExtensionIsCorrectedUnderTheRuleOfItsStateWhileTheLimitStillIncludesIt(t *testing.T) {
	var m procedure.Machine
	for i, name := range []string{"assess", "check", "sign"} {
		limit := sla.Limit{Limit: calendar.Limit{N: int64(1 + i), Unit: calendar.WorkingDay}}
		extend := procedure.Transition{Event: "extend", Extends: []procedure.Extension{{Timer: "legal", Limit: limit}}}
		m.States = append(m.States, &procedure.State{Name: name, Transitions: []*procedure.Transition{&extend}})
	}

	for _, tt := range []struct {
		name, state string
		unit        calendar.Unit // of the timer's present limit
		want        int64         // the days that the rule allows, or 0 if the extension cannot be corrected
	}{
		{"granted in the second state", "check", calendar.WorkingDay, 2},
		{"inherited", "", calendar.WorkingDay, 1},
		{"the limit is now in working minutes", "check", calendar.WorkingMinute, 2},
		{"the limit is now in months", "check", calendar.Month, 0},
		{"the limit is now a date", "check", 0, 0},
	} {
		c := Case{Timers: []sla.Timer{{Name: "legal", Active: true, Run: 1}}}
		c.Timers[0].Limit.Unit = tt.unit
		gained := calendar.Limit{N: 2, Unit: calendar.WorkingDay}
		c.Fold.Granted = []GrantedTime{{event: "extend", state: tt.state, Timer: "legal", run: 1, Gained: gained}}

		var got int64
		if _, rule := CorrectableExtension(&m, &c, "legal"); rule != nil {
			got = rule.Limit.N
		}
		if got != tt.want {
			t.Errorf("%s: the rule allows %d days, want %d", tt.name, got, tt.want)
		}
	}
}

func TestTimeThatAStepGainedFromAnotherTimerIsNotItsLatestExtension(t *testing.T) {
	c := Case{StepTimer: sla.Timer{Active: true, Run: 1}}
	c.Fold.Granted = []GrantedTime{
		{Seq: 2, Timer: sla.StepTimer, run: 1},
		{Seq: 3, Timer: sla.StepTimer, run: 1, IsFollow: true},
	}
	if got := c.latestExtension(sla.StepTimer); got == nil || got.Seq != 2 {
		t.Errorf("the latest extension is %+v, want that of entry 2", got)
	}
}

// Entry 2 added three working days to the step, and entry 3 added one. The three days are corrected to five.
func TestCorrectionChangesOnlyTheNamedExtensionOfTheCurrentRun(t *testing.T) {
	days := func(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingDay} }
	for _, tt := range []struct {
		name                    string
		run                     int
		gained, limit, newLimit calendar.Limit
		wantAdded, wantGained   calendar.Limit
	}{
		{"a limit in days", 1, days(3), days(10), days(12), days(5), days(5)},
		{"a limit in minutes", 1, minutes(1440), minutes(2400), minutes(3360), days(5), minutes(2400)},
		{"the limit has changed its unit", 1, days(3), minutes(2400), minutes(3360), days(5), days(5)},
		{"the timer has restarted", 2, days(3), days(10), days(12), days(3), days(3)},
	} {
		later := GrantedTime{Seq: 3, Timer: sla.StepTimer, run: 1, Added: days(1), Gained: days(1)}
		first := GrantedTime{Seq: 2, Timer: sla.StepTimer, run: 1, Added: days(3), Gained: tt.gained}
		c := Case{Fold: FoldState{Granted: []GrantedTime{first, later}}}
		timer := sla.Timer{Name: sla.StepTimer, Run: tt.run, Limit: sla.Limit{Limit: tt.limit}}
		c.correctGranted(&timer, &sla.Change{Extension: 2, Added: days(5), Limit: sla.Limit{Limit: tt.newLimit}})

		first.Added, first.Gained = tt.wantAdded, tt.wantGained
		if want := []GrantedTime{first, later}; !slices.Equal(c.Fold.Granted, want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, c.Fold.Granted, want)
		}
	}
}

func TestRemovedExtensionGivesItsTransitionBackOnlyIfThatGrantedNothingElse(t *testing.T) {
	own, follow := GrantedTime{Seq: 2, event: "extend", state: "check"}, GrantedTime{Seq: 2, IsFollow: true}
	for _, tt := range []struct {
		name      string
		removed   GrantedTime
		remaining []GrantedTime
		want      int64
	}{
		{"the only extension", own, nil, 1},
		{"only a side effect remains", own, []GrantedTime{follow}, 1},
		{"another timer stays extended", own, []GrantedTime{own}, 2},
		{"a side effect", GrantedTime{Seq: 2, event: "extend", state: "check", IsFollow: true}, nil, 2},
		{"an inherited extension", GrantedTime{Seq: 1, event: "extend"}, nil, 2},
	} {
		c := Case{EventCounts: []journal.Tally{{Name: "extend", N: 2}}, Fold: FoldState{Granted: tt.remaining}}
		c.uncountTransition(&tt.removed)
		if got := CountOf(c.EventCounts, "extend"); got != tt.want {
			t.Errorf("%s: %d of 2 transitions still count, want %d", tt.name, got, tt.want)
		}
	}
}
