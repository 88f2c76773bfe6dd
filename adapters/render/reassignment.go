package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// reassignmentText formats the result of giving one officer's open cases to another officer. It lists the reassigned
// cases, followed by the cases that could not be reassigned and the reasons.
func reassignmentText(r view.Reassignment, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", r.Headline(lang))
	p.Table("  ", 3, mapSlice(r.Moved, func(c view.ListedCase) []string {
		// c is the case before the change, so its step's due date is out of date once the case has been reassigned.
		return []string{c.Number, truncate(c.Heading(), 40), textIf(r.DryRun, p.dueCell(&c.Case))}
	})...)

	if len(r.Refused) > 0 {
		p.Line("%s", p.Tr("%s cannot be reassigned:", p.Cases(len(r.Refused))))
		p.Table("  ", 2, mapSlice(r.Refused, func(c view.RefusedCase) []string {
			return []string{c.Number, c.Refusal.Reason}
		})...)
	}

	p.Line("%s", r.Caveat(lang))
	if r.DryRun {
		p.Line("%s", p.Tr("Nothing was recorded."))
	}
	return p.String()
}
