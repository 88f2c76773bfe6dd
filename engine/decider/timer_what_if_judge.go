package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// This file has the second half of WhatIf. It decides whether the runs that were collected would have been late.

// judge sets WouldBeLate of a run that lasted until end.
func (w *whatIfCounter) judge(run *recordedRun, end time.Time) error {
	timer := &run.timer
	if run.isUnknown {
		run.WouldBeLate = run.WasLate
		return nil
	}

	if run.tried.IsShare() {
		if err := w.resolveShare(run); err != nil {
			return err
		}
	}
	limit := run.recorded
	isWait := run.isWait
	// With a tried version, that version says what the limit is and whether the state is a wait. state is nil for the
	// run of a timer, which is never a wait.
	if w.m != nil {
		state := w.m.State(run.State)
		limit = w.counter().LeftOf(run.tried, timer.Balance)
		isWait = state != nil && !state.Works()
	}
	isPeriod := w.m != nil && w.m.IsPeriod(run.Timer) // only in the tried version, or the run would not be here
	if isWait || isPeriod {                           // nobody is late when these run out
		return nil
	}

	// The journal's verdict stands if the premises change nothing for this run. A recorded wait that gets here is work
	// in the tried version, which is a change. The verdict also stands for a limit that lasts until a date and was
	// paused, because the date alone does not give its due date; see untilDue.
	// Even the same limit may be counted differently: under another calendar, or without a correction that has moved
	// its start or its date.
	changesCounting := w.Calendar != nil || len(w.Without) > 0
	isUnchanged := limit == run.recorded && !run.isWait && !changesCounting
	isPausedUntilDate := limit.Until != "" && len(timer.Pauses) > 0
	if isUnchanged || isPausedUntilDate {
		run.WouldBeLate = run.WasLate
		return nil
	}

	if limit.Until != "" {
		due, err := w.valueDue(run.date, limit.Ending)
		if err != nil {
			return err
		}
		// The run has only the latest date of the field. That it missed an earlier date shows only in WasLate. A run
		// that began after the date is due at its start, so it is not late if it ended at that same instant.
		endsAfterDate := !due.IsZero() && end.After(calendar.Later(due, timer.Started))
		run.WouldBeLate = run.WasLate || endsAfterDate
		return nil
	}

	due, err := w.dueWithExtensions(run, limit)
	if err != nil {
		return err
	}
	// There is no due date to miss if the run has no limit, an open pause defers it, or it lies beyond the calendar.
	run.WouldBeLate = !due.IsZero() && end.After(due)
	if !run.WouldBeLate && w.Calendar != nil && w.m == nil {
		run.WouldBeLate, err = w.expiresBeforeMigration(run, end)
	}
	return err
}

// expiresBeforeMigration reports whether the tried calendar, unlike the actual one, lets a run expire before a
// migration. A migration gives no time to a timer that has run out, so it could not have saved that run.
func (w *whatIfCounter) expiresBeforeMigration(run *recordedRun, end time.Time) (bool, error) {
	actual := w.counter()
	actual.Calendar = w.actualCalendar

	for _, old := range run.replaced {
		at := old.migration.At
		if old.limit.Until != "" || at.After(end) {
			continue
		}
		isAfterwards := func(ext extension) bool { return ext.seq > old.migration.Seq }
		extensions := len(slices.DeleteFunc(slices.Clone(run.extensions), isAfterwards))

		triedDue, err := run.extendedDue(w.counter(), old.limit, extensions)
		if err != nil {
			return false, err
		}
		actualDue, err := run.extendedDue(actual, old.limit, extensions)
		if err != nil {
			return false, err
		}
		hasPassed := func(due time.Time) bool { return !due.IsZero() && at.After(due) }
		if hasPassed(triedDue) && !hasPassed(actualDue) {
			return true, nil
		}
	}
	return false, nil
}

// dueWithExtensions returns when a run would be due under a limit, with those of its extensions that would have come
// in time.
func (w *whatIfCounter) dueWithExtensions(run *recordedRun, limit sla.Limit) (time.Time, error) {
	for i, ext := range run.extensions {
		due, err := run.extendedDue(w.counter(), limit, i)
		if err != nil {
			return time.Time{}, err
		}
		if due.IsZero() || !ext.at.After(due) {
			continue
		}

		stands, err := w.wasTimelyThen(run, i, limit)
		if err != nil {
			return time.Time{}, err
		}
		if !stands {
			return due, nil
		}
	}
	return run.extendedDue(w.counter(), limit, len(run.extensions))
}

// wasTimelyThen reports whether an extension stands although it is too late for the run's last limit, because the time
// was only shortened afterwards.
func (w *whatIfCounter) wasTimelyThen(run *recordedRun, index int, last sla.Limit) (bool, error) {
	ext := &run.extensions[index]
	if run.actual == nil || ext.recorded.Until != "" {
		return false, nil
	}

	due, err := run.extendedDue(w.counter(), w.limitAt(run, ext, last), index)
	if err != nil {
		return false, err
	}
	if due.IsZero() || !ext.at.After(due) {
		return true, nil
	}

	// The extension of a punctual run can seem late for reasons other than the premises, such as a closure that was
	// withdrawn since. So it falls only if they bring the date forward.
	isSame := func(other extension) bool { return other.seq == ext.seq && other.at.Equal(ext.at) }
	actualIndex := slices.IndexFunc(run.actual.extensions, isSame)
	if run.WasLate || actualIndex < 0 {
		return false, nil
	}
	counter := w.counter()
	counter.Calendar = w.actualCalendar
	actualDue, err := run.actual.extendedDue(counter, run.actual.extensions[actualIndex].recorded, actualIndex)
	if err != nil {
		return false, err
	}
	return !calendar.IsLater(actualDue, due), nil
}

// limitAt returns the limit, without extensions, that the premises give a run at the time of an extension. last is the
// one that they give it in the end.
func (w *whatIfCounter) limitAt(run *recordedRun, ext *extension, last sla.Limit) sla.Limit {
	bringsTriedLater := func(e *journal.Entry) bool { return e.Seq > ext.seq && e.Migration.Version == w.m.Version }
	switch {
	case w.m == nil || slices.ContainsFunc(w.migrations, bringsTriedLater):
		return ext.recorded
	case ext.tried.IsShare(): // resolveShare has made an amount only of the last
		return last
	}
	return w.counter().LeftOf(ext.tried, run.timer.Balance)
}

// extendedDue returns when the run is due under a limit, with the first n of its extensions.
func (run *recordedRun) extendedDue(counter sla.Counter, limit sla.Limit, n int) (time.Time, error) {
	timer := &run.timer
	due, err := counter.LimitDue(limit, timer.Started, timer.Pauses)
	if err != nil {
		return time.Time{}, err
	}

	for _, ext := range run.extensions[:n] {
		// A run without a due date, for example because its limit is stated only in words, has none to extend.
		if due.IsZero() {
			break
		}

		if ext.added.Unit == limit.Unit {
			limit.N = max(limit.N, 1) + max(ext.added.N, 1) // "same day" may have an N of 0
			due, err = counter.LimitDue(limit, timer.Started, timer.Pauses)
		} else {
			// The extension has another unit than the limit, so it is counted on from the due date.
			laterPauses := sla.PausesAfter(timer.Pauses, due)
			due, err = counter.LimitDue(sla.Limit{Limit: ext.added}, due, laterPauses)
		}
		if err != nil {
			return time.Time{}, err
		}
	}
	return due, nil
}

// resolveShare replaces the tried share of a step by what the tried total would have allowed when the step began.
func (w *whatIfCounter) resolveShare(step *recordedRun) error {
	began := step.timer.Started
	endsAfterStepBegan := func(p calendar.Pause) bool { return p.Open() || p.To.After(began) }

	// Find the last run of the total that had started by then, with only the pauses that were over when the step got
	// its time. A run that runOverVisits has added has seq 0, and so counts whenever it started. An unknown run is
	// passed over, because its limit cannot be counted. If no run is found, total stays inactive and allowedOf gives
	// the published time.
	var total sla.Timer
	for _, run := range w.runs {
		if run.Timer == w.m.TotalName() && run.seq <= step.seq && !run.isUnknown {
			total = sla.Timer{Active: true, Limit: run.tried, Started: run.timer.Started}
			total.Pauses = slices.DeleteFunc(slices.Clone(run.timer.Pauses), endsAfterStepBegan)
		}
	}

	due, err := w.counter().LimitDue(total.Limit, total.Started, total.Pauses)
	if err != nil {
		return err
	}
	total.Due = due
	step.tried = w.allowedOf(step.tried, &total, began)
	return nil
}
