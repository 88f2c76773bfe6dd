package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Export describes a file to which journals were written as an event log.
type Export struct {
	Cases  int    `json:"cases"`
	Events int    `json:"events"`
	File   string `json:"file"`
	Format string `json:"format"`
}

// auditText returns the verdict, which names any discrepancy. If the audit ran to its end, the totals, the fingerprint
// and the findings follow.
func auditText(audit auditview.Audit, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.auditVerdict(&audit)
	if hasStopped(&audit) {
		return p.String()
	}

	if !audit.IsUnverified {
		p.Line("%s: %s.", p.Tr("Checked"), strings.Join(p.auditTotals(audit), ", "))
	}
	p.auditDates(&audit)
	p.auditFigures(audit.Figures)
	p.auditOriginalDues(&audit, len(audit.Figures))
	if !audit.IsUnverified { // a failed audit may not have hashed every log
		p.Line("%s: %s", p.Tr("Fingerprint"), ShortFingerprint(audit.Fingerprint))
	}

	p.firstMissingAttachment(&audit)
	for i, found := range audit.Findings {
		heading := textIf(i == 0, p.Tr("Needs an explanation:\n"))
		p.Line("%s  %s: %s", heading, found.District, found.Message.In(lang))
		if len(found.Cases) > casesPerLine { // a message may name only the first few
			for numbers := range slices.Chunk(found.Cases, casesPerLine) {
				p.Line("    %s", strings.Join(numbers, " "))
			}
		}
	}
	return p.String()
}

const casesPerLine = 5

// hasStopped reports whether a discrepancy has left an audit with nothing to report but its verdict.
func hasStopped(audit *auditview.Audit) bool {
	return audit.FirstDiscrepancy != nil && !audit.IsLost() && !audit.IsUnverified
}

// auditVerdict prints the verdict, and a warning if the report that follows is unverified.
func (p *Printer) auditVerdict(audit *auditview.Audit) {
	p.Line("%s", audit.Verdict.In(p.Lang))
	// The verdict names a case by its number if it has one, so the id that finds its rows in the database is added.
	if discrepancy := audit.FirstDiscrepancy; discrepancy != nil && discrepancy.Number != "" {
		p.Line("  %s", p.Tr("internal id: %s", discrepancy.Case))
	}
	if audit.IsUnverified {
		p.Line("%s", p.Tr("UNVERIFIED: the audit has failed, so nothing below is proved. Cases counted: %d; omitted: %d.",
			audit.Cases, audit.Omitted))
	}
}

func (p *Printer) firstMissingAttachment(audit *auditview.Audit) {
	if missing := audit.FirstMissingAttachment; missing != nil {
		p.Line("%s", p.Tr("First document whose file is missing: case %s, entry %d: %s",
			missing.Number, missing.Seq, missing.Message.In(p.Lang)))
	}
}

// auditDates says as of when the figures were counted. With seals it gives both dates, so that an old copy shows.
func (p *Printer) auditDates(audit *auditview.Audit) {
	if len(audit.Figures) == 0 { // the audit of one case counts nothing
		return
	}

	asOf := view.FormatTime(audit.AsOf, audit.Zone)
	if audit.Checkpointed.IsZero() {
		p.Line("%s", p.Tr("Figures are as of %s.", asOf))
		return
	}

	dated := view.FormatTime(audit.Dated, audit.Zone)
	checkpointed := view.FormatTime(audit.Checkpointed, audit.Zone)
	p.Line("%s", p.Tr("Figures are as of %s. The database is dated %s, and the newest checkpoint was received on %s.", asOf, dated, checkpointed))
	if len(audit.Figures) > 1 && audit.Checkpointed.After(audit.Dated) {
		p.Line("%s", p.Tr("A newer checkpoint advances the as-of time only for its own district."))
	}
}

// auditFigures prints the recomputed figures of each district that has any, and their sum if there are several.
func (p *Printer) auditFigures(districts []auditview.AuditFigures) {
	// A district with nothing to count, such as one without cases, would just add a line of zeros. Cases leaves out
	// child cases, so a district that only answers requests may still have overdue ones or loops to show.
	isAllZero := func(f auditview.AuditFigures) bool { return f.Cases+f.Overdue+f.InLoop == 0 }
	shown := slices.DeleteFunc(slices.Clone(districts), isAllZero)

	if len(shown) > 1 {
		sum := auditview.AuditFigures{District: p.Tr("in all")}
		for _, f := range shown {
			sum.Cases += f.Cases
			sum.Open += f.Open
			sum.Overdue += f.Overdue
			sum.InLoop += f.InLoop
			sum.Due += f.Due
			sum.OnTime += f.OnTime
		}
		shown = append(shown, sum)
	}

	for i, f := range shown {
		heading := textIf(i == 0, p.Tr("Figures recomputed from the journals:\n"))
		p.Line("%s", p.Tr("%s  %s: %s, %d open; %d of %d on time; %d overdue or step late and %d in a loop",
			heading, f.District, p.Cases(int(f.Cases)), f.Open, f.OnTime, f.Due, f.Overdue, f.InLoop))
	}
}

// auditTotals counts what was audited, and what was not available to check.
func (p *Printer) auditTotals(v auditview.Audit) []string {
	totals := []string{p.Cases(int(v.Cases)), p.Tr("%d {entry|entries}", int(v.Entries))}
	add := func(n int64, msg i18n.Msg) {
		if n > 0 {
			totals = append(totals, p.Tr(msg, n))
		}
	}
	add(v.MissingAttachments, "%d {document|documents} whose file is not stored here")
	add(v.Erased, "%d personal {value|values} erased")
	add(v.Withheld, "%d personal {value|values} left out of this copy")
	return totals
}

// ShortFingerprint returns the first 80 bits of a hexadecimal fingerprint as five groups of four digits,
// which a person can read out over the telephone. Eighty bits are too many to match by chance or by a
// search.
func ShortFingerprint(fingerprint string) string {
	var groups []string
	for i := 0; i+4 <= min(20, len(fingerprint)); i += 4 {
		groups = append(groups, fingerprint[i:i+4])
	}
	return strings.Join(groups, " ")
}

// exportText returns one line.
func exportText(e Export, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s, %s", e.File, p.Cases(e.Cases), p.Tr("%d {event|events}", e.Events))
	return p.String()
}
