package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file applies a corrected calendar to late work: the steps, runs of timers and past limits that ended after their
// due date. Work that ended in time is left alone, so a correction never makes it late.

// correctEndedCase gives the late work of an ended case the later due dates, if any, that follow from the register
// record made at the given time. It then lifts the expiries that they refute.
func (d *decider) correctEndedCase(recorded time.Time) error {
	recalculations, err := d.recalculateForRecord(recorded)
	if err != nil {
		return err
	}
	if len(recalculations) == 0 { // the record is no new calendar, or that calendar gives no late work more time
		return nil
	}

	// An entry sees only the records made strictly before it (law 1).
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

// isLateWorkBehind reports whether a register record made since the last entry of an ended case, and before now,
// affects the case.
func (d *env) isLateWorkBehind(now time.Time) bool {
	if !d.c.HasLateWork() {
		return false
	}

	recorded := d.org.NextChange(d.c.At)
	for !recorded.IsZero() && recorded.Before(now) {
		recalculations, err := d.recalculateForRecord(recorded)
		if err != nil {
			return true // DecideIn makes the same count, and returns the error
		}
		if len(recalculations) > 0 {
			return true
		}
		recorded = d.org.NextChange(recorded.Add(calendar.Tick))
	}
	return false
}

// recalculateForRecord is recalculateLateWork for the calendar that was recorded at the given time, if one was.
func (d *env) recalculateForRecord(recorded time.Time) ([]sla.Change, error) {
	former := d.calendars.CalendarAt(recorded)
	corrected := d.calendars.CalendarAt(recorded.Add(calendar.Tick))
	if former == nil || corrected == nil || former.Version() == corrected.Version() {
		return nil, nil
	}

	counter := env{cal: corrected, calendars: d.calendars, c: d.c}
	return counter.recalculateLateWork(former)
}

// recalculateLateWork returns the later due dates that late work gets because d.cal replaces former.
// A run that has ended is recounted only if a closure or a worked day has changed within it.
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

// recalculateLateLimits appends the recounts that give the late work of one timer a later due date: of its past limits, and
// then of its latest run.
func (d *env) recalculateLateLimits(
	recalculations []sla.Change, timer *sla.Timer, changed []calendar.Date,
) ([]sla.Change, error) {
	// position is as in sla.Change.Past: it counts the past limits from 1, and is 0 for the latest run.
	recalculation := func(limit *sla.Timer, position int) error {
		firstDay := d.cal.DateOf(limit.Started)
		lastDay := d.cal.DateOf(limit.Stopped)
		isWithin := func(day calendar.Date) bool { return firstDay <= day && day <= lastDay }
		// A run that is over is excused by a changed closure or worked day within it, such as a storm closure that was
		// entered afterwards. Otherwise an unrelated change, such as new weekly hours, could excuse old late work.
		// A past limit of a run that is still active follows every change, as the running timer does.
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

// endedLimitDue returns the due date that d.cal gives a limit which has ended.
func (d *env) endedLimitDue(t *sla.Timer) (time.Time, error) {
	if t.Limit.Until != "" {
		return d.passedDateDue(t)
	}
	return sla.Counter{Calendar: d.cal}.Due(t)
}

// passedDateDue returns the due date of an "until" limit without reading its field again. It moves only
// if its date has become a closed day (Civil Code 2015 art. 148(5)).
func (d *env) passedDateDue(t *sla.Timer) (time.Time, error) {
	if t.Due.IsZero() || d.c.Value(t.Limit.Until).Type != procedure.Date {
		return t.Due, nil
	}

	day := d.cal.DueDate(t.Due)
	if isOpen := len(d.cal.Hours(day)) > 0; isOpen {
		return t.Due, nil
	}

	due, err := sla.Counter{Calendar: d.cal}.DateDue(day, t.Limit.Ending)
	return calendar.Later(t.Due, due), err
}
