package render

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Export is the result of exporting case journals as an event log for process mining. It names the file that was
// written, and counts its contents.
type Export struct {
	Cases  int    `json:"cases"`
	Events int    `json:"events"`
	File   string `json:"file"`
	Format string `json:"format"`
}

// auditText lays out the [AuditDocument] of audit as text.
func auditText(audit auditview.Audit, lang i18n.Lang) string {
	doc := NewAuditDocument(&audit, audit.Period, lang)
	p := NewPrinter(lang)
	p.auditReplay(&audit)
	p.auditFailure(&audit, doc.Failure)
	if !hasStopped(&audit) {
		p.Line("%s\n%s\n", doc.Title, doc.Dateline)
	}

	line := func(label, text string) {
		if text != "" {
			p.Line("%s%s", label, text)
		}
	}
	line("", doc.Verdict)
	line(p.Tr("Checkpoints")+": ", doc.Checkpoints)
	line(p.Tr("Replayed")+": ", doc.Replayed)
	line(p.Tr("audit::Program")+": ", doc.Program)
	line(p.Tr("Fingerprint")+": ", doc.Fingerprint)
	line("", strings.Join(doc.Notes, "\n"))

	hasSeveral := len(doc.Districts) > 1
	if hasSeveral {
		p.Line("")
		p.auditOriginalDues(&audit, len(audit.Figures))
	}
	for i := range doc.Districts {
		section := &doc.Districts[i]
		if hasSeveral {
			p.Line("\n%s\n%s", section.Title, strings.Repeat("=", utf8.RuneCountInString(section.Title)))
		}
		p.auditSection(section)
	}
	return p.String()
}

// auditFailure prints the lines of [AuditDocument.Failure] as a paragraph, if there are any.
func (p *Printer) auditFailure(audit *auditview.Audit, lines []string) {
	if len(lines) == 0 {
		return
	}

	p.Line("%s", lines[0])
	// The verdict identifies the case by its public number. Add the internal id, which is needed to find the case's
	// rows in the database.
	if discrepancy := audit.FirstDiscrepancy; discrepancy != nil && discrepancy.Number != "" {
		p.Line("  %s", p.Tr("internal id: %s", discrepancy.Case))
	}
	for _, line := range lines[1:] {
		p.Line("%s", line)
	}
	p.Line("")
}

func (p *Printer) auditSection(section *AuditSection) {
	if len(section.Counts) > 0 {
		p.Line("\n%s", p.Tr("Was the original due date met?"))
		var rows Table
		for _, count := range section.Counts {
			rows.Row(count.Label, strconv.FormatInt(count.N, 10))
		}
		p.Table("  ", 1, rows...)
		p.Line("  %s", section.Total)
	}
	if section.Figures != "" {
		p.Line("\n%s", section.Figures)
	}

	if section.Heading != "" {
		p.Line("\n%s", section.Heading)
	}
	for i := range section.Explain {
		p.auditTable("  ", &section.Explain[i])
	}
	for i := range section.Lists {
		p.auditTable("", &section.Lists[i])
	}
}

// auditTable prints table with its long columns last, so that the others stay aligned in a narrow terminal.
func (p *Printer) auditTable(indent string, table *AuditTable) {
	var rows Table
	add := func(no, number, used string, dates []string, who, actions, procedure string) {
		cells := []string{no, number}
		if table.HasLimitUsed {
			cells = append(cells, used)
		}
		cells = append(cells, dates...)
		if table.Who != "" {
			cells = append(cells, who)
		}
		if table.HasActions {
			procedure += ": " + actions
		}
		rows.Row(append(cells, procedure)...)
	}

	add(p.Tr("slip::No."), p.Tr("column::Case"), p.Tr("Limit used by then"), table.Dates, table.Who,
		i18n.Uncapitalise(p.Tr("What was recorded")), p.Tr("Procedure"))
	for _, line := range table.Lines {
		used := "-"
		if line.LimitUsed != nil {
			used = strconv.Itoa(*line.LimitUsed) + "%"
		}
		add(strconv.Itoa(line.No), line.Case, used, line.Dates, line.Who, actionsText(line.Actions), line.Procedure)
	}

	p.Line("\n%s%s", indent, table.Caption)
	if len(table.Lines) > 0 {
		p.Table(indent+"  ", len(rows[0]), rows...)
	}
	if table.Note != "" {
		p.Line("%s  %s", indent, table.Note)
	}
}

func actionsText(actions []AuditAction) string {
	var texts []string
	for _, action := range actions {
		text := strings.TrimSpace(action.Text + " " + action.Case)
		texts = append(texts, text+textIf(action.Detail != "", " ("+i18n.Uncapitalise(action.Detail)+")"))
	}
	return strings.Join(texts, "; ")
}

// hasStopped reports whether an audit stopped at its first discrepancy, and so has a verdict but no statistics or
// findings. An audit that found a discrepancy has still run to the end if:
//
//   - the discrepancy is history that was lost in a database restore (IsLost); or
//   - the audit carried on regardless, and marked its results as unproved (IsUnverified).
func hasStopped(audit *auditview.Audit) bool {
	return audit.FirstDiscrepancy != nil && !audit.IsLost() && !audit.IsUnverified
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
