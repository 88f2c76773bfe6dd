package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// takeTransition adds the effects of a transition to the draft, and emits it.
func (d *decider) takeTransition(draft *journal.Entry, next transitionPlan) error {
	transition := next.transition
	draft.Branch = next.branchNumber
	draft.NoTakeBack = transition.NoTakeBack

	if err := d.checkNothingRequired(next.route); err != nil {
		return err
	}
	if err := d.checkMayGoOn(draft, next.route); err != nil {
		return err
	}
	if err := d.issue(draft, transition.Issues); err != nil {
		return err
	}
	if err := d.issue(draft, next.branch.Issues); err != nil {
		return err
	}

	if err := d.moveUntilDates(draft); err != nil {
		return err
	}
	if err := d.extendTimers(draft, next.route); err != nil {
		return err
	}
	if err := d.promiseDate(draft, next.route); err != nil {
		return err
	}

	switch {
	case transition.Suspends != nil:
		if err := d.suspend(draft, transition); err != nil {
			return err
		}
	case next.to == nil:
		return d.stay(draft) // which emits the draft itself, because a second entry may follow
	default:
		if err := d.arrive(draft, next); err != nil {
			return err
		}
	}
	return d.emit(draft)
}

// arrive adds the effects of entering the next state to the draft: holder and timers,
// then either the new visit and its children or the end of the case.
func (d *decider) arrive(draft *journal.Entry, next transitionPlan) error {
	to := next.to
	draft.To = to.Name
	draft.Outcome = to.Outcome
	draft.Wait = to.WaitsFor

	draft.Assignee = next.assignee
	// A case that is at another office waits for it. The state says so already, except in an opinion whose answer the
	// desk records for the office: that state is written as the office's own work.
	if !draft.Assignee.Office.IsZero() {
		draft.Wait = procedure.WaitsForAgency
	}
	d.recordDeparture(draft, next.departure)
	draft.Handover = d.newHandover(draft.Assignee.Party(), next.sendsBack())

	// The timers come before the visit, whose limit may depend on them; see stepLimit.
	if err := d.updateDeclaredTimers(draft, to); err != nil {
		return err
	}

	if to.Final() {
		// No visit is running if the opening itself ends the case.
		if d.c.StepTimer.Active {
			draft.TimerChanges = append(draft.TimerChanges, sla.Change{Timer: sla.StepTimer, Kind: sla.Stop})
		}
		d.notifyChildren(draft)
		return nil
	}

	if err := d.startTimer(draft, sla.StepTimer, d.c.Visits+1, &to.Within, to); err != nil {
		return err
	}
	d.recallSteps(draft)
	return d.requestChildren(draft, to, next.choice)
}

// stay emits the draft of a move without a destination. If it states when the last requested
// documents came, the wait ends at that time.
func (d *decider) stay(e *journal.Entry) error {
	e.Kind = journal.Stayed
	if err := d.startTimersOfTransition(e); err != nil {
		return err
	}

	stated := e.StatedSupply()
	if err := d.emit(e); err != nil {
		return err
	}

	if stated.IsZero() {
		return nil
	}
	return d.endWaitAt(stated)
}

// makeOpening turns the draft into the first entry of the journal.
func (d *decider) makeOpening(e *journal.Entry) {
	// The snapshot of a voided case may carry its receipt and timers, however long ago the void was. Whether this case
	// takes them over depends on the time of its opening.
	d.c.Predecessor.DropUnlessTakenOver(d.cal, e.At)
	casefile.CompleteChain(&d.c.Predecessor, e)

	e.Kind = journal.Opened
	e.Opening = &journal.Opening{
		Case:        d.c.ID,
		District:    d.c.District,
		Key:         d.c.Key,
		Origin:      d.c.Origin,
		Procedure:   d.m.Name,
		Version:     d.m.Version,
		RulesHash:   d.m.RulesHash,
		TextsHash:   d.m.TextsHash,
		Applicant:   d.c.Applicant,
		Parent:      d.c.Parent,
		Follows:     d.c.Follows,
		Predecessor: d.c.Predecessor,
		Tightened:   d.tightenedLimits(),
		Askers:      d.c.Askers,
		Limit:       d.c.Limit,
		Balance:     d.c.Balance,
		AtDesk:      d.c.AtDesk,
		AskedUnit:   d.c.AskedUnit,
	}
	if !d.m.Confidential { // its journal must not tie the applicant to other cases
		e.Opening.Similar = d.cmd.Similar
	}

	// An officer may open a case that lacks documents. The opening only records which, because the request for them is
	// the next command, and Entry.Lacks would count as that request.
	if isIncompleteOpening(d.m, d.c, d.cmd) {
		e.Opening.Lacks = slices.Clone(e.Lacks)
		e.Lacks = e.Lacks[:0]
	}

	// The timers that the opening starts need the limits that the district has shortened. The case has those only once
	// the entry is applied, so they are read from the draft.
	d.draftLimits = &e.Opening.Tightened
}

// issue adds to the draft what its move issues. Unless it is optional, a declared document needs a file, which
// the case holds or the move brings. One that a reissue has withdrawn does not count.
func (d *env) issue(e *journal.Entry, list []procedure.IssuedDocument) error {
	for _, issued := range list {
		if !issued.IsAttachment() { // a standard document, such as the receipt, needs no file
			e.Issued = append(e.Issued, issued)
			continue
		}

		name, isOptional := issued.Document()
		latest := journal.FindDocument(e.Documents, name)
		if latest == nil && !d.c.IsWithdrawn(d.m, name) {
			latest = journal.FindDocument(d.c.Documents, name)
		}

		// A document may have been recorded without a file. WaiveNeeds lets a form or a preview do without one.
		hasFile := latest != nil && latest.Files != ""
		if hasFile {
			e.IssuedFiles = casefile.Upsert(e.IssuedFiles, name, *latest, casefile.NameOfDocument)
		} else if !isOptional && d.waive&WaiveNeeds == 0 {
			return NoFileToIssue(d.m, d.c, e.Event, name)
		}
	}
	return nil
}

// NoFileToIssue returns the refusal of a move that issues a declared document of which the case has no file. Decide
// cannot know that a file was erased, so its caller uses this refusal for that case.
func NoFileToIssue(m *procedure.Machine, c *casefile.Case, event, document string) error {
	d := env{m: m, c: c, cmd: &Command{Event: event}}
	reason := i18n.T("«%s» cannot be issued, because the case has no file for that document", d.titleOf(document))
	return withProblem(d.refuse(casefile.CodeNeeds, reason, document), casefile.Missing)
}
