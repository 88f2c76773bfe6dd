package city_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// balance is a line of the periodic report.
type balance struct{ carried, received, onTime, late, dropped, remaining, overdue int }

func balanceOf(rows []report.CaseRow) (b balance) {
	count := func(n *int, is bool) {
		if is {
			*n++
		}
	}
	for _, r := range rows {
		count(&b.carried, r.IsCarriedOver)
		count(&b.received, r.IsNew)
		count(&b.onTime, r.IsSettled && !r.IsLate)
		count(&b.late, r.IsLate)
		count(&b.dropped, r.IsDropped)
		count(&b.remaining, r.IsRemaining)
		count(&b.overdue, r.IsOverdue)
	}
	return b
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkMonth compares a district's report, overview and workbook rows for one month or quarter.
func checkMonth(t *testing.T, operator *engine.Client, month view.Period) (balance, report.DistrictReport) {
	client := report.For(operator)
	first, last, _ := month.Dates()
	doc, err := client.Report(t.Context(), report.ReportQuery{From: first.String(), To: last.String()})
	must(t, err)
	overview, err := client.Overview(t.Context(), report.OverviewQuery{Period: month, Rows: true, Findings: true})
	must(t, err)

	d := doc.Districts[0]
	x := d.Cases.Due
	b := balance{d.Cases.Carried, d.Cases.New, x.Early + x.InTime, x.Late, x.Unlimited + x.Stopped, x.Open(), overview.Total().AnyOverdue}
	if b.carried+b.received != b.onTime+b.late+b.dropped+b.remaining {
		t.Errorf("%s, %s does not balance: %+v", d.District, month, b)
	}
	if rows := balanceOf(overview.Rows); rows != b {
		t.Errorf("%s, %s: the workbook has %+v, the report %+v", d.District, month, rows, b)
	}
	if n := overview.Total(); n.OnTime != b.onTime || n.Late() != b.late || n.ResultOverdue+n.StepLate != b.overdue {
		t.Errorf("%s, %s: the overview has %+v, the report %+v", d.District, month, n, b)
	}
	checkFamilies(t, &overview, &d)
	checkHours(t, operator, &overview, &d)
	for _, id := range []string{"on-time", "on-time-received", "progress-766", "one-door-9"} {
		is := func(r report.Reading) bool { return r.Indicator == id }
		if slices.ContainsFunc(d.Readings, is) || !slices.ContainsFunc(overview.Readings, is) {
			t.Errorf("%s, %s: %s must be in the workbook only", d.District, month, id)
		}
	}
	return b, d
}

// checkFamilies compares the findings of an overview, which reads only a part of the log, with those of the report.
func checkFamilies(t *testing.T, overview *report.City, d *report.DistrictReport) {
	var got, want []string
	for _, f := range d.Findings {
		want = append(want, f.Case+" "+f.Indicator)
	}
	for _, f := range d.Offices {
		if finding.FamilyOf(f.Indicator) == finding.OfficeHabits {
			want = append(want, f.Message)
		}
	}
	for _, family := range overview.Families {
		for _, c := range family.Cases {
			for _, f := range family.Findings[c.ID] {
				if !f.At.Before(*d.From) {
					got = append(got, c.ID+" "+f.Indicator)
				}
			}
		}
		for _, unit := range family.Units {
			for _, f := range unit.Findings {
				got = append(got, f.Message)
			}
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("%s, %s: the overview finds\n%q, the report\n%q", d.District, overview.Period, got, want)
	}
}

// Reports, overviews, workbooks and the audit agree in a city with voids, reopenings, child cases and mergers, and each
// month carries over what remained of the one before.
func TestEveryOutputHasTheSameCounts(t *testing.T) {
	testenv.NeedFull(t)
	ctx := t.Context()
	st := memory.New(memory.Config{Virtual: true})
	files := slices.Concat(samples(t), []city.File{city.ScenarioDistrict()}, city.DisruptedDistricts())
	town, err := city.New(ctx, city.Config{Store: st, Procedures: city.World, Seed: 21, Weeks: 6, Rate: 30}, files)
	must(t, err)
	_, err = town.Run(ctx)
	must(t, err)
	must(t, town.Engine.RunOnce(ctx))
	overview, err := report.For(town.Engine.Operator()).Overview(ctx, report.OverviewQuery{Period: "2026"})
	must(t, err)

	var want view.AuditFigures
	var voided, reopened int
	for _, district := range overview.Districts {
		var remaining, received, children int
		for _, month := range []view.Period{"2026-10", "2026-11", "2026-12", "2027-01"} {
			b, d := checkMonth(t, town.Engine.Operator().Within(district.District), month)
			if b.carried != remaining {
				t.Errorf("%s, %s: %d cases are carried over, but %d remained", d.District, month, b.carried, remaining)
			}
			remaining = b.remaining
			received += b.received
			children += d.Children.New
			want.Settled += int64(b.onTime + b.late)
			want.OnTime += int64(b.onTime)
			for _, unit := range d.Corrections {
				voided += unit.Voided
				reopened += unit.Reopened
			}
		}
		if district.Cases != received || district.Children != children {
			t.Errorf("the reports have %d applications and %d child cases, the overview %+v", received, children, district)
		}
		want.Cases += int64(received)
		want.Overdue += int64(district.AnyOverdue)
	}

	verdict, err := audit.Store(ctx, st, nil)
	must(t, err)
	var got view.AuditFigures
	for _, f := range verdict.Figures {
		got.Cases += f.Cases
		got.Overdue += f.Overdue
		got.Settled += f.Settled
		got.OnTime += f.OnTime
	}
	if !verdict.OK || !reflect.DeepEqual(got, want) {
		t.Errorf("%s\nthe audit has %+v, the reports %+v", verdict.Verdict.EN, got, want)
	}
	if len(overview.Lost) == 0 {
		t.Error("the city proves too little: it lost no time")
	}
	merged := len(verdict.Figures) - len(overview.Districts)
	if children := overview.Total().Children; min(voided, reopened, children, merged) == 0 {
		t.Errorf("the city proves too little: %d voids, %d reopenings, %d child cases, %d merged districts", voided, reopened, children, merged)
	}
}

// The overview finds the habits of a later quarter as the report does, although it skips the beginning of the log.
func TestTheOverviewFindsTheHabitsOfTheReport(t *testing.T) {
	testenv.NeedFull(t)
	ctx := t.Context()
	framework, err := report.Framework("")
	must(t, err)

	// The habit alternates with its control, and the seed decides which comes first.
	for period, seed := range map[view.Period]uint64{"2026-Q4": 22, "2027-Q1": 21} {
		st := memory.New(memory.Config{Virtual: true})
		config := city.Config{Store: st, Procedures: city.World, Seed: seed, Weeks: 18, Rate: 50}
		town, err := city.New(ctx, config, city.HabitDistricts(framework, ""))
		must(t, err)
		_, err = town.Run(ctx)
		must(t, err)
		must(t, town.Engine.RunOnce(ctx))
		overview, err := report.For(town.Engine.Operator()).Overview(ctx, report.OverviewQuery{})
		must(t, err)

		habits := 0
		for _, district := range overview.Districts {
			_, d := checkMonth(t, town.Engine.Operator().Within(district.District), period)
			habits += len(d.Offices)
		}
		if habits == 0 {
			t.Errorf("%s has no habit, and proves nothing", period)
		}
	}
}
