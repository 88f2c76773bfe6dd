package render

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// lookBackText gives the headline, a row for each limit, the removed moves, and what cannot be known.
func lookBackText(d admin.LookBack, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s:\n  %s", d.Period(lang), d.Headline(lang))
	if d.Cases == 0 {
		return p.String() + missingText(d.Missing, lang)
	}
	rows := Table{{"", p.Say("cases"), p.Say("were late"), p.Say("would be late"), ""}}
	for _, l := range slices.Concat(d.Clocks, d.Steps) {
		if l.Cases > 0 {
			rows.Row(truncate(l.Title, 44), strconv.Itoa(l.Cases), FormatCount(l.WereLate), FormatCount(l.WouldBeLate),
				textIf(l.WouldBeLate > 0, p.Percent(int64(l.WouldBeLate), int64(l.Cases))))
		}
	}
	if len(rows) > 1 {
		p.Table("  ", 1, rows...)
	}
	for _, m := range d.RemovedMoves {
		p.Line("%s", p.Say("  %s used «%s» while «%s», which is removed.", p.Cases(m.Cases), m.Title, m.StateTitle))
	}
	p.Line("%s", p.Say("Limits of this estimate:"))
	for _, s := range d.Unknown {
		p.Line("  %s", s)
	}
	return p.String() + missingText(d.Missing, lang)
}
