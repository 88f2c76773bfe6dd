package city_test

import (
	"bytes"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// party identifies a party in any output, with an officer merged into their unit.
type party struct{ Kind, District, Unit, Agency string }

func partyOf(p view.Party) party {
	text := func(s *string) string {
		if s == nil {
			return ""
		}
		return *s
	}

	merged := party{Kind: string(p.Kind), District: text(p.District), Unit: text(p.Unit), Agency: text(p.Agency)}
	if p.Officer != nil {
		merged.Kind = "unit"
	}
	return merged
}

// checkHours fails unless the pages of the cases, the overview, the report and the workbook of one district and period
// give each party the same time.
func checkHours(t *testing.T, operator *engine.Client, overview *report.City, d *report.DistrictReport) {
	t.Helper()
	same := func(what string, want, got any) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s, %s: %s (-want +got):\n%s", d.District, overview.Period, what, diff)
		}
	}

	lost := map[party]int64{}
	lostByUnits := map[party]int64{}
	for _, charge := range overview.Lost {
		lost[partyOf(charge.Party)] = charge.Seconds
		if charge.Party.Unit != nil {
			lostByUnits[partyOf(charge.Party)] = charge.Seconds
		}
	}
	same("the time lost is not that of the cases", chargesOfCases(t, operator, overview.Period), lost)

	units := map[party]report.Steps{}
	overrun := map[party]int64{}
	for _, u := range overview.Units {
		unit := party{Kind: "unit", District: u.District, Unit: u.Unit}
		if u.Steps != (report.Steps{}) { // a unit may only hold cases now
			units[unit] = u.Steps
		}
		if u.OverrunSeconds > 0 {
			overrun[unit] = u.OverrunSeconds
		}
	}
	same("the units do not have their lost time", lostByUnits, overrun)

	reported := map[party]report.Steps{}
	for _, u := range d.Units {
		if u.Steps != (report.Steps{}) {
			reported[party{Kind: "unit", District: u.District, Unit: u.Unit}] = u.Steps
		}
	}
	same("the report has other units than the overview", units, reported)

	var file bytes.Buffer
	must(t, render.Workbook(&file, *overview, i18n.EN))
	book, err := excelize.OpenReader(&file)
	must(t, err)
	defer book.Close()

	var unitSeconds []int64
	for _, u := range overview.Units {
		unitSeconds = append(unitSeconds, u.OverrunSeconds)
	}
	for _, body := range overview.Bodies {
		unitSeconds = append(unitSeconds, body.OverrunSeconds)
	}
	for _, lost := range overview.Lost {
		if lost.Party.Unit == nil && lost.Party.Agency == nil {
			unitSeconds = append(unitSeconds, lost.Seconds)
		}
	}
	if overview.OtherWaits.Pending > 0 {
		unitSeconds = append(unitSeconds, 0)
	}
	same("the workbook has other units", unitSeconds, secondsInSheet(t, book, "Units and officers"))
}

// chargesOfCases adds up the charges on the pages of the cases behind the figures of a period.
func chargesOfCases(t *testing.T, operator *engine.Client, period view.Period) map[party]int64 {
	found, err := operator.Cases(t.Context(), view.Query{Report: view.ReportFilter{OverrunIn: period}})
	must(t, err)

	charges := map[party]int64{}
	for _, listed := range found.Cases {
		detail, err := operator.Case(t.Context(), listed.ID)
		must(t, err)
		for _, row := range detail.Breakdown.Steps {
			for _, charge := range row.Charges {
				if charge.Party.Request == nil { // a child request's charges are counted in its own time breakdown
					charges[partyOf(charge.Party)] += charge.Seconds
				}
			}
		}
	}
	return charges
}

// secondsInSheet returns the hours of overrun, which are in the fourth column of a sheet, as seconds.
func secondsInSheet(t *testing.T, book *excelize.File, sheet string) (seconds []int64) {
	rows, err := book.GetRows(sheet, excelize.Options{RawCellValue: true})
	must(t, err)

	for _, row := range rows[1:] {
		if strings.HasPrefix(row[0], " ") { // a detail of the row above, such as an officer
			continue
		}
		hours, err := strconv.ParseFloat(row[3], 64)
		must(t, err)
		seconds = append(seconds, int64(math.Round(hours*3600)))
	}
	return seconds
}
