package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// configLogHistoryText formats the history of a district's configuration, such as changes to its staff, calendar and
// procedure versions. Changes with the same time and author are grouped. Changes that are scheduled for the future come
// last.
func configLogHistoryText(history adminview.ConfigLogHistory, lang i18n.Lang) string {
	p := NewPrinter(lang)
	changes := history.Changes
	p.Line("%s — %s", history.Title, p.Tr("%d {configuration change|configuration changes}", len(changes)))
	for i, change := range changes {
		startsGroup := i == 0 || !change.At.Equal(changes[i-1].At) || change.By != changes[i-1].By
		if startsGroup {
			p.Line("%s  %s", view.FormatTime(change.At, history.Zone), change.Author(lang))
		}
		p.Line("  %3d  %s", change.Position, change.Message)
	}

	for _, plan := range history.Plans {
		id := "  (" + plan.ID + ")" // needed to cancel the scheduled change
		p.Line("%s", p.Tr("Scheduled for %s  %s%s", history.Zone.FormatDate(plan.On), plan.Author(lang), id))
		for _, change := range plan.Changes {
			p.Line("       %s", change)
		}
	}
	return p.String()
}
