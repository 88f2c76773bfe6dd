package report_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// kioskProcedure has a draft of 4 working hours, an approval of 8 that can send it back, and a wait for the police.
const kioskProcedure = `
language: 1
procedure: kiosk
version: 1
title: Ki-ốt | Kiosk
legal: {basis: [Quy chế chợ]}
roles: {desk: Một cửa | Desk, market: Quản lý chợ | Market officer}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế chợ], within: 5 working days}
open: {title: Tiếp nhận | Receive, by: [desk], to: draft}
states:
  draft:
    owner: market
    duty: Soạn | Draft
    within: 4 working hours
    transitions:
      submit: {title: Trình | Submit, to: approve}
      consult: {title: Hỏi | Consult, to: police}
  police:
    owner: market
    duty: Chờ công an | Await the police
    waits_for: agency
    agency: Công an | Police
    within: 16 working hours
    transitions:
      answered: {title: Đã trả lời | Answered, at_most: 2, to: draft}
      give_up: {title: Thôi chờ | Stop waiting, to: approve}
  approve:
    owner: desk
    duty: Duyệt | Approve
    within: 8 working hours
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: draft}
  granted: {title: Đã cấp | Granted, outcome: done}
`

// newKioskMarket returns the market, which runs the procedure kiosk in place of stall.
func newKioskMarket(t *testing.T) market {
	m := market{VirtualCity(t)}
	_, err := admin.For(m.Client).Publish(t.Context(), source.File{Name: "kiosk.yaml", Text: []byte(kioskProcedure)})
	Must(t, err)
	m.Load(strings.Replace(marketWard, "stall", "kiosk", 1))
	m.Client = m.Engine.Operator().InDistrict("town")
	return m
}

// fileKiosks has Em open some cases at 8:00 on a day of March.
func (m market) fileKiosks(day, count int) (ids []string) {
	m.T.Helper()
	for range count {
		opening := engine.Opening{Procedure: "kiosk", Command: engine.Command{Actor: "em", At: on(3, day, 8)}}
		opened, err := m.OpenCase(m.T.Context(), opening)
		Must(m.T, err)
		ids = append(ids, opened.Case)
	}
	return ids
}

// wantMap checks the procedure map of kiosk, and returns it. The lines in want describe the steps first, and then the
// transitions.
func (m market) wantMap(period view.Period, want ...string) report.ProcedureMap {
	m.T.Helper()
	doc, err := report.For(m.Client).Procedure(m.T.Context(), "kiosk", period)
	Must(m.T, err)

	hours := func(seconds *int64) any {
		if seconds == nil {
			return "-"
		}
		return float64(*seconds) / 3600
	}
	var got []string
	for _, s := range doc.Steps {
		got = append(got, fmt.Sprintf("%s %s: %d here, %d overdue, %d late; %d measured, %v and %v of %v; %d of %d over by %v",
			s.Number, s.Step, s.Here, s.ResultOverdue, s.StepLate,
			s.Measured, hours(s.MedianSeconds), hours(s.P90Seconds), hours(s.AllowedSeconds), s.Over, s.Cases, hours(&s.OverrunSeconds)))
	}
	for _, transition := range doc.Transitions {
		got = append(got, fmt.Sprintf("%s>%s %d, back %t", Deref(transition.From), transition.To, transition.Count, transition.SendsBack))
	}
	if !slices.Equal(got, want) {
		m.T.Errorf("the map of %q is\n%s\nwant\n%s", period, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	return doc
}

func TestProcedureMapSumsStateVisitsAndCountsOpenCasesOnlyToday(t *testing.T) {
	m := newKioskMarket(t)
	ids := m.fileKiosks(9, 4)
	quick, returned, consulted, shelved := ids[0], ids[1], ids[2], ids[3]

	m.MustDo(quick, "submit", "gam", on(3, 9, 9))
	m.MustDo(consulted, "consult", "hoa", on(3, 9, 9))
	m.MustDo(quick, "grant", "dao", on(3, 9, 10))
	m.MustDo(returned, "submit", "gam", on(3, 9, 11))
	m.withReason(returned, "send_back", "dao", on(3, 9, 12))
	m.MustDo(consulted, "answered", "hoa", on(3, 9, 15))
	m.MustDo(returned, "submit", "gam", on(3, 9, 16))
	m.MustDo(consulted, "submit", "hoa", on(3, 9, 16))
	m.MustDo(returned, "grant", "dao", on(3, 10, 9))

	// The drafts took 1, 3+3 and 1+1 hours, and the shelved one has taken 9. Only the two granted cases count in sums yet.
	// Both were on time, so the 2 hours by which one draft was over do not count.
	doc := m.wantMap("",
		"1 draft: 1 here, 0 overdue, 1 late; 4 measured, 2 and 9 of 4; 0 of 2 over by 0",
		"2 approve: 1 here, 0 overdue, 0 late; 3 measured, 2 and 3 of 8; 0 of 2 over by 0",
		"A1 police: 0 here, 0 overdue, 0 late; 1 measured, 5 and 5 of -; 0 of 0 over by 0",
		">draft 4, back false",
		"draft>approve 4, back false",
		"draft>police 1, back false",
		"approve>draft 1, back true",
		"approve>granted 2, back false",
		"police>draft 1, back false")
	if doc.Pending != 2 || doc.Bottleneck != nil || doc.Period != "2026-W08..2026-W11" {
		t.Errorf("%d pending in %s, and the bottleneck is %q", doc.Pending, doc.Period, Deref(doc.Bottleneck))
	}

	// Both open cases miss their due date on Monday 16 March, so they belong to the next week. The queue is still today's.
	m.MustDo(shelved, engine.Claim, "gam", on(3, 18, 8))
	m.wantMap("2026-W11",
		"1 draft: 1 here, 1 overdue, 0 late; 2 measured, 1 and 6 of 4; 0 of 2 over by 0",
		"2 approve: 1 here, 1 overdue, 0 late; 2 measured, 1 and 3 of 8; 0 of 2 over by 0",
		"A1 police: 0 here, 0 overdue, 0 late; 0 measured, - and - of -; 0 of 0 over by 0",
		">draft 2, back false",
		"draft>approve 3, back false",
		"approve>draft 1, back true",
		"approve>granted 2, back false")

	// By then the shelved draft has taken seven days of 8 hours, and the approval 7 hours less.
	doc = m.wantMap("2026-W12",
		"1 draft: 1 here, 1 overdue, 0 late; 2 measured, 2 and 56 of 4; 1 of 2 over by 52",
		"2 approve: 1 here, 1 overdue, 0 late; 1 measured, 49 and 49 of 8; 1 of 1 over by 41",
		"A1 police: 0 here, 0 overdue, 0 late; 1 measured, 5 and 5 of -; 0 of 1 over by 0",
		">draft 2, back false",
		"draft>approve 1, back false",
		"draft>police 1, back false",
		"police>draft 1, back false")
	if got := Deref(doc.Bottleneck); got != "draft" {
		t.Errorf("the bottleneck is %q, want draft", got)
	}
}

// A case that belongs to no period yet has the day number 0, which must not be mistaken for 1 January 1970.
func TestProcedureMapDoesNotCountUndatedOpenCaseIn1970(t *testing.T) {
	m := newKioskMarket(t)
	m.fileKiosks(9, 1)
	m.wantMap("1969-W01..2026-W10",
		"1 draft: 1 here, 0 overdue, 0 late; 0 measured, - and - of -; 0 of 0 over by 0",
		"2 approve: 0 here, 0 overdue, 0 late; 0 measured, - and - of -; 0 of 0 over by 0",
		"A1 police: 0 here, 0 overdue, 0 late; 0 measured, - and - of -; 0 of 0 over by 0")
}

func TestProcedureMapRejectsUnknownProcedureAndInvalidPeriod(t *testing.T) {
	reports := report.For(newKioskMarket(t).Client)
	for _, test := range []struct {
		name   string
		period view.Period
		want   error
	}{
		{"nothing", "", errs.ErrNotFound},
		{"permit", "", errs.ErrNotFound}, // only another district runs it
		{"kiosk", "2025-W53", errs.ErrInvalid},
		{"kiosk", "2026-W12..2026-W11", errs.ErrInvalid},
		{"kiosk", "2020-W01", nil},
	} {
		if _, err := reports.Procedure(t.Context(), test.name, test.period); !errors.Is(err, test.want) {
			t.Errorf("%s in %q: %v, want %v", test.name, test.period, err, test.want)
		}
	}
}

func TestProcedureMapWorksAfterDistrictDropsProcedure(t *testing.T) {
	m := newKioskMarket(t)
	m.fileKiosks(3, 2)

	neverRun := strings.Replace(kioskProcedure, "version: 1", "version: 2", 1)
	_, err := admin.For(m.Client).Publish(t.Context(), source.File{Name: "kiosk.yaml", Text: []byte(neverRun)})
	Must(t, err)
	m.Load(strings.Replace(marketWard, "{stall: {version: 1}}", "{}", 1))

	doc, err := report.For(m.Client).Procedure(t.Context(), "kiosk", "")
	Must(t, err)
	if doc.Version != 1 || doc.Step("draft").Here != 2 {
		t.Errorf("the map is of version %d with %d drafts, want version 1 with 2", doc.Version, doc.Step("draft").Here)
	}
}
