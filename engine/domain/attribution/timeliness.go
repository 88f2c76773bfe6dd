package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file decides whether each handover of a case was early, on time or late. The verdicts are printed on the control
// sheet, the official form that tracks a case from unit to unit.

// Timeliness says whether a unit passed a case on in time. It is zero if the unit had no due date to meet.
type Timeliness int

// A handover is on time if it was made on the due day itself.
const (
	HandedOnEarly Timeliness = iota + 1
	HandedOnInTime
	HandedOnLate
)

// TimelinessOf judges one handover between units.
//
// sender is the period for which the sending unit had the case. receiver is the receiving unit's period, which begins
// with the handover at receiver.At.
func (a *Breakdown) TimelinessOf(sender, receiver *history.HoldingPeriod) Timeliness {
	hist := a.history
	handed := a.history.CaseAfter(receiver.Seq - 1)
	due := hist.DueOf(&handed.StepTimer)
	// The step's due date may have been corrected or extended since the handover. Use the new date, unless the handover
	// met both dates: a later extension must not turn "On time" into "Early".
	if corrected := a.correctedStepDue(receiver.Seq - 1); isPast(due, receiver.At) || isPast(corrected, receiver.At) {
		due = corrected
	}

	// Do not blame the unit for a due date that had passed before it got the case.
	isReceivedOverdue := a.WasReceivedOverdue(sender)
	hasMissed := func(due time.Time) bool {
		isInherited := isReceivedOverdue && due.Before(sender.At)
		return isPast(due, receiver.At) && !isInherited
	}

	// Also look for an entry that recorded a late step during the unit's period. If a reopening of the case has since
	// undone that step, this entry is the only sign that it was late.
	hasLateStep := slices.ContainsFunc(hist.Entries[sender.Seq-1:receiver.Seq], func(e history.Entry) bool {
		return e.IsOverdue() && e.Deadline.Timer == sla.StepTimer && hasMissed(hist.Expiry(&e).Deadline.Due)
	})
	isPastDue := hasMissed(due)

	switch {
	case hasLateStep, isPastDue && isAtWork(handed), isReceivedOverdue && a.missedOwnTurn(sender, receiver):
		return HandedOnLate
	// There was no due date, or it passed while the case was waiting for somebody else.
	case due.IsZero(), isPastDue:
		return 0
	case isReceivedOverdue, hist.Calendar.DueDate(due) == hist.Calendar.DateOf(receiver.At):
		return HandedOnInTime
	}
	return HandedOnEarly
}

// WasReceivedOverdue reports whether the case's step was already late when a unit got the case from another unit.
// period is the time for which the receiving unit had the case. The result is false for the first unit's period, which
// began with the opening of the case.
//
// That can happen only if the handover did not move the step's date, as in a step that is due on a fixed date, or under
// rules edition 7.
func (a *Breakdown) WasReceivedOverdue(period *history.HoldingPeriod) bool {
	isOpening := period.Seq == 1
	return !isOpening && isAtWork(a.history.CaseAfter(period.Seq)) && isPast(a.correctedStepDue(period.Seq), period.At)
}

// missedOwnTurn reports whether the time breakdown charges somebody for outlasting their turn during the period held.
// next is the next unit's period.
func (a *Breakdown) missedOwnTurn(held, next *history.HoldingPeriod) bool {
	return slices.ContainsFunc(a.Spans, func(span Span) bool {
		isInPeriod := span.To.After(held.At) && !span.To.After(next.At)
		return isInPeriod && span.Overrun > 0 && span.Turn != nil && span.Turn.Late() > 0
	})
}

// correctedStepDue returns the due date by which to judge a step in hindsight. The step is the one in progress just
// after journal entry seq.
//
// Later corrections and extensions are applied, but an extension does not undo a due date that had already been missed.
// The result is zero if the step had no due date.
func (a *Breakdown) correctedStepDue(seq int64) time.Time {
	// Take the step timer as it was at the end of this run.
	step := a.history.CaseAfter(seq).StepTimer
	for next := seq + 1; next <= int64(len(a.history.Entries)) && a.history.CaseAfter(next).StepTimer.Run == step.Run; next++ {
		step = a.history.CaseAfter(next).StepTimer
	}
	if past := step.PastLimitOf(step.Run, seq); past != nil {
		step.Due = past.Due
	}
	return a.history.DueOf(&step)
}

// isAtWork reports whether the case is in a step that its assignee must work on, so that the step's time limit applies
// to the assignee. It is false if the case has ended or is in a wait, even if the awaited documents have just arrived.
func isAtWork(file *casefile.Case) bool { return !file.Ended() && file.Wait == "" && !file.Supplied }

// isPast reports whether the given time is after due. It returns false if due is zero, which means that there is no due
// date.
func isPast(due, at time.Time) bool { return !due.IsZero() && at.After(due) }
