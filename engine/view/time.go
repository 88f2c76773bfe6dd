package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// FormatTime formats t in local time, to the minute.
func FormatTime(t time.Time, at calendar.Zone) string {
	return at.Format(t, "{date} 15:04")
}

// FormatDue is FormatTime for due times: midnight reads as 24:00 of the day before.
func FormatDue(t time.Time, at calendar.Zone) string {
	if before := at.Local(t.Add(-time.Nanosecond)); before.Day() != at.Local(t).Day() {
		return at.Format(before, "{date}") + " 24:00"
	}
	return FormatTime(t, at)
}
