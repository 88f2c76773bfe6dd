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

// rank is the kind of an alarm. Of two alarms at the same instant, the one with the lower rank fires first.
type rank uint8

const (
	rankNone rank = iota
	rankSupplied
	rankPaidUp // the transition of a payment step in which nothing is owed
	rankExpiry
	rankResume
	rankTransition
	rankReminder // a transition that only reminds, which is needless if another leaves the state at the same instant
	rankWarning
)

// alarm is a scheduled event that happens to a case without a command, such as a timer's expiry, a warning or an
// automatic transition. Alarms are not stored: nextAlarm computes them from the case, and fire turns an alarm into a
// journal entry.
//
// An alarm may be discovered late, for example when the news that a child case ended is delayed. Entries must be in
// time order, so the alarm's entry then gets the time of the previous entry, and the alarm's own time goes in
// Entry.Effective.
type alarm struct {
	at    time.Time
	rank  rank
	name  string // the name of the timer or of the event
	timer *sla.Timer
	// isPromise means that the expiry or warning concerns the date promised in an apology for a delay, and not the due
	// date.
	isPromise bool
	// For a warning: its index in the procedure's list of warnings, and whether it comes after the due date.
	warningIndex int
	isReminder   bool
	// For an automatic transition: the transition, the child case whose ending triggers it (if any), and whether the
	// parent case triggers it.
	transition *procedure.Transition
	child      *casefile.Child
	byParent   bool
}

// before reports whether a fires before b. Alarms are ordered by time, then rank, then name.
func (a *alarm) before(b *alarm) bool {
	if c := a.at.Compare(b.at); c != 0 {
		return c < 0
	}
	if a.rank != b.rank {
		return a.rank < b.rank
	}
	return a.name < b.name
}

// nextAlarm returns the next event that will happen to the case without a command, such as an expiry or an automatic
// transition. The result's rank is rankNone if there is no such event.
//
// If withWarnings is false, it ignores warnings, reminders and the date promised in an apology, because those make
// nobody late. Callers use that to check whether a migration or the undoing of a transition is safe.
func (d *decider) nextAlarm(withWarnings bool) (alarm, error) {
	first := alarm{}
	if !d.c.Started() || d.c.Ended() {
		return first, nil
	}

	state := d.m.State(d.c.State)
	offerTimer := func(t *sla.Timer, warnings []sla.Warning) error {
		if !withWarnings {
			warnings = nil
		}
		return d.offerTimerAlarms(&first, t, warnings)
	}

	stepWarnings := state.WarnAt
	isPaidUp := d.isPaidUp()
	if isPaidUp { // they would remind the applicant to pay
		stepWarnings = nil
	}
	if err := offerTimer(&d.c.StepTimer, stepWarnings); err != nil {
		return alarm{}, err
	}
	for timer := range d.c.TimersAndPeriods {
		if !timer.Active {
			continue
		}
		if err := offerTimer(timer, d.m.Timer(timer.Name).WarnAt); err != nil {
			return alarm{}, err
		}
	}
	if withWarnings {
		if err := d.offerPromiseAlarm(&first); err != nil {
			return alarm{}, err
		}
	}

	// A suspended case makes no automatic transitions, but it may resume automatically.
	if d.c.Suspended() {
		// Resume a child case that was suspended with its parent, if the parent has ended or no longer needs it
		// (Notified). That parent may never resume the child, and the child cannot end while it is suspended.
		if d.c.IsSuspendedByParent() && d.c.Notified {
			d.offer(&first, alarm{at: d.c.Fold.NotBefore, rank: rankResume, name: journal.EventResume})
		}
		// A suspension with a time limit ends at that limit. The exception is a child case whose parent has since been
		// suspended too: the child cannot resume before the parent does.
		if due := d.c.Suspension.Due; !due.IsZero() && !d.c.IsSuspensionProlonged() {
			d.offer(&first, alarm{at: due.Add(calendar.Tick), rank: rankResume, name: journal.EventResume})
		}
		return first, nil
	}

	// A wait for documents ends when the last document arrives, and not when an officer notices it. This requires
	// exactly one transition that continues the case, because otherwise the next state is unknown. Supplied is set once
	// the end of the wait has been recorded.
	hasAllDocuments := d.c.Fold.AwaitsDocuments && len(d.c.Lacks) == 0
	if hasAllDocuments && !d.c.Supplied && d.m.SupplementTransition(state) != nil {
		d.offer(&first, alarm{at: d.c.Fold.NotBefore, rank: rankSupplied})
	}

	if err := d.offerTransitionAlarms(&first, state, isPaidUp); err != nil {
		return alarm{}, err
	}
	if isPaidUp {
		d.offerPaymentTransition(&first, state)
	} else if withWarnings {
		if err := d.offerReminders(&first, state); err != nil {
			return alarm{}, err
		}
	}
	return first, nil
}

// offer keeps the earliest of several alarms in *first. It stores the given alarm there if it fires earlier, or if
// *first is empty. Before comparing, it postpones the alarm to Fold.NotBefore, the earliest time at which an alarm of
// the case may take effect.
func (d *env) offer(first *alarm, a alarm) {
	a.at = calendar.Later(a.at, d.c.Fold.NotBefore)
	if first.rank == rankNone || a.before(first) {
		*first = a
	}
}

// rankOfAlarm maps each kind of timer alarm to its rank, which orders alarms that are due at the same time.
var rankOfAlarm = [...]rank{sla.Expiry: rankExpiry, sla.Warn: rankWarning}

// offerTimerAlarms finds the next event of an active timer: its expiry, or a warning that has not been given yet. It
// stores that alarm in *first, unless *first holds an alarm that fires sooner.
func (d *decider) offerTimerAlarms(first *alarm, t *sla.Timer, warnings []sla.Warning) error {
	if t.Paused() && t.Due.IsZero() { // there is no due date to warn about until the timer resumes
		warnings = nil
	}

	given := func(index int) (forDue bool, last time.Time) { return d.c.Fold.HasWarned(t, index) }
	next, err := d.counter().NextAlarm(t, warnings, given, d.c.Fold.NotBefore)
	if err != nil {
		return err
	}
	if next.Kind == sla.NoAlarm {
		return nil
	}

	d.offer(first, alarm{
		at:           next.At,
		rank:         rankOfAlarm[next.Kind],
		name:         t.Name,
		timer:        t,
		warningIndex: next.Warning,
		isReminder:   next.Kind == sla.Warn && warnings[next.Warning].After,
	})
	return nil
}

// offerTransitionAlarms finds the earliest automatic transition that is pending in the case's current state. It stores
// an alarm for that transition in *first, unless *first holds an earlier alarm. A transition can be triggered by a
// timeout, the arrival of documents, the end of child cases or of the parent case, or another office's answer.
//
// If isPaidUp is true, the state's own transitions are left out, because they assume that the applicant has not paid.
func (d *decider) offerTransitionAlarms(first *alarm, state *procedure.State, isPaidUp bool) error {
	asSoonAsPossible := d.c.Fold.NotBefore
	// ParentTransition is set if the parent has ended or no longer needs this case, and the state has a transition for
	// that situation. Entering another state clears it, so the lookup cannot fail.
	if event := d.c.Fold.ParentTransition; event != "" {
		transition := state.Transition(event)
		d.offer(first, alarm{
			at: asSoonAsPossible, rank: rankTransition, name: event, transition: transition, byParent: true,
		})
	}

	d.offerAnswer(first, state)
	if isPaidUp {
		return nil
	}

	for _, trans := range state.Transitions {
		if !trans.Automatic() || d.onlyReminds(trans) || trans.IsFailure() {
			continue
		}

		// a.at stays zero if the transition is not pending.
		a := alarm{rank: rankTransition, name: trans.Event, transition: trans}
		switch trans.After.Kind {
		case procedure.TriggerAnyChild:
			a.at, a.child = d.nextEndedChild(trans.Event)
		case procedure.TriggerAllChildren:
			a.at, a.child = d.allChildrenEndedAt(state, trans)
		case procedure.TriggerSupplied:
			// Supplied stays set until the state changes or a new wait begins. Check isUsed, because otherwise a
			// transition that stayed in the state or was skipped would fire forever.
			if d.c.Supplied && !d.isUsed(trans.Event, "", time.Time{}) {
				a.at = asSoonAsPossible
			}
		case procedure.TriggerLimit:
			timeout, err := d.afterLimit(trans)
			if err != nil {
				return err
			}
			a.at = d.afterReopening(trans, timeout)
		default: // triggered by the expiry of the step timer or a declared timer
			a.at = d.afterReopening(trans, d.afterExpiry(trans))
		}

		if !a.at.IsZero() {
			d.offer(first, a)
		}
	}
	return nil
}

// gracePeriod is how long a timeout can be held back after a case is reopened; see afterReopening.
var gracePeriod = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// afterReopening returns when to make the automatic transition trans, which a time limit triggers at timeout. That is
// timeout itself, which may be zero, unless the case was reopened:
//
//   - A timeout that fell due while the case was closed takes effect at the reopening, so that the next step gets its
//     whole time limit.
//   - If that timeout could end the case again, it waits for gracePeriod, so that somebody can act first. For example,
//     a case that is reopened on Monday stays open until closing time on Tuesday.
//   - A request that its own office has reopened also gets gracePeriod, so that the office can answer it.
func (d *env) afterReopening(trans *procedure.Transition, timeout time.Time) time.Time {
	if timeout.IsZero() {
		return timeout
	}

	graceFrom := d.c.Fold.RequestReopened
	if reopened := d.c.Fold.Reopened; !timeout.After(reopened) {
		timeout = reopened
		endsCase := func(branch procedure.Branch) bool { return branch.To != "" && d.m.State(branch.To).Final() }
		if slices.ContainsFunc(trans.Branches, endsCase) {
			graceFrom = reopened
		}
	}
	if graceFrom.IsZero() {
		return timeout
	}

	due, _, err := d.cal.Due(gracePeriod, graceFrom, nil)
	if err != nil { // that day is beyond the end of the calendar
		return time.Time{}
	}
	return calendar.Later(timeout, due.Add(calendar.Tick))
}

// isUsed reports whether the named automatic transition has already been made or skipped since the case entered its
// current state.
//
// Some transitions can fire once for each child case that ends, or once for each due date that expires. For those, pass
// the child's ID or the due date. Otherwise leave child and due zero.
func (d *env) isUsed(event, child string, due time.Time) bool {
	for _, used := range d.c.Fold.UsedTransitions {
		if used.Event == event && used.Child == child && used.Due.Equal(due) {
			return true
		}
	}
	return false
}

// nextEndedChild finds the next ended child case that should trigger the transition named event. That transition is
// automatic, and fires once for each child that ends. The results are the child's end time and the child, or the zero
// time and nil if there is none.
//
// A child counts only if its ending was recorded during the current state, and it has not triggered the transition yet.
// The case must also still use the child's result; see takesAnswerOf.
func (d *env) nextEndedChild(event string) (time.Time, *casefile.Child) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		endedInThisVisit := child.EndedSeq > d.c.Fold.VisitSeq
		// Two kinds of child never trigger the transition: one in which another office performs a step of this case,
		// and one that an officer opened to get advice that the procedure does not prescribe.
		mayTrigger := !child.IsSteps && !child.IsAdvisory()
		if endedInThisVisit && mayTrigger && d.takesAnswerOf(child) && !d.isUsed(event, child.ID, time.Time{}) {
			return child.EndedAt, child
		}
	}
	return time.Time{}, nil
}

// allChildrenEndedAt returns when to fire trans, an automatic transition that waits for all child cases to end. That is
// normally when the last child ended. The time is zero if the case is still waiting for a child, or if trans has
// already fired.
//
// The transition can fire again for a child that was reopened, or was requested after the case entered the state. The
// second result is the last such child to end, or nil.
func (d *env) allChildrenEndedAt(
	state *procedure.State, trans *procedure.Transition,
) (last time.Time, endedAgain *casefile.Child) {
	// If the children ended before the case entered this state, or there are none, the transition is due at once.
	last = d.c.Fold.NotBefore
	for i := range d.c.Children {
		child := &d.c.Children[i]
		// Wait for an open child unless the case no longer needs its result, as when a newer child has replaced it.
		//
		// A child can be reopened after the case has acted on its result. A unit head must then decide whether to roll
		// this case back. Wait for that decision if the transition may depend on the child.
		awaitsHead := child.IsRollbackPending() && reliesOn(state, trans, child)
		if d.c.IsCurrent(child) && (d.c.IsOpenRequest(child) || awaitsHead) {
			return time.Time{}, nil
		}
		// Skip children whose results the case does not use, such as a child that has been replaced.
		if child.Open() || !d.takesAnswerOf(child) {
			continue
		}

		last = calendar.Later(last, child.EndedAt)
		isNewAnswer := child.WasReopened || child.Requested > d.c.Fold.VisitSeq
		if isNewAnswer && (endedAgain == nil || child.EndedSeq > endedAgain.EndedSeq) {
			endedAgain = child
		}
	}

	// Earlier firings are recorded per child, so that a reopened or newly requested child can fire the transition
	// again.
	usedFor := ""
	if endedAgain != nil {
		usedFor = endedAgain.ID
	}
	if d.isUsed(trans.Event, usedFor, time.Time{}) {
		return time.Time{}, nil
	}
	return last, endedAgain
}

// afterExpiry returns the time at which to make an automatic transition that a timer's expiry triggers. That is one
// microsecond after the timer's due time. It returns the zero time if the timer is inactive or has no due time, or if
// the transition has already fired for that due time.
func (d *env) afterExpiry(trans *procedure.Transition) time.Time {
	t := d.triggerTimer(trans)
	if t == nil || !t.Active || t.Due.IsZero() || d.isUsed(trans.Event, "", t.Due) {
		return time.Time{}
	}
	return t.Due.Add(calendar.Tick)
}

// afterLimit returns the time at which an automatic transition such as "after 5 working days" is due. That is one
// microsecond after the transition's time limit runs out. The limit is counted from the start of the current step,
// excluding the step's pauses. The result is zero if the limit has no due time, or if trans has already fired.
//
// If the limit depends on a date, trans fires once for each date, so that a postponed hearing is announced again.
// It does not fire again if both the new date and the limit have passed.
func (d *decider) afterLimit(trans *procedure.Transition) (time.Time, error) {
	anchor := d.anchorOf(trans.After.Limit)
	last := d.c.Fold.LastTry(trans.Event)
	wasTried := last.Event != ""
	hasMoved := !last.Due.IsZero() && !last.Due.Equal(anchor)
	if wasTried && !hasMoved {
		return time.Time{}, nil
	}

	limit := d.withStartDate(trans.After.Limit)
	due, err := d.counter().LimitDue(limit, d.stepStartFor(limit), d.c.StepTimer.Pauses)
	if err != nil {
		return time.Time{}, err
	}
	isOver := calendar.Later(anchor, due).Before(d.c.Fold.NotBefore)
	if due.IsZero() || (wasTried && isOver) {
		return time.Time{}, nil
	}
	return due.Add(calendar.Tick), nil
}

// triggerTimer returns the timer whose expiry triggers trans. It returns nil if trans is not triggered by an expiry, or
// if the timer has never started.
func (d *env) triggerTimer(trans *procedure.Transition) *sla.Timer {
	switch {
	case !trans.Automatic():
		return nil
	case trans.After.Kind == procedure.TriggerExpiry:
		return &d.c.StepTimer
	case trans.After.Kind == procedure.TriggerExpiryOf:
		return d.c.DeclaredTimer(trans.After.Timer)
	}
	return nil
}
