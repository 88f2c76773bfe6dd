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

// takesStatedSupply reports whether the actor may state, with this transition, an earlier time at which the applicant
// actually came (Command.Stated). An officer needs this to record a visit after the fact.
//
// The case must be waiting for the applicant, and the transition must be able to end that wait. It must either lead to
// a non-final state, or stay in the state and accept a requested document.
func (d *env) takesStatedSupply(trans *procedure.Transition) bool {
	if d.c.Wait != procedure.WaitsForApplicant {
		return false
	}

	// Only an officer can attest when the applicant came. The actor is journal.Engine when options are listed for
	// nobody in particular.
	if !journal.IsOfficer(d.cmd.Actor) && d.cmd.Actor != journal.Engine {
		return false
	}
	if d.m.NextOpenState(trans) != nil {
		return true
	}

	// The transition leads to no other open state, so it can end the wait only by bringing the last document. That
	// makes the assignee responsible from the stated time. Do not allow this at another district's counter, because the
	// assignee could not have known of the visit.
	if d.isByOtherDesk() {
		return false
	}
	// The last document ends the wait only if the transition stays in the state and does not suspend the case. The
	// state must also have exactly one transition that continues the case; see awaitsApplicant.
	if trans.Suspends != nil || !awaitsApplicant(d.m, d.c) || !staysInState(trans) {
		return false
	}
	return slices.ContainsFunc(d.c.Lacks, func(name string) bool { return acceptsInputOrExtra(d.m, d.c, trans, name) })
}

// isByOtherDesk reports whether the actor is an officer of another district, who serves the applicant at that
// district's counter. Such an actor has the form "district:id".
func (d *env) isByOtherDesk() bool { return strings.Contains(d.cmd.Actor, ":") }

// supplyField returns the optional form field in which an officer enters when the applicant actually came. The time
// must lie between the start of the wait for the applicant and now.
func (d *env) supplyField(now time.Time) Field {
	from, _ := d.supplyBounds(d.c, now)
	field := d.statedField(labelCameAt, from, now)
	field.Need = Optional
	return field
}

// checkStatedSupply validates Command.Stated, the optional time at which an officer says that the applicant actually
// came. It refuses the command if trans does not accept such a time, or if the time is before the case began to wait
// for the applicant or after now.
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

// stateSupply handles a visit of the applicant that an officer records after the fact. If the command states when the
// applicant actually came (Command.Stated), it sets e.Gap to the period from then until the entry. The timers resume or
// restart from that earlier time. Unlike a correction, this needs no confirmation by a unit head, because it gives the
// office no extra time.
//
// The to parameter is the next state, or nil if the case stays in its state.
func (d *env) stateSupply(e *journal.Entry, to *procedure.State) error {
	stated := d.cmd.Stated
	if stated.IsZero() {
		return nil
	}

	e.Gap = journal.Gap{From: stated, To: e.At}
	if staysInWait := to == nil; staysInWait {
		// Charge the period to nobody here. The next entry (journal.Supplied) will end the wait, and make the assignee
		// responsible from the stated time.
		return d.checkCompletesSupply()
	}

	// Charge the delay in recording the visit to the assignee, unless the applicant came to another district's counter.
	// Then nobody in this district could have recorded it sooner.
	if !d.isByOtherDesk() {
		e.Gap.Assignee = d.c.Assignee
	}
	return nil
}

// checkCompletesSupply refuses the command unless it brings all the remaining requested documents.
//
// It is called when an officer states when the applicant came, with a transition that stays in the waiting state. Such
// a time is accepted only if the visit ended the wait.
func (d *env) checkCompletesSupply() error {
	isMissing := func(name string) bool { return !d.hasInput(name) }
	if !d.c.Fold.AwaitsDocuments || !awaitsApplicant(d.m, d.c) || slices.ContainsFunc(d.c.Lacks, isMissing) {
		return d.refuseUnwanted(textWaitGoesOn, casefile.StatedName)
	}
	return nil
}

var textWaitGoesOn = i18n.T("documents are still missing; enter the time at which the applicant came only when you record the last missing document")

func textTakesNoReceipt(trans *procedure.Transition) i18n.Text {
	return i18n.T("the action «%s» does not accept a time of receipt; an officer can enter one only with an action that ends a wait for the applicant. If the application itself arrived earlier than recorded, ask for a correction of its time of receipt", trans.Title)
}
