package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestDraftOfATimerThatNeverStartedHasOnlyItsName(t *testing.T) {
	got := timerDecider(t, timerProcedure, "work").draftTimer(&journal.Entry{}, "reply")
	if got.Name != "reply" || got.Active || got.Run != 0 {
		t.Errorf("the draft is %+v, want an idle timer named reply", got)
	}
}

func TestEdition7TakesTheResultDateFromTheLastDueOfTheTimersThatStartedFirst(t *testing.T) {
	legal := timerSince("legal", "", "02 08:00", "16 17:00")
	for name, other := range map[string]sla.Timer{
		"due earlier":      timerSince("other", "", "02 08:00", "09 17:00"),
		"due at that time": timerSince("other", "", "02 08:00", "16 17:00"),
		"started later":    timerSince("other", "", "03 08:00", "23 17:00"),
		"stopped":          {Name: "other", FirstStarted: legal.FirstStarted, Due: inMarch("23 17:00")},
	} {
		d := env{edition: journal.Edition7, c: &casefile.Case{Timers: []sla.Timer{legal, other}}}
		if got := d.resultTimer().Name; got != "legal" {
			t.Errorf("a second timer that is %s gives the result date", name)
		}
	}

	request := env{edition: journal.Edition7, c: &casefile.Case{Parent: journal.CaseRef{Case: "parent"}}}
	if got := request.resultTimer(); got != &request.c.StepTimer {
		t.Errorf("the result timer of a request is %+v, want its step timer", got)
	}
}

// timerTransfer is the predecessor of a case that came from another district.
var timerTransfer = journal.Predecessor{Outcome: procedure.Transferred, EarlierCases: make([]journal.EarlierCase, 1)}

func TestSuccessorCountsDeadlinesFromItsArrivalButNotPeriods(t *testing.T) {
	const period = "  comment: {title: Comment, basis: [A law], within: 7 days, starts: [work], deadline: false}\nopen:"
	d := timerDecider(t, strings.Replace(accepted, "open:", period, 1), "")
	d.c = &casefile.Case{}
	e := &journal.Entry{At: inMarch("02 08:00"), Actor: journal.Engine, Opening: &journal.Opening{}}
	e.Opening.Predecessor = timerTransfer

	if err := d.updateDeclaredTimers(e, d.m.State("arrived")); err != nil || !e.Starts("legal") || e.Starts("comment") {
		t.Errorf("the opening has the changes %+v and error %v, want only legal to start", e.TimerChanges, err)
	}
}

func TestTransitionThatStaysStartsAnIdleTimerAndRestartsARunningOne(t *testing.T) {
	bring, asked := []string{"bring"}, []string{"asked"}
	for _, tt := range []struct {
		name                 string
		timer                procedure.Timer
		isActive, isSupplied bool
		starts               bool
	}{
		{"a start of an idle timer", procedure.Timer{StartTransitions: bring}, false, false, true},
		{"a start of a running timer", procedure.Timer{StartTransitions: bring}, true, false, false},
		{"a restart of an idle timer", procedure.Timer{Restarts: bring}, false, false, false},
		{"a restart of a running timer", procedure.Timer{Restarts: bring}, true, false, true},
		{"a restart after the last document", procedure.Timer{Restarts: bring}, true, true, true},
		{"a wait that stops the timer", procedure.Timer{StartTransitions: bring, Stops: asked}, false, false, false},
		{"a stopping wait that is over", procedure.Timer{StartTransitions: bring, Stops: asked}, false, true, true},
	} {
		d := timerDecider(t, accepted, "asked")
		tt.timer.Name, tt.timer.Within = "legal", timerBudget("until heard_on")
		d.m.Timers, d.c.Timers[0].Active, d.c.Supplied = []*procedure.Timer{&tt.timer}, tt.isActive, tt.isSupplied
		e := &journal.Entry{At: inMarch("03 09:00"), Event: "bring", Data: timerDate("heard_on", "20")}

		if err := d.startTimersOfTransition(e); err != nil || e.Starts("legal") != tt.starts {
			t.Errorf("%s: changes %+v and error %v, want a start: %t", tt.name, e.TimerChanges, err, tt.starts)
		} else if tt.starts && !e.TimerChanges[0].Due.Equal(inMarch("20 17:00")) {
			t.Errorf("%s: due %v, want the date that the transition sets", tt.name, e.TimerChanges[0].Due.In(local))
		}
	}
}

// A timer of 2 working hours starts on Monday at 8:00.
func TestResumptionSetsTheDueDateAndClearsAnExpiryOnlyIfTimeIsLeft(t *testing.T) {
	for _, tt := range []struct {
		name, paused, visit, now string
		wasExpired               bool
		kept, due                string
		isAhead                  bool
	}{
		{"a visit during the pause", "02 09:00", "02 10:00", "03 09:00", false, "02 10:00", "02 11:00", false},
		{"a visit before the pause", "02 09:00", "02 08:30", "03 09:00", false, "02 09:00", "02 10:00", false},
		{"extended during the pause", "02 09:00", "", "03 09:00", true, "", "03 10:00", true},
		{"resumed at the due time", "02 10:00", "", "02 10:00", true, "", "02 10:00", false},
	} {
		timer := timerSince("legal", "2 working hours", "02 08:00", "", tt.paused)
		timer.Expired = tt.wasExpired
		e := &journal.Entry{Kind: journal.Moved, At: inMarch(tt.now), Gap: journal.Gap{From: timerTime(tt.visit)}}
		if err := timerDecider(t, timerProcedure, "work").resumeTimer(e, &timer); err != nil {
			t.Fatal(err)
		}

		want := sla.Change{
			Timer: "legal", Kind: sla.Resume, KeptStart: timerTime(tt.kept), Due: inMarch(tt.due), DueAhead: tt.isAhead,
		}
		if !slices.Equal(e.TimerChanges, []sla.Change{want}) || timer.Expired != (tt.wasExpired && !tt.isAhead) {
			t.Errorf("%s: expired: %t\ngot  %+v\nwant %+v", tt.name, timer.Expired, e.TimerChanges, want)
		}
	}
}

func TestNewDateMovesOnlyARunningTimerThatEndsOnIt(t *testing.T) {
	moved := func(due string, isAhead bool) []sla.Change {
		old := inMarch("16 17:00")
		return []sla.Change{{Timer: "legal", Kind: sla.Move, OldDue: old, Due: inMarch(due), DueAhead: isAhead}}
	}
	for _, tt := range []struct {
		name, day, suspension string
		isActive              bool
		want                  []sla.Change
	}{
		{"a date in the future", "20", "", true, moved("20 17:00", true)},
		{"a date in the past", "03", "", true, moved("05 09:00", false)},
		{"a stopped timer", "20", "", false, nil},
		{"a suspended case", "20", "hold", true, nil},
	} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Timers[0].Limit, d.c.Timers[0].Active = timerLimit("until heard_on"), tt.isActive
		d.c.Suspension.Event = tt.suspension
		e := &journal.Entry{At: inMarch("05 09:00"), Data: timerDate("heard_on", tt.day)}
		if err := d.moveUntilDates(e); err != nil || !slices.Equal(e.TimerChanges, tt.want) {
			t.Errorf("%s: error %v\ngot  %+v\nwant %+v", tt.name, err, e.TimerChanges, tt.want)
		}
	}
}

func TestResumptionAfterTheLastDocumentRunsTheCaseTimerButNotTheWait(t *testing.T) {
	w := newWorld(t, strings.NewReplacer(
		"stops: [asked, collect], paused_in: [pay]", "stops: [collect], paused_in: [asked, pay]",
		"      bring:", "      hold: {title: Hold, suspends: 10 days}\n      bring:",
	).Replace(accepted))
	for _, line := range []string{"open", "accept", "ask reason=x lacks=plan", "bring plan", "hold"} {
		w.do(t, "2026-03-02 09:00", "duc "+line)
	}
	w.do(t, "2026-03-03 09:00", "duc "+journal.EventResume)

	if legal, wait := w.c.Timer("legal").Paused(), w.c.StepTimer.Paused(); legal || !wait {
		t.Errorf("paused: the case timer %t and the wait %t, want only the wait", legal, wait)
	}
}

func TestStepStaysPausedAfterASuspensionWhileItsHolderAwaitsAnOpinion(t *testing.T) {
	for _, tt := range []struct {
		name, state string
		rules       int
		want        bool
	}{
		{"an officer's step", "work", journal.Edition8, true},
		{"under edition 7", "work", journal.Edition7, false},
		{"a wait, which has no turns", "wait", journal.Edition8, false},
	} {
		d := timerDecider(t, timerProcedure, tt.state)
		d.c.Children = []casefile.Child{{ID: "fire", Unit: "fire", IsBinding: true, Requested: 4}}
		if got := d.staysPausedIn(&journal.Entry{Rules: tt.rules}, tt.state, sla.StepTimer); got != tt.want {
			t.Errorf("%s: stays paused: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestStateAfterAWaitIsTheOneThatTheCaseDataChooses(t *testing.T) {
	const choice = "desk], choose: [{when: has(data.large), to: work}, {to: approve}]}"
	d := timerDecider(t, strings.Replace(accepted, "desk], to: work}", choice, 1), "asked")
	if got := d.stateAfterWait(&journal.Entry{At: d.c.At}).Name; got != "approve" {
		t.Errorf("the state after the wait is %q, want approve", got)
	}
}
