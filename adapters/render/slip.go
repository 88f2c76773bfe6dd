package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipText returns what is filled in on the slip of a case, without the form's own wording.
func slipText(s view.Slip, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", s.Title)
	p.Table("", 2, s.Rows(lang)...)
	p.Table("  ", 3, mapSlice(s.Handovers, func(h view.SlipHandover) []string { return []string{h.At, h.From + " → " + h.To, h.Result} })...)
	return p.String()
}
