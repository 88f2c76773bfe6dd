package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file applies a corrected calendar to late work: the steps, runs of timers and past limits that ended after their
// due date. Work that ended in time is left alone, so a correction never makes it late.

// HasLateWork reports whether a step or a declared timer of the case has ended late, or was late when it was extended.
// Only then can a corrected calendar affect the case once it has ended.
func (c *Case) HasLateWork() bool {
	for i := range c.Timers {
		if c.Timers[i].WasLate() {
			return true
		}
	}

	isLate := func(past sla.PastLimit) bool { return past.EndedLate() }
	return c.hasEndedLate(&c.Visit) || slices.ContainsFunc(c.Visit.Past, isLate)
}

// hasEndedLate reports whether a timer of the case has stopped after its due date, and was not a wait.
func (c *Case) hasEndedLate(t *sla.Timer) bool {
	return t.EndedLate() && (t != &c.Visit || c.isStepOverdue())
}

// correctEndedCase gives the late work of an ended case the later due dates, if any, that follow from the register
// record made at the given time. It then lifts the expiries that they refute.
func (d *decider) correctEndedCase(recorded time.Time) error {
	recounts, err := d.recountForRecord(recorded)
	if err != nil {
		return err
	}
	if len(recounts) == 0 { // the record is no new calendar, or that calendar gives no late work more time
		return nil
	}

	// An entry sees only the records made strictly before it (law 1).
	at := recorded.Add(calendar.Tick)
	d.cal = d.calendars.CalendarAt(at)
	e := d.draft(at, Recomputed)
	e.Event = EventRecompute
	e.TimerChanges = append(e.TimerChanges, recounts...)
	if err := d.emit(e); err != nil {
		return err
	}

	return d.liftCorrected()
}

// isLateWorkBehind reports whether a register record made since the last entry of an ended case, and before now,
// affects the case.
func (d *env) isLateWorkBehind(now time.Time) bool {
	if !d.c.HasLateWork() {
		return false
	}

	recorded := d.org.NextChange(d.c.At)
	for !recorded.IsZero() && recorded.Before(now) {
		recounts, err := d.recountForRecord(recorded)
		if err != nil {
			return true // DecideIn makes the same count, and returns the error
		}
		if len(recounts) > 0 {
			return true
		}
		recorded = d.org.NextChange(recorded.Add(calendar.Tick))
	}
	return false
}

// recountForRecord is recountLateWork for the calendar that was recorded at the given time, if one was.
func (d *env) recountForRecord(recorded time.Time) ([]sla.Change, error) {
	former := d.calendars.CalendarAt(recorded)
	corrected := d.calendars.CalendarAt(recorded.Add(calendar.Tick))
	if former == nil || corrected == nil || former.Version() == corrected.Version() {
		return nil, nil
	}

	counter := env{cal: corrected, calendars: d.calendars, c: d.c}
	return counter.recountLateWork(former)
}

// recountLateWork returns the later due dates that late work gets because d.cal replaces former.
// A run that has ended is recounted only if a closure or a worked day has changed within it.
func (d *env) recountLateWork(former *calendar.Calendar) (recounts []sla.Change, err error) {
	if !d.c.HasLateWork() {
		return nil, nil
	}

	changed := calendar.ChangedDays(former, d.cal)
	recounts, err = d.recountLateLimits(recounts, &d.c.Visit, changed)
	if err != nil {
		return nil, err
	}
	for i := range d.c.Timers {
		recounts, err = d.recountLateLimits(recounts, &d.c.Timers[i], changed)
		if err != nil {
			return nil, err
		}
	}
	return recounts, nil
}

// recountLateLimits appends the recounts that give the late work of one timer a later due date: of its past limits, and
// then of its latest run.
func (d *env) recountLateLimits(
	recounts []sla.Change, timer *sla.Timer, changed []calendar.Date,
) ([]sla.Change, error) {
	// position is as in sla.Change.Past: it counts the past limits from 1, and is 0 for the latest run.
	recount := func(limit *sla.Timer, position int) error {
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
			recounts = append(recounts, sla.Change{
				Timer:  timer.Name,
				Kind:   sla.Recount,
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
		if err := recount(timer.Past[i].Timer(), i+1); err != nil {
			return nil, err
		}
	}

	if d.c.hasEndedLate(timer) {
		if err := recount(timer, 0); err != nil {
			return nil, err
		}
	}
	return recounts, nil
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

// hasOwnExpiry reports whether an Expired entry refers to the limit that a timer has now, and not only to a past one.
func (f *foldState) hasOwnExpiry(t *sla.Timer) bool {
	for i := range f.deadlines {
		passed := &f.deadlines[i]
		isExpiryOfRun := passed.isLimitExpiry() && passed.Timer == t.Name && passed.Run == t.Run
		if isExpiryOfRun && t.PastLimitOf(passed.Run, passed.seq) == nil {
			return true
		}
	}
	return false
}
