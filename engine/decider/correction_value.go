package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

func checkCorrect(c *casefile.Case) i18n.Text {
	if c.Voided {
		return textVoided
	}
	if c.IsTransferred() {
		return textTransferred
	}
	return i18n.Text{}
}

// correctNeeds lists what a correction may replace or add: the values and documents that the case has, and then
// the omitted ones. It leaves out the values that a child returns.
func correctNeeds(m *procedure.Machine, c *casefile.Case) []procedure.Need {
	var needs []procedure.Need
	for i := range c.Data {
		needs = append(needs, procedure.Need{Name: c.Data[i].Name, Optional: true})
	}
	for i := range c.Documents {
		needs = append(needs, procedure.Need{Name: c.Documents[i].Name, Optional: true})
	}
	needs = append(needs, omittedNeeds(m, c)...)

	return slices.DeleteFunc(needs, func(need procedure.Need) bool { return isReturnedByChild(m, c, need.Name) })
}

// isReturnedByChild reports whether a field is part of the answer of a child that has ended. Such a value is
// corrected in the child, which passes it on. The case no longer takes values from a child that was replaced, or
// to whose wait a head has declined to return.
func isReturnedByChild(m *procedure.Machine, c *casefile.Case, field string) bool {
	fillsField := func(pair procedure.Pair) bool { return pair.To == field }
	for i := range c.Children {
		child := &c.Children[i]
		answerCounts := child.EndState != "" && c.IsCurrent(child) && !child.IsReturnDeclined
		if answerCounts && slices.ContainsFunc(returnedFields(m, child), fillsField) {
			return true
		}
	}
	return false
}

// omittedNeeds lists the optional values and documents that the case lacks and that a correction could add. It takes
// them from the needs of the opening, and of the moves that the case's counts suggest were made.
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
			// The case counts moves by event, and several states may have a move of that name, so it must also have
			// been in this state. The counts do not tell which branch was taken, so the needs of the branches are left
			// out.
			if casefile.CountOf(c.EventCounts, transition.Event) > 0 && casefile.CountOf(c.StateCounts, state.Name) > 0 {
				add(transition.Needs)
			}
		}
	}

	if c.Parent.Case == "" { // a child gets these from its parent
		add(m.Open.Needs)
		add(m.Open.Contact)
	}
	return omitted
}

// isOmittedInput reports whether the case lacks a value or document that a correction could add. That excludes the
// documents for which the case waits, and the values that only a parent may give.
func isOmittedInput(m *procedure.Machine, c *casefile.Case, name string) bool {
	field := m.Field(name)
	lacksValue := field != nil && field.MayFill(procedure.ByOffice) && journal.FindFieldValue(c.Data, name) == nil
	lacksDocument := m.Document(name) != nil && journal.FindDocument(c.Documents, name) == nil && !slices.Contains(c.Lacks, name)
	return lacksValue || lacksDocument
}

// decidesNothing reports whether a correction needs no confirmation: the case is open, not confidential and has
// no result, the draft corrects no extension, no guard or limit reads its values, and none of its documents is protected
// or the subject of an answer.
func (d *env) decidesNothing(e *journal.Entry) bool {
	if d.c.Ended() || d.m.Confidential || d.c.Fold.HasResult || len(e.Correction.Extensions) > 0 {
		return false
	}

	isReadByRules := func(fieldValue journal.FieldValue) bool { return d.m.Reads(fieldValue.Name) }
	needsHead := func(doc journal.Document) bool {
		return d.isProtected(doc.Name, e.Correction) || d.isSubjectOfAnswer(doc)
	}
	return !slices.ContainsFunc(e.Data, isReadByRules) && !slices.ContainsFunc(e.Documents, needsHead)
}

// isSubjectOfAnswer reports whether a document went with a current request that has ended. That office will not see a
// corrected one, so its answer would cover a document that it never read.
func (d *env) isSubjectOfAnswer(doc journal.Document) bool {
	isPassed := func(p procedure.Pair) bool { return p.From == doc.Name }
	return slices.ContainsFunc(d.c.Children, func(ch casefile.Child) bool {
		return !ch.Open() && d.c.IsCurrent(&ch) && slices.ContainsFunc(declaration(d.m, &ch).With, isPassed)
	})
}

// isProtected reports whether a document is one whose correction must be confirmed. That is so if a move issues it or
// only the office files it, unless the requester filed it with a move that cannot issue a refusal. A case does not
// record who filed a document, so the requester must be the only one who has made a move that takes it.
func (d *env) isProtected(name string, asked *journal.Correction) bool {
	transitions := []*procedure.Transition{d.m.Open}
	for _, state := range d.m.States {
		transitions = append(transitions, state.Transitions...)
	}

	issuesIt := func(transition *procedure.Transition) bool {
		return transition.MayIssue(procedure.IssuedDocument(name)) || transition.MayIssue(procedure.IssuedDocument(name+"?"))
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
			// A requester may mend their own draft alone, but not a colleague's, nor one that may have gone out with a
			// refusal.
			if !asked.IsBy(made.Person) || transition.MayIssue(procedure.Refusal) {
				return true
			}
			filedByRequester = true
		}
	}
	// If no recorded move takes the document, nothing shows that it is the requester's own.
	return !filedByRequester
}

// correct completes and emits the draft that replaces or adds values and documents, or corrects extensions.
func (d *decider) correct(draft *journal.Entry) error {
	if len(draft.Data)+len(draft.Documents)+len(draft.Correction.Extensions) == 0 {
		return withProblem(d.refuse(casefile.CodeNeeds, textNameWhat), casefile.Missing)
	}
	// Refuse a value that the case has already. Documents are not compared, and a personal value is compared by its
	// commitment, because the case has nothing but a salted digest of either.
	for i := range draft.Data {
		fieldValue := &draft.Data[i]
		if old := journal.FindFieldValue(d.c.Data, fieldValue.Name); old != nil && old.Input() == fieldValue.Input() {
			return withArg(d.refuse(casefile.CodeNeeds, textUnchanged(d.titleOf(fieldValue.Name)), fieldValue.Name), "problem", "unchanged")
		}
	}

	// The extensions come before the values, because a limit that the values choose keeps the extensions. An ended case
	// has no running timer, so the correction of an extension is refused there.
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
	// The values may choose other limits. That of the step may be a share of the procedure's total time limit.
	hasShare := slices.ContainsFunc(d.budget(sla.StepTimer).Limits, isShare)
	for _, name := range d.activeTimers() {
		if hasShare && name == sla.StepTimer { // it depends on the total, so it comes last
			continue
		}
		if err := d.chooseLimitAgain(draft, name); err != nil {
			return err
		}
	}
	if hasShare {
		if err := d.chooseShareAgain(draft); err != nil {
			return err
		}
	}
	return d.emit(draft)
}

// checkWaitStays refuses to bring forward the date after which an automatic move ends an
// applicant's wait.
func (d *env) checkWaitStays(e *journal.Entry) error {
	if d.c.Wait != procedure.WaitsForApplicant {
		return nil
	}

	for _, transition := range d.m.State(d.c.State).Transitions {
		if !transition.Automatic() {
			continue
		}
		date := journal.FindFieldValue(e.Data, transition.After.Limit.Until)
		if date != nil && d.mayBringDateForward(date) {
			return d.refuse(casefile.CodeTimer, textWaitShrinks, date.Name)
		}
	}
	return nil
}

// mayBringDateForward reports whether a corrected date is due before the one that the case has, or has a due time
// that cannot be computed.
func (d *env) mayBringDateForward(date *journal.FieldValue) bool {
	oldDue, _ := d.valueDue(d.c.Value(date.Name), calendar.Ending{})
	newDue, err := d.valueDue(date.Value, calendar.Ending{})
	if err != nil {
		return true
	}
	return newDue.Before(oldDue)
}

// chooseLimitAgain adds to the draft what its values do to an active timer: they may choose another of its limits, or
// correct the date on which it is due. The start and the pauses stay. See addCorrectedLimit for the changes that are
// left out.
func (d *decider) chooseLimitAgain(entry *journal.Entry, name string) error {
	budget := d.budget(name)
	timer := d.draftTimer(entry, name)

	// Choose with the old values. A guard that fails on the wrong value must not prevent its correction.
	d.setFacts(nil, "", entry.At)
	oldIndex, _, _ := d.chooseLimit(budget)
	oldDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return err
	}

	// Choose with the corrected values.
	d.setFacts(entry, "", entry.At)
	newIndex, limit, err := d.chooseLimit(budget)
	if err != nil {
		return err
	}

	// The timer's limit was chosen earlier, so by now even the old values may choose another. Only a choice that
	// the correction itself changes counts, and only if the timer does not have that limit already.
	choosesOtherLimit := newIndex != oldIndex && newIndex != timer.LimitIndex
	correctsUntilDate := journal.FindFieldValue(entry.Data, timer.Limit.Until) != nil
	if !choosesOtherLimit && !correctsUntilDate {
		return nil
	}

	var base sla.Limit
	if choosesOtherLimit {
		if !timer.Balance.IsZero() {
			limit = d.counter().LeftOf(limit, timer.Balance)
			base = limit
		}
		timer.Limit, err = d.withExtensions(limit, timer)
		if err != nil {
			return err
		}
		timer.LimitIndex = newIndex
	}
	return d.addCorrectedLimit(entry, timer, base, oldDue)
}

func isShare(l procedure.GuardedLimit) bool { return l.Limit.IsShare() }

// chooseShareAgain is chooseLimitAgain for a step that may have a share of the total. Such a step's time changes if the
// draft chooses another share, and also if it has chosen another total.
func (d *decider) chooseShareAgain(entry *journal.Entry) error {
	budget := d.budget(sla.StepTimer)

	// Only a choice that the correction itself changes counts, so the step keeps its place in the list of limits if the
	// old and the new values choose alike. The first error is dropped, because a guard that fails on the wrong value
	// must not prevent its correction.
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
	if !share.IsShare() { // the list also has ordinary limits, and one of them applies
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
	if keepsShare && !d.isBeforeEdition6() {
		base = d.shareOfNewTotal(share, d.baseLimit(&d.c.StepTimer), d.c.DeclaredTimer(total), newTotal)
	} else {
		base = d.counter().LeftOf(d.allowedOf(share, newTotal, d.c.StepTimer.Started), d.c.StepTimer.Balance)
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
	return d.addCorrectedLimit(entry, step, base, oldDue)
}

// addCorrectedLimit adds to the draft the change that gives a timer its corrected limit. timer is a copy that has that
// limit already. oldDue is the due date that the former limit and the uncorrected values give, without pauses. base
// is what a share or a balance gives without extensions, and is zero for a limit that the procedure states.
func (d *decider) addCorrectedLimit(entry *journal.Entry, timer *sla.Timer, base sla.Limit, oldDue time.Time) error {
	newDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return err
	}

	// An earlier correction may have changed the date of an "until" limit and left the timer as it was, so the new date
	// is compared with the timer's own too. Any other limit's Due includes its pauses, and cannot be compared.
	dueInForce := oldDue
	if timer.Limit.Until != "" && !timer.Due.IsZero() {
		dueInForce = timer.Due
	}

	// A correction must neither excuse an office whose time has run out, nor cut the time that an applicant was given.
	// The values are then corrected all the same, but the timer stays as it is.
	isApplicantsWait := timer.Name == sla.StepTimer && d.c.Wait == procedure.WaitsForApplicant
	wouldHideLateness := timer.Expired && (calendar.IsLater(newDue, oldDue) || calendar.IsLater(newDue, dueInForce))
	wouldShortenWait := isApplicantsWait && (calendar.IsLater(oldDue, newDue) || calendar.IsLater(dueInForce, newDue))
	if wouldHideLateness || wouldShortenWait {
		return nil
	}

	dates, err := d.recalculate(timer, d.c.State)
	if err != nil {
		return err
	}
	change := sla.Change{
		Timer:      timer.Name,
		Kind:       sla.Correct,
		Limit:      timer.Limit,
		LimitIndex: timer.LimitIndex,
		BaseLimit:  base,
		OldDue:     timer.Due,
		OldTarget:  timer.Target,
		Target:     dates.Target,
		Later:      calendar.IsLater(newDue, oldDue),
	}

	// An "until" limit that was paused before its date has no due date until it resumes; see untilDue.
	isPausedUntilLimit := timer.Limit.Until != "" && timer.Paused()
	isPausedBeforeDate := isPausedUntilLimit && calendar.IsLater(newDue, timer.Pauses[len(timer.Pauses)-1].From)
	if !isPausedBeforeDate {
		change.Due = dates.Due
	}

	entry.TimerChanges = append(entry.TimerChanges, change)
	return nil
}
