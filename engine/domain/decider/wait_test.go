package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// posting is a procedure with a wait of 15 days, and every kind of transition out of that wait.
const posting = `language: 1
procedure: posting
version: 1
title: Niêm yết | Posting
legal: {basis: [Văn bản thử | A test text]}
roles: {desk: Một cửa | Desk}
documents: {plan: Sơ đồ | Plan}
data:
  ends_on: {type: date, title: Ngày cuối | Last day}
  is_clear: {type: boolean, title: Không có ý kiến | No objections}
open: {title: Nộp | File, by: desk, needs: [ends_on], to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 5 working days
    transitions:
      post: {title: Niêm yết | Post, to: posting}
  posting:
    owner: desk
    duty: Niêm yết | Keep it posted
    waits_for: date
    within: 15 days
    transitions:
      posted: {title: Hết niêm yết | Posted, to: sign}
      grant: {title: Cấp | Grant, needs: [reason], issues: result, to: granted}
      conclude: {title: Kết luận | Conclude, needs: [is_clear], choose: [{when: data.is_clear, to: sign}, {to: refused}]}
      withdraw: {title: Rút | Withdraw, to: withdrawn}
      refuse: {title: Từ chối | Refuse, to: refused}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}
      object: {title: Phản đối | Object, to: check}
      request: {title: Yêu cầu bổ sung | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      hold: {title: Tạm dừng | Hold, suspends: 10 days}
      prolong: {title: Kéo dài | Prolong, at_most: 1, extends: {visit: 7 days}}
  supplement:
    owner: desk
    duty: Chờ bổ sung | Wait for documents
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, needs: [plan], to: posting}
  sign:
    owner: desk
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: granted}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// prolong is the last transition of the wait, which tests replace.
const prolong = "prolong: {title: Kéo dài | Prolong, at_most: 1, extends: {visit: 7 days}}"

// untilDate is an edit of posting: the wait lasts until a date, which a transition may change.
var untilDate = []string{"within: 15 days", "within: until ends_on", prolong, "move_date: {title: Dời ngày | Move the date, needs: [ends_on]}"}

// newPosting returns a case that was posted on Monday 2 March 2026 at 10:00. Its 15th day is Tuesday 17 March. edits
// are pairs of an old and a new text of the procedure.
func newPosting(t *testing.T, edits ...string) *world {
	t.Helper()
	w := newWorld(t, strings.NewReplacer(edits...).Replace(posting))
	w.do(t, "2026-03-02 09:00", "duc open ends_on=2026-03-20")
	w.do(t, "2026-03-02 10:00", "duc post")
	return w
}

// tooEarly checks that a command is refused until a time, or for an unknown time if until is "".
func (w *world) tooEarly(t *testing.T, when, line, until string) *casefile.Refusal {
	t.Helper()
	r := w.refused(t, when, line, casefile.CodeTimer)
	if until != "" {
		until = at(until).Format("2006-01-02T15:04:05Z")
	}
	if r.Args["until"] != until {
		t.Errorf("%s %s: until %q, want %q", when, line, r.Args["until"], until)
	}
	return r
}

func TestTransitionsThatAdvanceCaseAreRefusedUntilWaitingPeriodEnds(t *testing.T) {
	w := newPosting(t)
	r := w.tooEarly(t, "2026-03-02 10:01", "duc posted", "2026-03-18 00:00")
	if slices.Contains(r.Allowed, "posted") || slices.Contains(r.Allowed, "grant") || !slices.Contains(r.Allowed, "conclude") {
		t.Errorf("allowed instead: %v", r.Allowed)
	}
	w.tooEarly(t, "2026-03-02 10:01", "duc grant", "2026-03-18 00:00") // before its reason is asked for
	w.tooEarly(t, "2026-03-02 10:01", "duc conclude is_clear=true", "2026-03-18 00:00")
	w.tooEarly(t, "2026-03-17 23:59:59", "duc posted", "2026-03-18 00:00")
	w.do(t, "2026-03-18 00:00", "duc posted")
}

func TestResultCannotBeIssuedDuringWaitingPeriodEvenIfCaseStaysInItsState(t *testing.T) {
	w := newPosting(t, prolong, "announce: {title: Công bố | Announce, issues: result}")
	w.tooEarly(t, "2026-03-02 10:01", "duc announce", "2026-03-18 00:00")
	w.do(t, "2026-03-18 08:00", "duc announce")
}

func TestWaitingPeriodDoesNotBlockWithdrawalRefusalOrSendingBack(t *testing.T) {
	for _, line := range []string{"withdraw", "refuse", "conclude is_clear=false", "send_back reason=x", "object", "request reason=x lacks=plan"} {
		newPosting(t).do(t, "2026-03-02 10:01", "duc "+line)
	}
}

func TestEndOfWaitingPeriodMovesWithExtensionSuspensionAndReentry(t *testing.T) {
	t.Run("extended", func(t *testing.T) {
		w := newPosting(t)
		w.do(t, "2026-03-18 08:00", "duc prolong")
		w.tooEarly(t, "2026-03-18 09:00", "duc posted", "2026-03-25 00:00")
	})
	t.Run("suspended for two days", func(t *testing.T) {
		w := newPosting(t)
		w.do(t, "2026-03-09 00:00", "duc hold")
		w.refused(t, "2026-03-10 09:00", "duc posted", casefile.CodeSuspended)
		w.do(t, "2026-03-11 00:00", "duc "+journal.EventResume)
		w.tooEarly(t, "2026-03-18 09:00", "duc posted", "2026-03-20 00:00")
	})
	t.Run("entered again", func(t *testing.T) {
		w := newPosting(t)
		w.do(t, "2026-03-09 09:00", "duc object")
		w.do(t, "2026-03-10 09:00", "duc post")
		w.tooEarly(t, "2026-03-18 09:00", "duc posted", "2026-03-26 00:00")
	})
	t.Run("beyond the calendar", func(t *testing.T) {
		w := newWorld(t, posting)
		w.do(t, "2030-12-23 09:00", "duc open ends_on=2030-12-23")
		w.do(t, "2030-12-23 10:00", "duc post")
		w.tooEarly(t, "2030-12-30 09:00", "duc posted", "")
	})
	t.Run("within a minute", func(t *testing.T) {
		w := newWorld(t, strings.NewReplacer("15 days", "2 hours", "7 days", "1 hour").Replace(posting))
		w.do(t, "2026-03-02 09:00", "duc open ends_on=2026-03-20")
		w.do(t, "2026-03-02 09:00:30", "duc post")
		w.tooEarly(t, "2026-03-02 11:00", "duc posted", "2026-03-02 11:01")
	})
}

func TestTransitionMayPostponeEndDateOfWaitingPeriodButNotMakeItEarlier(t *testing.T) {
	w := newPosting(t, untilDate...)
	w.tooEarly(t, "2026-03-03 09:00", "duc posted", "2026-03-20 17:00")
	for _, date := range []string{"2026-03-19", "2026-03-02", "2006-03-20"} {
		if r := w.refused(t, "2026-03-03 09:00", "duc move_date ends_on="+date, casefile.CodeTimer); !slices.Equal(r.Names, []string{"ends_on"}) {
			t.Errorf("refusal of move_date to %s names %q; want ends_on", date, r.Names)
		}
	}
	w.do(t, "2026-03-03 09:00", "duc move_date ends_on=2026-03-24")
	w.tooEarly(t, "2026-03-23 09:00", "duc posted", "2026-03-24 17:00")
}

func TestCorrectedEndDateOfWaitingPeriodAppliesOnlyAfterUnitHeadConfirms(t *testing.T) {
	w := newPosting(t, untilDate...)
	w.do(t, "2026-03-11 09:00", "duc "+journal.EventCorrect+" reason=slip ends_on=2026-03-10")
	w.tooEarly(t, "2026-03-11 09:01", "duc posted", "2026-03-20 17:00")
	confirm := w.cmd("dao " + journal.EventConfirm)
	confirm.Expect = w.c.Seq
	if err := w.send(t, confirm, at("2026-03-11 10:00")); err != nil {
		t.Fatal(err)
	}
	w.do(t, "2026-03-11 10:01", "duc posted")
}

func TestWaitingStateWithoutEnforceablePeriodCanBeLeftImmediately(t *testing.T) {
	const total = "timers: {legal: {title: Hạn | Limit, basis: [Thử | Test], within: 20 working days}}\nopen:"
	for name, edits := range map[string][]string{
		"an automatic move":     {prolong, "over: {title: Hết hạn | Over, after: expiry, to: sign}"},
		"a limit in words":      {prolong, "", "15 days", "Theo lịch họp | As the council sits"},
		"the rest of the total": {prolong, "", "15 days", "rest of the total", "open:", total},
		"a wait for an agency":  {"waits_for: date", "waits_for: agency"},
		"a date long past":      untilDate,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, strings.NewReplacer(edits...).Replace(posting))
			w.do(t, "2026-03-02 09:00", "duc open ends_on=2006-03-20")
			w.do(t, "2026-03-02 10:00", "duc post")
			w.do(t, "2026-03-02 10:01", "duc posted")
		})
	}
}

func TestFormShowsTransitionAsRefusedUntilEndOfWaitingPeriod(t *testing.T) {
	w := newPosting(t)
	for line, mustWait := range map[string]bool{
		"posted": true, "grant": true, "conclude is_clear=true": true,
		"conclude": false, "conclude is_clear=false": false, "withdraw": false,
	} {
		for _, actor := range []string{"duc", journal.Engine} {
			cmd := w.cmd("duc " + line)
			cmd.Actor = actor
			r := w.forms(t, cmd, at("2026-03-03 09:00"))[0].Refusal
			if (r != nil) != mustWait || mustWait && r.Args["until"] != "2026-03-17T17:00:00Z" {
				t.Errorf("%q by %q: %+v", line, actor, r)
			}
		}
	}
	if r := w.forms(t, w.cmd("duc posted"), at("2026-03-18 08:00"))[0].Refusal; r != nil {
		t.Errorf("after the wait: %v", r)
	}
}

func TestDecideWaivingAllowsTransitionBeforeWaitingPeriodEnds(t *testing.T) {
	w := newPosting(t)
	err := DecideWaiving(w.m, w.cal, w.org, w.c, w.cmd("duc posted"), at("2026-03-02 10:01"), WaiveBy, &w.buf)
	if err != nil {
		t.Errorf("DecideWaiving(posted, WaiveBy) during the wait = %v; want nil", err)
	}
}

func TestApologyThatExtendsExpiredTimerDoesNotRefireOnExpiryTransition(t *testing.T) {
	const total = "timers: {legal: {title: Hạn | Limit, basis: [Thử | Test], within: 1 working day}}\nopen:"
	const transitions = `      flag: {title: Báo | Flag, after: expiry of legal}
      sorry: {title: Xin lỗi | Sorry, needs: [reason, ends_on], at_most: 1, issues: apology, extends: {legal: 1 working day}}
      post: `
	w := newWorld(t, strings.NewReplacer("open:", total, "      post: ", transitions).Replace(posting))
	w.do(t, "2026-03-02 09:00", "duc open ends_on=2026-03-20")
	w.do(t, "2026-03-06 09:00", "duc sorry reason=x ends_on=2026-03-23")
	w.sweep(t, "2026-03-06 10:00")
	w.due(t, "legal", "2026-03-04 17:00")
	if n := casefile.CountOf(w.c.EventCounts, "flag"); n != 1 {
		t.Errorf("the move has fired %d times", n)
	}
}
