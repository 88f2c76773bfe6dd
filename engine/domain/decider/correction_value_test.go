package decider

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// correctedPapers is a procedure with an applicant's plan, which it may issue, and the office's own draft and report.
const correctedPapers = `
language: 1
procedure: papers
version: 1
title: Papers
legal: {basis: [Law]}
roles: {desk: Desk}
data: {remark: {type: string, by: office, title: Remark}}
documents: {plan: Plan, draft: Draft, report: Report}
open: {title: File, by: desk, needs: ["plan?"], to: study}
states:
  study:
    owner: desk
    duty: Study
    within: 2 working days
    transitions: {submit: {title: Submit, needs: ["plan?", "draft?"], to: review}}
  review: {owner: desk, duty: Review, within: 2 working days, transitions: {submit: {needs: ["report?"], to: sign}}}
  sign:
    owner: desk
    duty: Sign
    within: 2 working days
    transitions:
      grant: {title: Grant, needs: ["plan?", "remark?"], issues: [result, "plan?"], to: done}
      refuse: {title: Refuse, needs: [reason, "draft?"], issues: refusal, to: refused}
  done: {title: Done, outcome: done}
  refused: {title: Refused, outcome: refused}
`

func TestCorrectionMayAddWhatAPastStepCouldHaveTakenUnlessItIsRequested(t *testing.T) {
	for lacks, want := range map[string]string{"": "[{draft true} {plan true}]", "plan": "[{draft true}]"} {
		c := &casefile.Case{
			StateCounts: casefile.Increment(nil, "study"), EventCounts: casefile.Increment(nil, "submit"),
			Lacks: strings.Fields(lacks),
		}
		if got := fmt.Sprint(omittedNeeds(machine(t, correctedPapers), c)); got != want {
			t.Errorf("with %q requested, a correction may add %s, want %s", lacks, got, want)
		}
	}
}

func TestValueOfAChildIsCorrectedInTheParentOnceTheRollbackIsDeclined(t *testing.T) {
	for _, isDeclined := range []bool{false, true} {
		fire := casefile.Child{Name: "fire", State: "consult", EndState: "agreed", IsReturnDeclined: isDeclined}
		c := &casefile.Case{Children: []casefile.Child{fire}}
		if got := isReturnedByChild(machine(t, "permit"), c, "finding"); got == isDeclined {
			t.Errorf("declined = %v: the finding belongs to the child = %v", isDeclined, got)
		}
	}
}

func TestOfficesDocumentNeedsAHeadUnlessOnlyTheRequesterCouldHaveFiledIt(t *testing.T) {
	for _, tt := range []struct {
		document, actions string
		want              bool
	}{
		{"draft", "duc:submit", false},
		{"draft", "dao:open duc:submit dao:grant", false},
		{"draft", "duc:submit dao:submit", true},
		{"draft", "duc:submit duc:refuse", true},
		{"draft", "duc:open", true},
		{"plan", "dao:open", true},
	} {
		d := env{m: machine(t, correctedPapers), c: &casefile.Case{}}
		for action := range strings.FieldsSeq(tt.actions) {
			person, event, _ := strings.Cut(action, ":")
			d.c.Fold.Actions = append(d.c.Fold.Actions, casefile.Action{Event: event, Person: person})
		}
		if got := d.isProtected(tt.document, &journal.Correction{By: "duc"}); got != tt.want {
			t.Errorf("after %s, duc needs a head to replace the %s = %v, want %v",
				tt.actions, tt.document, got, tt.want)
		}
	}
}

func TestOneCorrectionMayChangeValuesDocumentsAndExtensionsTogether(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 09:10", "lam extend reason=x")
	w.do(t, "2026-03-02 09:20", "dao correction.replace reason=x owner_name=Binh application")
	w.do(t, "2026-03-02 09:30", "dao correction.replace reason=x application add.legal=1_working_day")
}

func TestCorrectionMayNotBringForwardTheDateThatEndsTheApplicantsWait(t *testing.T) {
	text := strings.NewReplacer(
		"data:\n", "data:\n  pay_by: {type: date, title: Pay by}\n",
		"Bill, ", "Bill, needs: [pay_by], ",
		"unpaid: {title: Hết hạn | Lapse, after: expiry", "unpaid: {title: Hết hạn | Lapse, after: until pay_by",
	).Replace(accepted)
	for date, want := range map[string]string{"09": textWaitShrinks.EN, "10": "", "11": ""} {
		w := newWorld(t, text)
		for _, line := range []string{"duc open", "duc accept", "duc bill pay_by=2026-03-10"} {
			w.do(t, "2026-03-02 09:00", line)
		}
		value := procedure.Value{Type: procedure.Date, Text: "2026-03-" + date}
		e := &journal.Entry{Data: []journal.FieldValue{{Name: "pay_by", Value: value}}}
		if got := refusalReason(w.commandDecider("02 10:00", "duc correction.replace").checkWaitStays(e)); got != want {
			t.Errorf("moving the 10th to day %s: the refusal is %q, want %q", date, got, want)
		}
	}
}

func TestTimerSwitchesLimitsOnlyIfTheCorrectionSelectsOneThatItDoesNotHave(t *testing.T) {
	for _, tt := range []struct {
		floors       int64 // above 20, the first limit applies
		has, changes int
	}{{30, 1, 1}, {30, 0, 0}, {4, 0, 0}} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "dao correction.replace")
		d.c.Timer("total").LimitIndex = tt.has
		e := &journal.Entry{Data: correctedValue("floors", procedure.Integer, tt.floors)}
		if err := d.chooseLimitAgain(e, "total"); err != nil || len(e.TimerChanges) != tt.changes {
			t.Errorf("%+v: the changes are %+v, with the error %v", tt, e.TimerChanges, err)
		}
	}
}

func TestCorrectedStepLimitExcludesTheTimeUsedInEarlierVisits(t *testing.T) {
	w := newWorld(t, strings.Replace(accepted, "within: 3 working days",
		"within: [{when: 'has(data.large) && data.large', within: 16 working hours}, 8 working hours]", 1))
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 09:00", "duc accept")
	step := &w.c.StepTimer
	step.Balance = sla.Balance{Since: step.Started, Whole: step.Limit, Allowed: 8 * 60, Used: 2 * 60}
	step.Limit, step.BaseLimit = step.Balance.Left(), step.Balance.Left()

	e := &journal.Entry{Data: correctedValue("large", procedure.Boolean, 1)}
	err := w.commandDecider("02 10:00", "duc correction.replace").chooseLimitAgain(e, sla.StepTimer)
	want := correctedLimit(14*60, calendar.WorkingMinute)
	if got := e.TimerChanges; err != nil || len(got) != 1 || got[0].Limit != want || got[0].BaseLimit != want {
		t.Errorf("the changes are %+v, with the error %v; want a limit and a base of 14 hours", got, err)
	}
}

func TestStepWithAShareFollowsOnlyACorrectedTotal(t *testing.T) {
	longer := sla.Change{Timer: "legal", Kind: sla.Correct, Limit: correctedLimit(6, calendar.WorkingDay)}
	longer.Due = inMarch("19 17:00")
	for _, tt := range []struct {
		name    string
		change  sla.Change
		minutes int64 // the step has 10 hours; 0 means no change
	}{
		{"the total gains a day", longer, 18 * 60},
		{"another timer is corrected", sla.Change{Timer: "other", Kind: sla.Correct}, 0},
		{"only the promised date changes", sla.Change{Timer: "legal", Kind: sla.Promise}, 0},
	} {
		d, e := receiptCase(t), &journal.Entry{TimerChanges: []sla.Change{tt.change}}
		d.c.StepTimer.Limit = correctedLimit(10*60, calendar.WorkingMinute)
		d.c.StepTimer.BaseLimit = d.c.StepTimer.Limit
		err := d.chooseShareAgain(e)
		var got int64
		for _, change := range e.TimerChanges[1:] {
			got = change.Limit.N
		}
		if err != nil || got != tt.minutes {
			t.Errorf("%s: the step gets %d minutes, with the error %v; want %d", tt.name, got, err, tt.minutes)
		}
	}
}

func TestCorrectedLimitNeitherHidesLatenessNorShortensTheApplicantsWait(t *testing.T) {
	// The step is now due on the 10th, and the legal timer on the 16th. All days end at 17:00.
	const step, unchanged = sla.StepTimer, "unchanged"
	day := func(n string) (closing time.Time) {
		if n == "" {
			return closing
		}
		return inMarch(n + " 17:00")
	}
	for _, tt := range []struct{ timer, is, byOldValue, inForce, pausedOn, want string }{
		{step, "expired", "09", "11", "", unchanged},
		{step, "expired", "11", "09", "", unchanged},
		{step, "expired", "11", "11", "", "10"},
		{"legal", "expired", "20", "13", "", "16"},
		{step, "waiting", "11", "09", "", unchanged},
		{step, "waiting", "09", "11", "", unchanged},
		{step, "waiting", "09", "09", "", "10"},
		{"legal", "waiting", "20", "20", "", "16"},
		{step, "waiting", "09", "", "05", ""},
		{step, "running", "12", "", "11", "10"},
	} {
		w := opened(t, "floors=3")
		w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-10")
		d, e := w.commandDecider("12 09:00", "han correction.replace"), &journal.Entry{}
		if tt.is == "waiting" {
			d.c.Wait = procedure.WaitsForApplicant
		}
		timer := d.c.Timer(tt.timer)
		timer.Due, timer.Expired = day(tt.inForce), tt.is == "expired"
		if tt.pausedOn != "" {
			timer.Pauses = []calendar.Pause{{From: day(tt.pausedOn)}}
		}

		err := d.addCorrectedLimit(e, timer, sla.Limit{}, day(tt.byOldValue))
		got := e.TimerChanges
		isChanged := len(got) > 0
		if err != nil || isChanged != (tt.want != unchanged) || (isChanged && !got[0].Due.Equal(day(tt.want))) {
			t.Errorf("%+v: the changes are %+v, with the error %v", tt, got, err)
		}
	}
}

func TestStepSwitchesSharesOnlyIfTheCorrectionItselfSelectsAnother(t *testing.T) {
	for _, tt := range []struct {
		name    string
		classes []string
		has     int   // the first share is for remote places
		minutes int64 // 0 means no change
	}{
		{"the place becomes remote", []string{"remote"}, 1, 28 * 60}, // 56/80 of the 40 hours that the total has
		{"the selection was different before", nil, 0, 0},
	} {
		w := newWorld(t, surveyProcedure)
		w.do(t, "2026-03-02 08:00", "duc open")
		w.c.StepTimer.LimitIndex = tt.has
		e := &journal.Entry{Place: "hill", Classes: tt.classes}
		err := w.commandDecider("02 10:00", "duc correction.replace").chooseShareAgain(e)
		var got int64
		for _, change := range e.TimerChanges {
			got = change.Limit.N
		}
		if err != nil || got != tt.minutes {
			t.Errorf("%s: the step gets %d minutes, with the error %v; want %d", tt.name, got, err, tt.minutes)
		}
	}
}
