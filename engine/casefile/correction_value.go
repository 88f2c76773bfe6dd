package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

func checkCorrect(c *Case) i18n.Text {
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
func correctNeeds(m *procedure.Machine, c *Case) []procedure.Need {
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
func isReturnedByChild(m *procedure.Machine, c *Case, field string) bool {
	fillsField := func(pair procedure.Pair) bool { return pair.To == field }
	for i := range c.Children {
		child := &c.Children[i]
		answerCounts := child.EndState != "" && c.IsCurrent(child) && !child.isReturnDeclined
		if answerCounts && slices.ContainsFunc(returnedFields(m, child), fillsField) {
			return true
		}
	}
	return false
}

// omittedNeeds lists the optional values and documents that the case lacks and that a correction could add. It takes
// them from the needs of the opening, and of the moves that the case's counts suggest were made.
func omittedNeeds(m *procedure.Machine, c *Case) []procedure.Need {
	var omitted []procedure.Need
	add := func(needs []procedure.Need) {
		for _, need := range needs {
			if need.Optional && isOmittedInput(m, c, need.Name) && !hasNeed(omitted, need.Name) {
				omitted = append(omitted, need)
			}
		}
	}

	for _, state := range m.States {
		for _, move := range state.Moves {
			// The case counts moves by event, and several states may have a move of that name, so it must also have
			// been in this state. The counts do not tell which branch was taken, so the needs of the branches are left
			// out.
			if countOf(c.EventCounts, move.Event) > 0 && countOf(c.StateCounts, state.Name) > 0 {
				add(move.Needs)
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
func isOmittedInput(m *procedure.Machine, c *Case, name string) bool {
	field := m.Field(name)
	lacksValue := field != nil && field.MayFill(procedure.ByOffice) && findDatum(c.Data, name) == nil
	lacksDocument := m.Document(name) != nil && findDocument(c.Documents, name) == nil && !slices.Contains(c.Lacks, name)
	return lacksValue || lacksDocument
}

// decidesNothing reports whether a correction needs no confirmation: the case is open, not confidential and has
// no result, the draft corrects no extension, no guard or limit reads its values, and none of its documents is protected
// or the subject of an answer.
func (d *env) decidesNothing(e *Entry) bool {
	if d.c.Ended() || d.m.Confidential || d.c.fold.hasResult || len(e.Correction.Extensions) > 0 {
		return false
	}

	isReadByRules := func(datum Datum) bool { return d.m.Reads(datum.Name) }
	needsHead := func(doc Document) bool { return d.isProtected(doc.Name, e.Correction) || d.isSubjectOfAnswer(doc) }
	return !slices.ContainsFunc(e.Data, isReadByRules) && !slices.ContainsFunc(e.Documents, needsHead)
}

// isSubjectOfAnswer reports whether a document went with a current request that has ended. That office will not see a
// corrected one, so its answer would cover a document that it never read.
func (d *env) isSubjectOfAnswer(doc Document) bool {
	isPassed := func(p procedure.Pair) bool { return p.From == doc.Name }
	return slices.ContainsFunc(d.c.Children, func(ch Child) bool {
		return !ch.Open() && d.c.IsCurrent(&ch) && slices.ContainsFunc(declaration(d.m, &ch).With, isPassed)
	})
}

// isProtected reports whether a document is one whose correction must be confirmed. That is so if a move issues it or
// only the office files it, unless the requester filed it with a move that cannot issue a refusal. A case does not
// record who filed a document, so the requester must be the only one who has made a move that takes it.
func (d *env) isProtected(name string, asked *Correction) bool {
	moves := []*procedure.Move{d.m.Open}
	for _, state := range d.m.States {
		moves = append(moves, state.Moves...)
	}

	issuesIt := func(move *procedure.Move) bool {
		return mayIssue(move, procedure.IssuedDocument(name)) || mayIssue(move, procedure.IssuedDocument(name+"?"))
	}
	if !slices.ContainsFunc(moves, issuesIt) && !isOfficesOwn(d.m, name) {
		return false
	}

	filedByRequester := false
	for _, move := range moves {
		for _, made := range d.c.fold.actions {
			if made.event != move.Event || !acceptsInput(move, name) {
				continue
			}
			// A requester may mend their own draft alone, but not a colleague's, nor one that may have gone out with a
			// refusal.
			if !asked.isBy(made.person) || mayIssue(move, procedure.Refusal) {
				return true
			}
			filedByRequester = true
		}
	}
	// If no recorded move takes the document, nothing shows that it is the requester's own.
	return !filedByRequester
}

// correct completes and emits the draft that replaces or adds values and documents, or corrects extensions.
func (d *decider) correct(draft *Entry) error {
	if len(draft.Data)+len(draft.Documents)+len(draft.Correction.Extensions) == 0 {
		return withProblem(d.refuse(CodeNeeds, textNameWhat), Missing)
	}
	// Refuse a value that the case has already. Documents are not compared, and a personal value is compared by its
	// commitment, because the case has nothing but a salted digest of either.
	for i := range draft.Data {
		datum := &draft.Data[i]
		if old := findDatum(d.c.Data, datum.Name); old != nil && old.Input() == datum.Input() {
			return withArg(d.refuse(CodeNeeds, textUnchanged(d.titleOf(datum.Name)), datum.Name), "problem", "unchanged")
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
	hasShare := slices.ContainsFunc(d.allowance(sla.Step).Limits, isShare)
	for _, name := range d.activeTimers() {
		if hasShare && name == sla.Step { // it depends on the total, so it comes last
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
func (d *env) checkWaitStays(e *Entry) error {
	if d.c.Wait != procedure.WaitsForApplicant {
		return nil
	}

	for _, move := range d.m.State(d.c.State).Moves {
		if !move.Automatic() {
			continue
		}
		date := findDatum(e.Data, move.After.Limit.Until)
		if date != nil && d.mayBringDateForward(date) {
			return d.refuse(CodeTimer, textWaitShrinks, date.Name)
		}
	}
	return nil
}

// mayBringDateForward reports whether a corrected date is due before the one that the case has, or has a due time
// that cannot be computed.
func (d *env) mayBringDateForward(date *Datum) bool {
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
func (d *decider) chooseLimitAgain(entry *Entry, name string) error {
	allowance := d.allowance(name)
	timer := d.draftTimer(entry, name)

	// Choose with the old values. A guard that fails on the wrong value must not prevent its correction.
	d.setFacts(nil, "", entry.At)
	oldIndex, _, _ := d.chooseLimit(allowance)
	oldDue, err := d.counter().LimitDue(timer.Limit, timer.Started, nil)
	if err != nil {
		return err
	}

	// Choose with the corrected values.
	d.setFacts(entry, "", entry.At)
	newIndex, limit, err := d.chooseLimit(allowance)
	if err != nil {
		return err
	}

	// The timer's limit was chosen earlier, so by now even the old values may choose another. Only a choice that
	// the correction itself changes counts, and only if the timer does not have that limit already.
	choosesOtherLimit := newIndex != oldIndex && newIndex != timer.LimitIndex
	correctsUntilDate := findDatum(entry.Data, timer.Limit.Until) != nil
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
func (d *decider) chooseShareAgain(entry *Entry) error {
	allowance := d.allowance(sla.Step)

	// Only a choice that the correction itself changes counts, so the step keeps its place in the list of limits if the
	// old and the new values choose alike. The first error is dropped, because a guard that fails on the wrong value
	// must not prevent its correction.
	d.setFacts(nil, "", entry.At)
	oldIndex, _, _ := d.chooseLimit(allowance)
	d.setFacts(entry, "", entry.At)
	index, _, err := d.chooseLimit(allowance)
	if err != nil {
		return err
	}
	if index == oldIndex {
		index = d.c.Visit.LimitIndex
	}

	share := allowance.Limits[index].Limit
	if !share.IsShare() { // the list also has ordinary limits, and one of them applies
		return d.chooseLimitAgain(entry, sla.Step)
	}
	total := totalName(d.m)
	changesTotal := slices.ContainsFunc(entry.TimerChanges, func(t sla.Change) bool {
		return t.Timer == total && t.Kind == sla.Correct
	})
	keepsShare := index == d.c.Visit.LimitIndex
	if keepsShare && !changesTotal {
		return nil
	}

	var base sla.Limit
	newTotal := d.draftTimer(entry, total)
	if keepsShare && !d.isBeforeEdition6() {
		base = d.shareOfNewTotal(share, d.baseLimit(&d.c.Visit), d.c.DeclaredTimer(total), newTotal)
	} else {
		base = d.counter().LeftOf(d.allowedOf(share, newTotal, d.c.Visit.Started), d.c.Visit.Balance)
	}

	step := d.draftTimer(entry, sla.Step)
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
func (d *decider) addCorrectedLimit(entry *Entry, timer *sla.Timer, base sla.Limit, oldDue time.Time) error {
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
	isApplicantsWait := timer.Name == sla.Step && d.c.Wait == procedure.WaitsForApplicant
	wouldHideLateness := timer.Expired && (isLater(newDue, oldDue) || isLater(newDue, dueInForce))
	wouldShortenWait := isApplicantsWait && (isLater(oldDue, newDue) || isLater(dueInForce, newDue))
	if wouldHideLateness || wouldShortenWait {
		return nil
	}

	dates, err := d.recount(timer, d.c.State)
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
		Later:      isLater(newDue, oldDue),
	}

	// An "until" limit that was paused before its date has no due date until it resumes; see untilDue.
	isPausedUntilLimit := timer.Limit.Until != "" && timer.Paused()
	isPausedBeforeDate := isPausedUntilLimit && isLater(newDue, timer.Pauses[len(timer.Pauses)-1].From)
	if !isPausedBeforeDate {
		change.Due = dates.Due
	}

	entry.TimerChanges = append(entry.TimerChanges, change)
	return nil
}

// isLater reports whether the due a is after the due b. Zero is no due, which is the latest.
func isLater(a, b time.Time) bool { return !b.IsZero() && (a.IsZero() || a.After(b)) }
