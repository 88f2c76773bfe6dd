package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// ParentChanges is what a request remembers of its parent's changes.
type ParentChanges struct {
	Count      int   // the changes that it has followed
	Suspension int64 // the last entry of the parent whose suspension or resumption has arrived
	Extension  int64 // the last entry of the parent whose extension has arrived
	// prolongs means that the parent's suspension found the request suspended already, and is still in force.
	prolongs bool

	// MissedDue is the date of an extension that found the request ended, until a reopening lets it follow that.
	// MissedFrom is when that extension takes effect.
	MissedDue  calendar.Date
	MissedFrom time.Time

	reopened time.Time // when its own office last reopened it, or zero
}

// record notes a change of the parent that has arrived. A request that has ended does not follow it.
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

// recordChanges notes in the children the changes that an entry sends them, and how long a suspension has lasted. The
// case must not reflect the entry yet.
func (c *Case) recordChanges(e *journal.Entry) {
	// A silence from the time of the suspension may be delivered after the case has resumed. isCrossed needs this time
	// to recognise it.
	if c.Suspended() {
		for i := range c.Children {
			c.Children[i].SuspendedUntil = e.EffectiveAt()
		}
	}

	for _, notice := range e.Notices {
		child := c.Child(notice.ID)
		// A notice without a change recalls or reopens the child. The test for nil is a safeguard, because the case
		// sends notices only to its children.
		if child == nil || notice.Change == "" {
			continue
		}

		child.Changes++
		switch notice.Change {
		case journal.NoticeSuspends:
			child.AwaitsResumption = true
		case journal.NoticeResumes:
			child.AwaitsResumption = false
			if child.Open() { // as in resumeRequests, the due date of a request that has ended does not move
				child.Pauses = child.PausesWith(c.SuspensionUntil(e))
			}
			child.Due = notice.Due
		case journal.NoticeExtends:
			child.Limit = sla.Limit{} // the date replaces it; see WasExtended
			child.Due = notice.Due
		}
	}
}

// WasExtended reports whether an extension has replaced the limit of a request by a date.
func (ch *Child) WasExtended() bool { return ch.Limit.Unit == 0 && !ch.Due.IsZero() }

// PausesWith returns the pauses of a request with the part of another that comes after the request was made.
func (ch *Child) PausesWith(pause calendar.Pause) []calendar.Pause {
	pause.From = calendar.Later(pause.From, ch.RequestedAt)
	if !pause.To.After(pause.From) {
		return ch.Pauses
	}
	return append(slices.Clip(ch.Pauses), pause) // clipped, because copies of the case share the list
}

// SuspensionUntil returns the period of the case's suspension, given the entry that ends it.
func (c *Case) SuspensionUntil(e *journal.Entry) calendar.Pause {
	return calendar.Pause{From: c.Suspension.Since, To: e.EffectiveAt()}
}

// EarliestEffect returns the instant before which a late delivery cannot take effect, so that the pauses of each timer
// stay in order. That is when its office last reopened it, or a timer last started, paused or resumed. An extension adds
// no pause, and so may precede a reopening or the current step.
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

// IsSuspendedByParent reports whether the case is a request that is suspended with its case.
func (c *Case) IsSuspendedByParent() bool { return c.Suspension.Event == journal.EventParentSuspended }

// IsSuspensionProlonged reports whether a suspended case has suspended itself, and cannot resume before its parent
// does. A parent that no longer needs the case will not resume it, and so does not hold it back.
func (c *Case) IsSuspensionProlonged() bool {
	return c.Fold.Followed.prolongs && !c.IsSuspendedByParent() && !c.Notified
}

// TextParentSuspended is the reason shown for a request that its parent has suspended.
var TextParentSuspended = i18n.T("the case that made this request is suspended")

// parentsSuspension stands for the move by which a parent suspends its request, which no procedure declares.
var parentsSuspension = &procedure.Transition{
	By:       []string{procedure.ByParent},
	Suspends: &procedure.Suspension{Reason: TextParentSuspended},
}

// SuspendingTransition returns the move that has suspended a case in a state, or nil if the state lacks it.
func (c *Case) SuspendingTransition(state *procedure.State) *procedure.Transition {
	if c.IsSuspendedByParent() {
		return parentsSuspension
	}
	return state.Transition(c.Suspension.Event)
}
