package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// rank orders the alarms of one instant. Ties are broken by name.
type rank uint8

const (
	rankNone rank = iota
	rankSupplied
	rankExpiry
	rankTarget
	rankResume
	rankTransition
	rankWarning
)

// alarm is something that happens by itself at an instant. No entry can be dated before
// the previous one, so an alarm that is discovered late (a child's end delivered late, a
// date moved into the past) is written at the last entry's instant, with its own as
// Entry.Effective.
type alarm struct {
	at    time.Time
	rank  rank
	name  string // timer, visit or event
	timer *sla.Timer
	// isPromise means that an expiry or a warning is about the timer's promised date.
	isPromise bool
	// For a warning: its index in the procedure's list, and whether it comes after the due.
	warningIndex int
	isReminder   bool
	// For a move: the move, the child whose end triggers it, and whether the parent's end
	// does.
	transition *procedure.Transition
	child      *casefile.Child
	byParent   bool
}

// before reports whether a happens before b.
func (a *alarm) before(b *alarm) bool {
	if c := a.at.Compare(b.at); c != 0 {
		return c < 0
	}
	if a.rank != b.rank {
		return a.rank < b.rank
	}
	return a.name < b.name
}

// nextAlarm returns the earliest alarm. Its rank is rankNone if there is none. Callers that check a migration or the
// taking back of a move clear withWarnings, because a warning, a reminder or a broken promise makes nobody late.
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

	if err := offerTimer(&d.c.StepTimer, state.WarnAt); err != nil {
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

	// A suspended case makes no automatic move, but it may resume by itself.
	if d.c.Suspended() {
		// Notified means that the parent has ended or no longer needs this request. That parent may never resume it,
		// and the request must run in order to end.
		if d.c.IsSuspendedByParent() && d.c.Notified {
			d.offer(&first, alarm{at: d.c.Fold.NotBefore, rank: rankResume, name: journal.EventResume})
		}
		// A suspension with a due time ends then, unless it is prolonged: this request had suspended itself before its
		// parent was suspended too, and so cannot resume before the parent does.
		if due := d.c.Suspension.Due; !due.IsZero() && !d.c.IsSuspensionProlonged() {
			d.offer(&first, alarm{at: due.Add(calendar.Tick), rank: rankResume, name: journal.EventResume})
		}
		return first, nil
	}

	// The wait ends with the last requested document, and not when an officer notices it. That needs exactly one move
	// with which the case then continues; with none or several, it is not known what follows the wait. Supplied is set
	// once an entry has recorded the end of the wait, so that it is not recorded twice.
	hasAllDocuments := d.c.Fold.AwaitsDocuments && len(d.c.Lacks) == 0
	if hasAllDocuments && !d.c.Supplied && d.m.SupplementTransition(state) != nil {
		d.offer(&first, alarm{at: d.c.Fold.NotBefore, rank: rankSupplied})
	}

	if err := d.offerTransitionAlarms(&first, state); err != nil {
		return alarm{}, err
	}
	return first, nil
}

// offer replaces first by a if a is earlier. No alarm takes effect before
// FoldState.NotBefore.
func (d *env) offer(first *alarm, a alarm) {
	a.at = calendar.Later(a.at, d.c.Fold.NotBefore)
	if first.rank == rankNone || a.before(first) {
		*first = a
	}
}

// rankOfAlarm places the alarms of a timer among those of its case.
var rankOfAlarm = [...]rank{sla.Expiry: rankExpiry, sla.MissedTarget: rankTarget, sla.Warn: rankWarning}

// offerTimerAlarms offers the next alarm of an active timer.
func (d *decider) offerTimerAlarms(first *alarm, t *sla.Timer, warnings []sla.Warning) error {
	if t.Paused() && t.Due.IsZero() && !d.isEdition4() { // there is no date to warn of until the timer resumes
		warnings = nil
	}

	given := func(index int) (forDue, inRun bool) { return d.c.Fold.HasWarned(t, index) }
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

// offerTransitionAlarms offers the automatic moves of the current state, and those that the parent's end or another
// office's answer calls for.
func (d *decider) offerTransitionAlarms(first *alarm, state *procedure.State) error {
	asSoonAsPossible := d.c.Fold.NotBefore
	// The event is set if the parent has ended or no longer needs this case, and the state has a move for that.
	// Entering another state clears it, so the current state has the move.
	if event := d.c.Fold.ParentTransition; event != "" {
		transition := state.Transition(event)
		d.offer(first, alarm{at: asSoonAsPossible, rank: rankTransition, name: event, transition: transition, byParent: true})
	}

	d.offerAnswer(first, state)

	for _, trans := range state.Transitions {
		if !trans.Automatic() {
			continue
		}

		// The time stays zero if the move is not pending.
		a := alarm{rank: rankTransition, name: trans.Event, transition: trans}
		switch trans.After.Kind {
		case procedure.TriggerAnyChild:
			a.at, a.child = d.nextEndedChild(trans.Event)
		case procedure.TriggerAllChildren:
			a.at, a.child = d.allChildrenEndedAt(state, trans)
		case procedure.TriggerSupplied:
			// Supplied stays set until the state changes or a new wait begins, so a move that stayed or was not taken
			// would otherwise be offered again and again.
			if d.c.Supplied && !d.isUsed(trans.Event, "", time.Time{}) {
				a.at = asSoonAsPossible
			}
		case procedure.TriggerLimit:
			timeout, err := d.afterLimit(trans)
			if err != nil {
				return err
			}
			a.at = d.afterTimeToAnswer(timeout)
		default: // the expiry of the visit or of a declared timer
			a.at = d.afterTimeToAnswer(d.afterExpiry(trans))
		}

		if !a.at.IsZero() {
			d.offer(first, a)
		}
	}
	return nil
}

// answerWithin is how long an office has to answer a request that it has reopened, before a timeout applies again.
var answerWithin = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// afterTimeToAnswer postpones a timeout, unless it is zero, until the office that has reopened a request could
// answer it. Its answer may have been lost in a restore, or cut off by a closure that was entered late.
func (d *env) afterTimeToAnswer(timeout time.Time) time.Time {
	reopened := d.c.Fold.RequestReopened
	if timeout.IsZero() || reopened.IsZero() {
		return timeout
	}

	due, _, err := d.cal.Due(answerWithin, reopened, nil)
	if err != nil { // the calendar ends sooner
		return time.Time{}
	}
	return calendar.Later(timeout, due.Add(calendar.Tick))
}

// isUsed reports whether an automatic move was used up in this visit for the given child
// and due date. Both are zero for a move that does not depend on them.
func (d *env) isUsed(event, child string, due time.Time) bool {
	for _, used := range d.c.Fold.UsedTransitions {
		if used.Event == event && used.Child == child && used.Due.Equal(due) {
			return true
		}
	}
	return false
}

// nextEndedChild returns the first child whose answer counts, and whose end arrived during this visit and has not yet
// triggered the move. It also returns when that child ended.
func (d *env) nextEndedChild(event string) (time.Time, *casefile.Child) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		endedInThisVisit := child.EndedSeq > d.c.Fold.VisitSeq
		mayTrigger := !child.IsSteps && !child.IsAdvisory() // an office that an officer chose never carries the case
		if endedInThisVisit && mayTrigger && d.takesAnswerOf(child) && !d.isUsed(event, child.ID, time.Time{}) {
			return child.EndedAt, child
		}
	}
	return time.Time{}, nil
}

// allChildrenEndedAt returns when the last child whose answer counts ended, but no time before fold.NotBefore. It
// returns zero if an awaited child is open, the move relies on a current child whose answer is in doubt, or the move is
// used up. If children that were reopened, or requested after the visit began, have given answers that count, use is
// tracked for the last of those children, which is returned too.
func (d *env) allChildrenEndedAt(
	state *procedure.State, trans *procedure.Transition,
) (last time.Time, endedAgain *casefile.Child) {
	// If the children ended before this visit began, or there are none, the move is due as soon as possible.
	last = d.c.Fold.NotBefore
	for i := range d.c.Children {
		child := &d.c.Children[i]
		// Nobody waits for mere advice, a request that is not current, or the steps of an earlier visit. An answer
		// is in doubt if it was undone after this case had acted on it. A move that depends on it waits until a head has
		// decided whether to roll this case back.
		awaitsHead := child.IsRollbackPending() && reliesOn(state, trans, child)
		if d.c.Heeds(child) && (d.c.IsOpenRequest(child) || awaitsHead) {
			return time.Time{}, nil
		}
		// A request without an answer that counts does not affect the time of the move. An answer in doubt does not
		// count, nor does one for which the head has declined to roll this case back.
		if child.Open() || !d.takesAnswerOf(child) {
			continue
		}

		last = calendar.Later(last, child.EndedAt)
		isNewAnswer := child.WasReopened || child.Requested > d.c.Fold.VisitSeq
		if isNewAnswer && (endedAgain == nil || child.EndedSeq > endedAgain.EndedSeq) {
			endedAgain = child
		}
	}

	// A move that was used up on the first answers gets another chance with a new one.
	usedFor := ""
	if endedAgain != nil {
		usedFor = endedAgain.ID
	}
	if d.isUsed(trans.Event, usedFor, time.Time{}) {
		return time.Time{}, nil
	}
	return last, endedAgain
}

// afterExpiry returns the instant 1 microsecond after the due that triggers the move,
// once for each due, or zero.
func (d *env) afterExpiry(trans *procedure.Transition) time.Time {
	t := d.triggerTimer(trans)
	if t == nil || !t.Active || t.Due.IsZero() || d.isUsed(trans.Event, "", t.Due) {
		return time.Time{}
	}
	return t.Due.Add(calendar.Tick)
}

// afterLimit returns the instant 1 microsecond after the move's own limit is due, or
// zero. The limit is counted with the visit's start and pauses.
func (d *decider) afterLimit(trans *procedure.Transition) (time.Time, error) {
	if d.isUsed(trans.Event, "", time.Time{}) {
		return time.Time{}, nil
	}

	due, err := d.counter().LimitDue(trans.After.Limit, d.c.StepTimer.Started, d.c.StepTimer.Pauses)
	if err != nil {
		return time.Time{}, err
	}
	if due.IsZero() {
		return time.Time{}, nil
	}
	return due.Add(calendar.Tick), nil
}

// triggerTimer returns the timer whose expiry triggers the move, or nil.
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
