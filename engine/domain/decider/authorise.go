package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// authorise returns a refusal unless the command's actor may act as one of the given roles or other parties, such as
// "applicant". On success, it returns the person on whose behalf the actor acts: the applicant, an absent officer, or
// "" for the actor themselves.
func (d *env) authorise(by []string, now time.Time) (onBehalfOf string, err error) {
	// An officer may act for the applicant only if the list includes both the officer's role and the applicant.
	actor := d.cmd.Actor
	actsForApplicant := d.cmd.For == journal.Applicant && journal.IsOfficer(actor)
	if actsForApplicant && slices.Contains(by, procedure.ByApplicant) && d.allows(by, actor) {
		return journal.Applicant, nil
	}

	isAllowed := func(person string) bool { return d.allows(by, person) }
	if onBehalfOf, ok := d.findPrincipal(now, isAllowed); ok {
		return onBehalfOf, nil
	}
	return "", d.refuseActor(by)
}

// findPrincipal finds the person on whose authority the actor sends the command. The callback reports whether a person
// has the necessary authority. The results are:
//
//   - "" and true, if the actor has it;
//   - an absent officer and true, if that officer has it and the actor is their substitute;
//   - false, if nobody qualifies.
//
// If Command.For names an officer, only that officer is considered. In a confidential case, both the actor and the
// absent officer must have access.
func (d *env) findPrincipal(now time.Time, passes func(person string) bool) (onBehalfOf string, ok bool) {
	qualifies := func(person string) bool { return passes(person) && d.isOpenTo(person) }
	actor := d.cmd.Actor
	named := d.cmd.For

	// The engine is not a person, so it never qualifies. Acting for the applicant is handled by authorise. An officer
	// without access to a confidential case cannot work on it as a substitute either.
	switch {
	case actor == journal.Engine || named == journal.Applicant || d.isShutOut(actor):
		return "", false
	case !journal.IsOfficer(actor): // only an officer can act for somebody else
		return "", named == "" && qualifies(actor)
	case named != "":
		return named, d.view.IsSubstitute(actor, named, now) && qualifies(named)
	case qualifies(actor):
		return "", true
	}

	for _, absent := range d.view.StandsInFor(actor, now) {
		if qualifies(absent) {
			return absent, true
		}
	}
	return "", false
}

// refuseActor returns the refusal for an actor who is not allowed to send the command. allowed lists the roles and
// other parties that may send it. The refusal names those parties, or says that the actor is not on the district's
// staff.
func (d *env) refuseActor(allowed []string) error {
	refusal := d.refuse(casefile.CodeNotYours, textNotYours(d.m, allowed))

	// Skip the staff check for an officer of another district ("district:id"), who is not in this district's
	// configuration log.
	actor := d.cmd.Actor
	isLocalOfficer := journal.IsOfficer(actor) && !strings.Contains(actor, ":")
	if d.cmd.For == "" && isLocalOfficer && !d.view.IsServing(actor) {
		refusal = d.refuseWithNames(casefile.CodeNotYours, textNotServing(actor))
	}

	asRefusal(refusal).Args = d.notYoursArgs(allowed)
	return refusal
}

// allows reports whether the person matches any of the given roles or other parties, such as "applicant". It ignores
// any rights that the person has as the substitute of an absent officer.
func (d *env) allows(by []string, person string) bool {
	if isOfOtherDistrict := strings.Contains(person, ":"); isOfOtherDistrict {
		return d.allowsOtherDesk(by)
	}
	if person == journal.Applicant || person == journal.Parent || person == journal.Program {
		return slices.Contains(by, person) // these actors have fixed IDs, which appear in by literally
	}

	for _, party := range by {
		switch party {
		case procedure.ByApplicant, procedure.ByParent, procedure.ByProgram:
			// These parties never match an officer.
		case procedure.ByAssignee:
			if d.isAssignee(person) {
				return true
			}
		default: // a role of the procedure
			if d.hasRole(person, party) {
				return true
			}
		}
	}
	return false
}

// overseesAny reports whether the officer supervises any of the given parties to the case, such as a role or the
// assignee. To supervise a party, the officer must head its unit or a unit above it.
func (d *env) overseesAny(by []string, officer string) bool {
	oversees := func(unit string) bool { return d.view.Oversees(officer, unit) }
	return slices.ContainsFunc(by, func(party string) bool {
		if party == procedure.ByAssignee {
			return oversees(d.c.Assignee.Unit)
		}
		return d.m.Role(party) != nil && slices.ContainsFunc(d.c.UnitsFor(d.m, d.view, party), oversees)
	})
}

// isAssignee reports whether officer may act as the case's assignee. The officer must have the assigned role in the
// assigned unit, and the case must not be locked to somebody else. A case is locked to an officer who claims it, or to
// whom a head assigns it.
func (d *env) isAssignee(officer string) bool {
	assignee := d.c.Assignee
	isLockedToOther := assignee.IsLocked() && assignee.Officer != officer
	return !isLockedToOther && d.view.HasRole(officer, assignee.Unit, assignee.Role)
}

// hasRole reports whether the officer has the given role in one of the units that can handle this case. If the case is
// a request for an opinion that anybody in the assigned unit may answer, any role in that unit is enough; see
// isHeldInAnyRole.
func (d *env) hasRole(officer, role string) bool {
	if d.isHeldInAnyRole() {
		return d.view.HasRole(officer, d.c.Assignee.Unit, organisation.AnyRole)
	}

	for _, unit := range d.c.UnitsFor(d.m, d.view, role) {
		if d.view.HasRole(officer, unit, role) {
			return true
		}
	}
	return false
}

// checkRestrictions makes the remaining checks on an actor who has the right role for the transition. onBehalfOf is the
// person whom the actor represents, or "". The command is refused if:
//
//   - either person made an earlier transition that is listed in transition.NotBy, as when an officer would approve
//     their own draft;
//   - either person would be answering their own request for an opinion;
//   - the transition is for another office to make, and that office is still working on it;
//   - the actor is a program that is not permitted to do the current task;
//   - the transition has already been made as often as the procedure allows (at_most).
func (d *env) checkRestrictions(transition *procedure.Transition, onBehalfOf string) error {
	// IsUnwitnessed means that the sender can name any actor, so an officer could evade NotBy by using a colleague's
	// name. There is no such risk if the actor is the applicant or a program, because each has one fixed ID.
	if d.cmd.IsUnwitnessed && len(transition.NotBy) > 0 && journal.IsOfficer(d.cmd.Actor) {
		return d.refuse(casefile.CodeSeparation, textUnwitnessed)
	}
	if err := d.checkNotAsker(onBehalfOf); err != nil {
		return err
	}
	if err := d.checkNotLeftToOffice(transition, onBehalfOf); err != nil {
		return err
	}

	// Tasks is nil for a sender that is not limited to particular tasks.
	isLimitedProgram := d.cmd.Actor == journal.Program && d.cmd.Tasks != nil
	if isLimitedProgram && !slices.Contains(d.cmd.Tasks, d.c.Task(d.m)) {
		return withArg(d.refuse(casefile.CodeNotYours, textOtherTask), "by", strings.Join(transition.By, ","))
	}

	// NotBy bars whoever has made one of the listed transitions.
	for _, earlier := range d.c.Fold.Actions {
		byActor := earlier.Person == d.cmd.Actor
		byPrincipal := earlier.Person == onBehalfOf // Person is never ""
		if (byActor || byPrincipal) && slices.Contains(transition.NotBy, earlier.Event) {
			refusal := d.refuseWithNames(casefile.CodeSeparation, textSeparation(d.m, earlier), earlier.Event)
			return withArg(refusal, "officer", earlier.Person)
		}
	}

	// A request for documents may be repeated once beyond at_most. checkRepeatedRequest restricts which documents it
	// may ask for.
	if hasReachedAtMost(d.c, transition) && !mayOnlyRepeat(d.c, transition) {
		return d.refuseAtMost(transition, textAtMost(transition))
	}
	return nil
}

// requirePrincipal refuses the command with the given reason unless the callback accepts either the actor, or an absent
// officer for whom the actor is a substitute. It returns that absent officer, or "" if the actor qualifies personally.
// See findPrincipal.
func (d *env) requirePrincipal(
	now time.Time, passes func(string) bool, reason i18n.Text,
) (onBehalfOf string, err error) {
	if onBehalfOf, ok := d.findPrincipal(now, passes); ok {
		return onBehalfOf, nil
	}
	return "", d.refuse(casefile.CodeNotYours, reason)
}

var byAssignee = []string{procedure.ByAssignee}

// mayNote reports whether person may add a note to the case. An officer needs a role in a unit that can handle this
// case; see [env.hasRole]. The applicant may not add a note, because nobody could reply to it.
func (d *env) mayNote(person string) bool {
	if !journal.IsOfficer(person) {
		return false
	}

	for i := range d.m.Roles {
		if d.hasRole(person, d.m.Roles[i].Name) {
			return true
		}
	}
	return false
}

// leadsHoldingUnit reports whether officer heads the unit to which the case is assigned. For an ended case, that is the
// last unit that had the case. If the unit has been dissolved, the heads of its successors qualify.
func (d *env) leadsHoldingUnit(officer string) bool {
	unit := d.c.Assignee.Unit
	if d.c.Ended() {
		unit = d.c.Fold.FinalUnit
	}
	return d.view.Leads(officer, unit)
}

// Access says whether, and on what grounds, a person may read the personal data, reasons and notes of a case.
type Access uint8

// The levels of access to a case's personal data, from the weakest connection with the case to the strongest.
const (
	NoAccess Access = iota
	// LeaderAccess means that the person heads a unit above a unit that received or held the case.
	LeaderAccess
	// MemberAccess means that the person is the applicant, or works in a unit that received or held the case, or in a
	// successor of such a unit.
	MemberAccess
)

// AccessOf returns the grounds, if any, on which a person may read the personal data of c at the given time. Somebody
// who substitutes for an absent officer also has that officer's access.
//
// If c is confidential, an officer has MemberAccess if they were admitted to the case as a reader, and otherwise
// NoAccess.
func AccessOf(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person string, now time.Time) Access {
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: person}}
	d.setView(now)

	if m.Confidential && c.Started() && journal.IsOfficer(person) && d.isOpenTo(person) {
		return MemberAccess
	}
	if _, ok := d.findPrincipal(now, d.isMember); ok {
		return MemberAccess
	}
	if _, ok := d.findPrincipal(now, d.isLeader); ok {
		return LeaderAccess
	}
	return NoAccess
}

// isMember reports whether person is the applicant, or works in a unit that received or held the case, or in a
// successor of such a unit. These people have [MemberAccess].
func (d *env) isMember(person string) bool {
	if person == journal.Applicant {
		return true
	}

	servesIn := func(unit string) bool { return d.view.IsMember(person, unit) }
	return slices.ContainsFunc(d.heldUnits(), func(unit string) bool {
		return servesIn(unit) || slices.ContainsFunc(d.view.Successors(unit), servesIn)
	})
}
