package decider

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
)

// checkConfidential refuses an officer who is no reader of a confidential case.
func (d *env) checkConfidential() error {
	isAdmission := d.cmd.Event == journal.EventAdmit && d.builtin() != nil // which has its own check
	if d.waive&WaiveBy != 0 || d.isOpenTo(d.cmd.Actor) || isAdmission {
		return nil
	}
	return d.refuse(casefile.CodeNotYours, textConfidential)
}

// mayExclude reports whether an officer received the case or holds it. Once it has ended, any
// reader may exclude.
func (d *env) mayExclude(officer string) bool {
	return journal.IsOfficer(officer) && (d.c.Ended() || d.isAssignee(officer) || d.received(officer))
}

// excludable returns the serving officers who are not excluded yet.
func (d *env) excludable() []string { return slices.DeleteFunc(d.view.People(), d.c.IsExcluded) }

func (d *env) authoriseExclude(now time.Time) (string, error) {
	if !d.m.Confidential {
		return "", d.refuse(casefile.CodeNoSuchTransition, textNotConfidential)
	}
	return d.requirePrincipal(now, d.mayExclude, textMayNotExclude)
}

func (d *env) excludeForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, d.officerField(labelExcluded, d.excludable()))
	return refused
}

// exclude completes and emits the draft of an exclusion.
func (d *decider) exclude(e *journal.Entry) error {
	e.Kind = journal.Excluded
	e.Officer = d.cmd.Officer

	if !slices.Contains(d.excludable(), e.Officer) {
		return d.refuse(casefile.CodeNeeds, textBadExcluded, casefile.OfficerName)
	}
	// A colleague of the officer who received the case may be the accused, and must not shut others out.
	author := cmp.Or(e.For, e.Actor)
	if excludesOther := e.Officer != author; excludesOther && d.isColleagueOfOpener(author) {
		return d.refuse(casefile.CodeNotYours, textOnlyOpenerExcludes)
	}
	if err := d.checkSomebodyIsLeft(e.Assignee, e.Officer); err != nil {
		return err
	}

	// An excluded officer cannot go on holding the case, so it falls back to their unit.
	if e.Assignee.Officer == e.Officer {
		e.Assignee = e.Assignee.WithOfficer("")
	}
	return d.emit(e)
}

// takeExclusion closes a child case to an officer to whom its parent was closed. That may leave it without a
// reader, until an auditor admits one.
func (d *decider) takeExclusion(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventExclude)
	}
	if !d.m.Confidential || d.c.IsExcluded(d.cmd.Officer) {
		return nil
	}

	e := d.draft(now, journal.Excluded)
	e.Event = journal.EventExclude
	e.Actor = journal.Parent
	e.Officer = d.cmd.Officer
	if e.Assignee.Officer == e.Officer {
		e.Assignee = e.Assignee.WithOfficer("")
	}
	return d.emit(e)
}

// isColleagueOfOpener reports whether an officer could have received the case, but another did who
// may still read it. Any such colleague may be the accused, and must not shut the others out.
func (d *env) isColleagueOfOpener(officer string) bool {
	isOpener := slices.Contains(d.c.Fold.Actions, casefile.Action{Event: journal.EventOpen, Person: officer})
	if isOpener || !d.received(officer) {
		return false
	}

	return slices.ContainsFunc(d.c.Fold.Actions, func(made casefile.Action) bool {
		return made.Event == journal.EventOpen && journal.IsOfficer(made.Person) && d.isOpenTo(made.Person)
	})
}

// checkSomebodyIsLeft refuses to leave a confidential case with a holder of whose officers none can read it,
// because nobody would find it there. excluding is who is about to be excluded, or "".
func (d *env) checkSomebodyIsLeft(assignee journal.Assignee, excluding string) error {
	if !d.m.Confidential {
		return nil
	}

	officers := d.view.OfficersInRole(assignee.Unit, assignee.Role)
	reads := func(officer string) bool { return d.readsOnArrival(officer, assignee) }
	stillReads := func(officer string) bool { return officer != excluding && reads(officer) }
	if len(officers) == 0 || slices.ContainsFunc(officers, stillReads) {
		return nil
	}

	// If the holder has no reader already, an exclusion makes nothing worse.
	if excluding != "" && !slices.ContainsFunc(officers, reads) {
		return nil
	}
	return d.refuse(casefile.CodeNameTheUnit, textNobodyLeft)
}

// readsOnArrival reports whether an officer may read the case once it has reached the role and unit of h.
func (d *env) readsOnArrival(officer string, h journal.Assignee) bool {
	if d.c.IsExcluded(officer) {
		return false
	}
	return d.isOpenTo(officer) || d.hasHadSinceOpening(officer, casefile.RoleUnit{Role: h.Role, Unit: h.Unit})
}

// secondReaders returns the readers of a confidential case, except the one who asked for a correction and the one in
// whose name they asked.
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
	textNobodyLeft         = i18n.T("no officer who can work on that step would have access to this confidential case; grant access to an officer with the step's role, or send the case elsewhere")
)
