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
	p.WriteString(missingText(l.AsOf.Missing, lang))
	if len(l.Districts) == 0 {
		return p.String() + p.Say("No district is loaded.\n")
	}
	for i := range l.Districts {
		p.writeDistrict(&l.Districts[i])
	}
	return p.String()
}

func (p *Printer) writeDistrict(district *view.District) {
	name := district.Title + textIf(district.Title != district.District, " ("+district.District+")")
	p.Line("%s — %s %s, %s %d",
		name, p.Say("calendar"), district.Calendar, p.Say("register up to record"), district.Position)
	if len(district.Continues) > 0 {
		p.Line("%s %s", p.Say("Continues:"), joinTitles(district.Elsewhere, district.Continues))
	}
	if district.ContinuedBy != "" {
		p.Line("%s %s", p.Say("Part of:"), district.Elsewhere[district.ContinuedBy])
	}

	p.writeDistrictUnits(district)
	p.writeDistrictLeave(district)
	for _, on := range district.Planned {
		p.Line("%s %s", p.Say("A file is scheduled for"), district.Zone.FormatDate(on))
	}
	p.writeDistrictProcedures(district)
	p.Line("")
}

// writeDistrictUnits lists each unit with its head, its officers and their roles, and its vacancies.
func (p *Printer) writeDistrictUnits(district *view.District) {
	var rows Table
	for _, unit := range district.Units {
		title := unit.Title
		if unit.Head != nil {
			title += p.Say(" — head: ") + titleOf(district.Names, *unit.Head)
		}
		rows.Row(unit.ID, title)

		for id, roles := range sortedByKey(unit.Officers) {
			// An officer's name may be unknown. The id has its own column, so it does not stand in for the name.
			name := district.Names[id]
			rows.Row("  "+id, textIf(name != "", name+": ")+joinTitles(district.Roles, roles))
		}
		if vacancy := district.Vacancy(unit.ID, p.Lang); vacancy != "" {
			rows.Row("  !", vacancy)
		}
	}

	p.Line("%s", p.Say("Units:"))
	p.Table("  ", 2, rows...)
}

func (p *Printer) writeDistrictLeave(district *view.District) {
	if len(district.Leave) > 0 {
		p.Line("%s", p.Say("Leave:"))
	}
	for _, leave := range district.Leave {
		officer := titleOf(district.Names, leave.Officer)
		from := district.Zone.FormatDate(leave.From)
		to := district.Zone.FormatDate(leave.To)
		substitute := textIf(leave.Substitute != "", ", "+titleOf(district.Names, leave.Substitute)+p.Say(" substitutes"))
		p.Line("%s", p.Say("  %s  %s to %s%s%s", officer, from, to, view.FormatSessions(leave.Hours), substitute))
	}
}

// writeDistrictProcedures lists each procedure with the units that fill its roles.
func (p *Printer) writeDistrictProcedures(district *view.District) {
	// A role may be bound to a unit of this district or of another.
	unitTitles := maps.Clone(district.Elsewhere)
	for _, unit := range district.Units {
		unitTitles[unit.ID] = unit.Title
	}

	p.Line("%s", p.Say("Procedures:"))
	for _, proc := range district.Procedures {
		p.Line("  %s v%d  %s", proc.Procedure, proc.Version, proc.Title)
		var rows Table
		for role, units := range sortedByKey(proc.Roles) {
			rows.Row("  "+titleOf(district.Roles, role), joinTitles(unitTitles, units))
		}
		p.Table("  ", 2, rows...)

		for _, note := range proc.Unverified { // the points of its legal basis that no lawyer has confirmed
			p.Line("    ! %s: %s", p.Say("unverified"), note)
		}
	}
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
func loadResultText(result admin.LoadResult, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for i := range result.Districts {
		p.writeLoadedChanges(&result.Districts[i])
		p.writeLoadEffects(&result.Districts[i])
	}
	return p.String()
}

// writeLoadedChanges says whether the file of a district was recorded. The changes to the register are counted if it
// was, and listed for a dry run or a scheduled file.
func (p *Printer) writeLoadedChanges(loaded *admin.LoadedDistrict) {
	// The heading must not suggest that a dry run or a scheduled file has changed the register.
	switch {
	case loaded.DryRun:
		p.Line("%s", p.Say("%s: dry run, nothing recorded; %s from the register up to record %d",
			loaded.Title, p.Say("%d {change|changes}", len(loaded.Changes)), loaded.Position))
	case loaded.On != nil:
		p.Line("%s", p.Say("%s: the file is scheduled for %s and will be recorded then",
			loaded.Title, loaded.Zone.FormatDate(*loaded.On)))
	default:
		p.Line("%s", p.Say("%s: %s, register up to record %d, calendar %s",
			loaded.Title, p.Say("%d {change|changes}", loaded.Records), loaded.Position, loaded.Calendar))
	}

	for _, change := range loaded.Changes {
		p.Line("  %s", change)
	}
	// The file may also change the registers of the districts whose cases this one has taken over.
	for _, continued := range loaded.Continued {
		p.Line("%s", p.Say("  continues %s: %s", continued.Title, p.Say("%d {change|changes}", continued.Records)))
	}
}

// writeLoadEffects says what the file of a district does to its cases, and ends with the warnings.
func (p *Printer) writeLoadEffects(loaded *admin.LoadedDistrict) {
	for _, c := range loaded.Reorganised { // the open cases that get another holder
		p.Line("%s", p.Say("  case %s: %s → %s", c.Number, c.From.Label(), c.To.Label()))
	}

	// A change that also lifts a missed time limit is left to the next loop, so that it is reported once. A dry run is
	// worded as if the file had been recorded, because its heading says that nothing was.
	for _, due := range loaded.MovedDues {
		isSame := func(other admin.RecomputedDue) bool { return isSameChange(other, due) }
		switch {
		case slices.ContainsFunc(loaded.NoLongerLate, isSame):
		case loaded.On != nil && !loaded.DryRun: // the file is scheduled, and has moved nothing yet
			p.Line("%s", p.Say("  case %s will then get a new due date. %s", due.Number, due.Message))
		default:
			p.Line("%s", p.Say("  case %s has a new due date. %s", due.Number, due.Message))
		}
	}
	for _, due := range loaded.NoLongerLate {
		p.Line("%s", p.Say("  case %s is no longer late for a time limit. %s", due.Number, due.Message))
	}
	if n := loaded.ConfidentialNoLongerLate; n > 0 { // counted, so that the effect shows without naming the cases
		p.Line("  %s", p.Say("%d confidential {case is|cases are} no longer late for a time limit.", n))
	}

	// A dry run also names the open cases whose officer will be away, or whose unit will have nobody for them.
	for _, c := range loaded.Unattended {
		p.Line("%s", p.Say("  case %s: %s", c.Number, c.Message))
	}
	for _, warning := range loaded.Warnings {
		p.Line("%s", p.Say("  warning: %s", warning))
	}
}

// isSameChange reports whether a and b move the same due date of a case in the same way.
func isSameChange(a, b admin.RecomputedDue) bool {
	isSameLimit := a.Case == b.Case && a.Timer == b.Timer
	return isSameLimit && deref(a.From).Equal(deref(b.From)) && deref(a.To).Equal(deref(b.To))
}
