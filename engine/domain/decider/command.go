package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Command is a request to change a case, and the input of [Decide]. Most commands set only Event, Actor and their
// input. Other fields carry facts that the caller has looked up, because Decide does no I/O. A command can also be a
// delivery: a message from the engine about a related case, such as the end of a child case.
//
// Decide keeps no reference to the Command.
type Command struct {
	// ID identifies the command, so that a retry has no second effect (law 7 in the documentation of package engine).
	// Package engine sets it. It is empty for the engine's own commands.
	ID string
	// Digest is the salted hash of the command's content, and is set together with ID. It distinguishes a retry from a
	// different command with the same ID.
	Digest [32]byte
	// Channel says how the command arrived, such as from the command line. It is recorded in the entry.
	Channel journal.Channel
	// Service is the name of the program that sent the command on behalf of Actor. It is recorded in the entry.
	Service string
	// IsUnwitnessed means that the sending program can name anybody as Actor, so separation of duties cannot be
	// enforced. An officer's transition that has such a rule (not_by) is then refused.
	IsUnwitnessed bool
	// Tasks restricts a sender that acts as [journal.Program]. A step that a program performs names its task, and the
	// sender may act only in steps whose task is listed. Nil means no restriction.
	Tasks []string
	// Disabled lists the built-in events that the sender may not use. Disabled and Tasks are permissions, which entries
	// do not record and a replay ignores.
	Disabled []string

	// Event says what to do. It names a transition of the procedure, a built-in command or a delivery.
	Event string
	// Actor is who gives the command: an officer's id, [journal.Applicant], [journal.Parent], [journal.Program], or
	// [journal.Engine] for deliveries. An officer of another district is written "district:id", and the caller must
	// have checked that officer's role there.
	Actor string
	// For is the person on whose behalf Actor acts: an officer on leave, or [journal.Applicant]. It may be empty.
	For string
	// Expect is the sequence number of the last entry that the caller saw, for optimistic locking. Zero skips the
	// check.
	Expect int64

	// Unit is the unit that gets the case: the target of a forward, or the next assignee if several units are bound to
	// the next step's role.
	Unit string
	// District is the district to which the case is transferred.
	District string
	// Officer is the officer who is assigned the case, asked for an explanation, or admitted to or excluded from a
	// confidential case. With a transition, Officer gets the next step, and Actor must be allowed to assign cases in
	// that step's unit.
	Officer string
	// AssignedOfficer is the officer whom the caller has picked from [Decision.Candidates] for automatic assignment. It
	// is ignored unless the officer is a candidate.
	AssignedOfficer string
	// Answer is used when Actor accepts an explanation that somebody has given, or sends it back. It is the sequence
	// number of the entry with that explanation, and may be 0 if Actor has only one explanation to review.
	Answer int64
	// Ruling is the input of [journal.EventRule], by which a unit head decides that a delay is nobody's fault, or
	// blames a unit for it. It is set if [IsRuling] is true for Event.
	Ruling *RulingInput
	// Request is the input for sending, extending or recalling a request to another office; see
	// [journal.ManagesRequest]. For [journal.EventParentExtended], it holds the new due date.
	Request journal.RequestChange
	// Units selects the unit for each new child case whose role is bound to several units.
	Units []ChildUnit

	// Inputs holds the field values and the reason.
	Inputs []journal.Input
	// Data is used instead of Inputs when the engine opens the case that continues a transferred case.
	Data []journal.FieldValue
	// Documents holds the documents that come with the command. For [journal.EventErase], it names what to erase.
	Documents []journal.Document
	// Unchanged names the documents in Documents, End or Passed whose files were already submitted to this case or its
	// predecessor, and the personal fields that are given the value they already have. Package engine compares the
	// contents, because the journal holds only salted hashes. A replay trusts [journal.Entry.Unchanged].
	Unchanged []string
	// Lacks names the documents to request from the applicant, including those in ExtraDocuments. When an officer opens
	// a case, it may name the documents that the applicant has not brought; see [MayOpenIncomplete].
	Lacks []string
	// ExtraDocuments holds the documents in Lacks that the procedure does not declare, and that the officer describes
	// in free text. Each has the case's next [journal.ExtraDocumentName] and a salted hash of its description.
	ExtraDocuments []journal.Document
	// Amounts says by how much to extend each timer. A timer that is not listed is extended by the amount that the
	// transition declares. For [journal.EventCorrect], each Amount replaces the latest extension of its timer, and an
	// Amount with neither Limit nor Until removes that extension.
	Amounts []Amount
	// FieldErrors lists the inputs that the caller has already rejected as Invalid or NotAccepted, such as an uploaded
	// file that has expired, and has left out of the fields above. If there are any, the command is refused, and the
	// refusal lists them with its other field errors. The Reason of an invalid input must not repeat the input's name.
	FieldErrors []casefile.FieldError
	// Questions lists the findings that an explanation may answer. Those that do not concern its author are ignored.
	Questions []journal.Question
	// NamesFindings reports that the sender chose Questions. The command is then refused unless there is at least one,
	// and all of them concern the sender.
	NamesFindings bool
	// Heads lists those who can end the loop, if the case is in one. [journal.EventRemind] is then addressed to them.
	Heads []string

	// Stated is a past time that Actor attests, or zero: when the application was really received, or when the
	// applicant came with requested documents. It is accepted by some corrections, and by a transition that ends a wait
	// for the applicant.
	Stated time.Time
	// DuplicateOf is the number of the original case if this case is voided as a duplicate, or "".
	DuplicateOf string
	// NotPaid says, in a request to reopen or void the case, that its fee was recorded by mistake.
	NotPaid bool
	// Sum is the amount of a payment or a refund, or 0 if none was given.
	Sum int64
	// Payment is the entry of the payment whose amount or time is corrected. Zero means the latest payment.
	Payment int64
	// PaidThen says, with a corrected time of receipt or of the result, whether the fee was paid at that time too.
	PaidThen journal.Reply
	// HasPassedOnFee means that the case was voided, and that a replacement counts its fee as paid. Only the replacement
	// can then refund it. A replay does not repeat that check.
	HasPassedOnFee bool
	// NumberTakenBy is set if the command numbers a result document, such as a permit, and another case already uses
	// that document number. It holds the other case's number. The journal does not record it, so a replay does not
	// repeat that check.
	NumberTakenBy string
	// HasOtherApplicant reports that this case and the case in DuplicateOf have different applicants. It is derived
	// from personal data, so a replay does not repeat that check.
	HasOtherApplicant bool
	// IsAfterOriginal reports that the case in DuplicateOf already had its result when this case was opened. It is set
	// only for the request, and a replay does not repeat that check.
	IsAfterOriginal bool
	// HasPaidMore reports that this case records more money than the case in DuplicateOf. A replay does not repeat that
	// check.
	HasPaidMore bool
	// Similar holds the ids of the cases that resemble a case being opened. It is only recorded, in
	// [journal.Opening.Similar].
	Similar []string
	// Excluded lists the officers to bar from a confidential case. After the opening, they must be in Named.
	Excluded []string
	// Named lists the officers whose names occur in the command's values, in a confidential case. An officer must
	// put each of them in Excluded or in Namesakes. Any other actor cannot be asked, so they are all excluded. Named is
	// derived from personal data, so the journal records neither it nor Namesakes.
	Named, Namesakes []string
	// Recipient says how the result can be sent to the applicant, so that the command can be checked against that. Nil
	// skips the check. Recipient is derived from personal data, so it is always nil in a replay.
	Recipient *Recipient
	// Personal holds the texts of the case's personal values, keyed by their commitments, for the formulas that read
	// them. It is nil in a replay, which takes the results of those formulas from Computed instead.
	Personal map[journal.Commitment]string
	// Computed holds the computed values of the entry that is being replayed.
	Computed []journal.FieldValue
	// IsFollowed means that a later case continues this case's application, so this case cannot be reopened.
	IsFollowed bool
	// HasLostReasons means that reasons were erased after the period for reopening the case had passed. The case then
	// stays ended, even if a day off that is declared afterwards lengthens the period.
	HasLostReasons bool
	// IsInTransit means that the case was transferred and the other district has not yet opened the case that continues
	// it, so nothing can be erased yet.
	IsInTransit bool
	// IsOriginalVoided means that a request to void this case as a duplicate is pending, and the original case has been
	// voided meanwhile. The request then cannot be confirmed.
	IsOriginalVoided bool
	// Classes holds the sorted categories (such as "remote") of another district, which can select the case's time
	// limits. It is needed if the application concerns land or a business in that district; see
	// [casefile.ForeignPlace]. When a case is opened as another case's request, Classes is
	// [journal.ChildRequest.Classes].
	Classes []string
	// Versions holds the procedure versions to which a corrected time of receipt would migrate the case. It is set if
	// the command states such a time, or such a correction is pending.
	Versions ReceiptVersions

	// End says how a child case ended. It is set for [journal.EventChildEnded].
	End *ChildEnd
	// Reply says how a child case reacted to being told that it is no longer needed. It is set for
	// [journal.EventChildNotified].
	Reply *NoticeReply
	// Passed holds corrected values that a parent or child case passes on with [journal.EventCorrect].
	Passed *PassedCorrection
	// Sender identifies the entry that a delivery reports: the ending or reopening of a parent or child case, or a
	// parent's [journal.NoticeChange]. For a delivery of [journal.EventReopen], it identifies the transfer to undo.
	Sender Sender
	// SentAt is when the parent's suspension, resumption or extension took effect. It is set for the delivery of a
	// [journal.NoticeChange].
	SentAt time.Time

	// Migration, if not nil, makes the command migrate the case to another version of its procedure.
	Migration *MigrationInput
}

// Amount says by how much a command extends the time limit of one timer.
type Amount struct {
	Timer string // the name of a case timer, or [sla.StepTimer]
	Limit calendar.Limit
	// Until, if not zero, is the desired due date, and is used instead of Limit. The engine converts it to the longest
	// permitted extension that gives that due date.
	Until calendar.Date
}

// ChildUnit selects the unit in which a new child case starts. Child is the child's name in the parent's procedure.
type ChildUnit struct{ Child, Unit string }

// ChildEnd tells a parent case how its child case ended; see [Command.End]. Case is the child's id. State and Outcome
// come from the child's last entry, and At is when that entry took effect.
type ChildEnd struct {
	Case    string
	State   string
	Outcome procedure.Outcome
	At      time.Time
	Data    []journal.FieldValue // all of the child's values, under the child's field names
	// Documents holds all of the child's documents, and Reason is the reason in its last entry. The parent takes both
	// from a child that performed some of the parent's steps, and only Reason from a child that gave an opinion.
	Documents []journal.Document
	Reason    journal.Commitment
	Event     string // the child's last transition if a notice from the parent triggered it, or ""
	// IsSilent means that the child timed out without an answer; see [journal.Entry.IsSilence].
	IsSilent bool
	// Followed counts the parent's suspensions, resumptions and extensions that had reached the child when it timed
	// out.
	Followed int
	// IsDeclined means that the child was never opened, because its district did not accept the parent's request to
	// open it. Outcome is then Cancelled, and At is the time of that request.
	IsDeclined bool
	// Unit is the unit that had the child before it ended, or "".
	Unit string
}

// Sender identifies the source of a message between a parent case and its child: the sending case, and the journal
// entry that caused the message. Messages may be repeated or arrive out of order, so the receiver uses Seq to ignore
// old ones.
type Sender struct {
	Case string
	Seq  int64 // 0 if it is not known
}

// isOutdated reports whether a message from s is a repeat or out of date, given the sequence number of the last message
// recorded from the same case. It returns false if s.Seq is unknown.
func (s Sender) isOutdated(lastRecorded int64) bool { return 0 < s.Seq && s.Seq <= lastRecorded }

// NoticeReply tells a parent case how its child case reacted to being told that the parent has ended or no longer needs
// it. Case is the child's id. Event is the transition that the child took, or "" if the child continues on its own.
type NoticeReply struct {
	Case  string
	Event string
}
