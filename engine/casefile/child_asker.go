package casefile

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Nobody answers their own question. The request for an opinion records its askers, and the opinion is closed to them
// for everything that could decide the answer: its moves, claiming, forwarding and corrections. They may still read it,
// add notes and, as heads, assign it to somebody else.

// mover is the officer who made a move, and the officer for whom they made it. Either may be "".
type mover struct{ actor, principal string }

// moverOf returns the officers who made an entry.
func moverOf(e *Entry) mover {
	var m mover
	if isOfficer(e.Actor) {
		m.actor = e.Actor
	}
	if isOfficer(e.For) {
		m.principal = e.For
	}
	return m
}

// rememberMover records the officer who makes a move, who is the asker of a later move that no officer makes.
func (f *foldState) rememberMover(e *Entry) {
	if e.ByOfficer() && (e.Kind == Opened || e.isMove()) {
		f.lastMover = moverOf(e)
	}
}

// askersOf returns the ChildRequest.Askers of an opinion that the draft requests. Whoever asked an earlier round stays
// an asker. Otherwise they could have a colleague repeat the question, and then lift the objection themselves.
func (d *env) askersOf(e *Entry, name string) []string {
	// If no officer makes the move, as when it is automatic, the question comes from the last one who moved the case.
	by := moverOf(e)
	if by.actor == "" {
		by = d.c.fold.lastMover
	}

	// The officer who holds the case counts too, or they could have a colleague ask and then answer themselves.
	askers := []string{by.actor, by.principal, d.c.Holder.Officer}
	for i := range d.c.Children {
		if earlier := &d.c.Children[i]; earlier.Name == name {
			askers = append(askers, earlier.askers...)
		}
	}

	askers = slices.DeleteFunc(askers, func(officer string) bool { return officer == "" })
	if len(askers) == 0 {
		return nil // no officer was involved; a decoded entry has nil then too, and not an empty list
	}
	slices.Sort(askers)
	return slices.Compact(askers)
}

// AskersIn returns the Case.Askers of the child: those askers who are officers of its lineage, under the ids that they
// have there. lineage holds the districts of that lineage, and parent is the district of the requesting case.
func (r *ChildRequest) AskersIn(lineage []string, parent string) []string {
	var askers []string
	for _, asker := range r.Askers {
		// An officer at the desk of another district has the form "district:id".
		district, id, isElsewhere := strings.Cut(asker, ":")
		if !isElsewhere {
			district = parent
			id = asker
		}

		if slices.Contains(lineage, district) {
			askers = append(askers, id)
		}
	}
	return askers
}

// IsAsker reports whether the case is an opinion that an officer has asked for, and therefore cannot give.
func (c *Case) IsAsker(officer string) bool {
	return slices.Contains(c.Askers, officer)
}

// EligibleOfficers returns the officers who have the holder's role in the holding unit, except the askers of an
// opinion. If there are none, the case is at a vacant desk.
func (c *Case) EligibleOfficers(org *organisation.View) []string {
	return slices.DeleteFunc(org.OfficersInRole(c.Holder.Unit, c.Holder.Role), c.IsAsker)
}

// checkNotAsker refuses the command if its actor, or the officer for whom they act, has asked for this opinion.
func (d *env) checkNotAsker(whom string) error {
	if len(d.c.Askers) == 0 || !isOfficer(d.cmd.Actor) {
		return nil
	}

	// A sender who can name any actor could be an asker under a colleague's name.
	if d.cmd.IsUnwitnessed {
		return d.refuse(CodeSeparation, textUnwitnessed)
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
	return withArg(d.refuseWithNames(CodeSeparation, reason, EventOpen), "officer", officer)
}

// isHeldInAnyRole reports whether the case is an opinion to which this district's bindings do not apply. If another
// district has asked for it, a role of the same name may mean something else here. No district binds the role of an
// advisory opinion, and the desk that records an office's answer does not have that office's role.
func (d *env) isHeldInAnyRole() bool {
	isFromElsewhere := d.c.Parent.District != d.c.District
	return d.m.IsOpinion() && (isFromElsewhere || d.m.IsAdvisory() || d.c.AtDesk != "")
}

// askedHolder returns the unit that a request names, in [organisation.AnyRole].
func (d *decider) askedHolder(next transition, named string) (Holder, error) {
	// A request to the district in a field names no unit, and goes to the first that is bound to the opinion's role.
	if bound := d.view.BoundUnits(d.m.Name, next.to.Owner); named == "" && len(bound) > 0 {
		named = bound[0]
	}

	unit := d.view.CurrentUnit(named)
	if d.view.Unit(unit) == nil {
		return Holder{}, d.refuse(CodeNameTheUnit, textUnbound(d.m.Role(next.to.Owner).Title))
	}
	office := d.officeIn(next.to, next.choice)
	return d.withUnitDetails(Holder{Unit: unit, Role: organisation.AnyRole, Office: office}), nil
}
