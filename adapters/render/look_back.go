package render

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// lookBackText gives the headline, a row for each limit, the removed moves, and what cannot be known.
func lookBackText(lookBack admin.LookBack, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s:\n  %s", lookBack.Period(lang), lookBack.Headline(lang))
	if lookBack.Cases == 0 {
		return p.String() + missingText(lookBack.Missing, lang)
	}

	p.writeLookBackLimits(&lookBack)
	for _, move := range lookBack.RemovedMoves {
		p.Line("%s", p.Say("  %s used «%s» while «%s», which is removed.", p.Cases(move.Cases), move.Title, move.StateTitle))
	}

	p.Line("%s", p.Say("Limits of this estimate:"))
	for _, caveat := range lookBack.Unknown {
		p.Line("  %s", caveat)
	}
	return p.String() + missingText(lookBack.Missing, lang)
}

// writeLookBackLimits writes a row for each time limit that has cases, or nothing if none has.
func (p *Printer) writeLookBackLimits(lookBack *admin.LookBack) {
	rows := Table{{"", p.Say("cases"), p.Say("were late"), p.Say("would be late"), ""}}
	for _, limit := range slices.Concat(lookBack.Clocks, lookBack.Steps) {
		if limit.Cases > 0 {
			share := textIf(limit.WouldBeLate > 0, p.Percent(int64(limit.WouldBeLate), int64(limit.Cases)))
			rows.Row(truncate(limit.Title, 44), strconv.Itoa(limit.Cases),
				FormatCount(limit.WereLate), FormatCount(limit.WouldBeLate), share)
		}
	}
	if len(rows) > 1 {
		p.Table("  ", 1, rows...)
	}
}
