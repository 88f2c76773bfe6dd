package render

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// AsOfEntry heads a response that describes an earlier time. Entry is the journal entry after which a case is shown, or
// 0 if the user asked for a time instead.
type AsOfEntry struct {
	view.AsOf
	Entry int
}

// asOfText returns a line that says how current a response is: the time that it describes, and how much of the logs it
// covers. If the database is an audit copy, a second line says so.
func asOfText(a view.AsOf, lang i18n.Lang) string { return AsOfEntry{AsOf: a}.Text(lang) }

// Text returns the heading in lang.
func (a AsOfEntry) Text(lang i18n.Lang) string {
	p := NewPrinter(lang)
	total := int64(0) // logs only grow, so the sum of their positions identifies the state
	for _, position := range a.Positions {
		total += position
	}
	logs := p.Tr("the district's log up to position %d", total)
	switch n := len(a.Positions); {
	case a.Entry > 0:
		logs = p.Tr("just after entry %d", a.Entry)
	case n != 1:
		logs = p.Tr("logs of %d districts, %d entries", n, total)
	}
	p.Line("%s %s (%s)", p.Tr("As of"), FormatAsOf(a.At, a.Zone), logs)
	if a.ForAudit {
		p.Line("%s", p.Tr("Audit copy: personal values, reasons, notes and documents are left out."))
	}
	return p.String()
}

// FormatAsOf formats the time for an "as of" note, to the minute. The last microsecond of a day stands for the end of
// that day, so it is shown as "16/03/2026 24:00" rather than as 23:59.
func FormatAsOf(t time.Time, at calendar.Zone) string {
	return view.FormatDue(t.Add(calendar.Tick).Truncate(time.Minute), at)
}
