package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// OverdueCase is an overdue case.
type OverdueCase struct {
	Case
	// Limit is the timer, or "visit", that expired first among those still overdue.
	Limit       string    `json:"limit"`
	LimitTitle  string    `json:"limit_title"`  // the title of that limit
	PassedAt    time.Time `json:"passed_at"`    // when it expired
	LateMinutes int64     `json:"late_minutes"` // the working time since then, in minutes
	// Shares divide the lateness of the case, the largest first. A case that is late only in a step has none.
	Shares []Share `json:"shares"`

	// Awaited names the offices that have yet to answer, if the case waits for its requests.
	Awaited []string `json:"-"`
	// Calendar is the district's.
	Calendar *calendar.Calendar `json:"-"`
}
