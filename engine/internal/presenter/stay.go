package presenter

import "github.com/motcua/motcua/engine/calendar"

// Stay is the range of days during which a case was pending: received, but without a result and not ended. Reports use
// it to count the backlog on past days.
type Stay struct {
	// Received is the day on which the application was received. Resolved is the day on which the case got its result
	// or ended, or 0 if it is still pending.
	Received, Resolved calendar.Date
	// WasOverdueAfter reports whether the case was past the applicant's due date at the end of the given day. It must
	// be a past day on which the case was pending.
	WasOverdueAfter func(calendar.Date) bool
}

// WasPendingAfter reports whether the case had been received but not yet resolved at the end of the given day.
func (s Stay) WasPendingAfter(day calendar.Date) bool {
	return s.Received <= day && (s.Resolved == 0 || s.Resolved > day)
}

// Stay returns the range of days during which the case was pending. c.History must be loaded.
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
