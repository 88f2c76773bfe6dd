package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides which officer gets a case that reaches a unit.
//
// For each role and unit, a case remembers the officer who last held the case there. That is the officer who made the
// assignee's transition or forwarded the case, or for whom a substitute did so. Failing that, it is the officer who had
// the case when it left. Releasing the case clears the remembered officer.
//
//   - When the case reaches that role and unit again, it returns to the remembered officer. The officer must still have
//     the role, be allowed to read the case, and not be on leave or barred by a not_by rule of the state. Otherwise the
//     case goes to the unit's queue, and never to an earlier officer.
//   - A transition that sends the case back within one role and unit returns it to the officer who held it before the
//     current step.
//   - In a state that waits for the applicant, the case goes to the unit's queue, because whoever is at the counter
//     serves the applicant. The remembered officer changes only if a head assigns the case, or if the case is released
//     while that officer has it.
//   - Returning a case to an officer does not lock it; see [journal.Assignee.Returned]. A colleague can take the case
//     over by a claim, a forward or a transition to the next state, and that entry sets [journal.Entry.TakenFrom]. A
//     transition that stays in the state does not take the case over.
//   - A command may name the next officer in [Command.Officer]. That counts as an assignment, and locks the case to the
//     officer.
//
// A unit with the rule [organisation.LeastLoaded] assigns cases automatically. The rule applies when an officer or the
// applicant brings a case to the unit by an opening, a transition or a forward, and the rules above have chosen no
// officer.
//
//   - The candidates must meet the same conditions as a remembered officer. There are no candidates for a confidential
//     case, or in a state that waits for the applicant. An officer who asked for an opinion is not a candidate to give
//     it.
//   - Decide reads no other case, so it cannot tell which officer has the fewest cases. It lists [Decision.Candidates],
//     and the caller calls Decide again with its choice in [Command.AssignedOfficer].
//   - The entry records the choice as its assignee; see [journal.Assignee.AutoAssigned]. A replay takes the choice from
//     the entry, and checks only that the officer was a candidate.
//   - An automatic assignment does not lock the case.

// departure names the people involved when a case leaves a step or a unit. It is used to choose the next officer.
type departure struct {
	makers [2]string // the actor, and the person on whose behalf the actor acts
	heldBy string    // the officer to whom the case returns if it comes back, or ""
}

// departureBy works out which officer counts as having held the case in the step or unit that it is leaving. The case
// can return to that officer later. The result's heldBy is "" if no officer counts.
//
// actor makes the transition, and onBehalfOf is the person whom actor represents, or "". allowed lists the roles and
// other parties that may make the transition.
func (d *decider) departureBy(actor, onBehalfOf string, allowed []string) departure {
	left := departure{makers: [...]string{actor, onBehalfOf}}

	assignee := d.c.Assignee
	// A case has no assignee before it is opened. During a wait for the applicant, any officer at the counter may serve
	// the applicant, so doing that does not make the case theirs.
	if assignee.IsZero() || d.m.State(d.c.State).WaitsFor == procedure.WaitsForApplicant {
		return left
	}
	left.heldBy = assignee.Officer

	// An officer who does the assignee's work counts as having held the case, even without claiming it. The transition
	// may also be open to the applicant or to another role, so check that the person really has the assignee's role and
	// unit.
	//
	// A substitute for an officer on leave does not count, so that the case returns to the absent officer. Look
	// substitutes up in the organisation, because one who has the same role can act without naming the absent officer.
	person := cmp.Or(onBehalfOf, actor)
	isAssigneeTransition := slices.Contains(allowed, procedure.ByAssignee) || slices.Contains(allowed, assignee.Role)
	standsIn := assignee.MayBeTakenOver() && d.view.IsSubstitute(actor, assignee.Officer, d.facts.Instant)
	if isAssigneeTransition && journal.IsOfficer(person) && d.isAssignee(person) && !standsIn {
		left.heldBy = person
	}
	return left
}

// recordDeparture is called when a case leaves a step or unit. It sets e.HeldBy to the officer who had the case there,
// so that the case can return to that officer later. If the officer took the case over from a colleague, e.TakenFrom
// names the colleague.
func (d *env) recordDeparture(e *journal.Entry, left departure) {
	e.HeldBy = left.heldBy
	if e.HeldBy != "" && e.HeldBy != d.c.Assignee.Officer {
		e.TakenFrom = d.c.Assignee.Officer
	}
}

// withLastOfficer gives a returning case to somebody who knows it. next names the unit and role that get the case. The
// result adds the officer who last held the case in that unit and role.
//
// No officer is added if there was none, if that officer cannot work on the next step, or if the next state waits for
// the applicant.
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

// lastOfficerIn is used when a case returns to a unit. It returns the officer who last held the case in the unit and
// role of next.assignee. If that unit has taken over from a dissolved unit, the dissolved unit's officers count too.
//
// It returns "" if there is no such officer, or if the case had been released to the unit's queue.
func (d *env) lastOfficerIn(next transitionPlan) string {
	h := next.assignee

	// If the role and unit do not change, the current officer keeps the case. Sending the case back is an exception: a
	// reviewer who has the drafter's role sends it to the drafter, not to themselves. If no officer held this step, as
	// in a wait for the applicant, the search below finds the officer before it.
	staysInPost := d.c.Assignee.Role == h.Role && d.c.Assignee.Unit == h.Unit
	if staysInPost && !next.sendsBack() && next.heldBy != "" {
		return next.heldBy
	}

	// Search from the latest record. Stop even at a record without an officer, because such a case must go to the
	// unit's queue and not to an earlier officer.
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

// isAtWorkAs reports whether officer has the role h.Role in the unit h.Unit, and is not on leave at the time of the
// transition.
func (d *decider) isAtWorkAs(officer string, h journal.Assignee) bool {
	return d.view.HasRole(officer, h.Unit, h.Role) && d.view.AwayUntil(officer, d.facts.Instant).IsZero()
}

// canTake reports whether the officer could work on the case right after the given transition. The officer must:
//
//   - have the next step's role in the next unit;
//   - not be on leave;
//   - be allowed to read the case;
//   - not be barred by the separation of duties.
func (d *decider) canTake(officer string, next transitionPlan) bool {
	return d.isAtWorkAs(officer, next.assignee) && d.readsOnArrival(officer, next.assignee) &&
		!d.isBarred(officer, next)
}

// isBarred reports whether the case's next state has an action that the officer may not take, because of the separation
// of duties. For example, whoever drafted a decision may not approve it. The check covers what the officer has already
// done in the case, and also the transition that is now moving the case to that state.
func (d *env) isBarred(officer string, next transitionPlan) bool {
	hasMade := func(event string) bool {
		isMakingIt := next.transition != nil && next.transition.Event == event &&
			slices.Contains(next.makers[:], officer)
		return isMakingIt || slices.Contains(d.c.Fold.Actions, casefile.Action{Event: event, Person: officer})
	}

	for _, trans := range next.to.Transitions {
		if slices.ContainsFunc(trans.NotBy, hasMade) {
			return true
		}
	}
	return false
}

// withNamedOfficer handles a command that chooses the officer for the next step. It returns next.assignee with that
// officer filled in, or unchanged if the command names nobody.
//
// It refuses the command if there is no next step, if the actor may not assign cases in the next unit, or if the named
// officer cannot work on the step.
func (d *decider) withNamedOfficer(next transitionPlan, now time.Time) (journal.Assignee, error) {
	officer := d.cmd.Officer
	if officer == "" {
		return next.assignee, nil
	}

	assignee := next.assignee
	if assignee.IsZero() { // the transition ends the case or stays in its state
		return journal.Assignee{}, d.refuseUnwanted(textNoNextStep, casefile.OfficerName)
	}
	if !d.mayAssignIn(assignee.Unit, now) {
		return journal.Assignee{}, d.refuse(casefile.CodeNotYours, textOnlyHeadNamesOfficer(d.unitTitle(assignee.Unit)))
	}

	// Naming an officer locks the case to that officer, who must therefore be able to finish the step. For a
	// confidential case, that includes being allowed to read it.
	if !d.view.HasRole(officer, assignee.Unit, assignee.Role) || !d.readsOnArrival(officer, assignee) {
		reason := textBadAssignee(d.unitTitle(assignee.Unit), d.m.Role(assignee.Role).Title, d.officersWhoCanTake(next))
		return journal.Assignee{}, d.refuseWithNames(casefile.CodeNeeds, reason, casefile.OfficerName)
	}
	if d.isBarred(officer, next) {
		return journal.Assignee{}, d.refuseWithNames(
			casefile.CodeNeeds, textBarredAssignee(officer), casefile.OfficerName,
		)
	}
	if back := BackAtWork(d.view, d.cal, officer, now); !back.IsZero() {
		reason := textAway(officer, d.cal.Zone().Format(back, "{date} 15:04"), d.officersWhoCanTake(next))
		return journal.Assignee{}, withUntil(d.refuseWithNames(casefile.CodeNeeds, reason, casefile.OfficerName), back)
	}

	return assignee.WithOfficer(officer), nil
}

// withAutomaticOfficer picks the officer when a case arrives in a unit that assigns cases by workload. Only the caller
// of [Decide] knows the workloads, so this takes two rounds:
//
//   - At first, it returns next.assignee unchanged, and lists the eligible officers, if any.
//   - The caller then repeats the command with one of them as Command.AssignedOfficer, and the returned assignee has
//     that officer.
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

// candidatesFor returns the IDs, sorted, of the officers to whom the next unit could assign the case automatically. It
// returns nil if automatic assignment does not apply, for example because the unit does not use it or the case already
// has an officer.
func (d *decider) candidatesFor(next transitionPlan) []string {
	unit := d.view.Unit(next.assignee.Unit) // nil if the transition stays in its state or ends the case
	if unit == nil || unit.Assignment != organisation.LeastLoaded {
		return nil
	}

	isByPerson := journal.IsOfficer(d.cmd.Actor) || d.cmd.Actor == journal.Applicant
	needsOfficer := next.assignee.Officer == "" && next.to.WaitsFor != procedure.WaitsForApplicant
	if !isByPerson || !needsOfficer || d.m.Confidential {
		return nil
	}

	// If this case asks an office for its opinion on another case, the officers who asked may not answer it themselves.
	cannotTake := func(officer string) bool { return !d.canTake(officer, next) || d.c.IsAsker(officer) }
	candidates := slices.DeleteFunc(unit.OfficersInRole(next.assignee.Role), cannotTake)
	slices.Sort(candidates)
	return candidates
}

// mayAssignIn reports whether the command's actor may assign the case to an officer of unit. The actor must be the head
// of that unit or of a unit above it, or a substitute for such a head. The head must have access to the case.
func (d *env) mayAssignIn(unit string, now time.Time) bool {
	assigns := func(person string) bool { return d.view.Oversees(person, unit) && d.isOpenTo(person) }
	actor := d.cmd.Actor
	return journal.IsOfficer(actor) && (assigns(actor) || slices.ContainsFunc(d.view.StandsInFor(actor, now), assigns))
}

// officersWhoCanTake returns the officers of the next unit who could work on the case after the given transition.
func (d *decider) officersWhoCanTake(next transitionPlan) []string {
	cannotTake := func(officer string) bool { return !d.canTake(officer, next) }
	return slices.DeleteFunc(d.view.OfficersInRole(next.assignee.Unit, next.assignee.Role), cannotTake)
}

// addOfficerField adds an optional field to the form of action o, for choosing the next step's officer. The field is
// offered only to an actor who may assign cases in the next unit.
//
// Unless the command already names an officer, the field is left out when there is nothing to choose: fewer than two
// officers can take the case, or the next step waits for the applicant.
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

// namedOfficer returns the officer whom the entry's command named (Command.Officer), such as a new assignee or the
// recipient of a reminder. An audit uses it to rebuild the command from the journal.
func namedOfficer(e *journal.Entry) string {
	if e.Assigns() {
		return e.Assignee.Officer
	}
	return e.Officer
}

// autoAssignedOfficer returns the officer to whom the entry assigned the case automatically, or "". An audit uses it to
// rebuild Command.AssignedOfficer from the journal. Only an opening, a transition or a forward makes such an
// assignment; other entries merely repeat the assignee.
func autoAssignedOfficer(e *journal.Entry) string {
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
