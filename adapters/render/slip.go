package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipText formats a slip for a terminal. It shows the title and the filled-in values, without the form's fixed
// wording.
func slipText(slip view.Slip, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", slip.Title)
	p.writeValues("", slip.Lines(lang))

	var handovers Table
	for _, handover := range slip.Handovers {
		handovers.Row(handover.At, handover.From+" → "+handover.To, handover.Result)
	}
	p.Table("  ", 3, handovers...)
	return p.String()
}
