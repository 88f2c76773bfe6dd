package decider

import (
	"cmp"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestAlarmsFireInOrderOfTimeThenKindThenName(t *testing.T) {
	early, late := inMarch("02 09:00"), inMarch("02 10:00")
	order := []alarm{
		{at: early, rank: rankWarning, name: "z"},
		{at: late, rank: rankExpiry, name: "z"},
		{at: late, rank: rankWarning, name: "a"},
		{at: late, rank: rankWarning, name: "b"},
	}
	for i := range order {
		for j := range order {
			if got := order[i].before(&order[j]); got != (i < j) {
				t.Errorf("alarm %d fires before alarm %d: %t, want %t", i, j, got, i < j)
			}
		}
	}
}

func TestNextAlarmPassesOverWarningsOnRequest(t *testing.T) {
	for withWarnings, want := range map[bool]rank{true: rankWarning, false: rankExpiry} {
		got, err := timerDecider(t, timerProcedure, "work").nextAlarm(withWarnings)
		if err != nil || got.rank != want {
			t.Errorf("nextAlarm(%t) has rank %d and error %v, want rank %d", withWarnings, got.rank, err, want)
		}
	}
}

func TestOnlyAPauseWithTimeLeftSilencesWarnings(t *testing.T) {
	halfway, reminder := sla.Warning{Percent: 50}, sla.Warning{Limit: timerLimit("1 working day").Limit, After: true}
	inTime := timerSince("legal", "10 working days", "02 08:00", "", "12 09:00")
	overdue := timerSince("legal", "1 working day", "02 08:00", "03 17:00", "12 09:00")
	overdue.Expired = true
	beyond := sla.Timer{Active: true, Limit: timerLimit("10 working days"), Started: at("2030-12-20 08:00")}

	for _, tt := range []struct {
		name    string
		timer   sla.Timer
		warning sla.Warning
		want    rank
	}{
		{"paused with time left", inTime, halfway, rankNone},
		{"paused after its due date", overdue, reminder, rankWarning},
		{"due beyond the end of the calendar", beyond, halfway, rankWarning},
	} {
		var got alarm
		err := timerDecider(t, timerProcedure, "work").offerTimerAlarms(&got, &tt.timer, []sla.Warning{tt.warning})
		if err != nil || got.rank != tt.want {
			t.Errorf("%s: the alarm has rank %d and error %v, want rank %d", tt.name, got.rank, err, tt.want)
		}
	}
}

func TestAutomaticTransitionIsPendingOnceForEachTrigger(t *testing.T) {
	type used = casefile.UsedTransition
	supplied := procedure.Trigger{Kind: procedure.TriggerSupplied}
	expiryOf := func(timer string) procedure.Trigger {
		return procedure.Trigger{Kind: procedure.TriggerExpiryOf, Timer: timer}
	}
	for _, tt := range []struct {
		name      string
		trigger   procedure.Trigger
		used      used
		isPending bool
	}{
		{"the documents have arrived", supplied, used{}, true},
		{"it was already made for the documents", supplied, used{Event: "go"}, false},
		{"another transition was made", supplied, used{Event: "other"}, true},
		{"it was made for this due date", expiryOf("legal"), used{Event: "go", Due: inMarch("16 17:00")}, false},
		{"it was made for an earlier due date", expiryOf("legal"), used{Event: "go", Due: inMarch("09 17:00")}, true},
		{"the timer has stopped", expiryOf("stopped"), used{}, false},
		{"the timer has never started", expiryOf("reply"), used{}, false},
	} {
		d := timerDecider(t, timerProcedure, "wait")
		d.c.Supplied, d.c.Fold.NotBefore, d.c.Fold.UsedTransitions = true, d.c.At, []used{tt.used}
		d.c.Timers = append(d.c.Timers, sla.Timer{Name: "stopped", Due: inMarch("09 17:00")})
		state := &procedure.State{Transitions: []*procedure.Transition{{Event: "go", After: &tt.trigger}}}

		var got alarm
		if err := d.offerTransitionAlarms(&got, state); err != nil || (got.rank == rankTransition) != tt.isPending {
			t.Errorf("%s: the alarm is %+v with error %v, want pending: %t", tt.name, got, err, tt.isPending)
		}
	}
}

func TestAnyChildTransitionFollowsOnlyAnOpinionThatEndedInTheCurrentState(t *testing.T) {
	for _, tt := range []struct {
		name     string
		child    casefile.Child
		triggers bool
	}{
		{"ended after the case entered the state", casefile.Child{EndedSeq: 4}, true},
		{"ended as the case entered the state", casefile.Child{EndedSeq: 3}, false},
		{"a step done by another office", casefile.Child{EndedSeq: 4, IsSteps: true}, false},
	} {
		d := timerDecider(t, timerProcedure, "wait")
		d.c.Children = []casefile.Child{tt.child}
		if _, got := d.nextEndedChild("go"); (got != nil) != tt.triggers {
			t.Errorf("%s: the trigger is %+v, want one: %t", tt.name, got, tt.triggers)
		}
	}
}

func TestAllChildrenTransitionFollowsTheLastAnswerThatTheCaseUses(t *testing.T) {
	answer := func(id string, seq int64, when string) casefile.Child {
		return casefile.Child{ID: id, Name: id, Requested: 4, EndedSeq: seq, EndedAt: inMarch(when)}
	}
	fire, water, aside := answer("fire", 6, "03 09:00"), answer("water", 7, "04 09:00"), answer("tax", 8, "05 09:00")
	aside.IsReturnDeclined = true
	formerStep := casefile.Child{ID: "step", Name: "step", IsSteps: true, Requested: 2, WasReopened: true}

	for _, tt := range []struct {
		name      string
		children  []casefile.Child
		when, who string
	}{
		{"answers in the order of asking", []casefile.Child{fire, water}, "04 09:00", "water"},
		{"answers in the opposite order", []casefile.Child{water, fire}, "04 09:00", "water"},
		{"an answer that was set aside", []casefile.Child{fire, aside}, "03 09:00", "fire"},
		{"a reopened step of an earlier visit", []casefile.Child{formerStep}, "02 08:00", ""},
	} {
		d := timerDecider(t, timerProcedure, "wait")
		d.c.Children, d.c.Fold.NotBefore = tt.children, d.c.At
		when, last := d.allChildrenEndedAt(&procedure.State{}, &procedure.Transition{Event: "go"})
		if who := cmp.Or(last, &casefile.Child{}).ID; !when.Equal(inMarch(tt.when)) || who != tt.who {
			t.Errorf("%s: due %v after %q, want %s after %q", tt.name, when.In(local), who, tt.when, tt.who)
		}
	}
}
