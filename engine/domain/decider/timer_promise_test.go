package decider

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

const survey = `
language: 1
procedure: survey
version: 1
title: Đo đạc | Survey
legal: {basis: [Mẫu]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert, signer: Lãnh đạo | Signer}
data:
  promised: {type: date, title: Ngày hẹn | New date}
  gives_up: {type: boolean, title: Thôi | Gives up}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: 10 working days, warn_at: 2 working days before}
open: {title: Nộp | File, by: desk, to: measure}
states:
  measure:
    owner: expert
    duty: Đo | Measure
    within: 4 working days
    transitions:
      finish: {title: Xong | Finish, issues: result, to: done}
      conclude: {title: Kết luận | Conclude, needs: [gives_up], choose: [{when: data.gives_up, to: withdrawn}, {to: done}]}
      withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
      hold: {title: Tạm dừng | Hold, suspends: 5 working days}
      halt: {title: Đình chỉ | Halt, by: signer, suspends: 5 working days}
      extend: {title: Gia hạn | Extend, at_most: 1, extends: {legal: 5 working days}}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], at_most: 1, issues: apology}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// newSurvey returns a case that hoa has claimed. Its result is due on Monday 16 March.
func newSurvey(t *testing.T, definition string) *world {
	w := newWorld(t, definition)
	w.do(t, "2026-03-02 08:00", "duc open unit=north")
	w.do(t, "2026-03-02 08:00", "hoa claim")
	return w
}

// hasPromiseEntries checks the times of the warnings and expiries of promised dates.
func (w *world) hasPromiseEntries(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, e := range w.journal {
		if e.Deadline.Class == journal.PromiseAhead || e.Deadline.Class == journal.PromiseBroken {
			got = append(got, string(e.Kind)+e.At.In(local).Format(" 02/01 15:04"))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("entries about the promise = %q, want %q", got, want)
	}
}

func TestDatePromisedInApologyExpiresUnlessCaseIsFinishedOrExtendedFirst(t *testing.T) {
	for name, test := range map[string]struct {
		command string // sent on 17 March
		want    []string
	}{
		"broken":    {"hoa note reason=x", []string{"warned 18/03 17:00", "expired 20/03 17:00"}},
		"kept":      {"hoa finish", nil},
		"overtaken": {"hoa extend", nil},
		"suspended": {"hoa hold", []string{"expired 24/03 17:00"}},
		"corrected": {"hoa correction.replace reason=x promised=2026-03-25", []string{"warned 23/03 17:00", "expired 25/03 17:00"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newSurvey(t, survey)
			w.do(t, "2026-03-13 09:00", "hoa apologise reason=x promised=2026-03-20")
			w.do(t, "2026-03-17 09:00", test.command)
			w.sweep(t, "2026-03-31 09:00")
			w.hasPromiseEntries(t, test.want...)
		})
	}
}

func TestDatePromisedInApologyGetsWarningAndLeavesDueDateUnchanged(t *testing.T) {
	w := newSurvey(t, strings.Replace(survey, "2 working days before", "50%", 1))
	w.do(t, "2026-03-13 09:00", "hoa apologise reason=x promised=2026-03-20")
	w.sweep(t, "2026-03-20 17:00")

	w.hasPromiseEntries(t, "warned 19/03 17:00")
	w.due(t, "legal", "2026-03-16 17:00")
	if !w.c.IsResultOverdue() {
		t.Error("IsResultOverdue() = false, want true")
	}
}

func TestAnApologyMustPromiseADateAfterTheDueDate(t *testing.T) {
	const now = "2026-03-02 09:00"
	for name, test := range map[string]struct{ old, new, tooEarly, first string }{
		"a limit in days":  {"", "", "2026-03-16", "2026-03-17"},
		"due in a morning": {"working days", "working hours", "2026-03-02", "2026-03-03"},
		"an instant":       {"type: date", "type: instant", "2026-03-16T10:00:00Z", "2026-03-16T10:00:00.000001Z"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newSurvey(t, strings.ReplaceAll(survey, test.old, test.new))
			d := &env{m: w.m, cal: w.cal, c: w.c, cmd: &Command{}}
			apology := w.m.State("measure").Transition("apologise")
			if got := d.needField(apology, procedure.Need{Name: "promised"}, at(now)).Min; got != test.first {
				t.Errorf("the form's minimum is %s, want %s", got, test.first)
			}

			w.refused(t, now, "hoa apologise reason=x promised="+test.tooEarly, casefile.CodeTimer)
			w.do(t, now, "hoa apologise reason=x promised="+test.first)
			w.refused(t, now, "hoa correction.replace reason=x promised="+test.tooEarly, casefile.CodeTimer)
		})
	}
}

// The ten days would end on 16 March, and the pause has taken the 3rd and the 4th so far.
func TestApologyWhileTimerIsPausedMustPromiseDateAfterEarliestPossibleDueDate(t *testing.T) {
	const total = "timers: {legal: {title: Hạn, basis: [Thử], within: 10 working days, paused_in: [posting]}}\nopen:"
	const sorry = "sorry: {title: Xin lỗi | Sorry, needs: [reason, ends_on], at_most: 1, issues: apology}"
	w := newPosting(t, "open:", total, prolong, sorry)

	w.refused(t, "2026-03-04 18:00", "duc sorry reason=x ends_on=2026-03-18", casefile.CodeTimer)
	w.do(t, "2026-03-04 18:00", "duc sorry reason=x ends_on=2026-03-19")
}

func TestEarliestDueDateOfAPausedTimerIsFoundWithoutResumingIt(t *testing.T) {
	for limit, want := range map[string]string{"16 working hours": "05 17:00", "until heard_on": ""} {
		d := timerDecider(t, survey, "measure")
		d.c.Timers[0] = timerSince("legal", limit, "02 08:00", "", "03 08:00")
		got := d.dueBeforePromise(inMarch("05 08:00"))
		if isPaused := d.c.Timers[0].Paused(); !got.Equal(timerTime(want)) || !isPaused {
			t.Errorf("%s: due %v and paused: %t, want %q and still paused", limit, got.In(local), isPaused, want)
		}
	}
}

func TestApologyIsTimelyBeforeTheDueDayOrWithoutADueDate(t *testing.T) {
	for due, want := range map[string]bool{"05 17:00": true, "04 17:00": false, "": true} {
		e := &journal.Entry{At: inMarch("04 09:00")}
		timerDecider(t, survey, "measure").addPromise(e, &sla.Timer{Due: timerTime(due)}, inMarch("20 17:00"))
		if got := e.TimerChanges[0].Timely; got != want {
			t.Errorf("an apology on 4 March for the due date %q is timely: %t, want %t", due, got, want)
		}
	}
}

// The result is due on 16 March, and was promised for the 20th. A second timer started after the apology.
func TestPromiseThatHasNotPassedCanBeCorrectedOnlyToAFutureDateAfterTheDueDate(t *testing.T) {
	title := machine(t, survey).Field("promised").Title
	for _, tt := range []struct {
		name, now, day string
		isStopped      bool
		refusal        i18n.Text
	}{
		{name: "at the promised time", now: "20 17:00", day: "25"},
		{name: "after the promised time", now: "20 17:01", day: "25", refusal: textPromiseOver},
		{name: "after the timer has stopped", now: "17 09:00", day: "25", isStopped: true, refusal: textPromiseOver},
		{name: "to a day that is just ending", now: "18 17:00", day: "18", refusal: textPastDate(title)},
		{name: "to a day before the due date", now: "10 09:00", day: "13", refusal: textPromiseEarly},
		{name: "to the due date", now: "10 09:00", day: "16", refusal: textPromiseNotAfterDue(title, "16/03/2026")},
	} {
		d := timerDecider(t, survey, "measure")
		d.c.Data, d.c.EventCounts = timerDate("promised", "20"), []journal.Tally{{Name: "apologise", N: 1}}
		d.c.Timers[0].Promised, d.c.Timers[0].Active = inMarch("20 17:00"), !tt.isStopped
		d.c.Timers = append(d.c.Timers, timerSince("reply", "1 working day", "09 08:00", "10 17:00"))
		e := &journal.Entry{At: inMarch(tt.now), Data: timerDate("promised", tt.day)}

		err := d.correctPromise(e)
		if refusal, ok := errors.AsType[*casefile.Refusal](err); ok && refusal.Reason == tt.refusal {
			continue
		}
		want := sla.Change{Timer: "legal", Kind: sla.Promise, Due: inMarch("16 17:00"), Promised: inMarch("25 17:00")}
		if err != nil || !tt.refusal.IsZero() || !slices.Equal(e.TimerChanges, []sla.Change{want}) {
			t.Errorf("%s: changes %+v and error %v, want the refusal %q", tt.name, e.TimerChanges, err, tt.refusal.EN)
		}
	}
}

func TestCorrectionOfADateThatTheApologyDidNotAskForLeavesThePromiseAlone(t *testing.T) {
	d := timerDecider(t, survey, "measure")
	d.c.Data, d.c.EventCounts = timerDate("heard_on", "20"), []journal.Tally{{Name: "apologise", N: 1}}
	d.c.Timers[0].Promised = inMarch("20 17:00")
	e := &journal.Entry{At: inMarch("10 09:00"), Data: timerDate("heard_on", "25")}
	if err := d.correctPromise(e); err != nil || len(e.TimerChanges) > 0 {
		t.Errorf("the correction has the changes %+v and error %v, want neither", e.TimerChanges, err)
	}
}
