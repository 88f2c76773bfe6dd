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

// This file keeps the step timer on the due date of the current turn while the case stays in a step; see
// [casefile.Turn]. The timer restarts when the holder changes or a case timer restarts, pauses while the holder waits
// for an optional opinion, and follows the total timer if the step gets the rest of the total.

// followTurn adds to e, the entry being built, the changes to the step timer that the rest of e calls for.
func (d *decider) followTurn(e *journal.Entry) error {
	if !e.Rules.TimesEachTurn() || d.c.Ended() {
		return nil
	}

	var err error
	switch e.Kind {
	case journal.Claimed, journal.Assigned, journal.Forwarded, journal.Reorganised:
		err = d.followHolder(e)
	case journal.Stayed, journal.Suspended:
		err = d.followRestart(e)
	case journal.RequestChanged, journal.ChildEnded:
		err = d.followOpinions(e)
	}
	if err != nil {
		return err
	}
	return d.followTotal(e)
}

// hasTurns reports whether the due date of the current step depends on who holds the case. It does not if the step is
// due on a fixed date, ends by itself, or has the only timer of a request, whose date the asking office has set.
func (d *env) hasTurns() bool {
	state := d.m.State(d.c.State)
	isTimedWork := state.Works() && d.c.Wait == "" && d.c.StepTimer.Limit.IsLength()
	return isTimedWork && d.c.IsStepTimer(sla.StepTimer) && !endsByItself(state)
}

// endsByItself reports whether the step timer triggers an automatic transition of state.
func endsByItself(state *procedure.State) bool {
	return slices.ContainsFunc(state.Transitions, func(t *procedure.Transition) bool {
		return t.Automatic() && (t.After.Kind == procedure.TriggerExpiry || t.After.Kind == procedure.TriggerLimit)
	})
}

// followHolder restarts the step timer if e gives the case to another holder.
func (d *decider) followHolder(e *journal.Entry) error {
	if !d.hasTurns() || !d.changesHolder(e) {
		return nil
	}
	if err := d.restartStep(e); err != nil {
		return err
	}
	return d.followOpinions(e)
}

// followRestart restarts the step timer if e, a transition that stays in the step, restarts a case timer.
func (d *decider) followRestart(e *journal.Entry) error {
	if !d.hasTurns() || !d.c.RenewsSteps(e) {
		return nil
	}
	if err := d.restartStep(e); err != nil {
		return err
	}
	if e.Kind == journal.Suspended { // the step stays paused
		return nil
	}
	return d.followOpinions(e)
}

// changesHolder reports whether e ends the current turn. A release does not. An officer who takes the case from the
// queue takes over its due date, unless the case lay there for long, and either somebody else could have taken it or a
// head has only now assigned it.
func (d *decider) changesHolder(e *journal.Entry) bool {
	current, next := d.c.Fold.Turn.Holder, d.holderOf(e.Assignee)
	if e.Kind == journal.Reorganised { // a unit's successor carries on with its turns
		current.Unit = next.Unit
	}
	isAssigned := e.Rules.BeginsTurnOfSoleOfficer() && casefile.AssignsToAnother(e)
	switch {
	case next == current || next == sla.Holder{Unit: current.Unit}:
		return false
	case current != sla.Holder{Unit: next.Unit}:
		return true
	case d.soleOfficer(e.Assignee) != "" && !isAssigned:
		return false
	}

	visits := d.c.VisitsFor(d.c.State, e.Rules)
	hasOwnTurn := slices.ContainsFunc(visits, func(v sla.StateVisit) bool {
		return v.Step == d.c.State && v.Holder == next
	}) || d.counter().UsedBy(next, d.c.State, visits) > 0
	queue := []sla.StateVisit{d.c.VisitUntil(e.At)}
	stay := d.counter().Balance(queue, d.c.StepTimer.Limit)
	waited := stay.Used + d.counter().UsedBy(current, d.c.State, visits)
	return hasOwnTurn || minutes(waited) > sla.Quarter(minutes(stay.Allowed))
}

// holderOf is like [casefile.HolderOf], but an officer who alone can do the step holds the case even in the queue.
func (d *env) holderOf(assignee journal.Assignee) sla.Holder {
	return sla.Holder{Unit: assignee.Unit, Officer: cmp.Or(assignee.Officer, d.soleOfficer(assignee))}
}

// soleOfficer returns the only officer who can do the work of assignee, or "" if there is none or there are several.
func (d *env) soleOfficer(assignee journal.Assignee) string {
	officers := slices.DeleteFunc(d.view.OfficersInRole(assignee.Unit, assignee.Role), d.c.IsAsker)
	if len(officers) != 1 {
		return ""
	}
	return officers[0]
}

// restartStep starts the timer of the current step again, for the assignee in e. The step keeps the alternative limit
// that was chosen when the case entered it.
func (d *decider) restartStep(e *journal.Entry) error {
	state, limits := d.m.State(d.c.State), d.budget(sla.StepTimer).Limits
	index := min(d.c.StepTimer.LimitIndex, len(limits)-1)

	start := sla.Change{Timer: sla.StepTimer, Run: d.nextStepRun(), Limit: limits[index].Limit, LimitIndex: index}
	if err := d.addStart(e, start, state); err != nil {
		return err
	}
	if d.c.Suspended() || e.Kind == journal.Suspended {
		return d.pauseTimer(e, d.draftTimer(e, sla.StepTimer))
	}
	return nil
}

func (d *env) nextStepRun() int { return max(d.c.Visits, d.c.StepTimer.Run) + 1 }

// usedOfTurn returns how many working minutes the holder after e had spent on their task in step before the step timer
// last started. That start may be in e.
func (d *decider) usedOfTurn(e *journal.Entry, step string, isStart bool) int64 {
	var holder sla.Holder
	var visits []sla.StateVisit
	switch {
	case !isStart:
		holder, visits = d.c.Fold.Turn.Holder, d.c.VisitsFor(step, e.Rules)
	case !d.c.KeepsTask(e) || d.c.RenewsSteps(e):
		return 0
	default:
		holder, visits = casefile.HolderOf(e.Assignee), d.visitsUntil(e, step)
	}

	// An officer who alone can do the step holds the case even while it is in the queue, unless a head assigns it.
	wasAssigned := e.Rules.BeginsTurnOfSoleOfficer() && beganAfterQueue(holder, step, visits)
	if officer := d.soleOfficer(e.Assignee); officer != "" && !wasAssigned {
		queued := d.counter().UsedBy(sla.Holder{Unit: holder.Unit}, step, visits)
		return queued + d.counter().UsedBy(sla.Holder{Unit: holder.Unit, Officer: officer}, step, visits)
	}
	return d.counter().UsedBy(holder, step, visits)
}

// beganAfterQueue reports whether an officer's turn in step began when the case was taken from the unit's queue. The
// holder has had the case since the last of visits.
func beganAfterQueue(holder sla.Holder, step string, visits []sla.StateVisit) bool {
	next := sla.StateVisit{Step: step, Holder: holder}
	for _, visit := range slices.Backward(visits) {
		isQueue := visit.Step == step && visit.Holder == sla.Holder{Unit: holder.Unit} && visit.TakenBy == ""
		if isQueue && next.Step == step && next.Holder == holder && holder.Officer != "" {
			return true
		}
		next = visit
	}
	return false
}

// followOpinions pauses the step timer if the holder is waiting for an optional opinion after e, and otherwise resumes
// it. A timer that has expired keeps running.
func (d *decider) followOpinions(e *journal.Entry) error {
	if !d.hasTurns() || d.c.Suspended() {
		return nil
	}

	timer := d.draftTimer(e, sla.StepTimer)
	if !d.awaitsOpinionAfter(e) {
		return d.resumeTimer(e, timer)
	}
	if timer.Expired {
		return nil
	}
	return d.pauseTimer(e, timer)
}

// awaitsOpinionAfter reports whether another unit still owes an optional opinion once e is applied.
func (d *env) awaitsOpinionAfter(e *journal.Entry) bool {
	unit := e.Assignee.Unit
	isAsked := func(req journal.ChildRequest) bool {
		return req.IsBinding && req.AtDesk == "" && (req.InOtherDistrict || req.Unit != unit)
	}
	isStillOwed := func(child casefile.Child) bool {
		ends := child.ID == e.Child.ID && (e.Kind == journal.ChildEnded || e.Event == journal.EventRequestRecall)
		return !ends && d.c.AwaitsOpinionIn(&child, unit)
	}
	return slices.ContainsFunc(e.ChildRequests, isAsked) || slices.ContainsFunc(d.c.Children, isStillOwed)
}

// followTotal keeps a step that gets the rest of the total due with the total timer, whenever e changes either timer.
// A turn that began without [journal.Edition.TimesEachTurn] keeps its own date.
func (d *decider) followTotal(e *journal.Entry) error {
	state := d.restStepAfter(e)
	if state == nil {
		return nil
	}
	restartsTotalOnly := e.Starts(d.m.TotalName()) && !e.Starts(sla.StepTimer)
	if restartsTotalOnly && e.Migration == nil && d.hasTurns() {
		if err := d.restartStep(e); err != nil {
			return err
		}
	}
	isStart := e.Starts(sla.StepTimer)
	if !isStart && d.c.HasSharedLimit() {
		return nil
	}

	total := *d.draftTimer(e, d.m.TotalName())
	if !isCounting(&total) {
		return nil
	}
	budget := sla.Budget{IsRest: true}
	if hasQuarter(state) {
		budget.Limit = minutes(d.officeMinutesOfTotal(&total))
	}

	step := d.draftTimer(e, sla.StepTimer) // this invalidates total.Pauses
	if !step.Active || step.Paused() {
		return nil
	}
	budget.TotalLeft = d.timeUntil(step, total.Due)
	used := minutes(d.usedOfTurn(e, state.Name, isStart))
	left := budget.Allowance(used) - used
	if left < time.Minute && !hasQuarter(state) {
		return nil
	}

	limit := sla.Limit{Limit: calendar.Limit{N: max(int64(left/time.Minute), 1), Unit: calendar.WorkingMinute}}
	due := total.Due // not counted from limit, because the total may end outside office hours
	if left > budget.TotalLeft || left < time.Minute {
		own, err := d.counter().LimitDue(limit, step.Started, step.Pauses)
		if err != nil {
			return err
		}
		due = calendar.Later(due, own)
	}
	setStepDue(e, step, limit, due)
	return nil
}

// restStepAfter returns the state that the case is in after e, if that state gets the rest of the total and e changes
// a timer. Otherwise it returns nil.
func (d *decider) restStepAfter(e *journal.Entry) *procedure.State {
	name := cmp.Or(e.To, d.c.State)
	if e.Migration != nil {
		name = e.Migration.States.Rename(d.c.State)
	}
	state := d.m.State(name)
	isRest := func(l procedure.GuardedLimit) bool { return l.Limit.IsRest }
	if len(e.TimerChanges) == 0 || state == nil || !slices.ContainsFunc(state.Within.Limits, isRest) {
		return nil
	}

	index := d.draftTimer(e, sla.StepTimer).LimitIndex
	if index >= len(state.Within.Limits) || !isRest(state.Within.Limits[index]) {
		return nil
	}
	return state
}

// hasQuarter reports whether a turn in state, which gets the rest of the total, may outlast the total. Only an
// officer's work may.
func hasQuarter(state *procedure.State) bool { return state.Works() && !endsByItself(state) }

func isCounting(t *sla.Timer) bool { return t.Active && !t.Paused() && !t.Due.IsZero() }

// timeUntil returns the working time from the start of t to end, without the pauses of t, which must all have ended.
func (d *env) timeUntil(t *sla.Timer, end time.Time) time.Duration {
	end = calendar.Later(end, t.Started)
	sum := d.cal.Between(t.Started, end)
	for _, pause := range t.Pauses {
		sum -= d.cal.Between(calendar.Earliest(pause.From, end), calendar.Earliest(pause.To, end))
	}
	return sum
}

// setStepDue makes e leave the step timer with the given limit and due date. step is the timer as e leaves it so far.
// If e already changes the timer's dates, that change is amended, so that the entry shows one new date.
func setStepDue(e *journal.Entry, step *sla.Timer, limit sla.Limit, due time.Time) {
	if step.Limit == limit && step.Due.Equal(due) {
		return
	}

	setsDates := func(c sla.Change) bool {
		return c.Timer == sla.StepTimer && c.Kind != sla.Recalculate && c.Kind != sla.Promise
	}
	var change *sla.Change
	for i := range e.TimerChanges {
		if setsDates(e.TimerChanges[i]) {
			change = &e.TimerChanges[i]
		}
	}
	if change == nil {
		if step.Due.Equal(due) {
			return
		}
		e.TimerChanges = append(e.TimerChanges, sla.Change{
			Timer: sla.StepTimer, Kind: sla.Correct, LimitIndex: step.LimitIndex,
			OldDue: step.Due, Later: calendar.IsLater(due, step.Due),
		})
		change = &e.TimerChanges[len(e.TimerChanges)-1]
	}

	runsAgain := step.Expired && !step.Due.After(e.At)
	change.DueAhead = due.After(e.At) && (change.DueAhead || runsAgain)
	change.Limit, change.Due = limit, due
	switch {
	case change.Kind == sla.Start:
		change.FirstDue = due
	case change.Kind != sla.Follow && change.Kind != sla.Extend:
		change.BaseLimit = limit
	}
}

func minutes(n int64) time.Duration { return time.Duration(n) * time.Minute }
