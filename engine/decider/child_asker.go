package decider

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// Nobody answers their own question. The request for an opinion records its askers, and the opinion is closed to them
// for everything that could decide the answer: its moves, claiming, forwarding and corrections. They may still read it,
// add notes and, as heads, assign it to somebody else.

// askersOf returns the ChildRequest.Askers of an opinion that the draft requests. Whoever asked an earlier round stays
// an asker. Otherwise they could have a colleague repeat the question, and then lift the objection themselves.
func (d *env) askersOf(e *journal.Entry, name string) []string {
	// If no officer makes the move, as when it is automatic, the question comes from the last one who moved the case.
	by := casefile.MoverOf(e)
	if by.Actor == "" {
		by = d.c.Fold.LastMover
	}

	// The officer who holds the case counts too, or they could have a colleague ask and then answer themselves.
	askers := []string{by.Actor, by.Principal, d.c.Assignee.Officer}
	for i := range d.c.Children {
		if earlier := &d.c.Children[i]; earlier.Name == name {
			askers = append(askers, earlier.Askers...)
		}
	}

	askers = slices.DeleteFunc(askers, func(officer string) bool { return officer == "" })
	if len(askers) == 0 {
		return nil // no officer was involved; a decoded entry has nil then too, and not an empty list
	}
	slices.Sort(askers)
	return slices.Compact(askers)
}

// checkNotAsker refuses the command if its actor, or the officer for whom they act, has asked for this opinion.
func (d *env) checkNotAsker(whom string) error {
	if len(d.c.Askers) == 0 || !journal.IsOfficer(d.cmd.Actor) {
		return nil
	}

	// A sender who can name any actor could be an asker under a colleague's name.
	if d.cmd.IsUnwitnessed {
		return d.refuse(casefile.CodeSeparation, textUnwitnessed)
	}
	return cmp.Or(d.refuseIfAsker(d.cmd.Actor), d.refuseIfAsker(whom))
}

// unlessAsker passes on the result of an authorisation, unless checkNotAsker refuses the command.
func (d *env) unlessAsker(whom string, err error) (string, error) {
	if err != nil {
		return "", err
	}
	return whom, d.checkNotAsker(whom)
}

// refuseIfAsker returns the refusal of not_by if an officer has asked for this opinion, and otherwise nil.
func (d *env) refuseIfAsker(officer string) error {
	if !d.c.IsAsker(officer) {
		return nil
	}

	reason := func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s asked for this opinion, so someone else must deal with it", nameOf(officer))
	}
	return withArg(d.refuseWithNames(casefile.CodeSeparation, reason, journal.EventOpen), "officer", officer)
}

// isHeldInAnyRole reports whether the case is an opinion to which this district's bindings do not apply. If another
// district has asked for it, a role of the same name may mean something else here. No district binds the role of an
// advisory opinion, and the desk that records an office's answer does not have that office's role.
func (d *env) isHeldInAnyRole() bool {
	isFromElsewhere := d.c.Parent.District != d.c.District
	return d.m.IsOpinion() && (isFromElsewhere || d.m.IsAdvisory() || d.c.AtDesk != "")
}

// askedAssignee returns the unit that a request names, in [organisation.AnyRole].
func (d *decider) askedAssignee(next transitionPlan, named string) (journal.Assignee, error) {
	// A request to the district in a field names no unit, and goes to the first that is bound to the opinion's role.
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
