package journal

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Entry is one event in a case's journal. It carries every result that Apply needs, and its Kind
// determines which fields are set. The slices of an entry in a Decision are reused by the next
// Decide into that Decision.
type Entry struct {
	// Seq is the entry's place in the journal, counted from 1 without a gap.
	Seq int64
	// At is the time of the entry. It is never earlier than that of the previous entry.
	At time.Time
	// Kind tells what the entry records.
	Kind Kind
	// Event is the event of a declared move or of a built-in command.
	Event string

	// Actor is who made the entry: an officer's id, Applicant, Parent, Program or Engine.
	Actor string
	// For is whom an officer acted for: an officer on leave, or Applicant. It is "" if they acted for themselves.
	For string
	// Command is the id of the command behind the entry. It is "" for the entry of a timer or a delivery.
	Command string
	// Digest is the salted hash of that command's content, or zero if Command is "".
	Digest [32]byte
	// Channel tells how the command arrived.
	Channel Channel
	// Service is the name of the program that sent the command for the Actor, if Channel is ChannelService.
	Service string

	// Rules is the [RulesEdition] under which the entry was decided.
	Rules int
	// ConfigLog is the position of the last record that the district's register got strictly before At.
	ConfigLog int64
	// Calendar is the version of the calendar under which the entry was decided.
	Calendar string
	// Assignee is who holds the case after the entry. It is zero once the case has ended.
	Assignee Assignee

	// Data holds the values that a command gave or corrected, or that a parent or child passed on.
	Data []FieldValue
	// Reason is the commitment to the text of the reason or note, or zero if the command had none.
	Reason Commitment
	// Documents holds the documents that were filed or corrected. For Erased, it names what was erased.
	Documents []Document
	// Unchanged names those of Documents whose files the case or its predecessor had already.
	Unchanged []string
	// Lacks names the documents that are requested from the applicant.
	Lacks []string
	// ExtraDocuments holds those of Lacks that are new and in free text, as in [decider.Command].
	ExtraDocuments []Document
	// Issued names the standard documents that the move issued, such as the receipt or the result.
	Issued []procedure.IssuedDocument
	// IssuedFiles are the declared documents that the move issued, as the case held them then.
	IssuedFiles []Document

	// Branch is the branch that the move took, counted from 1. It is 0 if the move has only one.
	Branch int
	// To is the state that the case enters or is restored to. It is "" if the state does not change.
	To string
	// Outcome is set if the entry ends the case.
	Outcome procedure.Outcome
	// TransferredTo is set for Transferred. It is the successor to open.
	TransferredTo CaseRef
	// BreaksOriginalDue marks a transfer that came too late to pass the first promise on. It is recorded because it
	// depends on the sender's calendar, and both districts must go on counting the promise in the same place.
	BreaksOriginalDue bool
	// Effective is set if the entry takes effect before At, as when a child's end is delivered late.
	Effective time.Time
	// Wait says what the case waits for in the state To, or again after a HandedBack.
	Wait procedure.WaitsFor
	// ChildRequests lists the children to open.
	ChildRequests []ChildRequest
	// Notices lists the children to notify that they are no longer needed or are needed again, or that their
	// time changes.
	Notices []ChildNotice
	// TimerChanges lists what the entry does to the timers, in the order in which it is applied.
	TimerChanges []sla.Change
	// Handover is set if the case passes to another unit or office. For RefusedByPolicy, it is the return that was refused.
	Handover Handover
	// NoTakeBack reports that the procedure makes the move final at once.
	NoTakeBack bool

	// Opening is set for Opened, and for no other kind.
	Opening *Opening
	// Suspension is set for Suspended and Recomputed. For Resumed, it is the suspension that ended.
	Suspension Suspension
	// Deadline is set for Expired, Warned, TargetMissed, Lifted and automatic moves.
	Deadline DeadlineEvent
	// Child is set for an event of a parent or child, and for a correction that such an event causes. For a move
	// that a child triggers, only its ID is set.
	Child RelativeEvent
	// Evidence holds the sequence numbers of the returns that a RefusedByPolicy counts.
	Evidence []int64
	// TakesBack is the sequence number of the move that a TakenBack or a Reopened undoes. A Reopened
	// cancels every later move too.
	TakesBack int64
	// Questions are the findings that an Answered entry answers, at least one.
	Questions []Question
	// Correction is set if Kind.IsCorrection.
	Correction *Correction
	// Migration is set for Migrated.
	Migration *Migration
	// Gap is set for Reopened and ReceivedEarlier, and for a move with a [Entry.StatedSupply]. For ReceivedEarlier,
	// From is the stated time and To the one that it replaces, even if that is earlier.
	Gap Gap
	// Officer is whom a Reminded or an Asked addresses (see [casefile.Prompt]), or who is Admitted or Excluded.
	Officer string
	// IsSilence marks the move by which a timeout ends a child case, except in a state that waits for a date, and the
	// ChildEnded that records it in the parent. Silence lifts no objection.
	IsSilence bool
	// HeldBy is the officer who held the case in the step or unit that a move or a forward leaves, or "" if none did
	// or the step waited for the applicant. The case returns to that officer.
	HeldBy string
	// TakenFrom is the officer who had the case without a lock, if the entry is a colleague's claim, move or forward.
	TakenFrom string
	// Readers are the officers whom the entry makes readers of a confidential case.
	Readers []Reader
	// Answer is the sequence number of the answer that an AnswerAccepted or AnswerReturned reviews.
	Answer int64
	// Ruling is set for Ruled, and for no other kind.
	Ruling *Ruling
	// Request is set for RequestChanged. In the request's own journal it has only the date of an extension.
	Request RequestChange
	// Classes are the case's classes of districts from this entry on, if it is the opening or has a Place. Like Data, they
	// have no effect in a request for a correction. The list is sorted, and never modified.
	Classes []string
	// Place is set if a command gives the field [procedure.Place]. It is the district whose Classes were read: the one in
	// that field, or the case's own if the field names none.
	Place string
}

// EffectiveAt returns the time from which the entry takes effect: Effective if set, else At.
func (e *Entry) EffectiveAt() time.Time {
	if e.Effective.IsZero() {
		return e.At
	}
	return e.Effective
}

// Assigns reports whether the entry gives the case to an officer whom its actor has named: it is an assignment, or a
// move that names the next officer.
func (e *Entry) Assigns() bool {
	namesNextOfficer := e.Kind.ChangesState() && e.Assignee.IsLocked()
	return e.Kind == Assigned || namesNextOfficer
}

// ByOfficer reports whether an officer made the entry.
func (e *Entry) ByOfficer() bool { return IsOfficer(e.Actor) }

// Pins returns the rules hash of the version that an opening or a migration pins the case to, or "".
func (e *Entry) Pins() string {
	switch {
	case e.Opening != nil:
		return e.Opening.RulesHash
	case e.Migration != nil:
		return e.Migration.RulesHash
	}
	return ""
}

// TextsHash returns the texts hash of the version that [Entry.Pins] returns, or "".
func (e *Entry) TextsHash() string {
	switch {
	case e.Opening != nil:
		return e.Opening.TextsHash
	case e.Migration != nil:
		return e.Migration.TextsHash
	}
	return ""
}

// AllowsMoreTime reports whether a correction or a migration gave a running timer a longer limit.
func (e *Entry) AllowsMoreTime() bool {
	return slices.ContainsFunc(e.TimerChanges, func(t sla.Change) bool { return t.Later })
}

// MayFollowEnding reports whether a case that has ended can take the entry. Relatives still report to it, and
// corrections and a corrected calendar still apply to it.
func (e *Entry) MayFollowEnding() bool {
	switch e.Kind {
	case ChildEnded, ChildReopened, Notified, Corrected, ReceivedEarlier, Reopened, Recomputed, Retracted:
		return true
	}
	return e.Kind.IsAnnotation() || (e.Kind == RequestChanged && e.IsFromParent())
}

// IsWithheld reports whether the entry records a child's answer whose values the case does not take yet.
func (e *Entry) IsWithheld() bool {
	return e.Kind == ChildEnded && (e.Child.WasActedOn || e.Child.IsSteps)
}

// IsFromParent reports whether the entry records that the parent has suspended, resumed or extended the case.
func (e *Entry) IsFromParent() bool {
	isOfKind := e.Kind == Suspended || e.Kind == Resumed || e.Kind == RequestChanged
	return isOfKind && e.Actor == Parent && e.Child.ID != ""
}

// Change returns the change that an entry records, if [Entry.IsFromParent].
func (e *Entry) Change() NoticeChange {
	if e.Kind == Resumed { // its event is that of every resumption
		return NoticeResumes
	}
	return NoticeChange(e.Event)
}

// FollowsFacts reports whether followFacts has written the entry.
func (e *Entry) FollowsFacts() bool { return e.Event == EventRequestAsk && e.Actor == Engine }

// SetsClasses reports whether the entry's Classes replace those of the case.
func (e *Entry) SetsClasses() bool { return e.Seq == 1 || e.Place != "" }

// PostponesReceipt reports whether the entry corrects a time of receipt to a later one.
func (e *Entry) PostponesReceipt() bool {
	return e.Kind == ReceivedEarlier && e.Gap.From.After(e.Gap.To)
}

// DueByReceipt returns the recounted date if it has moved in the same direction as the receipt, and else the old one.
// The two may have been counted under different calendars.
func (e *Entry) DueByReceipt(old, recalculated time.Time) time.Time {
	if calendar.IsLater(recalculated, old) == e.PostponesReceipt() {
		return recalculated
	}
	return old
}

// IsTransition reports whether the entry is a move of the procedure or a forward.
func (e *Entry) IsTransition() bool {
	return e.Kind == Moved || e.Kind == Stayed || e.Kind == Suspended || e.Kind == Forwarded
}

// StatedSupply returns the time at which the applicant came, if the entry is a move that states one. Otherwise
// it returns zero.
func (e *Entry) StatedSupply() time.Time {
	if e.Kind != Moved && e.Kind != Stayed {
		return time.Time{}
	}
	return e.Gap.From
}

// OpensSuccessor reports whether the entry opens the successor of a transferred case.
func (e *Entry) OpensSuccessor() bool {
	return e.Opening != nil && e.Actor == Engine && e.Opening.Predecessor.Previous() != nil
}

// UndoesTransfer reports whether the entry reopens a transferred case whose successor was refused.
func (e *Entry) UndoesTransfer() bool { return e.Kind == Reopened && e.Actor == Engine }

// RulesEdition is the edition of the rules in this package. Every entry records it.
//
// Once an edition is released, a change that would decide any command differently needs a new edition, and
// [decider.DecideUnder] must keep the old one for audits. The stores then need a migration, which stops the older release.
const RulesEdition = 7

// FirstRulesEdition is the edition of release 0.4.0. Lower ones were written by incompatible releases, and are never
// decided.
const FirstRulesEdition = 4
