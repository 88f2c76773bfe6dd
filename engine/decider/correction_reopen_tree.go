package decider

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Reopening a case also affects its parent and children, each in a separate decision.
//
//   - The parent of a reopened child records that, takes back the values that the child returned, and
//     waits for it again.
//   - A parent that has moved or ended since keeps those values, and never returns by itself. The engine asks
//     the head of the unit that has it then, who has ten working days to confirm; after that, whoever may ask
//     for a correction may decline. Meanwhile the case goes on, but it is in doubt ([casefile.Case.IsRollbackPending]).
//     Once confirmed, the case returns to the visit in which the child had ended, and its timers
//     count as if it had never left. Later moves and what they issued are cancelled, and the children that they
//     requested are recalled. The time that each holder had the case, and a step that was late, stay on record.
//   - A child records a notice of its parent even if it has ended, so a repeated delivery changes nothing after a
//     reopening either. The reopened child follows an extension that had found it ended, but no recall or suspension.
//   - Reopening a parent reopens the children that its ending closed, with their former due dates. A time
//     limit that ran out in between does not end such a child, unless it only waited for a date.

// childReopened records in a parent that a child's ending was undone. If the parent has left the visit in which it
// learned of that ending, fireTimers may then ask its head whether it returns.
func (d *decider) childReopened(now time.Time) error {
	sender := d.cmd.Sender
	child := d.c.Child(sender.Case)
	if child == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventChildReopened)
	}
	if child.Open() || sender.Seq <= child.Heard { // no ending to undo, or a repeated or outdated delivery
		return nil
	}

	// WasActedOn makes the engine ask the head, so it is set only if a return could help. A case that is still in that
	// visit has nothing to return from, and no case waits for mere advice or a request that is not current. A head
	// who has declined has decided, and a return must not reopen a case for which that is too late.
	isCurrent := d.c.IsCurrent(child)
	hasMovedOn := child.EndedSeq < d.c.Fold.VisitSeq
	isTooLate := d.c.Ended() && now.After(d.lastTimeToReopen(now))

	e := d.draft(now, journal.ChildReopened)
	e.Event = journal.EventChildReopened
	e.Child = journal.RelativeEvent{ID: child.ID, Seq: sender.Seq}
	e.Child.WasActedOn = hasMovedOn && d.c.Heeds(child) && !child.IsReturnDeclined && !isTooLate

	// Replied means that the child was open when it was told that it is no longer needed. If it had ended by itself
	// when that notice was undone, it has yet to learn that it is needed again. An ended parent does not need it, and
	// neither does one that has replaced or recalled the request.
	if child.Replied && !d.c.Ended() && isCurrent {
		e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Reopens: true})
	}

	// The case's suspension may have passed the child by: it was not sent one, or had ended when that arrived.
	if d.c.Suspended() && d.c.WantsAnswer(child) {
		e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Change: journal.NoticeSuspends})
	}
	return d.emit(e)
}

// askToReturn requests that the case return to the visit in which it learned of a child's false ending.
func (d *decider) askToReturn(ch *casefile.Child) error {
	e := d.draft(d.c.At, journal.CorrectionRequested)
	e.Event = journal.EventReopen
	e.Child.ID = ch.ID
	e.Correction = &journal.Correction{Event: journal.EventReopen, Request: e.Seq}
	return d.emit(e)
}

// returnToWait completes and emits the draft that confirms the request of askToReturn.
func (d *decider) returnToWait(e *journal.Entry) error {
	now := e.At
	wait := d.c.Child(e.Child.ID).Wait

	switch until := casefile.ReopenUntil(d.cal, d.c.Pending.At); {
	case now.After(until): // the head's time to confirm counts from when the engine asked
		return withUntil(d.refuse(casefile.CodeFinal, textReturnTooLate(d.minute(until))), until)
	case d.c.Fold.Ending.Actor == journal.Parent: // the case's own parent closed it, and must be reopened instead
		return d.refuse(casefile.CodeFinal, textReopenParent)
	case d.cmd.IsFollowed: // a later case has taken the application up, and returning would make two cases of it
		return d.refuse(casefile.CodeFinal, textFollowed)
	case wait == nil: // correctWaits has discarded the snapshot, because its due dates no longer hold
		return d.refuse(casefile.CodeFinal, textRecalculatedSince)
	}

	// The gap is the time since the case ended. An open case has had a holder all along, so its gap is empty.
	e.Gap = journal.Gap{From: now, To: now, Assignee: wait.Assignee, Wait: string(procedure.WaitsForChild)}
	if d.c.Ended() {
		e.Gap.From = d.c.StepTimer.Stopped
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
	return d.fireTimersWithoutTransition(now, true)
}

// notifyOfReopening adds to the draft that restores a snapshot its notices: the children that cancelled moves have
// requested are recalled, and those that such a move may have closed go on.
func (d *env) notifyOfReopening(e *journal.Entry, before *casefile.Case) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsDropped {
			continue
		}

		isRequestCancelled := i >= len(before.Children) // children are listed in the order of their requests
		switch {
		case isRequestCancelled && child.Open():
			e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District})
		case !isRequestCancelled && d.isNeededAgain(child, before):
			e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Reopens: true})

			// The request has resumed in order to end, and would run out while its case is suspended again.
			if before.Suspended() && before.WantsAnswer(&before.Children[i]) && !d.isEdition4() {
				e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Change: journal.NoticeSuspends})
			}
		}
	}
}

// isNeededAgain reports whether a snapshot needs the answer of a child that has been given notice since, because the
// case ended or a later request replaced the child.
func (d *env) isNeededAgain(ch *casefile.Child, before *casefile.Case) bool {
	c := d.c

	wasCurrent := casefile.IsCurrentAmong(c.Children[:len(before.Children)], ch)
	if wasCurrent {
		hadNotice := c.Ended() || !c.IsCurrent(ch)
		return (hadNotice && ch.Open()) || ch.IsClosedAfter(before.Seq)
	}

	// A replaced request that its office had reopened was going on, so the ending gave it its first notice.
	lacksAnswer := ch.Open() || c.HasClosed(ch)
	if !c.Ended() || !lacksAnswer {
		return false
	}
	was := before.Child(ch.ID)
	return was.Open() && was.WasReopened && !was.Replied
}

// parentReopened undoes in a child what its parent's end has caused.
func (d *decider) parentReopened(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventParentReopened)
	}

	if d.cmd.Sender.Seq <= d.c.Fold.ParentHeard { // the delivery is repeated or outdated
		return nil
	}

	// A child that is still open, or whose ending the parent did not cause, only has any notice withdrawn.
	draft := d.draft(now, journal.Notified)
	draft.Event = journal.EventParentReopened
	draft.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: d.cmd.Sender.Seq}
	if !d.c.Ended() || d.c.Fold.Ending.Actor != journal.Parent {
		return d.emit(draft)
	}

	before := d.c.BeforeEnding()
	draft.Kind = journal.Reopened
	draft.Actor = journal.Parent
	draft.Correction = &journal.Correction{Event: journal.EventReopen, By: journal.Parent}
	draft.Gap = d.gapSinceEnding(before, now)
	// The mistake was the parent's, so the gap counts as a wait and not as the work of the child's office. The test for
	// a suspension is a safeguard, because a suspended child takes the move for its parent's end only after it resumes.
	if !before.Suspended() {
		draft.Gap.Wait = journal.WaitParent
	}
	return d.restore(draft, before)
}

var (
	textReopenParent      = i18n.T("the case was closed together with its parent case; ask for the parent case to be reopened, which reopens this case too")
	textRecalculatedSince = i18n.T("the case cannot return to that step, because its time limits or procedure version have changed since it left the step; decline this request")
)

func textReturnTooLate(until string) i18n.Text {
	return i18n.T("this request has expired: it was valid for ten working days, until %s; decline it", until)
}
