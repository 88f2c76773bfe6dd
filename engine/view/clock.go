package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// UntrustedClock reports that the system clock has jumped. While the clock is not trusted, the engine rejects commands
// and fires no timers.
type UntrustedClock struct {
	Seen    time.Time `json:"seen"`    // the time that the system clock shows
	Trusted time.Time `json:"trusted"` // the last trusted time; responses are as of this time

	// Zone is the time zone used when the times are formatted as text.
	Zone calendar.Zone `json:"-"`
}

// Caveat returns a warning that the server's clock may be wrong and that nothing is being recorded. The text is a
// clause to embed in a sentence, without a capital letter or a full stop.
//
// Caveat serves motcua's own pages, and may change in any release.
func (h UntrustedClock) Caveat() i18n.Text {
	return i18n.T("the server's clock shows %s and may be wrong, because the last time known to be correct is %s; nothing is being recorded for now", FormatTime(h.Seen, h.Zone), FormatTime(h.Trusted, h.Zone))
}
