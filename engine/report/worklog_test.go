package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
)

// A transition that is taken back counts as nobody's work, and makes nobody an assignee.
func TestTakenBackTransitionCountsAsNobodysWork(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
	c.MustDo(id, engine.TakeBack, "an", Monday.Add(time.Hour+9*time.Minute))
	if v := c.CaseOf("ward", id); v.State != "check" || v.Assignee.Unit != "desk" {
		t.Errorf("case after taking the move back = %+v, want it in check at the desk", v)
	}
	done, err := report.For(c.Client).WorkLog(t.Context(), "an", "2026-03")
	if err != nil || len(done.Items) != 1 || done.Items[0].Step != nil {
		t.Errorf("WorkLog = %+v, %v; want one item, without a step", done, err)
	}
	if rows := c.CaseOf("ward", id).Breakdown.Steps; len(rows) != 1 || Deref(rows[0].Step) != "check" {
		t.Errorf("steps of the account = %+v, want only check", rows)
	}
	c.CheckAudit()
}

// stallProcedure allows 24 working hours for its examination, and a working day has 8.
const stallProcedure = `
language: 1
procedure: stall
version: 1
title: Sạp chợ | Market stall
legal: {basis: [Quy chế chợ]}
roles: {desk: Một cửa | Desk, market: Quản lý chợ | Market officer}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế chợ], within: 5 working days}
open: {title: Tiếp nhận | Receive, by: [desk], to: examine}
states:
  examine:
    owner: market
    duty: Xem xét | Examine
    within: 24 working hours
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
`

// marketWard has four market officers, and a head who has no role.
const marketWard = `
language: 1
district: town
calendar: weekdays
units:
  desk: {title: Một cửa | Desk, head: dao, officers: {dao: [desk], em: [desk]}}
  market: {title: Chợ | Market, head: khoa, officers: {khoa: [], gam: [market], hoa: [market], lan: [market], mai: [market]}}
roles: {desk: [desk], market: [market]}
procedures: {stall: {version: 1}}
`

// market is a district that runs the procedure stall.
type market struct{ *City }

func newMarket(t *testing.T, leave string) market {
	m := market{VirtualCity(t)}
	_, err := admin.For(m.Client).Publish(t.Context(), source.File{Name: "stall.yaml", Text: []byte(stallProcedure)})
	Must(t, err)
	m.Load(marketWard + leave)
	m.Client = m.Engine.Operator().InDistrict("town")
	return m
}

// on returns an hour of a day in 2026, in Viet Nam. 9 March is a Monday.
func on(month time.Month, day, hour int) time.Time {
	return time.Date(2026, month, day, hour-7, 0, 0, 0, time.UTC)
}

// receive has Em open a case, which may replace a voided one.
func (m market) receive(at time.Time, follows string) engine.Result {
	m.T.Helper()
	opening := engine.Opening{Procedure: "stall", Follows: follows, Command: engine.Command{Actor: "em", At: at}}
	opened, err := m.OpenCase(m.T.Context(), opening)
	Must(m.T, err)
	return opened
}

// withReason sends a command that needs a reason.
func (m market) withReason(id, event, actor string, at time.Time) {
	m.T.Helper()
	cmd := engine.Command{Event: event, Actor: actor, At: at, Input: map[string]any{engine.KeyReason: "nhầm"}}
	Must(m.T, ErrOf(m.Do(m.T.Context(), id, cmd)))
}

// wantLog compares an officer's log with some lines, and returns it.
func (m market) wantLog(officer, month string, want ...string) report.WorkLog {
	m.T.Helper()
	log, err := report.For(m.Client).WorkLog(m.T.Context(), officer, month)
	Must(m.T, err)

	var got []string
	for _, work := range log.Items {
		line := "received"
		if work.Step != nil {
			line = fmt.Sprintf("held %g of %g, over %g, finished %t",
				work.Held/3600, Deref(work.Allowed)/3600, work.Overrun/3600, work.Finished)
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		m.T.Errorf("the log of %s for %s is %q, want %q", officer, month, got, want)
	}
	return log
}

// wantCharges checks that the total overrun in an officer's work log equals what the time breakdowns of the given cases
// charge to that officer.
func (m market) wantCharges(log report.WorkLog, cases ...string) {
	m.T.Helper()
	var logged, charged float64
	for _, work := range log.Items {
		logged += work.Overrun
	}
	for _, id := range cases {
		for _, step := range m.CaseOf("town", id).Breakdown.Steps {
			for _, charge := range step.Charges {
				if Deref(charge.Party.Officer) == log.Officer {
					charged += float64(charge.Seconds)
				}
			}
		}
	}
	if logged != charged {
		m.T.Errorf("the log of %s has %g seconds of excess, and the accounts charge %g", log.Officer, logged, charged)
	}
}

// One case lies unassigned for four days, and Hoa then needs two. Gấm keeps another for five days, and Hoa then needs one.
func TestWorkLogChargesOfficerWhoDelayedCaseNotWhoFinishedIt(t *testing.T) {
	m := newMarket(t, "")
	unassigned := m.receive(on(3, 9, 9), "").Case
	shelved := m.receive(on(3, 9, 9), "").Case
	m.MustDo(shelved, engine.Claim, "gam", on(3, 9, 9))
	m.MustDo(unassigned, engine.Claim, "hoa", on(3, 13, 9))
	m.MustDo(shelved, engine.Release, "gam", on(3, 16, 9))
	m.MustDo(shelved, engine.Claim, "hoa", on(3, 16, 9))
	m.MustDo(unassigned, "grant", "hoa", on(3, 17, 9))
	m.MustDo(shelved, "grant", "hoa", on(3, 17, 9))

	hoa := m.wantLog("hoa", "2026-03", "held 16 of 24, over 0, finished true", "held 8 of 24, over 0, finished true")
	gam := m.wantLog("gam", "2026-03", "held 40 of 24, over 24, finished false")
	em := m.wantLog("em", "2026-03", "received", "received")
	m.wantCharges(hoa, unassigned, shelved)
	m.wantCharges(gam, unassigned, shelved)

	// The market's officers did 2, 1, 0 and 0 steps. Khoa has no role, and a receipt is no step.
	if hoa.Steps != 2 || gam.Steps != 1 || em.Steps != 0 || Deref(gam.UnitMedianSteps) != 0.5 {
		t.Errorf("steps %d, %d and %d, median %v", hoa.Steps, gam.Steps, em.Steps, Deref(gam.UnitMedianSteps))
	}
	if want := (report.WorkTotals{Count: 1}); gam.WorkTotals != want || hoa.InTime != 2 || em.NoDue != 2 {
		t.Errorf("totals %+v, %+v and %+v", gam.WorkTotals, hoa.WorkTotals, em.WorkTotals)
	}
	if khoa := m.wantLog("khoa", "2026-03"); khoa.UnitMedianSteps != nil {
		t.Errorf("an officer without a role has the median %v", *khoa.UnitMedianSteps)
	}
}

// The case is overdue on 16 March, and gets no entry after that.
func TestIdleOverdueCaseAppearsOnlyInWorkLogOfCurrentMonth(t *testing.T) {
	m := newMarket(t, "")
	id := m.receive(on(3, 9, 9), "").Case
	m.MustDo(id, engine.Claim, "gam", on(3, 9, 9))
	Must(t, m.Engine.Advance(t.Context(), on(4, 6, 9)))

	for range 2 { // without summaries, and with them
		m.wantLog("gam", "2026-03")
		m.wantCharges(m.wantLog("gam", "2026-04", "held 160 of 24, over 136, finished false"), id)
		Must(t, m.Engine.RunOnce(t.Context()))
	}
}

// The case lies in the unit for 40 hours, of which Gấm holds it for the first. Her head then takes it from her.
func TestOverrunStepIsLoggedInMonthOfItsTransitionAndNotAsOnTime(t *testing.T) {
	m := newMarket(t, "")
	id := m.receive(on(3, 30, 9), "").Case
	m.MustDo(id, engine.Claim, "gam", on(3, 30, 9))
	m.MustDo(id, engine.Release, "khoa", on(3, 30, 10))
	m.MustDo(id, "grant", "gam", on(4, 6, 9))

	m.wantLog("gam", "2026-03")
	text := render.Text(m.wantLog("gam", "2026-04", "held 1 of 24, over 0, finished true"), "en")
	if !strings.Contains(text, "the step overran by 16 h, which is not charged to this officer by name") || strings.Contains(text, "ON TIME") {
		t.Errorf("work log of April:\n%s\nwant the step 16 h over with no excess of their own, and no “ON TIME”", text)
	}
}

func TestReleasingAndReclaimingCaseDoesNotResetOfficersAllowedTimeInWorkLog(t *testing.T) {
	m := newMarket(t, "")
	id := m.receive(on(3, 9, 9), "").Case
	m.MustDo(id, engine.Claim, "gam", on(3, 9, 9))
	m.MustDo(id, engine.Release, "gam", on(3, 11, 9))
	m.MustDo(id, engine.Claim, "gam", on(3, 11, 9))
	m.MustDo(id, "grant", "gam", on(3, 13, 9))
	m.wantLog("gam", "2026-03", "held 32 of 24, over 8, finished true")
}

func TestZeroLengthStateVisitIsLoggedForOfficerWhoEndedIt(t *testing.T) {
	m := newMarket(t, "")
	id := m.receive(on(3, 9, 9), "").Case
	m.MustDo(id, engine.Claim, "hoa", on(3, 9, 9))
	m.MustDo(id, engine.Release, "hoa", on(3, 9, 9))
	m.MustDo(id, "grant", "gam", on(3, 9, 9))
	m.wantLog("gam", "2026-03", "held 0 of 24, over 0, finished true")
	m.wantLog("hoa", "2026-03")
}

func TestWorkLogExcludesLeaveFromHeldTime(t *testing.T) {
	m := newMarket(t, `leave: [{officer: gam, from: "2026-03-10", to: "2026-03-10"}]`)
	id := m.receive(on(3, 9, 9), "").Case
	m.MustDo(id, engine.Claim, "gam", on(3, 9, 9))
	m.MustDo(id, "grant", "gam", on(3, 16, 9))
	m.wantCharges(m.wantLog("gam", "2026-03", "held 32 of 24, over 8, finished true"), id)
}

func TestWorkLogStopsCountingRefusedCaseAsFinishedOnceItIsReopened(t *testing.T) {
	m := newMarket(t, "")
	id := m.receive(on(3, 9, 9), "").Case
	m.MustDo(id, engine.Claim, "gam", on(3, 9, 9))
	m.withReason(id, "refuse", "gam", on(3, 10, 9))
	m.wantLog("gam", "2026-03", "held 8 of 24, over 0, finished true")

	m.withReason(id, engine.Reopen, "gam", on(3, 11, 9))
	m.MustDo(id, engine.Confirm, "khoa", on(3, 11, 9))
	m.wantLog("gam", "2026-03", "held 8 of 24, over 0, finished false")
}

// Gấm has kept a case for four days when it is voided. It is replaced only in the next month.
func TestWorkLogCountsTimeOfVoidedCaseOnceAfterItIsReplaced(t *testing.T) {
	m := newMarket(t, "")
	voided := m.receive(on(3, 23, 9), "")
	m.MustDo(voided.Case, engine.Claim, "gam", on(3, 23, 9))
	m.withReason(voided.Case, engine.Void, "gam", on(3, 27, 9))
	m.MustDo(voided.Case, engine.Confirm, "khoa", on(3, 27, 9))
	const want = "held 32 of 24, over 8, finished false"
	m.wantCharges(m.wantLog("gam", "2026-03", want), voided.Case)

	replacement := m.receive(on(4, 1, 9), voided.Case)
	m.MustDo(replacement.Case, "grant", "hoa", on(4, 1, 10))
	for range 2 { // without summaries, and with them
		log := m.wantLog("gam", "2026-03", want)
		m.wantCharges(log, replacement.Case)
		if log.Steps != 1 || log.Items[0].Number != replacement.Number {
			t.Errorf("work log of March = %+v, want one step, under the number %s", log, replacement.Number)
		}
		m.wantLog("gam", "2026-04")
		Must(t, m.Engine.RunOnce(t.Context()))
	}

	// The same holds for the officer's time in a report.
	doc, err := report.For(m.Client).Report(t.Context(), report.ReportQuery{Owner: "gam"})
	Must(t, err)
	breakdowns := doc.Districts[0].Breakdowns
	if len(breakdowns) != 1 || breakdowns[0].CaseNumber != replacement.Number || breakdowns[0].Worked != 32*3600 {
		t.Errorf("accounts in the report = %+v, want one of 32 hours, under the number %s", breakdowns, replacement.Number)
	}
}
