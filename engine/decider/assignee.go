package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// assigneeRoleTitle returns the title of the role in which the case is held.
func (d *env) assigneeRoleTitle() i18n.Text {
	if d.c.Assignee.Role == organisation.AnyRole {
		return d.m.Role(d.m.State(d.c.State).Owner).Title
	}
	return d.m.Role(d.c.Assignee.Role).Title
}

// withUnitDetails returns h with its unit's current division and level.
func (d *env) withUnitDetails(h journal.Assignee) journal.Assignee {
	if unit := d.view.Unit(h.Unit); unit != nil {
		h.Division = unit.Division
		h.Level = unit.Level
	}
	return h
}

// nextAssignee returns who holds the case after a transition. named is the unit that the command names, or "".
func (d *decider) nextAssignee(next transitionPlan, named string) (journal.Assignee, error) {
	to := next.to
	// Nobody holds an ended case, so a named unit is refused rather than silently ignored.
	if to.Final() {
		if named != "" {
			return journal.Assignee{}, d.refuseUnit(casefile.UnitName)
		}
		return journal.Assignee{}, nil
	}
	// The district's bindings of roles do not apply to some opinions, such as one that another district has asked for.
	// The unit that was asked holds those.
	if d.isHeldInAnyRole() {
		return d.askedAssignee(next, named)
	}

	bound := d.c.UnitsFor(d.m, d.view, to.Owner)
	named = d.view.CurrentUnit(named) // the successor, if the unit has been dissolved
	if next.choice.isAutomatic && !slices.Contains(bound, named) {
		named = "" // a parent may name a unit that is not bound here
	}
	last := d.defaultUnit(to.Owner, bound)
	// An applicant cannot take their case away from the unit that has dealt with it, as long as that unit is bound.
	avoidsLast := named != "" && named != last && slices.Contains(bound, last)
	if avoidsLast && d.cmd.Actor == journal.Applicant {
		return journal.Assignee{}, d.refuseNotNeeded(casefile.UnitName)
	}

	// If another office has to do the step, the unit only follows up, so nobody has to choose it. The first stands in
	// for a last unit that is missing or no longer bound.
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

	// A confidential case needs a reader in its next unit. Only a person can act on a refusal that says so.
	if next.choice.isAutomatic {
		return assignee, nil
	}
	return assignee, d.checkSomebodyIsLeft(assignee, "")
}

// defaultUnit returns the unit that gets the case in a role if the command names none, provided that it is among bound.
// As a rule, that is the unit which last held the case in the role. Between the ranks of one body, the case stays in its
// unit instead if an officer submits it, or if it has no unit to return to.
func (d *env) defaultUnit(role string, bound []string) string {
	last := d.view.CurrentUnit(d.c.Fold.LastUnit(role))
	if d.isBeforeEdition6() {
		return last
	}

	_, body := procedure.SplitRole(role)
	heldRank, heldBody := procedure.SplitRole(d.c.Assignee.Role)
	canStay := body != "" && body == heldBody && slices.Contains(bound, d.c.Assignee.Unit)
	if canStay && (heldRank == procedure.RankOfficer || !slices.Contains(bound, last)) {
		return d.c.Assignee.Unit
	}
	return last
}

// pickUnit chooses among the units bound to a role. It refuses if there are none, or if the named unit is not one of
// them. It picks the only one, else the named unit, else last, which as a rule has had the case before, if it is still
// bound. Failing that, it picks the first if no person is there to choose or the actor is an applicant, who does not
// know the office. Anybody else is asked to name a unit, under the given key.
func (d *env) pickUnit(key string, bound []string, named, last, role string, choice unitChoice) (string, error) {
	title := d.m.Role(role).Title
	refuse := func(reason i18n.Text) error {
		return withArg(d.refuse(casefile.CodeNameTheUnit, reason, bound...), "role", role)
	}

	switch {
	case len(bound) == 0:
		return "", refuse(textUnbound(title))
	case named != "" && !slices.Contains(bound, named):
		return "", blame(refuse(textNotBound(d.unitTitle(named), title)), key, casefile.Invalid)
	case len(bound) == 1:
		return bound[0], nil
	case named != "":
		return named, nil
	case last != "" && slices.Contains(bound, last):
		return last, nil
	case choice.isAutomatic, d.cmd.Actor == journal.Applicant:
		return bound[0], nil
	}
	return "", blame(refuse(textNameOne(title)), key, casefile.Missing)
}
