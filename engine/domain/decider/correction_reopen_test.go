package decider

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

const shed = `
language: 1
procedure: shed
version: 1
title: Nhà kho | Shed
legal: {basis: [Thử | Test]}
roles: {desk: Một cửa | Desk}
data: {large: {type: boolean, title: Lớn | Large}}
documents: {plan: Bản vẽ | Plan}
open: {title: Nộp | File, by: desk, needs: [large], to: check}
everywhere: {withdraw: {title: Rút | Withdraw, by: desk, to: withdrawn}}
states:
  check:
    owner: desk
    duty: Xem | Examine
    within: 3 working days
    transitions:
      ask: {title: Hỏi | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: asked}
      pass: {title: Trình | Pass, choose: [{when: data.large, to: inspect}, {to: sign}]}
  asked:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 2 working days
    transitions:
      bring: {title: Nộp thêm | Bring, by: [applicant, desk], needs: [plan]}
      supplied: {title: Đủ | Supplied, after: supplied, to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  inspect:
    owner: desk
    duty: Kiểm tra | Inspect
    within: 2 working days
    transitions:
      inspected: {title: Đã kiểm tra | Inspected, to: sign}
      remind: {title: Nhắc | Remind, after: 1 working day, issues: notice}
      skip: {title: Bỏ qua | Skip, after: expiry, to: sign}
  sign:
    owner: desk
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
      drop: {title: Bỏ | Drop, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
`

// sendConfirmed sends a correction, and has the desk's head confirm it if it is not refused.
func (w *world) sendConfirmed(t *testing.T, when string, cmd *Command) error {
	t.Helper()
	if err := w.send(t, cmd, inMarch(when)); err != nil || w.c.Pending == nil {
		return err
	}
	return w.send(t, w.cmd("dao "+journal.EventConfirm), inMarch(when))
}

func TestLapsedCaseCannotBeReopenedIfTheSameLimitWouldEndItAgain(t *testing.T) {
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc pass")
	w.sweep(t, "2026-03-05 09:00")

	err := w.sendConfirmed(t, "05 10:00", w.cmd("duc "+journal.EventReopen+" reason=x"))
	if !isRefusal(err) || asRefusal(err).Reason.EN != textWouldEndAgain(w.m.State("sign").Transition("drop").Title).EN {
		t.Errorf("reopening gave %v, want a refusal which says that the case would end again", err)
	}
}

func TestLapsedCaseThatIsReopenedWithTheDocumentsMovesOnByItself(t *testing.T) {
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc ask reason=x lacks=plan")
	w.sweep(t, "2026-03-05 09:00")

	reopen := w.cmd("duc " + journal.EventReopen + " reason=x plan")
	reopen.Stated = inMarch("04 09:00")
	if err := w.sendConfirmed(t, "05 10:00", reopen); err != nil || w.c.State != "check" {
		t.Errorf("reopening gave the error %v and the state %q, want no error and the state check", err, w.c.State)
	}
}

func TestCorrectionThatShowsAWrongTurnIsAcceptedOnceCaseHasEndedAndBlocksResultAfterReopening(t *testing.T) {
	const correct = "duc " + journal.EventCorrect + " reason=x large=true"
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc pass")
	w.refused(t, "2026-03-02 10:30", correct, casefile.CodeGuard)

	w.do(t, "2026-03-02 11:00", "duc withdraw")
	for _, line := range []string{correct, "duc " + journal.EventReopen + " reason=x"} {
		if err := w.sendConfirmed(t, "03 09:00", w.cmd(line)); err != nil {
			t.Fatalf("%q in the withdrawn case gave %v, want it to be accepted", line, err)
		}
	}
	w.refused(t, "2026-03-03 10:00", "duc sign", casefile.CodeGuard)
}

func TestTimeoutWaitsAWorkingDayAfterReopeningOnlyIfItWouldEndTheCaseOrTheCaseIsARequest(t *testing.T) {
	m := machine(t, shed)
	remind, skip := m.State("inspect").Transition("remind"), m.State("inspect").Transition("skip")
	drop := m.State("sign").Transition("drop")
	monday, graceEnds := inMarch("09 10:00"), at("2026-03-10 17:00:00.000001")
	earlier, later, muchLater := inMarch("06 17:00"), inMarch("09 17:00"), inMarch("11 17:00")
	reopened, request := casefile.FoldState{Reopened: monday}, casefile.FoldState{RequestReopened: monday}

	for _, tt := range []struct {
		name          string
		fold          casefile.FoldState
		trans         *procedure.Transition
		timeout, want time.Time
	}{
		{"the case was never reopened", casefile.FoldState{}, drop, earlier, earlier},
		{"there is no timeout", reopened, drop, time.Time{}, time.Time{}},
		{"a missed timeout stays in the step", reopened, remind, earlier, monday},
		{"a missed timeout leads to another step", reopened, skip, earlier, monday},
		{"a missed timeout ends the case", reopened, drop, earlier, graceEnds},
		{"a timeout at the reopening ends the case", reopened, drop, monday, graceEnds},
		{"a later timeout ends the case", reopened, drop, later, later},
		{"a request would time out on the day of its reopening", request, drop, later, graceEnds},
		{"a request has days left", request, drop, muchLater, muchLater},
	} {
		d := env{m: m, cal: weekdays(t), c: &casefile.Case{Fold: tt.fold}}
		if got := d.afterReopening(tt.trans, tt.timeout); !got.Equal(tt.want) {
			t.Errorf("%s: the transition is made at %v, want %v", tt.name, got.In(local), tt.want.In(local))
		}
	}
}

func TestPeriodForReopeningGainsNewDaysOffAndSinceEdition8LastsUntilTheDueDate(t *testing.T) {
	c := &casefile.Case{Timers: []sla.Timer{{Name: "legal", Due: inMarch("30 17:00")}}}
	c.Fold.Ending.Seq, c.StepTimer.Stopped = 2, inMarch("02 10:00")
	for edition, want := range map[int]string{journal.Edition7: "17 17:00", journal.Edition8: "30 17:00"} {
		d := env{edition: edition, c: c, cal: weekdays(t), calendars: fixedCalendar{weekdays(t, "2026-03-03")}}
		if got := d.lastTimeToReopen(inMarch("04 09:00")); !got.Equal(inMarch(want)) {
			t.Errorf("edition %d: the period ends at %v, want %s", edition, got.In(local), want)
		}
	}
}

// reopenableWait returns a case that was withdrawn on 4 March at 10:00, just as it began to wait for drawings.
func reopenableWait(t *testing.T) *world {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-03-04 10:00", "dao withdraw")
	return w
}

func TestReopeningTakesDocumentsOnlyIfTheCaseEndedWhileWaitingForThem(t *testing.T) {
	suspended := reopenableWait(t)
	suspended.c.BeforeEnding().Suspension.Event = "suspend"
	for _, tt := range []struct {
		name string
		w    *world
		want int
	}{{"waiting", reopenableWait(t), 1}, {"suspended", suspended, 0}, {"not ended", opened(t, "floors=3"), 0}} {
		const now = "04 10:00:00.000001"
		d := tt.w.commandDecider(now, "dao "+journal.EventReopen)
		needs, fields := reopenNeeds(d.m, d.c), d.reopenFields(inMarch(now))
		if len(needs) != tt.want || len(fields) != tt.want {
			t.Errorf("%s: the documents are %v and the times %+v, want %d of each", tt.name, needs, fields, tt.want)
		}
	}
}

func TestDocumentsOfAReopeningNeedATimeWithinTheWait(t *testing.T) {
	d := reopenableWait(t).commandDecider("05 09:00", "dao "+journal.EventReopen+" drawings")
	now := inMarch("05 09:00")
	for stated, isValid := range map[time.Time]bool{{}: false, now: true, now.Add(calendar.Tick): false} {
		e := &journal.Entry{At: now, Documents: d.cmd.Documents, Correction: &journal.Correction{Stated: stated}}
		if err := d.checkSupply(e, d.c.BeforeEnding()); (err == nil) != isValid {
			t.Errorf("documents brought at %v gave %v, want valid = %v", stated, err, isValid)
		}
	}
}

func TestWaitWithoutADeadlineLastsUntilNow(t *testing.T) {
	d := reopenableWait(t).commandDecider("05 09:00", "dao "+journal.EventReopen)
	d.calendars = fixedCalendar{d.cal}
	waiting, now := d.c.BeforeEnding(), at("2026-06-01 09:00")
	waiting.StepTimer.Due = time.Time{}
	if _, until := d.supplyBounds(waiting, now); !until.Equal(now) {
		t.Errorf("the wait lasts until %v, want now", until.In(local))
	}
}

func TestSupplementToALapsedCaseIsReferredToReopeningOnlyIfThatCanRecordIt(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.sweep(t, "2026-04-06 09:00")
	deadline, now := w.c.BeforeEnding().StepTimer.Due, at("2026-04-06 10:00")
	last := w.c.ReopenUntil(w.cal, w.cal)

	for _, tt := range []struct {
		name string
		c    *casefile.Case
		cmd  Command
		now  time.Time
		want bool
	}{
		{"brought at the deadline", w.c, Command{Event: "supplied", Stated: deadline}, now, true},
		{"brought late", w.c, Command{Event: "supplied", Stated: deadline.Add(calendar.Tick)}, now, false},
		{"the last instant for reopening", w.c, Command{Event: "supplied"}, last, true},
		{"too late to reopen", w.c, Command{Event: "supplied"}, last.Add(calendar.Tick), false},
		{"another event", w.c, Command{Event: "withdraw"}, now, false},
		{"reopening is disabled", w.c, Command{Event: "supplied", Disabled: []string{journal.EventReopen}}, now, false},
		{"the case was withdrawn", reopenableWait(t).c, Command{Event: "supplied"}, inMarch("05 09:00"), false},
	} {
		d := env{m: w.m, cal: w.cal, c: tt.c, cmd: &tt.cmd}
		if got := d.isSupplementAfterLapse(tt.now); got != tt.want {
			t.Errorf("%s: referred to reopening = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestOfficerWhoEndedACaseMayReopenItOnlyWhileServing(t *testing.T) {
	d := reopenableWait(t).commandDecider("05 09:00", "dao "+journal.EventReopen)
	for officer, want := range map[string]bool{"sinh": true, "gone": false} {
		d.c.Fold.Ending.Actor = officer
		if got := d.mayReopen(officer); got != want {
			t.Errorf("%s may reopen = %v, want %v", officer, got, want)
		}
	}
}

func TestReopenedCaseOfAnOfficerOnLeaveGoesToTheQueueSinceEdition9(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 09:10", "hoa claim")
	w.do(t, "2026-03-02 09:20", "dao withdraw")
	w.correctDistrict(t, "02 10:00", func(f *organisation.File, _ correctedUnits) {
		f.Leave = []organisation.Leave{leave("hoa", "2026-03-03", "2026-03-04", "")}
	})
	for edition, want := range map[int]string{journal.Edition8: "hoa", journal.Edition9: ""} {
		d := w.commandDecider("03 09:00", "han correction.confirm")
		d.edition = edition
		e := d.draft(inMarch("03 09:00"), journal.Reopened)
		e.Correction = &journal.Correction{Event: journal.EventReopen}
		if err := d.reopen(e); err != nil || d.c.Assignee.Officer != want {
			t.Errorf("edition %d: the case is with %q, with the error %v; want %q",
				edition, d.c.Assignee.Officer, err, want)
		}
	}
}

func TestTimelySupplementRetractsOnlyTheExpiryOfTheWait(t *testing.T) {
	w := reopenableWait(t)
	w.c = w.c.BeforeEnding()
	w.c.Fold.Deadlines = []casefile.PassedDeadline{{Seq: 2, At: inMarch("06 09:00"), Kind: journal.Warned}}
	w.c.Fold.Deadlines[0].Timer = "total"
	d := w.commandDecider("09 09:00", "dao correction.confirm")
	if err := d.endWaitAt(inMarch("05 09:00")); err != nil || d.out.Entries[0].Kind != journal.Supplied {
		t.Errorf("the entries are %+v, with the error %v; want the warning of the total to stand", d.out.Entries, err)
	}
}

func TestReopenedCaseMayActOnAChildsNewAnswerButNotOnATimeLimit(t *testing.T) {
	for _, tt := range []struct {
		name, now              string
		outcome                procedure.Outcome
		endedSince, isAccepted bool
	}{
		{"an objection since the ending", "03 09:00", procedure.Refused, true, true},
		{"an objection before the ending", "03 09:00", procedure.Refused, false, false},
		{"the wait for the other answer has run out", "12 09:00", procedure.Done, true, false},
	} {
		w := opened(t, "floors=13")
		w.do(t, "2026-03-02 10:00", "han checked")
		w.c.Seq++
		fire := &w.c.Children[0]
		fire.EndedSeq, fire.EndedAt, fire.EndState, fire.Outcome = w.c.Seq, w.c.At, "answered", tt.outcome

		d := w.commandDecider(tt.now, "han correction.confirm")
		err := d.fireTimersWithoutTransition(inMarch(tt.now), tt.endedSince)
		if (err == nil) != tt.isAccepted {
			t.Errorf("%s: got %v, want accepted = %v", tt.name, err, tt.isAccepted)
		}
	}
}

func TestReopeningDoesNotAskWhenTheApplicantCameIfTheExpiredWaitLeadsToAnotherStep(t *testing.T) {
	w := newWorld(t, strings.Replace(shed, "Lapse, after: expiry, to: lapsed", "Lapse, after: expiry, to: sign", 1))
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc ask reason=x lacks=plan")
	d := w.commandDecider("05 09:00", "dao correction.confirm")
	err := d.fireTimersWithoutTransition(inMarch("05 09:00"), false)
	if want := textWouldTrigger(w.m.Event("lapse").Title).EN; refusalReason(err) != want {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestReopenedConfidentialCaseGoesToTheQueueIfItsOfficerHasLostAccess(t *testing.T) {
	d := newComplaint(t).commandDecider("03 09:00", "dao correction.confirm")
	before := d.c.Clone()
	before.Assignee.Officer, d.c.Fold.Grants = "duc", nil
	d.c.Outcome, d.c.Fold.Ending.Seq, d.c.Fold.LastTransition.Before = procedure.Withdrawn, before.Seq+1, before

	e := d.draft(inMarch("03 09:00"), journal.Reopened)
	e.Correction = &journal.Correction{Event: journal.EventReopen}
	if err := d.restore(e, before); err != nil || e.Assignee.Officer != "" {
		t.Errorf("the case goes to %q, with the error %v; want the queue", e.Assignee.Officer, err)
	}
}
