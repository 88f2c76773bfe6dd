package render

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// districtsText describes each district in turn.
func districtsText(l view.Districts, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if len(l.Districts) == 0 {
		return p.Say("No district is loaded.\n")
	}
	p.WriteString(missingText(l.AsOf.Missing, lang))
	for i := range l.Districts {
		p.writeDistrict(&l.Districts[i])
	}
	return p.String()
}

func (p *Printer) writeDistrict(d *view.District) {
	p.Line("%s — %s %s, %s %d", d.Title+textIf(d.Title != d.District, " ("+d.District+")"), p.Say("calendar"),
		d.Calendar, p.Say("register up to record"), d.Position)
	if len(d.Continues) > 0 {
		p.Line("%s %s", p.Say("Continues:"), joinTitles(d.Elsewhere, d.Continues))
	}
	if d.ContinuedBy != "" {
		p.Line("%s %s", p.Say("Part of:"), d.Elsewhere[d.ContinuedBy])
	}
	p.Line("%s", p.Say("Units:"))
	var rows [][]string
	units := maps.Clone(d.Elsewhere)
	for _, u := range d.Units {
		units[u.ID] = u.Title
		rows = append(rows, []string{u.ID, u.Title + textIf(u.Head != nil, p.Say(" — head: ")+titleOf(d.Names, deref(u.Head)))})
		for id, roles := range sortedByKey(u.Officers) {
			rows = append(rows, []string{"  " + id, textIf(d.Names[id] != "", d.Names[id]+": ") + joinTitles(d.Roles, roles)})
		}
		if vacancy := d.Vacancy(u.ID, p.Lang); vacancy != "" {
			rows = append(rows, []string{"  !", vacancy})
		}
	}
	p.Table("  ", 2, rows...)
	if len(d.Leave) > 0 {
		p.Line("%s", p.Say("Leave:"))
	}
	for _, l := range d.Leave {
		p.Line("%s", p.Say("  %s  %s to %s%s%s", titleOf(d.Names, l.Officer),
			d.Zone.FormatDate(l.From), d.Zone.FormatDate(l.To), view.FormatSpans(l.Hours),
			textIf(l.Substitute != "", ", "+titleOf(d.Names, l.Substitute)+p.Say(" substitutes"))))
	}
	for _, on := range d.Planned {
		p.Line("%s %s", p.Say("A file is scheduled for"), d.Zone.FormatDate(on))
	}
	p.Line("%s", p.Say("Procedures:"))
	for _, r := range d.Procedures {
		p.Line("  %s v%d  %s", r.Procedure, r.Version, r.Title)
		rows = nil
		for role, bound := range sortedByKey(r.Roles) {
			rows = append(rows, []string{"  " + titleOf(d.Roles, role), joinTitles(units, bound)})
		}
		p.Table("  ", 2, rows...)
		for _, s := range r.Tightened {
			p.Line("    %s %s", p.Say("shortened"), s)
		}
		for _, u := range r.Unverified {
			p.Line("    ! %s: %s", p.Say("unverified"), u)
		}
	}
	p.Line("")
}

// titleOf returns the title of name, or name itself if it has none.
func titleOf(titles map[string]string, name string) string { return cmp.Or(titles[name], name) }

// joinTitles lists the titles of names.
func joinTitles(titles map[string]string, names []string) string {
	return joinMapped(names, ", ", func(name string) string { return titleOf(titles, name) })
}

// districtFileText returns the file, under a comment that explains its base.
func districtFileText(f admin.DistrictFile, lang i18n.Lang) string {
	return i18n.T("# Keep the line «base», so that loading this file does not undo other people's changes.\n").In(lang) + f.File
}

// loadResultText summarises the changes of each district.
func loadResultText(l admin.LoadResult, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, d := range l.Districts {
		switch {
		case d.DryRun:
			p.Line("%s", p.Say("%s: dry run, nothing recorded; %s from the register up to record %d",
				d.Title, p.Say("%d {change|changes}", len(d.Changes)), d.Position))
		case d.On != nil:
			p.Line("%s", p.Say("%s: the file is scheduled for %s and will be recorded then",
				d.Title, d.Zone.FormatDate(*d.On)))
		default:
			p.Line("%s", p.Say("%s: %s, register up to record %d, calendar %s",
				d.Title, p.Say("%d {change|changes}", d.Records), d.Position, d.Calendar))
		}
		for _, change := range d.Changes {
			p.Line("  %s", change)
		}
		for _, c := range d.Continued {
			p.Line("%s", p.Say("  continues %s: %s", c.Title, p.Say("%d {change|changes}", c.Records)))
		}
		for _, r := range d.Reorganised {
			p.Line("%s", p.Say("  case %s: %s → %s", r.Number, r.From.Label(), r.To.Label()))
		}
		for _, m := range d.MovedDues {
			if slices.ContainsFunc(d.NoLongerLate, func(x view.RecomputedDue) bool { return isSameChange(x, m) }) {
				continue
			}
			p.Line("%s", p.Say("  case %s has a new due date. %s", m.Number, m.Message))
		}
		for _, m := range d.NoLongerLate {
			p.Line("%s", p.Say("  case %s is no longer late for a time limit. %s", m.Number, m.Message))
		}
		if n := d.ConfidentialNoLongerLate; n > 0 {
			p.Line("  %s", p.Say("%d confidential {case is|cases are} no longer late for a time limit.", n))
		}
		for _, u := range d.Unattended {
			p.Line("%s", p.Say("  case %s: %s", u.Number, u.Message))
		}
		for _, w := range d.Warnings {
			p.Line("%s", p.Say("  warning: %s", w))
		}
	}
	return p.String()
}

// isSameChange reports whether a and b move the same due date of a case in the same way.
func isSameChange(a, b view.RecomputedDue) bool {
	isSameLimit := a.Case == b.Case && a.Clock == b.Clock
	return isSameLimit && deref(a.From).Equal(deref(b.From)) && deref(a.To).Equal(deref(b.To))
}
