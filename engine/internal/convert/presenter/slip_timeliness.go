package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file decides whether each handover of a case was early, on time or late. The verdicts are printed on the control
// sheet, the official form that tracks a case from unit to unit.

// timeliness says whether a unit passed the case on in time, for the printed log of handovers. It returns "Early", "On
// time" (on the due day itself) or "Late", translated. It returns "" if the unit had no due date to meet.
//
// sender is the period for which the sending unit had the case. receiver is the receiving unit's period, which begins
// with the handover at receiver.At.
func (c *Case) timeliness(sender, receiver *history.HoldingPeriod) string {
	hist := c.History
	handed := c.caseAtSeq(receiver.Seq - 1)
	due := hist.DueOf(&handed.StepTimer)
	// The step's due date may have been corrected or extended since the handover. Use the new date, unless the handover
	// met both dates: a later extension must not turn "On time" into "Early".
	if corrected := c.correctedStepDue(receiver.Seq - 1); isPast(due, receiver.At) || isPast(corrected, receiver.At) {
		due = corrected
	}

	// Do not blame the unit for a due date that had passed before it got the case.
	isReceivedOverdue := c.wasReceivedOverdue(sender)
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
	case hasLateStep, isPastDue && isAtWork(handed), isReceivedOverdue && c.keptBeyondBudget(sender, receiver):
		return c.tr("prescribed::Late")
	// There was no due date, or it passed while the case was waiting for somebody else.
	case due.IsZero(), isPastDue:
		return ""
	case isReceivedOverdue, hist.Calendar.DueDate(due) == hist.Calendar.DateOf(receiver.At):
		return c.tr("On time")
	}
	return c.tr("Early")
}

// wasReceivedOverdue reports whether the case's step was already late when a unit got the case from another unit.
// period is the time for which the receiving unit had the case. The result is false for the first unit's period, which
// began with the opening of the case.
func (c *Case) wasReceivedOverdue(period *history.HoldingPeriod) bool {
	isOpening := period.Seq == 1
	return !isOpening && isAtWork(c.caseAtSeq(period.Seq)) && isPast(c.correctedStepDue(period.Seq), period.At)
}

// keptBeyondBudget reports whether a unit kept the case too long, given that the step was already late when the case
// reached it. The unit is allowed the step's full time limit again, counted from the case's arrival. If that limit is a
// date, the unit is allowed the working time from the step's start to that date.
//
// held is the period for which this unit had the case, and next is the next unit's period.
func (c *Case) keptBeyondBudget(held, next *history.HoldingPeriod) bool {
	last := c.lastOfVisit(held.Seq, next.Seq-1)
	step := &c.caseAtSeq(last).StepTimer
	left := cmp.Or(step.Stopped, c.History.Entries[last].EffectiveAt())
	if !isPast(c.correctedStepDue(last), left) { // the step was extended, and the unit met the new due date
		return false
	}

	counter := sla.Counter{Calendar: c.History.Calendar}
	budget := cmp.Or(step.Balance.Whole, step.Limit)
	if budget.Until != "" {
		minutes := max(counter.WorkingMinutes(step.Started, step.Due), 1)
		budget = sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}
	}

	pauses := slices.Clone(sla.PausesAfter(step.Pauses, held.At))
	if len(pauses) > 0 {
		pauses[0].From = calendar.Later(pauses[0].From, held.At)
	}
	due, _ := counter.LimitDue(budget, held.At, pauses) // due is zero after an error, so the unit is not blamed
	return isPast(due, left)
}

// correctedStepDue returns the due date by which to judge a step in hindsight. The step is the one in progress just
// after journal entry seq.
//
// Later corrections and extensions are applied, but an extension does not undo a due date that had already been missed.
// The result is zero if the step had no due date.
func (c *Case) correctedStepDue(seq int64) time.Time {
	last := c.lastOfVisit(seq, int64(len(c.History.Entries)))
	step := c.caseAtSeq(last).StepTimer
	if past := step.PastLimitOf(step.Run, seq); past != nil {
		step.Due = past.Due
	}
	return c.History.DueOf(&step)
}

// lastOfVisit finds where a visit ends. Starting at journal entry seq, it returns the sequence number of the last entry
// before the case left that state. latest caps the result.
//
// The step timer starts afresh in each visit, so its Run number identifies the visit.
func (c *Case) lastOfVisit(seq, latest int64) int64 {
	run := c.caseAtSeq(seq).StepTimer.Run
	for seq < latest && c.caseAtSeq(seq+1).StepTimer.Run == run {
		seq++
	}
	return min(seq, latest)
}

// caseAtSeq returns the state of the case just after journal entry seq. Entries are numbered from 1.
func (c *Case) caseAtSeq(seq int64) *casefile.Case { return c.caseAfter(int(seq) - 1) }

// isAtWork reports whether the case is in a step that its assignee must work on, so that the step's time limit applies
// to the assignee. It is false if the case has ended or is in a wait, even if the awaited documents have just arrived.
func isAtWork(file *casefile.Case) bool { return !file.Ended() && file.Wait == "" && !file.Supplied }

// isPast reports whether the given time is after due. It returns false if due is zero, which means that there is no due
// date.
func isPast(due, at time.Time) bool { return !due.IsZero() && at.After(due) }
