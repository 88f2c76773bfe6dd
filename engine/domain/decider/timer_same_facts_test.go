package decider

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// The dates in this file were counted by hand. 2 March 2026 is a Monday, and the office works 08:00-12:00 and 13:00-17:00.

const accepted = `
language: 1
procedure: accepted
version: 1
title: Thử | Test
legal: {basis: [Thử | Test]}
roles: {desk: Một cửa | Desk}
data:
  large: {type: boolean, title: Lớn | Large}
documents: {plan: Bản vẽ | Plan, deed: Giấy đất | Deed}
timers:
  legal: {title: Hạn | Limit, basis: [Thử | Test], within: 5 working days, starts: [work], stops: [asked, collect], paused_in: [pay]}
open: {title: Nộp | File, by: desk, needs: ["large?"], to: arrived}
states:
  arrived:
    owner: desk
    duty: Nhận | Receive
    within: 20 working days
    transitions:
      accept: {title: Nhận | Accept, issues: receipt, to: work}
      ask: {title: Hỏi | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: asked}
  work:
    owner: desk
    duty: Xem | Examine
    within: 3 working days
    transitions:
      ask: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: asked}
      bill: {title: Báo phí | Bill, at_most: 1, to: pay}
      verify: {title: Xác minh | Verify, at_most: 1, extends: {legal: 10 working days}}
      submit: {title: Trình | Submit, to: approve}
  approve:
    owner: desk
    duty: Duyệt | Approve
    within: 5 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: collect}
  asked:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 60 days
    transitions:
      bring: {title: Nộp thêm | Bring, by: [applicant, desk], needs: ["plan?", "deed?"]}
      supplied: {title: Đủ | Supplied, by: [applicant, desk], to: work}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  pay:
    owner: desk
    duty: Chờ phí | Wait for the fee
    waits_for: applicant
    within: 60 days
    transitions:
      paid: {title: Đã nộp | Paid, to: work}
      unpaid: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  collect:
    owner: desk
    duty: Trả | Hand over
    waits_for: applicant
    within: 20 working days
    transitions:
      give: {title: Trả | Give, to: done}
      uncollected: {title: Không nhận | Not collected, after: expiry, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
`

// newDesk returns an office that runs the procedure "accepted", edited by pairs of an old and a new text.
func newDesk(t *testing.T, edits ...string) *office {
	return newOffice(t, machine(t, strings.NewReplacer(edits...).Replace(accepted)), nil)
}

// try sends a command of the desk's clerk, so line has no actor: "ask reason=x lacks=plan". when is a time of March,
// such as "02 09:00". came is the earlier time at which the applicant is stated to have come, if any.
func (o *office) try(when, line string, came ...string) error {
	cmd := o.cmd("desk-1-b " + line)
	if !o.c.Started() {
		cmd.Unit = "desk-1"
	}
	for _, stated := range came {
		cmd.Stated = inMarch(stated)
	}
	return o.enter(cmd, inMarch(when))
}

func (o *office) must(err error) {
	o.tb.Helper()
	if err != nil {
		o.tb.Fatalf("unexpected error: %v\nthe case so far:\n%s", err, o.story())
	}
}

// play sends commands that must be accepted, all at the same time. They are written as for try.
func (o *office) play(when string, lines ...string) {
	o.tb.Helper()
	for _, line := range lines {
		o.must(o.try(when, line))
	}
}

func (o *office) refuses(err error, code casefile.Code) {
	o.tb.Helper()
	if r, ok := errors.AsType[*casefile.Refusal](err); !ok || r.Code != code {
		o.tb.Errorf("%v, want %s", err, code)
	}
}

func (o *office) isOverdue() bool {
	return (&casefile.Facts{Case: o.c, Instant: o.c.At}).Overdue("legal")
}

func TestCorrectingTimeOfReceiptDoesNotMoveTimerStartedBySupplement(t *testing.T) {
	o := newDesk(t)
	o.play("04 09:00", "open", "ask reason=x lacks=plan")
	o.play("05 09:00", "supplied")
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("02 09:00"), inMarch("05 10:00")))
	o.due(t, "legal", "2026-03-12 17:00")
}

func TestBackdatedTimeOfReceiptMakesCaseLateEvenAfterTimerRestarted(t *testing.T) {
	o := newDesk(t)
	o.play("10 09:00", "open", "accept", "ask reason=x lacks=plan")
	o.play("11 09:00", "supplied")
	if o.isOverdue() {
		t.Fatal("late before the receipt is stated")
	}
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("02 09:00"), inMarch("11 10:00")))
	o.due(t, "legal", "2026-03-18 17:00")
	if !o.isOverdue() {
		t.Error("the first run was due on the 9th, and stopped on the 10th")
	}
}

func TestBackdatedPaymentResumesTimerAtPaymentTimeAndChargesEntryDelayToAssignee(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept")
	o.play("04 09:00", "bill") // 3 March has counted
	entries := len(o.journal)
	o.refuses(o.try("11 09:00", "paid", "04 08:59"), casefile.CodeNeeds)
	o.refuses(o.try("11 09:00", "paid", "11 09:01"), casefile.CodeNeeds)
	if len(o.journal) != entries {
		t.Errorf("a refused move was recorded:\n%s", o.story())
	}
	o.must(o.try("11 09:00", "paid", "09 09:00"))
	o.due(t, "legal", "2026-03-12 17:00") // 9, 10, 11 and 12 March
	paid := o.journal[slices.IndexFunc(o.journal, func(e journal.Entry) bool { return e.Event == "paid" })]
	gap := paid.Gap // the desk is charged the two days before it entered the payment
	if gap.Assignee.Unit != "desk-1" || gap.Wait != "" || o.cals[0].Between(gap.From, gap.To) != 16*time.Hour {
		t.Errorf("gap of paid = %+v; want 16 working hours held by desk-1, with no wait", gap)
	}
	o.refuses(o.try("11 09:05", journal.EventTakeBack), casefile.CodeFinal)
}

func TestOnlyOfficerEnteringLastMissingDocumentMayBackdateIt(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "ask reason=x lacks=plan,deed")
	o.refuses(o.try("10 09:00", "bring plan", "04 09:00"), casefile.CodeNeeds)
	o.play("10 09:00", "bring plan")
	byApplicant := o.cmd("applicant bring deed")
	byApplicant.Stated = inMarch("04 09:00")
	o.refuses(o.enter(byApplicant, inMarch("10 09:00")), casefile.CodeNeeds)
	o.must(o.try("10 09:00", "bring deed", "04 09:00"))
	o.due(t, "legal", "2026-03-11 17:00")
	o.refuses(o.try("10 09:00", "supplied", "03 09:00"), casefile.CodeNeeds)
}

func TestExtendingCaseTimeLimitAlsoExtendsCurrentStep(t *testing.T) {
	for name, c := range map[string]struct {
		edits []string
		due   string
	}{
		"the same unit":    {nil, "2026-03-19 17:00"},
		"working hours":    {[]string{"3 working days", "12 working hours"}, "2026-03-17 14:00"},
		"a step in days":   {[]string{"3 working days", "3 days"}, "2026-03-19 17:00"},
		"a timer in days":  {[]string{"5 working days", "7 days", "10 working days", "7 days"}, "2026-03-12 17:00"},
		"a named amount":   {[]string{"{legal: 10 working days}", "{legal: 10 working days, visit: 1 working day}"}, "2026-03-06 17:00"},
		"a share of total": {[]string{"3 working days", "16 of 40 working hours"}, "2026-03-18 09:00"},
	} {
		t.Run(name, func(t *testing.T) {
			o := newDesk(t, c.edits...)
			o.play("02 09:00", "open", "accept")
			o.play("03 09:00", "verify")
			o.due(t, sla.StepTimer, c.due)
		})
	}
}

func TestStepLimitedToCaseTimeLimitGetsExtendedDueDateOfCase(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "verify")
	o.play("05 09:00", "submit")
	o.due(t, "legal", "2026-03-23 17:00")
	o.due(t, sla.StepTimer, "2026-03-23 17:00")
}

func TestReplacementCaseInheritsPausesAndExtensionsOfVoidedCase(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "verify")
	o.play("04 09:00", "bill")
	o.must(o.replace(nil, inMarch("06 09:00"), inMarch("10 09:00")))
	o.play("10 09:00", "open")
	o.due(t, "legal", "2026-03-25 17:00") // 15 working days, without 4 and 5 March
	o.play("10 09:00", "accept")
	o.due(t, "legal", "2026-03-25 17:00")
	if first := o.c.DeclaredTimer("legal").FirstDue; !first.Equal(inMarch("09 17:00")) {
		t.Errorf("first due %v", first.In(local))
	}
	o.refuses(o.try("10 09:00", "verify"), casefile.CodeAtMost)
}

func TestReplacementCaseGetsTimeLimitFromOwnFieldsUnlessAlreadyOverdue(t *testing.T) {
	const limits = `within: [{when: "has(data.large) && data.large", within: 10 working days}, 5 working days]`
	for voided, want := range map[string]string{"06 09:00": "2026-03-16 17:00", "10 09:00": "2026-03-09 17:00"} {
		o := newDesk(t, "within: 5 working days", limits)
		o.play("02 09:00", "open", "accept")
		o.must(o.replace(nil, inMarch(voided), inMarch(voided)))
		o.play(voided, "open large=true", "accept")
		o.due(t, "legal", want)
	}
}

func TestReplacementCaseUnderOtherProcedureCountsFromOriginalTimeOfReceipt(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "verify")
	other := machine(t, strings.Replace(accepted, "procedure: accepted", "procedure: other", 1))
	o.must(o.correctWith(journal.EventVoid, time.Time{}, inMarch("04 09:00")))
	next := following(t, o.world, strings.Replace(accepted, "procedure: accepted", "procedure: other", 1))
	o.world = &world{m: other, org: timeline(t, everyRole(other)), c: next.c}
	o.play("05 09:00", "open", "accept")
	o.due(t, "legal", "2026-03-09 17:00")
}

func TestOfficeClosureEnteredAfterCaseEndsRecomputesDueDateAndLateness(t *testing.T) {
	for name, c := range map[string]struct {
		closed  []string
		due     string
		isLate  bool
		entries string
	}{
		"enough":       {[]string{"2026-03-09", "2026-03-10"}, "2026-03-11 17:00", false, "moved recomputed lifted"},
		"not enough":   {[]string{"2026-03-09"}, "2026-03-10 17:00", true, "moved moved recomputed"},
		"after it":     {[]string{"2026-03-12"}, "2026-03-09 17:00", true, "moved moved moved"},
		"and the step": {[]string{"2026-03-03", "2026-03-04", "2026-03-05", "2026-03-06"}, "2026-03-13 17:00", false, "recomputed lifted lifted"},
	} {
		t.Run(name, func(t *testing.T) {
			o := newDesk(t)
			o.play("02 09:00", "open", "accept")
			o.play("11 09:00", "submit", "sign", "give")
			o.close(inMarch("13 09:00"), c.closed)
			now := inMarch("13 09:00").Add(calendar.Tick)
			isBehind, before := IsBehindConfigLog(o, o.org, o.c, now), len(o.journal)
			o.must(o.enter(nil, now))
			o.due(t, "legal", c.due)
			if o.isOverdue() != c.isLate || o.kinds(3) != c.entries || isBehind != (len(o.journal) > before) || IsBehindConfigLog(o, o.org, o.c, now) {
				t.Errorf("late %v, behind %v\n%s", o.isOverdue(), isBehind, o.story())
			}
			if first := o.c.DeclaredTimer("legal").FirstDue; !first.Equal(inMarch("09 17:00")) {
				t.Errorf("first due %v", first.In(local))
			}
		})
	}
}

func TestCancellingOfficeClosureDoesNotMakeAlreadySignedCaseOverdue(t *testing.T) {
	o := newOffice(t, machine(t, accepted), []string{"2026-03-09", "2026-03-10"})
	o.play("02 09:00", "open", "accept")
	o.play("11 09:00", "submit", "sign")
	o.close(inMarch("12 09:00"), nil)
	o.play("13 09:00", "give")
	o.due(t, "legal", "2026-03-11 17:00")
	if o.isOverdue() {
		t.Errorf("the case is overdue after the closure was withdrawn; want it in time:\n%s", o.story())
	}
}

func TestCaseExtendedAfterExpiryStaysOverdueIfOfficeClosureDoesNotCoverDelay(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept")
	o.play("12 09:00", "verify")
	o.close(inMarch("13 09:00"), []string{"2026-03-09"})
	o.must(o.enter(nil, inMarch("13 10:00")))
	o.due(t, "legal", "2026-03-24 17:00")
	if !o.isOverdue() {
		t.Errorf("the timer ran out on the 10th, before the extension\n%s", o.story())
	}
}

// The audit asks what would have been late without a closure. It must see inherited timers and extended steps.
func TestLatenessComputedWithoutOfficeClosuresCountsInheritedTimersAndExtensions(t *testing.T) {
	for signed, want := range map[string]bool{"23 09:00": false, "24 09:00": true} {
		o := newOffice(t, machine(t, accepted), []string{"2026-03-12"})
		o.play("02 09:00", "open", "accept", "verify")
		o.must(o.replace(nil, inMarch("04 09:00"), inMarch("04 09:00")))
		o.play("04 09:00", "open", "accept", "submit")
		o.play(signed, "sign")
		if got := o.wouldBeLate("legal"); got != want {
			t.Errorf("signed on %s: late without the closure: %v", signed, got)
		}
	}
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", "verify")
	o.play("19 09:00", "submit")
	if o.wouldBeLate(sla.StepTimer) {
		t.Error("the step was extended until the 19th")
	}
}

func TestLatenessComputedWithoutOfficeClosuresIgnoresExtensionThatWouldBeTooLate(t *testing.T) {
	// The closure moves the due date from the 9th to the 10th, on which the extension comes.
	o := newOffice(t, machine(t, accepted), []string{"2026-03-05"})
	o.play("02 09:00", "open", "accept")
	o.play("10 09:00", "verify")
	if !o.wouldBeLate("legal") {
		t.Error("punctual without the closure that let the extension come in time")
	}

	o.close(inMarch("11 09:00"), nil)
	o.play("12 09:00", "submit")
	if o.wouldBeLate("legal") {
		t.Error("late under the calendar that the case has anyway")
	}
}

func TestExtendingPausedOverdueTimerClearsExpiry(t *testing.T) {
	o := newDesk(t, "      paid:", "      verify: {at_most: 1, extends: {legal: 10 working days}}\n      paid:")
	o.play("02 09:00", "open", "accept")
	o.play("11 09:00", "bill", "verify")

	var decision Decision
	o.must(Decide(o.m, closedOn(t, nil), o.org, o.c, o.cmd("desk-1-b paid"), inMarch("12 09:00"), &decision))

	endsExpiry := func(change sla.Change) bool { return change.Kind == sla.Resume && change.DueAhead }
	if !slices.ContainsFunc(decision.Entries[0].TimerChanges, endsExpiry) {
		t.Error("the timer is still expired after the resumption, want it running")
	}
}

// wouldBeLate reports whether a run of a timer would have been late under a calendar without closures.
func (o *office) wouldBeLate(timer string) bool {
	runs, err := WhatIf(Assumptions{Calendar: closedOn(o.tb, nil)}, o, o.c, o.journal, o.c.At)
	o.must(err)
	return slices.ContainsFunc(runs, func(r WhatIfRun) bool { return r.Timer == timer && r.WouldBeLate })
}

func TestReplacementCaseMayRepeatDocumentRequestOnlyIfItWasUnanswered(t *testing.T) {
	const ask = "ask reason=x lacks=plan"
	o := newDesk(t)
	o.play("02 09:00", "open", "accept", ask)
	o.must(o.replace(nil, inMarch("03 09:00"), inMarch("03 09:00")))
	o.play("03 09:00", "open", "accept", ask)
	o.play("04 09:00", "supplied")
	o.must(o.replace(nil, inMarch("05 09:00"), inMarch("05 09:00")))
	o.play("05 09:00", "open", "accept")
	o.refuses(o.try("05 09:00", ask), casefile.CodeAtMost)
	o.due(t, "legal", "2026-03-11 17:00")
}

func TestRepeatingExtendingTransitionInReplacementCaseAddsNoMoreTime(t *testing.T) {
	o := newDesk(t, "10 working days}}", "10 working days}, to: approve}")
	o.play("02 09:00", "open", "accept", "verify")
	o.must(o.replace(nil, inMarch("03 09:00"), inMarch("03 09:00")))
	o.play("03 09:00", "open", "accept", "verify")
	o.due(t, "legal", "2026-03-23 17:00")
}

func TestReplacementCaseUsesTimeLimitOfItsOwnProcedureVersion(t *testing.T) {
	o := newDesk(t, "within: 5 working days", "within: 20 working days")
	o.play("02 09:00", "open", "accept", "verify")
	o.must(o.replace(nil, inMarch("03 09:00"), inMarch("03 09:00")))
	o.m = machine(t, accepted)
	o.play("03 09:00", "open", "accept")
	o.due(t, "legal", "2026-03-23 17:00")
}

func TestReplacementCaseRestartsStoppedTimerIfFirstStateStartsIt(t *testing.T) {
	o := newDesk(t, "starts: [work]", "starts: [arrived, work]")
	o.play("02 09:00", "open", "ask reason=x lacks=plan")
	o.must(o.replace(nil, inMarch("10 09:00"), inMarch("10 09:00")))
	o.play("10 09:00", "open")
	o.due(t, "legal", "2026-03-17 17:00")
}

func TestVoidingAndReplacingRefusedCaseKeepsOriginalDueDate(t *testing.T) {
	o := newDesk(t, "      submit:", "      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: returned}\n      submit:",
		"[asked, collect]", "[asked, collect, returned]",
		"  done:", "  refused: {title: Từ chối | Refused, outcome: refused}\n"+
			"  returned: {owner: desk, duty: Trả | Return, waits_for: applicant, within: 5 days, transitions: {over: {title: Hết | Over, after: expiry, to: refused}}}\n  done:")
	o.play("02 09:00", "open", "accept", "refuse reason=x")
	o.must(o.replace(nil, inMarch("04 09:00"), inMarch("04 09:00")))
	o.play("05 09:00", "open", "accept")
	o.due(t, "legal", "2026-03-09 17:00")
}

func TestTimedOutCaseCanBeReopenedIfOfficeWasClosedOnItsLastDay(t *testing.T) {
	o := newDesk(t, "60 days", "7 days")
	o.play("02 09:00", "open", "accept", "ask reason=x lacks=plan")
	o.close(inMarch("11 08:00"), []string{"2026-03-09"})
	_ = o.enter(nil, inMarch("11 09:00")) // the case lapses
	o.refuses(o.try("11 09:00", journal.EventReopen+" reason=x plan", "11 08:30"), casefile.CodeNeeds)
	o.must(o.try("11 09:00", journal.EventReopen+" reason=x plan", "10 09:00"))
	o.must(o.enter(o.cmd("desk-1-a "+journal.EventConfirm), inMarch("11 09:00")))
	o.due(t, "legal", "2026-03-17 17:00")
}
