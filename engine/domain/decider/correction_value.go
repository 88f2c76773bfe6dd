package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// checkCorrect returns why the values of c cannot be corrected, or the zero Text if they can.
func checkCorrect(c *casefile.Case) i18n.Text {
	if c.Voided {
		return textVoided
	}
	if c.IsTransferred() {
		return textTransferred
	}
	return i18n.Text{}
}

// correctNeeds lists what can be corrected in case c, as optional inputs of the correction command. First come the
// values and documents that c has, and then the optional ones that were never supplied. Values that a child case
// returned are left out, because they must be corrected in the child.
func correctNeeds(m *procedure.Machine, c *casefile.Case) []procedure.Need {
	var needs []procedure.Need
	for i := range c.Data {
		if name := c.Data[i].Name; name == procedure.FieldOf(name) { // a list stands for its cells
			needs = append(needs, procedure.Need{Name: name, Optional: true})
		}
	}
	for i := range c.Documents {
		needs = append(needs, procedure.Need{Name: c.Documents[i].Name, Optional: true})
	}
	needs = append(needs, omittedNeeds(m, c)...)

	return slices.DeleteFunc(needs, func(need procedure.Need) bool { return isReturnedByChild(m, c, need.Name) })
}

// isReturnedByChild reports whether case c takes the named field from the answer of a child case that has ended. Such a
// field is corrected in the child, which passes the correction on to c. A child is ignored if c no longer takes values
// from it, for example because it was replaced or cancelled.
func isReturnedByChild(m *procedure.Machine, c *casefile.Case, field string) bool {
	fillsField := func(pair procedure.Pair) bool { return pair.To == field }
	for i := range c.Children {
		child := &c.Children[i]
		answerCounts := child.EndState != "" && c.IsCurrent(child) && child.Rollback != casefile.RollbackDeclined
		if answerCounts && slices.ContainsFunc(returnedFields(m, child), fillsField) {
			return true
		}
	}
	return false
}

// omittedNeeds returns the optional values and documents that could have been given to case c earlier but were not, so
// that a correction can add them. It considers the inputs of the opening and of past transitions. A transition is
// assumed to have been made if both its source state and its event occur in c's history.
func omittedNeeds(m *procedure.Machine, c *casefile.Case) []procedure.Need {
	var omitted []procedure.Need
	add := func(needs []procedure.Need) {
		for _, need := range needs {
			if need.Optional && isOmittedInput(m, c, need.Name) && !procedure.HasNeed(omitted, need.Name) {
				omitted = append(omitted, need)
			}
		}
	}

	for _, state := range m.States {
		for _, transition := range state.Transitions {
			// EventCounts is keyed by event, and several states may use the same event, so also check that the case has
			// been in this state. The counts do not show which branch was taken, so leave out the inputs of branches.
			if casefile.CountOf(c.EventCounts, transition.Event) > 0 &&
				casefile.CountOf(c.StateCounts, state.Name) > 0 {
				add(transition.Needs)
			}
		}
	}

	if c.Parent.Case == "" { // a child case gets these inputs from its parent
		add(m.Open.Needs)
		add(m.Open.Contact)
	}
	return omitted
}

// isOmittedInput reports whether name is a field or document that case c does not have, and that a correction may add.
// A correction may not add a document that is currently requested from the applicant (c.Lacks), or a field that only a
// parent case may fill.
func isOmittedInput(m *procedure.Machine, c *casefile.Case, name string) bool {
	field := m.Field(name)
	lacksValue := field != nil && field.MayFill(procedure.ByOffice) && journal.FindFieldValue(c.Data, name) == nil
	lacksDocument := m.Document(name) != nil && journal.FindDocument(c.Documents, name) == nil &&
		!slices.Contains(c.Lacks, name)
	return lacksValue || lacksDocument
}

// isMinorCorrection reports whether the correction e can take effect without a unit head's confirmation. The case must
// be open, must not be confidential, and must be neither signed nor have a result. The correction must not change:
//
//   - the extension of a deadline;
//   - a field that a guard or time limit reads;
//   - the fee that was paid, its time, or who the applicant of a paid case is;
//   - one of the office's own documents (see isProtected);
//   - a document that was sent to another office, once that office has answered.
func (d *env) isMinorCorrection(e *journal.Entry) bool {
	if d.c.Ended() || d.m.Confidential || d.c.Fold.HasResult || len(e.Correction.Extensions) > 0 {
		return false
	}
	if d.rules().ConfirmsCorrectionsOnceSigned() && d.c.IsSigned(d.m) {
		return false
	}

	changesPayment := e.RecordsFee() || !e.Correction.Stated.IsZero() || d.c.ChangesPayer(d.m, e.Data)
	if changesPayment && d.rules().KeepsPayments() {
		return false
	}

	isReadByRules := func(fieldValue journal.FieldValue) bool { return d.m.Reads(fieldValue.Name) }
	needsHead := func(doc journal.Document) bool {
		return d.isProtected(doc.Name, e.Correction) || d.isSubjectOfAnswer(doc)
	}
	return !slices.ContainsFunc(e.Data, isReadByRules) && !slices.ContainsFunc(e.Documents, needsHead)
}

// isSubjectOfAnswer reports whether another office has already given an answer that may rest on doc. That is so if doc
// is an input to a child case that has ended and has not been replaced. Correcting such a document needs a head's
// confirmation, because that office will never see the corrected version.
func (d *env) isSubjectOfAnswer(doc journal.Document) bool {
	isPassed := func(p procedure.Pair) bool { return p.From == doc.Name }
	return slices.ContainsFunc(d.c.Children, func(ch casefile.Child) bool {
		return !ch.Open() && d.c.IsCurrent(&ch) && slices.ContainsFunc(ch.Declaration(d.m).With, isPassed)
	})
}

// isProtected reports whether the given correction needs a unit head's confirmation to replace the named document.
//
// Only the office's own documents are protected. These are documents that never come from the applicant, such as a
// draft decision, and documents that a transition can issue, even optionally (written "name?").
//
// Such a document needs no confirmation if the case's past transitions show both of these:
//
//   - The officer who asks for the correction is the only person who could have attached it.
//   - It could not have been sent out with a refusal of the application.
func (d *env) isProtected(name string, asked *journal.Correction) bool {
	transitions := []*procedure.Transition{d.m.Open}
	for _, state := range d.m.States {
		transitions = append(transitions, state.Transitions...)
	}

	issuesIt := func(transition *procedure.Transition) bool {
		return transition.MayIssue(procedure.IssuedDocument(name)) ||
			transition.MayIssue(procedure.IssuedDocument(name+"?"))
	}
	if !slices.ContainsFunc(transitions, issuesIt) && !d.m.IsOfficesOwn(name) {
		return false
	}

	filedByRequester := false
	for _, transition := range transitions {
		for _, made := range d.c.Fold.Actions {
			if made.Event != transition.Event || !transition.AcceptsInput(name) {
				continue
			}
			// The document may be a colleague's, or may have been sent out with a refusal.
			if !asked.IsBy(made.Person) || transition.MayIssue(procedure.Refusal) {
				return true
			}
			filedByRequester = true
		}
	}
	// If no recorded transition accepts the document, nothing shows that the requester filed it.
	return !filedByRequester
}

// correct carries out a correction that replaces or adds values and documents, or changes the extension of a deadline.
// The given journal entry already holds the new input. The function adds any resulting changes, such as new time
// limits, and emits the entry or returns a refusal.
func (d *decider) correct(draft *journal.Entry) error {
	if len(draft.Data)+len(draft.Documents)+len(draft.Correction.Extensions) == 0 && draft.Correction.Stated.IsZero() {
		return withProblem(d.refuse(casefile.CodeNeeds, textNameWhat), casefile.Missing)
	}
	if err := cmp.Or(d.checkPaymentTime(draft), d.checkCorrectedAmount(draft)); err != nil {
		return err
	}
	// The case may have come to need a value since the request, or its items may have changed.
	if err := cmp.Or(d.checkRemovals(draft.Data...), d.checkLists(draft)); err != nil {
		return err
	}
	// Refuse a value that is unchanged. The case has only salted hashes of personal values and documents, so a personal
	// value is compared by its hash, and documents are not compared.
	for i := range draft.Data {
		fieldValue := &draft.Data[i]
		old := journal.FindFieldValue(d.c.Data, fieldValue.Name)
		if old != nil && old.Input() == fieldValue.Input() && !fieldValue.IsComputed() && !d.changesList(draft, old.Name) {
			name := procedure.FieldOf(old.Name)
			return withArg(
				d.refuse(casefile.CodeNeeds, textUnchanged(d.titleOf(name)), name),
				"problem", "unchanged",
			)
		}
	}

	// Correct the extensions first, because they are added to any new limit that the values select below. An ended case
	// has no running timer, so correctExtensions refuses to change its extensions.
	if err := d.correctExtensions(draft); err != nil {
		return err
	}

	if err := d.correctPromise(draft); err != nil {
		return err
	}

	d.recordClasses(draft)
	if d.c.Ended() { // an ended case keeps its time limits
		return d.emit(draft)
	}

	if err := d.checkWaitStays(draft); err != nil {
		return err
	}
	if err := d.chooseLimitsAgain(draft); err != nil {
		return err
	}
	return d.emitCorrection(draft)
}

// chooseLimitsAgain updates each active timer for the corrected values in draft, which may select another limit or date.
func (d *decider) chooseLimitsAgain(draft *journal.Entry) error {
	// The current step's limit may be a share of the case's total time, such as one third.
	hasShare := slices.ContainsFunc(d.budget(sla.StepTimer).Limits, isShare)
	for _, name := range d.activeTimers() {
		if hasShare && name == sla.StepTimer { // a share depends on the total, so update it last
			continue
		}
		if err := d.chooseLimitAgain(draft, name); err != nil {
			return err
		}
	}
	if hasShare {
		return d.chooseShareAgain(draft)
	}
	return nil
}

// checkWaitStays refuses a correction e that would shorten the time that the applicant was given to respond. This can
// happen when the case is waiting for the applicant, an automatic transition ends the wait on the date in some field,
// and e moves that date earlier.
func (d *env) checkWaitStays(e *journal.Entry) error {
	if d.c.Wait != procedure.WaitsForApplicant {
		return nil
	}

	for _, transition := range d.m.State(d.c.State).Transitions {
		if !transition.Automatic() {
			continue
		}
		date := journal.FindFieldValue(e.Data, transition.After.Limit.Field())
		if date != nil && d.mayBringDateForward(date) {
			return d.refuse(casefile.CodeTimer, textWaitShrinks, date.Name)
		}
	}
	return nil
}

// mayBringDateForward reports whether correcting a date field would make a deadline earlier. The deadline is computed
// from the field's value. The check keeps a correction from shortening an applicant's time. To be safe, it returns true
// if the new deadline cannot be computed.
func (d *env) mayBringDateForward(date *journal.FieldValue) bool {
	oldDue, _ := d.valueDue(d.c.Value(date.Name), calendar.Ending{})
	newDue, err := d.valueDue(date.Value, calendar.Ending{})
	if err != nil {
		return true
	}
	return newDue.Before(oldDue)
}

// chooseLimitAgain updates the named active timer for the corrected values in the given entry, and adds any timer
// change to that entry. For example, if a procedure allows 10 days for a house and 20 for a factory, correcting the
// kind of building selects the other limit. A timer may also take its due date from a corrected field.
//
// The timer keeps its start, pauses and extensions. Time used in earlier visits to the same step (Balance) is deducted
// from the new limit. No change is made if it would hide lateness or shorten an applicant's time.
func (d *decider) chooseLimitAgain(entry *journal.Entry, name string) error {
	budget := d.budget(name)
	timer := d.draftTimer(entry, name)

	// Find the limit that the old values select. Ignore the error, because a guard that fails on a wrong value must not
	// prevent its correction.
	d.setFacts(nil, "", entry.At)
	oldIndex, _, _ := d.chooseLimit(budget)
	oldDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return err
	}

	// Find the limit that the corrected values select.
	d.setFacts(entry, "", entry.At)
	newIndex, limit, err := d.chooseLimit(budget)
	if err != nil {
		return err
	}

	// The case may have changed since the timer started, so even the old values may now select another limit. Switch
	// only if the correction itself changes the selection, and the timer does not have that limit already.
	choosesOtherLimit := newIndex != oldIndex && newIndex != timer.LimitIndex
	correctsDate := journal.FindFieldValue(entry.Data, timer.Limit.Field()) != nil &&
		entry.Kind != journal.Recomputed // recomputeDates has already moved the timer
	if !choosesOtherLimit && !correctsDate {
		return nil
	}

	var change sla.Change
	timer.Limit = d.withStartDate(timer.Limit)
	if choosesOtherLimit {
		change, err = d.replaceLimit(entry, timer, limit)
		if err != nil {
			return err
		}
		timer.LimitIndex = newIndex
	}
	if err := d.checkStartDate(timer.Limit); err != nil {
		return err
	}
	return d.addCorrectedLimit(entry, timer, change, oldDue)
}

// replaceLimit gives timer the limit that the correction in entry has chosen, with its extensions and without the time
// used in earlier visits. It returns the start of the change that addCorrectedLimit completes.
func (d *decider) replaceLimit(entry *journal.Entry, timer *sla.Timer, limit sla.Limit) (change sla.Change, err error) {
	if !timer.Balance.IsZero() {
		limit = d.leftOf(limit, timer.Balance)
		change.BaseLimit = limit
	}

	unextended := *timer
	unextended.Limit = limit
	if followed := d.followedExtensions(); timer.Name == sla.StepTimer && len(followed) > 0 {
		timer.Limit = limit
		err = d.extendStepAgain(entry, timer, followed, &change)
	} else {
		timer.Limit, err = d.withExtensions(limit, timer)
	}
	if err != nil {
		return sla.Change{}, err
	}

	// If the limit was converted to minutes, convert its base too. Their difference is the time that was granted.
	if timer.Limit.Unit != limit.Unit && d.rules().CountsLimitsAlike() {
		err = d.counter().ConvertToMinutes(&unextended)
		change.BaseLimit = unextended.Limit
	}
	return change, err
}

func isShare(l procedure.GuardedLimit) bool { return l.Limit.IsShare() }

// chooseShareAgain updates the current step's timer after values have been corrected. It is for a step whose time limit
// can be a share of the case's total time, such as one third. It adds a timer change to entry if the corrected values
// select a different limit, or if the total has changed. Call it after chooseLimitAgain has updated the other timers.
//
// The new limit keeps the step's extensions, and excludes the time used in earlier visits to the step (Balance).
func (d *decider) chooseShareAgain(entry *journal.Entry) error {
	budget := d.budget(sla.StepTimer)

	// A step can declare several limits, each with a condition. Switch only if the old and the corrected values select
	// different limits. Ignore any error from evaluating the old values, because a wrong value must not block its own
	// correction.
	d.setFacts(nil, "", entry.At)
	oldIndex, _, _ := d.chooseLimit(budget)
	d.setFacts(entry, "", entry.At)
	index, _, err := d.chooseLimit(budget)
	if err != nil {
		return err
	}
	if index == oldIndex {
		index = d.c.StepTimer.LimitIndex
	}

	share := budget.Limits[index].Limit
	if !share.IsShare() { // a fixed limit does not depend on the total
		return d.chooseLimitAgain(entry, sla.StepTimer)
	}
	total := d.m.TotalName()
	changesTotal := slices.ContainsFunc(entry.TimerChanges, func(t sla.Change) bool {
		return t.Timer == total && t.Kind == sla.Correct
	})
	keepsShare := index == d.c.StepTimer.LimitIndex
	if keepsShare && !changesTotal {
		return nil
	}

	var base sla.Limit
	newTotal := d.draftTimer(entry, total)
	if keepsShare {
		base = d.shareOfNewTotal(share, d.baseLimit(&d.c.StepTimer), d.c.DeclaredTimer(total), newTotal)
	} else {
		base = d.leftOf(d.limitOfShare(share, newTotal, d.c.StepTimer.Started), d.c.StepTimer.Balance)
	}

	step := d.draftTimer(entry, sla.StepTimer)
	oldDue, err := d.counter().LimitDue(step.Limit, step.Started, nil)
	if err != nil {
		return err
	}
	step.Limit, err = d.withExtensions(base, step)
	if err != nil {
		return err
	}
	step.LimitIndex = index
	return d.addCorrectedLimit(entry, step, sla.Change{BaseLimit: base}, oldDue)
}

// addCorrectedLimit records in the given journal entry that a correction has changed a timer's limit. It records
// nothing if the change would hide lateness by postponing an expired timer, or would shorten the time that an applicant
// was given.
//
// The given timer is a copy that already has the new limit. oldDue is the due date before the correction, ignoring
// pauses.
//
// Some limits are computed, for example as a share of the case's total time. change.BaseLimit is that computed limit
// without extensions, or zero if the limit comes straight from the procedure.
func (d *decider) addCorrectedLimit(entry *journal.Entry, timer *sla.Timer, change sla.Change, oldDue time.Time) error {
	newDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return err
	}

	// A limit may run until a date that is entered in the case's data. An earlier correction may have changed that date
	// but not the timer, so also compare with timer.Due. For any other limit, Due includes pauses and so is not
	// comparable.
	dueInForce := oldDue
	if timer.Limit.Until != "" && !timer.Due.IsZero() {
		dueInForce = timer.Due
	}

	// A correction must neither excuse an office whose time has run out, nor cut the time that an applicant was given.
	// The values are still corrected, but the timer is left unchanged.
	isApplicantsWait := timer.Name == sla.StepTimer && d.c.Wait == procedure.WaitsForApplicant
	wouldHideLateness := timer.Expired && (calendar.IsLater(newDue, oldDue) || calendar.IsLater(newDue, dueInForce))
	wouldShortenWait := isApplicantsWait && (calendar.IsLater(oldDue, newDue) || calendar.IsLater(dueInForce, newDue))
	if (wouldHideLateness && !d.mayRunAgain(timer)) || wouldShortenWait {
		return nil
	}

	dates, err := d.recalculate(timer, d.c.State)
	if err != nil {
		return err
	}
	change.Timer, change.Kind = timer.Name, sla.Correct
	change.Limit, change.LimitIndex = timer.Limit, timer.LimitIndex
	change.OldDue, change.Later = timer.Due, calendar.IsLater(newDue, oldDue)

	// If the limit runs until a date in the case's data, pausing the timer before that date leaves it without a due
	// date until it resumes. See untilDue.
	isPausedUntilLimit := timer.Limit.Until != "" && timer.Paused()
	isPausedBeforeDate := isPausedUntilLimit && calendar.IsLater(newDue, timer.Pauses[len(timer.Pauses)-1].From)
	if !isPausedBeforeDate {
		change.Due = dates.Due
	}
	change.DueAhead = d.mayRunAgain(timer) && calendar.IsLater(change.Due, entry.At)
	if err := d.correctFirstDue(&change, timer); err != nil {
		return err
	}

	entry.TimerChanges = append(entry.TimerChanges, change)
	return nil
}
