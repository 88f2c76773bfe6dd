package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// authorise checks that the actor may act under a by list, which names the roles and other parties that may make
// a move. It returns whom the actor acts for.
func (d *env) authorise(by []string, now time.Time) (whom string, err error) {
	// An officer may enter a move for the applicant only if the list includes both of them.
	actor := d.cmd.Actor
	actsForApplicant := d.cmd.For == journal.Applicant && journal.IsOfficer(actor)
	if actsForApplicant && slices.Contains(by, procedure.ByApplicant) && d.allows(by, actor) {
		return journal.Applicant, nil
	}

	isAllowed := func(person string) bool { return d.allows(by, person) }
	if whom, ok := d.findPrincipal(now, isAllowed); ok {
		return whom, nil
	}
	return "", d.refuseActor(by)
}

// findPrincipal returns whom the actor acts for, such that this person passes the test: the
// officer in Command.For, else the actor ("" is returned), else the first officer that the
// actor substitutes for. In a confidential case that has been opened, each officer involved must be a reader.
func (d *env) findPrincipal(now time.Time, passes func(person string) bool) (whom string, ok bool) {
	qualifies := func(person string) bool { return passes(person) && d.isOpenTo(person) }
	actor := d.cmd.Actor
	named := d.cmd.For

	// The engine passes no test of a person. authorise handles acting for the applicant, who has no substitute. An
	// officer who may not read a confidential case cannot work on it in a reader's name either.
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

// refuseActor returns the refusal for an actor whom the by list does not include.
func (d *env) refuseActor(by []string) error {
	refusal := d.refuse(casefile.CodeNotYours, textNotYours(d.m, by))

	// An officer of another district is not in this register, so it cannot tell whether they are serving.
	actor := d.cmd.Actor
	isLocalOfficer := journal.IsOfficer(actor) && !strings.Contains(actor, ":")
	if d.cmd.For == "" && isLocalOfficer && !d.view.IsServing(actor) {
		refusal = d.refuseWithNames(casefile.CodeNotYours, textNotServing(actor))
	}

	asRefusal(refusal).Args = d.notYoursArgs(by)
	return refusal
}

// allows reports whether the by list includes a person in their own right.
func (d *env) allows(by []string, person string) bool {
	if isOfOtherDistrict := strings.Contains(person, ":"); isOfOtherDistrict {
		return d.allowsOtherDesk(by)
	}
	if person == journal.Applicant || person == journal.Parent || person == journal.Program {
		return slices.Contains(by, person) // a by list names these by their ids
	}

	for _, party := range by {
		switch party {
		case procedure.ByApplicant, procedure.ByParent, procedure.ByProgram:
			// These include no officer.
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

// overseesAny reports whether an officer heads a unit whose officers the by list includes, or a unit above it.
func (d *env) overseesAny(by []string, officer string) bool {
	oversees := func(unit string) bool { return d.view.Oversees(officer, unit) }
	return slices.ContainsFunc(by, func(party string) bool {
		if party == procedure.ByAssignee {
			return oversees(d.c.Assignee.Unit)
		}
		return d.m.Role(party) != nil && slices.ContainsFunc(d.c.UnitsFor(d.m, d.view, party), oversees)
	})
}

// isAssignee reports whether an officer has the holder's role in the holding unit, and the case is not locked to
// somebody else.
func (d *env) isAssignee(officer string) bool {
	assignee := d.c.Assignee
	isLockedToOther := assignee.IsLocked() && assignee.Officer != officer
	return !isLockedToOther && assignee.Unit != "" && d.view.HasRole(officer, assignee.Unit, assignee.Role)
}

// hasRole reports whether an officer has a role in a unit that is bound to it.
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

// checkRestrictions checks the separation of duties for the actor and the person they act for: not_by, and that
// nobody gives an opinion for which they asked or answers for an office that has the request. It also checks that a
// program stays within its tasks, and that the move is not used up (at_most).
func (d *env) checkRestrictions(transition *procedure.Transition, whom string) error {
	// A sender who can name any actor could evade not_by under a colleague's name. The applicant and a program each
	// have one fixed id, so this concerns only officers.
	if d.cmd.IsUnwitnessed && len(transition.NotBy) > 0 && journal.IsOfficer(d.cmd.Actor) {
		return d.refuse(casefile.CodeSeparation, textUnwitnessed)
	}
	if err := d.checkNotAsker(whom); err != nil {
		return err
	}
	if err := d.checkNotLeftToOffice(transition, whom); err != nil {
		return err
	}

	// Tasks is nil for a sender that is not limited to particular tasks.
	isLimitedProgram := d.cmd.Actor == journal.Program && d.cmd.Tasks != nil
	if isLimitedProgram && !slices.Contains(d.cmd.Tasks, d.c.Task(d.m)) {
		return withArg(d.refuse(casefile.CodeNotYours, textOtherTask), "by", strings.Join(transition.By, ","))
	}

	// not_by bars whoever has made one of the listed moves.
	for _, earlier := range d.c.Fold.Actions {
		byActor := earlier.Person == d.cmd.Actor
		byPrincipal := whom != "" && earlier.Person == whom
		if (byActor || byPrincipal) && slices.Contains(transition.NotBy, earlier.Event) {
			refusal := d.refuseWithNames(casefile.CodeSeparation, textSeparation(d.m, earlier), earlier.Event)
			return withArg(refusal, "officer", earlier.Person)
		}
	}

	// checkRepeatedRequest limits the input of a repeated request.
	mayRepeat := !d.isBeforeEdition7() && mayOnlyRepeat(d.c, transition)
	if hasReachedAtMost(d.c, transition) && !mayRepeat {
		return d.refuseAtMost(transition, textAtMost(transition))
	}
	return nil
}

// requirePrincipal is findPrincipal that refuses the command, with the given reason, if it finds nobody.
func (d *env) requirePrincipal(now time.Time, passes func(string) bool, reason i18n.Text) (whom string, err error) {
	if whom, ok := d.findPrincipal(now, passes); ok {
		return whom, nil
	}
	return "", d.refuse(casefile.CodeNotYours, reason)
}

var byAssignee = []string{procedure.ByAssignee}

// mayNote reports whether a person has a role of the procedure. The applicant has none: nobody could answer their note.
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

// isConcerned reports whether a serving officer is a party to a question or heads a
// unit that is.
func (d *env) isConcerned(person string, q *journal.Question) bool {
	return d.view.IsServing(person) && slices.ContainsFunc(q.Parties, func(h journal.Assignee) bool {
		return h.Officer == person || d.view.Leads(person, h.Unit)
	})
}

// leadsHoldingUnit reports whether an officer heads the unit that holds the case, or
// that held it last if it has ended. The heads of a dissolved unit's successors count
// too.
func (d *env) leadsHoldingUnit(officer string) bool {
	unit := d.c.Assignee.Unit
	if d.c.Ended() {
		unit = d.c.Fold.FinalUnit
	}
	return d.view.Leads(officer, unit)
}

// MayAnswer returns a test of whether a person may answer a question about a case, in their own right or as a
// substitute. whom is as in Command.For.
func MayAnswer(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person, whom string, now time.Time,
) func(journal.Question) bool {
	return func(q journal.Question) bool {
		cmd := &Command{Event: journal.EventAnswer, Actor: person, For: whom, Questions: []journal.Question{q}}
		d := env{m: m, org: org, c: c, cmd: cmd}
		d.setView(now)

		_, err := d.authoriseAnswer(now)
		return err == nil
	}
}

// Access tells why a person may read the personal values, reasons and notes of a case.
type Access uint8

// The kinds of access, from none to the closest.
const (
	NoAccess     Access = iota
	LeaderAccess        // they head a unit above one that received or held the case
	MemberAccess        // they are the applicant, or serve in such a unit or in its successor
)

// AccessOf returns the access of a person to a case, in their own right or as a substitute.
// A confidential case gives MemberAccess to its readers, and no access to any other officer.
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

// isMember reports whether a person has MemberAccess in their own right.
func (d *env) isMember(person string) bool {
	if person == journal.Applicant {
		return true
	}

	servesIn := func(unit string) bool { return d.view.IsMember(person, unit) }
	return slices.ContainsFunc(d.heldUnits(), func(unit string) bool {
		return servesIn(unit) || slices.ContainsFunc(d.view.Successors(unit), servesIn)
	})
}
