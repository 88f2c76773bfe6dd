package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// findingsLine is the line "To review" of a district's overview.
type findingsLine struct {
	Unanswered ui.Figure // the cases with a finding that nobody has explained yet
	AuditURL   string    // "" if the user may not see the Audit page

	// Patterns lists suspicious trends across many cases of one unit. Nobody is required to explain these.
	Patterns          []report.UnitPatterns
	ArePatternsUnread bool
}

func (b *overviewBuilder) findings() *findingsLine {
	line := &findingsLine{}
	if b.Can(auth.OpAudit, b.district.District) {
		line.AuditURL = ui.PeriodURL("/audit", b.district.District, b.doc.Period)
	}

	cases := map[string]bool{} // a set, because one case can have several kinds of finding
	for _, family := range b.doc.Families {
		for _, key := range family.UnansweredCases {
			cases[key] = true
		}

		// List these patterns separately, because they belong to units and not to cases. IsOmitted means that the
		// report could not search for them, as when the district's log is corrupt.
		if family.Family == finding.OfficePatterns {
			line.Patterns = family.Units
			line.ArePatternsUnread = family.IsOmitted
		}
	}

	unanswered := view.ReportFilter{FoundIn: b.doc.Period, Unanswered: true}
	line.Unanswered = b.count(len(cases), view.Query{Report: unanswered})
	return line
}
