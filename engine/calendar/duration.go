package calendar

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// DurationText formats a measured duration for display, rounded to the nearest minute, such as "38 h" or "7 h 15 min".
// It never uses days, because working days differ in length, and readers must be able to add up the parts of a delay.
func DurationText(d time.Duration) i18n.Text {
	minutes := int(d.Round(time.Minute) / time.Minute)
	switch {
	case minutes == 0 && d > 0:
		return i18n.T("under 1 min")
	case minutes%60 == 0:
		return i18n.T("%d h", minutes/60)
	case minutes < 60:
		return i18n.T("%d min", minutes)
	}
	return i18n.T("%d h %d min", minutes/60, minutes%60)
}
