package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// FormatTime formats t to the minute, using the given zone's local time and date format. An example is "16/03/2026
// 17:00".
func FormatTime(t time.Time, at calendar.Zone) string {
	return at.Format(t, "{date} 15:04")
}

// FormatDue is like [FormatTime], but is meant for due times. It shows midnight as 24:00 of the day before, so a limit
// that includes all of 16 March reads "16/03/2026 24:00" and not "17/03/2026 00:00".
func FormatDue(t time.Time, at calendar.Zone) string {
	if before := at.Local(t.Add(-time.Nanosecond)); before.Day() != at.Local(t).Day() {
		return at.Format(before, "{date}") + " 24:00"
	}
	return FormatTime(t, at)
}
