package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Actors that are not officers. No officer can act under one of these ids.
const (
	// Engine acts when something falls due by itself.
	Engine = ""
	// Applicant is the applicant of the case or their representative.
	Applicant = "applicant"
	// Parent is the parent case.
	Parent = "parent"
)

// isPerson reports whether an actor is an officer or the applicant.
func isPerson(actor string) bool { return actor != Engine && actor != Parent }

// authorise checks that the actor may act under the by list, and returns whom they act
// for.
func (d *decider) authorise(by []string, now time.Time) (string, error) {
	return d.acting(now, func(person string) bool { return d.allows(by, person) }, by)
}

// acting finds for whom the actor acts so that ok holds of that person.
func (d *decider) acting(now time.Time, ok func(person string) bool, by []string) (string, error) {
	actor, whom := d.cmd.Actor, d.cmd.For
	switch {
	case actor == Engine:
		return "", d.refuse(CodeNotYours, textNotYours(d.m, by))
	case actor == Applicant || actor == Parent:
		if whom == "" && ok(actor) {
			return "", nil
		}
	case whom == Applicant:
		if slices.Contains(by, procedure.ByApplicant) && d.allows(rolesOf(by), actor) {
			return Applicant, nil
		}
	case whom != "":
		if d.view.IsSubstitute(actor, whom, now) && ok(whom) {
			return whom, nil
		}
	case ok(actor):
		return "", nil
	default:
		for _, principal := range d.view.StandsInFor(actor, now) {
			if ok(principal) {
				return principal, nil
			}
		}
	}
	if d.cmd.For == "" && actor != Applicant && actor != Parent && !d.view.IsServing(actor) {
		return "", d.refuseWithNames(CodeNotYours, textNotServing(actor))
	}
	return "", d.refuse(CodeNotYours, textNotYours(d.m, by))
}

// allows reports whether the by list includes a person in their own right.
func (d *decider) allows(by []string, person string) bool {
	for _, b := range by {
		switch {
		case person == Applicant || person == Parent:
			if b == person {
				return true
			}
		case b == procedure.ByApplicant || b == procedure.ByParent:
		case b == procedure.ByHolder:
			if d.isHolder(person) {
				return true
			}
		case d.hasRole(person, b):
			return true
		}
	}
	return false
}

// isHolder reports whether an officer has claimed the case or, if it is unclaimed, has
// the holder's role in the holding unit.
func (d *decider) isHolder(officer string) bool {
	h := d.c.Holder
	return (h.Officer == "" || h.Officer == officer) && h.Unit != "" && d.view.HasRole(officer, h.Unit, h.Role)
}

// hasRole reports whether an officer has a role in a unit that is bound to it.
func (d *decider) hasRole(officer, role string) bool {
	for _, unit := range d.view.BoundUnits(d.m.Name, role) {
		if d.view.HasRole(officer, unit, role) {
			return true
		}
	}
	return false
}

// rolesOf leaves the roles proper of by.
func rolesOf(by []string) []string {
	roles := make([]string, 0, len(by))
	for _, b := range by {
		if b != procedure.ByApplicant && b != procedure.ByParent {
			roles = append(roles, b)
		}
	}
	return roles
}

// checkRestrictions checks the separation of duties (not_by) for the actor and the
// person they act for, and that the move is not used up (at_most).
func (d *decider) checkRestrictions(mv *procedure.Move, whom string) error {
	for _, a := range d.c.fold.actions {
		mine := a.person == d.cmd.Actor || whom != "" && a.person == whom
		if mine && d.waive&WaiveNotBy == 0 && slices.Contains(mv.NotBy, a.event) {
			return d.refuseWithNames(CodeSeparation, textSeparation(d.m, a), a.event)
		}
	}
	if n := countOf(d.c.EventCounts, mv.Event); mv.AtMost > 0 && n >= int64(mv.AtMost) {
		return d.refuse(CodeAtMost, textAtMost(mv))
	}
	return nil
}

// authoriseBuiltin checks that the actor may give the built-in command, and returns whom
// they act for.
func (d *decider) authoriseBuiltin(now time.Time) (string, error) {
	h := d.c.Holder
	switch d.cmd.Event {
	case EventClaim:
		if h.Officer != "" {
			return "", d.refuseWithNames(CodeNotYours, textClaimed(h.Officer))
		}
		return d.authorise(byHolder, now)
	case EventRelease:
		if h.Officer == "" {
			return "", d.refuse(CodeNoSuchMove, textUnclaimed)
		}
		return d.acting(now, func(p string) bool { return p == h.Officer || d.mayAssign(now)(p) }, byHolder)
	case EventAssign:
		whom, err := d.acting(now, d.mayAssign(now), byHolder)
		if err != nil {
			err = d.refuse(CodeNotYours, textHeadOnly)
		}
		return whom, err
	case EventForward, EventHandBack:
		return d.authorise(byHolder, now)
	case EventResume:
		return d.authorise(d.m.State(d.c.State).Move(d.c.Suspension.Event).By, now)
	case EventErase:
		if whom, err := d.acting(now, d.leadsHoldingUnit, byHolder); err == nil {
			return whom, nil
		}
		return "", d.refuse(CodeNotYours, textMayNotErase)
	case EventTakeBack:
		return d.authoriseTakeBack()
	case EventAnswer:
		if q := d.cmd.Question; q == nil || len(q.Parties) == 0 {
			return "", d.refuse(CodeNoFinding, textNoFinding)
		}
		whom, err := d.acting(now, d.isConcerned, byHolder)
		if err != nil {
			err = d.refuse(CodeNotYours, textNotConcerned)
		}
		return whom, err
	}
	whom, err := d.acting(now, d.mayNote, byAnyone)
	if err != nil {
		err = d.refuse(CodeNotYours, textMayNotNote)
	}
	return whom, err
}

// By lists of built-in commands, for the checks and the words of a refusal.
var (
	byHolder = []string{procedure.ByHolder}
	byAnyone = []string{procedure.ByApplicant}
)

// mayAssign returns a test of whether an officer may assign the holding unit's cases at
// now.
func (d *decider) mayAssign(now time.Time) func(officer string) bool {
	return func(officer string) bool { return d.view.MayAssign(officer, d.c.Holder.Unit, now) }
}

// mayNote reports whether a person is the applicant or has a role of the procedure.
func (d *decider) mayNote(person string) bool {
	if person == Applicant || person == Parent {
		return person == Applicant
	}
	for i := range d.m.Roles {
		if d.hasRole(person, d.m.Roles[i].Name) {
			return true
		}
	}
	return false
}

// isConcerned reports whether a serving officer is a party to the question or heads a
// unit that is.
func (d *decider) isConcerned(person string) bool {
	return d.view.IsServing(person) && slices.ContainsFunc(d.cmd.Question.Parties, func(h Holder) bool {
		return h.Officer == person || d.view.Leads(person, h.Unit)
	})
}

// leadsHoldingUnit reports whether an officer heads the unit that holds the case, or
// that held it last if it has ended. The heads of a dissolved unit's successors count
// too.
func (d *decider) leadsHoldingUnit(officer string) bool {
	unit := d.c.Holder.Unit
	if d.c.Ended() {
		unit = d.c.fold.finalUnit
	}
	return d.view.Leads(officer, unit)
}

// MayAnswer reports whether a person may answer a question, in their own right or as a
// substitute. whom is as in Command.For.
func MayAnswer(m *procedure.Machine, org *organisation.Timeline, c *Case, q *Question, person, whom string, now time.Time) bool {
	d := decider{m: m, org: org, c: c, cmd: &Command{Event: EventAnswer, Actor: person, For: whom, Question: q}}
	d.setView(now)
	_, err := d.authoriseBuiltin(now)
	return err == nil
}

// MayRead reports whether a person may read the personal values, reasons and notes of a
// case. The applicant may, and so may the members of any unit that holds or once held
// the case, and their substitutes.
func MayRead(m *procedure.Machine, org *organisation.Timeline, c *Case, person string, now time.Time) bool {
	d := decider{m: m, org: org, c: c, cmd: &Command{Event: EventNote, Actor: person}}
	d.setView(now)
	_, err := d.acting(now, func(p string) bool {
		serves := func(unit string) bool { return d.view.IsMember(p, unit) }
		return p == Applicant || d.inUnitOrSuccessor(c.Holder.Unit, serves) || d.inUnitOrSuccessor(c.fold.finalUnit, serves) ||
			slices.ContainsFunc(c.fold.handovers, func(h lastHandover) bool {
				return d.inUnitOrSuccessor(h.a, serves) || d.inUnitOrSuccessor(h.b, serves)
			})
	}, byAnyone)
	return err == nil
}

func (d *decider) inUnitOrSuccessor(unit string, ok func(unit string) bool) bool {
	return ok(unit) || slices.ContainsFunc(d.view.Successors(unit), ok)
}
