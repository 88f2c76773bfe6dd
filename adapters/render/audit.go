package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Export is the result of exporting case journals as an event log for process mining. It names the file that was
// written, and counts its contents.
type Export struct {
	Cases  int    `json:"cases"`
	Events int    `json:"events"`
	File   string `json:"file"`
	Format string `json:"format"`
}

// auditText formats the full report of an audit, which verifies a database by replaying its journals. The report starts
// with the verdict. Unless a discrepancy stopped the audit, the statistics, the fingerprint (a hash of the audited
// history) and the findings follow.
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
		if len(found.Cases) > casesPerLine { // the message may name only the first few cases, so list them all
			for numbers := range slices.Chunk(found.Cases, casesPerLine) {
				p.Line("    %s", strings.Join(numbers, " "))
			}
		}
	}
	return p.String()
}

const casesPerLine = 5

// hasStopped reports whether an audit stopped at its first discrepancy, and so has a verdict but no statistics or
// findings. An audit that found a discrepancy has still run to the end if:
//
//   - the discrepancy is history that was lost in a database restore (IsLost); or
//   - the audit carried on regardless, and marked its results as unproved (IsUnverified).
func hasStopped(audit *auditview.Audit) bool {
	return audit.FirstDiscrepancy != nil && !audit.IsLost() && !audit.IsUnverified
}

// auditVerdict prints whether an audit passed. An audit can find a discrepancy and still go on to compute statistics.
// The verdict is then followed by a warning that those statistics cannot be trusted.
func (p *Printer) auditVerdict(audit *auditview.Audit) {
	p.Line("%s", audit.Verdict.In(p.Lang))
	// The verdict identifies the case by its public number. Add the internal id, which is needed to find the case's
	// rows in the database.
	if discrepancy := audit.FirstDiscrepancy; discrepancy != nil && discrepancy.Number != "" {
		p.Line("  %s", p.Tr("internal id: %s", discrepancy.Case))
	}
	if audit.IsUnverified {
		p.Line("%s", p.Tr("UNVERIFIED: the audit has failed, so nothing below is proved. Cases included in the figures: %d; left out: %d.",
			audit.Cases, audit.Omitted))
	}
}

func (p *Printer) firstMissingAttachment(audit *auditview.Audit) {
	if missing := audit.FirstMissingAttachment; missing != nil {
		p.Line("%s", p.Tr("First document whose file is missing: case %s, entry %d: %s",
			missing.Number, missing.Seq, missing.Message.In(p.Lang)))
	}
}

// auditDates prints the time as of which an audit's statistics were counted.
//
// The auditor may have supplied checkpoints, which are signed hashes that they saved from the live system. auditDates
// then also prints the dates of the database and of the newest checkpoint, so that the auditor can notice an outdated
// copy of the database.
func (p *Printer) auditDates(audit *auditview.Audit) {
	if len(audit.Figures) == 0 { // an audit of a single case has no statistics
		return
	}

	asOf := view.FormatTime(audit.AsOf, audit.Zone)
	if audit.Checkpointed.IsZero() {
		p.Line("%s", p.Tr("Figures are as of %s.", asOf))
		return
	}

	dated := view.FormatTime(audit.Dated, audit.Zone)
	checkpointed := view.FormatTime(audit.Checkpointed, audit.Zone)
	p.Line("%s", p.Tr("Figures are as of %s. The audited database is dated %s, and the witness received its newest checkpoint on %s.", asOf, dated, checkpointed))
	if len(audit.Figures) > 1 && audit.Checkpointed.After(audit.Dated) {
		p.Line("%s", p.Tr("Each district's figures are as of the database's date or that district's newest checkpoint, whichever is later."))
	}
}

// auditFigures prints the statistics that an audit recomputed from the journals, one line per district. It omits
// districts with nothing to count, and adds a total if several remain.
func (p *Printer) auditFigures(districts []auditview.AuditFigures) {
	// Testing f.Cases is not enough, because it leaves out requests from other districts. Such requests can still be
	// overdue, or be passed back and forth (InLoop).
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

// auditTotals returns phrases that say how much an audit checked, such as "12 cases" and "80 entries". It adds phrases
// for any documents and personal values that were not available for checking.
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

// ShortFingerprint shortens a hexadecimal hash, such as an audit's fingerprint, so that people can compare it over the
// telephone. It returns the first 20 digits in groups of four, as in "3f2a 91c0 7be4 d815 06aa". These 80 bits are too
// many to match by chance or by a search.
func ShortFingerprint(fingerprint string) string {
	var groups []string
	for i := 0; i+4 <= min(20, len(fingerprint)); i += 4 {
		groups = append(groups, fingerprint[i:i+4])
	}
	return strings.Join(groups, " ")
}

func exportText(e Export, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s, %s", e.File, p.Cases(e.Cases), p.Tr("%d {event|events}", e.Events))
	return p.String()
}
