package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file decides a move in stages, each of which returns its result. chooseRoute asks the guards and the state
// machine where the move leads, and resolveTransition adds who gets the case. takeTransition, in move_effects.go, then writes
// the transition into an entry. Automatic moves, forwards and forms use the same stages.

// route is where a move leads. A transition that no move declares, such as a forward, has only a destination.
type route struct {
	transition   *procedure.Transition
	branch       *procedure.Branch
	branchNumber int              // as in Entry.Branch
	to           *procedure.State // nil if the state does not change
}

// needs reports whether the move or its branch lists the name among its needs.
func (r route) needs(name string) bool {
	return procedure.HasNeed(r.transition.Needs, name) || procedure.HasNeed(r.branch.Needs, name)
}

// issues reports whether the move or its branch issues the document.
func (r route) issues(s procedure.IssuedDocument) bool {
	return slices.Contains(r.transition.Issues, s) || slices.Contains(r.branch.Issues, s)
}

// sendsBack reports whether the procedure declares that the branch sends the case back.
func (r route) sendsBack() bool { return r.branch != nil && r.branch.SendsBack }

// withdraws reports whether the case ends as withdrawn.
func (r route) withdraws() bool { return r.to != nil && r.to.Outcome == procedure.Withdrawn }

// hasNextStep reports whether the case enters a state in which somebody holds it, instead of staying or ending.
func (r route) hasNextStep() bool { return r.to != nil && !r.to.Final() }

// unitChoice is what the maker of a transition has said about units.
type unitChoice struct {
	children    []ChildUnit // the units named for child cases
	isAutomatic bool        // no person is there to name a unit
}

// unitOf returns the unit that the command names for a child, or "".
func (c unitChoice) unitOf(child string) string {
	for _, u := range c.children {
		if u.Child == child {
			return u.Unit
		}
	}
	return ""
}

// nobodyChooses is the choice in a transition that the engine makes by itself.
var nobodyChooses = unitChoice{isAutomatic: true}

// transitionPlan is everything that is decided about a move before it has any effect.
type transitionPlan struct {
	route
	departure
	choice   unitChoice
	assignee journal.Assignee // who gets the case; zero if it stays or ends
}

// decideTransition decides a move that the procedure declares: who makes it, where it leads, and what follows from that.
func (d *decider) decideTransition(trans *procedure.Transition, now time.Time) error {
	whom, err := d.checkMover(trans, now)
	if err != nil {
		return err
	}

	draft := d.draft(now, journal.Moved)
	d.stampCommand(draft, whom)
	next, err := d.resolveTransition(draft, trans)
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

// checkMover checks that the actor may make the move, and returns for whom they make it.
func (d *env) checkMover(trans *procedure.Transition, now time.Time) (whom string, err error) {
	whom = d.cmd.For
	// WaiveBy lets any actor make any declared move, as in the preview of a due date.
	if d.waive&WaiveBy == 0 {
		whom, err = d.authoriseTransition(trans, now)
		if err != nil {
			return "", err
		}
	}
	return whom, d.checkRestrictions(trans, whom)
}

// resolveTransition takes the input into the draft, and works out the route and the next holder. It goes on after bad
// input for as long as it can, so that one refusal lists every bad field.
func (d *decider) resolveTransition(draft *journal.Entry, trans *procedure.Transition) (transitionPlan, error) {
	// This comes first, so that the caller is not asked for input in vain.
	if err := d.checkWaitBeforeInput(trans, draft.At); err != nil {
		return transitionPlan{}, err
	}

	badInput := d.takeInput(draft, trans)
	if badInput != nil && hidesBranch(trans, badInput) {
		return transitionPlan{}, joinRefusals(badInput, d.checkAddress(trans.Needs, trans.Contact))
	}
	d.recordClasses(draft)

	way, err := d.chooseRoute(trans, draft, draft.At)
	if err != nil {
		return transitionPlan{}, cmp.Or(badInput, err)
	}
	if d.c.Suspended() && !way.withdraws() { // checkMovable has admitted the move for another of its branches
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

// takeInput checks the command's input, and copies it to the draft.
func (d *decider) takeInput(draft *journal.Entry, trans *procedure.Transition) error {
	badInput := joinRefusals(d.checkInput(draft, trans), d.checkStatedSupply(trans, draft.At))
	if badInput == nil {
		return nil
	}
	// The dates of extensions are normally checked when the move is taken, which this one will not be.
	return joinRefusals(badInput, d.checkExtensionDates(trans))
}

// resolveAssignee works out which unit and officer get the case, and joins what it refuses with badInput. If the loop
// policy refuses the transition, it returns both.
func (d *decider) resolveAssignee(draft *journal.Entry, way route, badInput error) (transitionPlan, error) {
	next, badUnit := d.resolveUnit(draft, way)
	badInput = joinRefusals(badInput, badUnit, d.checkChildUnits(next.to, next.choice))
	if badUnit != nil { // the officers to choose from depend on the unit
		return transitionPlan{}, badInput
	}

	// The loop policy journals its refusal, so it is only asked about a move that could be made otherwise.
	if badInput == nil && next.to != nil {
		if err := d.checkLoopPolicy(next); err != nil {
			return next, err
		}
	}

	assignee, badOfficer := d.withNamedOfficer(next, draft.At)
	next.assignee = assignee
	return next, joinRefusals(badInput, badOfficer)
}

// resolveUnit returns the command's transition along a route, with the unit that gets the case. After a refusal, only
// the holder is invalid.
func (d *decider) resolveUnit(draft *journal.Entry, way route) (next transitionPlan, err error) {
	next = transitionPlan{route: way, choice: unitChoice{children: d.cmd.Units, isAutomatic: d.cmd.Actor == journal.Parent}}
	switch {
	case way.to != nil:
		next.departure = d.departureBy(draft.Actor, draft.For, way.transition.By)
		next.assignee, err = d.nextAssignee(next, cmp.Or(d.cmd.Unit, d.unitOfOpener(way)))
	case d.cmd.Unit != "": // a move that stays in its state hands nothing over
		err = d.refuseUnit(casefile.UnitName)
	}
	return next, err
}

// automaticTransition returns the transition that the engine makes along a route.
func (d *decider) automaticTransition(way route) (next transitionPlan, err error) {
	next = transitionPlan{route: way, choice: nobodyChooses}
	if way.to != nil {
		next.departure = d.departureBy(journal.Engine, "", nil)
		next.assignee, err = d.nextAssignee(next, "")
	}
	return next, err
}

// refuseTransition disposes of the draft of a refused move. Only the loop policy leaves a refusal in the journal, once for
// each pair of units in a visit.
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

// hidesBranch reports whether a refusal leaves open which branch a move would take, because a guard may read a bad
// input, or because the refusal is not about input.
func hidesBranch(trans *procedure.Transition, refused error) bool {
	refusal := asRefusal(refused)
	if refusal == nil || len(refusal.Fields) == 0 {
		return true
	}

	return slices.ContainsFunc(refusal.Fields, func(bad casefile.FieldError) bool {
		decidesClasses := bad.Key == procedure.Place && len(trans.Branches) > 1
		return decidesClasses || guardsRead(trans, bad.Key)
	})
}

// chooseRoute evaluates the move's guard and returns the first branch whose guard is true. The state machine says where
// each branch leads, and a branch's guard sees that destination as already entered. e holds the input that the guards
// see, and may be nil. It refuses if the move's guard is false, no branch applies, the chosen branch refuses, or a
// guard cannot be evaluated.
func (d *decider) chooseRoute(trans *procedure.Transition, e *journal.Entry, instant time.Time) (route, error) {
	to, allowed := d.m.Next(d.c.State, trans.Event, 0)
	d.setFacts(e, "", instant)
	if len(trans.Branches) == 1 { // only then is the destination known to the move's own guard
		d.facts.To = to
	}

	// Guards normally see an office's standing objection, even once it has been asked again. A move that reacts to each
	// new answer would then act on that old objection as soon as another office answers, before the objector can reply.
	// So its guards see the current requests instead.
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
		// The destination of the first branch was looked up above.
		if i > 0 {
			to, allowed = d.m.Next(d.c.State, trans.Event, i)
		}
		d.facts.To = to
		isTrue, err := d.evalGuard(branch.When)
		if err != nil {
			return route{}, d.refuseFailedGuard(err)
		}
		if !isTrue {
			continue
		}

		if !branch.Refuse.IsZero() { // the branch exists to refuse, in the procedure's own words
			return route{}, d.refuse(casefile.CodeGuard, branch.Refuse)
		}
		// This is a safeguard. The state machine is built from these moves, and lacks a transition only for a branch
		// that refuses.
		if !allowed {
			return route{}, d.refuse(casefile.CodeNoSuchTransition, textNoSuchTransition(d.m, d.c, trans.Event))
		}

		way := route{transition: trans, branch: branch, to: d.m.State(to)}
		if len(trans.Branches) > 1 { // the entry records a branch only if there was a choice
			way.branchNumber = i + 1
		}
		return way, nil
	}
	return route{}, d.refuseFalseGuard(trans)
}

// evalGuard evaluates a guard over the facts. A nil guard is true.
func (d *decider) evalGuard(g *procedure.Guard) (bool, error) {
	if g == nil {
		return true, nil
	}
	return g.Eval(&d.facts)
}

// setFacts prepares the facts for the entry being drafted.
func (d *decider) setFacts(e *journal.Entry, to string, instant time.Time) {
	d.facts = casefile.Facts{Case: d.c, Draft: e, To: to, Instant: instant}
}

// refuseFailedGuard returns the refusal for a guard that could not be evaluated.
func (d *env) refuseFailedGuard(err error) error {
	return d.refuse(casefile.CodeGuardError, textGuardError(err.Error()))
}

// refuseFalseGuard returns the refusal of a move whose guard is false, or of which no branch applies.
func (d *env) refuseFalseGuard(trans *procedure.Transition) error {
	condition := "false"
	if trans.When != nil {
		condition = trans.When.Source
	}
	return withArg(d.refuse(casefile.CodeGuard, textGuardFalse(trans)), "condition", condition)
}
