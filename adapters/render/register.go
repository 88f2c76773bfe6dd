package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// registerHistoryText lists the changes, grouped by time and author.
func registerHistoryText(h view.RegisterHistory, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s — %s", h.Title, p.Say("%d {register change|register changes}", len(h.Changes)))
	for i, ch := range h.Changes {
		if i == 0 || !ch.At.Equal(h.Changes[i-1].At) || ch.By != h.Changes[i-1].By {
			p.Line("%s  %s", view.FormatTime(ch.At, h.Zone), ch.Author(lang))
		}
		p.Line("  %3d  %s", ch.Position, ch.Message)
	}
	for _, plan := range h.Plans {
		p.Line("%s", p.Say("Scheduled for %s  %s%s", h.Zone.FormatDate(plan.On), plan.Author(lang), textIf(plan.ID != "", "  ("+plan.ID+")")))
		for _, change := range plan.Changes {
			p.Line("       %s", change)
		}
	}
	return p.String()
}
