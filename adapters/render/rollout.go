package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// rolloutText names what is adopted or withdrawn, above its [RolloutLines].
func rolloutText(rollout admin.Rollout, lang i18n.Lang) string {
	p := NewPrinter(lang)
	version := textIf(rollout.Version != 0, ", "+p.Version(rollout.Version))
	_, edition, _ := strings.Cut(rollout.Calendar, "@")
	p.Line("%s%s%s", rollout.Title, version, textIf(edition != "", p.Say(", edition ")+edition))

	for _, line := range RolloutLines(rollout, lang) {
		p.Line("%s", line)
	}
	for _, role := range rollout.Unbound {
		if role.IsOffice {
			p.Line("%s", p.Say("The office «%s» (%s) is not bound, so the desk will record its answers.", role.Title, role.Role))
		}
	}
	return p.String()
}

// RolloutLines describes a rollout: the versions that were left alone or concern no district, each outcome with its
// districts, the notes and vacancies, and what became of open cases. The lines before the vacancies are indented.
func RolloutLines(rollout admin.Rollout, lang i18n.Lang) []string {
	p := NewPrinter(lang)
	var lines []string
	for _, v := range rollout.Versions {
		switch {
		// A district that runs a later version than the rollout's is not taken back to the older one. If that leaves
		// the version with no district, this line says why, so it is preferred to the next.
		case v.IsAmended:
			lines = append(lines, p.Say("  left alone where a later version has replaced it: %s", v.Title))
		case v.Districts == 0: // as when the procedure is for another level of government than the districts
			lines = append(lines, p.Say("  concerns no district: %s", v.Title))
		}
	}

	lines = append(lines, p.rolloutOutcomeLines(rollout)...)
	for _, note := range rollout.Notes {
		lines = append(lines, "  "+note)
	}
	lines = append(lines, mapSlice(rollout.Vacancies, p.vacancyLine)...)
	lines = append(lines, p.rolloutCaseLines(rollout)...)
	if rollout.IsDryRun {
		lines = append(lines, p.Say("This was only a check; nothing was recorded."))
	}

	// The lines contain titles and warnings that come from people's files, and bypass Printer.String, which would
	// make them safe to print.
	for i, line := range lines {
		lines[i] = i18n.Sanitise(line)
	}
	return lines
}

// rolloutOutcomeLines returns a line for each outcome with its districts, in the order of first appearance.
func (p *Printer) rolloutOutcomeLines(rollout admin.Rollout) (lines []string) {
	var outcomes []string
	titles := map[string][]string{} // of districts, by outcome
	for _, district := range rollout.Districts {
		outcome := p.rolloutOutcome(rollout, &district)
		if titles[outcome] == nil {
			outcomes = append(outcomes, outcome)
		}
		titles[outcome] = append(titles[outcome], district.Title)
	}

	for _, outcome := range outcomes {
		lines = append(lines, "  "+outcome+": "+p.places(titles[outcome]))
	}
	return lines
}

// rolloutCaseLines counts the open cases that keep their version, and the due dates that have moved.
func (p *Printer) rolloutCaseLines(rollout admin.Rollout) (lines []string) {
	openByVersion := map[int]int{}
	movedDues := 0
	for _, district := range rollout.Districts {
		movedDues += district.MovedDues
		if district.OpenCases > 0 { // a version without open cases needs no line
			openByVersion[district.From] += district.OpenCases
		}
	}

	// Versions is set only if the rollout covers a decision or several files, where one number would name no procedure.
	// From is then 0 in each district, so all the cases share one line.
	isOneProcedure := rollout.Versions == nil
	for _, version := range slices.Sorted(maps.Keys(openByVersion)) {
		count := FormatCount(openByVersion[version])
		if isOneProcedure {
			lines = append(lines, p.Say("Open cases that stay under version %d: %s", version, count))
		} else {
			lines = append(lines, p.Say("Open cases that stay under their old version: %s", count))
		}
	}
	if movedDues > 0 { // a new calendar can move them
		lines = append(lines, p.Say("Due dates of open cases that have moved: %s", FormatCount(movedDues)))
	}
	return lines
}

// rolloutOutcome says what happened in a district.
func (p *Printer) rolloutOutcome(r admin.Rollout, d *admin.RolloutDistrict) string {
	switch {
	case d.Status == admin.RolloutBehind:
		return p.Say("not reached yet, and will catch up by itself")
	case d.Status == admin.RolloutUnchanged && r.IsWithdrawal:
		return p.Say("withdrawn while not in force")
	case d.Status == admin.RolloutUnchanged && d.To > r.Version:
		return p.Say("stays on the higher version %d until that is withdrawn", d.To)
	case d.Status == admin.RolloutUnchanged:
		return p.Say("in force already")
	}

	// The change was made, or is scheduled for the date On. A withdrawal has these two statuses too.
	when := p.Say("from now")
	if d.On != nil {
		when = p.Say("from ") + d.Zone.FormatDate(*d.On)
	}
	switch {
	case !r.IsWithdrawal:
		return p.Say("in force ") + when
	case r.Versions != nil: // a decision or several files, which may have no single version to go back to
		return p.Say("withdrawn ") + when
	case d.To == 0: // the district is left with no version
		return p.Say("withdrawn, with no new cases ") + when
	}
	return p.Say("withdrawn, back to version %d %s", d.To, when)
}

// maxPlaces is the number of districts that a line names.
const maxPlaces = 5

// places lists districts by their titles. If there are more than maxPlaces, it counts them and names the first two.
func (p *Printer) places(titles []string) string {
	if len(titles) <= maxPlaces {
		return strings.Join(titles, ", ")
	}
	return fmt.Sprintf("%s (%s, …)", p.Say("%d {district|districts}", len(titles)), strings.Join(titles[:2], ", "))
}
