package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// VoidedTitle is shown in place of the state's title for a case that was voided, that is, cancelled because it was
// entered by mistake.
var VoidedTitle = i18n.T("Voided as entered by mistake")

// applyEndInPlace applies a Voided or Transferred entry. Such an entry ends the case without moving it to a final
// state, so c.State is left unchanged.
//
// A duplicate may be voided after it has ended. It then keeps its stopped timers and its last unit, but can no longer
// be reopened.
func (c *Case) applyEndInPlace(e *journal.Entry) {
	hadEnded := c.Ended()
	c.Outcome = e.Outcome
	c.Voided = e.Kind == journal.Voided
	c.Fold.isDuplicate = c.Voided && e.Correction.DuplicateOf != ""
	if c.Voided {
		c.Fold.voidedAt = e.At
	}
	if hadEnded {
		c.Fold.Ending = Ending{}
		c.Fold.LastTransition = LastTransition{}
		return
	}

	c.TransferredTo = e.TransferredTo
	c.Fold.endingBreaksOriginalDue = e.BreaksOriginalDue
	// The new case in the other district has recorded this answer, so it must be that of the entry's own rules.
	isLate := c.HasMissedLimitUnder(e.Rules)
	c.Fold.leftLate = c.IsTransferred() && isLate
	c.Suspension = journal.Suspension{}
	c.Fold.ParentTransition = ""

	c.applyWait(e)
	c.Fold.pruneDeadlines(c)
	c.recordEnding(e)
	c.applyAssignee(e)
}

// IsDuplicate reports whether the case was voided because it duplicates another case.
func (c *Case) IsDuplicate() bool { return c.Fold.isDuplicate }

// HasIssuedResult reports whether a transition has issued the result or a file, even if that was later withdrawn for a
// reissue. Such a case can be voided only as a duplicate.
func (c *Case) HasIssuedResult() bool { return c.Fold.HasResult }

// VoidedAt returns when the void of the case took effect, or zero if the case is not voided.
func (c *Case) VoidedAt() time.Time { return c.Fold.voidedAt }

// ExpiredAwaitingVoid reports whether a voided case missed its due date only while the void was waiting for a head's
// confirmation. Such a case does not count as late.
//
// For example, a case is due at 17:00 on Tuesday, and its void is confirmed on Wednesday. The result is true if the
// void was requested at 14:00 on Tuesday, and false if it was requested on Wednesday.
func (c *Case) ExpiredAwaitingVoid() bool {
	requested := c.Fold.voidRequestedAt
	wasLate := func(t sla.Timer) bool { return len(c.MissedResultDues(&t, requested)) > 0 }
	return !requested.IsZero() && c.HasMissedLimit() && !slices.ContainsFunc(c.Timers, wasLate)
}

// IsVoidedReplacement reports whether the case replaced a voided case, taking over its time of receipt, and was then
// voided too.
//
// One reason for the second voiding is that the office linked the two cases by mistake, because their applicants have
// the same name. Callers must therefore be careful with such a case: it may hold another person's data, and two people
// may have its receipt.
func (c *Case) IsVoidedReplacement() bool { return c.Voided && !c.Predecessor.ReceivedAt.IsZero() }

// MayBeReplaced reports whether the case was voided at most 10 working days before the given time. A new case that is
// opened within that period can take over the voided case's time of receipt.
//
// A case that was voided as a duplicate is never replaced, but the caller must check that separately.
func (c *Case) MayBeReplaced(cal *calendar.Calendar, at time.Time) bool {
	p := journal.Predecessor{ReceivedAt: c.Arrived, Ended: c.StepTimer.Stopped}
	return c.Voided && p.TakesOver(cal, at)
}

// WentBackToPaper reports whether the case was voided so that an old application could be finished on paper. An old
// application can look overdue as soon as it is typed in, because the journal lacks the pauses that were recorded on
// paper. Reports do not count such a case as late.
//
// All of the following must be true:
//
//   - The application dates from before the district adopted the procedure, and was already overdue when the case was
//     opened.
//   - The case missed no limit if time is counted only from its opening.
//   - The case does not replace another voided case, because reports show only the replacement and would then excuse
//     both.
func (c *Case) WentBackToPaper(cal *calendar.Calendar) bool {
	if !c.Voided || !c.Fold.IsBacklog || !c.Predecessor.ReceivedAt.IsZero() {
		return false
	}
	wasOverdue := func(t sla.Timer) bool {
		return !t.FirstDue.IsZero() && t.FirstDue.Before(c.Opened) && !c.IsInternalDue(t.Name, t.FirstDue)
	}
	return slices.ContainsFunc(c.Timers, wasOverdue) && c.isInTimeByOpening(cal)
}

// isInTimeByOpening reports whether the case's timers would have met their limits if the time before the case was
// opened did not count. For example, if an application was received on 2 March but entered on 20 March, a timer that
// started on 2 March is counted from 20 March.
//
// A timer that was restarted has several runs. Every run that has stopped is checked.
func (c *Case) isInTimeByOpening(cal *calendar.Calendar) bool {
	isLate := func(name string, run *sla.Timer) bool {
		if !run.EndedLate() || c.IsInternalDue(name, run.Due) {
			return false
		}
		due, _, err := cal.Due(run.Limit.Limit, calendar.Later(run.Started, c.Opened), run.Pauses)
		// If the due date cannot be recalculated, because the limit is a fixed date or ends beyond the calendar, the
		// run stays late.
		return err != nil || run.Stopped.After(due)
	}

	for i := range c.Timers {
		timer := &c.Timers[i]
		isPastLate := func(past sla.PastLimit) bool { return isLate(timer.Name, past.Timer()) }
		if isLate(timer.Name, timer) || slices.ContainsFunc(timer.Past, isPastLate) {
			return false
		}
	}
	return true
}
