package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file handles limits that depend on an anchor, which is the date in a field or the due date of another timer. The
// timer of such a limit still starts when the case gets that far, so nobody's time includes the days before.

// FieldDue implements [sla.Fields].
func (d *decider) FieldDue(limit sla.Limit) (time.Time, error) {
	if timer := limit.ExpiryOf(); timer != "" {
		return d.counter().DueBefore(limit, d.dueAfter(d.facts.Draft, timer))
	}
	return d.dateDue(limit, d.facts.Value(limit.Until))
}

// dateDue returns the due date of a limit that ends on or before the date in a field, whose value is v. The result is
// zero if v is, or if the calendar ends too soon.
func (d *env) dateDue(limit sla.Limit, v procedure.Value) (time.Time, error) {
	end := v.EndOfDay(d.cal)
	if limit.Lead.N != 0 {
		return sla.Counter{Calendar: d.cal}.DueBefore(limit, end)
	}
	// The office hours of a day before the calendar begins are unknown, but the limit must still count as expired.
	if !end.IsZero() && d.cal.DueDate(end) < d.cal.Data().From && d.rules().KeepsPassedDates() {
		return end, nil
	}
	return d.valueDue(v, limit.Ending)
}

// anchorOf returns the end of the date on which limit depends in the case, or zero if there is no such date.
func (d *env) anchorOf(limit sla.Limit) time.Time {
	if timer := limit.ExpiryOf(); timer != "" {
		return d.dueAfter(nil, timer)
	}
	return d.c.Value(limit.Field()).EndOfDay(d.cal)
}

// startDate returns the time from which a limit counts if its field has the value v, a date or an instant.
func (d *env) startDate(v procedure.Value) time.Time {
	if v.Type == procedure.Date {
		return d.cal.Midnight(d.cal.DueDate(v.EndOfDay(d.cal)))
	}
	return v.Time
}

// withStartDate returns limit with the date that its field has in d.facts, if limit is counted from a field.
func (d *decider) withStartDate(limit sla.Limit) sla.Limit {
	if limit.Since == "" {
		return limit
	}
	if v := d.facts.Value(limit.Since); v.Type != "" {
		limit.Limit = limit.CountedFrom(d.startDate(v))
	}
	return limit
}

// withStartDateIn is like withStartDate, but uses the value that the field has after e.
func (d *decider) withStartDateIn(e *journal.Entry, limit sla.Limit) sla.Limit {
	d.setFacts(e, "", e.EffectiveAt())
	return d.withStartDate(limit)
}

// checkStartDate refuses a limit that counts working time or leaves out holidays from a date before the calendar begins.
// Its due date could only be guessed.
func (d *env) checkStartDate(limit sla.Limit) error {
	if limit.From == 0 || (!limit.Unit.IsWorkingTime() && !limit.NotCounting.HasHolidays()) {
		return nil
	}
	first := d.cal.Midnight(d.cal.Data().From)
	if !limit.Start(first).Before(first) {
		return nil
	}
	refusal := d.refuse(casefile.CodeNeeds, textBeforeCalendar(d.cal.Zone().Format(first, "{date}")), limit.Since)
	return withFieldError(refusal, limit.Since, casefile.Invalid)
}

// moveStartDate counts t again from the date that the transition e gives its field. The timer keeps its pauses and
// extensions.
func (d *decider) moveStartDate(e *journal.Entry, t *sla.Timer) error {
	moved := *t
	moved.Limit = d.withStartDate(t.Limit)
	if moved.Limit == t.Limit {
		return nil
	}
	if err := d.checkStartDate(moved.Limit); err != nil {
		// News and a new calendar cannot be refused, so the timer keeps its date.
		if e.Kind == journal.ChildEnded || e.Kind == journal.Recomputed {
			return nil
		}
		return err
	}

	change, err := d.counter().WithDates(&moved, sla.Change{Kind: sla.Move, Limit: moved.Limit, OldDue: t.Due}, e.At)
	if err != nil {
		return err
	}
	change.DueAhead = calendar.IsLater(change.Due, e.At)
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// stepStartFor returns the time from which limit counts if it starts with the current step. After an expiry at 24:00,
// that depends on the limit's unit; see [journal.Entry.StartOf].
func (d *env) stepStartFor(limit sla.Limit) time.Time {
	began := d.c.StepBegan()
	if !d.c.StepTimer.Started.Before(began) {
		return d.c.StepTimer.Started
	}
	arrival := journal.Entry{Kind: journal.Moved, At: began, Rules: d.rules()}
	return arrival.StartOf(limit.Limit, d.cal)
}

// mayRunAgain reports whether t has expired, but a correction of its date may still postpone it, because a mistyped
// year could otherwise never be put right. That is so for a period, whose expiry made nobody late. It is also so for a
// deadline that expired at once, because its date had passed when it was entered.
func (d *env) mayRunAgain(t *sla.Timer) bool {
	if !t.Expired || !t.Limit.IsDated() || !d.rules().KeepsPassedDates() {
		return false
	}
	expiry := d.c.Fold.OwnExpiry(t)
	expiredAtOnce := expiry != nil && expiry.At.After(expiry.Due.Add(calendar.Tick))
	// An inherited timer records at once even an expiry that the voided case deserved.
	return d.m.IsPeriod(t.Name) || (expiredAtOnce && d.c.Predecessor.InheritedTimer(t.Name) == nil)
}

// correctFirstDue makes change, a correction of t, replace the original due date of a timer that was overdue on arrival.
// That date was no promise that the office could keep.
func (d *decider) correctFirstDue(change *sla.Change, t *sla.Timer) (err error) {
	if !d.mayRunAgain(t) || !d.c.WasOverdueOnArrival(t) {
		return nil
	}
	change.FirstLimit = d.baseLimit(t)
	change.FirstDue, err = d.counter().LimitDue(change.FirstLimit, t.FirstStarted, nil)
	return err
}

// emitCorrection emits the correction e. If e moves a timer that mayRunAgain, it also retracts the expiry and the
// reminders of the wrong date. A timer whose right date has passed too then expires again.
func (d *decider) emitCorrection(e *journal.Entry) error {
	var wrong []casefile.PassedDeadline
	for _, passed := range d.c.Fold.Deadlines {
		timer := d.c.Timer(passed.Timer)
		if timer.IsInRun(passed.Run) && passed.Due.Equal(timer.Due) && d.mayRunAgain(timer) {
			wrong = append(wrong, passed)
		}
	}
	if err := d.emit(e); err != nil {
		return err
	}

	for _, passed := range wrong {
		if passed.Due.Equal(d.c.Timer(passed.Timer).Due) {
			continue
		}
		if err := d.retractDeadline(&passed); err != nil {
			return err
		}
	}
	return nil
}

// followExpiries keeps each limit of the form "5 days before expiry of legal" in step with that timer, whenever e
// changes a timer.
func (d *decider) followExpiries(e *journal.Entry) error {
	if len(e.TimerChanges) == 0 || !d.m.CountsBackFromExpiry() {
		return nil
	}
	for _, timer := range d.m.Timers {
		if err := d.followExpiry(e, timer.Name); err != nil {
			return err
		}
	}
	return d.followExpiry(e, sla.StepTimer)
}

// followExpiry is followExpiries for the named timer. While its anchor is paused or has not started, the timer has no due
// date.
func (d *decider) followExpiry(e *journal.Entry, name string) error {
	timer := d.draftTimer(e, name)
	if timer.Limit.ExpiryOf() == "" || !timer.Active || timer.Paused() {
		return nil
	}
	due, err := d.counter().DueBefore(timer.Limit, d.dueAfter(e, timer.Limit.ExpiryOf()))
	if err != nil {
		return err
	}

	// A deadline that was missed stays missed, unless the calendar or the time of receipt was wrong. The caller then
	// retracts the expiry.
	isRecount := e.Kind == journal.Recomputed || e.Kind == journal.ReceivedEarlier
	isCorrected := e.Kind == journal.Corrected
	mayMove := d.mayRunAgain(timer) && (isCorrected || due.After(e.At)) && e.Migration == nil && !isRecount
	if due.Equal(timer.Due) || (timer.Expired && !isRecount && !mayMove) {
		return nil
	}

	change := lastDueChange(e, name)
	if change == nil {
		added := sla.Change{Timer: name, Kind: sla.Move, OldDue: timer.Due}
		if isRecount || isCorrected { // the old date was never right, so do not keep it on record
			added.Kind, added.Limit, added.LimitIndex = sla.Correct, timer.Limit, timer.LimitIndex
		}
		e.TimerChanges = append(e.TimerChanges, added)
		change = &e.TimerChanges[len(e.TimerChanges)-1]
	}
	change.Due, change.DueAhead = due, mayMove && calendar.IsLater(due, e.At)
	if change.Kind == sla.Start && (change.Run == 1 || name == sla.StepTimer) {
		change.FirstDue = due
	}
	return nil
}

// dueAfter returns the due date that the named timer has once e is applied, or zero if it has none. e may be nil.
func (d *env) dueAfter(e *journal.Entry, name string) time.Time {
	if change := lastDueChange(e, name); change != nil {
		return change.Due
	}
	return cmp.Or(d.c.DeclaredTimer(name), &sla.Timer{}).Due
}

// lastDueChange returns the last change in e that sets the current due date of the named timer, or nil. e may be nil.
func lastDueChange(e *journal.Entry, name string) *sla.Change {
	if e == nil {
		return nil
	}
	for i, change := range slices.Backward(e.TimerChanges) {
		keepsDue := change.Kind == sla.Stop || change.Kind == sla.StopEarlier || change.Kind == sla.Promise
		if change.Timer == name && !keepsDue && change.Past == 0 {
			return &e.TimerChanges[i]
		}
	}
	return nil
}
