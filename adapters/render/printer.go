package render

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Printer builds text for a terminal in one language. It extends [i18n.Printer] with methods for tables and numbers. A
// command-line program can use a Printer to format its own results in the same style as [Text].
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

// formatDate formats a date with the day first, such as "24/12/2026". Use it only for dates that do not belong to a
// district. For a district's dates, use [calendar.Zone.FormatDate], which follows the local date order.
func formatDate(d calendar.Date) string { return calendar.Zone{}.FormatDate(d) }
