package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// reopenWithin is how long after its ending a case may be reopened.
var reopenWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// Ending is the move that ended a case. It is zero while the case is open, and if the case was
// voided or ended at its opening.
type Ending struct {
	Seq   int64
	Actor string
}

// EndingSeq returns the sequence number of the move that ended the case. It returns 0 if the case is open,
// was voided or ended at its opening.
func (c *Case) EndingSeq() int64 { return c.Fold.Ending.Seq }

// ReopenUntil returns the last time at which an ended case may be reopened. own is the calendar that the case is
// counted under, and latest is its district's, which may have closed days since the case ended. It returns zero unless
// a move has ended the case.
func (c *Case) ReopenUntil(own, latest *calendar.Calendar) time.Time {
	if c.Fold.Ending.Seq == 0 {
		return time.Time{}
	}

	until := ReopenUntil(own, c.StepTimer.Stopped)
	corrected, _, err := latest.Due(reopenWithin, c.StepTimer.Stopped, nil)
	if err != nil { // that calendar does not cover those days
		return until
	}
	return calendar.Later(until, corrected)
}

// ReopenUntil returns when reopenWithin ends, counted from an instant.
func ReopenUntil(cal *calendar.Calendar, from time.Time) time.Time {
	until, _, err := cal.Due(reopenWithin, from, nil)
	if err != nil { // the calendar ends sooner
		return cal.Midnight(cal.Data().To + 1)
	}
	return until
}

// BeforeEnding returns the case as it was before its ending. It returns nil unless a move ended the case.
func (c *Case) BeforeEnding() *Case {
	if c.Fold.Ending.Seq == 0 {
		return nil
	}
	return c.Fold.LastTransition.Before
}

// snapshotFor returns the case that a Reopened entry restores, or nil if there is none.
func (c *Case) snapshotFor(e *journal.Entry) *Case {
	if ch := c.Child(e.Child.ID); ch != nil {
		return ch.Wait
	}
	return c.BeforeEnding()
}

// WaitingSince returns when the current wait began or, if it was suspended or handed back, when it last resumed.
func (c *Case) WaitingSince() time.Time {
	if n := len(c.StepTimer.Pauses); n > 0 {
		return c.StepTimer.Pauses[n-1].To
	}
	return c.StepTimer.Started
}

// correctBeforeEnding makes the correction of an ended case outlast a reopening. What the ending
// itself brought is dropped with it.
func (c *Case) correctBeforeEnding(e *journal.Entry) {
	if before := c.BeforeEnding(); before != nil {
		c.correctSnapshot(before, e)
	}
}

// correctSnapshot applies a correction to an earlier snapshot of the case, before it is applied to the case itself. The
// snapshot gets what the correction replaces in it and, as a rule, what is new to the case. What the case has and the
// snapshot lacks came with an entry that restoring the snapshot cancels, so its correction is dropped with it.
func (c *Case) correctSnapshot(snapshot *Case, e *journal.Entry) {
	c.CorrectTransitions(snapshot.Fold.Transitions, e)

	// Two kinds of new values are not added. Those about the handover of the result describe what restoring the
	// snapshot undoes. Those that a child adds to its answer would stay behind when that answer is taken back.
	isFromChild := e.Actor == journal.Engine // takePassed records a child's correction under this actor
	for _, fieldValue := range e.Data {
		name := fieldValue.Name
		isOfHandover := name == procedure.CollectedBy || name == procedure.PostalCode || name == procedure.FeePaid
		replaces := journal.FindFieldValue(snapshot.Data, name) != nil
		adds := journal.FindFieldValue(c.Data, name) == nil && !isOfHandover && !isFromChild
		if replaces || adds {
			snapshot.Data = Upsert(snapshot.Data, name, fieldValue, NameOfFieldValue)
			if name == procedure.Place && e.SetsClasses() {
				snapshot.Classes = e.Classes
			}
		}
	}

	for _, doc := range e.Documents {
		replaces := journal.FindDocument(snapshot.Documents, doc.Name) != nil
		adds := journal.FindDocument(c.Documents, doc.Name) == nil
		if replaces || adds {
			snapshot.Documents = Upsert(snapshot.Documents, doc.Name, doc, NameOfDocument)
		}
	}
}

// applyReopening restores the case to before its ending, or to where it waited for a child.
func (c *Case) applyReopening(reopening *journal.Entry) {
	before := c.snapshotFor(reopening).Clone() // cloned, because the snapshot is part of c
	returnsToWait := c.Child(reopening.Child.ID) != nil
	hasChildEnded := returnsToWait || c.HasChildEndedSince(before)

	// A return to a wait cancels moves that may have begun visits or added extra documents. The numbers of those
	// visits and the names of those documents derive from these counts, and must not repeat.
	if returnsToWait {
		before.Visits = c.Visits
		before.ExtraDocuments = c.ExtraDocuments
	}
	c.carryOverTo(before, reopening)

	c.CopyFrom(before)
	c.ApplyData(reopening)
	c.Assignee = reopening.Assignee
	c.Pending = nil
	c.Seq = reopening.Seq
	c.At = reopening.At
	c.Fold.MinExpect = reopening.Seq

	// What fell due in the gap takes effect at its own instant. With a stated supply, a child's ending or a return to a
	// wait, it takes effect at the reopening instead. Otherwise it could precede the supply, or hand the case to
	// somebody as of a time at which they could not have had it.
	c.Fold.NotBefore = calendar.Later(c.Fold.NotBefore, reopening.Gap.From)
	if hasChildEnded || !reopening.Correction.Stated.IsZero() {
		c.Fold.NotBefore = reopening.At
	}

	// An office that reopens a request made to it gets time to answer; see afterTimeToAnswer. While the case waits for
	// somebody else, the office owes no answer. Child.ID is set if the parent or a child caused the reopening instead.
	isReopenedByOwnOffice := c.Parent.Case != "" && reopening.Child.ID == ""
	if isReopenedByOwnOffice && c.Wait == "" {
		c.Fold.RequestReopened = reopening.At
	}
	// If the parent's suspension or resumption is delivered late, it must not take effect before this reopening; see
	// EarliestEffect. Only a parent that has closed the case by mistake can have been suspended all that time.
	if c.Parent.Case != "" && reopening.Actor != journal.Parent {
		c.Fold.Followed.reopened = reopening.At
	}
}

// checkReopenedEntry returns why c cannot be restored to the snapshot that e reopens, or "".
func checkReopenedEntry(c *Case, e *journal.Entry) string {
	const final = "reopens an ending that is final"

	// An entry that names a child returns to the wait for that child. Any other undoes the move that ended the case.
	// There is no such move if the case is open, was voided or ended at its opening.
	canUndo := c.Fold.Ending.Seq != 0
	if child := c.Child(e.Child.ID); child != nil {
		// doubted is set only while a head has yet to decide whether the case returns to that wait.
		canUndo = child.undoneEndSeq != 0
	}
	if !canUndo {
		return final
	}

	// Without a snapshot no return is possible, as after a migration; see correctWaits. The entry must undo the one
	// right after the snapshot.
	before := c.snapshotFor(e)
	if before == nil || e.TakesBack != before.Seq+1 {
		return final
	}
	return ""
}

// carryOverTo gives a snapshot that is about to replace the case what a reopening does not undo: what the case has
// learned of its relatives, what was done to supervise it, and who may read it.
func (c *Case) carryOverTo(before *Case, reopening *journal.Entry) {
	c.passChildrenTo(before, reopening)

	before.Fold.ParentCorrected = c.Fold.ParentCorrected
	before.Fold.ParentHeard = c.Fold.ParentHeard
	before.Fold.Followed = c.Fold.Followed
	if !c.Notified { // the parent may have withdrawn a notice since the snapshot
		before.Notified = false
		before.Fold.ParentTransition = ""
	}
	if isByParent := reopening.Child.ID != "" && reopening.Child.ID == c.Parent.Case; isByParent {
		before.applyRelativeEvent(reopening)
	}

	before.Prompts = slices.Clone(c.Prompts)
	before.Fold.Answers = slices.Clone(c.Fold.Answers)
	before.Fold.excluded = slices.Clone(c.Fold.excluded)
	before.Fold.Grants = slices.Clone(c.Fold.Grants)
}

// applyChildReopening makes the case wait for a child again.
func (c *Case) applyChildReopening(e *journal.Entry) {
	child := c.Child(e.Child.ID)
	if e.Child.WasActedOn && child.undoneEndSeq == 0 {
		child.undoneEndSeq = child.EndedSeq
	}

	// The values of a dropped child went with the move that asked for it, and the case may have another answer since.
	if child.IsDropped {
		child.replaced = nil
	}

	child.Heard = e.Child.Seq
	c.undoEnding(child)
}

// undoEnding makes a child open again. It takes back the values that the child returned, unless the case has left the
// visit in which it got them: a decision that stands keeps the values on which it rests.
func (c *Case) undoEnding(ch *Child) {
	if endedInThisVisit := ch.EndedSeq > c.Fold.VisitSeq; endedInThisVisit {
		for _, was := range ch.replaced {
			c.restoreFieldValue(was.Name, ch.replaced)
		}
	}

	ch.EndedSeq = 0
	ch.EndState = ""
	ch.Outcome = ""
	ch.EndedAt = time.Time{}
	ch.replaced = nil
	ch.withheld = nil
	ch.Answer = nil
	ch.IsSilent = false
	ch.IsRecalled = false
	ch.IsCrossed = false
	ch.WasReopened = true

	// The child's next ending may trigger the same automatic moves again.
	c.Fold.UsedTransitions = slices.DeleteFunc(c.Fold.UsedTransitions, func(m UsedTransition) bool { return m.Child == ch.ID })
}

// restoreFieldValue gives a field the value that it has in a list. It unsets the field if the list lacks it, or has only
// its name.
func (c *Case) restoreFieldValue(name string, from []journal.FieldValue) {
	was := journal.FindFieldValue(from, name)
	if was == nil || *was == (journal.FieldValue{Name: name}) {
		c.Data = slices.DeleteFunc(c.Data, func(d journal.FieldValue) bool { return d.Name == name })
		return
	}
	c.Data = Upsert(c.Data, name, *was, NameOfFieldValue)
}

// rememberReplaced notes the values that a child's ending or a new request is about to replace, so that a reopening
// can restore them.
func (c *Case) rememberReplaced(e *journal.Entry) {
	if e.Kind == journal.ChildEnded && !e.IsWithheld() {
		c.Child(e.Child.ID).replaced = c.valuesNamed(e.Data)
	}

	for i := range e.ChildRequests {
		if earlier := CurrentAmong(c.Children, e.ChildRequests[i].Name); earlier != nil {
			earlier.returned = c.valuesNamed(earlier.replaced)
		}
	}
}

// valuesNamed returns the values that the case has under the names of others. One that is not set has only its name.
func (c *Case) valuesNamed(others []journal.FieldValue) (values []journal.FieldValue) {
	for i := range others {
		was := journal.FieldValue{Name: others[i].Name}
		if found := journal.FindFieldValue(c.Data, was.Name); found != nil {
			was = *found
		}
		values = append(values, was)
	}
	return values
}

// rememberWait keeps a snapshot of a case that is about to leave the visit in which children have ended. The case
// can return to that snapshot if one of them is reopened.
func (c *Case) rememberWait() {
	var snapshot *Case // shared by those children, and made only if there is one
	for i := range c.Children {
		child := &c.Children[i]

		// A child that is in doubt keeps the snapshot about which the head has yet to decide.
		endedInThisVisit := child.EndedSeq > c.Fold.VisitSeq
		if !endedInThisVisit || child.undoneEndSeq != 0 {
			continue
		}

		if snapshot == nil {
			snapshot = c.Clone()
		}
		child.Wait = snapshot
	}
}

// correctWaits makes a correction of values outlast a return to an earlier visit. After a correction that recounts
// a timer, an earlier receipt or a migration there is no such return any more, because the snapshots have other
// due dates.
func (c *Case) correctWaits(e *journal.Entry) {
	changesTimer := func(change sla.Change) bool { return change.Timer != sla.StepTimer }
	preventsReturn := e.Kind != journal.Corrected || slices.ContainsFunc(e.TimerChanges, changesTimer)

	for i := range c.Children {
		child := &c.Children[i]
		if child.Wait == nil {
			continue
		}
		if preventsReturn {
			child.Wait = nil
			continue
		}

		child.Wait = child.Wait.Clone() // other children and copies of the case share the snapshot
		c.correctSnapshot(child.Wait, e)
	}
}

// IsRollbackPending reports whether the parent has acted on an ending of the child that was undone, and no head has
// decided yet whether to roll the parent back.
func (ch Child) IsRollbackPending() bool { return ch.undoneEndSeq > 0 }

// IsRollbackPending reports whether the case rests on a child's ending that was undone, or on a version that only
// an unconfirmed or declined receipt gave it. This blocks no move. A voided or transferred case is never in doubt.
func (c *Case) IsRollbackPending(org *organisation.Timeline) bool {
	if c.Voided || c.IsTransferred() {
		return false
	}
	return slices.ContainsFunc(c.Children, Child.IsRollbackPending) || c.HasVersionOfStatedReceipt(org)
}

// ChildPendingRollback returns the child about which the head must be asked now, or nil. A case has one request
// at a time, so this one waits for any other to be answered.
func (c *Case) ChildPendingRollback() *Child {
	if c.Pending != nil || c.Voided || c.IsTransferred() {
		return nil
	}
	for i := range c.Children {
		if c.Children[i].undoneEndSeq > 0 {
			return &c.Children[i]
		}
	}
	return nil
}

// reopens reports whether a Reopened entry undoes the ending of a child.
func (c *Case) reopens(e *journal.Entry, ch *Child) bool {
	notice := journal.ChildNotice{ID: ch.ID, District: ch.District, Reopens: true}
	return !ch.Open() && slices.Contains(e.Notices, notice)
}

// HasChildEndedSince reports whether a child has ended by itself since a snapshot.
func (c *Case) HasChildEndedSince(before *Case) bool {
	return slices.ContainsFunc(c.Children, func(ch Child) bool {
		return ch.EndedSeq > before.Seq && !ch.IsDropped && !c.HasClosed(&ch)
	})
}

// HasClosed reports whether the ending of the case has closed a child.
func (c *Case) HasClosed(ch *Child) bool {
	return c.Ended() && ch.IsClosedAfter(c.Fold.Ending.Seq)
}

// IsClosedAfter reports whether the case has learnt after an entry that its notice has ended the child. A crossed
// silence only counts as a recall: the child has ended by itself, so no notice can reopen it.
func (ch *Child) IsClosedAfter(seq int64) bool {
	return ch.EndedSeq > seq && ch.IsRecalled && !ch.IsCrossed
}

// passChildrenTo gives a snapshot that is about to replace the case what is known of the children now.
func (c *Case) passChildrenTo(before *Case, e *journal.Entry) {
	for i := range c.Children {
		child := &c.Children[i]
		if i >= len(before.Children) { // a move that is now cancelled requested it
			child.IsDropped = true
			child.undoneEndSeq = 0
		}
		if child.IsDropped {
			continue
		}

		if c.reopens(e, child) {
			c.undoEnding(child)
		}
		c.passChildTo(before, &before.Children[i], child)
	}

	before.Children = slices.Clone(c.Children)
}

// passChildTo reconciles a snapshot with one child. was is that child as the snapshot knows it.
func (c *Case) passChildTo(before *Case, was, child *Child) {
	// doubted is the entry that recorded a false ending of the child, or 0. There is nothing left to doubt once the
	// case is back in the visit in which it learned of that ending, or in an earlier one.
	if child.undoneEndSeq > before.Fold.VisitSeq {
		child.undoneEndSeq = 0
	}

	// A head who declines a return keeps the move that rests on the false ending. A snapshot from before that move
	// undoes it anyway, so a decision to decline that was made since must not set the child's answers aside any more.
	// A snapshot in which the child is in doubt is from after that move, although the child may be open in it.
	hadNotActed := was.Open() || was.EndedSeq > before.Fold.VisitSeq
	if was.undoneEndSeq == 0 && hadNotActed {
		child.IsReturnDeclined = child.IsReturnDeclined && was.IsReturnDeclined
	}

	// If the child has ended or been reopened since, the snapshot gives up its answer and takes the latest one, if any.
	if was.EndedSeq != child.EndedSeq {
		before.undoEnding(was)
		child.replaced = before.valuesNamed(child.replaced)

		answer := c.Data
		// If the request has been repeated, c.Data may hold the later answer. returned has what this child had given,
		// and is nil if it had given nothing by then. It is not cleared when the repetition is undone, so it is ignored
		// for a child that is current again.
		if child.returned != nil && !c.IsCurrent(child) {
			answer = child.returned
		}
		for _, fieldValue := range child.replaced {
			before.restoreFieldValue(fieldValue.Name, answer)
		}
	}

	// An answer was withheld because it was set aside, or its request had been replaced. If neither holds in the
	// snapshot, the case takes its values now, since the child has ended and will not send them again.
	if child.withheld != nil && !child.IsSetAside() && IsCurrentAmong(c.Children[:len(before.Children)], child) {
		before.takeWithheld(child)
	}
}

// takeWithheld gives the case the values of a child's answer that it had not taken.
func (c *Case) takeWithheld(ch *Child) {
	ch.replaced = c.valuesNamed(ch.withheld)
	for _, d := range ch.withheld {
		c.Data = Upsert(c.Data, d.Name, d, NameOfFieldValue)
	}
	ch.withheld = nil
}
