package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// takesStatedSupply reports whether an officer may backdate the transition to the time when the applicant came to the
// office, for example to bring missing documents. The officer gives that time in Command.Stated.
//
// The case must be waiting for the applicant, and the transition must be able to end that wait. It can do so by leading
// to a non-final state, or by staying in the state and accepting a requested document.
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

	// The only other way to end the wait is to deliver the last missing document. Do not backdate a delivery at another
	// district's counter, because the assignee would become responsible for the case before they could have known of
	// the delivery.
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

// supplyField returns the optional form field for the actual time of an applicant's visit, for example to bring missing
// documents. The time cannot be in the future, or before the case began to wait for the applicant.
func (d *env) supplyField(now time.Time) Field {
	from, _ := d.supplyBounds(d.c, now)
	field := d.statedField(labelCameAt, from, now)
	field.Need = Optional
	return field
}

// checkStatedSupply validates the optional Command.Stated. An officer who records an applicant's visit afterwards uses
// that field for the actual time of the visit.
//
// The command is refused if trans does not accept such a time. It is also refused unless the time lies between the
// start of the wait for the applicant and now.
func (d *env) checkStatedSupply(trans *procedure.Transition, now time.Time) error {
	stated := d.cmd.Stated
	if stated.IsZero() {
		return nil
	}

	if !d.takesStatedSupply(trans) {
		return d.refuseUnwanted(textTakesNoTime(trans), casefile.StatedName)
	}
	if from, _ := d.supplyBounds(d.c, now); stated.Before(from) || stated.After(now) {
		bounds := textOutsideWait(d.minute(from), d.minute(now))
		return d.refuse(casefile.CodeNeeds, i18n.T("%s, or leave that time empty", bounds), casefile.StatedName)
	}
	return nil
}

// stateSupply handles an applicant's visit, such as to bring missing documents, that an officer records after the fact.
// The time of the visit is d.cmd.Stated. stateSupply sets e.Gap to the period from then until the journal entry e, so
// that the timers count from the visit. No unit head has to confirm this, because it gives the office no extra time.
//
// destination is the next state, or nil if the case stays in its state.
func (d *env) stateSupply(e *journal.Entry, destination *procedure.State) error {
	stated := d.cmd.Stated
	if stated.IsZero() {
		return nil
	}

	e.Gap = journal.Gap{From: stated, To: e.At}
	if staysInWait := destination == nil; staysInWait {
		// Blame nobody for the gap yet. The next entry (journal.Supplied) will end the wait for the applicant, and make
		// the assignee responsible from the time of the visit.
		return d.checkCompletesSupply()
	}

	// Blame the assignee for recording the visit late. The exception is a visit to another district's counter, which
	// nobody in this district could have recorded sooner.
	if !d.isByOtherDesk() {
		e.Gap.Assignee = d.c.Assignee
	}
	return nil
}

// checkCompletesSupply refuses the command unless it supplies every document that the case is still awaiting from the
// applicant.
//
// It is called when an officer backdates the arrival of documents without changing the case's state. Only the final
// delivery may be backdated in this way.
func (d *env) checkCompletesSupply() error {
	isMissing := func(name string) bool { return !d.hasInput(name) }
	if !d.c.Fold.AwaitsDocuments || !awaitsApplicant(d.m, d.c) || slices.ContainsFunc(d.c.Lacks, isMissing) {
		return d.refuseUnwanted(textWaitGoesOn, casefile.StatedName)
	}
	return nil
}

// partOfSupplement returns the requested documents that a note hands in, because the applicant will bring the others
// later. Such a note needs no reason. The result is nil for any other command, and if no document would be left to
// bring, because only a transition ends the wait. It omits a document that no transition lets the actor accept.
func (d *env) partOfSupplement(now time.Time) (part []procedure.Need) {
	isMissing := func(name string) bool { return !d.hasInput(name) }
	mayTakePart := d.cmd.Event == journal.EventNote && d.rules().TakesPartOfSupplement() && !d.c.Suspended()
	if !mayTakePart || !slices.ContainsFunc(d.c.Lacks, isMissing) {
		return nil
	}

	for _, name := range d.c.Lacks {
		mayAccept := func(trans *procedure.Transition) bool {
			_, err := d.authorise(trans.By, now)
			return err == nil && acceptsInputOrExtra(d.m, d.c, trans, name)
		}
		if !isMissing(name) && slices.ContainsFunc(d.m.State(d.c.State).Transitions, mayAccept) {
			part = append(part, procedure.Need{Name: name})
		}
	}
	return part
}

// notesWholeSupplement reports whether the command is a note that hands in every document that is still awaited.
func (d *env) notesWholeSupplement() bool {
	isMissing := func(name string) bool { return !d.hasInput(name) }
	return d.cmd.Event == journal.EventNote && d.rules().TakesPartOfSupplement() &&
		len(d.c.Lacks) > 0 && !slices.ContainsFunc(d.c.Lacks, isMissing)
}

var textNoteEndsNoWait = i18n.T("a note can hand in only some of the requested documents; no other is missing, so record the supplement instead")

var textWaitGoesOn = i18n.T("documents are still missing; enter the time at which the applicant came only when you record the last missing document")

func textTakesNoTime(trans *procedure.Transition) i18n.Text {
	return i18n.T("the action “%s” does not accept an earlier time; only an action that ends a wait for the applicant does. If a result was ready on paper earlier, enter it first, and then ask for a correction of the time of the result. If the application arrived earlier, ask for a correction of its time of receipt", trans.Title)
}
