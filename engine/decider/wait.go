package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// The limit of a wait for a date is a period that must run out, such as a public posting. Every other limit is the
// latest time to act; this one is the earliest.

var (
	textWaitBeyondCalendar = i18n.T("the waiting period must run out first, but it ends after the calendar's last day; ask an administrator to load a longer calendar")
	textWaitShortened      = i18n.T("an action cannot shorten the waiting period; if the date is wrong, ask for a correction")
)

// periodRuns reports whether the case is in a waiting period that must run out, and that has time left.
func (d *env) periodRuns(now time.Time) bool {
	// The preview of a due date makes its moves at once. The test for an ended case is a safeguard, because an ending
	// clears Wait.
	isPreview := d.waive&WaiveBy != 0
	if d.c.Wait != procedure.WaitsForDate || d.c.Ended() || isPreview {
		return false
	}

	// If the state has an automatic move, the procedure says how the period ends. Its other moves are deliberate exits.
	state := d.m.State(d.c.State)
	if slices.ContainsFunc(state.Transitions, (*procedure.Transition).Automatic) {
		return false
	}

	// A step that gets the rest of the total has no period of its own, and waiting that out would make the case late.
	// limits is empty for a wait that gives a reason instead of a limit.
	visit := &d.c.StepTimer
	limits := state.Within.Limits
	if visit.LimitIndex < len(limits) && limits[visit.LimitIndex].Limit.IsRest {
		return false
	}

	// A period that the calendar does not cover has no due date to compare with. It still runs, unless it lasts until a
	// date that has already passed.
	if slices.Contains(d.c.BeyondCalendar(), sla.StepTimer) {
		return !d.isPastDate(d.c.Value(visit.Limit.Until), now)
	}
	return now.Before(visit.Due) // false for a zero Due: a wait without a limit or a date holds nothing up
}

// isPastDate reports whether a value is a date before today. Such a date may lie before the calendar, and then has no
// due date to compare.
func (d *env) isPastDate(v procedure.Value, now time.Time) bool {
	date, isDate := calendar.ParseDate(v.Text)
	return isDate && date < d.cal.DateOf(now)
}

// skipsWait reports whether a branch of a move would take the case towards its result without the rest of the wait.
func (d *env) skipsWait(trans *procedure.Transition, b *procedure.Branch) bool {
	if slices.Contains(trans.Issues, procedure.Result) || slices.Contains(b.Issues, procedure.Result) {
		return true
	}
	wait := d.m.State(d.c.State)
	if !d.m.IsOnward(wait, trans, b) {
		return false
	}

	// A move is a return, even without sends_back, if the case has to come through the wait again.
	stopsAtWait := func(from *procedure.State, _ *procedure.Transition) bool { return from != wait }
	reachable := d.m.Ahead(b.To, stopsAtWait)
	isResult := func(s *procedure.State) bool { return s.Outcome == procedure.Done }
	return slices.ContainsFunc(reachable, isResult) || !slices.Contains(reachable, wait)
}

// mustWait reports whether a move is impossible until the wait has run out, whichever branch its input chooses.
func (d *env) mustWait(trans *procedure.Transition, now time.Time) bool {
	if !d.periodRuns(now) {
		return false
	}
	isPossibleNow := func(b procedure.Branch) bool { return b.Refuse.IsZero() && !d.skipsWait(trans, &b) }
	return !slices.ContainsFunc(trans.Branches, isPossibleNow)
}

// checkWaitBeforeInput refuses a move that must wait whatever its input, before the caller is asked for that input.
func (d *env) checkWaitBeforeInput(trans *procedure.Transition, now time.Time) error {
	if d.mustWait(trans, now) {
		return d.refuseEarly()
	}
	return nil
}

// checkWait refuses the chosen branch if it skips the rest of the wait, or keeps the case waiting for an earlier date.
func (d *env) checkWait(e *journal.Entry, way route) error {
	if !d.periodRuns(e.At) {
		return nil
	}
	if d.skipsWait(way.transition, way.branch) {
		return d.refuseEarly()
	}

	// Only a move that stays in the wait can shorten it by a new date. An exit that skipsWait allows ends it anyway.
	// date is nil if the period does not last until a date, or if the move does not set that date.
	date := journal.FindFieldValue(e.Data, d.c.StepTimer.Limit.Until)
	leavesWait := way.to != nil && way.to.Name != d.c.State
	if date == nil || leavesWait {
		return nil
	}

	// The move sets the date that the case goes on waiting for. It must not bring that date forward, or into the past.
	// A date before the calendar begins has no due date, which IsLater takes for the latest, so it needs isPastDate.
	due, err := d.valueDue(date.Value, calendar.Ending{})
	if err != nil {
		return err
	}
	if calendar.IsLater(d.c.StepTimer.Due, due) || d.isPastDate(date.Value, e.At) {
		return d.refuse(casefile.CodeTimer, textWaitShortened, date.Name)
	}
	return nil
}

// refuseEarly refuses a move that comes before the end of the wait. If the calendar covers that end, it names the first
// whole minute at which the move is possible.
func (d *env) refuseEarly() error {
	if d.c.StepTimer.Due.IsZero() {
		return d.refuse(casefile.CodeTimer, textWaitBeyondCalendar, sla.StepTimer)
	}

	from := d.c.StepTimer.Due.Add(time.Minute - calendar.Tick).Truncate(time.Minute) // rounded up
	reason := i18n.T("the waiting period must run out first; this action is possible from %s", d.minute(from))
	return withUntil(d.refuse(casefile.CodeTimer, reason, sla.StepTimer), from)
}
