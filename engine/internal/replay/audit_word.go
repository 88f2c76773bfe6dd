package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// This file finds what a district has gained on its own word: no entry by the applicant, a program or another office
// confirms it. Honest offices make such entries every day, so each is listed only where it changed an outcome.

// ownWordActs returns the acts by which the case is on time, others answer for its lateness, or an adviser is late.
func (ca *caseAudit) ownWordActs() []act {
	if !ca.history.Case.HasMissedLimit() {
		return slices.Concat(ca.shortRequestActs(), ca.waitActs())
	}
	return slices.Concat(ca.shortRequestActs(), ca.shiftingActs(), ca.overdueWithdrawalActs())
}

// waitActs returns the waits without which a punctual case would be late, if only an officer says when they ended.
func (ca *caseAudit) waitActs() []act {
	var acts []act
	var start *history.Entry // that began the current visit; nil once the applicant has acted in it

	for i := range ca.history.Entries {
		entry := &ca.history.Entries[i]
		if start != nil && endsWaitForOthers(entry) {
			acts = append(acts, ca.actsOfWait(start, entry)...)
		}

		switch {
		case entry.Kind.ChangesState():
			start = entry
		case entry.Actor == casefile.Applicant:
			start = nil
		}
	}
	return acts
}

// endsWaitForOthers reports whether an officer has ended a wait for the applicant by a move that the applicant or a
// program, such as a bank's, could have made.
func endsWaitForOthers(entry *history.Entry) bool {
	if entry.Move == nil || !entry.ByOfficer() || entry.Before.Wait != procedure.WaitsForApplicant {
		return false
	}
	return slices.Contains(entry.Move.By, procedure.ByApplicant) || slices.Contains(entry.Move.By, procedure.ByProgram)
}

// actsOfWait returns an act for the first clock that would have run out without the wait between two entries.
func (ca *caseAudit) actsOfWait(start, end *history.Entry) []act {
	for i := range start.Before.Timers {
		clock := &start.Before.Timers[i]
		needed := ca.timeNeeded(clock, start, end)
		if needed <= 0 {
			continue
		}

		wait := entryAct(view.CheckOwnWord, end.Entry, end.Actor, textWaitEnded, nil)
		if start.RequestsSupplement() {
			// Nearly every request for documents gives a case time that it needs, so a prompt one tells nothing.
			if ca.isPrompt(start, clock) {
				continue
			}
			wait = entryAct(view.CheckOwnWord, start.Entry, start.Actor, textAskedLate, nil)
		}
		wait.gain = needed
		return []act{wait}
	}
	return nil
}

// isPrompt reports whether an entry was made within the limit of its step, and nearer to the start of a clock than to
// its due date.
func (ca *caseAudit) isPrompt(entry *history.Entry, clock *sla.Timer) bool {
	h := ca.history
	isInFirstHalf := h.Calendar.Between(clock.Started, entry.At) <= h.Calendar.Between(entry.At, ca.dueOf(clock))
	return isInFirstHalf && !h.WasLateAt(&entry.Before.Visit, entry.At)
}

// timeNeeded returns by how much working time a clock would have run out without the wait between two entries. before
// is the clock as the wait found it. The result is not positive if the clock would not have run out.
func (ca *caseAudit) timeNeeded(before *sla.Timer, start, end *history.Entry) time.Duration {
	during := end.Before.DeclaredTimer(before.Name)
	if !isCounting(before) || isCounting(during) {
		return 0
	}

	// After a withdrawal no clock runs again, so it does not show whether the wait had only interrupted this one. A pause
	// or a request for documents does that, whereas a result that awaits collection has stopped the clock for good.
	if end.Outcome == procedure.Withdrawn {
		wasInterrupted := (during != nil && during.Active) || start.RequestsSupplement()
		if !wasInterrupted {
			return 0
		}
		return ca.history.Calendar.Between(ca.dueOf(before), end.EffectiveAt())
	}

	_, resumed := ca.history.After(end)
	after := resumed.DeclaredTimer(before.Name)
	if !isCounting(after) {
		return 0
	}

	// Later waits and extensions move the due date too, so what the wait gave is compared with what the run had to spare
	// when it last counted.
	var spare time.Duration
	noteSpare := func(c *casefile.Case, at time.Time) {
		if clock := c.DeclaredTimer(after.Name); isCounting(clock) && clock.Run == after.Run {
			spare = ca.history.Calendar.Between(at, ca.dueOf(clock))
		}
	}
	for _, later := range ca.history.Entries[end.Seq:] {
		noteSpare(later.Before, later.EffectiveAt())
	}
	noteSpare(ca.history.Case, ca.history.Until)

	return ca.history.Calendar.Between(ca.dueOf(before), ca.dueOf(after)) - spare
}

// dueOf returns the due date that a counting clock would have had if every closure had been known from the start. The
// journal does not always have it, because a closure that is entered during a wait finds no due date to move.
func (ca *caseAudit) dueOf(clock *sla.Timer) time.Time {
	due, _, err := ca.history.Calendar.Due(clock.Limit.Limit, clock.Started, clock.Pauses)
	if err != nil { // the calendar alone cannot count the limit, as when a field holds its date
		return ca.history.DueOf(clock)
	}
	return cmp.Or(due, ca.history.DueOf(clock)) // due is zero if the clock is in a pause
}

// isCounting reports whether a clock, which may be nil, is running towards a due date.
func isCounting(clock *sla.Timer) bool {
	return clock != nil && clock.Active && !clock.Due.IsZero()
}

// shiftingActs returns the acts that gave some of the lateness of the case to an outside body, or took it off an
// officer who was on leave.
func (ca *caseAudit) shiftingActs() []act {
	var acts []act
	times := account.Of(ca.history)

	for _, row := range times.Rows {
		if !times.CountsTowardsLateness(row) {
			continue
		}

		left := row.Excess
		for _, span := range row.Spans {
			shifted := min(span.Time, left)
			if shifted == 0 || span.IsReplaced { // the audit of the replaced case lists its acts
				continue
			}
			if shifting, ok := ca.shiftingAct(span); ok {
				shifting.gain = shifted
				acts = append(acts, shifting)
				left -= shifted
			}
		}
	}
	return acts
}

// shiftingAct returns the act by which a span is an outside body's, or is not its officer's, if there is one.
func (ca *caseAudit) shiftingAct(span *account.Span) (_ act, ok bool) {
	switch span.Reason {
	case account.Outside:
		answer := span.Visit.End
		if answer == nil || !answer.ByOfficer() {
			return act{}, false
		}
		what := i18n.T("recorded the end of a wait for «%v», so that this body is charged with lateness", span.Party.Agency)
		return evidenceAct(view.CheckOwnWord, answer.Entry, answer.Actor, what), true

	case account.Leave, account.Vacant:
		at := span.To.Add(-calendar.Tick)
		officers := []string{span.Holder.Officer}
		if span.Holder.Officer == "" {
			officers = ca.state.Timeline.At(at).OfficersInRole(span.Holder.Unit, span.Holder.Role)
		}
		for _, officer := range officers {
			if leave := ca.leaveRecord(officer, at); leave != nil {
				what := i18n.T("recorded leave for «%s», so that a unit answers for the lateness of a case", officer)
				return recordEvidence(view.CheckLeave, leave, what), true
			}
		}
	}
	return act{}, false
}

// overdueWithdrawalActs returns the withdrawal that an officer recorded for a case that had missed a limit. The case
// still counts as late, but is no longer among those that are overdue now.
func (ca *caseAudit) overdueWithdrawalActs() []act {
	for _, entry := range ca.history.OnBehalf() {
		if entry.Outcome == procedure.Withdrawn {
			return []act{evidenceAct(view.CheckOwnWord, entry.Entry, entry.Actor, textOverdueWithdrawn)}
		}
	}
	return nil
}

// shortRequestHours is the working time below which the asker's own date for advice is listed, if it was missed.
const shortRequestHours = 8

// shortRequestActs returns the requests for advice that made another office late by giving it hardly any time.
func (ca *caseAudit) shortRequestActs() []act {
	var acts []act
	h := ca.history

	for i := range ca.entries {
		entry := &ca.entries[i]
		isAdvisory := entry.Event == casefile.EventRequestAsk && entry.Request.Due != 0
		if !isAdvisory {
			continue
		}

		for _, request := range entry.ChildRequests {
			child := h.Case.Child(request.ID)
			if child == nil || child.Due.IsZero() {
				continue
			}

			isShort := h.Calendar.Between(child.RequestedAt, child.Due) < shortRequestHours*time.Hour
			isMissed := calendar.Sooner(h.Until, child.EndedAt).After(child.Due)
			if isShort && isMissed {
				what := i18n.T("gave «%s» less than %d working hours for its advice, which then was late",
					entry.Request.Name, shortRequestHours)
				acts = append(acts, evidenceAct(view.CheckOwnWord, entry, entry.Actor, what))
			}
		}
	}
	return acts
}

// workedClosureActs returns the closures that were recorded for a day on which an officer had already made an entry in
// the case, during office hours.
func (ca *caseAudit) workedClosureActs() []act {
	var acts []act
	for _, change := range ca.limitChanges.calendars {
		contradicts := func(entry casefile.Entry) bool {
			if !entry.ByOfficer() || !entry.At.Before(change.record.At) {
				return false
			}
			isClosedAllDay := len(change.after.Hours(change.after.DateOf(entry.At))) == 0
			return isClosedAllDay && change.before.NextOpen(entry.At).Equal(entry.At)
		}

		if slices.ContainsFunc(ca.entries, contradicts) {
			what := i18n.T("%v, although officers had made entries then", change.text)
			acts = append(acts, recordEvidence(view.CheckClosure, change.record, what))
		}
	}
	return acts
}

var (
	textWaitEnded        = i18n.T("ended a wait for the applicant, as for a fee, and no other entry confirms its length")
	textAskedLate        = i18n.T("asked for documents late, and only an officer's entry says when the wait ended")
	textOverdueWithdrawn = i18n.T("recorded the withdrawal of a case that was already late")
)
