package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file enforces mandatory waiting periods, such as the days for which a notice must be posted in public. A
// procedure declares such a period as a state that waits for a date. The time limit of that state is the earliest time
// at which the case may go on, whereas every other limit is the latest time to act.

var (
	textWaitBeyondCalendar = i18n.T("the waiting period must run out first, but it ends after the calendar's last day; ask an administrator to load a longer calendar")
	textWaitShortened      = i18n.T("an action cannot shorten the waiting period; if the date is wrong, ask for a correction")
)

// isInWaitingPeriod reports whether, at time now, the case is in a mandatory waiting period that has not ended, such as
// the days for which a notice must be posted in public. During such a period, transitions that would cut it short are
// refused.
func (d *env) isInWaitingPeriod(now time.Time) bool {
	// WaiveBy marks a preview, which simulates the case's transitions to predict its due date, and so must not wait.
	isPreview := d.waive&WaiveBy != 0
	if d.c.Wait != procedure.WaitsForDate || isPreview {
		return false
	}

	// If the state has an automatic transition, the procedure itself says how the period ends. The state's other
	// transitions are then deliberate early exits.
	state := d.m.State(d.c.State)
	if slices.ContainsFunc(state.Transitions, (*procedure.Transition).Automatic) {
		return false
	}

	// With IsRest, the step has no period of its own, and is due only when the case's total time runs out. Do not hold
	// the case that long. The list of limits is empty if the state declares only a reason for waiting.
	visit := &d.c.StepTimer
	limits := state.Within.Limits
	if visit.LimitIndex < len(limits) && limits[visit.LimitIndex].Limit.IsRest {
		return false
	}

	// A period that ends outside the calendar's range has no due date to compare with. Treat it as running, unless it
	// lasts until a date that has already passed.
	if slices.Contains(d.c.BeyondCalendar(), sla.StepTimer) {
		return !d.isPastDate(d.c.Value(visit.Limit.Until), now)
	}
	return now.Before(visit.Due) // false if Due is zero: a wait without a limit or a date blocks nothing
}

// isPastDate reports whether v is a date before today. It compares dates rather than due times, so that it also works
// for a date before the start of the working calendar, for which no due time can be computed.
func (d *env) isPastDate(v procedure.Value, now time.Time) bool {
	date, isDate := calendar.ParseDate(v.Text)
	return isDate && date < d.cal.DateOf(now)
}

// skipsWait reports whether a branch of a transition would cut short the current state's waiting period, such as a
// public posting. That is so if the branch issues the case's result. It is also so if the branch takes the case onward,
// and the case need not pass through the waiting state again. Sending the case back, or asking the applicant for
// documents, does not count as going onward.
func (d *env) skipsWait(trans *procedure.Transition, b *procedure.Branch) bool {
	if slices.Contains(trans.Issues, procedure.Result) || slices.Contains(b.Issues, procedure.Result) {
		return true
	}
	wait := d.m.State(d.c.State)
	if !d.m.IsOnward(wait, trans, b) {
		return false
	}

	// Find the states that the case can reach after this branch, without going beyond the waiting state. If they
	// include the waiting state but no successful ending, the case has to wait again. The branch then skips nothing,
	// even if it is not declared with sends_back.
	stopsAtWait := func(from *procedure.State, _ *procedure.Transition) bool { return from != wait }
	reachable := d.m.Ahead(b.To, stopsAtWait)
	isResult := func(s *procedure.State) bool { return s.Outcome == procedure.Done }
	return slices.ContainsFunc(reachable, isResult) || !slices.Contains(reachable, wait)
}

// mustWait reports whether trans is impossible, whatever its input, until the case's mandatory waiting period (such as
// a public posting) has ended. It returns false if no such period is running, or if some branch of trans is allowed
// during the period.
func (d *env) mustWait(trans *procedure.Transition, now time.Time) bool {
	if !d.isInWaitingPeriod(now) {
		return false
	}
	isPossibleNow := func(b procedure.Branch) bool { return b.Refuse.IsZero() && !d.skipsWait(trans, &b) }
	return !slices.ContainsFunc(trans.Branches, isPossibleNow)
}

// checkWaitBeforeInput returns a refusal if a mandatory waiting period, such as a public posting, blocks every branch
// of trans. It runs before the input is validated, so that the caller is not asked for input in vain.
func (d *env) checkWaitBeforeInput(trans *procedure.Transition, now time.Time) error {
	if d.mustWait(trans, now) {
		return d.refuseEarly()
	}
	return nil
}

// checkWait keeps a transition from cutting short a mandatory waiting period, such as a public posting. e is the
// journal entry that would record the transition, and way is the route that it would take.
//
// It returns a refusal if the route would skip the rest of the period, or if the entry's data would make the period end
// earlier.
func (d *env) checkWait(e *journal.Entry, way route) error {
	if !d.isInWaitingPeriod(e.At) {
		return nil
	}
	if d.skipsWait(way.transition, way.branch) {
		return d.refuseEarly()
	}

	// The period may run until a date in one of the case's fields. There is nothing more to check unless e sets that
	// field and the case stays in the waiting state.
	date := journal.FindFieldValue(e.Data, d.c.StepTimer.Limit.Field())
	leavesWait := way.to != nil && way.to.Name != d.c.State
	if date == nil || leavesWait {
		return nil
	}

	if limit := d.c.StepTimer.Limit; limit.Since != "" {
		if d.startDate(date.Value).Before(limit.Start(time.Time{})) {
			return d.refuse(casefile.CodeTimer, textWaitShortened, date.Name)
		}
		return nil
	}

	// Refuse a date that is earlier than the current end, or in the past. The second test is needed because a date
	// before the start of the calendar gives a zero due time, which IsLater treats as the latest.
	due, err := d.dateDue(d.c.StepTimer.Limit, date.Value)
	if err != nil {
		return err
	}
	if calendar.IsLater(d.c.StepTimer.Due, due) || d.isPastDate(date.Value, e.At) {
		return d.refuse(casefile.CodeTimer, textWaitShortened, date.Name)
	}
	return nil
}

// refuseEarly returns the refusal for a transition that is attempted before a mandatory waiting period has ended. The
// refusal gives the first whole minute at which the transition is possible, unless the period ends beyond the range of
// the working calendar.
func (d *env) refuseEarly() error {
	if d.c.StepTimer.Due.IsZero() {
		return d.refuse(casefile.CodeTimer, textWaitBeyondCalendar, sla.StepTimer)
	}

	from := d.c.StepTimer.Due.Add(time.Minute - calendar.Tick).Truncate(time.Minute) // round up to a whole minute
	reason := i18n.T("the waiting period must run out first; this action is possible from %s", d.minute(from))
	return withUntil(d.refuse(casefile.CodeTimer, reason, sla.StepTimer), from)
}
