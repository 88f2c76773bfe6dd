package decider

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The date of a hearing is corrected from Wednesday to the next Tuesday, and the case is decided on the Friday between.
func TestWhatIfWithoutACorrectionCountsToTheDateThatWasFirstEntered(t *testing.T) {
	w := newWorld(t, `
language: 1
procedure: hearing
version: 1
title: Phiên họp | Hearing
legal: {basis: [A law]}
roles: {desk: Quầy | Desk}
data: {heard_on: {type: date, title: Ngày họp | Date of the hearing}}
timers: {legal: {title: Thời hạn | Time limit, basis: [A law], within: until heard_on}}
open: {title: Nộp | File, by: desk, needs: [heard_on], to: check}
states:
  check: {owner: desk, duty: Xét | Check, within: 9 working days, transitions: {close: {title: Xong | Close, to: done}}}
  done: {title: Xong | Done, outcome: done}
`)
	w.do(t, "2026-03-02 09:00", "duc open heard_on=2026-03-04")
	w.do(t, "2026-03-02 10:00", "duc "+journal.EventCorrect+" heard_on=2026-03-10 reason=mistyped")
	correction := w.do(t, "2026-03-02 11:00", "dao "+journal.EventConfirm).Seq
	w.do(t, "2026-03-06 09:00", "duc close")

	for _, without := range [][]int64{nil, {correction}} {
		runs, err := WhatIf(Assumptions{Without: without}, fixedCalendar{cal: w.cal}, w.c, w.journal, w.c.At)
		if err != nil {
			t.Fatal(err)
		}
		want := WhatIfRun{Timer: "legal", WouldBeLate: without != nil}
		if !slices.Contains(runs, want) {
			t.Errorf("WhatIf() without the entries %v = %+v, want the run %+v", without, runs, want)
		}
	}
}

// A limit of 2 working days starts on Monday 2 March, and is extended by 5. Under the assumed calendar, it is first due
// on Wednesday, and with the extension on the Wednesday after.
func TestWhatIfCountsALateExtensionOnlyIfTheAssumptionsAreNotWhatMadeItLate(t *testing.T) {
	days := func(n int64) sla.Limit { return sla.Limit{Limit: calendar.Limit{N: n, Unit: calendar.WorkingDay}} }
	open, closed := weekdays(t), weekdays(t, "2026-03-03")

	for _, tt := range []struct {
		name      string
		granted   string
		limitThen int64
		actual    *calendar.Calendar
		wasLate   bool
		isRemoved bool // a correction, which the assumptions ignore, has removed the extension
		counts    bool
	}{
		{name: "granted at the due time", granted: "04 17:00", limitThen: 2, actual: closed, counts: true},
		{name: "in time for the old limit", granted: "05 17:00", limitThen: 3, actual: open, wasLate: true, counts: true},
		{name: "late under the assumed calendar only", granted: "05 09:00", limitThen: 2, actual: closed},
		{name: "in time until a closure was withdrawn", granted: "05 09:00", limitThen: 2, actual: open, counts: true},
		{name: "really late", granted: "05 09:00", limitThen: 2, actual: open, wasLate: true},
		{name: "late, and since removed", granted: "05 09:00", limitThen: 2, actual: open, isRemoved: true},
	} {
		run := recordedRun{
			timer:      sla.Timer{Started: inMarch("02 09:00")},
			extensions: []extension{{seq: 2, at: inMarch(tt.granted), added: days(5).Limit, recorded: days(tt.limitThen)}},
		}
		run.WasLate, run.actual = tt.wasLate, new(run)
		if tt.isRemoved {
			run.actual.extensions = nil
		}
		counter := whatIfCounter{actualCalendar: tt.actual}
		counter.cal = open

		want := inMarch("04 17:00")
		if tt.counts {
			want = inMarch("11 17:00")
		}
		if got, err := counter.dueWithExtensions(&run, days(2)); err != nil || !got.Equal(want) {
			t.Errorf("%s: due %v with the error %v, want %v", tt.name, got.In(local), err, want.In(local))
		}
	}
}

// whatIfOf returns a counter for the case of timerDecider. It has a run for the step and one for the timer "legal".
func whatIfOf(t *testing.T, assumed *procedure.Machine) *whatIfCounter {
	t.Helper()
	d := timerDecider(t, timerProcedure, "work")
	w := &whatIfCounter{Assumptions: Assumptions{Machine: assumed}, actualCalendar: d.cal}
	w.env = env{m: assumed, cal: d.cal, c: d.c}
	for _, timer := range []sla.Timer{d.c.StepTimer, d.c.Timers[0]} {
		run := &recordedRun{WhatIfRun: WhatIfRun{Timer: timer.Name}, seq: 1, timer: timer, recorded: timer.Limit}
		w.runs = append(w.runs, run)
	}
	w.runs[0].State = "work"
	return w
}

// Without the correction, the case is due on 4 March, so the extension on the 6th comes too late.
func TestWhatIfWithoutACorrectionRejectsAnExtensionThatOnlyTheCorrectionMadeTimely(t *testing.T) {
	const limits = "within: [{when: data.large, within: 9 working days}, 2 working days]}"
	edits := strings.NewReplacer("within: 10 working days}", limits, "owner: expert", "owner: desk")
	w := newWorld(t, edits.Replace(timerProcedure))
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc "+journal.EventCorrect+" large=true reason=mistyped")
	correction := w.do(t, "2026-03-02 11:00", "dao "+journal.EventConfirm).Seq
	w.do(t, "2026-03-06 09:00", "duc extend")
	w.do(t, "2026-03-09 09:00", "duc drop")

	runs, err := WhatIf(Assumptions{Without: []int64{correction}}, fixedCalendar{cal: w.cal}, w.c, w.journal, w.c.At)
	if want := (WhatIfRun{Timer: "legal", WouldBeLate: true}); err != nil || !slices.Contains(runs, want) {
		t.Errorf("WhatIf() = %+v, %v; want the run %+v", runs, err, want)
	}
}

func TestWhatIfDatesARunByItsOwnFirstMissOrElseByItsEnd(t *testing.T) {
	timer := timerSince("legal", "5 working days", "09 08:00", "16 17:00")
	timer.Run, timer.Past = 2, []sla.PastLimit{{Run: 1, Due: inMarch("04 17:00"), Stopped: inMarch("09 08:00")}}
	now := inMarch("10 09:00")
	for number, want := range map[int]time.Time{1: inMarch("04 17:00"), 2: now.Add(-calendar.Tick)} {
		run := recordedRun{timer: sla.Timer{Run: number}}
		if got := run.firstDueOrEnd(&timer, now); !got.Equal(want) {
			t.Errorf("run %d is dated %v, want %v", number, got.In(local), want.In(local))
		}
	}
}

func TestWhatIfCollectsTheSuspensionsAndTheTransitionsThatStayInAStep(t *testing.T) {
	w := newSurvey(t, survey)
	check := func(undoneFrom int64, stays []string, suspensions ...string) {
		t.Helper()
		counter := whatIfCounter{}
		counter.c = new(casefile.Case)
		if err := counter.readJournal(w.journal); err != nil {
			t.Fatal(err)
		}
		counter.drop(func(seq int64) bool { return seq >= undoneFrom })

		var got []string
		for _, run := range counter.runs {
			for _, e := range run.stays {
				got = append(got, e.Event)
			}
		}
		if !slices.Equal(got, stays) || !slices.Equal(counter.suspensions, timerPauses(suspensions...)) {
			t.Errorf("transitions %q and suspensions %v, want %q and %q", got, counter.suspensions, stays, suspensions)
		}
	}

	w.do(t, "2026-03-02 09:00", "hoa extend")
	hold := w.do(t, "2026-03-03 09:00", "hoa hold").Seq
	w.do(t, "2026-03-04 09:00", "hoa note reason=x")
	check(w.c.Seq+1, []string{"extend", "hold"}, "03 09:00")
	w.do(t, "2026-03-05 09:00", "hoa "+journal.EventResume)
	check(hold, []string{"extend"}, "03 09:00", "05 09:00")
}

func TestWhatIfIgnoresACorrectionAndItsEchoInAMigrationWithoutEditingTheJournal(t *testing.T) {
	changes := []sla.Change{{Timer: "legal"}, {Timer: "stopped"}, {Timer: "expired"}, {Timer: "new"}}
	correction := journal.Entry{Seq: 6, Data: timerDate("heard_on", "09"), Place: "remote", TimerChanges: changes}
	migration := journal.Entry{Seq: 7, Kind: journal.Migrated, TimerChanges: changes}
	reduced := journal.Entry{Seq: 7, Kind: journal.Migrated, TimerChanges: []sla.Change{changes[0], changes[3]}}

	for _, tt := range []struct {
		name        string
		without     []int64
		entry, want journal.Entry
	}{
		{"the ignored correction", []int64{6}, correction, journal.Entry{Seq: 6}},
		{"a later migration", []int64{6}, migration, reduced},
		{"a migration when nothing is ignored", nil, migration, migration},
	} {
		w, e := whatIfOf(t, nil), tt.entry
		e.TimerChanges = slices.Clone(e.TimerChanges) // so that an edit in place does not also change tt.entry
		w.Without = tt.without
		expired := sla.Timer{Name: "expired", Active: true, Expired: true}
		w.c.Timers = append(w.c.Timers, sla.Timer{Name: "stopped"}, expired)
		if got := w.withoutIgnoredEffects(&e); !reflect.DeepEqual(*got, tt.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, *got, tt.want)
		}
		if !reflect.DeepEqual(e, tt.entry) {
			t.Errorf("%s: the entry in the journal was modified", tt.name)
		}
	}
}

func TestWhatIfTakesTheCalendarOfACorrectedReceiptOnlyForARunThatItRecounted(t *testing.T) {
	for _, tt := range []struct {
		name, stated, due string
		run               int
		want              string
	}{
		{"the due date moved", "04 09:00", "17 17:00", 1, "new"},
		{"closures made up for an earlier receipt", "02 09:00", "16 17:00", 1, "new"},
		{"a later receipt left the date alone", "04 09:00", "16 17:00", 1, ""},
		{"a second run does not count from the receipt", "02 09:00", "16 17:00", 2, ""},
	} {
		w := whatIfOf(t, nil)
		w.c.Timers[0].Run, w.runs[1].timer.Run = tt.run, tt.run
		gap := journal.Gap{From: inMarch(tt.stated), To: inMarch("03 09:00")}
		change := sla.Change{Timer: "legal", Kind: sla.Backdate, OldDue: inMarch("16 17:00"), Due: inMarch(tt.due)}
		w.noteChange(&journal.Entry{Kind: journal.ReceivedEarlier, Calendar: "new", Gap: gap}, &change)
		if got := w.runs[1].calendar; got != tt.want {
			t.Errorf("%s: the run has the calendar %q, want %q", tt.name, got, tt.want)
		}
	}
}

// Each run has had one extension, and one limit that a migration replaced.
func TestWhatIfFollowsTheChangesOfARunsLimit(t *testing.T) {
	const step, old, current = sla.StepTimer, journal.Edition7, journal.Edition8
	const two, five, seven, ten = "2 working days", "5 working days", "7 working days", "10 working days"
	assumed := machine(t, timerProcedure)
	for _, tt := range []struct {
		name, timer          string
		kind                 sla.Kind
		rules                int
		assumed              *procedure.Machine
		base, want           string
		extensions, replaced int
	}{
		{"a step follows the total", step, sla.Resume, current, nil, seven, seven, 0, 1},
		{"a step keeps its limit under edition 7", step, sla.Resume, old, nil, seven, two, 1, 1},
		{"a step keeps its limit under another version", step, sla.Resume, current, assumed, seven, two, 1, 1},
		{"a resumed case timer keeps its limit", "legal", sla.Resume, current, nil, seven, ten, 1, 1},
		{"a correction keeps extensions", "legal", sla.Correct, current, nil, five, five, 1, 0},
		{"a correction drops extensions that it includes", "legal", sla.Correct, current, nil, seven, seven, 0, 0},
		{"another version keeps included extensions", "legal", sla.Correct, current, assumed, seven, seven, 1, 0},
		{"a migration", "legal", sla.Migrate, current, nil, five, five, 1, 2},
		{"an extension before the step began", step, sla.CorrectExtension, current, nil, "", seven, 1, 1},
	} {
		w := whatIfOf(t, tt.assumed)
		run := w.run(w.c.Timer(tt.timer))
		run.extensions, run.replaced = []extension{{seq: 2}}, make([]replacedLimit, 1)
		change := sla.Change{Timer: tt.timer, Kind: tt.kind, Limit: timerLimit(seven), BaseLimit: timerLimit(tt.base)}
		w.noteChange(&journal.Entry{Rules: tt.rules}, &change)

		extensions, replaced := len(run.extensions), len(run.replaced)
		if run.recorded != timerLimit(tt.want) || extensions != tt.extensions || replaced != tt.replaced {
			t.Errorf("%s: %v with %d extensions and %d former limits, want %s with %d and %d", tt.name,
				run.recorded, extensions, replaced, tt.want, tt.extensions, tt.replaced)
		}
	}
}

func TestWhatIfChoosesTheLimitOfASimulatedTimerFromTheDataOfTheStartingEntry(t *testing.T) {
	w := whatIfOf(t, nil)
	w.Timers = []*procedure.Timer{machine(t, "timed").Timer("reply")}
	remote := journal.FieldValue{Name: "remote", Value: procedure.Value{Type: procedure.Boolean, Int: 1}}
	w.noteStart(&journal.Entry{Data: []journal.FieldValue{remote}}, &sla.Change{Timer: sla.StepTimer, Run: 2}, nil)
	if got := w.runs[2].timerLimits; !slices.Equal(got, []sla.Limit{timerLimit("6 working days")}) {
		t.Errorf("the timer would get %v, want the 6 working days of a remote case", got)
	}
}

func TestWhatIfSeparatesTheInheritedExtensionsOfATimerFromItsLimit(t *testing.T) {
	days := func(n int64) sla.Limit { return sla.Limit{Limit: calendar.Limit{N: n, Unit: calendar.WorkingDay}} }
	inherited := timerSince("legal", "15 working days", "02 08:00", "23 17:00")
	inherited.Past = []sla.PastLimit{
		{Run: 1, Limit: days(10), Added: days(3).Limit, ExtendedBy: "extend", Stopped: inMarch("03 09:00")},
		{Run: 1, Limit: days(13), Added: days(2).Limit, ExtendedBy: "extend", Stopped: inMarch("04 09:00")},
	}
	e := &journal.Entry{Seq: 1, Opening: &journal.Opening{}}
	e.Opening.Predecessor.Timers = []sla.Timer{inherited}
	var w whatIfCounter
	w.inherit(e, &sla.Change{Timer: "legal"})

	want := []extension{
		{seq: 1, at: inMarch("03 09:00"), added: days(3).Limit, recorded: days(10)},
		{seq: 1, at: inMarch("04 09:00"), added: days(2).Limit, recorded: days(10)},
	}
	if run := w.runs[0]; run.recorded != days(10) || !slices.Equal(run.extensions, want) {
		t.Errorf("the run has %v and %+v, want 10 working days and %+v", run.recorded, run.extensions, want)
	}
}

func TestWhatIfDoesNotGuessALimitThatTheAssumedVersionCannotGive(t *testing.T) {
	for _, tt := range []struct {
		name, procedure, timer, state, recorded string
		isUnknown                               bool
	}{
		{"the date that the case had", "permit", sla.StepTimer, "inspect", "until inspect_on", false},
		{"a date that the case did not use", "permit", sla.StepTimer, "inspect", "2 days", true},
		{"a state that now ends the case", "permit", sla.StepTimer, "granted", "2 days", true},
		{"a condition on a field that the case lacks", "timed", "reply", "", "2 days", true},
	} {
		run := recordedRun{WhatIfRun: WhatIfRun{Timer: tt.timer, State: tt.state}}
		whatIfOf(t, machine(t, tt.procedure)).choose(&run, &journal.Entry{}, timerLimit(tt.recorded))
		if run.isUnknown != tt.isUnknown {
			t.Errorf("%s: the limit is unknown: %t, want %t", tt.name, run.isUnknown, tt.isUnknown)
		}
	}
}

// The case arrives on 2 March, and is accepted for work on the 3rd. It is amended on the 4th, and passed on for a
// decision on the 5th. Its recorded timer started at the arrival, and has one extension.
func TestWhatIfStartsAndRestartsASimulatedTimerAsItsDeclarationSays(t *testing.T) {
	type names = []string
	amend := names{"amend"}
	for _, tt := range []struct {
		name       string
		timer      procedure.Timer
		isTransfer bool
		want       string // for each run, the days of its start and its end, and a plus for each extension
	}{
		{"at a state", procedure.Timer{Starts: names{"work"}}, false, "03-06"},
		{"at the acceptance of a transfer", procedure.Timer{Starts: names{"work"}}, true, "02-06+"},
		{"at a later transition of a transfer", procedure.Timer{StartTransitions: amend}, true, "04-06"},
		{"again at a new step", procedure.Timer{Starts: names{"work"}, Restarts: names{"pass"}}, false, "03-05 05-06"},
		{"again within a step", procedure.Timer{Starts: names{"work"}, Restarts: amend}, false, "03-04 04-06"},
		{"once for one transition", procedure.Timer{StartTransitions: amend, Restarts: amend}, false, "04-06"},
	} {
		visit := func(seq int64, state, event, from, to string) *recordedRun {
			return &recordedRun{
				WhatIfRun: WhatIfRun{Timer: sla.StepTimer, State: state}, seq: seq, event: event,
				timer: sla.Timer{Started: inMarch(from)}, end: inMarch(to), timerLimits: make([]sla.Limit, 1),
			}
		}
		work := visit(2, "work", "accept", "03 09:00", "05 09:00")
		work.acceptsTransfer = tt.isTransfer
		work.stays = []*journal.Entry{{Seq: 3, Event: "amend", At: inMarch("04 09:00")}}
		legal := &recordedRun{WhatIfRun: WhatIfRun{Timer: "legal"}, seq: 1, extensions: make([]extension, 1)}
		w := whatIfCounter{runs: []*recordedRun{legal, work, visit(4, "decide", "pass", "05 09:00", "06 09:00")}}
		w.c, w.Timers = &casefile.Case{Arrived: inMarch("02 09:00")}, []*procedure.Timer{&tt.timer}
		w.runOverVisits(0)

		var runs []string
		for _, run := range w.runs[3:] {
			days := run.timer.Started.In(local).Format("02") + "-" + run.end.In(local).Format("02")
			runs = append(runs, days+strings.Repeat("+", len(run.extensions)))
		}
		if got := strings.Join(runs, " "); got != tt.want {
			t.Errorf("%s: the runs are %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWhatIfPausesASimulatedTimerInAWorkingStepOnlyWhileTheCaseIsSuspended(t *testing.T) {
	for _, tt := range []struct {
		name                    string
		pause, suspension, want []string
	}{
		{"a suspension that goes on", []string{"03 09:00"}, []string{"04 09:00"}, []string{"04 09:00"}},
		{"a wait for an opinion after it", []string{"04 09:00", "05 09:00"}, []string{"03 09:00", "04 09:00"}, nil},
	} {
		w := whatIfCounter{suspensions: timerPauses(tt.suspension...)}
		got := w.pausesDuring(&recordedRun{timer: sla.Timer{Pauses: timerPauses(tt.pause...)}}, &procedure.Timer{})
		if !slices.Equal(got, timerPauses(tt.want...)) {
			t.Errorf("%s: the pauses are %v, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWhatIfTakesOnlyTheTransitionWithAReceiptForTheAcceptanceOfATransfer(t *testing.T) {
	for line, want := range map[string]bool{"duc accept": true, "duc ask reason=x lacks=plan": false} {
		w := newWorld(t, accepted)
		opening := w.do(t, "2026-03-02 09:00", "duc open")
		opening.Actor, opening.Opening.Predecessor = journal.Engine, timerTransfer
		w.do(t, "2026-03-03 09:00", line)

		var counter whatIfCounter
		counter.c = new(casefile.Case)
		if err := counter.readJournal(w.journal); err != nil {
			t.Fatal(err)
		}
		if got := counter.run(&w.c.StepTimer).acceptsTransfer; got != want {
			t.Errorf("%q accepts the transfer: %t, want %t", line, got, want)
		}
	}
}
