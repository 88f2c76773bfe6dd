package report

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// dateRange is the days from first to last, both included.
type dateRange struct{ first, last calendar.Date }

// daysOf returns the days of a period, or an ErrInvalid.
func daysOf(period view.Period) (dateRange, error) {
	first, last, err := presenter.ParsePeriod(period)
	return dateRange{first, last}, err
}

// contains reports whether a day is in the range. The day 0, which stands for none, never is.
func (r dateRange) contains(day calendar.Date) bool {
	return day != 0 && r.first <= day && day <= r.last
}

// bounds returns the local midnights between which the days lie.
func (r dateRange) bounds(cal *calendar.Calendar) store.TimeRange {
	return store.TimeRange{From: cal.Midnight(r.first), Until: cal.Midnight(r.last + 1)}
}
