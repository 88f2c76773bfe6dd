package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// ParentChanges is a child case's record of the suspensions, resumptions and extensions that its parent has sent it.
// These changes are delivered asynchronously, and may arrive late or more than once.
type ParentChanges struct {
	Count int // number of changes that arrived while the child was open
	// Suspension is the sequence number, in the parent's journal, of the latest suspension or resumption that has
	// arrived.
	Suspension int64
	// Extension is the sequence number, in the parent's journal, of the latest extension that has arrived.
	Extension int64
	// prolongs is set if the parent's suspension arrives while the child is already suspended. The child must then stay
	// suspended until the parent resumes or no longer needs it.
	prolongs bool

	// MissedDue is the new due date from an extension that arrived after the child had ended, or 0. The extension is
	// applied if the child is reopened, and takes effect at MissedFrom.
	MissedDue  calendar.Date
	MissedFrom time.Time

	reopened time.Time // reopened is when the child was last reopened other than by its parent, or zero.
}

// record updates f when a child case receives a suspension, resumption or extension from its parent. The child's
// journal entry e describes the change.
//
// If the child has already ended, f.Count is unchanged. An extension is then saved in f.MissedDue, to be applied if the
// child is reopened.
func (f *ParentChanges) record(e *journal.Entry, hasEnded bool) {
	if !hasEnded {
		f.Count++
	}
	if e.Change() != journal.NoticeExtends {
		f.Suspension = e.Child.Seq
		f.prolongs = e.Kind == journal.RequestChanged && e.Change() == journal.NoticeSuspends
		return
	}

	f.Extension = e.Child.Seq
	f.MissedDue, f.MissedFrom = 0, time.Time{}
	if hasEnded {
		f.MissedDue, f.MissedFrom = e.Request.Due, e.EffectiveAt()
	}
}

// recordChanges updates c.Children with the suspensions, resumptions and extensions that entry e sends to child cases.
// If c is suspended, it also sets each child's SuspendedUntil to the time of e, to show that the suspension lasted at
// least that long. Call it before the rest of e is applied, because e may begin or end the suspension.
func (c *Case) recordChanges(e *journal.Entry) {
	// A child may time out during the suspension, and the news may arrive only after the case has resumed. The decider
	// uses SuspendedUntil to recognise and discount such a timeout.
	if c.Suspended() {
		for i := range c.Children {
			c.Children[i].SuspendedUntil = e.EffectiveAt()
		}
	}

	for _, notice := range e.Notices {
		child := c.Child(notice.ID)
		// Skip notices that recall or reopen the child, which have no Change. The nil test is only a safeguard, because
		// a case sends notices only to its own children.
		if child == nil || notice.Change == "" {
			continue
		}

		child.Changes++
		switch notice.Change {
		case journal.NoticeSuspends:
			child.AwaitsResumption = true
		case journal.NoticeResumes:
			child.AwaitsResumption = false
			if child.Open() { // the due date of a child that has ended does not move
				child.Pauses = child.PausesWith(c.SuspensionUntil(e))
			}
			child.Due = notice.Due
		case journal.NoticeExtends:
			child.Limit = notice.Limit // zero if a fixed date replaces the limit; see WasExtended
			child.Due = notice.Due
		}
	}
}

// WasExtended reports whether the parent has extended the child's time to answer. An extension replaces ch.Limit with a
// fixed date in ch.Due.
func (ch *Child) WasExtended() bool { return ch.Limit == sla.Limit{} && !ch.Due.IsZero() }

// PausesWith returns the periods that do not count towards the child case's time limit, with the given pause appended.
// It does not modify ch. Only the part of the pause after the child was requested is added, if there is such a part.
func (ch *Child) PausesWith(pause calendar.Pause) []calendar.Pause {
	pause.From = calendar.Later(pause.From, ch.RequestedAt)
	if !pause.To.After(pause.From) {
		return ch.Pauses
	}
	return append(slices.Clip(ch.Pauses), pause) // clipped, because copies of the case share the list
}

// SuspensionUntil returns the period for which the case has been suspended, from the start of the suspension to the
// time at which e takes effect. e is the entry that ends the suspension, and must not have been applied yet.
func (c *Case) SuspensionUntil(e *journal.Entry) calendar.Pause {
	return calendar.Pause{From: c.Suspension.Since, To: e.EffectiveAt()}
}

// EarliestEffect returns the earliest time at which the given event can take effect in a child case. The event is a
// suspension, resumption or extension made by the parent. It can arrive late, and is then backdated to when the parent
// made it. Limiting the backdating keeps each timer's pauses in chronological order.
//
// The result is the last time that the case was opened or suspended, or that one of its timers paused or resumed. For a
// suspension or resumption, the result is also no earlier than the start of any timer, or than a reopening by anybody
// but the parent.
func (c *Case) EarliestEffect(event string) time.Time {
	last := calendar.Later(c.Opened, c.Suspension.Since)
	if event != journal.EventParentExtended {
		last = calendar.Later(last, c.Fold.Followed.reopened)
	}

	for _, timer := range append([]sla.Timer{c.StepTimer}, c.Timers...) {
		if event != journal.EventParentExtended {
			last = calendar.Later(last, timer.Started)
		}
		for _, pause := range timer.Pauses {
			last = calendar.Later(last, calendar.Later(pause.From, pause.To))
		}
	}
	return last
}

// IsSuspendedByParent reports whether the case is a child case that is suspended because its parent was suspended.
func (c *Case) IsSuspendedByParent() bool { return c.Suspension.Event == journal.EventParentSuspended }

// IsSuspensionProlonged reports whether c, a suspended child case, must stay suspended until its parent resumes. That
// happens if c was suspended first, and its parent was suspended afterwards. The result is false once the parent no
// longer needs c (c.Notified), because the parent will then send no resumption.
func (c *Case) IsSuspensionProlonged() bool {
	return c.Fold.Followed.prolongs && !c.IsSuspendedByParent() && !c.Notified
}

// TextParentSuspended is the reason shown to users for a child case that is suspended because its parent is.
var TextParentSuspended = i18n.T("the case that made this request is suspended")

// parentsSuspension is the placeholder that [Case.SuspendingTransition] returns for a child case that was suspended by
// its parent. No transition of the child's procedure causes such a suspension, but callers need a transition from which
// to read the reason.
var parentsSuspension = &procedure.Transition{
	By:       []string{procedure.ByParent},
	Suspends: &procedure.Suspension{Reason: TextParentSuspended},
}

// SuspendingTransition returns the transition that suspended the case. It looks in the given state, which must be the
// case's current state, and returns nil if the transition is not there. If the parent case caused the suspension, the
// result is a placeholder whose reason is [TextParentSuspended].
func (c *Case) SuspendingTransition(state *procedure.State) *procedure.Transition {
	if c.IsSuspendedByParent() {
		return parentsSuspension
	}
	return state.Transition(c.Suspension.Event)
}
