package render

import (
	"fmt"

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
