package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// UntrustedClock says that the system clock has jumped, so the engine rejects commands and fires no timers.
type UntrustedClock struct {
	Seen    time.Time `json:"seen"`    // the time that the system clock shows
	Trusted time.Time `json:"trusted"` // the last trusted time; responses are as of this time

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// Caveat gives both times and the consequence, as a clause.
func (h UntrustedClock) Caveat() i18n.Text {
	return i18n.T("the system clock shows %s, but the last trusted time is %s, so nothing is recorded for now", FormatTime(h.Seen, h.Zone), FormatTime(h.Trusted, h.Zone))
}
