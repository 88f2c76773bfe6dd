package casefile

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Actors that are not officers. No officer can act under one of these ids.
const (
	// Engine is the actor of timers and automatic moves.
	Engine = ""
	// Applicant is the applicant of the case or their representative.
	Applicant = "applicant"
	// Parent is the parent case.
	Parent = "parent"
	// Program is the program that does the task of the case's state.
	Program = "program"
)

// isPerson reports whether an actor sends commands: an officer, the applicant or a program.
func isPerson(actor string) bool { return actor != Engine && actor != Parent }

func isOfficer(actor string) bool { return isPerson(actor) && actor != Applicant && actor != Program }

// authorise checks that the actor may act under the by list, and returns whom they act for.
func (d *decider) authorise(by []string, now time.Time) (whom string, err error) {
	actor := d.cmd.Actor
	if d.cmd.For == Applicant && isOfficer(actor) && slices.Contains(by, procedure.ByApplicant) && d.allows(by, actor) {
		return Applicant, nil
	}
	if whom, ok := d.findPrincipal(now, func(person string) bool { return d.allows(by, person) }); ok {
		return whom, nil
	}
	return "", d.refuseActor(by)
}

// findPrincipal returns whom the actor acts for, such that this person passes the test: the
// officer in Command.For, else the actor ("" is returned), else the first officer that the
// actor substitutes for. In a confidential case both must be readers.
func (d *decider) findPrincipal(now time.Time, passes func(person string) bool) (whom string, ok bool) {
	test := func(person string) bool { return passes(person) && d.isOpenTo(person) }
	actor, named := d.cmd.Actor, d.cmd.For
	switch {
	case actor == Engine || named == Applicant || d.isShutOut(actor):
		return "", false
	case !isOfficer(actor):
		return "", named == "" && test(actor)
	case named != "":
		return named, d.view.IsSubstitute(actor, named, now) && test(named)
	case test(actor):
		return "", true
	}
	for _, absent := range d.view.StandsInFor(actor, now) {
		if test(absent) {
			return absent, true
		}
	}
	return "", false
}

// refuseActor returns the refusal for an actor whom the by list does not include.
func (d *decider) refuseActor(by []string) error {
	refusal := d.refuse(CodeNotYours, textNotYours(d.m, by))
	if actor := d.cmd.Actor; d.cmd.For == "" && isOfficer(actor) && !d.view.IsServing(actor) && !strings.Contains(actor, ":") {
		refusal = d.refuseWithNames(CodeNotYours, textNotServing(actor))
	}
	refusal.(*Refusal).Args = d.notYoursArgs(by)
	return refusal
}

// allows reports whether the by list includes a person in their own right.
func (d *decider) allows(by []string, person string) bool {
	if strings.Contains(person, ":") {
		return d.allowsOtherDesk(by)
	}
	for _, b := range by {
		switch {
		case person == Applicant || person == Parent || person == Program:
			if b == person {
				return true
			}
		case b == procedure.ByApplicant || b == procedure.ByParent || b == procedure.ByProgram:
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

// isHolder reports whether an officer has the holder's role in the holding unit, and the case is not locked to
// somebody else.
func (d *decider) isHolder(officer string) bool {
	h := d.c.Holder
	return (!h.IsLocked() || h.Officer == officer) && h.Unit != "" && d.view.HasRole(officer, h.Unit, h.Role)
}

// hasRole reports whether an officer has a role in a unit that is bound to it.
func (d *decider) hasRole(officer, role string) bool {
	if d.isAskedFromElsewhere() {
		return d.view.HasRole(officer, d.c.Holder.Unit, organisation.AnyRole)
	}
	for _, unit := range d.view.BoundUnits(d.m.Name, role) {
		if d.view.HasRole(officer, unit, role) {
			return true
		}
	}
	return false
}

// checkRestrictions checks the separation of duties (not_by) for the actor and the
// person they act for, and that the move is not used up (at_most).
func (d *decider) checkRestrictions(mv *procedure.Move, whom string) error {
	if d.cmd.IsUnwitnessed && len(mv.NotBy) > 0 && isOfficer(d.cmd.Actor) {
		return d.refuse(CodeSeparation, textUnwitnessed)
	}
	if err := d.checkNotAsker(whom); err != nil {
		return err
	}
	if d.cmd.Tasks != nil && d.cmd.Actor == Program && !slices.Contains(d.cmd.Tasks, d.c.Task(d.m)) {
		return withArg(d.refuse(CodeNotYours, textOtherTask), "by", strings.Join(mv.By, ","))
	}
	for _, a := range d.c.fold.actions {
		mine := a.person == d.cmd.Actor || whom != "" && a.person == whom
		if mine && d.waive&WaiveNotBy == 0 && slices.Contains(mv.NotBy, a.event) {
			return withArg(d.refuseWithNames(CodeSeparation, textSeparation(d.m, a), a.event), "officer", a.person)
		}
	}
	if isUsedUp(d.c, mv) {
		return d.refuseAtMost(mv)
	}
	return nil
}

// requirePrincipal is findPrincipal that refuses the command, with the given reason, if it finds nobody.
func (d *decider) requirePrincipal(now time.Time, test func(person string) bool, otherwise i18n.Text) (whom string, err error) {
	if whom, ok := d.findPrincipal(now, test); ok {
		return whom, nil
	}
	return "", d.refuse(CodeNotYours, otherwise)
}

var byHolder = []string{procedure.ByHolder}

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

// isConcerned reports whether a serving officer is a party to a question or heads a
// unit that is.
func (d *decider) isConcerned(person string, q *Question) bool {
	return d.view.IsServing(person) && slices.ContainsFunc(q.Parties, func(h Holder) bool {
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
func MayAnswer(m *procedure.Machine, org *organisation.Timeline, c *Case, q Question, person, whom string, now time.Time) bool {
	d := decider{m: m, org: org, c: c, cmd: &Command{Event: EventAnswer, Actor: person, For: whom, Questions: []Question{q}}}
	d.setView(now)
	_, err := d.authoriseAnswer(now)
	return err == nil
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
func AccessOf(m *procedure.Machine, org *organisation.Timeline, c *Case, person string, now time.Time) Access {
	d := decider{m: m, org: org, c: c, cmd: &Command{Actor: person}}
	d.setView(now)
	if m.Confidential && c.Started() && isOfficer(person) && d.isOpenTo(person) {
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
func (d *decider) isMember(person string) bool {
	servesIn := func(unit string) bool { return d.view.IsMember(person, unit) }
	return person == Applicant || slices.ContainsFunc(d.heldUnits(), func(unit string) bool {
		return servesIn(unit) || slices.ContainsFunc(d.view.Successors(unit), servesIn)
	})
}

// ReceivingUnit returns the unit whose front desk received a case, or "" if the applicant or a
// parent opened it.
func ReceivingUnit(m *procedure.Machine, org *organisation.Timeline, c *Case) string {
	if posts := receivingPosts(m, org, c); len(posts) > 0 {
		return posts[0].unit
	}
	return ""
}

// receivingPosts returns the roles and units in which the officer who opened a case did so.
// These need not ever hold it. There are none if the applicant or a parent opened it.
// If another district took the case in, they are those of this district's own desk.
func receivingPosts(m *procedure.Machine, org *organisation.Timeline, c *Case) (posts []roleUnit) {
	if district, _ := c.TakenInBy(); district != "" {
		return deskPosts(m, org.At(c.Opened))
	}
	for _, a := range c.fold.actions {
		if a.event == EventOpen {
			posts = append(posts, openingPosts(m, org.At(c.Opened), a.person)...)
		}
	}
	return posts
}

// openingPosts returns the roles and units in which a person may open a case of a procedure.
func openingPosts(m *procedure.Machine, org *organisation.View, person string) (posts []roleUnit) {
	for _, role := range m.Open.By {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if org.HasRole(person, unit, role) {
				posts = append(posts, roleUnit{role, unit})
			}
		}
	}
	return posts
}
