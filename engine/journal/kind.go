package journal

import "slices"

// Kind tells what an entry records. Only [Opened] and [Moved] enter a state.
type Kind string

const (
	// Opened records the opening move. It is always entry 1, and no other entry has this
	// kind.
	Opened Kind = "opened"
	// Moved records a move to a state, made by a person, the parent case or the engine. It
	// ends a visit and either begins the next one or ends the case.
	Moved Kind = "moved"
	// Stayed records a move without a destination. It begins no visit, and changes a timer
	// only by an extension, a promise or a new date.
	Stayed Kind = "stayed"
	// Claimed records that an officer of the holding unit took the case.
	Claimed Kind = "claimed"
	// Released returns a claimed case to its unit's pool.
	Released Kind = "released"
	// Assigned records that the head gave the case to an officer of the unit.
	Assigned Kind = "assigned"
	// Forwarded hands the case to another unit within a visit. The same limit keeps running.
	Forwarded Kind = "forwarded"
	// Transferred ends a case that another district is to continue. It enters no state.
	Transferred Kind = "transferred"
	// Noted records a remark. It moves nothing, but counts as an action on the case.
	Noted Kind = "noted"
	// Suspended pauses all timers until the case is resumed.
	Suspended Kind = "suspended"
	// Resumed ends a suspension, by command or 1 microsecond after its limit.
	Resumed Kind = "resumed"
	// Supplied records that the last requested document has arrived. The wait is over, and the
	// holder must make the move named in Event.
	Supplied Kind = "supplied"
	// HandedBack records that a document was not the one requested. The wait continues, and this
	// does not count as a second request.
	HandedBack Kind = "handed_back"
	// ChildEnded records how a child case ended, at the time of the delivery.
	ChildEnded Kind = "child_ended"
	// ChildReopened records that the ending of a child case was undone. The parent waits for it again.
	ChildReopened Kind = "child_reopened"
	// Notified records in a child that its parent has ended or was reopened. In the parent it records which
	// move the child then took, if any.
	Notified Kind = "told"
	// RequestChanged records that a request was made, extended or recalled without a move. In a request, it records
	// an extension by the parent, or a suspension or resumption that found nothing to change.
	RequestChanged Kind = "request_changed"
	// NotTaken uses up an automatic move that fell due but could not be taken. See
	// NotTakenReason.
	NotTaken Kind = "not_taken"
	// Warned records a warning before the due date, or a reminder while late.
	Warned Kind = "warned"
	// Expired records that a timer ran out, 1 microsecond after its due time.
	Expired Kind = "expired"
	// TargetMissed records that the district's tighter allowance ran out.
	TargetMissed Kind = "target_missed"
	// Flagged carries to subscribers a finding that time alone has produced. It is empty, and proves nothing.
	Flagged Kind = "flagged"
	// Retracted withdraws an Expired, Warned or TargetMissed entry that a corrected calendar or
	// a late delivery of a child's end has refuted.
	Retracted Kind = "lifted"
	// RefusedByPolicy records that the loop policy refused a return. It is the
	// only refusal that is journalled, once per pair of units and visit.
	RefusedByPolicy Kind = "refused_by_policy"
	// Recomputed records new due dates under a corrected calendar. If the case had late work, it may follow
	// the end of the case, and so may Lifted.
	Recomputed Kind = "recomputed"
	// Reorganised records that a change of the register gave the case another
	// holder: an officer left or lost the role, or a unit was succeeded.
	Reorganised Kind = "reorganised"
	// Erased records that private values of the case were erased. Documents holds their
	// names and commitments. It may follow the end of the case.
	Erased Kind = "erased"
	// Answered records the explanation of somebody whom a finding concerns. It may follow
	// the end of the case.
	Answered Kind = "answered"
	// Reminded records that a leader reminded the holder. Unlike Warned, a person sent it.
	Reminded Kind = "reminded"
	// Asked records that a leader asked an officer for an explanation. It may follow the end of
	// the case, and so may the three kinds below.
	Asked Kind = "asked"
	// Explained records the explanation that an officer was asked for.
	Explained Kind = "explained"
	// AnswerAccepted records that a leader accepted an Answered or an Explained. The finding stays.
	AnswerAccepted Kind = "answer_accepted"
	// AnswerReturned records that a leader wants a better one.
	AnswerReturned Kind = "answer_returned"
	// Ruled records that a head has excused a past period or charged it to a unit, or has revoked such a ruling. It
	// may follow the end of the case.
	Ruled Kind = "ruled"
	// Admitted makes an officer a reader of a confidential case.
	Admitted Kind = "admitted"
	// Excluded closes a confidential case to an officer, and releases it if they held it.
	Excluded Kind = "excluded"
	// TakenBack restores the case to what it was before its last move. Both entries stay in
	// the journal.
	TakenBack Kind = "taken_back"
	// CorrectionRequested records a correction that waits for a head. It changes nothing yet.
	CorrectionRequested Kind = "correction_requested"
	// CorrectionDeclined records that the head declined that request, or its author withdrew it.
	CorrectionDeclined Kind = "correction_declined"
	// Corrected replaces values or documents. It may follow the end of the case.
	Corrected Kind = "corrected"
	// Voided ends, as cancelled, a case that should never have been opened. It enters no state.
	Voided Kind = "voided"
	// Reopened restores a case to what it was before its ending, or before it acted on a child's false ending.
	Reopened Kind = "reopened"
	// ReceivedEarlier counts the timers from the stated receipt of the application, or of a supplement.
	ReceivedEarlier Kind = "received_earlier"
	// Migrated pins an open case to another version of its procedure. It enters no state, and is
	// neither progress nor a handover.
	Migrated Kind = "migrated"
)

var kinds = [...]Kind{
	Opened, Moved, Stayed, Claimed, Released, Assigned, Forwarded, Transferred, Noted, Flagged,
	Reminded, Asked, Explained, AnswerAccepted, AnswerReturned, Ruled, Admitted, Excluded,
	Suspended, Resumed, Supplied, HandedBack, ChildEnded, Notified, NotTaken, Warned, Expired,
	TargetMissed, Retracted, RefusedByPolicy, Recomputed, Reorganised, Erased, Answered, TakenBack,
	CorrectionRequested, CorrectionDeclined, Corrected, Voided, Reopened, ReceivedEarlier, Migrated, ChildReopened,
	RequestChanged,
}

// ChangesState reports whether entries of this kind enter a state.
func (k Kind) ChangesState() bool {
	return k == Opened || k == Moved
}

// IsAnnotation reports whether entries of this kind refer to earlier entries and say
// nothing about a holder's time or conduct. Among them only [TakenBack] changes the
// state, the holder or a value.
func (k Kind) IsAnnotation() bool {
	switch k {
	case Erased, Answered, Flagged, TakenBack, CorrectionRequested, CorrectionDeclined:
		return true
	}
	return k.isSupervision()
}

// isSupervision reports whether entries of this kind record a built-in command of the group supervising.
func (k Kind) isSupervision() bool {
	switch k {
	case Reminded, Asked, Explained, AnswerAccepted, AnswerReturned, Ruled, Admitted, Excluded:
		return true
	}
	return false
}

// IsCorrection reports whether entries of this kind request, decline or carry out a correction.
// None of them is work on the case.
func (k Kind) IsCorrection() bool {
	switch k {
	case CorrectionRequested, CorrectionDeclined, Corrected, Voided, Reopened, ReceivedEarlier:
		return true
	}
	return false
}

// IsKnown reports whether this release defines the kind.
func (k Kind) IsKnown() bool { return slices.Contains(kinds[:], k) }
