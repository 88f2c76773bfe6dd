package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// This file decides which officer gets a case that reaches a unit.
//
// For each role and unit, a case remembers the officer who last held it there. That is the officer who made the
// holder's move or forwarded the case, or for whom a substitute did so, and otherwise the officer who had the case
// when it left. A release clears the memory.
//
//   - When the case reaches that role and unit again, it returns to that officer, if they still have the role, are
//     not on leave, may read the case, and not_by bars them from no move of the state. Otherwise it goes to the unit,
//     and never to an earlier officer.
//   - A move that sends the case back within one role and unit returns it to the officer who held it before that step.
//   - A state that waits for the applicant goes to the unit and changes no memory, because whoever is at the counter
//     serves the applicant.
//   - A return does not lock the case; see [Holder.Returned]. A colleague takes it over by a claim, a forward or a
//     move to the next state, and that entry has [journal.Entry.TakenFrom]. A move that stays in the state takes nothing over.
//   - A move may name the next officer in [Command.Officer]. That is an assignment, and locks the case.
//
// A unit may have the rule [organisation.LeastLoaded]. It applies when the opening, move or forward of an officer or
// the applicant brings the unit a case that neither returns to an officer nor names one.
//
//   - The candidates are the officers to whom the case could return. So a wait for the applicant has none. Nor has a
//     confidential case, and nobody is a candidate for an opinion that they asked for.
//   - Decide reads no other case, so it cannot tell who has the fewest. It lists [Decision.Candidates], and the caller
//     decides again with its choice in [Command.Assignee].
//   - The entry records the choice as its holder; see [Holder.AutoAssigned]. A replay takes the choice from there, and
//     so checks only that the officer was a candidate.
//   - Like a return, the assignment does not lock the case.

// departure says who makes a transition, and who has held the case in the step or unit that it leaves.
type departure struct {
	makers [2]string // the actor, and whom they act for
	heldBy string    // as in Entry.HeldBy
}

// departureBy returns the departure by an actor. by lists who may make the move.
func (d *decider) departureBy(actor, whom string, by []string) departure {
	left := departure{makers: [...]string{actor, whom}}

	assignee := d.c.Assignee
	// Nobody holds a case before its opening. During a wait for the applicant, any officer at the counter may serve, so
	// serving does not make them the officer to whom the case returns.
	if assignee.IsZero() || d.m.State(d.c.State).WaitsFor == procedure.WaitsForApplicant {
		return left
	}
	left.heldBy = assignee.Officer

	// Whoever makes the holder's move has held the case, even without claiming it. by may also list the applicant or
	// another role, so the maker must be an officer in the holder's post. A substitute is the exception: with the role
	// they need no delegation to move an unlocked case, but they still work for the absent officer.
	person := cmp.Or(whom, actor)
	isAssigneeTransition := slices.Contains(by, procedure.ByAssignee) || slices.Contains(by, assignee.Role)
	standsIn := assignee.MayBeTakenOver() && d.view.IsSubstitute(actor, assignee.Officer, d.facts.Instant)
	if isAssigneeTransition && journal.IsOfficer(person) && d.isAssignee(person) && !standsIn {
		left.heldBy = person
	}
	return left
}

// recordDeparture copies to the draft who has held the case, and from whom they took it.
func (d *env) recordDeparture(e *journal.Entry, left departure) {
	e.HeldBy = left.heldBy
	if e.HeldBy != "" && e.HeldBy != d.c.Assignee.Officer {
		e.TakenFrom = d.c.Assignee.Officer
	}
}

// withLastOfficer returns the next holder with the officer who last held the case in that role and unit, if they can
// work on it in the next state, and that state is not a wait for the applicant.
func (d *decider) withLastOfficer(next transitionPlan) journal.Assignee {
	assignee := next.assignee
	officer := d.lastOfficerIn(next)
	if officer == "" || next.to.WaitsFor == procedure.WaitsForApplicant || !d.canTake(officer, next) {
		return assignee
	}

	assignee.Officer = officer
	assignee.Returned = true
	return assignee
}

// lastOfficerIn returns the officer who last held the case in the next role and unit, or in a unit that it has
// succeeded. It returns "" if there is none, or if the case has lost them.
func (d *env) lastOfficerIn(next transitionPlan) string {
	h := next.assignee

	// Within one role and unit, the officer who leaves the step keeps the case. But a reviewer who has
	// the drafter's role sends the case back to the drafter, and not to themselves. If no officer held the step, as in
	// a wait for the applicant, the records below tell who had the case before it.
	staysInPost := d.c.Assignee.Role == h.Role && d.c.Assignee.Unit == h.Unit
	if staysInPost && !next.sendsBack() && next.heldBy != "" {
		return next.heldBy
	}

	// Search from the latest record. An empty officer ends the search too, because a case that has lost its officer
	// goes to the unit, and not to an earlier officer.
	for i := len(d.c.Fold.LastOfficers) - 1; i >= 0; i-- {
		last := &d.c.Fold.LastOfficers[i]
		if last.Role != h.Role {
			continue
		}
		if last.Unit == h.Unit || slices.Contains(d.view.Successors(last.Unit), h.Unit) {
			return last.Officer
		}
	}
	return ""
}

// isAtWorkAs reports whether an officer has the role of h in its unit, and is not on leave when the move
// is made.
func (d *decider) isAtWorkAs(officer string, h journal.Assignee) bool {
	return d.view.HasRole(officer, h.Unit, h.Role) && d.view.AwayUntil(officer, d.facts.Instant).IsZero()
}

// canTake reports whether an officer can do the work of the next state as soon as the case arrives.
func (d *decider) canTake(officer string, next transitionPlan) bool {
	return d.isAtWorkAs(officer, next.assignee) && d.readsOnArrival(officer, next.assignee) && !d.isBarred(officer, next)
}

// isBarred reports whether not_by denies an officer any move of the next state, once the transition is made.
func (d *env) isBarred(officer string, next transitionPlan) bool {
	hasMade := func(event string) bool {
		isMakingIt := next.transition != nil && next.transition.Event == event && slices.Contains(next.makers[:], officer)
		return isMakingIt || slices.Contains(d.c.Fold.Actions, casefile.Action{Event: event, Person: officer})
	}

	for _, trans := range next.to.Transitions {
		if slices.ContainsFunc(trans.NotBy, hasMade) {
			return true
		}
	}
	return false
}

// withNamedOfficer returns the next holder with the officer whom the command names, if it names one.
func (d *decider) withNamedOfficer(next transitionPlan, now time.Time) (journal.Assignee, error) {
	officer := d.cmd.Officer
	if officer == "" {
		return next.assignee, nil
	}

	assignee := next.assignee
	if assignee.IsZero() { // the move ends the case or stays in its state, so there is no next step to assign
		return journal.Assignee{}, d.refuseUnwanted(textNoNextStep, casefile.OfficerName)
	}
	if !d.mayAssignIn(assignee.Unit, now) {
		return journal.Assignee{}, d.refuse(casefile.CodeNotYours, textOnlyHeadNamesOfficer(d.unitTitle(assignee.Unit)))
	}

	// Naming an officer locks the case to them, so they must be able to finish the step. In a confidential case that
	// includes being a reader once it arrives.
	if !d.view.HasRole(officer, assignee.Unit, assignee.Role) || !d.readsOnArrival(officer, assignee) {
		reason := textBadAssignee(d.unitTitle(assignee.Unit), d.m.Role(assignee.Role).Title, d.officersWhoCanTake(next))
		return journal.Assignee{}, d.refuseWithNames(casefile.CodeNeeds, reason, casefile.OfficerName)
	}
	if d.isBarred(officer, next) {
		return journal.Assignee{}, d.refuseWithNames(casefile.CodeNeeds, textBarredAssignee(officer), casefile.OfficerName)
	}
	if back := BackAtWork(d.view, d.cal, officer, now); !back.IsZero() {
		reason := textAway(officer, d.cal.Zone().Format(back, "{date} 15:04"), d.officersWhoCanTake(next))
		return journal.Assignee{}, withUntil(d.refuseWithNames(casefile.CodeNeeds, reason, casefile.OfficerName), back)
	}

	return assignee.WithOfficer(officer), nil
}

// withAutomaticOfficer returns the next holder with the officer whom the caller has chosen, if they are a candidate.
// Otherwise it leaves the case to the unit, and also returns the candidates.
func (d *decider) withAutomaticOfficer(next transitionPlan) (assignee journal.Assignee, candidates []string) {
	assignee = next.assignee
	candidates = d.candidatesFor(next)
	if !slices.Contains(candidates, d.cmd.AssignedOfficer) {
		return assignee, candidates
	}

	assignee.Officer = d.cmd.AssignedOfficer
	assignee.AutoAssigned = true
	return assignee, nil
}

// candidatesFor returns the officers to whom the next holder's rule of assignment may give the next step,
// sorted by id. It returns nil if the rule does not apply.
func (d *decider) candidatesFor(next transitionPlan) []string {
	unit := d.view.Unit(next.assignee.Unit) // nil if the move stays in its state, or ends the case
	if unit == nil || unit.Assignment != organisation.LeastLoaded {
		return nil
	}

	isByPerson := journal.IsOfficer(d.cmd.Actor) || d.cmd.Actor == journal.Applicant
	needsOfficer := next.assignee.Officer == "" && next.to.WaitsFor != procedure.WaitsForApplicant
	if !isByPerson || !needsOfficer || d.m.Confidential {
		return nil
	}

	// Whoever asked for an opinion may not give it.
	cannotTake := func(officer string) bool { return !d.canTake(officer, next) || d.c.IsAsker(officer) }
	candidates := slices.DeleteFunc(unit.OfficersInRole(next.assignee.Role), cannotTake)
	slices.Sort(candidates)
	return candidates
}

// mayAssignIn reports whether the actor may assign cases in a unit, in their own right or as a substitute.
func (d *env) mayAssignIn(unit string, now time.Time) bool {
	assigns := func(person string) bool { return d.view.Oversees(person, unit) && d.isOpenTo(person) }
	actor := d.cmd.Actor
	return journal.IsOfficer(actor) && (assigns(actor) || slices.ContainsFunc(d.view.StandsInFor(actor, now), assigns))
}

// officersWhoCanTake returns the officers who can do the next step.
func (d *decider) officersWhoCanTake(next transitionPlan) []string {
	cannotTake := func(officer string) bool { return !d.canTake(officer, next) }
	return slices.DeleteFunc(d.view.OfficersInRole(next.assignee.Unit, next.assignee.Role), cannotTake)
}

// addOfficerField lets an actor who may assign in the next unit name its officer. The form offers that only where
// there is a choice to make, or the command names an officer already.
func (d *decider) addOfficerField(o *Option, now time.Time, next transitionPlan) {
	if !d.mayAssignIn(next.assignee.Unit, now) {
		return
	}

	officers := d.officersWhoCanTake(next)
	hasChoice := len(officers) > 1 && next.to.WaitsFor != procedure.WaitsForApplicant
	if !hasChoice && d.cmd.Officer == "" {
		return
	}

	field := d.officerField(labelNextOfficer, officers)
	field.Need = Optional
	o.Fields = append(o.Fields, field)
}

// namedOfficer returns the Command.Officer that leads to an entry.
func namedOfficer(e *journal.Entry) string {
	if e.Assigns() {
		return e.Assignee.Officer
	}
	return e.Officer
}

// chosenAssignee returns the Command.Assignee that leads to an entry. The holder of any entry but an opening, a move or
// a forward was assigned earlier.
func chosenAssignee(e *journal.Entry) string {
	bringsCase := e.Kind.ChangesState() || e.Kind == journal.Forwarded
	if bringsCase && e.Assignee.AutoAssigned {
		return e.Assignee.Officer
	}
	return ""
}

var (
	labelNextOfficer = i18n.T("Officer for the next step")

	textNoNextStep = i18n.T("this action leads to no further step, so you cannot choose an officer for the next step; leave the officer out")
)

func textBarredAssignee(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s has worked on this case, and the next step needs somebody else; name another officer, or none", nameOf(officer))
	}
}

func textOnlyHeadNamesOfficer(unit i18n.Text) i18n.Text {
	return i18n.T("only the head of %s, or of a unit above it, may choose an officer in that unit; leave the officer out", unit)
}
