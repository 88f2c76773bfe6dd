package render

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
)

func TestCityReportHeadlineCountsOverdueCasesButNotLateChildCases(t *testing.T) {
	ward := report.DistrictCount{Cases: 1, ResultOverdue: 1}
	landOffice := report.DistrictCount{Children: 1, StepLate: 1}
	tasks := report.DistrictCount{Tasks: report.TaskCount{Open: 2, Overdue: 2}}
	for want, districts := range map[string][]report.DistrictCount{
		"2 cases are overdue.": {ward, ward},
		"1 case is overdue.":   {ward, landOffice},
		"No case is overdue.":  {{Cases: 1}, {Children: 1}},

		"No application is overdue. 2 internal tasks are overdue.": {tasks},
		"1 application is overdue. 2 internal tasks are overdue.":  {ward, tasks},
	} {
		p := NewPrinter(i18n.EN)
		p.writeCityHeadline(&report.City{Period: "2026-W47", Districts: districts})
		if got := p.String(); !strings.Contains(got, want) {
			t.Errorf("the headline is %q, want %q", got, want)
		}
	}
}

func TestCityReportNamesDistrictThatMissedMostOnlyIfThereIsNoTie(t *testing.T) {
	east := report.DistrictCount{Title: "East", Counts: report.Counts{OnTime: 3, Missed: 2}}
	for missedInWest, want := range map[int]bool{1: true, 2: false} {
		west := report.DistrictCount{Title: "West", Counts: report.Counts{Missed: missedInWest}}
		p := NewPrinter(i18n.EN)
		p.writeCityHeadline(&report.City{Period: "2026-W47", Districts: []report.DistrictCount{east, west}})
		if got := p.String(); strings.Contains(got, "East had the most late cases: 2 of its 5.") != want {
			t.Errorf("West missed %d, and the headline is %q", missedInWest, got)
		}
	}
}
