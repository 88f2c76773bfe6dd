package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

const (
	// maxPlaces is the number of districts that a line names. An effect in more districts is summarised.
	maxPlaces = 5
	// maxCaseLines is the number of lines about cases that a group has in such a summary.
	maxCaseLines = 10
)

// EffectGroup is the districts in which a change does the same, apart from their cases.
type EffectGroup struct {
	Districts []admin.DistrictEffect
	// Places names the districts, or counts them if they are many.
	Places string
	// Status says how much changes in each of them, and when.
	Status string
	// Lines describe the changes.
	Lines []string
}

// EffectGroups puts the districts with equal lines together, in the order of their first appearance.
func EffectGroups(effect admin.Effect, lang i18n.Lang) (groups []EffectGroup) {
	p := NewPrinter(lang)
	// The lines of a new district repeat its whole file, which helps only someone who is checking a few files.
	describesNew := effect.IsDryRun && len(effect.Districts) <= maxPlaces

	for _, district := range effect.Districts {
		own := EffectGroup{Status: p.effectStatus(&district)}
		if !district.IsNew || describesNew {
			own.Lines = p.changeLines(&district)
		}
		for _, continued := range district.Continued {
			count := p.Tr("%d {change|changes}", continued.Records)
			own.Lines = append(own.Lines, p.Tr("successor of %s: %s", continued.Title, count))
		}

		i := slices.IndexFunc(groups, func(g EffectGroup) bool {
			return g.Status == own.Status && slices.Equal(g.Lines, own.Lines)
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, own)
		}
		groups[i].Districts = append(groups[i].Districts, district)
	}

	for i, group := range groups {
		groups[i].Places = p.places(mapSlice(group.Districts, func(d admin.DistrictEffect) string { return d.Title }))
	}
	return groups
}

// effectStatus says how much changes in a district, and when.
func (p *Printer) effectStatus(d *admin.DistrictEffect) string {
	when := p.Tr("in force from now")
	if d.On != nil {
		when = p.Tr("in force from %s", d.Zone.FormatDate(*d.On))
	}
	count := p.Tr("%d {change|changes}", len(d.Changes))

	switch {
	case d.Status == admin.EffectBehind:
		return p.Tr("not updated yet; will be updated automatically")
	case d.Status == admin.EffectUnchanged:
		return count
	case d.IsOnlyNamed:
		return p.Tr("also affected, but the details are not available to you")
	case d.IsNew:
		return p.Tr("district::created") + ", " + when
	case len(d.Changes) == 0:
		return when
	}
	return count + ", " + when
}

// changeLines returns the lines of a district's history, and names the versions that an adoption leaves in force.
func (p *Printer) changeLines(d *admin.DistrictEffect) []string {
	lines := slices.Clone(d.Changes)
	for _, version := range d.Versions {
		if version.From == version.To && version.To != 0 {
			lines = append(lines, p.Tr("%s stays on version %d", version.Title, version.To))
		}
	}
	return lines
}

// EffectVersions returns each distinct change of version once, with the open cases of all its districts. The end of a
// procedure is one change, from the version of the first district.
func EffectVersions(effect admin.Effect) (versions []admin.VersionChange) {
	indexOf := map[admin.VersionChange]int{}
	for _, district := range effect.Districts {
		for _, version := range district.Versions {
			key := version
			key.OpenCases = 0
			if key.To == 0 {
				key.From = 0
			}

			if i, isKnown := indexOf[key]; isKnown {
				versions[i].OpenCases += version.OpenCases
				continue
			}
			indexOf[key] = len(versions)
			versions = append(versions, version)
		}
	}
	return versions
}

// EffectNotes returns the lines about a change as a whole: its notes, the roles that nobody fills, and the open cases
// that keep their version.
func EffectNotes(effect admin.Effect, lang i18n.Lang) []string {
	p := NewPrinter(lang)
	lines := append(mapSlice(effect.Notes, i18n.Capitalise), mapSlice(effect.Vacancies, p.vacancyLine)...)
	for _, role := range effect.Unbound {
		if role.IsOffice {
			lines = append(lines,
				p.Tr("The office «%s» (%s) is not bound to a unit, so the desk will record its answers.", role.Title, role.Role))
		}
	}
	return append(lines, p.openCaseLines(effect)...)
}

// openCaseLines returns, for each procedure, the number of open cases that keep another version than the new one. The
// cases of districts in which the procedure ends have a line of their own.
func (p *Printer) openCaseLines(effect admin.Effect) (lines []string) {
	var totals []admin.VersionChange
	for _, version := range EffectVersions(effect) {
		if version.OpenCases == 0 {
			continue
		}
		i := slices.IndexFunc(totals, func(total admin.VersionChange) bool {
			return total.Procedure == version.Procedure && (total.To == 0) == (version.To == 0)
		})
		if i < 0 {
			totals = append(totals, version)
		} else {
			totals[i].OpenCases += version.OpenCases
		}
	}

	for _, total := range totals {
		count := FormatCount(total.OpenCases)
		if total.To == 0 {
			lines = append(lines, p.Tr("Open cases of %s that must still be finished: %s", total.Title, count))
		} else {
			lines = append(lines, p.Tr("Open cases of %s that keep their version: %s", total.Title, count))
		}
	}
	return lines
}

// effectText describes a change. A dry run is worded like the change itself, and differs in its last line.
func effectText(effect admin.Effect, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if effect.Title != "" {
		p.Line("%s", effect.Title)
	}

	for _, group := range EffectGroups(effect, lang) {
		p.Line("%s: %s", group.Places, group.Status)
		for _, line := range group.Lines {
			p.Line("  %s", line)
		}
		p.writeAffectedCases(group.Districts, len(effect.Districts) > maxPlaces)
		for _, district := range group.Districts {
			where := textIf(len(group.Districts) > 1, district.Title+": ")
			for _, warning := range district.Warnings {
				p.Line("%s", p.Tr("  warning: %s", where+warning))
			}
		}
	}

	for _, note := range EffectNotes(effect, lang) {
		p.Line("%s", note)
	}
	if effect.IsDryRun {
		p.Line("%s", p.Tr("This was only a check; nothing was recorded."))
	}
	return p.String()
}

// writeAffectedCases counts the affected cases of some districts, and lists them or, in a summary, the first few.
func (p *Printer) writeAffectedCases(districts []admin.DistrictEffect, isSummary bool) {
	var lines []string
	var open, lifted, confidential int
	for _, district := range districts {
		lines = append(lines, p.affectedCaseLines(&district)...)
		open += countOpenCases(&district)
		lifted += len(district.NoLongerLate)
		confidential += district.ConfidentialNoLongerLate
	}

	if open > 0 {
		p.Line("  %s", p.Tr("Open cases that are affected: %s", FormatCount(open)))
	}
	if lifted > 0 {
		p.Line("  %s", p.Tr("Time limits that are no longer missed: %s", FormatCount(lifted)))
	}
	if confidential > 0 { // counted, so that the effect shows without naming the cases
		p.Line("  %s", p.Tr("%d confidential {case no longer misses|cases no longer miss} one of the time limits.", confidential))
	}

	if isSummary && len(lines) > maxCaseLines {
		lines = append(lines[:maxCaseLines], "  "+p.Tr("… the JSON output lists all cases"))
	}
	for _, line := range lines {
		p.Line("%s", line)
	}
}

// countOpenCases returns the number of open cases that a change affects in a district, in one way or several.
func countOpenCases(d *admin.DistrictEffect) int {
	ids := slices.Concat(
		mapSlice(d.Reorganised, func(c admin.ReorganisedCase) string { return c.Case }),
		mapSlice(d.MovedDues, func(due admin.RecomputedDue) string { return due.Case }),
		mapSlice(d.Unattended, func(c admin.UnattendedCase) string { return c.Case }),
	)
	slices.Sort(ids)
	return len(slices.Compact(ids))
}

// affectedCaseLines says what a change does to each case of a district.
func (p *Printer) affectedCaseLines(d *admin.DistrictEffect) (lines []string) {
	for _, c := range d.Reorganised {
		lines = append(lines, p.Tr("  case %s: %s → %s", c.Number, c.From.Label(), c.To.Label()))
	}

	// A change that also lifts a missed time limit is left to the next loop, so that it is reported once.
	for _, due := range d.MovedDues {
		isSame := func(other admin.RecomputedDue) bool { return isSameChange(other, due) }
		switch {
		case slices.ContainsFunc(d.NoLongerLate, isSame):
		case d.On != nil:
			lines = append(lines, p.Tr("  case %s will then get a new due date. %s", due.Number, due.Message))
		default:
			lines = append(lines, p.Tr("  case %s has a new due date. %s", due.Number, due.Message))
		}
	}
	for _, due := range d.NoLongerLate {
		lines = append(lines, p.Tr("  case %s no longer misses one of its time limits. %s", due.Number, due.Message))
	}

	for _, c := range d.Unattended {
		lines = append(lines, p.Tr("  case %s: %s", c.Number, c.Message))
	}
	return lines
}

// isSameChange reports whether a and b move the same due date of a case in the same way.
func isSameChange(a, b admin.RecomputedDue) bool {
	isSameLimit := a.Case == b.Case && a.Timer == b.Timer
	return isSameLimit && deref(a.From).Equal(deref(b.From)) && deref(a.To).Equal(deref(b.To))
}

// places lists districts by their titles. If there are more than maxPlaces, it counts them and names the first two.
func (p *Printer) places(titles []string) string {
	if len(titles) <= maxPlaces {
		return strings.Join(titles, ", ")
	}
	return fmt.Sprintf("%s (%s, …)", p.Tr("%d {district|districts}", len(titles)), strings.Join(titles[:2], ", "))
}
