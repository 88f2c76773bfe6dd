package sla

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// ownPauses is the most pauses that a snapshot keeps in Timer.Pauses. An ordinary timer never has more.
const ownPauses = 64

// Freeze turns t, a shallow copy of a timer, into a snapshot that later changes of that timer do not affect. previous
// is the timer's last snapshot, or nil. A snapshot must not be modified.
//
// A history has a snapshot for each entry, so snapshots share all but their latest pauses. t.Pauses then lists only
// those, and [Timer.PausesSince] gives the others.
func (t *Timer) Freeze(previous *Timer) {
	all := t.Pauses
	if len(all) == 0 {
		t.Pauses = nil
		return
	}

	if previous != nil {
		if n := len(previous.OlderPauses); n < len(all) && slices.Equal(previous.OlderPauses, all[:n]) {
			t.OlderPauses = previous.OlderPauses
		}
	}
	if len(all)-len(t.OlderPauses) > ownPauses {
		t.OlderPauses = slices.Clone(all[:len(all)-1]) // the last pause may still change
	}

	own := all[len(t.OlderPauses):]
	if previous != nil && slices.Equal(previous.Pauses, own) {
		t.Pauses = previous.Pauses
		return
	}
	t.Pauses = slices.Clip(slices.Clone(own))
}

// PausesSince returns the pauses of t, even if t is a snapshot; see [Timer.Freeze]. The result may lack the pauses that
// ended before from, and must not be modified.
func (t *Timer) PausesSince(from time.Time) []calendar.Pause {
	first := len(t.OlderPauses)
	for first > 0 && !t.OlderPauses[first-1].To.Before(from) {
		first--
	}
	if first == len(t.OlderPauses) {
		return t.Pauses
	}
	return slices.Concat(t.OlderPauses[first:], t.Pauses)
}

// RunningFunc returns the working time from one time to another, without the given pauses.
type RunningFunc func(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration

// Stopwatch measures successive snapshots of a timer, and counts the pauses that they share only once. The zero value
// is ready for use. A Stopwatch is not safe for concurrent use.
type Stopwatch struct {
	counted sharedPauses
	paused  time.Duration // the working time in counted
}

// sharedPauses identifies the part of a list of OlderPauses that lies between from and to.
type sharedPauses struct {
	cal      *calendar.Calendar
	first    *calendar.Pause
	from, to time.Time
}

// Until returns the result of running for all the pauses of t, from t.Started to the given time. Pass the same function
// in every call.
func (w *Stopwatch) Until(running RunningFunc, cal *calendar.Calendar, t *Timer, to time.Time) time.Duration {
	sum := running(cal, t.Started, to, t.Pauses)
	if len(t.OlderPauses) == 0 {
		return sum
	}

	if end := t.OlderPauses[len(t.OlderPauses)-1].To; to.After(end) {
		to = end
	}
	if shared := (sharedPauses{cal, &t.OlderPauses[0], t.Started, to}); shared != w.counted {
		w.counted = shared
		w.paused = running(cal, t.Started, to, nil) - running(cal, t.Started, to, t.OlderPauses)
	}
	return sum - w.paused
}
