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
	for want, districts := range map[string][]report.DistrictCount{
		"2 cases are overdue today.": {ward, ward},
		"1 case is overdue today.":   {ward, landOffice},
		"Nothing is overdue today.":  {{Cases: 1}, {Children: 1}},
	} {
		p := NewPrinter(i18n.EN)
		p.writeCityHeadline(&report.City{Period: "2026-W47", Districts: districts})
		if got := p.String(); !strings.Contains(got, want) {
			t.Errorf("the headline is %q, want %q", got, want)
		}
	}
}

func TestCityReportTableShowsLateStepsOfOfficeThatHasOnlyChildCases(t *testing.T) {
	p := NewPrinter(i18n.EN)
	p.writeCityTable(&report.City{Districts: []report.DistrictCount{
		{Title: "East", Cases: 1, ResultOverdue: 1},
		{Title: "Land office", Children: 9, StepLate: 7},
	}})
	if got := strings.TrimSpace(p.String()); !strings.Contains(got, "Step late\n") || !strings.HasSuffix(got, " 7") {
		t.Errorf("the last row lacks the 7 late requests:\n%s", got)
	}
}
