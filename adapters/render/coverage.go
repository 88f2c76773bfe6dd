package render

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// coverageText returns one row for each procedure. Below the table it lists the differences between
// districts, the scheduled changes, the open cases of each version, and the time limits that districts
// have shortened.
func coverageText(c admin.Coverage, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(c.Missing, lang))
	if len(c.Districts) == 0 {
		p.Line("%s", p.Say("No district is loaded."))
		return p.String()
	}
	rows := Table{{p.Say("procedure"), p.Say("version"), p.Say("best"),
		p.Say("districts"),
		p.Say("cases"), p.Say("overdue or step late"), p.Say("on time")}}
	for _, x := range c.Procedures {
		var versions []string
		var sum admin.CaseCounts
		for _, d := range x.Districts {
			versions = append(versions, fmt.Sprint(d.Version))
			sum = sum.Plus(d.CaseCounts)
		}
		slices.Sort(versions)
		rows.Row(truncate(x.Title, 48), strings.Join(slices.Compact(versions), ", "), titleOf(c.Titles, deref(x.Best)),
			fmt.Sprintf("%d/%d", len(x.Districts), len(c.Districts)),
			FormatCount(int(sum.Cases)), FormatCount(int(sum.Late)), p.Percent(sum.Settled-sum.SettledLate, sum.Settled))
	}
	p.Table("", 3, rows...)
	p.Line("")
	p.Line("%s: %s", p.Say("Identical in every district"),
		p.Say("%d {procedure|procedures}", len(c.Common)))
	p.writeDifferences(c)
	for _, s := range c.Scheduled {
		p.Line("%s %s: %s, %s: %s%s", p.Say("Scheduled for"), view.FormatDate(s.On), s.Title, s.What(lang), p.coveredPlaces(c, s.Districts),
			textIf(s.IsOverdue, p.Say("; due, but not recorded yet")))
		for _, why := range s.WhyOverdue(lang) {
			p.Line("  %s", why)
		}
	}
	p.writeOpenCases(c)
	for _, x := range c.Procedures {
		for _, d := range x.Districts {
			for _, s := range d.Tightened {
				p.Line("%s %s, %s, %s", p.Say("Shortened:"), titleOf(c.Titles, d.District), x.Title, s)
			}
		}
	}
	return p.String()
}

func (p *Printer) coveredPlaces(c admin.Coverage, districts []string) string {
	titles := make([]string, len(districts))
	for i, d := range districts {
		titles[i] = titleOf(c.Titles, d)
	}
	return p.places(titles)
}

func (p *Printer) writeDifferences(c admin.Coverage) {
	for _, x := range c.Procedures {
		used := slices.DeleteFunc(slices.Clone(x.Versions), func(v admin.VersionCoverage) bool { return v.Districts == 0 })
		if len(used) > 1 {
			p.Line("%s %s: %s", p.Say("Versions differ:"), x.Title, joinMapped(used, ", ", func(v admin.VersionCoverage) string {
				return fmt.Sprintf("%d (%s)", v.Version, p.coveredPlaces(c, x.RunBy(v.Version)))
			}))
		}
		if len(used) > 0 && len(x.Lacking) > 0 {
			p.Line("%s %s: %s", p.Say("Districts without"), x.Title, joinTitles(c.Titles, x.Lacking))
		}
		for _, v := range x.Versions {
			if v.IsWithdrawn {
				p.Line("%s %s, %s", p.Say("Withdrawn:"), x.Title, p.Version(v.Version))
			}
		}
	}
	if len(c.Calendars) > 1 {
		p.Line("%s %s", p.Say("Calendars differ:"), joinMapped(c.Calendars, ", ", func(x admin.CalendarCoverage) string {
			return fmt.Sprintf("%s (%s)", x.Calendar, p.coveredPlaces(c, x.Districts))
		}))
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
func CoverageCSV(out io.Writer, c admin.Coverage, lang i18n.Lang) error {
	if _, err := io.WriteString(out, "\ufeff"); err != nil { // without it Excel garbles Vietnamese
		return err
	}
	p, w := NewPrinter(lang), NewCSV(out)
	_ = w.Write(p.Say("Procedure"), p.Say("District"), p.Say("Version")) // Flush reports failures
	for _, x := range c.Procedures {
		for _, d := range x.Districts {
			_ = w.Write(x.Title, titleOf(c.Titles, d.District), fmt.Sprint(d.Version))
		}
		for i := 0; len(x.Districts) > 0 && i < len(x.Lacking); i++ {
			_ = w.Write(x.Title, titleOf(c.Titles, x.Lacking[i]), "")
		}
	}
	return w.Flush()
}
