package render

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// A district's report shows a finding once it is ready. The unit's own report shows it at once.
func TestWhatAReportTellsOfFindings(t *testing.T) {
	idle := func(message string, seconds float64, isReady bool) report.CaseFinding {
		return report.CaseFinding{Ready: isReady, Finding: view.Finding{
			Indicator: "idle", Family: finding.Delay, Title: "Idle", Severity: finding.Warning, Message: message, WorkingSeconds: seconds,
		}}
	}
	d := report.DistrictReport{
		Indicators: new("x"), Zone: calendar.Vietnam.Zone(), PraisedTitles: []string{"North", "South"},
		Findings: []report.CaseFinding{idle("short", 60, true), idle("long", 120, true), idle("fresh", 180, false)},
	}
	for _, c := range []struct {
		query report.ReportQuery
		want  string
	}{
		{report.ReportQuery{}, "Delay: Idle (2, warning)\n    long\n"},
		{report.ReportQuery{}, "1 more awaits the unit's answer"},
		{report.ReportQuery{}, "Well done: North; South."},
		{report.ReportQuery{Unit: "south"}, "Delay: Idle (3, warning)\n    fresh\n"},
		{report.ReportQuery{All: true}, "Delay: Idle (3, warning)\n    fresh\n"},
	} {
		c.query.Top = 3
		text := Text(report.Report{Districts: []report.DistrictReport{d}, Query: c.query}, i18n.EN)
		if !strings.Contains(text, c.want) {
			t.Errorf("%+v lacks %q:\n%s", c.query, c.want, text)
		}
	}
}
