package render

import (
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// untrustedClockText returns the warning that the system clock has jumped, and that the output therefore shows the
// state at the last trusted time.
func untrustedClockText(h view.UntrustedClock, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Tr("Note: %s. Everything is shown as of the last trusted time.", h.Caveat().In(lang)))
	return p.String()
}

// clockConfirmedText returns the message that is shown after somebody has confirmed that a jump of the system clock was
// correct.
func clockConfirmedText(c admin.ClockConfirmed, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Tr("The system clock's jump from %s to %s is confirmed. Time limits kept running in between.",
		view.FormatTime(c.From, c.Zone), view.FormatTime(c.To, c.Zone)))
	return p.String()
}
