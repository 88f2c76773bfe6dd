package render

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Printer builds text for a terminal in one language. It adds tables and numbers to the sentences
// of [i18n.Printer]. A front end uses it to print results of its own in the same style as responses.
type Printer struct{ i18n.Printer }

// NewPrinter returns an empty printer for a language.
func NewPrinter(lang i18n.Lang) *Printer { return &Printer{i18n.Printer{Lang: lang}} }

func (p *Printer) keyword(name string) string { return procedure.Keyword(name).In(p.Lang) }

// writeIndented writes text with indent before each line.
func (p *Printer) writeIndented(indent, text string) {
	for line := range strings.Lines(text) {
		p.WriteString(indent + line)
	}
}

// formatDate formats a date that belongs to no district, with the day first. For any other use
// [calendar.Zone.FormatDate].
func formatDate(d calendar.Date) string { return calendar.Zone{}.FormatDate(d) }
