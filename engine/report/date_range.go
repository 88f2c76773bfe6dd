package report

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// dateRange is a range of dates, inclusive at both ends.
type dateRange struct{ first, last calendar.Date }

// daysOf returns the first and last dates of a period. For example, "2026-03" gives 1 to 31 March. It returns an
// ErrInvalid if the period is malformed.
func daysOf(period view.Period) (dateRange, error) {
	first, last, err := presenter.ParsePeriod(period)
	return dateRange{first, last}, err
}

// contains reports whether a date is in the range. It returns false for 0, which means "no date".
func (r dateRange) contains(day calendar.Date) bool {
	return day != 0 && r.first <= day && day <= r.last
}

// bounds converts the dates to a time range in the calendar's time zone, from the start of the first day to the end of
// the last.
func (r dateRange) bounds(cal *calendar.Calendar) store.TimeRange {
	return store.TimeRange{From: cal.Midnight(r.first), Until: cal.Midnight(r.last + 1)}
}
