package view

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// WorkdayFrom returns the length of a full working day in the fortnight that starts on a date.
func WorkdayFrom(cal *calendar.Calendar, first calendar.Date) time.Duration {
	const fortnight = 14 // longer than any holiday
	var longest time.Duration
	for d := first; d < first+fortnight; d++ {
		longest = max(longest, cal.Between(cal.Midnight(d), cal.Midnight(d+1)))
	}
	return cmp.Or(longest, workday)
}

// WorkingSpan describes working time in minutes, or to a tenth of an hour or of a working day: "3.5 days". day is the
// length of a working day.
func WorkingSpan(d, day time.Duration) i18n.Text {
	if d < time.Hour {
		// Minutes are rounded up, so that a few seconds do not read as no time at all.
		return i18n.T("%d min", int((d+time.Minute-1)/time.Minute))
	}

	unit := day
	if d < day {
		unit = time.Hour
	}
	tenths := int((d + unit/20) / (unit / 10)) // rounded to the nearest
	number := i18n.T("number::%d.%d", tenths/10, tenths%10)

	// A whole number drops its ".0", and has a message of its own because it may need the singular.
	switch {
	case d < day && tenths%10 == 0:
		return i18n.T("%d {hour|hours}", tenths/10)
	case d < day:
		return i18n.T("fraction::%s hours", number)
	case tenths%10 == 0:
		return i18n.T("%d {day|days}", tenths/10)
	}
	return i18n.T("fraction::%s days", number)
}
