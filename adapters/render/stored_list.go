package render

import (
	"fmt"

	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// storedListText prints a row for each dossier, so that two versions of a list can be compared line by line.
func storedListText(l external.StoredList, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s, %s, %s: %s", l.System, view.FormatDate(l.List.Day), l.List.File, l.Digest)
	rows := [][]string{{p.Say("capitals::Case"), p.Say("DUE"), p.Say("STATUS"), p.Say("UNIT"), p.Say("OFFICER")}}
	for _, d := range l.List.Cases {
		due := ""
		if !d.Due.IsZero() {
			due = view.FormatDate(d.Due.Date) + textIf(d.Due.Clock > 0, fmt.Sprintf(" %02d:%02d", d.Due.Clock/60, d.Due.Clock%60))
		}
		rows = append(rows, []string{d.Code, due, d.Status, d.Unit, d.Officer})
	}
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
