package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// findingsLine is the summary of findings on a district's overview page. A finding is a suspicious pattern in the
// journals, such as buck-passing, that somebody should explain.
type findingsLine struct {
	// Total counts the findings that nobody has explained yet, and Families breaks that count down by kind. Each figure
	// links to the cases.
	Total    ui.Figure
	Families []ui.Figure
	Circling ui.Figure // the cases that are going back and forth between offices
	StepLate ui.Figure

	// Patterns lists suspicious trends across many cases of one unit. Nobody is required to explain these.
	Patterns          []report.UnitPatterns
	ArePatternsUnread bool
}

// findings builds the overview's summary of findings. A finding is a suspicious pattern in the journals, such as
// buck-passing, that somebody should explain.
//
// The summary counts the unanswered findings, the cases that are going back and forth, and the cases with a late step.
// It also lists the patterns that span many cases of one unit.
func (b *overviewBuilder) findings() *findingsLine {
	total := b.doc.Total()
	line := &findingsLine{
		Circling: b.count(total.Looping, view.Query{Looping: true}),
		StepLate: b.count(total.StepLate, view.Query{Report: view.ReportFilter{StepLate: true}}),
	}

	findings := 0
	cases := map[string]bool{} // a set, because one case can have several kinds of finding
	for _, family := range b.doc.Families {
		findings += family.Unanswered
		for _, key := range family.UnansweredCases {
			cases[key] = true
		}

		if family.Unanswered > 0 {
			line.Families = append(line.Families, b.unanswered(&family))
		}
		// List these patterns separately, because they belong to units and not to cases. IsOmitted means that the
		// report could not search for them, as when the district's log is corrupt.
		if family.Family == finding.OfficePatterns {
			line.Patterns = family.Units
			line.ArePatternsUnread = family.IsOmitted
		}
	}

	line.Total = b.count(findings, view.Query{Report: view.ReportFilter{FoundIn: b.doc.Period, Unanswered: true}})
	line.Total.Text = b.InCases(b.Tr("%d unanswered {finding|findings}", findings), findings, len(cases))
	return line
}

// unanswered counts the findings of one kind that nobody has explained yet, and links to their cases. A finding is a
// suspicious pattern in the journals, such as buck-passing. The text has the form "TITLE (5 in 3 cases)".
func (b *overviewBuilder) unanswered(family *report.FamilyCount) ui.Figure {
	query := view.Query{
		Report: view.ReportFilter{FoundIn: b.doc.Period, Family: family.Family, Unanswered: true},
	}
	counted := b.count(family.Unanswered, query)
	count := b.InCases(counted.Text, counted.N, len(family.UnansweredCases))
	counted.Text = b.Tr("%s (%s)", family.Family.Title(), count)
	return counted
}
