package presenter

import "github.com/motcua/motcua/engine/calendar"

// Stay says from when to when a case was pending.
type Stay struct {
	// Settled is the day of the case's result or ending, and 0 while it is pending.
	Received, Settled calendar.Date
	// WasOverdueAfter reports whether the case was past the applicant's due date at the end of a past day on which it
	// was pending.
	WasOverdueAfter func(calendar.Date) bool
}

// WasPendingAfter reports whether the case was pending at the end of a day.
func (s Stay) WasPendingAfter(day calendar.Date) bool {
	return s.Received <= day && (s.Settled == 0 || s.Settled > day)
}

// Stay returns the stay of the case. It needs History.
func (c *Case) Stay() Stay {
	cal := c.History.Calendar
	stay := Stay{
		Received:        cal.DateOf(c.File.CountsFrom()),
		WasOverdueAfter: func(day calendar.Date) bool { return c.WasOverdueAt(cal.Midnight(day + 1)) },
	}
	if !c.IsPending() {
		stay.Settled = cal.DateOf(c.History.Settled)
	}
	return stay
}
