package render

import (
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// storedListText prints a row for each dossier, so that two versions of a list can be compared line by line.
func storedListText(stored external.StoredList, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s, %s, %s: %s", stored.System, view.FormatDate(stored.List.Day), stored.List.File, stored.Digest)

	rows := Table{{p.Say("capitals::Case"), p.Say("DUE"), p.Say("STATUS"), p.Say("UNIT"), p.Say("OFFICER")}}
	for _, c := range stored.List.Cases {
		rows.Row(c.Code, formatListedMoment(c.Due), c.Status, c.Unit, c.Officer)
	}
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
