package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Blockage describes the steps of a confidential case that nobody can do, because the officers who could are excluded.
// For example, excluding the chair blocks the conclusion of a denunciation. The case goes on if another officer gets
// the role and is admitted, if it is passed to another authority, or if an auditor lifts the exclusion.
type Blockage struct {
	// Steps lists the blocked steps among the current step and those that can follow it, nearest first.
	Steps []*procedure.State
	// Officers lists, in sorted order, the excluded officers who could do one of the steps.
	Officers []string
	// Closed lists the current step's transitions that are not possible, because they lead only to blocked steps.
	Closed []*procedure.Transition
	// WayOut is the transition that passes the case to another authority: the current step's own if an officer can
	// surely make it, and otherwise [Referral], which a child case lacks. It is nil if there is neither, or if the case
	// can reach its result without the blocked steps.
	WayOut *procedure.Transition
}

// BlockageOf returns the steps of the open case c that exclusions block at the time now, or nil if there are none.
func BlockageOf(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, now time.Time) *Blockage {
	d := env{m: m, org: org, c: c}
	d.setView(calendar.Later(now, c.At))
	return d.blockageFrom(m.State(c.State), c.ExcludedOfficers())
}

// blockageFrom returns the steps that nobody can do once the case is in the state start, if the given officers are
// excluded. It returns nil if there are none.
func (d *env) blockageFrom(start *procedure.State, excluded []string) *Blockage {
	if !d.m.Confidential || len(excluded) == 0 || d.c.Ended() {
		return nil
	}

	var blockage Blockage
	for _, state := range d.statesFrom(start, nil) {
		if state.Final() || d.isStaffed(state, excluded) {
			continue
		}

		// A step that lacks an officer for another reason, such as a vacancy, has nobody to restore.
		missed := slices.DeleteFunc(slices.Clone(excluded), func(officer string) bool {
			others := slices.DeleteFunc(slices.Clone(excluded), func(other string) bool { return other == officer })
			return !d.isStaffed(state, others)
		})
		if len(missed) > 0 {
			blockage.Steps = append(blockage.Steps, state)
			blockage.Officers = append(blockage.Officers, missed...)
		}
	}
	if len(blockage.Steps) == 0 {
		return nil
	}

	blockage.Officers = slices.Compact(slices.Sorted(slices.Values(blockage.Officers)))
	if d.c.Started() {
		start = d.m.State(d.c.State)
	}
	isOpen := func(b procedure.Branch) bool { return !slices.Contains(blockage.Steps, d.m.State(b.To)) }
	for _, trans := range start.Transitions {
		if isManual(trans) && !slices.ContainsFunc(trans.Branches, isOpen) {
			blockage.Closed = append(blockage.Closed, trans)
		}
	}
	blockage.WayOut = d.wayOut(start, blockage.Steps, excluded)
	return &blockage
}

// statesFrom returns start and the states that can follow it, nearest first, without going on from a state in blocked.
// It ignores the conditions of transitions.
func (d *env) statesFrom(start *procedure.State, blocked []*procedure.State) []*procedure.State {
	states := []*procedure.State{start}
	for i := 0; i < len(states); i++ {
		if slices.Contains(blocked, states[i]) {
			continue
		}
		for _, trans := range states[i].Transitions {
			for j := range trans.Branches {
				if to := d.m.State(trans.Branches[j].To); to != nil && !slices.Contains(states, to) {
					states = append(states, to)
				}
			}
		}
	}
	return states
}

// wayOut returns the value for [Blockage.WayOut], for a case that is in state.
func (d *env) wayOut(state *procedure.State, blocked []*procedure.State, excluded []string) *procedure.Transition {
	isResult := func(s *procedure.State) bool { return s.Outcome == procedure.Done }
	if slices.ContainsFunc(d.statesFrom(state, blocked), isResult) {
		return nil
	}

	for _, trans := range state.Transitions {
		if d.surelyPassesOn(state, trans, excluded) {
			return trans
		}
	}
	if !d.rules().RefersBlockedCases() || d.c.Parent.Case != "" { // no desk has received a child case
		return nil
	}
	return Referral(d.m)
}

// surelyPassesOn reports whether an officer who is not excluded can now pass the case to another authority by trans,
// whatever the case's values are.
func (d *env) surelyPassesOn(state *procedure.State, trans *procedure.Transition, excluded []string) bool {
	branch := &trans.Branches[0]
	to := d.m.State(branch.To)
	passesOn := to != nil && to.Outcome == procedure.Transferred
	isUnconditional := trans.When == nil && branch.When == nil
	isPossible := isManual(trans) && !isUsedUp(d.c, trans) && !d.c.Suspended()
	hasOfficer := func(party string) bool { return len(d.officersFor(state, party, excluded)) > 0 }
	return passesOn && isUnconditional && isPossible &&
		slices.ContainsFunc(trans.By, hasOfficer) && d.hasMaker(state, trans, excluded)
}

// isStaffed reports whether the case could get through state without the excluded officers. Somebody must be able to
// hold the step, and to make one of its onward transitions, if it has any.
func (d *env) isStaffed(state *procedure.State, excluded []string) bool {
	if len(d.officersFor(state, procedure.ByAssignee, excluded)) == 0 {
		return false
	}

	hasOnward := false
	for _, trans := range state.Transitions {
		isOnward := func(b procedure.Branch) bool { return d.m.IsOnward(state, trans, &b) }
		if !slices.ContainsFunc(trans.Branches, isOnward) {
			continue
		}
		if trans.Automatic() || d.hasMaker(state, trans, excluded) {
			return true
		}
		hasOnward = true
	}
	return !hasOnward
}

// hasMaker reports whether anybody but the excluded officers could make trans in state, given the separation of duties.
func (d *env) hasMaker(state *procedure.State, trans *procedure.Transition, excluded []string) bool {
	isIndependent := func(officer string) bool {
		return !slices.ContainsFunc(d.c.Fold.Actions, func(made casefile.Action) bool {
			return made.Person == officer && slices.Contains(trans.NotBy, made.Event)
		})
	}
	return slices.ContainsFunc(trans.By, func(party string) bool {
		isOutsider := party != procedure.ByAssignee && d.m.Role(party) == nil // such as the applicant
		return isOutsider || slices.ContainsFunc(d.officersFor(state, party, excluded), isIndependent)
	})
}

// officersFor returns the officers who could act as party in state, which is a role or [procedure.ByAssignee]. It
// leaves out the excluded officers, and those who were appointed after the opening and have not been admitted.
func (d *env) officersFor(state *procedure.State, party string, excluded []string) (officers []string) {
	role := party
	if party == procedure.ByAssignee {
		role = state.Owner
	}
	units := d.c.UnitsFor(d.m, d.view, role)
	if role == state.Owner && state.Name == d.c.State { // only the unit that has the case can do the current step
		role, units = d.c.Assignee.Role, []string{d.c.Assignee.Unit}
	}

	for _, unit := range units {
		for _, officer := range d.view.OfficersInRole(unit, role) {
			post := casefile.RoleUnit{Role: role, Unit: unit}
			mayRead := !d.c.Started() || d.hasGrant(officer) || d.hasHadSinceOpening(officer, post)
			if mayRead && !slices.Contains(excluded, officer) {
				officers = append(officers, officer)
			}
		}
	}
	return officers
}

// MayLift reports whether person may now lift an exclusion from the confidential case c; see [journal.EventLift].
func MayLift(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person string, now time.Time) bool {
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: person}}
	d.setView(calendar.Later(now, c.At))
	_, err := d.authoriseLift(now)
	return err == nil
}

// liftable returns the officers whose exclusion blocks a step.
func (d *env) liftable() []string {
	if blockage := d.blockageFrom(d.m.State(d.c.State), d.c.ExcludedOfficers()); blockage != nil {
		return blockage.Officers
	}
	return nil
}

func (d *env) authoriseLift(time.Time) (string, error) {
	actor := d.cmd.Actor
	switch {
	case !d.m.Confidential || !d.rules().LiftsExclusions():
		return "", d.refuse(casefile.CodeNoSuchTransition, textNotConfidential)
	case d.cmd.For != "" || d.isOpenTo(actor) || d.c.IsExcluded(actor) || !d.isAuditor(actor):
		return "", d.refuse(casefile.CodeNotYours, textMayNotLift)
	case len(d.liftable()) == 0:
		return "", d.refuse(casefile.CodeNoSuchTransition, textNothingToLift)
	}
	return "", nil
}

func (d *env) liftForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, d.officerField(labelLifted, d.liftable()))
	return refused
}

// lift ends the exclusion of d.cmd.Officer, and records that in e. The officer gets back any access that they had, and
// otherwise becomes a reader once the case is at their step.
func (d *decider) lift(e *journal.Entry) error {
	e.Kind = journal.Lifted
	e.Officer = d.cmd.Officer
	if !slices.Contains(d.liftable(), e.Officer) {
		return d.refuse(casefile.CodeNeeds, textBadLifted, casefile.OfficerName)
	}
	return d.emit(e)
}

var (
	labelLifted = i18n.T("Officer whose exclusion to lift")

	textMayNotLift    = i18n.T("only an auditor who neither reads this case nor is excluded from it may lift an exclusion; the auditor must have been appointed before the case was opened, or belong to another district")
	textNothingToLift = i18n.T("an exclusion can be lifted only if it leaves nobody for a step of the case")
	textBadLifted     = i18n.T("choose an officer whose exclusion leaves nobody for a step of the case")
)
