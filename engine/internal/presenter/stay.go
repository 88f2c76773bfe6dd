package presenter

import "github.com/motcua/motcua/engine/calendar"

// Stay says from when to when a case was pending.
type Stay struct {
	// Resolved is the day of the case's result or ending, and 0 while it is pending.
	Received, Resolved calendar.Date
	// WasOverdueAfter reports whether the case was past the applicant's due date at the end of a past day on which it
	// was pending.
	WasOverdueAfter func(calendar.Date) bool
}

// WasPendingAfter reports whether the case was pending at the end of a day.
func (s Stay) WasPendingAfter(day calendar.Date) bool {
	return s.Received <= day && (s.Resolved == 0 || s.Resolved > day)
}

// Stay returns the stay of the case. It needs History.
func (c *Case) Stay() Stay {
	cal := c.History.Calendar
	stay := Stay{
		Received:        cal.DateOf(c.File.CountsFrom()),
		WasOverdueAfter: func(day calendar.Date) bool { return c.WasOverdueAt(cal.Midnight(day + 1)) },
	}
	if !c.IsPending() {
		stay.Resolved = cal.DateOf(c.History.Resolved)
	}
	return stay
}
