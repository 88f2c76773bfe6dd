package decider

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// obstacle returns why the case cannot migrate to a new procedure version, as a machine-readable code and a message.
// The code is "" if there is no obstacle. The due dates under the new version are checked separately, by
// checkNothingFollows.
func (d *env) obstacle(to *procedure.Machine) (code string, why i18n.Text) {
	// The roles that may open a confidential case also determine who may bar officers from reading it (see mayExclude),
	// so those roles must not change.
	hasOtherOpeners := to.Confidential && !slices.Equal(to.Open.By, d.m.Open.By)
	switch {
	case to.Confidential != d.m.Confidential || hasOtherOpeners:
		return "other_readers", textOtherReaders
	case d.becomesInternal(to):
		return "internal", textBecomesInternal

	// A suspension or a pending correction began under the old version's rules, so it must finish before the case
	// migrates.
	case d.c.Suspended():
		return "suspended", textIsSuspended
	case d.c.Pending != nil:
		return "pending", textAwaitsHead

	// The case was waiting for documents, and they have arrived. Its timers are already set for the old version's next
	// state (see endWait), so it must enter that state before it migrates.
	case d.c.Supplied:
		return "moves_at_once", textWaitIsOver
	}

	// Each check returns why the case cannot migrate, or the zero Text. The first obstacle is reported.
	checks := []struct {
		code string
		find func(*procedure.Machine) i18n.Text
	}{
		{"current_step", d.stepObstacle}, // first, because a step that is renamed also seems to have lost its requests
		{"open_child", d.requestObstacle},
		{"objection", d.objectionObstacle},
		{"earlier_step", d.pastObstacle},
		{"later_step", d.futureObstacle},
		{"timer", d.timerObstacle},
		{"data", d.dataObstacle},
		{"transition", d.transitionObstacle},
		{"condition", d.conditionObstacle}, // last, so that a waiver is suggested only if it is enough
	}
	for _, check := range checks {
		if why := check.find(to); !why.IsZero() {
			return check.code, why
		}
	}
	return "", i18n.Text{}
}

// becomesInternal reports whether a migration would turn an application into an internal task. Statistics count such
// tasks apart, so a late application would drop out of the on-time rate.
func (d *env) becomesInternal(to *procedure.Machine) bool {
	if !d.rules().KeepsApplicationsExternal() || d.m.IsInternal() {
		return false
	}
	// The receipt may have been issued under a version from which the case has migrated.
	return to.IsInternal() && (d.m.HasApplicant() || d.c.Fold.HasReceipt)
}

// refuseMigration returns an error saying that the case cannot move to another version of its procedure. obstacle is a
// machine-readable code for the cause, and message explains it. steps become the refusal's Names.
func (d *env) refuseMigration(obstacle string, message i18n.Text, steps ...string) error {
	return withArg(d.refuse(casefile.CodeNotMigrated, message, steps...), "obstacle", obstacle)
}

// stepObstacle returns why the case's current step prevents migration to a new procedure version, or the zero Text. The
// step must exist in the new version with the same owner and the same kind of work or wait, and must not request
// additional child cases. If the new version removes the step, the case must complete it first.
func (d *env) stepObstacle(to *procedure.Machine) i18n.Text {
	was := d.m.State(d.c.State)
	is := to.State(d.c.State)
	if is == nil || is.Final() {
		return i18n.T("the new version has no step “%s”; if the step was renamed, map it to its new name; otherwise the case must complete the step first", was.Title)
	}

	return changeOfStep(to, is, was)
}

// changeOfStep returns why the step is, of the version to, is not the step that a case entered as was. It returns the
// zero Text if the step has the same owner, wait and requests.
func changeOfStep(to *procedure.Machine, is, was *procedure.State) i18n.Text {
	switch {
	case is.Owner != was.Owner:
		return i18n.T("in the new version, “%s” belongs to the role “%s” instead of “%s”", was.Title, is.Owner, was.Owner)
	case is.At != was.At:
		return i18n.T("in the new version, the step “%s” is done at another office", was.Title)
	case is.WaitsFor != was.WaitsFor || is.Task != was.Task:
		return i18n.T("in the new version, the step “%s” waits for something else", was.Title)
	}
	return addedRequest(to, is, was)
}

// addedRequest names a request that the step is, of the version to, sends and that its old declaration was did not. It
// returns the zero Text if there is none. A case that entered the old step lacks that request, so a migration must not
// count the new step as visited.
func addedRequest(to *procedure.Machine, is, was *procedure.State) i18n.Text {
	for _, request := range is.Opens {
		if old := was.Child(request.Key()); old == nil || old.ForEach != request.ForEach {
			return i18n.T("the new version adds the request “%s” (%s) to the step “%s”, which the case entered without it",
				request.Key(), to.RequestTitle(request.Name), was.Title)
		}
	}
	return i18n.Text{}
}

// pastObstacle returns why the case's history prevents migration to a new procedure version, or the zero Text. It
// ensures that the case does not skip a step that the new version requires before the current state.
//
// The new version must have a path to the current state that uses only steps and transitions that the case has been
// through. A transition with a new name is assumed to be an old one that was renamed, unless a separation-of-duties
// rule (not_by) refers to it.
func (d *env) pastObstacle(to *procedure.Machine) i18n.Text {
	wasMade := func(state *procedure.State, trans *procedure.Transition) bool {
		was := d.m.State(state.Name)
		wasEntered := casefile.CountOf(d.c.StateCounts, state.Name) > 0
		// A completed step counts only if the new version gives it the same owner and no additional child cases. The
		// old version may lack even a step that the case has been in, if an earlier migration removed it.
		if !wasEntered || was == nil || was.Owner != state.Owner || !addedRequest(to, state, was).IsZero() {
			return false
		}
		if casefile.CountOf(d.c.EventCounts, trans.Event) > 0 {
			return true
		}

		// Assume that an unknown transition was only renamed, unless a not_by rule refers to it. Such a rule must know
		// who made the transition, but the case has recorded that person under the old name.
		hasNewName := was.Transition(trans.Event) == nil
		return hasNewName && !to.Separates(trans.Event)
	}

	if to.LeadsTo(d.c.State, wasMade) {
		return i18n.Text{}
	}
	for _, is := range to.States {
		was := d.m.State(is.Name)
		if was == nil || casefile.CountOf(d.c.StateCounts, is.Name) == 0 {
			continue
		}
		if is.Owner != was.Owner || !addedRequest(to, is, was).IsZero() {
			return changeOfStep(to, is, was)
		}
	}
	return i18n.T("the case is at the step “%s”, but has not been through an earlier step that the new version requires", d.m.State(d.c.State).Title)
}

// futureObstacle returns why the case's remaining steps prevent migration to a new procedure version, or the zero Text.
// If the new version removes, bypasses or reassigns a step that is still ahead, the administrator must explicitly waive
// that step in the migration's state map. The current step cannot be waived.
func (d *env) futureObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.lostSteps(to) {
		if was.Name == d.c.State || d.stateMap().Waived(was.Name) == "" {
			return i18n.T("the case must still go through the step “%s”, which the new version removes, bypasses or assigns to somebody else", was.Title)
		}
	}
	return i18n.Text{}
}

// lostSteps returns the remaining steps that the case would lose by migrating to a new procedure version. A step is
// lost if the new version removes it, gives it to another role, or lets the case finish without it although the old
// version did not.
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

// statesAhead returns the current state, and the states that the case can reach from it in the procedure version d.m
// without being sent back. Guards are ignored.
func (d *env) statesAhead() []*procedure.State {
	anyTransition := func(*procedure.State, *procedure.Transition) bool { return true }
	return d.m.Ahead(d.c.State, anyTransition)
}

// canAvoid reports whether procedure m lets a case finish successfully without the given step being done by the role
// that owns it. A migration uses canAvoid to detect a new version that makes a mandatory step optional. The search
// starts at the named state, and ignores guards.
func canAvoid(m *procedure.Machine, from string, step *procedure.State) bool {
	isSomebodyElse := func(by string) bool { return by != procedure.ByAssignee && by != step.Owner }
	needsNoOwner := func(s *procedure.State, trans *procedure.Transition) bool {
		return s != step || len(trans.By) == 0 || slices.ContainsFunc(trans.By, isSomebodyElse)
	}
	isDone := func(s *procedure.State) bool { return s.Outcome == procedure.Done }
	return slices.ContainsFunc(m.Ahead(from, needsNoOwner), isDone)
}

// transitionObstacle returns why the case's remaining transitions prevent migration to a new procedure version, or the
// zero Text. Each transition that the new version keeps must keep its separation of duties (not_by), although it may
// bar more people. This check cannot be waived.
func (d *env) transitionObstacle(to *procedure.Machine) i18n.Text {
	keeps := func(old, trans *procedure.Transition) bool { return d.keepsSeparationOfDuties(to, old, trans) }
	for _, was := range d.statesAhead() {
		if old := d.changedTransition(to, was, keeps); old != nil {
			return i18n.T("the case can still reach the action “%s”, and the new version no longer requires a different person to take it", old.Title)
		}
	}
	return i18n.Text{}
}

// conditionObstacle returns why a changed condition prevents migration to a new procedure version, or the zero Text.
func (d *env) conditionObstacle(to *procedure.Machine) i18n.Text {
	for _, step := range d.changedConditions(to) {
		if d.waivesConditionsOf(step) {
			continue
		}
		state := d.m.State(d.stateMap().Rename(step))
		if field := d.changedFormula(to, state.Name); field != nil {
			return i18n.T("the new version changes the formula of “%s”, and so a condition in the step “%s”, which the case has yet to complete",
				field.Title, state.Title)
		}
		return i18n.T("the new version changes a condition in the step “%s”, which the case has yet to complete", state.Title)
	}
	return i18n.Text{}
}

// changedConditions returns the steps, from the current one on, in which the new procedure version changes the
// condition of a transition; see keepsConditions. The steps are named as in the old version.
func (d *env) changedConditions(to *procedure.Machine) (steps []string) {
	// A renamed transition may have several counterparts. The same counterpart must pass both checks.
	keeps := func(old, trans *procedure.Transition) bool {
		return d.keepsConditions(old, trans) && d.keepsSeparationOfDuties(to, old, trans)
	}
	states := d.stateMap()
	for _, was := range d.statesAhead() {
		if d.changedTransition(to, was, keeps) != nil {
			steps = append(steps, cmp.Or(states.Waived(was.Name), states.Former(was.Name)))
		}
	}
	return steps
}

// changedTransition returns a transition of the old version's state was whose rules the new version changes, or nil.
// keeps reports whether trans, a transition of the new version, keeps the rules of its counterpart old.
func (d *env) changedTransition(
	to *procedure.Machine, was *procedure.State, keeps func(old, trans *procedure.Transition) bool,
) *procedure.Transition {
	for _, trans := range slices.Concat(transitionsOf(to, was.Name), d.relocatedTransitions(to, was)) {
		former := d.formerTransitions(to, was, trans) // none for a new transition, which has no old rules to keep
		isKept := func(old *procedure.Transition) bool { return keeps(old, trans) }
		if len(former) > 0 && !slices.ContainsFunc(former, isKept) {
			return former[0]
		}
	}
	return nil
}

// keepsSeparationOfDuties reports whether a transition keeps its separation of duties in a new procedure version. For
// example, whoever drafted a decision may be barred from signing it. old and trans are the transition's old and new
// declarations. The new declaration must bar everybody whom the old declaration barred.
func (d *env) keepsSeparationOfDuties(to *procedure.Machine, old, trans *procedure.Transition) bool {
	for _, event := range old.NotBy {
		if !d.stillBars(to, trans, event) {
			return false
		}
	}
	return true
}

// relocatedTransitions helps a migration to preserve separation-of-duties rules (not_by), such as "whoever drafted may
// not sign". An administrator may let a migrating case waive a step. If the new procedure version moves that step's
// transitions elsewhere, their rules must still hold.
//
// Given the new version and a step of the old one, it returns the new declarations of the moved transitions that had
// such a rule. It returns nil if the step is not waived.
func (d *env) relocatedTransitions(to *procedure.Machine, was *procedure.State) (transitions []*procedure.Transition) {
	if d.stateMap().Waived(was.Name) == "" {
		return nil
	}

	for _, state := range to.States {
		oldState := d.m.State(state.Name)
		for _, trans := range state.Transitions {
			if oldState != nil && oldState.Transition(trans.Event) != nil {
				continue // the old version had it in this step too
			}

			old := was.Transition(trans.Event)
			// In a new step, the transition may also have been renamed, so match it by its destination.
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

// transitionLeadingTo returns the first transition from the given state to the given destination, or nil. Only the
// first branch of each transition is considered. A migration uses this function to recognise a renamed transition by
// where it leads.
func transitionLeadingTo(state *procedure.State, destination string) *procedure.Transition {
	for _, trans := range state.Transitions {
		if trans.Branches[0].To == destination {
			return trans
		}
	}
	return nil
}

// transitionsOf returns the transitions of the named state in m, or nil if m has no such state.
func transitionsOf(m *procedure.Machine, state string) []*procedure.Transition {
	if s := m.State(state); s != nil {
		return s.Transitions
	}
	return nil
}

// formerTransitions takes a transition of a new procedure version, and returns its counterparts in the old version, or
// nil if there are none. A migration needs this to compare the rules of transitions that may have been renamed. It
// searches the given state of the old version, and uses the first of these that it finds:
//
//   - The transition with the same event as trans.
//   - All transitions that share a destination with trans.
//   - A removed transition, if the migration lets the case skip its destination. trans may be its replacement.
func (d *env) formerTransitions(
	to *procedure.Machine, was *procedure.State, trans *procedure.Transition,
) []*procedure.Transition {
	if old := was.Transition(trans.Event); old != nil {
		return []*procedure.Transition{old}
	}

	sharesDestination := func(old procedure.Branch) bool {
		// A transition that stays in its state has no destination to match.
		return old.To != "" && slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool {
			return b.To == old.To
		})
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
	// If the migration waives a step, a transition that led there may have both a new name and a new destination. Look
	// for one only if the state being searched still exists in the new version.
	for _, old := range was.Transitions {
		isGone := is != nil && is.Transition(old.Event) == nil
		if isGone && slices.ContainsFunc(old.Branches, d.leadsToWaived) {
			return []*procedure.Transition{old}
		}
	}
	return nil
}

func (d *env) leadsToWaived(b procedure.Branch) bool { return d.stateMap().Waived(b.To) != "" }

// keepsConditions reports whether a transition keeps its guards in a new procedure version. old and trans are the
// transition's old and new declarations. A transition that had no guard of its own may gain one.
//
// If there are several branches, each must also keep its destination, because otherwise the same guard would decide
// something else. There are two exceptions: a branch may now lead to a newly added step, or the migration may let the
// case skip the old destination.
func (d *env) keepsConditions(old, trans *procedure.Transition) bool {
	isSame := (*procedure.Guard).Equal
	if d.rules().MigratesFormulas() {
		isSame = (*procedure.Guard).EqualButForFee
	}

	// A transition that had no guard may gain one.
	if old.When != nil && !isSame(old.When, trans.When) {
		return false
	}

	return slices.EqualFunc(old.Branches, trans.Branches, func(was, is procedure.Branch) bool {
		if !isSame(was.When, is.When) {
			return false
		}
		if len(old.Branches) == 1 || was.To == is.To {
			return true
		}
		leadsToNewStep := is.To != "" && d.m.State(is.To) == nil
		return leadsToNewStep || d.leadsToWaived(was)
	})
}

// stillBars reports whether a separation-of-duties rule (not_by) survives the case's migration to a new procedure
// version. Such a rule says, for example, that whoever drafted a decision may not sign it. In that example, the event
// parameter is the old version's name for drafting, and the trans parameter is the new version's transition for
// signing.
//
// If the new version renames drafting, the rule survives only if nobody has drafted yet, because the case records the
// drafter under the old name.
func (d *env) stillBars(to *procedure.Machine, trans *procedure.Transition, event string) bool {
	if slices.Contains(trans.NotBy, event) {
		return true
	}

	// The event may have been renamed, so NotBy must list every new transition that corresponds to it.
	for _, state := range d.m.States {
		for _, successor := range transitionsOf(to, state.Name) {
			standsForEvent := slices.Contains(d.formerTransitions(to, state, successor), state.Transition(event))
			if standsForEvent && !slices.Contains(trans.NotBy, successor.Event) {
				return false
			}
		}
	}

	// If the event has already happened, its actor is recorded under the old event name, and would no longer be barred.
	wasMade := event == d.m.Open.Event || casefile.CountOf(d.c.EventCounts, event) != 0
	return !wasMade
}

// timerObstacle returns why the timers prevent migration to a new procedure version, or the zero Text. Every timer must
// still exist, must run in the same steps as before, and must not lose its time limit. Otherwise a migration could hide
// or create lateness.
func (d *env) timerObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.m.Timers {
		is := to.Timer(was.Name)
		losesLimit := is != nil && len(is.Within.Limits) == 0 && len(was.Within.Limits) > 0
		if is == nil || losesLimit || !d.runsAlike(was, is, to) {
			return i18n.T("in the new version, the time limit “%s” is removed, or starts, pauses or stops at different steps", was.Title)
		}
		if is.IsPeriod != was.IsPeriod { // this would hide or create lateness
			return i18n.T("missing the time limit “%s” makes a case late in only one of the two versions, so migrating could hide or create lateness", was.Title)
		}
	}

	// A timer that the new version adds never runs if the case is already past the point where it starts. That is
	// acceptable for a deadline. It is not acceptable for a waiting period (IsPeriod), because a transition may have to
	// wait for the period to end.
	for _, timer := range to.Timers {
		if timer.IsPeriod && d.m.Timer(timer.Name) == nil && d.hasPassedStartOf(timer) {
			return i18n.T("the new version adds the time limit “%s”, but the case has already passed the point where that limit starts", timer.Title)
		}
	}
	return i18n.Text{}
}

// runsAlike reports whether a timer would behave the same for this case after migrating to a new procedure version.
// oldTimer and newTimer are its declarations in the two versions.
//
// The timer must pause and stop in the same steps, and both versions must agree on whether it has started. If the timer
// has stopped and the case has since moved on, the start rules must match too, because different rules might have
// restarted it.
func (d *env) runsAlike(oldTimer, newTimer *procedure.Timer, to *procedure.Machine) bool {
	// Compare only the steps that both versions have.
	isInOneVersion := func(state string) bool { return d.m.State(state) == nil || to.State(state) == nil }
	shared := func(states []string) []string { return slices.DeleteFunc(slices.Clone(states), isInOneVersion) }
	areSame := func(a, b []string) bool { return slices.Equal(shared(a), shared(b)) }
	if !areSame(oldTimer.PausedIn, newTimer.PausedIn) || !areSame(oldTimer.Stops, newTimer.Stops) {
		return false
	}

	if d.hasPassedStartOf(oldTimer) != d.hasPassedStartOf(newTimer) {
		return false
	}

	// If the case has moved on since the timer stopped, different start rules might have restarted the timer. That is
	// impossible while the case is in a step that stops the timer, because stopping takes precedence over starting.
	timer := d.c.DeclaredTimer(oldTimer.Name)
	isBetweenRuns := timer != nil && !timer.Active && !slices.Contains(oldTimer.Stops, d.c.State)
	startsAlike := areSame(oldTimer.Starts, newTimer.Starts) &&
		slices.Equal(oldTimer.StartTransitions, newTimer.StartTransitions)
	return !isBetweenRuns || startsAlike
}

// hasPassedStartOf reports whether the case's history contains something that starts the given timer, whether or not
// the timer actually ran. A timer can start at the opening, on entry to a state, or with a transition.
func (d *env) hasPassedStartOf(timer *procedure.Timer) bool {
	wasEntered := func(state string) bool { return casefile.CountOf(d.c.StateCounts, state) > 0 }
	wasMade := func(event string) bool { return casefile.CountOf(d.c.EventCounts, event) > 0 }
	return timer.StartsAtOpening() ||
		slices.ContainsFunc(timer.Starts, wasEntered) ||
		slices.ContainsFunc(timer.StartTransitions, wasMade)
}

// dataObstacle returns why the case's data prevents migration to a new procedure version, or the zero Text. There are
// two requirements:
//
//   - The new version must declare, with compatible types, the values and documents that the case has or is waiting
//     for.
//   - The new version may rely on inputs from earlier steps, for example in a condition. The case must already have
//     those inputs.
func (d *env) dataObstacle(to *procedure.Machine) i18n.Text {
	differs := func(name string) i18n.Text {
		return i18n.T("in the new version, the field or document “%s” is removed or has a different type", d.titleOf(name))
	}

	for i := range d.c.Data {
		name := d.c.Data[i].Name
		if !acceptsOldValues(d.m.Field(name), to.Field(name)) {
			return differs(name)
		}
	}
	// Loop over the declared documents, because the case may also have documents requested in free text, which no
	// version declares.
	for i := range d.m.Documents {
		name := d.m.Documents[i].Name
		isInUse := journal.FindDocument(d.c.Documents, name) != nil || slices.Contains(d.c.Lacks, name)
		if isInUse && to.Document(name) == nil {
			return differs(name)
		}
	}

	// The new version's rules rely on these inputs, because all its paths to this state provide them. The case came by
	// a path of the old version, which may not have asked for them.
	for _, name := range to.Assumes(d.c.State) {
		if journal.FindFieldValue(d.c.Data, name) == nil && journal.FindDocument(d.c.Documents, name) == nil {
			newVersion := env{m: to}
			return i18n.T("the new version needs the field or document “%s”, which the case does not have", newVersion.titleOf(name))
		}
	}
	if cell := d.lackedColumn(to); cell != nil {
		return i18n.T("the new version needs the field or document “%s”, which the case does not have", cell.Title)
	}
	return i18n.Text{}
}

// acceptsOldValues reports whether a field can keep its stored values in a new procedure version. oldField and newField
// are its declarations in the two versions. The type and the Personal flag must match, and no enum value may have been
// removed. It returns false if either declaration is nil.
func acceptsOldValues(oldField, newField *procedure.Field) bool {
	if oldField == nil || newField == nil {
		return false
	}

	isRemoved := func(value string) bool { return !slices.Contains(newField.Values, value) }
	return newField.Type == oldField.Type && newField.Personal == oldField.Personal &&
		!slices.ContainsFunc(oldField.Values, isRemoved)
}

// timerTitle returns the display name of the named timer, which is a declared timer or sla.StepTimer.
func (d *env) timerTitle(name string) i18n.Text {
	if name == sla.StepTimer {
		return labelVisit
	}
	return d.titleOf(name)
}

var (
	textNotOpen         = i18n.T("the case is not open")
	textOtherVersion    = i18n.T("the case does not use the procedure version that this migration starts from")
	textNoAdministrator = i18n.T("only an administrator of the district may migrate a case")
	textOtherReaders    = i18n.T("the new version would change who may read the case")
	textBecomesInternal = i18n.T("the case is an application, and the new version would turn it into an internal task")
	textIsSuspended     = i18n.T("the case is suspended")
	textAwaitsHead      = i18n.T("a correction to the case is waiting for confirmation")
	textWaitIsOver      = i18n.T("the requested documents have arrived, so the case must first go on to its next step")
)

func textNotInForce(version int) i18n.Text {
	return i18n.T("version %d is not in force in the district", version)
}

func textOtherKindOfLimit(title i18n.Text) i18n.Text {
	return i18n.T("the new version expresses the time limit “%s” differently (for example, in another unit of time, or from another date), so its due date cannot be recalculated", title)
}

func textNewDuePassed(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, the time limit “%s” would already have expired", title)
}

func textMovesAtOnce(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, the action “%s” would happen automatically as soon as the case migrates", title)
}
