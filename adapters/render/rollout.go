package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// rolloutText names what is adopted or withdrawn, above its [RolloutLines].
func rolloutText(r admin.Rollout, lang i18n.Lang) string {
	p := NewPrinter(lang)
	_, edition, _ := strings.Cut(r.Calendar, "@")
	p.Line("%s%s%s", r.Title, textIf(r.Version != 0, ", "+p.Version(r.Version)), textIf(edition != "", p.Say(", edition ")+edition))
	for _, line := range RolloutLines(r, lang) {
		p.Line("%s", line)
	}
	return p.String()
}

// RolloutLines returns one line for each outcome, with its districts, and what became of open cases.
// The lines about versions and districts are indented.
func RolloutLines(r admin.Rollout, lang i18n.Lang) []string {
	p := NewPrinter(lang)
	var lines []string
	add := func(line string) { lines = append(lines, view.Sanitise(line)) }

	for _, v := range r.Versions {
		switch {
		case v.IsAmended:
			add(p.Say("  left alone where a later version has replaced it: %s", v.Title))
		case v.Districts == 0:
			add(p.Say("  concerns no district: %s", v.Title))
		}
	}

	var outcomes []string
	titles := map[string][]string{}
	open := map[int]int{}
	movedDues := 0
	for _, d := range r.Districts {
		outcome := p.rolloutOutcome(r, &d)
		if !slices.Contains(outcomes, outcome) {
			outcomes = append(outcomes, outcome)
		}
		titles[outcome] = append(titles[outcome], d.Title)
		movedDues += d.MovedDues
		if d.OpenCases > 0 {
			open[d.From] += d.OpenCases
		}
	}
	for _, outcome := range outcomes {
		add("  " + outcome + ": " + p.places(titles[outcome]))
	}
	if r.IsWithdrawal && len(r.Districts) == 0 {
		add(p.Say("  withdrawn; no district runs it, and no district returns to it"))
	}
	for _, remark := range p.rolloutRemarks(r) {
		add("  " + remark)
	}

	for _, version := range slices.Sorted(maps.Keys(open)) {
		if r.Versions != nil {
			add(p.Say("Open cases that stay under their old version: %s", FormatCount(open[version])))
			continue
		}
		add(p.Say("Open cases that stay under version %d: %s", version, FormatCount(open[version])))
	}
	if movedDues > 0 {
		add(p.Say("Due dates of open cases that have moved: %s", FormatCount(movedDues)))
	}
	if r.IsDryRun {
		add(p.Say("This was only a check; nothing was recorded."))
	}
	return lines
}

// rolloutRemarks returns the warnings. Districts with the same line share it.
func (p *Printer) rolloutRemarks(r admin.Rollout) []string {
	var lines []string
	titles := map[string][]string{}
	for _, d := range r.Districts {
		for _, line := range d.Warnings {
			if titles[line] = append(titles[line], d.Title); len(titles[line]) == 1 {
				lines = append(lines, line)
			}
		}
	}
	for i, line := range lines {
		lines[i] = p.places(titles[line]) + ": " + line
	}
	return lines
}

// rolloutOutcome says what happened in a district.
func (p *Printer) rolloutOutcome(r admin.Rollout, d *admin.RolloutDistrict) string {
	switch d.Status {
	case admin.RolloutUnchanged:
		return p.Say("in force already")
	case admin.RolloutCancelled:
		return p.Say("no longer scheduled")
	case admin.RolloutBarred:
		return p.Say("withdrawn while not in force")
	case admin.RolloutRefused:
		return p.Say("not ready")
	case admin.RolloutLeft:
		return p.Say("not written yet")
	}
	when := p.Say("from now")
	if d.On != nil {
		when = p.Say("from ") + d.Zone.FormatDate(*d.On)
	}
	switch {
	case !r.IsWithdrawal:
		return p.Say("in force ") + when
	case r.Versions != nil:
		return p.Say("withdrawn ") + when
	case d.To == 0:
		return p.Say("withdrawn, with no new cases ") + when
	}
	return p.Say("withdrawn, back to version %d %s", d.To, when)
}

// maxPlaces is the number of districts that a line names.
const maxPlaces = 5

// places lists districts by their titles, and only counts them if there are many.
func (p *Printer) places(titles []string) string {
	if len(titles) <= maxPlaces {
		return strings.Join(titles, ", ")
	}
	return fmt.Sprintf("%s (%s, …)", p.Say("%d {district|districts}", len(titles)), strings.Join(titles[:2], ", "))
}
