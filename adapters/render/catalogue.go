package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// catalogueText returns one row per version.
func catalogueText(c view.Catalogue, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(c.Missing, lang))
	rows := Table{{
		p.Say("procedure"), p.Say("code"), p.Say("title"),
		p.Say("version"), p.Say("districts"),
	}}
	for _, v := range c.Procedures {
		districts := FormatCount(len(v.Districts))
		if v.IsWithdrawn {
			districts = p.Say("version::withdrawn")
		}
		rows.Row(v.Procedure, v.Code, truncate(v.Title, 60), fmt.Sprint(v.Version), districts)
	}
	p.Table("", 3, rows...)
	return p.String()
}

// verificationText lists each divergence with the versions involved.
func verificationText(v view.Verification, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, d := range v.Divergences {
		p.Line("%s: %s", cmp.Or(d.Procedure, strings.Join(v.Sources, ", ")), d.Message)
		var rows [][]string
		for _, c := range d.Copies {
			if c.Identity == "" {
				continue
			}
			version := fmt.Sprintf("%s %d", p.Say("version"), c.Version)
			where := c.Source + textIf(c.District != "", ": "+c.District)
			i := slices.IndexFunc(rows, func(r []string) bool { return r[0] == version && r[1] == c.Identity[:12] })
			if i < 0 {
				rows = append(rows, []string{version, c.Identity[:12], where})
				continue
			}
			rows[i][2] = truncate(rows[i][2]+", "+where, 100)
		}
		p.Table("  ", 3, rows...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Say("same rules, but different titles, fees, legal sources or national statuses"))
	}
	if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Say("Identical: ")+p.Say("%d {procedure|procedures}", v.Procedures))
	}
	return p.String()
}
