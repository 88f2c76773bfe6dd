package decider

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// opened returns a permit that was opened on Monday 2 March 2026 at 09:00 and is assigned to the unit north.
func opened(tb testing.TB, more string) *world {
	w := newWorld(tb, "permit")
	w.do(tb, "2026-03-02 09:00", "applicant open application owner_name=An unit=north "+more)
	return w
}

func TestDocumentRequestPausesCaseTimerUntilApplicantSuppliesDocuments(t *testing.T) {
	w := opened(t, "floors=3")
	e := w.do(t, "2026-03-04 16:00", "han request reason=x lacks=drawings")
	w.due(t, "legal", "")
	if e.Wait != procedure.WaitsForApplicant || e.Issued[0] != procedure.SupplementRequest || e.Lacks[0] != "drawings" {
		t.Errorf("entry of request = %+v; want a wait for the applicant and a supplement request for drawings", e)
	}
	w.sweep(t, "2026-03-09 08:00")
	e = w.do(t, "2026-03-09 16:00", "applicant supplied drawings")
	if e.Assignee.Unit != "north" {
		t.Errorf("back to %q, not to the unit that had it", e.Assignee.Unit)
	}
	// 3 March counted. 4, 5 and 6 March did not, because the timer was paused at their
	// close.
	w.due(t, "legal", "2026-03-19 17:00")
	if first := w.c.DeclaredTimer("legal").FirstDue; !first.Equal(at("2026-03-16 17:00")) {
		t.Errorf("first due moved to %v", first.In(local))
	}
	w.refused(t, "2026-03-10 09:00", "han request reason=x lacks=application", casefile.CodeAtMost)
}

func TestCaseEndsAsLapsedWhenApplicantNeverAnswersDocumentRequest(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.sweep(t, "2026-04-08 10:00")
	n := len(w.journal)
	expired, lapsed := w.journal[n-2], w.journal[n-1]
	end := at("2026-04-04 00:00").Add(time.Microsecond) // Friday 3 April is the 30th day
	if expired.Kind != journal.Expired || expired.Deadline.Class != journal.WaitOver || !expired.At.Equal(end) {
		t.Errorf("last entry but one = %+v; want the wait to expire at %v", expired, end)
	}
	if lapsed.Kind != journal.Moved || !lapsed.At.Equal(end) || lapsed.Outcome != procedure.Lapsed || lapsed.Actor != journal.Engine {
		t.Errorf("last entry = %+v; want the engine to lapse the case at %v", lapsed, end)
	}
}

func TestDocumentsSuppliedExactlyAtApplicantsDeadlineAreAcceptedAsOnTime(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-04-04 00:00", "applicant supplied drawings")
	if w.c.State != "check" || w.kinds(1) != "moved" {
		t.Errorf("%s after %s", w.c.State, w.kinds(3))
	}
}

func TestTimerJournalsWarningsBeforeDueDateAndRemindersAfterExpiry(t *testing.T) {
	w := opened(t, "floors=3")
	w.sweep(t, "2026-03-31 08:00")
	var got []string
	for _, e := range w.journal {
		if e.Deadline.Timer == "legal" {
			got = append(got, string(e.Kind)+" "+string(e.Deadline.Class)+" "+e.At.In(local).Format("01-02 15:04:05"))
		}
	}
	want := []string{
		"warned ahead 03-09 08:00:00", "warned ahead 03-12 08:00:00", "expired overdue 03-16 17:00:00",
		"warned reminder 03-17 17:00:00", "warned reminder 03-19 17:00:00",
	}
	if len(got) != len(want) {
		t.Fatalf("warnings and expiries = %q; want %q", got, want)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%q, want %q", got[i], want[i])
		}
	}
}

func TestExtensionLengthensTimeLimitWithoutRestartingTimer(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-03 08:00", "lam extend reason=x add.legal=6_working_days", casefile.CodeTimer)
	w.refused(t, "2026-03-03 08:00", "lam extend reason=x add.total=1_days", casefile.CodeTimer)
	w.do(t, "2026-03-03 08:00", "lam extend reason=x add.legal=3_working_days")
	w.due(t, "legal", "2026-03-19 17:00")
	w.due(t, "visit", "2026-03-05 09:00")
	w.refused(t, "2026-03-03 09:00", "lam extend reason=x", casefile.CodeAtMost)
	// The warning at 50 % of 13 days comes on the sixth day, and only once.
	w.sweep(t, "2026-03-20 08:00")
	n := 0
	for _, e := range w.journal {
		if e.Kind == journal.Warned && e.Deadline.Timer == "legal" && w.m.Timer("legal").WarnAt[e.Deadline.WarningIndex].Percent == 50 {
			n++
			if !e.At.Equal(at("2026-03-10 08:00")) {
				t.Errorf("half of the extended limit is warned of at %v", e.At.In(local))
			}
		}
	}
	if n != 1 {
		t.Errorf("%d warnings at 50%%", n)
	}
}

func TestTimerExtendedAfterExpiryExpiresAgainAtNewDueDate(t *testing.T) {
	w := newWorld(t, lateExtension)
	w.do(t, "2026-03-02 09:00", "dao open")
	w.do(t, "2026-03-06 09:00", "dao more")
	w.due(t, "legal", "2026-03-06 17:00")
	w.sweep(t, "2026-03-12 09:00")
	var expiries, reminders int
	for _, e := range w.journal {
		switch {
		case e.Kind == journal.Expired && e.Deadline.Timer == "legal":
			expiries++
		case e.Deadline.Class == journal.Reminder:
			reminders++
		}
	}
	if expiries != 2 || reminders != 2 {
		t.Errorf("%d expiries, %d reminders: %s", expiries, reminders, w.kinds(len(w.journal)))
	}
	// If the new due date has already passed too, no second expiry is recorded.
	w.do(t, "2026-03-20 09:00", "dao more")
	before := len(w.journal)
	w.sweep(t, "2026-03-30 09:00")
	if len(w.journal) != before || w.kinds(1) != "stayed" {
		t.Errorf("after a vain extension: %s", w.kinds(3))
	}
}

const lateExtension = `
language: 1
procedure: late
version: 1
title: Trễ | Late
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Văn bản thử | A test text], within: 2 working days, warn_at: [1 working day after]}
open: {title: Nộp | Submit, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Làm | Work
    within: 2 working days
    transitions:
      more: {title: Thêm | More, extends: {legal: 2 working days}}
      end: {title: Xong | Finish, to: done}
  done: {title: Xong | Done, outcome: done}
`

func TestExtendingSameDayTimeLimitAddsWorkingDaysToDueDate(t *testing.T) {
	w := newWorld(t, sameDay)
	w.do(t, "2026-03-02 14:59", "dao open")
	w.due(t, "legal", "2026-03-02 17:00")
	w.do(t, "2026-03-02 16:00", "dao more")
	w.due(t, "legal", "2026-03-04 17:00")

	w = newWorld(t, sameDay)
	w.do(t, "2026-03-02 15:00", "dao open")
	w.due(t, "legal", "2026-03-03 17:00")
	w.do(t, "2026-03-02 16:00", "dao more add.legal=1_working_day")
	w.due(t, "legal", "2026-03-04 17:00")
}

const sameDay = `
language: 1
procedure: same
version: 1
title: Trong ngày | Same day
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Văn bản thử | A test text], within: same day cut-off 15:00}
open: {title: Nộp | Submit, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Làm | Work
    within: 3 working hours
    transitions:
      more: {title: Thêm | More, at_most: 1, extends: {legal: 2 working days}}
      end: {title: Xong | Finish, to: done}
  done: {title: Xong | Done, outcome: done}
`

func TestChangingDateFieldMovesStepDueDate(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-03 08:00", "han plan inspect_on=2026-03-10")
	w.due(t, "visit", "2026-03-10 17:00")
	e := w.do(t, "2026-03-04 08:00", "han postpone reason=rain inspect_on=2026-03-14")
	w.due(t, "visit", "2026-03-16 17:00") // a Saturday: the next open day
	if u := e.TimerChanges[0]; u.Kind != sla.Move || !u.OldDue.Equal(at("2026-03-10 17:00")) || w.c.Visits != 2 {
		t.Errorf("after postpone: timer change %+v, %d visits; want a move from 2026-03-10 17:00, 2 visits", u, w.c.Visits)
	}
	e = w.do(t, "2026-03-05 08:00", "han postpone reason=x inspect_on=2026-03-02")
	if due := e.TimerChanges[0].Due; !due.Equal(at("2026-03-02 17:00")) {
		t.Errorf("after a date in the past: due %v, want that date", due)
	}
	if w.c.State != "check" || w.kinds(2) != "expired moved" {
		t.Errorf("%s after %s", w.c.State, w.kinds(3))
	}
}

func TestSuspensionFreezesAllTimers(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-03 10:00", "han suspend reason=x", casefile.CodeNotYours)
	w.do(t, "2026-03-03 10:00", "lam suspend reason=x")
	w.due(t, "legal", "")
	w.due(t, "visit", "")
	w.refused(t, "2026-03-04 10:00", "han checked", casefile.CodeSuspended)
	w.refused(t, "2026-03-04 10:00", "han resume", casefile.CodeNotYours)
	w.do(t, "2026-03-04 10:00", "han note reason=why")
	w.sweep(t, "2026-03-24 10:00")
	e := w.journal[len(w.journal)-1]
	if e.Kind != journal.Resumed || !e.At.Equal(at("2026-03-24 00:00").Add(time.Microsecond)) {
		t.Errorf("last entry = %+v; want resumed just after 2026-03-24 00:00", e) // 20 days from 3 March end on Monday 23 March at 24:00
	}
	w.due(t, "legal", "2026-04-06 17:00") // 9 of 10 days are left on the 24th
	w.due(t, "visit", "2026-03-24 16:00") // 7 of 16 hours are left
	if w.c.Suspended() || w.c.State != "check" {
		t.Error("still suspended")
	}
	w.refused(t, "2026-03-25 10:00", "lam resume", casefile.CodeNoSuchTransition)
}

func TestStepWhoseDatePassesDuringSuspensionIsDueOnResumption(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-03 08:00", "han plan inspect_on=2026-03-05")
	w.do(t, "2026-03-04 10:00", "lam suspend reason=x")
	w.due(t, "visit", "")
	w.sweep(t, "2026-03-09 09:00")
	w.do(t, "2026-03-09 10:00", "lam resume")
	w.due(t, "visit", "2026-03-09 10:00")
	w.sweep(t, "2026-03-09 10:01")
	if w.kinds(5) != "warned suspended resumed expired moved" || !w.c.At.Equal(at("2026-03-09 10:00:00.000001")) {
		t.Errorf("%s at %v", w.kinds(5), w.c.At.In(local))
	}
}

func TestTimerDueWhenSuspensionBeginsExpires(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 09:00", "lam suspend reason=x") // the due instant of the visit
	w.due(t, "visit", "2026-03-04 09:00")
	w.sweep(t, "2026-03-04 09:01")
	if w.kinds(2) != "suspended expired" {
		t.Errorf("last entries = %q; want them to end in suspended expired", w.kinds(3))
	}
}

func TestALateCaseStaysLateWhileSuspended(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-17 10:00", "lam suspend reason=x")
	w.due(t, "legal", "2026-03-16 17:00")
	if !w.c.DeclaredTimer("legal").Expired || !w.c.DeclaredTimer("legal").Paused() {
		t.Errorf("legal timer after suspend = %+v; want it expired and paused", w.c.DeclaredTimer("legal"))
	}
	w.do(t, "2026-03-19 10:00", "lam resume")
	w.due(t, "legal", "2026-03-16 17:00")
	// The first reminder comes one working day after the due date, not counting the suspended days.
	w.sweep(t, "2026-03-31 10:00")
	for _, e := range w.journal {
		if e.Deadline.Class == journal.Reminder && w.m.Timer("legal").WarnAt[e.Deadline.WarningIndex].Limit.N == 1 && !e.At.Equal(at("2026-03-19 17:00")) {
			t.Errorf("reminded at %v", e.At.In(local))
		}
	}
}

func TestApologyPromisesDateWithoutMovingDueDate(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-03 10:00", "dao apologise reason=x promised=2026-03-02", casefile.CodePastDate)
	e := w.do(t, "2026-03-13 10:00", "dao apologise reason=x promised=2026-04-20")
	w.due(t, "legal", "2026-03-16 17:00")
	legal := w.c.DeclaredTimer("legal")
	if !legal.Promised.Equal(at("2026-04-20 17:00")) || !e.TimerChanges[0].Timely {
		t.Errorf("after apologise: promised %v, timer changes %+v; want 2026-04-20 17:00, timely", legal.Promised, e.TimerChanges)
	}
	w.refused(t, "2026-03-13 11:00", "dao apologise reason=x promised=2026-04-23", casefile.CodeAtMost)

	w = opened(t, "floors=3")
	e = w.do(t, "2026-03-16 10:00", "dao apologise reason=x promised=2026-04-20")
	if e.TimerChanges[0].Timely {
		t.Error("an apology on the day of due is late")
	}
}

func TestCorrectionOfDatePromisedInApologyIsAppliedUnlessDateIsTooEarlyOrTooFar(t *testing.T) {
	const correct = "dao correction.replace reason=slip promised="
	w := opened(t, "floors=3") // its timers are due on 16 March and in mid-April
	w.refused(t, "2026-03-13 10:00", "dao apologise reason=x promised=2062-03-20", casefile.CodeNeeds)
	w.do(t, "2026-03-13 10:00", "dao apologise reason=x promised=2027-03-19")

	w.refused(t, "2026-03-13 11:00", correct+"2062-03-20", casefile.CodeNeeds)
	w.refused(t, "2026-03-13 11:00", correct+"2026-03-12", casefile.CodePastDate)
	w.refused(t, "2026-03-13 11:00", correct+"2026-03-20", casefile.CodeTimer)
	w.do(t, "2026-03-13 11:00", correct+"2026-04-20")
	w.due(t, "legal", "2026-03-16 17:00")
	if promised := w.c.DeclaredTimer("legal").Promised; !promised.Equal(at("2026-04-20 17:00")) {
		t.Errorf("the result is promised for %v", promised)
	}

	w.refused(t, "2026-04-21 09:00", correct+"2026-04-27", casefile.CodeTimer)
}

func TestTimeLimitEndingBeyondCalendarRangeHasNoDueDate(t *testing.T) {
	w := newWorld(t, "permit")
	w.do(t, "2030-12-20 09:00", "applicant open application owner_name=An floors=3 unit=north")
	w.due(t, "legal", "")
	w.due(t, "visit", "2030-12-24 09:00")
}
