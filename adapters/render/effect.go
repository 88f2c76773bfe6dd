package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

const (
	// maxPlaces is the largest number of districts that are listed by name. A configuration change that affects more
	// districts is summarised.
	maxPlaces = 5
	// maxCaseLines limits the lines about individual cases that such a summary prints for each group of districts.
	maxCaseLines = 10
)

// EffectGroup is a set of districts that a configuration change affects in the same way, so that the change can be
// described once for all of them. The affected cases and the warnings can still differ between the districts.
type EffectGroup struct {
	Districts []admin.DistrictEffect
	// Places lists the districts' names, or counts the districts if there are many.
	Places string
	// Status says how much changes in each district and when, as in "3 changes, in force from now".
	Status string
	// Lines has one sentence for each change.
	Lines []string
}

// EffectGroups describes a configuration change for each district, in the given language, and groups the districts
// whose descriptions are identical. A change to a hundred districts can thus be shown once. The groups are in the order
// of their first districts.
//
// The change may also affect former districts that have been merged into a current one. Each of those gets a line in
// its successor's description. If an adoption changes only the versions of a district, that district is left to
// [ForecastGroups].
func EffectGroups(effect admin.Effect, lang i18n.Lang) (groups []EffectGroup) {
	p := NewPrinter(lang)
	// The changes to a new district would just repeat its whole configuration file. List them only in a dry run that
	// covers few districts.
	describesNew := effect.IsDryRun && len(effect.Districts) <= maxPlaces
	isAdoption := effect.Title != "" && effect.Forecasts != nil

	for _, district := range effect.Districts {
		isUpToDate := district.Status != admin.EffectBehind && !district.IsOnlyNamed
		if isAdoption && isUpToDate && len(district.Changes) == 0 {
			continue
		}

		own := EffectGroup{Status: p.effectStatus(&district)}
		if !district.IsNew || describesNew {
			own.Lines = slices.Clone(district.Changes)
		}
		for _, continued := range district.Continued {
			count := p.Tr("%d {change|changes}", continued.Records)
			own.Lines = append(own.Lines, p.Tr("successor of the district %s (%s recorded in that district's configuration log)", continued.Title, count))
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

// effectStatus summarises a configuration change for one district, as in "3 changes, in force from now".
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

// EffectVersions summarises, across all districts, how a configuration change affects the versions of procedures. For
// example, if ten districts move a procedure from version 2 to version 3, the result has one element for them, with
// their open cases added up.
//
// All districts that stop running a procedure also share one element. Its To field is 0, and its From field is the
// version that the first of them used.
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

// EffectNotes returns the remarks, in lang, that apply to a configuration change as a whole rather than to one
// district. They include the engine's own notes, the roles that nobody fills, and the number of open cases that stay on
// their current procedure version.
//
// There is also a remark for each outside office that is not bound to a unit in the system. Such an office cannot get
// requests online, so its answers must be entered by hand.
func EffectNotes(effect admin.Effect, lang i18n.Lang) []string {
	p := NewPrinter(lang)
	lines := append(mapSlice(effect.Notes, i18n.Capitalise), mapSlice(effect.Vacancies, p.vacancyLine)...)
	for _, role := range effect.Unbound {
		if role.IsOffice {
			lines = append(lines,
				p.Tr("The outside office “%s” (role %s) is not bound to a unit, so it cannot answer requests in motcua. The desk will enter its answers by hand.", role.Title, role.Role))
		}
	}
	return append(lines, p.openCaseLines(effect)...)
}

// openCaseLines says what happens to open cases when a configuration change replaces or withdraws procedures. For each
// version that takes over, a line counts the open cases that stay on other versions. For each procedure that ends, a
// line counts the open cases that must still be finished. Counts of zero are omitted.
func (p *Printer) openCaseLines(effect admin.Effect) (lines []string) {
	var totals []admin.VersionChange
	for _, version := range EffectVersions(effect) {
		if version.OpenCases == 0 {
			continue
		}
		i := slices.IndexFunc(totals, func(total admin.VersionChange) bool {
			return total.Procedure == version.Procedure && total.To == version.To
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
			lines = append(lines, p.Tr("Open cases of %s that stay on a version other than %d: %s", total.Title, total.To, count))
		}
	}
	return lines
}

// effectText formats what a configuration change does to each district and its cases. The output of a dry run ends with
// a line that says that nothing was recorded.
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

	for _, group := range ForecastGroups(effect, lang) {
		p.Line("%s:", group.Heading)
		for _, period := range group.Periods {
			p.Line("  %s", period.Heading)
			for _, line := range period.Lines {
				p.Line("    %s", line)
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

// writeAffectedCases prints how many cases a configuration change affects in the given districts, followed by what
// happens to each case. If isSummary is true, that list is cut off after maxCaseLines lines.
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
	if confidential > 0 { // confidential cases are counted, but never named
		p.Line("  %s", p.Tr("%d confidential {case no longer misses|cases no longer miss} one of the time limits.", confidential))
	}

	if isSummary && len(lines) > maxCaseLines {
		lines = append(lines[:maxCaseLines], "  "+p.Tr("… the JSON output lists all cases"))
	}
	for _, line := range lines {
		p.Line("%s", line)
	}
}

// countOpenCases returns the number of distinct open cases that a configuration change affects in a district. A case is
// affected if it gets a new assignee, gets a new due date, or has nobody to work on it.
func countOpenCases(d *admin.DistrictEffect) int {
	ids := slices.Concat(
		mapSlice(d.Reorganised, func(c admin.ReorganisedCase) string { return c.Case }),
		mapSlice(d.MovedDues, func(due admin.RecomputedDue) string { return due.Case }),
		mapSlice(d.Unattended, func(c admin.UnattendedCase) string { return c.Case }),
	)
	slices.Sort(ids)
	return len(slices.Compact(ids))
}

// affectedCaseLines returns a line for each effect that a configuration change has on a case in one district, such as a
// new assignee or a new due date.
func (p *Printer) affectedCaseLines(d *admin.DistrictEffect) (lines []string) {
	for _, c := range d.Reorganised {
		lines = append(lines, p.Tr("  case %s: %s → %s", c.Number, c.From.Label(), c.To.Label()))
	}

	// Skip a due date that is also in NoLongerLate, because the next loop reports it.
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

// isSameChange reports whether a and b describe the same change of a due date: the same case and timer, with equal old
// and new dates.
func isSameChange(a, b admin.RecomputedDue) bool {
	isSameLimit := a.Case == b.Case && a.Timer == b.Timer
	return isSameLimit && deref(a.From).Equal(deref(b.From)) && deref(a.To).Equal(deref(b.To))
}

// places joins the names of districts with commas. If there are more than maxPlaces, it returns a count and the first
// two names instead, as in "12 districts (Ba Đình, Cửa Nam, …)".
func (p *Printer) places(titles []string) string {
	if len(titles) <= maxPlaces {
		return strings.Join(titles, ", ")
	}
	return fmt.Sprintf("%s (%s, …)", p.Tr("%d {district|districts}", len(titles)), strings.Join(titles[:2], ", "))
}
