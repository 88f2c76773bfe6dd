package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// coverageText returns one row for each procedure. Below the table it lists the differences between
// districts, the scheduled changes, the open cases of each version, and the time limits that districts
// have shortened.
func coverageText(coverage admin.Coverage, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(coverage.Missing, lang))
	if len(coverage.Districts) == 0 {
		p.Line("%s", p.Say("No district is loaded."))
		return p.String()
	}

	p.writeCoverageTable(coverage)
	p.Line("")
	p.Line("%s: %s", p.Say("Identical in every district"), p.Say("%d {procedure|procedures}", len(coverage.Common)))
	p.writeDifferences(coverage)
	p.writeScheduled(coverage)
	p.writeOpenCases(coverage)
	p.writeShortenedLimits(coverage)
	return p.String()
}

// writeCoverageTable writes a row for each procedure, with the figures of its districts added up. The figures of a
// district are zero if the reader may not see them.
func (p *Printer) writeCoverageTable(coverage admin.Coverage) {
	rows := Table{{
		p.Say("procedure"), p.Say("version"), p.Say("best"), p.Say("districts"),
		p.Say("cases"), p.Say("overdue or step late"), p.Say("on time"),
	}}
	for _, proc := range coverage.Procedures {
		var versions []int
		var sum admin.CaseCounts
		for _, district := range proc.Districts {
			versions = append(versions, district.Version)
			sum = sum.Plus(district.CaseCounts)
		}
		slices.Sort(versions)

		rows.Row(
			truncate(proc.Title, 48),
			strings.Join(mapSlice(slices.Compact(versions), strconv.Itoa), ", "),
			titleOf(coverage.Titles, deref(proc.Best)), // the most punctual district; blank if none has settled enough
			fmt.Sprintf("%d/%d", len(proc.Districts), len(proc.Districts)+len(proc.Lacking)),
			FormatCount(int(sum.Cases)),
			FormatCount(int(sum.Late)),
			p.Percent(sum.Settled-sum.SettledLate, sum.Settled),
		)
	}
	p.Table("", 3, rows...)
}

func (p *Printer) writeScheduled(coverage admin.Coverage) {
	for _, change := range coverage.Scheduled {
		places := p.coveredPlaces(coverage, change.Districts)
		overdue := textIf(change.IsOverdue, p.Say("; due, but not recorded yet"))
		p.Line("%s %s: %s, %s: %s%s",
			p.Say("Scheduled for"), view.FormatDate(change.On), change.Title, change.What(p.Lang), places, overdue)
		for _, why := range change.WhyOverdue(p.Lang) {
			p.Line("  %s", why)
		}
	}
}

func (p *Printer) writeShortenedLimits(coverage admin.Coverage) {
	for _, proc := range coverage.Procedures {
		for _, district := range proc.Districts {
			for _, limit := range district.Tightened {
				p.Line("%s %s, %s, %s", p.Say("Shortened:"), titleOf(coverage.Titles, district.District), proc.Title, limit)
			}
		}
	}
}

func (p *Printer) coveredPlaces(c admin.Coverage, districts []string) string {
	titles := make([]string, len(districts))
	for i, d := range districts {
		titles[i] = titleOf(c.Titles, d)
	}
	return p.places(titles)
}

// writeDifferences says where districts run different versions or calendars, which districts lack a procedure that
// others run, and which versions are withdrawn.
func (p *Printer) writeDifferences(coverage admin.Coverage) {
	// A published version that no district runs, such as an old one, is no difference between districts.
	isUnused := func(v admin.VersionCoverage) bool { return v.Districts == 0 }
	for _, proc := range coverage.Procedures {
		used := slices.DeleteFunc(slices.Clone(proc.Versions), isUnused)
		if len(used) > 1 {
			versions := joinMapped(used, ", ", func(v admin.VersionCoverage) string {
				return fmt.Sprintf("%d (%s)", v.Version, p.coveredPlaces(coverage, proc.RunBy(v.Version)))
			})
			p.Line("%s %s: %s", p.Say("Versions differ:"), proc.Title, versions)
		}

		// Every district lacks a procedure that none runs, which is no difference between them.
		if len(used) > 0 && len(proc.Lacking) > 0 {
			p.Line("%s %s: %s", p.Say("Districts without"), proc.Title, joinTitles(coverage.Titles, proc.Lacking))
		}
		for _, v := range proc.Versions {
			if v.IsWithdrawn {
				p.Line("%s %s, %s", p.Say("Withdrawn:"), proc.Title, p.Version(v.Version))
			}
		}
	}

	if len(coverage.Calendars) > 1 {
		calendars := joinMapped(coverage.Calendars, ", ", func(c admin.CalendarCoverage) string {
			return fmt.Sprintf("%s (%s)", c.Calendar, p.coveredPlaces(coverage, c.Districts))
		})
		p.Line("%s %s", p.Say("Calendars differ:"), calendars)
	}
}

func (p *Printer) writeOpenCases(c admin.Coverage) {
	for _, x := range c.Procedures {
		open := slices.DeleteFunc(slices.Clone(x.Versions), func(v admin.VersionCoverage) bool { return v.OpenCases == 0 })
		if len(open) > 0 {
			p.Line("%s %s: %s", p.Say("Open cases:"), x.Title, joinMapped(open, ", ", func(v admin.VersionCoverage) string {
				return FormatCount(v.OpenCases) + p.Say(" under ") + p.Version(v.Version)
			}))
		}
	}
}

// CoverageCSV writes one row for each procedure in each district, with headings in lang. The version is
// empty if the district does not run the procedure, and a procedure that no district runs is left out. The
// file starts with a byte order mark, which Excel needs to read Vietnamese. CoverageCSV fails only if
// writing to out fails.
func CoverageCSV(out io.Writer, coverage admin.Coverage, lang i18n.Lang) error {
	if _, err := io.WriteString(out, "\ufeff"); err != nil {
		return err
	}

	p := NewPrinter(lang)
	w := NewCSV(out)
	_ = w.Write(p.Say("Procedure"), p.Say("District"), p.Say("Version")) // Flush reports failures
	for _, proc := range coverage.Procedures {
		if len(proc.Districts) == 0 { // its rows would show every district as lacking what nobody has adopted
			continue
		}
		for _, district := range proc.Districts {
			_ = w.Write(proc.Title, titleOf(coverage.Titles, district.District), fmt.Sprint(district.Version))
		}
		for _, district := range proc.Lacking {
			_ = w.Write(proc.Title, titleOf(coverage.Titles, district), "")
		}
	}
	return w.Flush()
}
