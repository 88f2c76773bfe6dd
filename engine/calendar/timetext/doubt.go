package timetext

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// A DateKind says how far from today a typed date can plausibly be.
type DateKind int

// The kinds of date.
const (
	// AnyDate may be years away, as a date of birth or of expiry is.
	AnyDate DateKind = iota
	// NearDate is in the last month or the coming months, as a day off or a leave is.
	NearDate
	// Deadline is today or in the coming months.
	Deadline
)

// The distances from today, in days, at which dates become doubtful.
const (
	recentDays   = 31
	comingDays   = 300 // short of a year, so that a recent date with next year's number is caught too
	yearDays     = 365
	lifetimeDays = 150 * yearDays
)

// Doubt returns why date is probably mistyped, such as "20/03/2025 has already passed", or a zero text if a date of
// kind k is plausible. The usual slip is the year, so even [AnyDate] is doubted within a month of this day last year.
func (k DateKind) Doubt(date, today calendar.Date, zone calendar.Zone) i18n.Text {
	ahead, text := int(date-today), zone.FormatDate(date)
	months := max(ahead, -ahead) * 12 / yearDays
	isLastYear := -yearDays-recentDays <= ahead && ahead <= -yearDays+recentDays

	switch {
	case ahead < -lifetimeDays || ahead > lifetimeDays:
		return i18n.T("%s is in another century", text)
	case isLastYear, k != AnyDate && ahead < -recentDays:
		return i18n.T("%s was %d {month|months} ago", text, months)
	case k == Deadline && ahead < 0:
		return i18n.T("%s has already passed", text)
	case k != AnyDate && ahead > comingDays:
		return i18n.T("%s is %d {month|months} away", text, months)
	}
	return i18n.Text{}
}
