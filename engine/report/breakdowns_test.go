package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// A permit that is received at 09:00 on a Monday is due at 17:00 on the next one. A step that begins at 09:00 is
// allowed 15 working hours, until 17:00 on the following day.

func overviewIn(c *City, district string, period view.Period) report.City {
	c.T.Helper()
	doc, err := report.For(c.InDistrict(district)).Overview(c.T.Context(), report.OverviewQuery{Period: period})
	Must(c.T, err)
	return doc
}

// stepsOfUnits describes the units of an overview.
func stepsOfUnits(doc report.City) (units []string) {
	for _, u := range doc.Units {
		units = append(units, fmt.Sprintf("%s %v of %d, %v h", u.Unit, u.Over, u.Count, float64(u.OverrunSeconds)/3600))
	}
	return units
}

// lostHours describes the time lost in an overview.
func lostHours(doc report.City) string {
	var parties []string
	for _, charge := range doc.Lost {
		parties = append(parties, fmt.Sprintf("%s %v", charge.Party.Title, float64(charge.Seconds)/3600))
	}
	return strings.Join(parties, ", ")
}

// openMany opens permits in the district of the city's client.
func openMany(c *City, n int) (ids []string) {
	for range n {
		ids = append(ids, c.OpenNow())
	}
	return ids
}

func moveAll(c *City, ids []string, event, officer string, at time.Time) {
	c.T.Helper()
	for _, id := range ids {
		c.MustDo(id, event, officer, at)
	}
}

func wantText(t *testing.T, doc report.City, want ...string) {
	t.Helper()
	text := strings.Join(strings.Fields(render.Text(doc, i18n.EN)), " ")
	for _, part := range want {
		if !strings.Contains(text, part) {
			t.Errorf("the text lacks %q:\n%s", part, render.Text(doc, i18n.EN))
		}
	}
}

// Of the 100 cases that fall due in March, 25 are late and 15 are withdrawn.
func TestOverviewRanksDistrictsByMissedDueDatesAndPraisesNoDistrictThatMissedOne(t *testing.T) {
	c := overviewCity(t)
	wards, cases := map[string]*City{}, map[string][]string{}
	for name, n := range map[string]int{"brisk": 32, "picky": 32, "shelving": 32, "hamlet": 4} {
		wards[name] = addWard(c, StaffedWard, name)
		cases[name] = openMany(wards[name], n)
	}

	moveAll(wards["picky"], cases["picky"][17:], "withdraw", "applicant", march(3, 9))
	punctual := map[string]int{"brisk": 32, "picky": 17, "shelving": 8, "hamlet": 3}
	for name, n := range punctual {
		moveAll(wards[name], cases[name][:n], "pass", "an", march(3, 9))
		moveAll(wards[name], cases[name][:n], "sign", "chi", march(3, 9))
	}
	Must(t, c.Advance(t.Context(), march(31+2, 9))) // the late cases are still open, so March has no late result
	Must(t, c.RunOnce(t.Context()))

	doc := overviewIn(c, "", "2026-03")
	if got := doc.Districts[0].District + " " + doc.Districts[1].District; got != "shelving hamlet" {
		t.Errorf("the first districts are %s", got)
	}
	// A case that is withdrawn before its due date is on time, but earns no praise.
	if got := fmt.Sprint(doc.Praised); got != "[brisk]" {
		t.Errorf("praised: %s", got)
	}
	wantText(t, doc, "shelving had the most late cases: 24 of its 32.", "brisk had all 32 applications on time.")
}

// The office keeps every case for too long. In March it makes 18 of 24 late, and in April 2 of 24, each with an overrun
// of 34 hours. The other cases overrun the step by 2 hours, but are on time.
func TestBottleneckCountsOnlyOverrunOfLateCases(t *testing.T) {
	c := overviewCity(t)
	for _, month := range []struct{ monday, slow int }{{2, 18}, {31 + 6, 2}} {
		Must(t, c.Advance(t.Context(), march(month.monday, 9)))
		ids := openMany(c, 24)
		moveAll(c, ids, "pass", "an", march(month.monday, 9))
		moveAll(c, ids[month.slow:], "sign", "chi", march(month.monday+2, 10))
		moveAll(c, ids[month.slow:], "give", "an", march(month.monday+2, 10))
		moveAll(c, ids[:month.slow], "sign", "chi", march(month.monday+8, 10))
		moveAll(c, ids[:month.slow], "give", "an", march(month.monday+8, 10))
	}
	Must(t, c.RunOnce(t.Context()))

	inMarch := report.StepFigures{Cases: 24, Over: 18, OverrunSeconds: 18 * 34 * 3600}
	inApril := report.StepFigures{Cases: 24, Over: 2, OverrunSeconds: 2 * 34 * 3600}
	want := []report.Bottleneck{{
		Procedure: "permit", Step: "sign", StepFigures: inApril,
		Months: []report.StepMonth{
			{Month: "2025-11"}, {Month: "2025-12"}, {Month: "2026-01"}, {Month: "2026-02"},
			{Month: "2026-03", StepFigures: inMarch}, {Month: "2026-04", StepFigures: inApril},
		},
		ProcedureTitle: "Permit", Title: "Sign",
	}}
	april := overviewIn(c, "ward", "2026-04")
	if diff := cmp.Diff(want, april.Bottlenecks); diff != "" {
		t.Errorf("bottlenecks of April (-want +got):\n%s", diff)
	}
	wantText(t, april, "Bottleneck: Sign (Permit) ran over its limit in", "Desk did 20 or more steps, made no case late")

	for _, period := range []view.Period{"2026-Q1", "2026-Q2"} {
		if doc := overviewIn(c, "ward", period); fmt.Sprint(doc.Praised) != "[desk]" {
			t.Errorf("%s: %q are praised", period, doc.Praised)
		}
	}
}

// The case is late in March, and its summary was written at 09:00. The desk's overrun is 41 hours then, and 43 at
// 11:00.
func TestMonthlyBottleneckFiguresCountOverrunOfOpenCaseUpToNow(t *testing.T) {
	c := overviewCity(t)
	c.OpenNow()
	Must(t, c.Advance(t.Context(), march(11, 9)))
	Must(t, c.RunOnce(t.Context()))
	Must(t, c.Store.Advance(t.Context(), march(11, 11)))

	got := overviewIn(c, "ward", "2026-03").Bottlenecks[0]
	want := report.StepFigures{Cases: 1, Over: 1, OverrunSeconds: 43 * 3600}
	if got.StepFigures != want || got.Months[5].StepFigures != want {
		t.Errorf("the bottleneck is %+v, want %+v in both the period and March", got, want)
	}
}

// The desk is 41 hours over when it passes on the case, which is late by then. The office then adds 73 of its own.
func TestStepOverrunAfterCasesDueDateIsStillAttributedToUnit(t *testing.T) {
	c := overviewCity(t)
	id := c.OpenNow()
	c.MustDo(id, "pass", "an", march(11, 9))
	Must(t, c.RunOnce(t.Context()))

	Must(t, c.Store.Advance(t.Context(), march(13, 11)))
	if got := lostHours(overviewIn(c, "ward", "2026-03")); got != "Desk 41, Office 3" {
		t.Errorf("while the case is open: %s", got)
	}

	c.MustDo(id, "sign", "chi", march(26, 9))
	Must(t, c.RunOnce(t.Context()))
	doc := overviewIn(c, "ward", "2026-03")
	if got := lostHours(doc); got != "Office 73, Desk 41" {
		t.Errorf("after the result: %s", got)
	}

	// A report that ends before the office got the case has the same hours, because all of a case's time counts on the
	// day that it missed its due date, the 9th. The office is under the desk.
	office, desk := doc.Units[0].Steps, doc.Units[1].Steps
	for unit, want := range map[string][]report.Steps{"office": {office}, "desk": {office, desk}} {
		units := c.WardReport(report.ReportQuery{From: "2026-03-09", To: "2026-03-09", Unit: unit}).Units
		if !slices.EqualFunc(units, want, func(u report.UnitReport, steps report.Steps) bool { return u.Steps == steps }) {
			t.Errorf("the report on %s has %+v, and the overview %+v", unit, units, want)
		}
	}
	if units := c.WardReport(report.ReportQuery{From: "2026-03-10"}).Units; len(units) > 0 {
		t.Errorf("the case counts again after its due date: %+v", units)
	}
}

func TestAUnitKeepsItsFiguresUnderANewTitle(t *testing.T) {
	c := overviewCity(t)
	id := c.OpenNow()
	c.MustDo(id, "pass", "an", Monday)
	c.MustDo(id, "sign", "chi", march(10, 8))
	for i, title := range []string{"Chancery", "Cabinet", "Bureau"} {
		Must(t, c.Advance(t.Context(), march(10+15*i, 9))) // the last is in April
		c.Load(Replaced(StaffedWard, "| Office", "| "+title))
	}

	doc := overviewIn(c, "ward", "2026-03")
	if office := doc.Unit("ward", "office"); office.Title != "Cabinet" || fmt.Sprint(office.FormerTitles) != "[Office Chancery]" {
		t.Errorf("the office: %+v", office)
	}
	if desk := doc.Unit("ward", "desk"); desk.FormerTitles == nil || len(desk.FormerTitles) > 0 {
		t.Errorf("the desk: %+v", desk)
	}
	if got := lostHours(doc); got != "Cabinet (now Bureau) (formerly Office; Chancery) 32" {
		t.Errorf("lost hours = %q, want 32 for “Cabinet (now Bureau) (formerly Office; Chancery)”", got)
	}
}

func TestOverviewPraisesUnitOnlyWithTwentyStepsAndNoFinding(t *testing.T) {
	c := overviewCity(t)
	expect := func(when string, want ...string) {
		t.Helper()
		if got := overviewIn(c, "ward", "2026-03").Praised; !slices.Equal(got, want) {
			t.Errorf("%s, the overview praises %q", when, got)
		}
	}

	ids := openMany(c, 21)
	moveAll(c, ids, "pass", "an", Monday)
	moveAll(c, ids[:19], "sign", "chi", march(2, 10))
	expect("after 19 cases")
	c.MustDo(ids[19], "sign", "chi", march(2, 10))
	expect("after 20 cases", "desk", "office")

	for range 3 {
		back := engine.Command{Event: "back", Actor: "chi", Input: map[string]any{engine.KeyReason: "Check it"}}
		Must(t, ErrOf(c.Do(t.Context(), ids[20], back)))
		c.MustDo(ids[20], "pass", "an", march(2, 10))
	}
	expect("after the office has returned a case three times", "desk")
}
