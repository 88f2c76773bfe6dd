package render

import (
	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// configLogHistoryText lists the changes, grouped by time and author, and then those that are scheduled.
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
		id := textIf(plan.ID != "", "  ("+plan.ID+")") // for cancelling the plan; a scheduled adoption has no id
		p.Line("%s", p.Tr("Scheduled for %s  %s%s", history.Zone.FormatDate(plan.On), plan.Author(lang), id))
		for _, change := range plan.Changes {
			p.Line("       %s", change)
		}
	}
	return p.String()
}
