package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Deadline holds a due date and says whether it was met.
//
// For example, work that is due on 29 June and finished on 3 July is both Overdue and Missed from 30 June. Once the
// work is finished it is no longer Overdue, but it stays Missed and keeps its Due.
type Deadline struct {
	// Due is the last moment that is on time, adjusted for pauses and extensions. It is null if there is no limit, or
	// if the timer is paused with time left.
	//
	// Do not print Due as a date, because it can be the midnight that follows the last day. For example, a limit that
	// ends with 23 November in London is due at 2026-11-24T00:00:00Z. Print LastDay instead.
	Due *time.Time `json:"due"`
	// LastDay is the last day of the limit, as a date in the district's time zone. It is null if Due is null.
	LastDay *calendar.Date `json:"last_day"`
	// Running reports whether the timer has started and not stopped. A paused timer counts as running.
	Running bool `json:"running"`
	// Overdue reports whether the work is unfinished and late now.
	Overdue bool `json:"overdue"`
	// Missed reports whether the work is late now or was finished late.
	Missed bool `json:"missed"`
	// Promised is the new date that the applicant was given in an apology for a delay, or null. An apology does not
	// move Due.
	Promised *time.Time `json:"promised"`
	// Provisional reports whether Due may still move, because the holidays of its year have not been announced yet.
	Provisional bool `json:"provisional"`
}

// RunningDue returns Due while the timer is running, and nil once the timer has stopped.
func (d Deadline) RunningDue() *time.Time {
	if !d.Running {
		return nil
	}
	return d.Due
}
