package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file has the second half of [WhatIf]. It decides whether the timer runs that were collected from the journal
// would have been late under the [Assumptions].

// judge sets run.WouldBeLate to whether one run of a timer would have been late in a [WhatIf] scenario. The scenario
// can assume another procedure version or calendar, or ignore some corrections. The given time is when the timer
// stopped, or the current time if it is still active.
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
	// If another procedure version is assumed, take the limit from it. That version also decides whether a step is work
	// or a wait.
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
	changesCounting := w.Calendar != nil || len(w.Without) > 0 || !w.Received.IsZero()
	isUnchanged := limit == run.recorded && !run.isWait && !changesCounting
	isPausedUntilDate := limit.Until != "" && len(timer.Pauses) > 0
	if isUnchanged || isPausedUntilDate {
		run.WouldBeLate = run.WasLate
		return nil
	}

	if limit.Until != "" {
		due, err := w.dateDue(limit, run.date)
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

// expiresBeforeMigration reports whether, under the hypothetical calendar of [WhatIf], a timer would have expired
// before its case migrated to another procedure version. A migration can replace a timer's limit, but gives no more
// time to a timer that has already expired. Such a timer is late even if it meets the new limit.
//
// An expiry that also happens under the actual calendar does not count. The given time is when the timer stopped.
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

// dueWithExtensions computes a hypothetical due time for [WhatIf], from the given limit plus the extensions that the
// timer really got.
//
// An extension counts only if it was granted before the timer would have expired. For example, with a limit of 5 days,
// an extension granted on day 8 is left out, and so are all later ones. However, it does count if the limit was still
// 10 days then, and was only later corrected to 5.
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
// limit that applied at that moment. It is used by [WhatIf], which recomputes timers under different assumptions. last
// is the timer's final limit.
//
// For example, a timer of 10 days is extended on day 8, and a correction later cuts the 10 days to 5. Against the final
// limit the extension looks too late, but WhatIf must still count it.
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

	// The extension looks late, but perhaps not because of WhatIf's assumptions. For example, an office closure may
	// have been withdrawn since. So if the real timer (run.actual) was on time, recompute its due date too. Reject the
	// extension only if the assumptions give an earlier date than that.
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

// limitAt returns the limit that a timer would have had in a [WhatIf] simulation at the time of the given extension.
// The result includes no extensions. last is the timer's final limit, which may differ because of a later migration or
// correction.
//
// If the simulation tries another procedure version, the result is normally that version's limit. The limit recorded in
// the journal is returned if:
//
//   - no other version is being tried; or
//   - the real case migrated to that version after the extension.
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

// resolveShare converts a step's time limit to working minutes, when the limit is a share of the case's total time,
// such as "8 of 40 working hours". It updates step.tried, the hypothetical limit that [WhatIf] is testing. It uses the
// total as it would have been when the step began.
func (w *whatIfCounter) resolveShare(step *recordedRun) error {
	began := step.timer.Started
	endsAfterStepBegan := func(p calendar.Pause) bool { return p.Open() || p.To.After(began) }

	// Rebuild the timer for the whole case as it was when the step began: take its latest start, and only the pauses
	// that had ended. (Simulated timers have seq 0, so they always count as started.) If there is no such timer, the
	// step gets its full share.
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
