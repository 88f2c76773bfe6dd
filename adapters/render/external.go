package render

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// writeExternal describes a watched dossier, which has list rows instead of a journal.
func (p *Printer) writeExternal(v *view.CaseDetail) {
	p.Line("%s — %s (%s)", v.Title, v.ID, v.DistrictTitle)
	rows := append([][]string{{p.Say("Official system:"), v.External.System}}, p.summaryRows(&v.Case)...)
	if who := strings.TrimSpace(v.External.Applicant + " " + v.External.Phone); who != "" {
		rows = append(rows, []string{p.Say("Applicant:"), who})
	}
	if v.External.Origin != "" {
		rows = append(rows, []string{p.Say("Where it became overdue:"), v.External.Origin})
	}
	for _, doubt := range v.External.Doubts {
		rows = append(rows, []string{p.Say("In doubt:"), doubt})
	}
	p.Table("", 2, rows...)
	p.Line("%s", p.Say("This is an external case, so no command can move it. Process it in the official system."))
	if len(v.Findings) > 0 {
		p.Line("%s", p.Say("Findings, inferred from lists (not a verdict):"))
	}
	for _, f := range v.Findings {
		p.Line("  %s: %s", f.Title, f.Message)
	}
	p.Line("%s", p.Say("Recorded lists:"))
	rows = nil
	for _, s := range v.Lists {
		due := ""
		if !s.Due.IsZero() {
			due = p.Say("due ") + view.FormatDate(s.Due.Date) +
				textIf(s.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", s.Due.Clock/60, s.Due.Clock%60))
		}
		rows = append(rows, []string{view.FormatDate(s.Day), s.Status, (&view.Holder{Unit: s.Unit, OfficerName: s.Officer}).Label(), due})
	}
	p.Table("  ", 4, rows...)
}

// externalListsText returns one row per system.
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
		rows.Row(s.System, view.FormatDate(s.Listed), FormatCount(s.Cases), FormatCount(s.Open), FormatCount(s.Overdue), FormatCount(s.Waiting))
	}
	p.Table("  ", 2, rows...)
}
