package decider

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
)

// checkConfidential refuses the command if the case is confidential and the actor is an officer who has no access to
// it. The check is skipped for a form or preview that ignores who the actor is ([WaiveBy]).
func (d *env) checkConfidential() error {
	// Let through the commands that an auditor may send without having access. They check the sender themselves.
	isForAuditors := journal.IsOpenToAuditors(d.cmd.Event) && d.c.Started() && d.builtin() != nil
	if d.waive&WaiveBy != 0 || d.isOpenTo(d.cmd.Actor) || isForAuditors {
		return nil
	}
	return d.refuse(casefile.CodeNotYours, textConfidential)
}

// mayExclude reports whether the given officer may bar somebody from a confidential case, such as a colleague whom a
// complaint accuses. The caller must check that the officer has access to the case.
//
// In an open case, this right belongs only to the assignee and to the officers of the desk that received the
// application. An ended case has no assignee, so every officer with access has the right.
func (d *env) mayExclude(officer string) bool {
	return journal.IsOfficer(officer) && (d.c.Ended() || d.isAssignee(officer) || d.received(officer))
}

// excludable returns the serving officers who are not yet barred from this confidential case.
func (d *env) excludable() []string { return slices.DeleteFunc(d.view.People(), d.c.IsExcluded) }

func (d *env) authoriseExclude(now time.Time) (string, error) {
	if !d.m.Confidential {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNotConfidential)
	}
	return d.requirePrincipal(now, d.mayExclude, textMayNotExclude)
}

func (d *env) excludeForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, d.officerField(labelExcluded, d.excludable()))
	if o.Access != nil && d.cmd.Officer != "" {
		o.Access.Blockage = d.blockageFrom(d.m.State(d.c.State), append(d.c.ExcludedOfficers(), d.cmd.Officer))
	}
	return refused
}

// exclude bars d.cmd.Officer from a confidential case, and records that in the new journal entry e. If the case is
// assigned to that officer, it returns to the unit's queue. The exclusion takes effect even if it blocks a step,
// because the case may concern the only officer who can do that step; see [Blockage].
func (d *decider) exclude(e *journal.Entry) error {
	e.Kind = journal.Excluded
	e.Officer = d.cmd.Officer

	if !slices.Contains(d.excludable(), e.Officer) {
		return d.refuse(casefile.CodeNeeds, textBadExcluded, casefile.OfficerName)
	}
	// At the receiving desk, only the officer who opened the case may exclude others. The case may be an accusation
	// against a colleague, who must not be able to lock the others out.
	author := cmp.Or(e.For, e.Actor)
	if excludesOther := e.Officer != author; excludesOther && d.isColleagueOfOpener(author) {
		return d.refuse(casefile.CodeNotYours, textOnlyOpenerExcludes)
	}
	if !d.rules().LiftsExclusions() {
		if err := d.checkSomebodyIsLeft(e.Assignee, e.Officer); err != nil {
			return err
		}
	}

	if e.Assignee.Officer == e.Officer {
		e.Assignee = e.Assignee.WithOfficer("")
	}
	return d.emit(e)
}

// takeExclusion bars d.cmd.Officer from a confidential child case, because the officer has been barred from its parent.
// It does nothing if the case is not confidential or the officer is barred already.
//
// The bar cannot be refused, even if it leaves nobody with access to the child. An auditor must then give somebody
// access.
func (d *decider) takeExclusion(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventExclude)
	}
	if !d.m.Confidential {
		return nil
	}
	return d.bar(now, journal.Parent, d.cmd.Officer)
}

// bar excludes officers without asking anybody, unless they are excluded already. actor is [journal.Parent] or
// [journal.Engine].
func (d *decider) bar(now time.Time, actor string, officers ...string) error {
	for _, officer := range officers {
		if d.c.IsExcluded(officer) {
			continue
		}

		e := d.draft(now, journal.Excluded)
		e.Event = journal.EventExclude
		e.Actor = actor
		e.Officer = officer
		if e.Assignee.Officer == officer {
			e.Assignee = e.Assignee.WithOfficer("")
		}
		if err := d.emit(e); err != nil {
			return err
		}
	}
	return nil
}

// isColleagueOfOpener reports whether officer works at the desk that received this confidential case, but the case was
// opened by another officer who still has access. Such a colleague may be the person whom the case accuses, and so is
// not allowed to bar others from the case.
func (d *env) isColleagueOfOpener(officer string) bool {
	isOpener := slices.Contains(d.c.Fold.Actions, casefile.Action{Event: journal.EventOpen, Person: officer})
	if isOpener || !d.received(officer) {
		return false
	}

	return slices.ContainsFunc(d.c.Fold.Actions, func(made casefile.Action) bool {
		return made.Event == journal.EventOpen && journal.IsOfficer(made.Person) && d.isOpenTo(made.Person)
	})
}

// checkSomebodyIsLeft prevents a confidential case from getting stuck where nobody can see it. It returns a refusal if
// the assignee's unit has officers in the assignee's role, but none of them would have access.
//
// It is called before the case is handed over. Editions that cannot lift an exclusion also call it before an officer is
// excluded, and pass that officer as excluding. An opening is never refused, because the office must record a report
// even if it concerns everybody at the first step.
func (d *env) checkSomebodyIsLeft(assignee journal.Assignee, excluding string) error {
	if !d.m.Confidential || !d.c.Started() {
		return nil
	}

	officers := d.view.OfficersInRole(assignee.Unit, assignee.Role)
	reads := func(officer string) bool { return d.readsOnArrival(officer, assignee) }
	stillReads := func(officer string) bool { return officer != excluding && reads(officer) }
	if len(officers) == 0 || slices.ContainsFunc(officers, stillReads) {
		return nil
	}

	// Allow an exclusion if none of the officers had access anyway, because it makes nothing worse.
	if excluding != "" && !slices.ContainsFunc(officers, reads) {
		return nil
	}
	return d.refuse(casefile.CodeNameTheUnit, textNobodyLeft)
}

// readsOnArrival reports whether the officer will have access to the case once it is assigned to h. An officer who is
// barred from the case will not. For a confidential case, one of these must also be true:
//
//   - The officer already has access.
//   - The officer has held h.Role in h.Unit ever since the case was opened.
func (d *env) readsOnArrival(officer string, h journal.Assignee) bool {
	if d.c.IsExcluded(officer) {
		return false
	}
	return d.isOpenTo(officer) || d.hasHadSinceOpening(officer, casefile.RoleUnit{Role: h.Role, Unit: h.Unit})
}

// secondReaders returns the officers who can confirm the given correction in a confidential case. They are all the
// officers with access, except the requester and anybody on whose behalf the requester acted.
func (d *env) secondReaders(asked *journal.Correction) []string {
	return slices.DeleteFunc(d.readers(), asked.IsBy)
}

var (
	labelExcluded = i18n.T("Officer to exclude")

	textConfidential       = i18n.T("this case is confidential, and open only to those who work on it")
	textNotConfidential    = i18n.T("the procedure is not confidential, so access to its cases cannot be granted or denied individually")
	textMayNotExclude      = i18n.T("only the receiving unit or the assignee may exclude an officer from a confidential case")
	textOnlyOpenerExcludes = i18n.T("at the desk, only the officer who opened the case may exclude others")
	textErasesEvidence     = i18n.T("the values of a confidential case can be erased only after it has ended")
	textBadExcluded        = i18n.T("choose a current officer who is not yet excluded from this case")
	textNoSecondReader     = i18n.T("a second person must confirm the correction of a confidential case, but nobody else has access to the case; grant access to another officer")
	textNobodyLeft         = i18n.T("no officer who can work on the step would have access to this confidential case; grant access to an officer with the step's role, or send the case to another unit")
)
