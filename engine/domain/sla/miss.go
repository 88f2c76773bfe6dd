package sla

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Miss describes a time limit that ran out before the work was done. It is returned by [Timer.Missed].
type Miss struct {
	Timer string // the timer's name
	Run   int    // which run of the timer had the limit, from 1
	// The limit was counted from Started to Stopped, except during Pauses. Stopped is after Due.
	Started, Due, Stopped time.Time
	Pauses                []calendar.Pause
	// From is the stated date from which the limit was counted in place of Started, or zero.
	From time.Time
}

// Missed returns the limits of t that had run out by the given time (usually now), oldest first. It checks the current
// limit, and the earlier limits that an extension or a restart replaced. If the timer was still counting a missed limit
// at the given time, Miss.Stopped is set to that time.
//
// Use Missed, not t.Expired, to find out whether and since when work is late. Expired only prevents a repeated alarm,
// and an extension can clear it.
func (t *Timer) Missed(until time.Time) (missed []Miss) {
	add := func(limit *Timer) {
		stopped := calendar.Earliest(limit.Stopped, until)
		// Due is zero, and so cannot be missed, if the timer is paused with time left or has no limit.
		if !limit.Due.IsZero() && stopped.After(limit.Due) {
			from := limit.Limit.Start(time.Time{})
			pauses := limit.PausesSince(time.Time{})
			missed = append(missed, Miss{t.Name, limit.Run, limit.Started, limit.Due, stopped, pauses, from})
		}
	}

	for i := range t.Past {
		add(t.Past[i].Timer())
	}
	add(t)
	return missed
}
