package render

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// writeExternal describes an external case, which has rows of daily lists instead of a journal.
func (p *Printer) writeExternal(detail *view.CaseDetail) {
	ext := detail.External
	rows := append(Table{{p.Say("Official system:"), ext.System}}, p.summaryRows(&detail.Case)...)
	// The applicant is unknown here if the values were not stored, or if the reader may not see them.
	if applicant := strings.TrimSpace(ext.Applicant + " " + ext.Phone); applicant != "" {
		rows.Row(p.Say("Applicant:"), applicant)
	}
	if ext.Origin != "" { // set only if the present holder got or resumed the case around its due date, or later
		rows.Row(p.Say("Where it became overdue:"), ext.Origin)
	}
	for _, doubt := range ext.Doubts {
		rows.Row(p.Say("In doubt:"), doubt)
	}

	p.Line("%s — %s (%s)", detail.Title, detail.ID, detail.DistrictTitle)
	p.Table("", 2, rows...)
	p.Line("%s", p.Say("This is an external case, so no command can move it. Process it in the official system."))

	if len(detail.Findings) > 0 {
		p.Line("%s", p.Say("Findings, inferred from lists (not a verdict):"))
	}
	for _, found := range detail.Findings {
		p.Line("  %s: %s", found.Title, found.Message)
	}

	var lists Table
	for _, listed := range detail.Lists {
		holder := view.Holder{Unit: listed.Unit, OfficerName: listed.Officer}
		due := textIf(!listed.Due.IsZero(), p.Say("due ")+formatListedMoment(listed.Due))
		lists.Row(view.FormatDate(listed.Day), listed.Status, holder.Label(), due)
	}
	p.Line("%s", p.Say("Recorded lists:"))
	p.Table("  ", 4, lists...)
}

// formatListedMoment formats a date from a list, with its time of day if it has one. It returns "" for no date.
func formatListedMoment(m externallist.Moment) string {
	if m.IsZero() {
		return ""
	}
	return view.FormatDate(m.Date) + textIf(m.Clock > 0, fmt.Sprintf(" %02d:%02d", m.Clock/60, m.Clock%60))
}

// externalListsText says what became of the last list, and of any other that was not added or has warnings. A row for
// each system follows, and then the names that do not match exactly one officer.
func externalListsText(w external.ExternalLists, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s", w.Title, p.Say("external cases"))
	for i, l := range w.Lists {
		if l.Effect != external.ListAdded || len(l.Warnings) > 0 || i == len(w.Lists)-1 {
			p.Line("  %s", strings.Join(append([]string{l.Message().In(lang)}, l.Warnings...), " "))
		}
	}
	p.writeSystems(w.Systems)
	if len(w.Unmatched) > 0 {
		p.Line("%s", p.Say("Names that do not match exactly one officer: %s",
			joinMapped(w.Unmatched, "; ", func(n external.UnmatchedName) string { return n.ListedAs })))
	}
	return p.String()
}

// writeSystems writes the doubts about the lists of official systems, and then a row of counts for each system.
func (p *Printer) writeSystems(systems []view.SystemCount) {
	for _, s := range systems {
		for _, doubt := range s.Doubts {
			p.Line("  %s: %s", s.System, doubt)
		}
	}

	rows := Table{{
		"", p.Say("list date"), p.Say("cases"), p.Say("open"),
		p.Say("overdue"), p.Say("with applicant"),
	}}
	for _, s := range systems {
		rows.Row(
			s.System, view.FormatDate(s.Listed), FormatCount(s.Cases), FormatCount(s.Open),
			FormatCount(s.Overdue), FormatCount(s.Waiting),
		)
	}
	p.Table("  ", 2, rows...)
}
