package casefile

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Reopening a case also affects its parent and children, each in a separate decision.
//
//   - The parent of a reopened child records that, takes back the values that the child returned, and
//     waits for it again.
//   - A parent that has moved or ended since keeps those values, and never returns by itself. The engine asks
//     the head of the unit that has it then, who has ten working days to confirm; after that, whoever may ask
//     for a correction may decline. Meanwhile the case goes on, but it is in doubt ([Case.IsInDoubt]).
//     Once confirmed, the case returns to the visit in which the child had ended, and its timers
//     count as if it had never left. Later moves and what they issued are cancelled, and the children that they
//     requested are recalled. The time that each holder had the case, and a step that was late, stay on record.
//   - A child records a notice of its parent even if it has ended, so a repeated delivery changes nothing after a
//     reopening either. The reopened child follows an extension that had found it ended, but no recall or suspension.
//   - Reopening a parent reopens the children that its ending closed, with their former due dates. A time
//     limit that ran out in between does not end such a child, unless it only waited for a date.

// The engine's commands that tell a relative of a reopening. Like the events of corrections, they cannot
// be the name of a move.
const (
	EventChildReopened  = "correction.child_reopened"
	EventParentReopened = "correction.parent_reopened"
)

// WaitParent is the value of Gap.Wait for the time in which a child case was closed
// because its parent had ended by mistake.
const WaitParent = "parent"

// childReopened records in a parent that a child's ending was undone. If the parent has left the visit in which it
// learned of that ending, fireTimers may then ask its head whether it returns.
func (d *decider) childReopened(now time.Time) error {
	sender := d.cmd.Sender
	child := d.c.Child(sender.Case)
	if child == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventChildReopened)
	}
	if child.Open() || sender.Seq <= child.heard { // no ending to undo, or a repeated or outdated delivery
		return nil
	}

	// WasActedOn makes the engine ask the head, so it is set only if a return could help. A case that is still in that
	// visit has nothing to return from, and no case waits for mere advice or a request that is not current. A head
	// who has declined has decided, and a return must not reopen a case for which that is too late.
	isCurrent := d.c.IsCurrent(child)
	hasMovedOn := child.EndedSeq < d.c.fold.visitSeq
	isTooLate := d.c.Ended() && now.After(d.lastTimeToReopen(now))

	e := d.draft(now, ChildReopened)
	e.Event = EventChildReopened
	e.Child = RelativeEvent{ID: child.ID, Seq: sender.Seq}
	e.Child.WasActedOn = hasMovedOn && d.c.heeds(child) && !child.isReturnDeclined && !isTooLate

	// Replied means that the child was open when it was told that it is no longer needed. If it had ended by itself
	// when that notice was undone, it has yet to learn that it is needed again. An ended parent does not need it, and
	// neither does one that has replaced or recalled the request.
	if child.Replied && !d.c.Ended() && isCurrent {
		e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District, Reopens: true})
	}

	// The case's suspension may have passed the child by: it was not sent one, or had ended when that arrived.
	if d.c.Suspended() && d.c.wantsAnswer(child) {
		e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District, Change: NoticeSuspends})
	}
	return d.emit(e)
}

// applyChildReopening makes the case wait for a child again.
func (c *Case) applyChildReopening(e *Entry) {
	child := c.Child(e.Child.ID)
	if e.Child.WasActedOn && child.doubted == 0 {
		child.doubted = child.EndedSeq
	}

	// The values of a dropped child went with the move that asked for it, and the case may have another answer since.
	if child.IsDropped {
		child.replaced = nil
	}

	child.heard = e.Child.Seq
	c.undoEnding(child)
}

// undoEnding makes a child open again. It takes back the values that the child returned, unless the case has left the
// visit in which it got them: a decision that stands keeps the values on which it rests.
func (c *Case) undoEnding(ch *Child) {
	if endedInThisVisit := ch.EndedSeq > c.fold.visitSeq; endedInThisVisit {
		for _, was := range ch.replaced {
			c.restoreDatum(was.Name, ch.replaced)
		}
	}

	ch.EndedSeq = 0
	ch.EndState = ""
	ch.Outcome = ""
	ch.EndedAt = time.Time{}
	ch.replaced = nil
	ch.withheld = nil
	ch.answer = nil
	ch.IsSilent = false
	ch.isRecalled = false
	ch.isCrossed = false
	ch.wasReopened = true

	// The child's next ending may trigger the same automatic moves again.
	c.fold.usedMoves = slices.DeleteFunc(c.fold.usedMoves, func(m usedMove) bool { return m.child == ch.ID })
}

// restoreDatum gives a field the value that it has in a list. It unsets the field if the list lacks it, or has only
// its name.
func (c *Case) restoreDatum(name string, from []Datum) {
	was := findDatum(from, name)
	if was == nil || *was == (Datum{Name: name}) {
		c.Data = slices.DeleteFunc(c.Data, func(d Datum) bool { return d.Name == name })
		return
	}
	c.Data = upsert(c.Data, name, *was, nameOfDatum)
}

// rememberReplaced notes the values that a child's ending or a new request is about to replace, so that a reopening
// can restore them.
func (c *Case) rememberReplaced(e *Entry) {
	if e.Kind == ChildEnded && !e.isWithheld() {
		c.Child(e.Child.ID).replaced = c.valuesNamed(e.Data)
	}

	for i := range e.ChildRequests {
		if earlier := currentAmong(c.Children, e.ChildRequests[i].Name); earlier != nil {
			earlier.returned = c.valuesNamed(earlier.replaced)
		}
	}
}

// valuesNamed returns the values that the case has under the names of others. One that is not set has only its name.
func (c *Case) valuesNamed(others []Datum) (values []Datum) {
	for i := range others {
		was := Datum{Name: others[i].Name}
		if found := findDatum(c.Data, was.Name); found != nil {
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
		endedInThisVisit := child.EndedSeq > c.fold.visitSeq
		if !endedInThisVisit || child.doubted != 0 {
			continue
		}

		if snapshot == nil {
			snapshot = c.Clone()
		}
		child.wait = snapshot
	}
}

// correctWaits makes a correction of values outlast a return to an earlier visit. After a correction that recounts
// a timer, an earlier receipt or a migration there is no such return any more, because the snapshots have other
// due dates.
func (c *Case) correctWaits(e *Entry) {
	changesTimer := func(change sla.Change) bool { return change.Timer != sla.Step }
	preventsReturn := e.Kind != Corrected || slices.ContainsFunc(e.TimerChanges, changesTimer)

	for i := range c.Children {
		child := &c.Children[i]
		if child.wait == nil {
			continue
		}
		if preventsReturn {
			child.wait = nil
			continue
		}

		child.wait = child.wait.Clone() // other children and copies of the case share the snapshot
		c.correctSnapshot(child.wait, e)
	}
}

// IsInDoubt reports whether the parent has acted on an ending of the child that was undone, and no head has
// decided yet whether to roll the parent back.
func (ch Child) IsInDoubt() bool { return ch.doubted > 0 }

// IsInDoubt reports whether the case rests on a child's ending that was undone, or on a version that only
// an unconfirmed or declined receipt gave it. This blocks no move. A voided or transferred case is never in doubt.
func (c *Case) IsInDoubt(org *organisation.Timeline) bool {
	if c.Voided || c.IsTransferred() {
		return false
	}
	return slices.ContainsFunc(c.Children, Child.IsInDoubt) || c.HasVersionOfStatedReceipt(org)
}

// doubtedChild returns the child about which the head must be asked now, or nil. A case has one request
// at a time, so this one waits for any other to be answered.
func (c *Case) doubtedChild() *Child {
	if c.Pending != nil || c.Voided || c.IsTransferred() {
		return nil
	}
	for i := range c.Children {
		if c.Children[i].doubted > 0 {
			return &c.Children[i]
		}
	}
	return nil
}

// askToReturn requests that the case return to the visit in which it learned of a child's false ending.
func (d *decider) askToReturn(ch *Child) error {
	e := d.draft(d.c.At, CorrectionRequested)
	e.Event = EventReopen
	e.Child.ID = ch.ID
	e.Correction = &Correction{Event: EventReopen, Request: e.Seq}
	return d.emit(e)
}

// returnToWait completes and emits the draft that confirms the request of askToReturn.
func (d *decider) returnToWait(e *Entry) error {
	now := e.At
	wait := d.c.Child(e.Child.ID).wait

	switch until := reopenUntil(d.cal, d.c.Pending.At); {
	case now.After(until): // the head's time to confirm counts from when the engine asked
		return withUntil(d.refuse(CodeFinal, textReturnTooLate(d.minute(until))), until)
	case d.c.fold.ending.actor == Parent: // the case's own parent closed it, and must be reopened instead
		return d.refuse(CodeFinal, textReopenParent)
	case d.cmd.IsFollowed: // a later case has taken the application up, and returning would make two cases of it
		return d.refuse(CodeFinal, textFollowed)
	case wait == nil: // correctWaits has discarded the snapshot, because its due dates no longer hold
		return d.refuse(CodeFinal, textRecountedSince)
	}

	// The gap is the time since the case ended. An open case has had a holder all along, so its gap is empty.
	e.Gap = Gap{From: now, To: now, Holder: wait.Holder, Wait: string(procedure.WaitsForChild)}
	if d.c.Ended() {
		e.Gap.From = d.c.Visit.Stopped
	}

	if d.c.Suspended() { // the return cancels the suspension, so the requests that it paused must go on too
		if err := d.resumeRequests(e); err != nil {
			return err
		}
	}

	if err := d.restore(e, wait); err != nil {
		return err
	}
	// The child may have ended again while the head was deciding, and the case may then act on that answer.
	return d.fireTimersWithoutMove(now, true)
}

// notifyOfReopening adds to the draft that restores a snapshot its notices: the children that cancelled moves have
// requested are recalled, and those that such a move may have closed go on.
func (d *env) notifyOfReopening(e *Entry, before *Case) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsDropped {
			continue
		}

		isRequestCancelled := i >= len(before.Children) // children are listed in the order of their requests
		switch {
		case isRequestCancelled && child.Open():
			e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District})
		case !isRequestCancelled && d.isNeededAgain(child, before):
			e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District, Reopens: true})

			// The request has resumed in order to end, and would run out while its case is suspended again.
			if before.Suspended() && before.wantsAnswer(&before.Children[i]) && !d.isEdition4() {
				e.Notices = append(e.Notices, ChildNotice{ID: child.ID, District: child.District, Change: NoticeSuspends})
			}
		}
	}
}

// isNeededAgain reports whether a snapshot needs the answer of a child that has been given notice since, because the
// case ended or a later request replaced the child.
func (d *env) isNeededAgain(ch *Child, before *Case) bool {
	c := d.c

	wasCurrent := isCurrentAmong(c.Children[:len(before.Children)], ch)
	if wasCurrent {
		hadNotice := c.Ended() || !c.IsCurrent(ch)
		return (hadNotice && ch.Open()) || ch.isClosedAfter(before.Seq)
	}

	// A replaced request that its office had reopened was going on, so the ending gave it its first notice.
	lacksAnswer := ch.Open() || c.hasClosed(ch)
	if !c.Ended() || !lacksAnswer {
		return false
	}
	was := before.Child(ch.ID)
	return was.Open() && was.wasReopened && !was.Replied
}

// reopens reports whether a Reopened entry undoes the ending of a child.
func (c *Case) reopens(e *Entry, ch *Child) bool {
	notice := ChildNotice{ID: ch.ID, District: ch.District, Reopens: true}
	return !ch.Open() && slices.Contains(e.Notices, notice)
}

// hasChildEndedSince reports whether a child has ended by itself since a snapshot.
func (c *Case) hasChildEndedSince(before *Case) bool {
	return slices.ContainsFunc(c.Children, func(ch Child) bool {
		return ch.EndedSeq > before.Seq && !ch.IsDropped && !c.hasClosed(&ch)
	})
}

// hasClosed reports whether the ending of the case has closed a child.
func (c *Case) hasClosed(ch *Child) bool {
	return c.Ended() && ch.isClosedAfter(c.fold.ending.seq)
}

// isClosedAfter reports whether the case has learnt after an entry that its notice has ended the child. A crossed
// silence only counts as a recall: the child has ended by itself, so no notice can reopen it.
func (ch *Child) isClosedAfter(seq int64) bool {
	return ch.EndedSeq > seq && ch.isRecalled && !ch.isCrossed
}

// passChildrenTo gives a snapshot that is about to replace the case what is known of the children now.
func (c *Case) passChildrenTo(before *Case, e *Entry) {
	for i := range c.Children {
		child := &c.Children[i]
		if i >= len(before.Children) { // a move that is now cancelled requested it
			child.IsDropped = true
			child.doubted = 0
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
	if child.doubted > before.fold.visitSeq {
		child.doubted = 0
	}

	// A head who declines a return keeps the move that rests on the false ending. A snapshot from before that move
	// undoes it anyway, so a decision to decline that was made since must not set the child's answers aside any more.
	// A snapshot in which the child is in doubt is from after that move, although the child may be open in it.
	hadNotActed := was.Open() || was.EndedSeq > before.fold.visitSeq
	if was.doubted == 0 && hadNotActed {
		child.isReturnDeclined = child.isReturnDeclined && was.isReturnDeclined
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
		for _, datum := range child.replaced {
			before.restoreDatum(datum.Name, answer)
		}
	}

	// An answer was withheld because it was set aside, or its request had been replaced. If neither holds in the
	// snapshot, the case takes its values now, since the child has ended and will not send them again.
	if child.withheld != nil && !child.isSetAside() && isCurrentAmong(c.Children[:len(before.Children)], child) {
		before.takeWithheld(child)
	}
}

// takeWithheld gives the case the values of a child's answer that it had not taken.
func (c *Case) takeWithheld(ch *Child) {
	ch.replaced = c.valuesNamed(ch.withheld)
	for _, d := range ch.withheld {
		c.Data = upsert(c.Data, d.Name, d, nameOfDatum)
	}
	ch.withheld = nil
}

// parentReopened undoes in a child what its parent's end has caused.
func (d *decider) parentReopened(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventParentReopened)
	}

	if d.cmd.Sender.Seq <= d.c.fold.parentHeard { // the delivery is repeated or outdated
		return nil
	}

	// A child that is still open, or whose ending the parent did not cause, only has any notice withdrawn.
	draft := d.draft(now, Notified)
	draft.Event = EventParentReopened
	draft.Child = RelativeEvent{ID: d.c.Parent.Case, Seq: d.cmd.Sender.Seq}
	if !d.c.Ended() || d.c.fold.ending.actor != Parent {
		return d.emit(draft)
	}

	before := d.c.beforeEnding()
	draft.Kind = Reopened
	draft.Actor = Parent
	draft.Correction = &Correction{Event: EventReopen, By: Parent}
	draft.Gap = d.gapSinceEnding(before, now)
	// The mistake was the parent's, so the gap counts as a wait and not as the work of the child's office. The test for
	// a suspension is a safeguard, because a suspended child takes the move for its parent's end only after it resumes.
	if !before.Suspended() {
		draft.Gap.Wait = WaitParent
	}
	return d.restore(draft, before)
}

var (
	textReopenParent   = i18n.T("the case was closed by its parent; ask for the parent to be reopened, which reopens this case too")
	textRecountedSince = i18n.T("the time limits or the version have changed since the case left that step, so it cannot return; decline this request")
)

func textReturnTooLate(until string) i18n.Text {
	return i18n.T("this request was valid for ten working days, which ended at %s; decline it", until)
}
