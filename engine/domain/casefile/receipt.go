package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// CountsFrom returns the time of receipt that is printed on forms and used in statistics. It is c.Arrived or, if the
// case replaces a voided case that was received earlier, the time at which the voided case was received.
func (c *Case) CountsFrom() time.Time { return calendar.Earliest(c.Arrived, c.Predecessor.ReceivedAt) }

// Received returns when the application was first received. If the case follows earlier cases, as when the applicant
// applied again after a refusal, that is when the first of those cases was received. Otherwise it is c.Arrived.
func (c *Case) Received() time.Time {
	first := c.Predecessor.FirstOpened
	if first.IsZero() || c.Arrived.Before(first) {
		return c.Arrived
	}
	return first
}

// StartByReceipt returns the new start time of timer t after entry e corrects the application's time of receipt. The
// timer must be one that started on receipt. The result is the corrected time, e.Gap.From, with two exceptions:
//
//   - The start never moves against the direction of the correction. For example, if the receipt is corrected from 10
//     March to 8 March, a timer that started on 5 March keeps that start.
//   - If the case inherited its time of receipt from a voided case, the start is never postponed beyond that time.
func (c *Case) StartByReceipt(t *sla.Timer, e *journal.Entry) time.Time {
	if !e.PostponesReceipt() {
		return calendar.Earliest(t.FirstStarted, e.Gap.From)
	}
	return calendar.Later(t.FirstStarted, calendar.Earliest(e.Gap.From, c.Predecessor.ReceivedAt))
}

// MoveToReceipt adjusts timer t for entry e, which corrects the time at which something reached the office. The caller
// must then recalculate the due date.
//
//   - If e corrects the arrival of the application, the timer's first start moves; see [Case.StartByReceipt].
//   - If e corrects the arrival of later documents, and those documents started or resumed the timer, that start or
//     resumption moves.
func (c *Case) MoveToReceipt(t *sla.Timer, e *journal.Entry) {
	if supplied := c.supplyCorrectedBy(e); supplied != nil {
		supplied.moveTimer(t, e.Gap.From)
		return
	}
	t.MoveStart(1, c.StartByReceipt(t, e))
}

// IsReception reports whether entry e records the office receiving the application. That is true of the opening, and of
// a transition that leaves the first state and issues the applicant's receipt. Call it before e is applied to c.
func (c *Case) IsReception(e *journal.Entry) bool {
	if !c.Started() {
		return true
	}
	// A handover raises Run but not Visits, and a rollback lowers Run but not Visits.
	leavesFirstState := e.Kind == journal.Moved && (c.StepTimer.Run == 1 || c.Visits == 1)
	return leavesFirstState && e.Issues(procedure.Receipt)
}

// StatedReceipt returns when the application really arrived, if an officer has stated that it arrived before the case
// was opened. A case that replaces a voided case can also inherit such a time. If the case has both, the earlier is
// returned. If it has neither, the result is zero.
func (c *Case) StatedReceipt() time.Time {
	if c.Arrived.Before(c.Opened) {
		return calendar.Earliest(c.Arrived, c.Predecessor.Stated)
	}
	return c.Predecessor.Stated
}

// HasVersionOfStatedReceipt reports whether the case runs an older version of its procedure only because of an
// unconfirmed time of receipt.
//
// A case gets the version that was in force when the application arrived. The officer who opens the case may state that
// the application arrived earlier, when an older version was in force. The case then gets the older version at once,
// although a unit head may yet reject the stated time.
func (c *Case) HasVersionOfStatedReceipt(org *organisation.Timeline) bool {
	hasMigrated := len(c.Former) > 0
	isChild := c.Parent.Case != ""
	isReceiptConfirmed := !c.Arrived.Equal(c.Opened)
	if org == nil || hasMigrated || isChild || isReceiptConfirmed {
		return false
	}
	if c.CameByTransfer() { // it keeps the version that it had in the sending district
		return false
	}
	if org.At(c.Opened).Version(c.Procedure) == c.Version {
		return false
	}

	// The replacement of a voided case may have any version that has been in force since that case was received.
	received := calendar.Earliest(c.Predecessor.ReceivedAt, c.Opened)
	versions := org.VersionsBefore(c.Procedure, c.Opened)
	indexAtReceipt := max(0, len(org.VersionsBefore(c.Procedure, received))-1)
	return len(versions) > 1 && !slices.Contains(versions[indexAtReceipt:], c.Version)
}

// applyReceipt applies e, an entry that corrects the arrival time of the application, or of documents supplied later.
// The corrected time is e.Gap.From.
//
// An ended case keeps a snapshot of its earlier state, which is restored if the case is reopened. applyReceipt corrects
// that snapshot too.
func (c *Case) applyReceipt(e *journal.Entry) {
	if supplied := c.supplyCorrectedBy(e); supplied != nil {
		corrected := *supplied
		corrected.Came = e.Gap.From
		c.Fold.Supplies = slices.Clone(c.Fold.Supplies) // copies of the case share the list
		c.Fold.Supplies[slices.Index(c.Fold.Supplies, supplied)] = &corrected
	} else {
		c.Arrived = e.Gap.From
		c.Fold.IsBacklog = e.Gap.Assignee.IsZero()
	}

	if before := c.BeforeEnding(); before != nil {
		before.correctTimersOfSnapshot(e)
		before.Arrived = c.Arrived
		before.ApplyData(e) // the values that are computed from the day of receipt
		before.Fold.IsBacklog = c.Fold.IsBacklog
		before.Fold.Supplies = c.Fold.Supplies
		before.Fold.HasStaleExpiries = e.PostponesReceipt()
	}
}
