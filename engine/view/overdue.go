package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// OverdueCase describes a case that has missed a time limit: which limit it missed, when, and who caused the delay.
type OverdueCase struct {
	Case
	// Limit is the name of the timer that expired first, among the timers that are still overdue. It is "visit" for the
	// time limit of the current step.
	Limit       string    `json:"limit"`
	LimitTitle  string    `json:"limit_title"`  // the title of that timer
	PassedAt    time.Time `json:"passed_at"`    // when that timer expired
	LateMinutes int64     `json:"late_minutes"` // the working time since PassedAt, in minutes
	// Shares lists how much of the case's lateness each party caused, largest first. It is empty if the case has missed
	// only the time limit of a step.
	Shares []Share `json:"shares"`

	// # For motcua's own pages; these fields may change in any release
	//
	// Awaited names the offices that have yet to answer, if the case is waiting for requests that it sent to other
	// offices.
	Awaited []string `json:"-"`
	// Since is the day on which the current step began.
	Since calendar.Date `json:"-"`
	// MostTimeLostBy names the unit or other party that is charged with most of the overrun so far, unless that is the
	// unit that has the case now. It is set only in an overview whose query asks for urgent cases.
	MostTimeLostBy string `json:"-"`
	// Calendar is the working calendar of the case's district.
	Calendar *calendar.Calendar `json:"-"`
}
