package presenter

import (
	"cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/view"
)

// Stay says from when to when an own or an external case was pending.
type Stay struct {
	// IsApplication is false for a request that another case has made of an office.
	IsApplication bool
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
		IsApplication:   c.File.Parent.Case == "",
		Received:        cal.DateOf(c.File.CountsFrom()),
		WasOverdueAfter: func(day calendar.Date) bool { return c.WasOverdueAt(cal.Midnight(day + 1)) },
	}
	if !c.IsPending() {
		stay.Settled = cal.DateOf(c.History.Settled)
	}
	return stay
}

// Stay returns the stay of the case, given its summary.
func (c *ExternalCase) Stay(summary *view.Case) Stay {
	missed := c.MissedOn()
	stay := Stay{IsApplication: true}
	stay.WasOverdueAfter = func(day calendar.Date) bool { return missed != 0 && missed <= day }
	stay.Received, stay.Settled = externalDays(c, summary)
	return stay
}

// externalDays returns the days on which an external case was received and ended. The second is 0 while it is open.
func externalDays(c *ExternalCase, summary *view.Case) (received, ended calendar.Date) {
	listed := c.Last()
	result, hasEnded := externallist.ResultOf(c.Seen)
	switch {
	case hasEnded:
		// An end has no date only if the first list shows the case as ended already, so that list's day stands in.
		ended = cmp.Or(result.At.Date, c.Seen[0].Day)
	case summary.Outcome != nil:
		// The last list that has the case shows it as open, but the latest list omits it.
		ended = listed.Day
	}

	received = c.Calendar().DateOf(summary.Opened)
	if ended != 0 && cmp.Or(listed.Received, listed.Filed).IsZero() {
		// The lists give no date of receipt, and the first of them may come after the end.
		received = min(received, ended)
	}
	return received, ended
}
