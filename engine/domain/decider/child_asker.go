package decider

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// This file stops officers from answering their own requests for an opinion. The request records who asked for the
// opinion (the askers). In the child case that gives the opinion, an asker cannot do anything that could decide the
// answer: make a transition, claim, forward or correct. An asker may still read that case and add notes, and a head may
// still assign it to somebody else.

// askersOf returns, sorted, the officers who count as requesting the named opinion from another office. They may not
// give that opinion themselves. e is the journal entry that makes the request.
//
// Officers who asked for the same opinion earlier are included. This stops an officer who got an unfavourable answer
// from having a colleague ask again, and then answering that request themselves.
func (d *env) askersOf(e *journal.Entry, name string) []string {
	// If no officer makes this transition, as when it is automatic, the last officer who made a transition counts as
	// asking.
	by := casefile.ActorsOf(e)
	if by.Actor == "" {
		by = d.c.Fold.LastActors
	}

	// The assigned officer counts too, because otherwise they could have a colleague ask, and then give the opinion
	// themselves.
	askers := []string{by.Actor, by.Principal, d.c.Assignee.Officer}
	for i := range d.c.Children {
		if earlier := &d.c.Children[i]; earlier.Name == name {
			askers = append(askers, earlier.Askers...)
		}
	}

	askers = slices.DeleteFunc(askers, func(officer string) bool { return officer == "" })
	if len(askers) == 0 {
		return nil // return nil and not an empty list, to match an entry decoded from the journal
	}
	slices.Sort(askers)
	return slices.Compact(askers)
}

// checkNotAsker stops officers from answering their own request for an opinion. If the case is such a request, it
// refuses a command sent by or on behalf of an officer who asked. onBehalfOf is the officer whom the actor represents.
func (d *env) checkNotAsker(onBehalfOf string) error {
	if len(d.c.Askers) == 0 || !journal.IsOfficer(d.cmd.Actor) {
		return nil
	}

	if d.cmd.IsUnwitnessed && !d.rules().TrustsServicesWithOpinions() {
		return d.refuse(casefile.CodeSeparation, textUnwitnessed)
	}
	return cmp.Or(d.refuseIfAsker(d.cmd.Actor), d.refuseIfAsker(onBehalfOf))
}

// unlessAsker takes the results of an authorisation check, and adds a further check: the actor must not be answering
// their own request for an opinion. See checkNotAsker.
func (d *env) unlessAsker(onBehalfOf string, err error) (string, error) {
	if err != nil {
		return "", err
	}
	return onBehalfOf, d.checkNotAsker(onBehalfOf)
}

// refuseIfAsker returns a separation-of-duties refusal if the case is a request for an opinion and officer is one of
// those who asked for it. Otherwise it returns nil.
func (d *env) refuseIfAsker(officer string) error {
	if !d.c.IsAsker(officer) {
		return nil
	}

	reason := func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s asked for this opinion, so someone else must deal with it", nameOf(officer))
	}
	return withArg(d.refuseWithNames(casefile.CodeSeparation, reason, journal.EventOpen), "officer", officer)
}

// isHeldInAnyRole reports whether the case is a request for an opinion that any officer of the receiving unit may
// answer. Normally the officer needs a role that the procedure names. No role is required if:
//
//   - the request comes from another district, where the role's name may mean something else;
//   - the request names a unit but no role, as an ad hoc one does; or
//   - the unit only enters the answer of an outside office (AtDesk).
func (d *env) isHeldInAnyRole() bool {
	isFromElsewhere := d.c.Parent.District != d.c.District
	return d.m.IsOpinion() && (isFromElsewhere || d.m.AsksChosenUnit() || d.c.AtDesk != "")
}

// askedAssignee returns the assignee for a case that asks the given unit for its opinion. It is used when any officer
// of that unit may answer; see isHeldInAnyRole.
//
// The assignee is that unit, or its successor if it was dissolved, with the role [organisation.AnyRole]. askedAssignee
// returns a refusal if there is no such unit.
func (d *decider) askedAssignee(next transitionPlan, named string) (journal.Assignee, error) {
	// A request that is addressed only to a district names no unit. Use the first unit that has the role which owns the
	// destination state.
	if bound := d.view.BoundUnits(d.m.Name, next.to.Owner); named == "" && len(bound) > 0 {
		named = bound[0]
	}

	unit := d.view.CurrentUnit(named)
	if d.view.Unit(unit) == nil {
		return journal.Assignee{}, d.refuse(casefile.CodeNameTheUnit, textUnbound(d.m.Role(next.to.Owner).Title))
	}
	office := d.officeIn(next.to, next.choice)
	return d.withUnitDetails(journal.Assignee{Unit: unit, Role: organisation.AnyRole, Office: office}), nil
}
