package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// findingsLine counts the findings that await an answer.
type findingsLine struct {
	// Each figure counts findings, and links to their cases. Families has those families that have any.
	Total    ui.Figure
	Families []ui.Figure
	Circling ui.Figure // the cases that are in a loop
	StepLate ui.Figure

	// Patterns belong to no case, and nobody is asked to answer them.
	Patterns          []report.UnitPatterns
	ArePatternsUnread bool
}

// findings sums up the overview's unanswered findings, and adds its loops, late steps and office habits.
func (b *overviewBuilder) findings() *findingsLine {
	total := b.doc.Total()
	line := &findingsLine{
		Circling: b.count(total.Looping, view.Query{Report: view.ReportFilter{Looping: true}}),
		StepLate: b.count(total.StepLate, view.Query{Report: view.ReportFilter{StepLate: true}}),
	}

	findings := 0
	cases := map[string]bool{} // one may have findings of several families
	for _, family := range b.doc.Families {
		findings += family.Unanswered
		for _, key := range family.UnansweredCases {
			cases[key] = true
		}

		if family.Unanswered > 0 {
			line.Families = append(line.Families, b.unanswered(&family))
		}
		// Habits are found in units and not in cases, so they are listed apart. The overview omits them if it could not
		// look for them, as when the district's log is corrupt.
		if family.Family == finding.OfficePatterns {
			line.Patterns = family.Units
			line.ArePatternsUnread = family.IsOmitted
		}
	}

	line.Total = b.count(findings, view.Query{Report: view.ReportFilter{FoundIn: b.doc.Period, Unanswered: true}})
	line.Total.Text = b.InCases(b.Tr("%d unanswered {finding|findings}", findings), findings, len(cases))
	return line
}

// unanswered counts the findings of a family that await an answer.
func (b *overviewBuilder) unanswered(family *report.FamilyCount) ui.Figure {
	query := view.Query{
		Report: view.ReportFilter{FoundIn: b.doc.Period, Family: string(family.Family), Unanswered: true},
	}
	counted := b.count(family.Unanswered, query)
	count := b.InCases(counted.Text, counted.N, len(family.UnansweredCases))
	counted.Text = b.Tr("%s (%s)", family.Family.Title(), count)
	return counted
}
