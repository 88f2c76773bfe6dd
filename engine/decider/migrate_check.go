package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// obstacle returns the code and the text of why the case must stay on its version, or "". It does not count the due
// dates that the new version would give.
func (d *env) obstacle(to *procedure.Machine) (code string, why i18n.Text) {
	// The roles that may open a confidential case decide who counts as its receiver, and so may exclude its readers;
	// see mayExclude. Those roles must not change.
	hasOtherOpeners := to.Confidential && !slices.Equal(to.Open.By, d.m.Open.By)
	switch {
	case to.Confidential != d.m.Confidential || hasOtherOpeners:
		return "other_readers", textOtherReaders

	// A suspension and a pending correction were begun under the old version's rules, and would have to be finished
	// under the new ones. They are obstacles only until they are over.
	case d.c.Suspended():
		return "suspended", textIsSuspended
	case d.c.Pending != nil:
		return "pending", textAwaitsHead

	// The requested documents have arrived, and endWait has set the timers as in the state to which the old version's
	// move leads. The case is halfway through that move, and must finish it first. The code is the one that
	// checkNothingFollows gives for a wait that would end at once.
	case d.c.Supplied:
		return "moves_at_once", textWaitIsOver
	}

	// Each of these returns why the case cannot migrate, or the zero text. The first obstacle is reported.
	checks := []struct {
		code string
		find func(*procedure.Machine) i18n.Text
	}{
		{"open_child", d.requestObstacle},
		{"objection", d.objectionObstacle},
		{"current_step", d.stepObstacle},
		{"earlier_step", d.pastObstacle},
		{"later_step", d.futureObstacle},
		{"timer", d.timerObstacle},
		{"data", d.dataObstacle},
		{"transition", d.transitionObstacle},
	}
	for _, check := range checks {
		if why := check.find(to); !why.IsZero() {
			return check.code, why
		}
	}
	return "", i18n.Text{}
}

// refuseMigration refuses to migrate the case because of an obstacle.
func (d *env) refuseMigration(obstacle string, why i18n.Text) error {
	return withArg(d.refuse(casefile.CodeNotMigrated, why), "obstacle", obstacle)
}

// stepObstacle requires the case's state to be the same step in both versions. That step cannot be waived,
// so a case in a removed step must complete it.
func (d *env) stepObstacle(to *procedure.Machine) i18n.Text {
	was := d.m.State(d.c.State)
	is := to.State(d.c.State)
	if is == nil || is.Final() {
		return i18n.T("the new version has no step «%s»; if the step was renamed, map it to its new name; otherwise the case must complete the step first", was.Title)
	}

	if is.Owner != was.Owner {
		return i18n.T("in the new version, «%s» belongs to the role «%s» instead of «%s»", was.Title, is.Owner, was.Owner)
	}
	isSameStep := is.WaitsFor == was.WaitsFor && is.Task == was.Task && is.At == was.At
	if !isSameStep || opensMore(is, was) {
		return i18n.T("in the new version, the step «%s» has a different assignee or waits for something else", was.Title)
	}
	return i18n.Text{}
}

// opensMore reports whether a state opens a child case that its earlier form did not.
func opensMore(is, was *procedure.State) bool {
	return slices.ContainsFunc(is.Opens, func(c procedure.Child) bool {
		return !slices.ContainsFunc(was.Opens, func(o procedure.Child) bool { return o.Name == c.Name })
	})
}

// pastObstacle requires that the new version can reach the case's state through steps that the case has been in, with
// the same owners and no new children, and by moves that it has made or that may have been renamed. So the case skips
// no step that the new version requires before it.
func (d *env) pastObstacle(to *procedure.Machine) i18n.Text {
	wasMade := func(state *procedure.State, trans *procedure.Transition) bool {
		was := d.m.State(state.Name)
		wasEntered := casefile.CountOf(d.c.StateCounts, state.Name) > 0
		// Having been in a step counts only if the new version asks for no other owner's work and no further request
		// there. was can be nil even for a step that was entered, if an earlier migration has removed it.
		if !wasEntered || was == nil || was.Owner != state.Owner || opensMore(state, was) {
			return false
		}
		if casefile.CountOf(d.c.EventCounts, trans.Event) > 0 {
			return true
		}

		// A move that the old step lacks is taken for a renamed one, unless it bars its maker from another move. The
		// case knows that maker only under the old name.
		hasNewName := was.Transition(trans.Event) == nil
		return hasNewName && !to.Separates(trans.Event)
	}

	if to.LeadsTo(d.c.State, wasMade) {
		return i18n.Text{}
	}
	return i18n.T("before «%s», the new version requires a step that the case has not been through", d.m.State(d.c.State).Title)
}

// futureObstacle requires that the migration waives every step that the case would lose.
func (d *env) futureObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.lostSteps(to) {
		if was.Name == d.c.State || d.stateMap().Waived(was.Name) == "" {
			return i18n.T("the case must still go through the step «%s», which the new version removes, bypasses or assigns to somebody else", was.Title)
		}
	}
	return i18n.Text{}
}

// lostSteps returns the steps ahead of the case that the new version lacks or gives to another owner, and those
// that it lets the case bypass although the old version did not.
func (d *env) lostSteps(to *procedure.Machine) (lost []*procedure.State) {
	for _, was := range d.statesAhead() {
		if was.Final() {
			continue
		}

		is := to.State(was.Name)
		isKept := is != nil && is.Owner == was.Owner
		isBypassed := isKept && canAvoid(to, d.c.State, is) && !canAvoid(d.m, d.c.State, was)
		if !isKept || isBypassed {
			lost = append(lost, was)
		}
	}
	return lost
}

// statesAhead returns the states that the case can still reach under its present version, by any move.
func (d *env) statesAhead() []*procedure.State {
	anyTransition := func(*procedure.State, *procedure.Transition) bool { return true }
	return d.m.Ahead(d.c.State, anyTransition)
}

// canAvoid reports whether a case can get from a state to the outcome done without the owner of a step
// making a move there.
func canAvoid(m *procedure.Machine, from string, step *procedure.State) bool {
	isSomebodyElse := func(by string) bool { return by != procedure.ByAssignee && by != step.Owner }
	needsNoOwner := func(s *procedure.State, trans *procedure.Transition) bool {
		return s != step || len(trans.By) == 0 || slices.ContainsFunc(trans.By, isSomebodyElse)
	}
	isDone := func(s *procedure.State) bool { return s.Outcome == procedure.Done }
	return slices.ContainsFunc(m.Ahead(from, needsNoOwner), isDone)
}

// transitionObstacle requires the moves that are ahead of the case to keep their conditions, and to bar
// whom they barred. A move may gain a condition, and may bar more people.
func (d *env) transitionObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.statesAhead() {
		for _, trans := range slices.Concat(transitionsOf(to, was.Name), d.relocatedTransitions(to, was)) {
			former := d.formerTransitions(to, was, trans)
			if len(former) == 0 {
				continue // an entirely new move has nothing to keep
			}

			isKept := func(old *procedure.Transition) bool {
				return d.keepsConditions(old, trans) && d.keepsBars(to, old, trans)
			}
			if !slices.ContainsFunc(former, isKept) {
				return i18n.T("the case can still reach the action «%s», and the new version changes its condition or no longer requires a different person to take it", former[0].Title)
			}
		}
	}
	return i18n.Text{}
}

// keepsBars reports whether a move of the new version bars everybody whom the not_by of its earlier form barred.
func (d *env) keepsBars(to *procedure.Machine, old, trans *procedure.Transition) bool {
	for _, event := range old.NotBy {
		if !d.stillBars(to, trans, event) {
			return false
		}
	}
	return true
}

// relocatedTransitions returns the moves that the new version takes from a waived step and has in another step. Only
// moves that had a not_by are returned, because waiving a step does not waive the separation of duties.
func (d *env) relocatedTransitions(to *procedure.Machine, was *procedure.State) (transitions []*procedure.Transition) {
	if d.stateMap().Waived(was.Name) == "" {
		return nil
	}

	for _, state := range to.States {
		oldState := d.m.State(state.Name)
		for _, trans := range state.Transitions {
			if oldState != nil && oldState.Transition(trans.Event) != nil {
				continue // it was in that step already
			}

			old := was.Transition(trans.Event)
			// In a step that is new, the move may have a new name too, and is then recognised by its destination.
			if old == nil && oldState == nil {
				old = transitionLeadingTo(was, trans.Branches[0].To)
			}
			if old != nil && len(old.NotBy) > 0 {
				transitions = append(transitions, trans)
			}
		}
	}
	return transitions
}

// transitionLeadingTo returns the first move of a state whose first branch has the given destination, or nil.
func transitionLeadingTo(state *procedure.State, destination string) *procedure.Transition {
	for _, trans := range state.Transitions {
		if trans.Branches[0].To == destination {
			return trans
		}
	}
	return nil
}

// transitionsOf returns the moves of a state, or nil if the version lacks it.
func transitionsOf(m *procedure.Machine, state string) []*procedure.Transition {
	if s := m.State(state); s != nil {
		return s.Transitions
	}
	return nil
}

// formerTransitions returns the moves of a state that a move of the new version stands for: the one with its
// name, or else those that lead to the same state, or else the first that led to a waived step and is gone.
func (d *env) formerTransitions(
	to *procedure.Machine, was *procedure.State, trans *procedure.Transition,
) []*procedure.Transition {
	if old := was.Transition(trans.Event); old != nil {
		return []*procedure.Transition{old}
	}

	sharesDestination := func(old procedure.Branch) bool {
		// A move that stays in its state has no destination by which to recognise it under a new name.
		return old.To != "" && slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.To == old.To })
	}
	var former []*procedure.Transition
	for _, old := range was.Transitions {
		if slices.ContainsFunc(old.Branches, sharesDestination) {
			former = append(former, old)
		}
	}
	if len(former) > 0 {
		return former
	}

	is := to.State(was.Name)
	// A move that led to a waived step has to lead elsewhere, so neither its name nor its destination need match. This
	// applies only within a step that both versions have. If the step is removed, mv comes from relocatedTransitions.
	for _, old := range was.Transitions {
		isGone := is != nil && is.Transition(old.Event) == nil
		if isGone && slices.ContainsFunc(old.Branches, d.leadsToWaived) {
			return []*procedure.Transition{old}
		}
	}
	return nil
}

func (d *env) leadsToWaived(b procedure.Branch) bool { return d.stateMap().Waived(b.To) != "" }

// keepsConditions reports whether a move has the condition of its earlier form, and chooses its branches
// alike. A branch may lead to a step that is new, or past one that is waived.
func (d *env) keepsConditions(old, trans *procedure.Transition) bool {
	// A move that had no condition may gain one.
	if old.When != nil && !isSameGuard(old.When, trans.When) {
		return false
	}

	return slices.EqualFunc(old.Branches, trans.Branches, func(was, is procedure.Branch) bool {
		if !isSameGuard(was.When, is.When) {
			return false
		}
		if len(old.Branches) == 1 || was.To == is.To {
			return true
		}
		leadsToNewStep := is.To != "" && d.m.State(is.To) == nil
		return leadsToNewStep || d.leadsToWaived(was)
	})
}

// isSameGuard reports whether two guards are written alike, or are both absent.
func isSameGuard(a, b *procedure.Guard) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Source == b.Source
}

// stillBars reports whether a move of the new version bars whoever makes an event of the old one. An
// event that is still to come may have a new name.
func (d *env) stillBars(to *procedure.Machine, trans *procedure.Transition, event string) bool {
	if slices.Contains(trans.NotBy, event) {
		return true
	}

	// Every move that stands for the event must then be in not_by.
	for _, state := range d.m.States {
		for _, successor := range transitionsOf(to, state.Name) {
			standsForEvent := slices.Contains(d.formerTransitions(to, state, successor), state.Transition(event))
			if standsForEvent && !slices.Contains(trans.NotBy, successor.Event) {
				return false
			}
		}
	}

	// Whoever has already made the event is recorded under its old name, and would no longer be barred.
	wasMade := event == d.m.Open.Event || casefile.CountOf(d.c.EventCounts, event) != 0
	return !wasMade
}

// timerObstacle requires every timer to run as before and, if it had a limit, to have one still. Otherwise a migration
// could hide or create lateness.
func (d *env) timerObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.m.Timers {
		is := to.Timer(was.Name)
		losesLimit := is != nil && len(is.Within.Limits) == 0 && len(was.Within.Limits) > 0
		if is == nil || losesLimit || !d.runsAlike(was, is, to) {
			return i18n.T("in the new version, the time limit «%s» is removed, or starts, pauses or stops at different steps", was.Title)
		}
		if is.IsPeriod != was.IsPeriod { // it would hide a lateness, or create one
			return i18n.T("«%s» is a deadline in one version, but in the other it is a period whose expiry does not make the case late", was.Title)
		}
	}

	// A migration starts no timer. A new period whose start the case has passed would not expire, and a move may wait
	// for that. A new deadline is accepted, and does not bind the case unless it starts later.
	for _, timer := range to.Timers {
		if timer.IsPeriod && d.m.Timer(timer.Name) == nil && d.hasPassedStartOf(timer) {
			return i18n.T("the new version adds the period «%s», but the case has already passed the point where that period starts", timer.Title)
		}
	}
	return i18n.Text{}
}

// runsAlike reports whether a timer pauses and stops alike in the steps that both versions have, and whether the
// versions agree on its having started for this case. If it has stopped, and the case is not in a step that stops it,
// it must also start in the same steps.
func (d *env) runsAlike(was, is *procedure.Timer, to *procedure.Machine) bool {
	// A step that is added or removed has no counterpart to compare with.
	isInOneVersion := func(state string) bool { return d.m.State(state) == nil || to.State(state) == nil }
	shared := func(states []string) []string { return slices.DeleteFunc(slices.Clone(states), isInOneVersion) }
	areSame := func(a, b []string) bool { return slices.Equal(shared(a), shared(b)) }
	if !areSame(was.PausedIn, is.PausedIn) || !areSame(was.Stops, is.Stops) {
		return false
	}

	if d.hasPassedStartOf(was) != d.hasPassedStartOf(is) {
		return false
	}

	// If the case has moved on since the timer stopped, another list of starts might have begun the next run. That is
	// impossible while it is in a step that stops the declared timer, because stopping takes precedence over starting.
	timer := d.c.DeclaredTimer(was.Name)
	isBetweenRuns := timer != nil && !timer.Active && !slices.Contains(was.Stops, d.c.State)
	startsAlike := areSame(was.Starts, is.Starts) && slices.Equal(was.StartTransitions, is.StartTransitions)
	return !isBetweenRuns || startsAlike
}

// hasPassedStartOf reports whether the case has been where a timer starts, or has made a move that starts it.
func (d *env) hasPassedStartOf(timer *procedure.Timer) bool {
	wasEntered := func(state string) bool { return casefile.CountOf(d.c.StateCounts, state) > 0 }
	wasMade := func(event string) bool { return casefile.CountOf(d.c.EventCounts, event) > 0 }
	return timer.StartsAtOpening() ||
		slices.ContainsFunc(timer.Starts, wasEntered) ||
		slices.ContainsFunc(timer.StartTransitions, wasMade)
}

// dataObstacle requires the new version to know what the case has, and the case to have what the new
// version relies on.
func (d *env) dataObstacle(to *procedure.Machine) i18n.Text {
	differs := func(name string) i18n.Text {
		return i18n.T("in the new version, the field or document «%s» is removed or has a different type", d.titleOf(name))
	}

	for i := range d.c.Data {
		name := d.c.Data[i].Name
		if !acceptsOldValues(d.m.Field(name), to.Field(name)) {
			return differs(name)
		}
	}
	// The loop is over the declared documents, because the case may also have extra ones, which no version declares.
	for i := range d.m.Documents {
		name := d.m.Documents[i].Name
		isInUse := journal.FindDocument(d.c.Documents, name) != nil || slices.Contains(d.c.Lacks, name)
		if isInUse && to.Document(name) == nil {
			return differs(name)
		}
	}

	// The new version's rules count on these, because all its paths to the state provide them. The case came by the old
	// version's path, which may not have asked for them.
	for _, name := range to.Assumes(d.c.State) {
		if journal.FindFieldValue(d.c.Data, name) == nil && journal.FindDocument(d.c.Documents, name) == nil {
			newVersion := env{m: to}
			return i18n.T("the new version needs the field or document «%s», which the case does not have", newVersion.titleOf(name))
		}
	}
	return i18n.Text{}
}

// acceptsOldValues reports whether both versions have a field, and the new form of it can hold every value that the
// old form could.
func acceptsOldValues(was, is *procedure.Field) bool {
	if was == nil || is == nil {
		return false
	}

	isRemoved := func(value string) bool { return !slices.Contains(is.Values, value) }
	return is.Type == was.Type && is.Personal == was.Personal && !slices.ContainsFunc(was.Values, isRemoved)
}

// timerTitle returns the title of a declared timer, or of the limit of the visit.
func (d *env) timerTitle(name string) i18n.Text {
	if name == sla.StepTimer {
		return labelVisit
	}
	return d.titleOf(name)
}

var (
	textNotOpen         = i18n.T("the case is not open")
	textOtherVersion    = i18n.T("the case uses a different version of the procedure")
	textNoAdministrator = i18n.T("only an administrator of the district may migrate a case")
	textOtherReaders    = i18n.T("the new version would change who may read the case")
	textIsSuspended     = i18n.T("the case is suspended")
	textAwaitsHead      = i18n.T("a correction to the case is waiting for confirmation")
	textWaitIsOver      = i18n.T("the requested documents have arrived, so the case must first go on to its next step")
)

func textNotInForce(version int) i18n.Text {
	return i18n.T("version %d is not in force in the district", version)
}

func textOtherKindOfLimit(title i18n.Text) i18n.Text {
	return i18n.T("in the new version, the time limit «%s» is of a different kind, so its due date cannot be recalculated", title)
}

func textNewDuePassed(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, the time limit «%s» would already have expired", title)
}

func textMovesAtOnce(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, the action «%s» would happen automatically as soon as the case migrates", title)
}
