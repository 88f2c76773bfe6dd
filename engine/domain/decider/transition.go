package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file decides a transition in stages. chooseRoute evaluates the guards and looks up the destination in the state
// machine. resolveTransition adds the next assignee. takeTransition, in transition_effects.go, then writes the result
// into an entry. Automatic transitions, forwards and forms use the same stages.
//
// The entry under construction is called the draft. Once d.draft has created it, it must be either applied to the
// working copy of the case with d.emit, or discarded with d.drop.

// route is the result of evaluating a transition's guards: the branch that was chosen, and its destination state. For a
// change that the procedure does not declare, such as forwarding the case to another unit, only the destination is set.
type route struct {
	transition   *procedure.Transition
	branch       *procedure.Branch
	branchNumber int              // counted from 1, or 0 if the transition has only one branch
	to           *procedure.State // nil if the case stays in its state
}

// needs reports whether the transition or its chosen branch asks for the named input, such as a field or a document.
func (r route) needs(name string) bool {
	return procedure.HasNeed(r.transition.Needs, name) || procedure.HasNeed(r.branch.Needs, name)
}

// issues reports whether the transition or its chosen branch issues a document of kind s, such as a receipt.
func (r route) issues(s procedure.IssuedDocument) bool {
	return slices.Contains(r.transition.Issues, s) || slices.Contains(r.branch.Issues, s)
}

// sendsBack reports whether the procedure marks the chosen branch as sending the case back to an earlier step.
func (r route) sendsBack() bool { return r.branch != nil && r.branch.SendsBack }

// withdraws reports whether the route ends the case with the outcome Withdrawn.
func (r route) withdraws() bool { return r.to != nil && r.to.Outcome == procedure.Withdrawn }

// hasNextStep reports whether the route enters a state that is not final, so that the case needs an assignee there.
func (r route) hasNextStep() bool { return r.to != nil && !r.to.Final() }

// unitChoice holds the units that the sender of a command has chosen for the child cases that a transition opens. A
// choice is needed when several units could handle a child case.
type unitChoice struct {
	children    []ChildUnit // at most one unit is used for each child case
	isAutomatic bool        // no person is making the transition, so use a default unit instead of asking
	// isRepeatedWait is set if the engine takes the case back to wait for a missing opinion. That is no return, and may
	// follow from a correction alone, so it asks no other office about values that it was not sent.
	isRepeatedWait bool
}

// unitOf returns the unit that was chosen for the named child case, or "" if no unit was chosen.
func (c unitChoice) unitOf(child string) string {
	for _, u := range c.children {
		if u.Child == child {
			return u.Unit
		}
	}
	return ""
}

// nobodyChooses is the unitChoice for a transition that the engine makes by itself, as after a timeout.
var nobodyChooses = unitChoice{isAutomatic: true}

// transitionPlan holds everything that is decided about a transition before its effects are written into an entry:
// where it leads, who had the case before, and who gets the case next.
type transitionPlan struct {
	route
	departure
	choice   unitChoice
	assignee journal.Assignee // the next assignee; zero if the case stays in its state or ends
}

// decideTransition handles a command that asks for trans, a transition declared by the procedure. It checks the
// sender's rights and the input, chooses the destination and the next assignee, and adds the resulting entry to the
// decision. It returns a refusal if the transition is not allowed.
func (d *decider) decideTransition(trans *procedure.Transition, now time.Time) error {
	onBehalfOf, err := d.checkTransitionActor(trans, now)
	if err != nil {
		return err
	}
	if err := d.excludeAtOpening(); err != nil {
		return err
	}

	draft := d.draft(now, journal.Moved)
	d.stampCommand(draft, onBehalfOf)
	next, err := d.resolveTransition(draft, trans)
	if err == nil && !d.c.Started() && d.waive == 0 { // a preview of the due date need not wait for the answer
		err = d.checkNamedOfficers(onBehalfOf)
	}
	if err != nil {
		return d.refuseTransition(draft, next, err)
	}
	next.assignee, d.out.Candidates = d.withAutomaticOfficer(next)

	if !d.c.Started() {
		d.makeOpening(draft)
	}
	if err := d.takeTransition(draft, next); err != nil {
		d.drop()
		return err
	}
	return nil
}

// checkTransitionActor returns a refusal if the command's actor may not make trans. Otherwise it returns the person on
// whose behalf the actor acts, such as a colleague on leave, or "" if the actor acts for themselves.
func (d *env) checkTransitionActor(trans *procedure.Transition, now time.Time) (onBehalfOf string, err error) {
	onBehalfOf = d.cmd.For
	// A preview, such as that of a due date, sets WaiveBy so that any actor can make any declared transition.
	if d.waive&WaiveBy == 0 {
		onBehalfOf, err = d.authoriseTransition(trans, now)
		if err != nil {
			return "", err
		}
	}
	return onBehalfOf, d.checkRestrictions(trans, onBehalfOf)
}

// resolveTransition validates the command's input, copies it into draft (the entry being built), and returns the
// destination and next assignee of trans. After finding invalid input it continues for as long as it can, so that one
// refusal lists all the invalid fields.
func (d *decider) resolveTransition(draft *journal.Entry, trans *procedure.Transition) (transitionPlan, error) {
	// Check for a mandatory waiting period first, so that the caller is not asked for input in vain.
	if err := d.checkWaitBeforeInput(trans, draft.At); err != nil {
		return transitionPlan{}, err
	}

	badInput := d.takeInput(draft, trans)
	if badInput != nil && leavesBranchUnknown(trans, badInput) {
		return transitionPlan{}, joinRefusals(badInput, d.checkAddress(trans.Needs, trans.Contact))
	}
	d.recordClasses(draft)
	if err := d.compute(draft, atTransition, draft.At); err != nil {
		return transitionPlan{}, cmp.Or(badInput, err)
	}

	way, err := d.chooseRoute(trans, draft, draft.At)
	if err != nil {
		return transitionPlan{}, cmp.Or(badInput, err)
	}
	// A suspended case can only be withdrawn. checkMovable accepted the transition because one of its branches
	// withdraws the case, so check that this branch was chosen.
	if d.c.Suspended() && !way.withdraws() {
		return transitionPlan{}, cmp.Or(badInput, d.refuse(casefile.CodeSuspended, textSuspended))
	}
	if err := d.checkWait(draft, way); err != nil {
		return transitionPlan{}, cmp.Or(badInput, err)
	}
	if err := d.checkRepeatedRequest(way); err != nil {
		return transitionPlan{}, cmp.Or(badInput, err)
	}

	badInput = joinRefusals(
		badInput,
		d.checkBranchNeeds(way),
		d.checkRequestFollows(way.to),
		d.checkResultNumber(draft),
		d.checkAddress(trans.Needs, trans.Contact, way.branch.Needs),
		d.checkOnlineFile(d.onlineDocument(way)),
		d.stateSupply(draft, way.to),
	)
	return d.resolveAssignee(draft, way, badInput)
}

// takeInput validates the command's input for the given transition, and copies the input into the journal entry that is
// being built. It returns one refusal that lists the invalid inputs, or nil.
func (d *decider) takeInput(draft *journal.Entry, trans *procedure.Transition) error {
	badInput := joinRefusals(d.checkInput(draft, trans), d.checkStatedSupply(trans, draft.At))
	if badInput == nil {
		return nil
	}
	// The dates of timer extensions are normally checked by takeTransition, which this command will not reach. Check
	// them here, so that the refusal lists them too.
	return joinRefusals(badInput, d.checkExtensionDates(trans))
}

// resolveAssignee is the last stage of resolveTransition. It returns the plan for the transition, including the unit
// and officer that get the case. The badInput parameter holds the input errors found so far, or is nil. The returned
// error combines them with any new errors.
//
// The procedure's loop policy limits how often a case is sent back and forth. If it refuses the transition, the plan is
// returned together with the refusal, so that the caller can record the attempt in the journal.
func (d *decider) resolveAssignee(draft *journal.Entry, way route, badInput error) (transitionPlan, error) {
	next, badUnit := d.resolveUnit(draft, way)
	badInput = joinRefusals(badInput, badUnit, d.checkChildUnits(next.to, next.choice))
	if badUnit != nil { // the officer cannot be checked without a valid unit
		return transitionPlan{}, badInput
	}

	// A refusal by the loop policy is recorded in the journal, so check the policy only if the input so far is valid.
	if badInput == nil && next.to != nil {
		if err := d.checkLoopPolicy(next); err != nil {
			return next, err
		}
	}

	assignee, badOfficer := d.withNamedOfficer(next, draft.At)
	next.assignee = assignee
	return next, joinRefusals(badInput, badOfficer)
}

// resolveUnit returns a plan for the command's transition along the given route, including the unit that gets the case.
// It returns a refusal if no unit can be chosen, or if the command names a unit that is not acceptable. Even then, all
// fields of the plan except assignee are valid.
func (d *decider) resolveUnit(draft *journal.Entry, way route) (next transitionPlan, err error) {
	isAutomatic := d.cmd.Actor == journal.Parent || way.transition.IsFailure()
	next = transitionPlan{route: way, choice: unitChoice{children: d.cmd.Units, isAutomatic: isAutomatic}}
	switch {
	case way.to != nil:
		next.departure = d.departureBy(draft.Actor, draft.For, way.transition.By)
		next.assignee, err = d.nextAssignee(next, cmp.Or(d.cmd.Unit, d.unitOfOpener(way)))
	case d.cmd.Unit != "": // the case stays in its state, so it cannot be given to another unit
		err = d.refuseUnit(casefile.UnitName)
	}
	return next, err
}

// automaticTransition returns the plan for a transition that the engine makes by itself, as after a timeout. No person
// can be asked to choose the next unit, so the default unit gets the case.
func (d *decider) automaticTransition(way route) (next transitionPlan, err error) {
	next = transitionPlan{route: way, choice: nobodyChooses}
	if way.to != nil {
		next.departure = d.departureBy(journal.Engine, "", nil)
		next.assignee, err = d.nextAssignee(next, "")
	}
	return next, err
}

// refuseTransition disposes of the journal entry that was being built for a refused transition, and returns the
// refusal.
//
// Normally it discards the entry. But if the reason is that two units have sent the case back and forth too often, it
// keeps the entry as a record of the attempt. That is done once for each pair of units while the case stays in its
// state. If recording fails, that error is returned instead.
func (d *decider) refuseTransition(draft *journal.Entry, next transitionPlan, refused error) error {
	if refusal := asRefusal(refused); refusal == nil || refusal.Code != casefile.CodeLoopPolicy {
		d.drop()
		return refused
	}

	handover := d.newHandover(next.assignee.Party(), next.sendsBack())
	if d.wasRefusedBefore(handover) {
		d.drop()
		return refused
	}
	if err := d.recordPolicyRefusal(draft, handover); err != nil {
		return err
	}
	return refused
}

// leavesBranchUnknown reports whether the given validation error makes it impossible to tell which branch the
// transition would take. If so, the caller cannot go on to validate the input that the branch needs.
//
// The result is true if a branch's condition may depend on an invalid field, or if the error names no fields. The
// dependency can be indirect. For example, a condition may test whether the case is classed as "remote", which depends
// on the case's [procedure.Place] field.
func leavesBranchUnknown(trans *procedure.Transition, refused error) bool {
	refusal := asRefusal(refused)
	if refusal == nil || len(refusal.Fields) == 0 {
		return true
	}

	return slices.ContainsFunc(refusal.Fields, func(bad casefile.FieldError) bool {
		decidesClasses := bad.Key == procedure.Place && len(trans.Branches) > 1
		return decidesClasses || guardsRead(trans, bad.Key)
	})
}

// chooseRoute decides where a transition leads, by evaluating its guards at the given instant. It returns the first
// branch whose guard is true, with its destination state. A branch's guard sees that destination as already entered. If
// e is not nil, it is the journal entry being built, and the guards can read the new input in it.
//
// chooseRoute returns a refusal if:
//
//   - the case's state does not allow the transition;
//   - the transition's own guard is false;
//   - no branch applies;
//   - the chosen branch is declared as a refusal;
//   - a guard cannot be evaluated.
func (d *decider) chooseRoute(trans *procedure.Transition, e *journal.Entry, instant time.Time) (route, error) {
	// Automatic transitions do not pass through resolveEvent, so the state machine has its say on them here.
	to, allowed := d.m.Next(d.c.State, trans.Event, 0)
	if !allowed {
		return route{}, d.refuse(casefile.CodeNoSuchTransition, textNoSuchTransition(d.m, d.c, trans.Event))
	}

	d.setFacts(e, "", instant)
	// With several branches, the destination is not known yet when the transition's own guard runs.
	if len(trans.Branches) == 1 {
		d.facts.To = to
	}

	// A case can consult other offices through child cases, and ask an office again after it has objected. Guards
	// normally still see the old objection. Hide it from a transition that fires on any child's answer, so that the
	// objecting office has time to reply even if another office answers first.
	d.facts.ReadsOnlyCurrent = trans.Automatic() && trans.After.Kind == procedure.TriggerAnyChild
	defer func() { d.facts.ReadsOnlyCurrent = false }()

	isTrue, err := d.evalGuard(trans.When)
	if err != nil {
		return route{}, d.refuseFailedGuard(err)
	}
	if !isTrue {
		return route{}, d.refuseFalseGuard(trans)
	}

	for i := range trans.Branches {
		branch := &trans.Branches[i]
		if i > 0 {
			to, _ = d.m.Next(d.c.State, trans.Event, i) // an allowed event has all its branches
		}
		d.facts.To = to
		isTrue, err := d.evalGuard(branch.When)
		if err != nil {
			return route{}, d.refuseFailedGuard(err)
		}
		if !isTrue {
			continue
		}

		if !branch.Refuse.IsZero() { // the procedure declares this branch as a refusal, with its own message
			return route{}, d.refuse(casefile.CodeGuard, branch.Refuse)
		}

		way := route{transition: trans, branch: branch, to: d.m.State(to)}
		if len(trans.Branches) > 1 {
			way.branchNumber = i + 1
		}
		return way, nil
	}
	return route{}, d.refuseFalseGuard(trans)
}

// evalGuard evaluates the condition g over d.facts, which setFacts must have prepared. A nil guard is true.
func (d *decider) evalGuard(g *procedure.Guard) (bool, error) {
	if g == nil {
		return true, nil
	}
	return g.Eval(&d.facts)
}

// setFacts prepares d.facts, the data that guards read along with the case. e is the journal entry that holds the new
// input, or nil. destination names the state being entered, or is "". The guards are evaluated at instant.
func (d *decider) setFacts(e *journal.Entry, destination string, instant time.Time) {
	d.facts = casefile.Facts{Case: d.c, Draft: e, To: destination, Instant: instant, Calendar: d.cal}
}

// requires reports whether the case must send the named request; see [casefile.Case.Requires].
func (d *env) requires(request string) bool {
	if !d.rules().RequiresOpinionsByLocalDay() {
		return d.c.Requires(d.m, nil, request)
	}
	return d.c.Requires(d.m, d.cal, request)
}

// refuseFailedGuard returns the refusal for a transition whose guard failed to evaluate with err.
func (d *env) refuseFailedGuard(err error) error {
	return d.refuse(casefile.CodeGuardError, textGuardError(err.Error()))
}

// refuseFalseGuard returns the refusal for a transition whose guard is false, or none of whose branches applies. The
// refusal's argument "condition" is the source text of the transition's guard, or "false" if there is no such guard.
func (d *env) refuseFalseGuard(trans *procedure.Transition) error {
	condition := "false"
	if trans.When != nil {
		condition = trans.When.Source
	}
	return withArg(d.refuse(casefile.CodeGuard, textGuardFalse(trans)), "condition", condition)
}
