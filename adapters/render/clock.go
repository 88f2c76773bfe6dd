package render

import (
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// untrustedClockText returns one line that also says what the answers are as of.
func untrustedClockText(h view.UntrustedClock, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Tr("Note: %s. Everything is shown as of the last trusted time.", h.Caveat().In(lang)))
	return p.String()
}

// clockConfirmedText returns one line.
func clockConfirmedText(c admin.ClockConfirmed, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Tr("The system clock's jump from %s to %s is confirmed. Time limits kept running in between.",
		view.FormatTime(c.From, c.Zone), view.FormatTime(c.To, c.Zone)))
	return p.String()
}
