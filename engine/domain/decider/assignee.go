package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// assigneeRoleTitle returns the display title of the role that must act on the case. If any officer of the assigned
// unit may act (organisation.AnyRole), it returns the title of the role that owns the current state.
func (d *env) assigneeRoleTitle() i18n.Text {
	if d.c.Assignee.Role == organisation.AnyRole {
		return d.m.Role(d.m.State(d.c.State).Owner).Title
	}
	return d.m.Role(d.c.Assignee.Role).Title
}

// withUnitDetails returns a copy of h with the division and level of its unit filled in from the district's current
// organisation. If the unit does not exist, h is returned unchanged.
func (d *env) withUnitDetails(h journal.Assignee) journal.Assignee {
	if unit := d.view.Unit(h.Unit); unit != nil {
		h.Division = unit.Division
		h.Level = unit.Level
	}
	return h
}

// nextAssignee returns the unit, and perhaps the officer, that gets the case after the given transition. The result is
// zero if the transition ends the case.
//
// named is the unit that the command asks for, or "". nextAssignee returns a refusal if that unit is not allowed, or if
// no unit can be chosen.
func (d *decider) nextAssignee(next transitionPlan, named string) (journal.Assignee, error) {
	to := next.to
	// An ended case has no assignee, so refuse a named unit rather than silently ignore it.
	if to.Final() {
		if named != "" {
			return journal.Assignee{}, d.refuseUnit(casefile.UnitName)
		}
		return journal.Assignee{}, nil
	}
	// This case may be a request for a particular unit's opinion, sent from another district for example. That unit
	// handles it even without the role that the state requires.
	if d.isHeldInAnyRole() {
		return d.askedAssignee(next, named)
	}

	bound := d.nextUnits(to.Owner)
	named = d.view.CurrentUnit(named) // if the unit has been dissolved, use its successor
	if next.choice.isAutomatic && !slices.Contains(bound, named) {
		named = "" // a parent case may name a unit that does not have the role here
	}
	if named != "" && !slices.Contains(bound, named) && slices.Contains(d.c.UnitsFor(d.m, d.view, to.Owner), named) {
		refusal := d.refuse(casefile.CodeNameTheUnit, textOwnHead, bound...)
		return journal.Assignee{}, withFieldError(withArg(refusal, "role", to.Owner), casefile.UnitName, casefile.Invalid)
	}
	last := d.defaultUnit(to.Owner, bound)
	// An applicant may not choose a different unit while the default unit still has the role that the next state
	// requires.
	avoidsLast := named != "" && named != last && slices.Contains(bound, last)
	if avoidsLast && d.cmd.Actor == journal.Applicant {
		return journal.Assignee{}, d.refuseNotNeeded(casefile.UnitName)
	}

	// If another office does the step, the assigned unit only keeps track of that office's work. Do not make the user
	// choose a unit for that: if there is no valid default, take the first unit that has the role.
	office := d.officeIn(to, next.choice)
	if !office.IsZero() && !slices.Contains(bound, last) && len(bound) > 0 {
		last = bound[0]
	}
	unit, err := d.pickUnit(casefile.UnitName, bound, named, last, to.Owner, next.choice)
	if err != nil {
		return journal.Assignee{}, err
	}

	next.assignee = d.withUnitDetails(journal.Assignee{Unit: unit, Role: to.Owner, Office: office})
	assignee := d.withLastOfficer(next)

	// A confidential case must not go to a unit in which nobody may read it. Skip this check for an automatic
	// transition, because no person is there to act on the refusal.
	if next.choice.isAutomatic {
		return assignee, nil
	}
	return assignee, d.checkSomebodyIsLeft(assignee, "")
}

// nextUnits returns the units to which a transition may give the case in role. Work that goes from a division's officer
// to its head stays in the officer's unit, so that nobody can bypass their own head. That does not apply if the unit has
// no head but the actor, or none who may read the case, as when a denunciation accuses the head.
func (d *env) nextUnits(role string) []string {
	bound, own := d.c.UnitsFor(d.m, d.view, role), d.c.Assignee.Unit
	rank, division := procedure.SplitRole(d.c.Assignee.Role)
	isSubmitted := rank == procedure.RankOfficer && role == procedure.RankHead+"@"+division
	if !isSubmitted || !slices.Contains(bound, own) || !d.rules().SubmitsToOwnHead() {
		return bound
	}

	canReview := func(head string) bool {
		isActor := d.cmd != nil && head == d.cmd.Actor
		return !isActor && d.readsOnArrival(head, journal.Assignee{Unit: own, Role: role})
	}
	if slices.ContainsFunc(d.view.OfficersInRole(own, role), canReview) {
		return []string{own}
	}
	return bound
}

// defaultUnit returns the unit that should get the case in the given role if the command names no unit. bound lists the
// units that have the role. The result may be "" or missing from that list, so the caller must check it.
//
// The default is normally the unit that last had the case in the role. The exception is a move between two roles of one
// department or agency, as from officer@finance to head@finance. The case then stays in its current unit if that unit
// has the new role and either:
//
//   - the case comes from an officer, and so should reach that officer's own head; or
//   - the normal default is not in the list.
func (d *env) defaultUnit(role string, bound []string) string {
	last := d.view.CurrentUnit(d.c.Fold.LastUnit(role))

	_, body := procedure.SplitRole(role)
	heldRank, heldBody := procedure.SplitRole(d.c.Assignee.Role)
	canStay := body != "" && body == heldBody && slices.Contains(bound, d.c.Assignee.Unit)
	if canStay && (heldRank == procedure.RankOfficer || !slices.Contains(bound, last)) {
		return d.c.Assignee.Unit
	}
	return last
}

// pickUnit chooses the unit that gets a case or a request. The bound parameter lists the candidates, which are the
// units that have the given role. In order of preference, pickUnit returns:
//
//   - the unit named in the command;
//   - the only candidate;
//   - the default given in last, such as the unit that had the case before, if it is a candidate;
//   - the first candidate, if the engine or the applicant is acting, because neither can be expected to choose.
//
// Otherwise it refuses the command, and asks for a unit in the input field with the given key. It also refuses if there
// are no candidates, or if the command names a unit that is not a candidate.
func (d *env) pickUnit(key string, bound []string, named, last, role string, choice unitChoice) (string, error) {
	title := d.m.Role(role).Title
	refuse := func(reason i18n.Text) error {
		return withArg(d.refuse(casefile.CodeNameTheUnit, reason, bound...), "role", role)
	}

	switch {
	case len(bound) == 0:
		return "", refuse(textUnbound(title))
	case named != "" && !slices.Contains(bound, named):
		return "", withFieldError(refuse(textNotBound(d.unitTitle(named), title)), key, casefile.Invalid)
	case len(bound) == 1:
		return bound[0], nil
	case named != "":
		return named, nil
	case slices.Contains(bound, last):
		return last, nil
	case choice.isAutomatic, d.cmd.Actor == journal.Applicant:
		return bound[0], nil
	}
	return "", withFieldError(refuse(textNameOne(title)), key, casefile.Missing)
}

var textOwnHead = i18n.T("your work goes to the head of your own unit; name no other unit, or forward the case first")
