package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/sla"
)

// This file gives the verdicts of the control sheet.

// timeliness says whether a unit passed the case on early, on time or late, or returns "" if it had no due date.
func (c *Case) timeliness(from, to *history.HoldingPeriod) string {
	hist := c.History
	handed := c.caseAtSeq(to.Seq - 1)
	due := hist.DueOf(&handed.StepTimer)
	// Time that was granted after a punctual handover does not make it any earlier.
	if corrected := c.correctedStepDue(to.Seq - 1); isPast(due, to.At) || isPast(corrected, to.At) {
		due = corrected
	}

	// The unit does not answer for a date that had passed before it got the case.
	isReceivedOverdue := c.wasReceivedOverdue(from)
	hasMissed := func(due time.Time) bool {
		isInherited := isReceivedOverdue && due.Before(from.At)
		return isPast(due, to.At) && !isInherited
	}

	// Only its expiry still shows a late step that a reopening has undone.
	hasLateStep := slices.ContainsFunc(hist.Entries[from.Seq-1:to.Seq], func(e history.Entry) bool {
		return e.IsOverdue() && e.Deadline.Timer == sla.StepTimer && hasMissed(hist.Expiry(&e).Deadline.Due)
	})
	isPastDue := hasMissed(due)

	switch {
	case hasLateStep, isPastDue && isAtWork(handed), isReceivedOverdue && c.keptBeyondBudget(from, to):
		return c.tr("prescribed::Late")
	case due.IsZero(), isPastDue: // the limit of a wait is somebody else's
		return ""
	case isReceivedOverdue, hist.Calendar.DueDate(due) == hist.Calendar.DateOf(to.At):
		return c.tr("On time")
	}
	return c.tr("Early")
}

// wasReceivedOverdue reports whether a unit got the case from another in a step that was overdue already.
func (c *Case) wasReceivedOverdue(period *history.HoldingPeriod) bool {
	isOpening := period.Seq == 1
	return !isOpening && isAtWork(c.caseAtSeq(period.Seq)) && isPast(c.correctedStepDue(period.Seq), period.At)
}

// keptBeyondBudget reports whether a unit would have been late in the step that it received, even if the whole
// allowance of that step had begun only then.
func (c *Case) keptBeyondBudget(from, to *history.HoldingPeriod) bool {
	last := c.lastOfVisit(from.Seq, to.Seq-1)
	step := &c.caseAtSeq(last).StepTimer
	left := cmp.Or(step.Stopped, c.History.Entries[last].EffectiveAt())
	if !isPast(c.correctedStepDue(last), left) { // it was extended
		return false
	}

	counter := sla.Counter{Calendar: c.History.Calendar}
	budget := cmp.Or(step.Balance.Whole, step.Limit)
	if budget.Until != "" {
		minutes := max(counter.WorkingMinutes(step.Started, step.Due), 1)
		budget = sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}}
	}

	pauses := slices.Clone(sla.PausesAfter(step.Pauses, from.At))
	if len(pauses) > 0 {
		pauses[0].From = calendar.Later(pauses[0].From, from.At)
	}
	due, _ := counter.LimitDue(budget, from.At, pauses) // zero after an error, which blames nobody
	return isPast(due, left)
}

// correctedStepDue returns what has become of the due date that the step had after an entry, or zero. An extension
// does not move a date that was missed.
func (c *Case) correctedStepDue(seq int64) time.Time {
	last := c.lastOfVisit(seq, int64(len(c.History.Entries)))
	step := c.caseAtSeq(last).StepTimer
	if past := step.PastLimitOf(step.Run, seq); past != nil {
		step.Due = past.Due
	}
	return c.History.DueOf(&step)
}

// lastOfVisit returns the last entry, up to latest, after which the case was still in the same visit as after seq.
func (c *Case) lastOfVisit(seq, latest int64) int64 {
	run := c.caseAtSeq(seq).StepTimer.Run
	for seq < latest && c.caseAtSeq(seq+1).StepTimer.Run == run {
		seq++
	}
	return min(seq, latest)
}

// caseAtSeq returns the case as the entry with a sequence number left it.
func (c *Case) caseAtSeq(seq int64) *casefile.Case { return c.caseAfter(int(seq) - 1) }

// isAtWork reports whether the limit of the current step is the holder's own.
func isAtWork(file *casefile.Case) bool { return !file.Ended() && file.Wait == "" && !file.Supplied }

// isPast reports whether there is a due date, and it had passed at an instant.
func isPast(due, at time.Time) bool { return !due.IsZero() && at.After(due) }
