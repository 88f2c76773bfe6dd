package decider

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides what reopening an ended case does to its parent and its children. Each related case is told by a
// delivery (a command that the engine sends from one case to another), and handles it in a separate decision.
//
//   - When a child is reopened, the parent records that, removes the values that the child had returned, and waits for
//     the child again.
//   - If the parent has moved on or ended since the child ended, the parent keeps those values. The engine then asks
//     the head of the parent's unit whether to roll the parent back; it never does so automatically. The head has ten
//     working days to confirm. After that, anyone who may request a correction may decline. Meanwhile the parent
//     carries on; see [casefile.Case.IsRollbackPending].
//   - A rollback restores the parent to the state visit during which the child ended, and its timers count as if it had
//     never left. Later transitions and the documents that they issued are cancelled, and the children that they
//     requested are recalled. The time that each assignee spent, and any late step, stay on record.
//   - A child records a notice from its parent even after the child has ended, so that a repeated delivery has no
//     effect after a reopening. A reopened child applies an extension that arrived while it was ended, but not a recall
//     or a suspension.
//   - Reopening a parent reopens the children that were closed because the parent ended. They get their former due
//     dates. A time limit that expired in the meantime does not end such a child, unless the child was only waiting for
//     a date.

// childReopened handles the engine's message that a child of this case has been reopened. It emits a ChildReopened
// entry, after which the child counts as open again. A repeated or outdated message is ignored.
//
// If the case has already acted on the child's answer, the entry says so. fireTimers then asks the unit's head whether
// to roll the case back to where it was when the child ended.
func (d *decider) childReopened(now time.Time) error {
	sender := d.cmd.Sender
	child := d.c.Child(sender.Case)
	if child == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventChildReopened)
	}
	if child.Open() || sender.Seq <= child.Heard { // no ending to undo, or a repeated or outdated message
		return nil
	}

	// WasActedOn makes the engine propose a rollback to the unit's head. Set it only if the case has changed state
	// since the child ended, and depends on the child's answer. Do not set it if the head has already declined, or if
	// it is too late to reopen the case.
	isCurrent := d.c.IsCurrent(child)
	hasMovedOn := child.EndedSeq < d.c.Fold.VisitSeq
	isTooLate := d.c.Ended() && now.After(d.lastTimeToReopen(now))

	e := d.draft(now, journal.ChildReopened)
	e.Event = journal.EventChildReopened
	e.Child = journal.RelativeEvent{ID: child.ID, Seq: sender.Seq}
	e.Child.WasActedOn = hasMovedOn && isCurrent && child.Rollback != casefile.RollbackDeclined && !isTooLate

	// child.Replied is set if the child was once told to stop. If this case needs the child again, tell it to carry on.
	// The child may have missed an earlier notice to carry on, because it had ended.
	if child.Replied && !d.c.Ended() && isCurrent {
		e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Reopens: true})
	}

	// Send the case's suspension to the child, which may have missed it while it was ended.
	if d.c.Suspended() && d.c.WantsAnswer(child) {
		e.Notices = append(e.Notices, journal.ChildNotice{
			ID: child.ID, District: child.District, Change: journal.NoticeSuspends,
		})
	}
	return d.emit(e)
}

// requestRollback asks the unit's head whether to roll the case back, by emitting a correction request. It is called
// when the case has acted on the answer of its child case ch, and that child has since been reopened. The rollback
// would return the case to where it was when ch ended.
func (d *decider) requestRollback(ch *casefile.Child) error {
	e := d.draft(d.c.At, journal.CorrectionRequested)
	e.Event = journal.EventReopen
	e.Child.ID = ch.ID
	e.Correction = &journal.Correction{Event: journal.EventReopen, Request: e.Seq}
	return d.emit(e)
}

// confirmRollback rolls the case back to where it was when its child case e.Child.ID ended. The engine proposes this if
// the case has acted on the child's answer and the child is then reopened. confirmRollback is called when the unit's
// head agrees. It completes and emits the entry e, or refuses if the rollback is no longer possible.
//
// The child's Wait field holds the snapshot of the case that is restored.
func (d *decider) confirmRollback(e *journal.Entry) error {
	now := e.At
	wait := d.c.Child(e.Child.ID).Wait

	switch until := casefile.ReopenUntil(d.cal, d.c.Pending.At); {
	case now.After(until): // the time to confirm counts from the engine's request
		return withUntil(d.refuse(casefile.CodeFinal, textReturnTooLate(d.minute(until))), until)
	// the case's own parent closed it, so that parent must be reopened instead
	case d.c.Fold.Ending.Actor == journal.Parent:
		return d.refuse(casefile.CodeFinal, textReopenParent)
	case d.cmd.IsFollowed: // a later case continues the application, so a rollback would duplicate it
		return d.refuse(casefile.CodeFinal, textFollowed)
	case d.cmd.HasLostReasons:
		return d.refuse(casefile.CodeFinal, textLostReasons)
	case wait == nil: // the snapshot of the case was discarded, because its due dates no longer hold
		return d.refuse(casefile.CodeFinal, textRecalculatedSince)
	}

	// Gap records the time for which the case was closed. It is empty if the case is still open.
	e.Gap = journal.Gap{From: now, To: now, Assignee: wait.Assignee, Wait: string(procedure.WaitsForChild)}
	if d.c.Ended() {
		e.Gap.From = d.c.StepTimer.Stopped
	}

	if d.c.Suspended() { // the rollback cancels the suspension, so resume the child cases that it paused
		if err := d.resumeRequests(e); err != nil {
			return err
		}
	}

	if err := d.restore(e, wait); err != nil {
		return err
	}
	// The child may have ended again while the head was deciding, so allow the transitions that follow its answer.
	return d.fireTimersWithoutTransition(now, true)
}

// notifyOfReopening tells child cases what to do when entry e rolls their parent back to the given snapshot. It appends
// these notices to e:
//
//   - An open child that was requested after the snapshot is told to stop.
//   - A child that was told to stop earlier is told to reopen or carry on, if the restored parent needs it.
func (d *env) notifyOfReopening(e *journal.Entry, before *casefile.Case) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsDropped() {
			continue
		}

		isRequestCancelled := i >= len(before.Children) // Children is in the order of request
		switch {
		case isRequestCancelled && child.Open():
			e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District})
		case !isRequestCancelled && d.isNeededAgain(child, before):
			e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Reopens: true})

			// The restored case is suspended, so suspend the child too. Otherwise the child's time would run during the
			// suspension.
			if before.Suspended() && before.WantsAnswer(&before.Children[i]) {
				e.Notices = append(e.Notices, journal.ChildNotice{
					ID: child.ID, District: child.District, Change: journal.NoticeSuspends,
				})
			}
		}
	}
}

// isNeededAgain reports whether the child case ch must be told to reopen or carry on when its parent is restored to an
// earlier snapshot.
//
// A child is told to stop when its parent ends, or when a later request replaces it. The result is true if ch was told
// to stop after the snapshot, and the restored parent needs its answer.
func (d *env) isNeededAgain(ch *casefile.Child, before *casefile.Case) bool {
	c := d.c

	wasCurrent := casefile.IsCurrentAmong(c.Children[:len(before.Children)], ch)
	if wasCurrent {
		hadNotice := c.Ended() || !c.IsCurrent(ch)
		return (hadNotice && ch.Open()) || ch.IsClosedAfter(before.Seq)
	}

	// ch had been replaced before the snapshot, so normally it is not needed. The exception is a child that its own
	// office reopened, and that was told to stop only when the parent ended.
	lacksAnswer := ch.Open() || c.HasClosed(ch)
	if !c.Ended() || !lacksAnswer {
		return false
	}
	was := before.Child(ch.ID)
	return was.Open() && was.WasReopened && !was.Replied
}

// parentReopened handles the engine's message that the parent of this case needs it again, usually because the parent
// was reopened. If the parent had closed the case, parentReopened reopens the case. Otherwise it only withdraws any
// earlier notice to stop. A repeated or outdated message is ignored.
func (d *decider) parentReopened(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventParentReopened)
	}

	if d.cmd.Sender.Seq <= d.c.Fold.ParentHeard {
		return nil
	}

	draft := d.draft(now, journal.Notified)
	draft.Event = journal.EventParentReopened
	draft.Child = journal.RelativeEvent{ID: d.c.Parent.Case, Seq: d.cmd.Sender.Seq}
	if !d.c.WasEndedByParent() {
		return d.emit(draft)
	}

	before := d.c.BeforeEnding()
	draft.Kind = journal.Reopened
	draft.Actor = journal.Parent
	draft.Correction = &journal.Correction{Event: journal.EventReopen, By: journal.Parent}
	draft.Gap = d.gapSinceEnding(before, now)
	// The child was closed through the parent's mistake, so count the closed period as a wait for the parent, not as
	// work of the child's office. The test for a suspension is only a safeguard: a parent cannot close a suspended
	// child until the child resumes.
	if !before.Suspended() {
		draft.Gap.Wait = journal.WaitParent
	}
	return d.restore(draft, before)
}

var (
	textReopenParent      = i18n.T("the case was closed together with its parent case; ask for the parent case to be reopened, which reopens this case too")
	textRecalculatedSince = i18n.T("the case cannot return to the earlier step, because the case's time limits or procedure version have changed since it left that step; decline the request to reopen the case")
)

func textReturnTooLate(until string) i18n.Text {
	return i18n.T("the request to reopen the case was valid for ten working days, and expired at %s; decline the request", until)
}
