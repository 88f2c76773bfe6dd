package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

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
		"broken":    {"hoa note reason=x", []string{"warned 18/03 08:00", "expired 20/03 17:00"}},
		"kept":      {"hoa finish", nil},
		"overtaken": {"hoa extend", nil},
		"suspended": {"hoa hold", []string{"expired 24/03 17:00"}},
		"corrected": {"hoa correction.replace reason=x promised=2026-03-25", []string{"warned 23/03 08:00", "expired 25/03 17:00"}},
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

	w.hasPromiseEntries(t, "warned 19/03 08:00")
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
