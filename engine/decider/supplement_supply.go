package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// takesStatedSupply reports whether a move may state when the applicant came. It must be able to end the wait for
// them: it leads on to an open state, or it stays and takes a requested document.
func (d *env) takesStatedSupply(trans *procedure.Transition) bool {
	if d.c.Wait != procedure.WaitsForApplicant {
		return false
	}

	// Only an officer can attest when the applicant came. In a list of options, the actor Engine means anybody.
	if !journal.IsOfficer(d.cmd.Actor) && d.cmd.Actor != journal.Engine {
		return false
	}
	if d.m.NextOpenState(trans) != nil {
		return true
	}

	// Of the remaining moves, only one that stays in the wait can qualify. It would make the holder owe work from the
	// stated time, which is unfair if the documents were at the desk of another district.
	if d.isByOtherDesk() {
		return false
	}
	// Documents end a wait by themselves only if the case stays in it, is not suspended, and has one move to go on with.
	if trans.Suspends != nil || !awaitsApplicant(d.m, d.c) || !staysInState(trans) {
		return false
	}
	return slices.ContainsFunc(d.c.Lacks, func(name string) bool { return acceptsInputOrExtra(d.m, d.c, trans, name) })
}

// isByOtherDesk reports whether a move is made at the desk of another district, whose officers act as "district:id".
func (d *env) isByOtherDesk() bool { return strings.Contains(d.cmd.Actor, ":") }

// supplyField returns the optional field in which an officer states when the applicant came.
func (d *env) supplyField(now time.Time) Field {
	from, _ := d.supplyBounds(d.c, now)
	field := d.statedField(labelCameAt, from, now)
	field.Need = Optional
	return field
}

// checkStatedSupply checks the time at which the command says that the applicant came, if it states one.
func (d *env) checkStatedSupply(trans *procedure.Transition, now time.Time) error {
	stated := d.cmd.Stated
	if stated.IsZero() {
		return nil
	}

	if !d.takesStatedSupply(trans) {
		return d.refuseUnwanted(textTakesNoReceipt(trans), casefile.StatedName)
	}
	if from, _ := d.supplyBounds(d.c, now); stated.Before(from) || stated.After(now) {
		bounds := textOutsideWait(d.minute(from), d.minute(now))
		return d.refuse(casefile.CodeNeeds, i18n.T("%s, or leave that time empty", bounds), casefile.StatedName)
	}
	return nil
}

// stateSupply records the time at which the command says that the applicant came as the gap of the move. The
// timers then resume or restart at that time. No head confirms it, because it gains the office no time.
func (d *env) stateSupply(e *journal.Entry, to *procedure.State) error {
	stated := d.cmd.Stated
	if stated.IsZero() { // stating the time is optional
		return nil
	}

	e.Gap = journal.Gap{From: stated, To: e.At}
	if staysInWait := to == nil; staysInWait {
		// This gap needs no holder. Once the move is accepted, a Supplied entry follows it, and makes the holder owe
		// work from the stated time.
		return d.checkCompletesSupply()
	}

	// The holder is charged with the time from the applicant's coming to this move. But if the applicant came to
	// another district's desk, nobody in this district could have entered it sooner.
	if !d.isByOtherDesk() {
		e.Gap.Assignee = d.c.Assignee
	}
	return nil
}

// checkCompletesSupply refuses the stated time of a staying move, unless the move brings the last of the requested
// documents and so ends the wait.
func (d *env) checkCompletesSupply() error {
	isMissing := func(name string) bool { return !d.hasInput(name) }
	if !d.c.Fold.AwaitsDocuments || !awaitsApplicant(d.m, d.c) || slices.ContainsFunc(d.c.Lacks, isMissing) {
		return d.refuseUnwanted(textWaitGoesOn, casefile.StatedName)
	}
	return nil
}

var textWaitGoesOn = i18n.T("documents are still missing; enter the time at which the applicant came only when you record the last missing document")

func textTakesNoReceipt(trans *procedure.Transition) i18n.Text {
	return i18n.T("«%s» does not accept a time of receipt; an officer can enter when the applicant came only with an action that ends a wait for the applicant. If the application itself came earlier, ask for a correction of its time of receipt", trans.Title)
}
