package render

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

func TestFindingAwaitingExplanationIsListedAndMarkedAsNew(t *testing.T) {
	idle := func(message string, seconds float64, isReady bool) report.CaseFinding {
		return report.CaseFinding{Ready: isReady, Finding: view.Finding{
			Indicator: "idle", Family: finding.Delay, Title: "Idle", Severity: finding.Warning, Message: message, WorkingSeconds: seconds,
		}}
	}
	d := report.DistrictReport{
		Indicators: new("x"), Zone: calendar.Vietnam.Zone(),
		Findings: []report.CaseFinding{idle("short", 60, true), idle("long", 120, true), idle("fresh", 180, false)},
	}
	text := Text(report.Report{Districts: []report.DistrictReport{d}, Query: report.ReportQuery{Top: 3}}, i18n.EN)
	isMarked := strings.Contains(text, "lost 3 min; new, and awaiting an explanation\n    long\n")
	if !isMarked || strings.Count(text, "awaiting") != 1 {
		t.Errorf("only the fresh finding should be marked:\n%s", text)
	}
}

func TestPastPeriodReportStatesDateUpToWhichHoursAreCounted(t *testing.T) {
	end := time.Date(2026, time.March, 31, 10, 0, 0, 0, time.UTC)
	district := report.DistrictReport{
		Indicators: new("x"), Zone: calendar.Vietnam.Zone(), To: end,
		Findings: []report.CaseFinding{{}},
		Units:    []report.UnitReport{{Steps: report.Steps{Count: 1}}},
	}
	textAt := func(now time.Time) string {
		return Text(report.Report{Districts: []report.DistrictReport{district}, AsOf: view.AsOf{At: now}}, i18n.EN)
	}

	past := textAt(end.AddDate(0, 0, 15))
	for _, want := range []string{
		"FINDINGS\n  The hours in the findings below are counted up to 31/03/2026 17:00,",
		"on time in it)\n  The hours in this table are counted up to 15/04/2026 17:00.",
	} {
		if !strings.Contains(past, want) {
			t.Errorf("nothing says %q:\n%s", want, past)
		}
	}
	if current := textAt(end); strings.Contains(current, "are counted up to") {
		t.Errorf("a report until now has two ends:\n%s", current)
	}
}

func TestReportWithOverdueCasesNotesThatCasesWithRestartedTimersAreCounted(t *testing.T) {
	for overdue, wantsNote := range map[int]bool{0: false, 1: true} {
		district := report.DistrictReport{
			Indicators: new("x"), Zone: calendar.Vietnam.Zone(),
			Backlogs: []report.Backlog{{Cases: 1, Late: 1, ResultOverdue: overdue}},
		}
		text := Text(report.Report{Districts: []report.DistrictReport{district}, Query: report.ReportQuery{Top: 3}}, i18n.EN)
		if strings.Contains(text, "even if its timer has restarted") != wantsNote {
			t.Errorf("with %d overdue:\n%s", overdue, text)
		}
	}
}

func TestWorkLogAddsNoteWhenItsOverrunTotalDiffersFromOverviewTotal(t *testing.T) {
	log := report.WorkLog{Period: "2026-11", OverrunSeconds: 5 * 3600}
	log.Count = 1
	log.Items = []report.CompletedWork{{Overrun: 2 * 3600, Zone: calendar.Vietnam.Zone()}}

	text := workLogText(log, i18n.EN)
	if !strings.Contains(text, "2 h is the overrun of the steps below") || !strings.Contains(text, "5 h is the overrun shown in the overview") {
		t.Errorf("the totals are not explained:\n%s", text)
	}

	log.OverrunSeconds = 2 * 3600
	if text := workLogText(log, i18n.EN); strings.Contains(text, "shown in the overview") {
		t.Errorf("equal totals are explained:\n%s", text)
	}
}
