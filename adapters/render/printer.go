package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Printer builds text for a terminal in one language. It adds tables and numbers to the sentences
// of [i18n.Printer]. A front end uses it to print results of its own in the same style as responses.
type Printer struct{ i18n.Printer }

// NewPrinter returns an empty printer for a language.
func NewPrinter(lang i18n.Lang) *Printer { return &Printer{i18n.Printer{Lang: lang}} }

func (p *Printer) keyword(name string) string { return view.Keyword(name).In(p.Lang) }

// writeIndented writes text with indent before each line.
func (p *Printer) writeIndented(indent, text string) {
	for line := range strings.Lines(text) {
		p.WriteString(indent + line)
	}
}
