package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// offerPromiseAlarm finds the next alarm (a warning or an expiry) for a promised date. An office promises the applicant
// such a date when it apologises for a delay.
//
// The alarm is stored in *first, unless *first holds an earlier one. There is no alarm while the timer for the case's
// result is paused.
func (d *decider) offerPromiseAlarm(first *alarm) error {
	fold := &d.c.Fold
	timer := d.resultTimer()
	promised := timer.PromisedAfterDue()
	if promised.IsZero() || timer.Paused() {
		return nil
	}

	// Model the promise as a timer whose limit is a date, so that NextAlarm can be reused. A warning counts as already
	// sent only if it was about this date, so that each newly promised date gets its own warnings.
	promise := sla.Timer{Name: timer.Name, Run: timer.Run, Limit: sla.Limit{Until: "promised"}, Due: promised}
	promise.Expired = slices.ContainsFunc(fold.Deadlines, func(passed casefile.PassedDeadline) bool {
		return passed.Class == journal.PromiseBroken && passed.Due.Equal(promised)
	})
	given := func(index int) (forDue bool, last time.Time) {
		forDue, _ = fold.HasWarned(&promise, index)
		return forDue, time.Time{}
	}

	next, err := d.counter().NextAlarm(&promise, promiseWarnings(d.m.Timer(timer.Name)), given, fold.NotBefore)
	if err != nil {
		return err
	}
	if next.Kind == sla.NoAlarm {
		return nil
	}

	d.offer(first, alarm{
		at:           next.At,
		rank:         rankOfAlarm[next.Kind],
		name:         timer.Name,
		timer:        timer,
		isPromise:    true,
		warningIndex: next.Warning,
	})
	return nil
}

// promiseWarnings returns the warnings to give before a date that was promised in an apology for a delay. It reuses the
// given timer's warnings, keeping only those that come a fixed time before the due date. If there are none, the result
// is a single warning one working day before.
func promiseWarnings(timer *procedure.Timer) []sla.Warning {
	warnings := slices.DeleteFunc(slices.Clone(timer.WarnAt), func(w sla.Warning) bool { return w.Percent > 0 || w.After })
	if len(warnings) == 0 {
		return []sla.Warning{{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}}
	}
	return warnings
}

// promiseDate records the new due date that an apology for a delay promises to the applicant. It does nothing unless
// the transition issues an apology.
//
// The date comes from e, the journal entry being built for the transition. After validating the date, promiseDate adds
// it to e for every active deadline timer.
func (d *env) promiseDate(e *journal.Entry, way route) error {
	if !way.issues(procedure.Apology) {
		return nil
	}
	date := promisedFieldValue(e.Data, way.needs)
	if date == nil { // an apology must ask for a date (diagnostic C33), but a form's trial run may omit it
		return nil
	}

	promised, err := d.promisedTime(date)
	if err != nil {
		return err
	}
	if err := d.checkPromiseAfterDue(date, e.At); err != nil {
		return err
	}

	for i := range d.c.Timers {
		if timer := &d.c.Timers[i]; timer.Active {
			d.addPromise(e, timer, promised)
		}
	}
	return nil
}

// dueBeforePromise returns the date by which the case's result is currently due, or the zero time if there is none. An
// apology for a delay must promise a later date than this.
//
// The transition that sends the apology may also extend the time limit. dueBeforePromise ignores that extension, so
// that the apology can promise the extended due date.
func (d *env) dueBeforePromise(now time.Time) time.Time {
	timer := d.resultTimer()
	if timer == nil {
		return time.Time{}
	}
	if !timer.Paused() || !timer.Due.IsZero() || timer.Limit.Until != "" {
		return timer.Due
	}

	// The timer is paused, so its due date is unknown. Compute the earliest possible date, by assuming that the pause
	// ends now.
	resumed := *timer
	resumed.Pauses = slices.Clone(timer.Pauses)
	resumed.Apply(&sla.Change{Kind: sla.Resume}, now)
	due, _ := sla.Counter{Calendar: d.cal}.Due(&resumed) // due is zero after an error
	return due
}

// firstDateAfter returns the first date whose working day ends after the given time. For example, if the office closes
// at 17:00, then Monday 10:00 gives Monday, and Monday 17:00 gives Tuesday.
func (d *env) firstDateAfter(due time.Time) calendar.Date {
	date := d.cal.DueDate(due)
	end, err := d.cal.EndOf(date, calendar.Ending{})
	if err != nil { // outside the calendar; promisedTime refuses such a date
		return date
	}
	if end.After(due) {
		return date
	}
	return date + 1
}

// checkPromiseAfterDue refuses an apology for a delay if its promised date is not after the current due date. Such an
// apology announces no delay, and would waste the only apology that the office may send. The refusal includes the
// earliest acceptable date.
func (d *env) checkPromiseAfterDue(date *journal.FieldValue, now time.Time) error {
	due := d.dueBeforePromise(now)
	if due.IsZero() {
		return nil
	}

	first := d.firstDateAfter(due)
	isAfterDue := date.Value.Time.After(due)
	if date.Value.Type == procedure.Date {
		promised, _ := calendar.ParseDate(date.Value.Text) // parseValue has validated the text
		isAfterDue = promised >= first
	}
	if isAfterDue {
		return nil
	}

	reason := textPromiseNotAfterDue(d.titleOf(date.Name), d.cal.Zone().FormatDate(d.cal.DueDate(due)))
	refusal := withArg(d.refuse(casefile.CodeTimer, reason, date.Name), "nearest", first.String())
	return withFieldError(refusal, date.Name, casefile.Invalid)
}

// boundPromise sets field.Min to the earliest new date that an officer may promise when apologising for a delay. That
// date is after the current due date and not in the past, so that the form rejects what checkPromiseAfterDue would
// refuse. If the case has no due date, boundPromise does nothing.
func (d *env) boundPromise(field *Field, now time.Time) {
	switch due := d.dueBeforePromise(now); {
	case due.IsZero():
	case field.Type == procedure.Date:
		field.Min = max(field.Min, d.cal.DateOf(now).String(), d.firstDateAfter(due).String()) // ISO dates sort as text
	case field.Type == procedure.Instant:
		field.Min = calendar.Later(now, due).Add(calendar.Tick).Format(time.RFC3339Nano)
	}
}

// isOnlyForApology reports whether a transition needs the named input only in order to apologise for a delay. At least
// one branch must ask for the input, and every such branch must issue an apology.
//
// An apology promises a new date. Forms use this function to recognise the field for that date.
func isOnlyForApology(transition *procedure.Transition, name string) bool {
	isNeeded := false
	for i := range transition.Branches {
		way := route{transition: transition, branch: &transition.Branches[i]}
		if !way.needs(name) {
			continue
		}
		if !way.issues(procedure.Apology) {
			return false
		}
		isNeeded = true
	}
	return isNeeded
}

// promisedFieldValue finds the new date that an office promises when it apologises for a delay. The callback reports
// whether a field is an input of the apology. The result is the first such field that holds a date or an instant, or
// nil if there is none.
func promisedFieldValue(data []journal.FieldValue, needs func(name string) bool) *journal.FieldValue {
	for i := range data {
		fieldValue := &data[i]
		isTime := fieldValue.Value.Type == procedure.Date || fieldValue.Value.Type == procedure.Instant
		if isTime && needs(fieldValue.Name) {
			return fieldValue
		}
	}
	return nil
}

// promisedTime returns the deadline for the new date that an office promises when it apologises for a delay. It refuses
// a date beyond the end of the working calendar. No deadline can be calculated for such a date, so the printed apology
// would only repeat the old due date.
func (d *env) promisedTime(date *journal.FieldValue) (time.Time, error) {
	promised, err := d.valueDue(date.Value, calendar.Ending{})
	if err != nil {
		return time.Time{}, err
	}
	if promised.IsZero() {
		return time.Time{}, d.refuse(casefile.CodeNeeds, textBeyondCalendar(d.titleOf(date.Name)), date.Name)
	}
	return promised, nil
}

// addPromise records the new date that the office promises when it apologises for a delay. It appends a change for the
// given timer to e, the journal entry being built.
//
// The change also records whether the apology is timely, because a late apology can be reported as a problem. It is
// timely if it is made before the day on which the timer is due. It is also timely if the timer has no due date, as
// when it was paused with time left.
func (d *env) addPromise(e *journal.Entry, timer *sla.Timer, promised time.Time) {
	e.TimerChanges = append(e.TimerChanges, sla.Change{
		Timer:    timer.Name,
		Kind:     sla.Promise,
		Due:      timer.Due,
		Promised: promised,
		Timely:   timer.Due.IsZero() || d.cal.DateOf(e.At) < d.cal.DueDate(timer.Due),
	})
}

// correctPromise handles a correction that changes the date promised in an apology for a delay. For other corrections
// it does nothing. draft is the correction's journal entry, which is still being built. correctPromise adds timer
// changes to it, because printed forms and the applicant's pages read the promised date from the timers.
//
// It refuses the correction if the old promise has passed or no longer applies. The new date must be in the future, and
// after the due date.
func (d *env) correctPromise(draft *journal.Entry) error {
	old := promisedFieldValue(d.c.Data, d.wasNeededByApology)
	if old == nil {
		return nil
	}
	date := journal.FindFieldValue(draft.Data, old.Name)
	if date == nil {
		return nil
	}

	var timers []*sla.Timer
	var due, expected time.Time // the latest due date, and the date that the applicant now expects
	for i := range d.c.Timers {
		if timer := &d.c.Timers[i]; timer.Active && !timer.Promised.IsZero() {
			timers = append(timers, timer)
			due = calendar.Later(due, timer.Due)
			expected = calendar.Later(expected, calendar.Later(timer.Due, timer.Promised))
		}
	}
	// A broken promise cannot be corrected, because that would hide the delay.
	if len(timers) == 0 || expected.Before(draft.At) {
		return d.refuse(casefile.CodeTimer, textPromiseOver, date.Name)
	}

	promised, err := d.promisedTime(date)
	if err != nil {
		return err
	}
	switch {
	case !promised.After(draft.At):
		return d.refuse(casefile.CodePastDate, textPastDate(d.titleOf(date.Name)), date.Name)
	case promised.Before(due): // the printed apology shows the later of the two dates, so this date would not appear
		return d.refuse(casefile.CodeTimer, textPromiseEarly, date.Name)
	}
	if err := d.checkPromiseAfterDue(date, draft.At); err != nil {
		return err
	}

	for _, timer := range timers {
		d.addPromise(draft, timer, promised)
	}
	return nil
}

// wasNeededByApology reports whether the named field may hold the date promised in an earlier apology for a delay. That
// is so if the case has made a transition that accepts the field and can issue an apology.
func (d *env) wasNeededByApology(name string) bool {
	takesIt := func(transition *procedure.Transition) bool {
		return casefile.CountOf(d.c.EventCounts, transition.Event) > 0 &&
			transition.MayIssue(procedure.Apology) && transition.AcceptsInput(name)
	}
	for _, state := range d.m.States {
		if slices.ContainsFunc(state.Transitions, takesIt) {
			return true
		}
	}
	return false
}
