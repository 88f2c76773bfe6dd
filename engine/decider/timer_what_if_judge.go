package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// This file has the second half of [WhatIf]. It decides whether the timer runs that were collected from the journal
// would have been late under the [Assumptions].

// judge decides whether one run of a timer would have been late under the assumptions of [WhatIf], and sets
// run.WouldBeLate. The end parameter is when the timer stopped, or the current time if it is still active.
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
	// If another procedure version is assumed, that version determines the limit, and whether the state is a wait, in
	// which the office has no work to do. state is nil unless run times a step.
	if w.m != nil {
		state := w.m.State(run.State)
		limit = w.counter().LeftOf(run.tried, timer.Balance)
		isWait = state != nil && !state.Works()
	}
	isPeriod := w.m != nil && w.m.IsPeriod(run.Timer) // the assumed version sets no deadline with this timer
	if isWait || isPeriod {                           // nobody is late when these expire
		return nil
	}

	// Keep the actual result if the assumptions change nothing: the limit and the calendar are the same, no correction
	// is ignored, and a wait has not become a working step.
	//
	// Also keep it if the limit is a date and the timer was paused, because the date alone then does not determine the
	// due date; see untilDue in package sla.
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
		// run.date holds only the date field's latest value, so WasLate covers any earlier value that was missed. A
		// timer that started after the date is due at its start.
		endsAfterDate := !due.IsZero() && end.After(calendar.Later(due, timer.Started))
		run.WouldBeLate = run.WasLate || endsAfterDate
		return nil
	}

	due, err := w.dueWithExtensions(run, limit)
	if err != nil {
		return err
	}
	// due is zero if the run has no limit, is still paused, or would be due beyond the end of the calendar.
	run.WouldBeLate = !due.IsZero() && end.After(due)
	if !run.WouldBeLate && w.Calendar != nil && w.m == nil {
		run.WouldBeLate, err = w.expiresBeforeMigration(run, end)
	}
	return err
}

// expiresBeforeMigration reports whether a timer would have expired before a migration replaced its limit, had the case
// used the calendar that [WhatIf] assumes. A migration gives no more time to an expired timer, so the timer would then
// be late even if it meets its final limit.
//
// An expiry that also happens under the actual calendar does not count. The end parameter is when the timer stopped.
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

// dueWithExtensions returns, for [WhatIf], when a timer would be due if it had the given limit, plus the extensions
// that it really got.
//
// Under a shorter limit, the timer may expire before an extension was granted. That extension comes too late, so it and
// all later extensions are left out. It still counts if the limit was shortened only after it was granted; see
// wasTimelyThen.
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

// wasTimelyThen reports whether the extension run.extensions[index] was granted before the timer expired, under the
// limit that applied at that moment.
//
// [WhatIf] asks this when the extension seems to come too late under the timer's final limit, which is passed as last.
// A migration or a correction may have shortened the limit only after the extension, and the extension then still
// counts.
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

	// The extension looks late. If the timer was really on time, the cause may be unrelated to the assumptions, such as
	// an office closure that was withdrawn later. So repeat the calculation with run.actual, the timer as it really
	// ran. Reject the extension only if the assumptions make the due date earlier.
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

// limitAt returns the limit that a timer would have had, under the assumptions of [WhatIf], at the moment when an
// extension was granted. That can differ from the timer's final limit, which is passed as last, because of a later
// migration or correction. The result excludes extensions.
//
// The limit in the journal applies if no other procedure version is assumed, or if the case migrated to the assumed
// version only after the extension. Otherwise the assumed version's limit (ext.tried) applies.
func (w *whatIfCounter) limitAt(run *recordedRun, ext *extension, last sla.Limit) sla.Limit {
	bringsTriedLater := func(e *journal.Entry) bool { return e.Seq > ext.seq && e.Migration.Version == w.m.Version }
	switch {
	case w.m == nil || slices.ContainsFunc(w.migrations, bringsTriedLater):
		return ext.recorded
	case ext.tried.IsShare(): // resolveShare converts only the final limit to minutes
		return last
	}
	return w.counter().LeftOf(ext.tried, run.timer.Balance)
}

// extendedDue returns when this run of a timer would be due if it had the given limit plus its first n extensions. It
// returns the zero time if there is no due date.
func (run *recordedRun) extendedDue(counter sla.Counter, limit sla.Limit, n int) (time.Time, error) {
	timer := &run.timer
	due, err := counter.LimitDue(limit, timer.Started, timer.Pauses)
	if err != nil {
		return time.Time{}, err
	}

	for _, ext := range run.extensions[:n] {
		// There is nothing to extend without a due date, as when the procedure states the limit only in words.
		if due.IsZero() {
			break
		}

		if ext.added.Unit == limit.Unit {
			limit.N = max(limit.N, 1) + max(ext.added.N, 1) // an N of 0, as in "same day", means 1
			due, err = counter.LimitDue(limit, timer.Started, timer.Pauses)
		} else {
			// The units differ, so count the extension from the current due date.
			laterPauses := sla.PausesAfter(timer.Pauses, due)
			due, err = counter.LimitDue(sla.Limit{Limit: ext.added}, due, laterPauses)
		}
		if err != nil {
			return time.Time{}, err
		}
	}
	return due, nil
}

// resolveShare works out a step's time limit for [WhatIf], when the assumed procedure version gives the step a share of
// the case's total time. It replaces the share in step.tried with working minutes, using the total as it would have
// been when the step began.
func (w *whatIfCounter) resolveShare(step *recordedRun) error {
	began := step.timer.Started
	endsAfterStepBegan := func(p calendar.Pause) bool { return p.Open() || p.To.After(began) }

	// Rebuild the timer for the whole case as it was then: take its latest start with a known limit, and only the
	// pauses that had ended. A timer simulated by runOverVisits has seq 0, so it always passes the test on seq. If none
	// is found, total stays inactive and limitOfShare returns the full share.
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
	step.tried = w.limitOfShare(step.tried, &total, began)
	return nil
}
