package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// offerPromiseAlarm offers the next warning or the expiry of the promised date. A pause defers both.
func (d *decider) offerPromiseAlarm(first *alarm) error {
	fold := &d.c.Fold
	timer := d.c.ResultTimer()
	promised := d.c.Promised()
	if promised.IsZero() || timer.Paused() || !fold.WatchesPromise {
		return nil
	}

	// The promise is counted as a limit that lasts until a date. Each new date gets its own warnings.
	promise := sla.Timer{Name: timer.Name, Run: timer.Run, Limit: sla.Limit{Until: "promised"}, Due: promised}
	promise.Expired = slices.ContainsFunc(fold.Deadlines, func(passed casefile.PassedDeadline) bool {
		return passed.Class == journal.PromiseBroken && passed.Due.Equal(promised)
	})
	given := func(index int) (forDue, inRun bool) {
		forDue, _ = fold.HasWarned(&promise, index)
		return forDue, false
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

// promiseWarnings returns those warnings of a timer that count back from a date, or else one a working day ahead.
func promiseWarnings(timer *procedure.Timer) []sla.Warning {
	warnings := slices.DeleteFunc(slices.Clone(timer.WarnAt), func(w sla.Warning) bool { return w.Percent > 0 || w.After })
	if len(warnings) == 0 {
		return []sla.Warning{{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}}
	}
	return warnings
}

// promiseDate sets the promised date of every active timer if the move issues an apology for a delay and gives a date.
func (d *env) promiseDate(e *journal.Entry, way route) error {
	if !way.issues(procedure.Apology) {
		return nil
	}
	date := promisedFieldValue(e.Data, way.needs)
	if date == nil { // the compiler makes an apology need a date (C33), but a form may waive what a move needs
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

// dueBeforePromise returns the due date after which an apology must promise the result, or zero if there is none.
// It is the date before the move, so an apology that also extends the limit may promise the extended date.
func (d *env) dueBeforePromise(now time.Time) time.Time {
	timer := d.c.ResultTimer()
	if timer == nil || d.isBeforeEdition6() {
		return time.Time{}
	}
	if !timer.Paused() || !timer.Due.IsZero() || timer.Limit.Until != "" {
		return timer.Due
	}

	// A pause defers the due date at least as far as if it ended now.
	resumed := *timer
	resumed.Pauses = slices.Clone(timer.Pauses)
	resumed.Apply(&sla.Change{Kind: sla.Resume}, now)
	due, _ := sla.Counter{Calendar: d.cal}.Due(&resumed) // zero after an error
	return due
}

// firstDateAfter returns the first date that ends after a due time. That is the same day if the office closes later.
func (d *env) firstDateAfter(due time.Time) calendar.Date {
	date := d.cal.DueDate(due)
	end, err := d.cal.EndOf(date, calendar.Ending{})
	if err != nil { // promisedTime refuses a date beyond the calendar
		return date
	}
	if end.After(due) {
		return date
	}
	return date + 1
}

// checkPromiseAfterDue refuses a promise that announces no delay, because it would use up the only apology.
func (d *env) checkPromiseAfterDue(date *journal.FieldValue, now time.Time) error {
	due := d.dueBeforePromise(now)
	if due.IsZero() {
		return nil
	}

	first := d.firstDateAfter(due)
	isAfterDue := date.Value.Time.After(due)
	if date.Value.Type == procedure.Date {
		promised, _ := calendar.ParseDate(date.Value.Text) // parseValue has checked the text
		isAfterDue = promised >= first
	}
	if isAfterDue {
		return nil
	}

	reason := textPromiseNotAfterDue(d.titleOf(date.Name), d.cal.Zone().FormatDate(d.cal.DueDate(due)))
	refusal := withArg(d.refuse(casefile.CodeTimer, reason, date.Name), "nearest", first.String())
	return blame(refusal, date.Name, casefile.Invalid)
}

// boundPromise raises the lower bound of an apology's date to the one that checkPromiseAfterDue enforces.
func (d *env) boundPromise(field *Field, now time.Time) {
	switch due := d.dueBeforePromise(now); {
	case due.IsZero():
	case field.Type == procedure.Date:
		field.Min = max(d.cal.DateOf(now), d.firstDateAfter(due)).String()
	case field.Type == procedure.Instant:
		field.Min = calendar.Later(now, due).Add(calendar.Tick).Format(time.RFC3339Nano)
	}
}

// isOnlyForApology reports whether a move needs an input for an apology, and on no branch without one.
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

// promisedFieldValue returns the date that an apology promises, or nil. It is the first date or instant that the move needs.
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

// promisedTime returns when a promised date is due. It refuses one beyond the calendar, because the apology would
// then promise nothing, and its slip would repeat the date that is being missed.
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

// addPromise adds a timer's promised date to the draft. The promise is timely on a day before the due date. A timer
// without one, such as a timer that was paused with time left, has none to miss.
func (d *env) addPromise(e *journal.Entry, timer *sla.Timer, promised time.Time) {
	e.TimerChanges = append(e.TimerChanges, sla.Change{
		Timer:    timer.Name,
		Kind:     sla.Promise,
		Due:      timer.Due,
		Promised: promised,
		Timely:   timer.Due.IsZero() || d.cal.DateOf(e.At) < d.cal.DueDate(timer.Due),
	})
}

// correctPromise gives the timers the new date if the draft corrects that of an apology. Slips and applicants read the
// date from the timers, so it refuses a correction that they would not show.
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
	var due, expected time.Time // the last due date, and the date that the applicant has now
	for i := range d.c.Timers {
		if timer := &d.c.Timers[i]; timer.Active && !timer.Promised.IsZero() {
			timers = append(timers, timer)
			due = calendar.Later(due, timer.Due)
			expected = calendar.Later(expected, calendar.Later(timer.Due, timer.Promised))
		}
	}
	// A promise that was broken stays so, because a correction must not hide lateness.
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
	case promised.Before(due): // the slip would show the due date instead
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

// wasNeededByApology reports whether the case has made a move that may issue an apology and takes the named value.
func (d *env) wasNeededByApology(name string) bool {
	takesIt := func(transition *procedure.Transition) bool {
		return casefile.CountOf(d.c.EventCounts, transition.Event) > 0 && transition.MayIssue(procedure.Apology) && transition.AcceptsInput(name)
	}
	for _, state := range d.m.States {
		if slices.ContainsFunc(state.Transitions, takesIt) {
			return true
		}
	}
	return false
}
