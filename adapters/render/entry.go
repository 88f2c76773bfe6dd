package render

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// eventText formats one journal entry from a district's event feed as a line, with its position in the feed, its time,
// its case number and its description.
func eventText(e view.Event, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%6d  %s  %s  %s", e.Position, view.FormatTime(e.Entry.At, e.Zone), e.Number, e.Entry.Message)
	return p.String()
}

// writeJournal prints a case's journal entries, one per line, with times in the given time zone. Any reason or note
// that was given with an entry is quoted below it.
func (p *Printer) writeJournal(entries []view.Entry, at calendar.Zone) {
	for i := range entries {
		e := &entries[i]
		p.Line("  %3d  %s  %s", e.Seq, view.FormatTime(e.At, at), e.Message)
		p.writeReason(e, "         ")
	}
}

// writeReason prints, in quotation marks, the free text that somebody gave with a journal entry, such as a reason or a
// note. If the text has been erased, it says so.
func (p *Printer) writeReason(e *view.Entry, indent string) {
	for line := range strings.Lines(e.ReasonText) {
		p.Line("%s“%s”", indent, strings.TrimRight(line, "\r\n"))
	}
	if e.Erased {
		p.Line("%s%s", indent, p.Tr("(text erased)"))
	}
}
