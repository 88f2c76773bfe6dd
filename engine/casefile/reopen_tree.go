package casefile

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// The engine's commands that tell a relative of a reopening. Like the events of corrections, they cannot
// be the name of a move.
const (
	EventChildReopened  = "correction.child_reopened"
	EventParentReopened = "correction.parent_reopened"
)

// WaitParent is the value of Gap.Wait and Share.Wait for the time in which a child case was closed
// because its parent had ended by mistake.
const WaitParent = "parent"

// childReopened records in a parent that a child's ending was undone. If the parent has moved or ended
// since it learned of that ending, fireTimers then asks its head whether it returns.
func (d *decider) childReopened(now time.Time) error {
	from := d.cmd.Sender
	ch := d.c.Child(from.Case)
	if ch == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventChildReopened)
	}
	if ch.Open() || from.Seq <= ch.heard {
		return nil
	}
	isTooLate := d.c.Ended() && now.After(d.c.ReopenUntil(d.cal))
	e := d.draft(now, ChildReopened)
	e.Event = EventChildReopened
	e.Child = RelativeEvent{ID: ch.ID, Seq: from.Seq}
	e.Child.WasActedOn = ch.EndedSeq < d.c.fold.visitSeq && d.c.IsCurrent(ch) && !ch.isReturnDeclined && !isTooLate
	if ch.Replied && !d.c.Ended() && d.c.IsCurrent(ch) {
		// The child was once given notice. If it had ended when that was undone, it has yet to learn that it is needed.
		e.Notices = append(e.Notices, ChildNotice{ID: ch.ID, District: ch.District, Reopens: true})
	}
	return d.emit(e)
}

// applyChildReopening makes the case wait for a child again.
func (c *Case) applyChildReopening(e *Entry) {
	ch := c.Child(e.Child.ID)
	if e.Child.WasActedOn && ch.doubted == 0 {
		ch.doubted = ch.EndedSeq
	}
	if ch.IsDropped {
		ch.replaced = nil // its values went with the move that asked, and the case may have another answer since
	}
	ch.heard = e.Child.Seq
	c.undoEnding(ch)
}

// undoEnding makes a child open again. It takes back the values that the child returned, unless the case
// has moved since: a decision that stands keeps the values on which it rests.
func (c *Case) undoEnding(ch *Child) {
	if ch.EndedSeq > c.fold.visitSeq {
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
	ch.IsSilent = false
	ch.isRecalled = false
	ch.wasReopened = true
	c.fold.usedMoves = slices.DeleteFunc(c.fold.usedMoves, func(m usedMove) bool { return m.child == ch.ID })
}

// restoreDatum gives a field the value that it has in a list, or none if the list has none.
func (c *Case) restoreDatum(name string, from []Datum) {
	if was := findDatum(from, name); was != nil && *was != (Datum{Name: name}) {
		c.Data = upsert(c.Data, name, *was, nameOfDatum)
	} else {
		c.Data = slices.DeleteFunc(c.Data, func(d Datum) bool { return d.Name == name })
	}
}

// rememberReplaced notes the values that a child's ending or a new request is about to replace.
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

// rememberWait keeps a snapshot of a case that is about to leave the visit in which children have ended.
func (c *Case) rememberWait() {
	var wait *Case
	for i := range c.Children {
		if ch := &c.Children[i]; ch.EndedSeq > c.fold.visitSeq && ch.doubted == 0 {
			if wait == nil {
				wait = c.Clone()
			}
			ch.wait = wait
		}
	}
}

// correctWaits makes a correction outlast a return to an earlier visit. If it has recounted a clock, or
// the entry is a migration, there is no such return any more, because those visits have other dues.
func (c *Case) correctWaits(e *Entry) {
	isFinal := e.Kind != Corrected || slices.ContainsFunc(e.TimerChanges, func(t TimerChange) bool { return t.Timer != procedure.VisitClock })
	for i := range c.Children {
		switch ch := &c.Children[i]; {
		case ch.wait == nil:
		case isFinal:
			ch.wait = new(Case)
		default:
			ch.wait = ch.wait.Clone()
			c.correctSnapshot(ch.wait, e)
		}
	}
}

// IsInDoubt reports whether the parent has acted on an ending of the child that was undone, and no head has
// decided yet whether to roll the parent back.
func (ch Child) IsInDoubt() bool { return ch.doubted > 0 }

// IsInDoubt reports whether the case rests on a child's ending that was undone, or on a version that only
// an unconfirmed or declined receipt gave it. This blocks no move. A voided case is never in doubt.
func (c *Case) IsInDoubt(org *organisation.Timeline) bool {
	return !c.Voided && (slices.ContainsFunc(c.Children, Child.IsInDoubt) || c.HasVersionOfStatedReceipt(org))
}

// doubtedChild returns the child about which the head must be asked now, or nil. A case has one request
// at a time, so this one waits for any other to be answered.
func (c *Case) doubtedChild() *Child {
	if c.Pending != nil || c.Voided {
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
	e.Event, e.Child.ID = EventReopen, ch.ID
	e.Correction = &Correction{Event: EventReopen, Request: e.Seq}
	return d.emit(e)
}

// returnToWait completes and emits the draft that confirms such a request.
func (d *decider) returnToWait(e *Entry) error {
	wait := d.c.Child(e.Child.ID).wait
	switch until := reopenUntil(d.cal, d.c.Pending.At); {
	case e.At.After(until):
		return withUntil(d.refuse(CodeFinal, textReturnTooLate(d.minute(until))), until)
	case d.c.fold.ending.actor == Parent:
		return d.refuse(CodeFinal, textReopenParent)
	case d.cmd.IsFollowed:
		return d.refuse(CodeFinal, textFollowed)
	case wait == nil:
		return errNeedsJournal
	case !wait.Started():
		return d.refuse(CodeFinal, textRecountedSince)
	}
	e.Gap = Gap{From: e.At, To: e.At, Holder: wait.Holder, Wait: string(procedure.WaitsForChild)}
	if d.c.Ended() {
		e.Gap.From = d.c.Visit.Stopped
	}
	now := e.At
	if err := d.restore(e, wait); err != nil {
		return err
	}
	return d.fireTimersWithoutMove(now, true)
}

// notifyOfReopening adds to the draft that restores a snapshot its notices: the children that cancelled moves have
// requested are recalled, and those that such a move may have closed go on.
func (d *decider) notifyOfReopening(e *Entry, before *Case) {
	for i := range d.c.Children {
		switch ch := &d.c.Children[i]; {
		case ch.IsDropped:
		case i >= len(before.Children):
			if ch.Open() {
				e.Notices = append(e.Notices, ChildNotice{ID: ch.ID, District: ch.District})
			}
		case d.isNeededAgain(ch, before):
			e.Notices = append(e.Notices, ChildNotice{ID: ch.ID, District: ch.District, Reopens: true})
		}
	}
}

// isNeededAgain reports whether a snapshot needs the answer of a child that has been given notice since, because the
// case ended or a later request replaced the child.
func (d *decider) isNeededAgain(ch *Child, before *Case) bool {
	c := d.c
	lacksAnswer := ch.Open() || c.hasClosed(ch)
	if !isCurrentAmong(c.Children[:len(before.Children)], ch) {
		// A replaced request that its office had reopened was going on, so the ending gave it its first notice.
		was := before.Child(ch.ID)
		return c.Ended() && lacksAnswer && was.Open() && was.wasReopened && !was.Replied
	}
	hadNotice := c.Ended() || !c.IsCurrent(ch)
	return hadNotice && (lacksAnswer || ch.isRecalled)
}

// reopens reports whether a Reopened entry undoes the ending of a child.
func (c *Case) reopens(e *Entry, ch *Child) bool {
	return !ch.Open() && slices.Contains(e.Notices, ChildNotice{ID: ch.ID, District: ch.District, Reopens: true})
}

// hasClosed reports whether the ending of the case has closed a child.
func (c *Case) hasClosed(ch *Child) bool {
	return c.Ended() && ch.EndedSeq > c.fold.ending.seq && ch.isRecalled
}

// hasNewsOfChildren reports whether a child has ended by itself since a snapshot.
func (c *Case) hasNewsOfChildren(before *Case) bool {
	return slices.ContainsFunc(c.Children, func(ch Child) bool { return ch.EndedSeq > before.Seq && !ch.IsDropped && !c.hasClosed(&ch) })
}

// passChildrenTo gives a snapshot that is about to replace the case what is known of the children now.
func (c *Case) passChildrenTo(before *Case, e *Entry) {
	for i := range c.Children {
		ch := &c.Children[i]
		if i >= len(before.Children) {
			ch.IsDropped, ch.doubted = true, 0
		}
		if ch.IsDropped {
			continue
		}
		if c.reopens(e, ch) {
			c.undoEnding(ch)
		}
		if ch.doubted > before.fold.visitSeq {
			ch.doubted = 0 // the case is back where it learned of that ending
		}
		if was := &before.Children[i]; was.doubted == 0 && (was.Open() || was.EndedSeq > before.fold.visitSeq) {
			ch.isReturnDeclined = ch.isReturnDeclined && was.isReturnDeclined // the decision that the head kept is undone
		}
		if was := &before.Children[i]; was.EndedSeq != ch.EndedSeq {
			before.undoEnding(was)
			ch.replaced = before.valuesNamed(ch.replaced)
			answer := c.Data
			if ch.returned != nil && !c.IsCurrent(ch) {
				answer = ch.returned
			}
			for _, d := range ch.replaced {
				before.restoreDatum(d.Name, answer)
			}
		}
		counts := ch.doubted == 0 && !ch.isReturnDeclined && isCurrentAmong(c.Children[:len(before.Children)], ch)
		if counts && ch.withheld != nil {
			before.takeWithheld(ch)
		}
	}
	before.Children = slices.Clone(c.Children)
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
	c := d.c
	if c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventParentReopened)
	}
	if !c.Notified || d.cmd.Sender.Seq <= c.fold.parentHeard || c.Ended() && c.fold.ending.actor != Parent {
		return nil
	}
	before := c.beforeEnding()
	if c.Ended() && before == nil {
		return errNeedsJournal
	}
	e := d.draft(now, Notified)
	e.Event = EventParentReopened
	e.Child = RelativeEvent{ID: c.Parent.Case, Seq: d.cmd.Sender.Seq}
	if !c.Ended() {
		return d.emit(e)
	}
	e.Kind = Reopened
	e.Actor = Parent
	e.Correction = &Correction{Event: EventReopen, By: Parent}
	if e.Gap = d.gapSinceEnding(before, now); !before.Suspended() {
		e.Gap.Wait = WaitParent
	}
	return d.restore(e, before)
}

var (
	textReopenParent   = i18n.T("the case was closed by its parent; ask for the parent to be reopened, which reopens this case too")
	textRecountedSince = i18n.T("the time limits or the version have changed since the case left that step, so it cannot return; decline this request")
)

func textReturnTooLate(until string) i18n.Text {
	return i18n.T("this request was valid for ten working days, which ended at %s; decline it", until)
}
