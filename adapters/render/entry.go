package render

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// eventText returns one line: position, time, case number and description.
func eventText(e view.Event, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%6d  %s  %s  %s", e.Position, view.FormatTime(e.Entry.At, e.Zone), e.Number, e.Entry.Message)
	return p.String()
}

// writeJournal writes one line per entry, each followed by its reason.
func (p *Printer) writeJournal(entries []view.Entry, at calendar.Zone) {
	for i := range entries {
		e := &entries[i]
		p.Line("  %3d  %s  %s", e.Seq, view.FormatTime(e.At, at), e.Message)
		p.writeReason(e, "         ")
	}
}

// writeReason quotes the reason, note or answer of an entry.
func (p *Printer) writeReason(e *view.Entry, indent string) {
	for line := range strings.Lines(e.ReasonText) {
		p.Line("%s“%s”", indent, strings.TrimRight(line, "\r\n"))
	}
	if e.Erased {
		p.Line("%s%s", indent, p.Tr("(text erased)"))
	}
}
