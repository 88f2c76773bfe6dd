package sla

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Apply makes one change, effective at the given instant. An inheritance also needs the other timer, and is applied by
// [Timer.Inherit]. Backdate only sets the dates that follow from [Timer.MoveStart] or [Timer.MoveResumption].
func (t *Timer) Apply(change *Change, at time.Time) {
	switch change.Kind {
	case Start:
		t.start(change, at)
	case Stop:
		t.stop(at)
	case Pause:
		t.pause(at)
		t.setDates(change)
	case Resume:
		t.resume(at)
		t.setDates(change)
	case Promise:
		t.Promised = change.Promised
	case Recalculate:
		t.recalculate(change)
	case Backdate:
		t.FirstDue = change.FirstDue
		t.setDates(change)
		if change.Later && !t.Active {
			t.Expired = t.Expired && t.EndedLate()
		}
	case Recompute:
		// A later step keeps the FirstDue of the former calendar, which is harmless: no step is judged by it.
		if t.Run == 1 {
			t.FirstDue = change.FirstDue
		}
		t.setDates(change)
	default:
		t.setLimit(change)
		t.setDates(change)
	}
}

// setDates puts the due date and target of a change in force.
func (t *Timer) setDates(change *Change) {
	t.Due = change.Due
	t.Target = change.Target
	if change.DueAhead {
		t.Expired = false
	}
}

// setLimit puts the limit of a change in force, if its kind has one.
func (t *Timer) setLimit(change *Change) {
	switch change.Kind {
	case Extend, CorrectExtension:
		t.Limit = change.Limit
	case Follow:
		t.Limit = change.Limit
		t.BaseLimit = change.BaseLimit
		t.FirstLimit = change.FirstLimit
	case Correct:
		if change.LimitIndex != t.LimitIndex { // BaseLimit stood in for the limit at the old index
			t.BaseLimit = Limit{}
		}
		t.BaseLimit = cmp.Or(change.BaseLimit, t.BaseLimit)
		t.Limit = change.Limit
		t.LimitIndex = change.LimitIndex
	case Migrate:
		t.Limit = change.Limit
		t.LimitIndex = change.LimitIndex
		t.FirstLimitIndex = change.LimitIndex
		t.BaseLimit = change.BaseLimit
		t.FirstLimit = change.FirstLimit
		t.FirstDue = cmp.Or(change.FirstDue, t.FirstDue) // only a migration for an earlier receipt changes it
	}
}

// reservedPauses is the number of pauses for which a new timer has room.
const reservedPauses = 8

// start begins a run. The promise, the past limits and FromReception are kept. A later run also keeps
// FirstStarted, FirstDue and FirstLimit.
func (t *Timer) start(change *Change, at time.Time) {
	// Reuse or reserve room for pauses, so that applying the first of them allocates nothing.
	pauses := t.Pauses[:0]
	if cap(pauses) == 0 {
		pauses = make([]calendar.Pause, 0, reservedPauses)
	}

	firstStarted := t.FirstStarted
	firstDue := t.FirstDue
	firstLimit := t.FirstLimit
	if change.startsFirstRun() {
		firstStarted = at
		firstDue = change.FirstDue
		firstLimit = Limit{}
	}

	*t = Timer{
		Name:            change.Timer,
		Active:          true,
		Run:             change.Run,
		Limit:           change.Limit,
		LimitIndex:      change.LimitIndex,
		FirstLimitIndex: change.LimitIndex,
		FirstLimit:      firstLimit,
		Balance:         change.Balance,
		Started:         at,
		FirstStarted:    firstStarted,
		Pauses:          pauses,
		FirstDue:        firstDue,
		Due:             change.Due,
		Target:          change.Target,
		Promised:        t.Promised,
		FromReception:   t.FromReception,
		Past:            t.Past,
	}
	if !t.Balance.IsZero() {
		t.BaseLimit = t.Limit
		t.FirstLimit = t.Limit
	}
}

// stop ends the run, and its open pause with it.
func (t *Timer) stop(at time.Time) {
	t.resume(at)
	t.Active = false
	t.Stopped = at
}

// pause opens a pause, or reopens one that ended at this instant.
func (t *Timer) pause(at time.Time) {
	if n := len(t.Pauses); n > 0 && t.Pauses[n-1].To.Equal(at) {
		t.Pauses[n-1].To = time.Time{}
		return
	}
	t.Pauses = append(t.Pauses, calendar.Pause{From: at})
}

// resume ends an open pause. A pause of zero length is removed.
func (t *Timer) resume(at time.Time) {
	last := len(t.Pauses) - 1
	if last < 0 || !t.Pauses[last].To.IsZero() {
		return
	}

	if t.Pauses[last].From.Equal(at) {
		t.Pauses = t.Pauses[:last]
		return
	}
	t.Pauses[last].To = at
}

// recalculate sets the due date of the stopped timer, or of one of its past limits.
func (t *Timer) recalculate(change *Change) {
	if change.Past > 0 {
		t.Past = slices.Clone(t.Past) // copies of the timer share the list
		t.Past[change.Past-1].Due = change.Due
		return
	}

	t.Due = change.Due
	t.Expired = t.Expired && t.EndedLate()
}

// Inherit applies a change of that kind. It makes t a copy of another timer, with the due dates of the change.
func (t *Timer) Inherit(from *Timer, change *Change) {
	pauses := append(t.Pauses[:0], from.Pauses...)
	*t = *from
	t.Pauses = pauses
	t.Due = change.Due
	t.Target = change.Target
}

// MoveStart sets the start of a run, also in its past limits.
func (t *Timer) MoveStart(run int, start time.Time) {
	if run == 1 {
		t.FirstStarted = start
	}
	if t.Run == run {
		t.Started = start
	}

	t.Past = slices.Clone(t.Past) // copies of the timer share the list
	for i := range t.Past {
		if t.Past[i].Run == run {
			t.Past[i].Started = start
		}
	}
}

// MoveResumption lets a run that resumed at one time resume at another, also in its past limits.
func (t *Timer) MoveResumption(run int, from, to time.Time) {
	if t.Run == run {
		t.Pauses = withResumption(t.Pauses, from, to)
	}

	t.Past = slices.Clone(t.Past) // copies of the timer share the list
	for i := range t.Past {
		if past := &t.Past[i]; past.Run == run && past.Stopped.After(calendar.Earliest(from, to)) {
			past.Pauses = withResumption(past.Pauses, from, to)
		}
	}
}

// withResumption returns a copy of pauses with a resumption moved. No pause need end at from: an empty one is not kept,
// and one that another follows at once is joined to it.
func withResumption(pauses []calendar.Pause, from, to time.Time) []calendar.Pause {
	if to.After(from) {
		return calendar.MergePauses(append(slices.Clone(pauses), calendar.Pause{From: from, To: to}))
	}

	var moved []calendar.Pause
	for _, pause := range pauses {
		if pause.From.Before(to) {
			moved = append(moved, calendar.Pause{From: pause.From, To: calendar.Earliest(pause.To, to)})
		}
		if pause.Open() || pause.To.After(from) {
			moved = append(moved, calendar.Pause{From: calendar.Later(pause.From, from), To: pause.To})
		}
	}
	return moved
}
