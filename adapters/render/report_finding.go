package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

var severityTexts = map[finding.Severity]i18n.Text{
	finding.Serious: i18n.T("serious"),
	finding.Warning: i18n.T("warning"),
	finding.Note:    i18n.T("note"),
	finding.Praise:  i18n.T("praise"),
}

// findingGroup holds the findings of one indicator.
type findingGroup struct {
	title    string
	severity finding.Severity
	seconds  float64 // working time lost or saved
	findings []shownFinding
}

// shownFinding is a line of the text: praise, or the gravest finding of a case with its item.
type shownFinding struct {
	view.CaseFinding
	item *view.Item // nil for praise
}

// maxFindingsPerDay limits the text to a unit's most serious items of each day, so that the
// unit can answer them all.
const maxFindingsPerDay = 5

// visibleItems returns the items that the text shows, one for a case, and the number that it
// hides. Unless the report is for one unit, a finding is part of its item only once it is ready.
func (p *reportPrinter) visibleItems(d *view.DistrictReport) (list []shownFinding, hidden int) {
	all := slices.DeleteFunc(slices.Clone(d.Findings), func(f view.CaseFinding) bool { return f.IsPraise() })
	slices.SortStableFunc(all, func(a, b view.CaseFinding) int { return view.CompareGravity(a.Finding, b.Finding) })
	type day struct{ unit, date string }
	shown, visible := map[day]int{}, map[string][]view.Finding{}
	for _, f := range all {
		found := visible[f.Case]
		if f.Ready || p.All || p.Unit != "" {
			if found = append(found, f.Finding); len(found) == 1 {
				key := day{date: d.Zone.Format(f.Since, "{date}")}
				if len(f.Parties) > 0 {
					key.unit = f.Parties[0].Unit
				}
				if shown[key]++; p.All || shown[key] <= maxFindingsPerDay {
					list = append(list, shownFinding{CaseFinding: f})
				}
			}
		}
		visible[f.Case] = found
	}
	for i := range list {
		list[i].item = view.ItemOf(visible[list[i].Case])
	}
	return list, len(visible) - len(list)
}

// groupByIndicator puts the most serious group first, and within a group the finding with the
// most working time.
func groupByIndicator(list []shownFinding) (all []findingGroup) {
	for _, f := range list {
		i := slices.IndexFunc(all, func(x findingGroup) bool { return x.findings[0].Indicator == f.Indicator })
		if i < 0 {
			i = len(all)
			all = append(all, findingGroup{title: f.Title, severity: f.Severity})
		}
		all[i].findings = append(all[i].findings, f)
		all[i].seconds += findingSeconds(&f.CaseFinding)
	}
	for _, x := range all {
		slices.SortStableFunc(x.findings, func(a, b shownFinding) int {
			return cmp.Compare(findingSeconds(&b.CaseFinding), findingSeconds(&a.CaseFinding))
		})
	}
	slices.SortStableFunc(all, func(a, b findingGroup) int {
		return cmp.Or(view.CompareSeverity(a.severity, b.severity), cmp.Compare(b.seconds, a.seconds))
	})
	return all
}

func (p *reportPrinter) findings(d *view.DistrictReport) {
	list, hidden := p.visibleItems(d)
	all := groupByIndicator(list)
	switch {
	case d.Indicators == nil:
		p.heading("This district has no indicators; load its file again.")
	case len(all)+hidden == 0:
		p.heading("There are no findings.")
	default:
		p.heading("FINDINGS")
	}
	p.groups(all, d.Zone)
	if hidden > 0 {
		p.isAbridged = true
		p.Line("\n  %s", p.Say("%d more await the unit's answer or exceed the limit of %d a day per unit", hidden, maxFindingsPerDay))
	}
}

func (p *reportPrinter) praise(d *view.DistrictReport) {
	var list []shownFinding
	for _, f := range d.Findings {
		if f.IsPraise() {
			list = append(list, shownFinding{CaseFinding: f})
		}
	}
	if all := groupByIndicator(list); len(all) > 0 {
		p.heading("WELL DONE")
		p.groups(all, d.Zone)
	}
}

// groups writes a summary table, then the top findings of each group with their evidence.
func (p *reportPrinter) groups(all []findingGroup, at calendar.Zone) {
	var rows Table
	for _, x := range all {
		rows.Row(x.title, fmt.Sprint(len(x.findings)), severityTexts[x.severity].In(p.Lang), p.timeNote(x.severity, x.seconds))
	}
	p.Table("  ", 1, rows...)
	for _, x := range all {
		p.Line("\n  %s", x.title)
		for _, f := range firstN(x.findings, p.Top) {
			p.Line("    %s", f.Message)
			p.Line("      %s %s, %s; %s%s", p.Say("case"), f.CaseNumber, f.ProcedureTitle, p.citations(f.Entries), p.findingNotes(f.CaseFinding))
			if f.item != nil {
				p.writeItem(f.item, "      ", at)
			}
		}
		p.more(len(x.findings) - p.Top)
	}
}

// findingSeconds returns the working time lost or, for praise, the time left before the due date.
func findingSeconds(f *view.CaseFinding) float64 {
	if f.Severity == finding.Praise && !f.To.After(f.At) {
		return 0
	}
	return f.WorkingSeconds
}

// findingNotes returns the remarks that follow the citations of a finding.
func (p *reportPrinter) findingNotes(f view.CaseFinding) string {
	note := p.timeNote(f.Severity, findingSeconds(&f))
	return textIf(note != "", "; "+note) + textIf(f.Designed, p.Say("; by design of the procedure"))
}

func (p *reportPrinter) timeNote(s finding.Severity, seconds float64) string {
	if seconds == 0 {
		return ""
	}
	span := finding.FormatWorkingTime(fromSeconds(seconds)).In(p.Lang)
	if s == finding.Praise {
		return p.Say("early by ") + span
	}
	return p.Say("lost ") + span
}
