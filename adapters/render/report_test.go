package render

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// A district's report shows a finding once it is ready, and only the five most serious per
// unit and day. The JSON has all of them.
func TestWhatAReportTellsOfFindings(t *testing.T) {
	monday, version := time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC), "x"
	d := view.DistrictReport{District: "ward", Title: "ward", Indicators: &version, Zone: calendar.Vietnam.Zone()}
	add := func(name, unit string, s finding.Severity, since time.Time, ready bool) {
		d.Findings = append(d.Findings, view.CaseFinding{CaseRef: view.CaseRef{Case: name}, Ready: ready, Finding: view.Finding{
			Indicator: name, Title: name, Message: name, Severity: s, Since: since, Parties: []finding.Party{{Unit: unit}},
		}})
	}
	for i := range 5 {
		add(fmt.Sprint("warning", i), "north", finding.Warning, monday, true)
	}
	add("note", "north", finding.Note, monday, true) // not among the five most serious
	add("serious", "north", finding.Serious, monday, true)
	add("tuesday", "north", finding.Note, monday.Add(24*time.Hour), true)
	add("south", "south", finding.Note, monday, true)
	add("fresh", "south", finding.Serious, monday, false)
	add("praise", "south", finding.Praise, monday, true)
	for _, c := range []struct {
		query  view.ReportQuery
		hidden string
	}{
		{view.ReportQuery{}, "fresh note warning4"},
		{view.ReportQuery{Unit: "south"}, "note warning4"},
		{view.ReportQuery{All: true}, ""},
	} {
		c.query.Top = 3
		text := Text(view.Report{Districts: []view.DistrictReport{d}, Query: c.query}, i18n.EN)
		var missing []string
		for _, name := range []string{"fresh", "note", "praise", "serious", "south", "tuesday", "warning0", "warning4"} {
			if !strings.Contains(text, "\n  "+name+"\n") {
				missing = append(missing, name)
			}
		}
		if got := strings.Join(missing, " "); got != c.hidden {
			t.Errorf("%+v leaves out %q, want %q:\n%s", c.query, got, c.hidden, text)
		}
		if n := strings.Count(c.hidden, " ") + 1; c.hidden != "" && !strings.Contains(text, fmt.Sprintf("\n  %d more await the unit's answer", n)) {
			t.Errorf("%+v does not say that %d are left out:\n%s", c.query, n, text)
		}
	}
}
