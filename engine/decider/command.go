package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Command is a request to change a case. Decide keeps no reference to it.
type Command struct {
	// ID identifies the command, so that a retry has no second effect (law 7). Package engine sets it. The
	// engine's own commands have none.
	ID string
	// Digest is the salted hash of the command's content, and is set together with ID. It tells a retry from
	// a different command with the same id.
	Digest [32]byte
	// Channel tells how the command arrived. It is recorded in the entry, but no rule reads it.
	Channel journal.Channel
	// Service is the name of the program that sent the command for the Actor. Like Channel, it is only recorded.
	Service string
	// IsUnwitnessed means that the sender can name any actor, so separation of duties cannot be
	// enforced. Moves with not_by are then refused.
	IsUnwitnessed bool
	// Tasks, unless it is nil, are the only tasks in which the sender may move as the Program.
	Tasks []string
	// Disabled are the built-in events that the sender may not use. Like Tasks it is a permission, which entries
	// do not record and replay ignores.
	Disabled []string

	// Event names what to do: a move that the procedure declares, a built-in command or a delivery.
	Event string
	// Actor is an officer's id, Applicant, Parent, Program, or Engine for deliveries. An officer of another district
	// is "district:id", and the caller must have checked their post there.
	Actor string
	// For is whom an officer acts for: an officer on leave, or Applicant.
	For string
	// Expect is the last sequence number that the caller saw, for optimistic locking. Zero skips the check.
	Expect int64

	// Unit is the next holder if several units are bound to the role, or the receiver of a
	// forward.
	Unit string
	// District is the receiver of a transfer.
	District string
	// Officer is the receiver of an assignment, who is asked for an explanation, or who is admitted or excluded.
	// With a move, it is the officer who gets the next step; the actor must be allowed to assign in that unit.
	Officer string
	// AssignedOfficer is the officer whom the caller has chosen among [Decision.Candidates]. Anybody else is ignored.
	AssignedOfficer string
	// Answer is the sequence number of the answer to accept or return. It may be 0 if the actor
	// has only one to review.
	Answer int64
	// Ruling is set for EventRule, unless [IsRuling] says that a move is meant.
	Ruling *RulingInput
	// Request is set for an event that [journal.ManagesRequest]. For EventParentExtended, it has the new date.
	Request journal.RequestChange
	// Units choose the unit of each child whose role is bound to several.
	Units []ChildUnit

	// Inputs are the values of fields, and the reason.
	Inputs []journal.Input
	// Data takes the place of Inputs when the engine opens the successor of a transferred case.
	Data []journal.FieldValue
	// Documents are the documents that come with the command. For EventErase, they name what to erase.
	Documents []journal.Document
	// Unchanged names those documents, here or in End or Passed, whose files the case or its predecessor has had.
	// Commitments are salted, so only package engine can tell, and a replay trusts [journal.Entry.Unchanged].
	Unchanged []string
	// Lacks names the declared documents and the extra documents that are requested from the applicant.
	// An officer's opening may name here the documents that the applicant has not brought; see [MayOpenIncomplete].
	Lacks []string
	// ExtraDocuments are the documents of Lacks that the command describes in free text. Each has the next
	// [journal.ExtraDocumentName] of the case and the commitment to its text.
	ExtraDocuments []journal.Document
	// Amounts extend timers. A timer that is left out is extended by the declared amount. For EventCorrect, each
	// replaces the latest extension of its timer, and one with neither a Limit nor an Until removes it.
	Amounts []Amount
	// FieldErrors are the inputs that the caller has left out above because they are Invalid or NotAccepted, such as a file
	// that has expired. The command is refused, and they are listed with its other bad inputs. The Reason of an invalid
	// one says why without naming it.
	FieldErrors []casefile.FieldError
	// Questions are set for EventAnswer. The first must concern the person who answers, and their
	// answer covers each of the others that concerns them too.
	Questions []journal.Question

	// Stated is a past time that the actor attests, or zero. It is when the application was received, or when
	// the applicant came. A correction takes it, and so does a move that ends a wait for the applicant.
	Stated time.Time
	// DuplicateOf is the number of the case that the case to be voided duplicates, or "".
	DuplicateOf string
	// NumberTakenBy is the number of another case whose result has the number that the command gives, or "". The
	// journal does not record it, so a replay does not repeat that check.
	NumberTakenBy string
	// HasOtherApplicant reports that the case to be voided as a duplicate names another applicant than its original.
	// It comes from personal values, so a replay does not repeat that check.
	HasOtherApplicant bool
	// Similar is what an opening records in [journal.Opening.Similar]. It affects nothing else.
	Similar []string
	// Recipient, unless it is nil, has the command checked against the way in which the result is sent. It comes from
	// personal values, so a replay, of any edition, has none and does not repeat that check.
	Recipient *Recipient
	// IsFollowed means that another case follows this one, which then cannot be reopened.
	IsFollowed bool
	// IsInTransit means that the case is transferred and its successor has not arrived, so nothing can be erased yet.
	IsInTransit bool
	// IsOriginalVoided means that the original case that the pending request names has been voided since.
	IsOriginalVoided bool
	// Classes are those of the district that [casefile.ForeignPlace] names, sorted. For the opening of a request they are
	// [journal.ChildRequest.Classes].
	Classes []string
	// Versions are set if an earlier receipt is stated or pending.
	Versions ReceiptVersions

	// End is set for EventChildEnded, and tells how the child ended.
	End *ChildEnd
	// Reply is set for EventChildNotified, and tells how the child reacted to its notice.
	Reply *NoticeReply
	// Passed is set for an EventCorrect that a parent or child passes on.
	Passed *PassedCorrection
	// Sender is set for a delivery which says that a parent or child has ended or was reopened. It is also set
	// for a [journal.NoticeChange], and names the transfer that a delivery of EventReopen undoes.
	Sender Sender
	// SentAt is when the entry that sent a NoticeChange took effect.
	SentAt time.Time

	// Migration makes the command a migration.
	Migration *MigrationInput
}

// Amount is an amount to add to a timer's allowance.
type Amount struct {
	Timer string // or sla.Step
	Limit calendar.Limit
	// Until, if set, replaces Limit: the amount is the largest that makes the timer due on that date.
	// The entry records the amount.
	Until calendar.Date
}

// ChildUnit names the unit that first holds a child case.
type ChildUnit struct{ Child, Unit string }

// ChildEnd tells a parent how its child ended. State, Outcome and At come from the child's last
// entry, and At is that entry's effective time.
type ChildEnd struct {
	Case    string
	State   string
	Outcome procedure.Outcome
	At      time.Time
	Data    []journal.FieldValue // all of the child's values, under the child's field names
	// Documents are all of the child's, and Reason is that of its last entry. A request of steps returns both, and
	// an opinion the reason.
	Documents []journal.Document
	Reason    journal.Commitment
	Event     string // the child's last move if its parent's notice called for it, else ""
	// IsSilent is the IsSilence of the child's last entry.
	IsSilent bool
	// Followed is as in the [journal.RelativeEvent] of the child's last entry.
	Followed int
	// IsDeclined means that the asked district did not take the request, so the child was never opened. Outcome is
	// then Cancelled, and At is the time of the request.
	IsDeclined bool
}

// Sender names the entry of a parent or child that a delivery reports. Deliveries may be repeated or out
// of order, so a case ignores any that is older than the last one it recorded.
type Sender struct {
	Case string
	Seq  int64 // 0 if it is not known
}

// isBefore reports whether the sender's entry is known, and is no later than the last one that was recorded.
func (s Sender) isBefore(lastRecorded int64) bool { return 0 < s.Seq && s.Seq <= lastRecorded }

// NoticeReply is a child's reaction to its parent's end. Event is the move it took, or
// "" if it continues on its own.
type NoticeReply struct {
	Case  string
	Event string
}
