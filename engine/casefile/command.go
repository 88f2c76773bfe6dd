package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Events that no file declares: built-in commands, and what the engine itself
// puts to a case.
const (
	EventOpen    = procedure.OpenEvent
	EventClaim   = "claim"
	EventRelease = "release"
	EventAssign  = "assign"
	EventForward = "forward"
	EventNote    = "note"
	EventResume  = "resume"
	// EventHandBack hands back a paper that is not what was asked for.
	EventHandBack = "hand_back"
	// EventTakeBack takes back the last move, soon after it.
	EventTakeBack = "take_back"
	// EventErase erases the personal values to which Command.Documents commits.
	EventErase = "erase"
	// EventAnswer answers a finding, which is Command.Question.
	EventAnswer = "answer_finding"

	// EventChildEnded delivers the end of a child to its parent.
	EventChildEnded = "child_ended"
	// EventParentEnded tells a child that its parent has ended.
	EventParentEnded = "parent_ended"
	// EventChildNotified reports to an ended parent what a child did when told.
	EventChildNotified = "child_told"
	// EventRecompute puts a corrected calendar to a case.
	EventRecompute = "recompute"
)

// Command is what somebody wants done to a case. Decide reads it and keeps no
// part of it.
type Command struct {
	// ID and Digest identify the command (law 7); the door makes both. The
	// engine's own commands have none.
	ID     string
	Digest [32]byte
	// Channel is how the command came in; no rule looks at it.
	Channel Channel

	Event string
	// Actor is an officer's id, Applicant, Parent, or Engine for deliveries.
	Actor string
	// For is whom an officer acts for: an officer on leave, or Applicant.
	For string
	// Expect is the sequence the caller saw; 0 expects nothing.
	Expect int64

	// Unit names who holds next where several units are bound to the role; the
	// receiver of a forward.
	Unit string
	// Officer is whom an assign gives the case to.
	Officer string
	// Units name the unit of a child where several are bound to its role.
	Units []ChildUnit

	// Inputs are the values of fields, and the reason.
	Inputs    []Input
	Documents []Document
	// Lacks are the declared documents asked for.
	Lacks []string
	// Amounts are how much to add to which clock; left out: as declared.
	Amounts []Amount
	// Question is set for EventAnswer. Without parties nobody may answer.
	Question *Question

	// End is set for EventChildEnded, Answer for EventChildNotified.
	End   *ChildEnd
	Reply *NoticeReply
}

// Channel is how a command came in, and how whoever gave it was known. The engine's own
// commands, and those of a program that embeds it, have none.
type Channel string

// The doors.
const (
	ChannelSignIn      Channel = "sign-in"      // a person, at a page of the server
	ChannelToken       Channel = "token"        // a program, on behalf of a person
	ChannelCommandLine Channel = "command line" // whoever may open the database
)

// Input is one value that a command carries, as text: whole numbers in digits,
// "true" or "false", "2026-03-01", an instant in RFC 3339. A personal value
// (and the reason, always) bears the commitment that the journal gets; its text
// serves to check the type and may be missing when an auditor decides again.
type Input struct {
	Name       string
	Text       string
	Commitment Commitment
}

// Amount is an amount to add to a clock's allowance.
type Amount struct {
	Clock string // or procedure.VisitClock
	Limit calendar.Limit
}

// ChildUnit names the unit that holds a child first.
type ChildUnit struct{ Child, Unit string }

// ChildEnd is how a child ended, for its parent. State, Outcome and At are
// those of the child's last entry (its effective instant when it has one).
type ChildEnd struct {
	Case    string
	State   string
	Outcome procedure.Outcome
	At      time.Time
	Data    []Datum // all the child knows, under its own names
}

// NoticeReply is what a child did when told of its parent's end: the move it
// took, or "" when it goes on alone.
type NoticeReply struct {
	Case  string
	Event string
}

// CommandOf gives the command that an entry records, so that an auditor can put
// it to Decide again at the entry's instant and compare. It is nil for what the
// engine settled by itself: a sweep at the entry's instant makes it again. What
// the journal does not hold is left out: the text of personal values, the
// expected sequence. c is the case before the entry; before an opening give it
// what Entry.Opening says.
func CommandOf(m *procedure.Machine, c *Case, e *Entry) *Command {
	switch e.Kind {
	case ChildEnded:
		return endedAgain(m, c, e)
	case Notified:
		return toldAgain(e)
	case Recomputed:
		return &Command{Event: EventRecompute}
	case Observed:
		return nil
	case Erased:
		if e.Actor == Engine {
			return &Command{Event: EventErase, Documents: e.Documents}
		}
	}
	if e.Actor == Engine || e.Actor == Parent && e.Kind != Opened && e.Command == "" {
		return nil // the engine's own, or the move that a Told entry asked for
	}
	cmd := &Command{
		ID: e.Command, Digest: e.Digest, Channel: e.Channel, Event: e.Event, Actor: e.Actor, For: e.For,
		Documents: e.Documents, Lacks: e.Lacks, Unit: unitNamed(e), Officer: e.Holder.Officer, Question: e.Question,
	}
	for i := range e.Data {
		cmd.Inputs = append(cmd.Inputs, e.Data[i].Input())
	}
	if !e.Reason.IsZero() {
		cmd.Inputs = append(cmd.Inputs, Input{Name: procedure.NeedReason, Commitment: e.Reason})
	}
	for i := range e.TimerChanges {
		if u := &e.TimerChanges[i]; u.Kind == TimerExtend {
			cmd.Amounts = append(cmd.Amounts, Amount{u.Timer, u.Added})
		}
	}
	for i := range e.ChildRequests {
		cmd.Units = append(cmd.Units, ChildUnit{e.ChildRequests[i].Name, e.ChildRequests[i].bound()})
	}
	return cmd
}

// endedAgain is the delivery that a ChildEnded entry records, what it returned
// under the child's own names again.
func endedAgain(m *procedure.Machine, c *Case, e *Entry) *Command {
	end := &ChildEnd{Case: e.Child.ID, State: e.Child.State, Outcome: e.Child.Outcome, At: e.Child.EndedAt}
	if ch := c.Child(e.Child.ID); ch != nil {
		for _, p := range returns(m, ch) {
			if k := datumOf(e.Data, p.To); k != nil {
				k := *k
				k.Name = p.From
				end.Data = append(end.Data, k)
			}
		}
	}
	return &Command{Event: EventChildEnded, End: end}
}

// toldAgain is the delivery that a Told entry records: with an event of the
// engine's own it says which.
func toldAgain(e *Entry) *Command {
	if e.Event == EventParentEnded {
		return &Command{Event: EventParentEnded}
	}
	return &Command{Event: EventChildNotified, Reply: &NoticeReply{Case: e.Child.ID, Event: e.Child.Event}}
}

// unitNamed is a unit whose naming decides as the command did, whether that
// named it or not.
func unitNamed(e *Entry) string {
	switch {
	case e.Kind == RefusedByPolicy:
		return e.Handover.To
	case e.Kind == Opened, e.Kind == Moved, e.Kind == Forwarded:
		return e.Holder.Unit
	}
	return ""
}

// bound is the unit of an order as the role is bound to it: with its district
// where that is another.
func (o *ChildRequest) bound() string {
	if o.InOtherDistrict {
		return o.District + ":" + o.Unit
	}
	return o.Unit
}
