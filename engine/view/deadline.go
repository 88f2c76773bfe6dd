package view

import "time"

// Deadline is a due date, and whether it was kept.
//
// For example, a request that is due on 29 June and answered on 3 July is Overdue and Missed from 30 June. Once it is
// answered it is no longer Overdue, but it stays Missed and keeps its Due.
type Deadline struct {
	// Due is the due date, as pauses and extensions have moved it. It is null during a pause, and if there is no limit.
	Due *time.Time `json:"due"`
	// Running reports whether the timer has started and not stopped. A paused timer is running.
	Running bool `json:"running"`
	// Overdue reports whether the work is unfinished and late now.
	Overdue bool `json:"overdue"`
	// Missed reports whether the work is late now or was finished late.
	Missed bool `json:"missed"`
	// Target is the district's own earlier date, or null. Missing a target makes nobody late.
	Target *time.Time `json:"target"`
	// Promised is the new date that an apology gave to the applicant, or null. An apology does not move Due.
	Promised *time.Time `json:"promised"`
	// Provisional reports that Due may still move, because the days off of its year are not announced yet.
	Provisional bool `json:"provisional"`
}

// RunningDue returns Due while the timer is running, and nil once the timer has stopped.
func (d Deadline) RunningDue() *time.Time {
	if !d.Running {
		return nil
	}
	return d.Due
}
