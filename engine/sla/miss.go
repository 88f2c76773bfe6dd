package sla

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Miss is a time limit that ran out.
type Miss struct {
	Timer string // the timer's name
	Run   int    // the number of its run
	// The limit ran from Started to Stopped, outside its Pauses.
	Started, Due, Stopped time.Time
	Pauses                []calendar.Pause
}

// Missed returns the limits of the timer that had run out before an instant, the oldest first, with their due dates
// after all corrections. A limit that went on is stopped at that instant.
//
// Ask it whether and since when work is late. Expired only silences an alarm, and an extension clears it.
func (t *Timer) Missed(until time.Time) (missed []Miss) {
	add := func(limit *Timer) {
		stopped := calendar.Earliest(limit.Stopped, until)
		// There is no due date to miss while an open pause defers it, or if the timer has no limit at all.
		if !limit.Due.IsZero() && stopped.After(limit.Due) {
			missed = append(missed, Miss{t.Name, limit.Run, limit.Started, limit.Due, stopped, limit.Pauses})
		}
	}

	for i := range t.Past {
		add(t.Past[i].Timer())
	}
	add(t)
	return missed
}
