package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file recalculates missed due dates after the working calendar is corrected, for example when an office closure
// is recorded afterwards. It covers "late work": steps, timer runs and earlier limits that have already ended, and
// ended after their due date. Work that ended on time is left alone, so a correction never makes it late.

// correctEndedCase applies a correction of the working calendar, made at the given time, to a case that has already
// ended. If the correction postpones due dates that the case missed, it adds an entry with the new dates. It also
// retracts the expiries that no longer apply.
func (d *decider) correctEndedCase(recorded time.Time) error {
	recalculations, err := d.recalculateForRecord(recorded)
	if err != nil {
		return err
	}
	if len(recalculations) == 0 { // the calendar did not change, or the change postpones no missed due date
		return nil
	}

	// Date the entry just after the change, because an entry sees only configuration that was recorded strictly before
	// it (law 1 in package engine).
	at := recorded.Add(calendar.Tick)
	d.cal = d.calendars.CalendarAt(at)
	e := d.draft(at, journal.Recomputed)
	e.Event = journal.EventRecompute
	e.TimerChanges = append(e.TimerChanges, recalculations...)
	if err := d.emit(e); err != nil {
		return err
	}

	return d.retractCorrected()
}

// isLateWorkBehind reports whether an ended case needs to be updated, because a correction of the working calendar
// postpones a due date that the case missed. It considers the corrections recorded from the case's last entry until
// now.
func (d *env) isLateWorkBehind(now time.Time) bool {
	if !d.c.HasLateWork() {
		return false
	}

	recorded := d.org.NextChange(d.c.At)
	for !recorded.IsZero() && recorded.Before(now) {
		recalculations, err := d.recalculateForRecord(recorded)
		if err != nil {
			return true // so that DecideIn runs, repeats the calculation and returns the error
		}
		if len(recalculations) > 0 {
			return true
		}
		recorded = d.org.NextChange(recorded.Add(calendar.Tick))
	}
	return false
}

// recalculateForRecord works out how a change to the district's configuration, made at the given time, affects the due
// dates that the case missed. It returns a timer change for each missed due date that the new working calendar
// postpones, or nil if the calendar did not change.
func (d *env) recalculateForRecord(recorded time.Time) ([]sla.Change, error) {
	former := d.calendars.CalendarAt(recorded)
	corrected := d.calendars.CalendarAt(recorded.Add(calendar.Tick))
	if former == nil || corrected == nil || former.Version() == corrected.Version() {
		return nil, nil
	}

	counter := env{cal: corrected, calendars: d.calendars, c: d.c}
	return counter.recalculateLateWork(former)
}

// recalculateLateWork recalculates the due dates of work that finished late, after the working calendar has been
// corrected. For example, recording a storm closure afterwards can give a late step one more day. It compares the
// former calendar with the corrected one, d.cal, and returns a timer change for each due date that becomes later.
func (d *env) recalculateLateWork(former *calendar.Calendar) (recalculations []sla.Change, err error) {
	if !d.c.HasLateWork() {
		return nil, nil
	}

	changed := calendar.ChangedDays(former, d.cal)
	recalculations, err = d.recalculateLateLimits(recalculations, &d.c.StepTimer, changed)
	if err != nil {
		return nil, err
	}
	for i := range d.c.Timers {
		recalculations, err = d.recalculateLateLimits(recalculations, &d.c.Timers[i], changed)
		if err != nil {
			return nil, err
		}
	}
	return recalculations, nil
}

// recalculateLateLimits recalculates the due dates that a timer missed, using the corrected working calendar d.cal. It
// appends a change to the given slice for each due date that becomes later. It covers the timer's earlier limits, which
// a restart or an extension replaced, and also its last limit if it has stopped.
//
// changed lists the days that the correction affected, such as a newly recorded office closure.
func (d *env) recalculateLateLimits(
	recalculations []sla.Change, timer *sla.Timer, changed []calendar.Date,
) ([]sla.Change, error) {
	// position is the value for sla.Change.Past: an index into timer.Past counted from 1, or 0 for the latest run.
	recalculation := func(limit *sla.Timer, position int) error {
		firstDay := d.cal.DateOf(limit.Started)
		lastDay := d.cal.DateOf(limit.Stopped)
		isWithin := func(day calendar.Date) bool { return firstDay <= day && day <= lastDay }
		// A run lasts from a timer's start to its stop. Recalculate a finished run only if one of its own days changed,
		// as with a storm closure recorded afterwards. Otherwise an unrelated change, such as new weekly hours, could
		// excuse old delays. A run that is still in progress follows every change.
		if !timer.IsInRun(limit.Run) && !slices.ContainsFunc(changed, isWithin) {
			return nil
		}

		due, err := d.endedLimitDue(limit)
		if err != nil {
			return err
		}
		if due.After(limit.Due) {
			recalculations = append(recalculations, sla.Change{
				Timer:  timer.Name,
				Kind:   sla.Recalculate,
				Run:    limit.Run,
				Past:   position,
				OldDue: limit.Due,
				Due:    due,
			})
		}
		return nil
	}

	for i := range timer.Past {
		if !timer.Past[i].EndedLate() {
			continue
		}
		if err := recalculation(timer.Past[i].Timer(), i+1); err != nil {
			return nil, err
		}
	}

	if d.c.HasEndedLate(timer) {
		if err := recalculation(timer, 0); err != nil {
			return nil, err
		}
	}
	return recalculations, nil
}

// endedLimitDue recalculates, in the calendar d.cal, the due date of a timer t that has already ended.
func (d *env) endedLimitDue(t *sla.Timer) (time.Time, error) {
	if t.Limit.Until != "" {
		return d.passedDateDue(t)
	}
	return sla.Counter{Calendar: d.cal}.Due(t)
}

// passedDateDue recalculates a past due date after the working calendar has been corrected. It is for a timer whose
// limit is a date field ("until FIELD").
//
// The due date is postponed only if the corrected calendar, d.cal, closes the office on that day (Civil Code 2015 art.
// 148(5)). The calculation starts from t.Due, and not from the field's current value.
func (d *env) passedDateDue(t *sla.Timer) (time.Time, error) {
	endsOnDate := t.Limit.NextDay() != 0 || d.c.Value(t.Limit.Until).Type == procedure.Date
	if t.Due.IsZero() || !endsOnDate || t.Limit.Lead.N != 0 { // a date that is counted back never moves off a day off
		return t.Due, nil
	}

	day := d.cal.DueDate(t.Due)
	if isOpen := len(d.cal.Hours(day)) > 0; isOpen {
		return t.Due, nil
	}

	due, err := sla.Counter{Calendar: d.cal}.DateDue(day, t.Limit.Ending)
	return calendar.Later(t.Due, due), err
}
