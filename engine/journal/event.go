package journal

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Events that no procedure declares: the built-in commands, then the engine's own. Their
// names are defined in package procedure, which reserves them.
const (
	EventOpen    = procedure.OpenEvent
	EventClaim   = procedure.ClaimEvent
	EventRelease = procedure.ReleaseEvent
	EventAssign  = procedure.AssignEvent
	EventForward = procedure.ForwardEvent
	EventNote    = procedure.NoteEvent
	EventResume  = procedure.ResumeEvent
	// EventHandBack rejects a document that is not the one requested.
	EventHandBack = procedure.HandBackEvent
	// EventTakeBack undoes the last move shortly after it was made.
	EventTakeBack = procedure.TakeBackEvent
	// EventErase erases the personal values whose commitments are in Command.Documents.
	EventErase = procedure.EraseEvent
	// EventAnswer answers the findings in Command.Questions.
	EventAnswer = procedure.AnswerEvent

	// EventChildEnded delivers the end of a child to its parent.
	EventChildEnded = procedure.ChildEndedEvent
	// EventParentEnded notifies a child that its parent has ended.
	EventParentEnded = procedure.ParentEndedEvent
	// EventChildNotified reports to a parent how a child reacted to its notification.
	EventChildNotified = procedure.ChildNotifiedEvent
	// EventRecompute is the event of a Recomputed entry. It is not a command.
	EventRecompute = procedure.RecomputeEvent
)

// The events by which a case is supervised. Their names are not reserved: in a state that has a
// move of the same name, that move is meant.
const (
	// EventRemind reminds the holder of their duty.
	EventRemind = "send_reminder"
	// EventAsk asks Command.Officer for an explanation, by default the holder.
	EventAsk = "ask_explanation"
	// EventExplain gives the explanation that the actor was asked for.
	EventExplain = "give_explanation"
	// EventAcceptAnswer accepts Command.Answer, an explanation or the answer to a finding.
	EventAcceptAnswer = "accept_answer"
	// EventReturnAnswer returns Command.Answer, so that its question is open again.
	EventReturnAnswer = "return_answer"
)

// EventRule makes or revokes the ruling in Command.Ruling. It is possible after the end of the case. Like
// [EventRemind], it is no work on the case, and its name is not reserved.
const EventRule = "rule"

// The commands that manage requests are EventRequestAsk and the two below.
// Each takes Command.Request and a reason, and writes one RequestChanged entry.
const (
	// EventRequestExtend gives an open request a later due date.
	EventRequestExtend = "request.extend"
	// EventRequestRecall recalls an open request that the case does not require.
	EventRequestRecall = "request.recall"
)

// The deliveries by which a request follows its case. Their names cannot be those of moves.
const (
	EventParentSuspended = "parent.suspended"
	EventParentResumed   = "parent.resumed"
	EventParentExtended  = "parent.extended"
)

// EventRequestAsk asks an office for its opinion, without a move of the procedure. The engine also records under it
// that the case has gone back to wait for such an opinion.
const EventRequestAsk = "request.ask"

// EventExclude permanently bars Command.Officer from a confidential case, and releases the case if they
// hold it. Whoever received or holds the case may do so. The exclusion passes on to the case's children
// in the same district, with Parent as its actor. Like [EventRemind], the name is not reserved.
const EventExclude = "exclude_officer"

// The events that request, confirm or decline a correction. No move can have a dot in its name, so
// procedures remain free to call their own moves "void" or "confirm".
const (
	// EventCorrect replaces values or documents that the case has, or adds optional ones that a move has omitted. With
	// Command.Amounts, it replaces the latest extension of a timer.
	EventCorrect = "correction.replace"
	// EventVoid ends a case that should never have been opened.
	EventVoid = "correction.void"
	// EventReopen restores a case that was ended by mistake.
	EventReopen = "correction.reopen"
	// EventReceivedEarlier records that the application or a supplement was received at Command.Stated, and so no later
	// than it was entered. It replaces any time that was stated before.
	EventReceivedEarlier = "correction.received_earlier"
	// EventConfirm carries out the correction in Case.Pending.
	EventConfirm = "correction.confirm"
	// EventDecline drops the correction in Case.Pending. Whoever asked for it may do so too.
	EventDecline = "correction.decline"
)

// The engine's commands that tell a relative of a reopening. Like the events of corrections, they cannot
// be the name of a move.
const (
	EventChildReopened  = "correction.child_reopened"
	EventParentReopened = "correction.parent_reopened"
)

// EventFlag is the engine's command to write a [Flagged] entry. No procedure can declare a name with a dot.
const EventFlag = "case.flag"

// EventAdmit makes Command.Officer a reader of a confidential case. Any reader may do so. An auditor may
// if no reader is left, or if the case is open and all are on leave.
//
// The district's administrator appoints its own auditors, so one who was appointed after
// the opening needs [ChannelCommandLine]. An auditor from another district acts as "district:id"; the caller
// must have checked their post. Like [EventRemind], the name is not reserved.
const EventAdmit = "admit_reader"

const (
	// EventTransfer passes a case to another district of the province.
	EventTransfer = "case.transfer"
	// DistrictName is the key of the district that is to get the case.
	DistrictName = "district"
)

// IsCorrection reports whether an event asks for a correction or answers such a request.
func IsCorrection(event string) bool { return AsksForCorrection(event) || IsAnswerToRequest(event) }

// ManagesRequest reports whether an event asks for, extends or recalls a request.
func ManagesRequest(event string) bool {
	return event == EventRequestAsk || event == EventRequestExtend || event == EventRequestRecall
}

// IsAnswerToRequest reports whether an event confirms or declines a requested correction.
func IsAnswerToRequest(event string) bool { return event == EventConfirm || event == EventDecline }

// AsksForCorrection reports whether an event requests one of the four kinds of correction.
func AsksForCorrection(event string) bool {
	return event == EventCorrect || event == EventVoid || event == EventReopen || event == EventReceivedEarlier
}

// builtinTitles has the title of each built-in command, by event.
var builtinTitles = map[string]i18n.Text{
	EventClaim:           i18n.T("Claim"),
	EventRelease:         i18n.T("Release"),
	EventAssign:          i18n.T("Assign"),
	EventForward:         i18n.T("Forward"),
	EventTransfer:        i18n.T("Transfer to another district"),
	EventHandBack:        i18n.T("Hand back a document"),
	EventNote:            i18n.T("Note"),
	EventResume:          i18n.T("of_case::Resume"),
	EventTakeBack:        i18n.T("Undo the last action"),
	EventErase:           i18n.T("Erase personal data"),
	EventAnswer:          i18n.T("Answer a finding"),
	EventRequestAsk:      i18n.T("Ask an office"),
	EventRequestExtend:   i18n.T("Extend a request"),
	EventRequestRecall:   i18n.T("Recall a request"),
	EventConfirm:         i18n.T("Confirm the correction"),
	EventDecline:         i18n.T("Decline the correction"),
	EventCorrect:         i18n.T("Correct a value or a document"),
	EventReceivedEarlier: i18n.T("Correct the time of receipt"),
	EventVoid:            i18n.T("Void a case entered by mistake or twice"),
	EventReopen:          i18n.T("Reopen a case ended by mistake"),
	EventRemind:          i18n.T("Send a reminder"),
	EventAsk:             i18n.T("Ask for an explanation"),
	EventExplain:         i18n.T("Give an explanation"),
	EventAcceptAnswer:    i18n.T("Accept an explanation"),
	EventReturnAnswer:    i18n.T("Ask for a new explanation"),
	EventRule:            i18n.T("Rule on time spent"),
	EventAdmit:           i18n.T("Grant an officer access"),
	EventExclude:         i18n.T("Exclude an officer"),
}

// BuiltinEvents returns the events of all built-in commands, sorted.
func BuiltinEvents() []string { return slices.Sorted(maps.Keys(builtinTitles)) }

// BuiltinTitle returns the title of a built-in command, or a zero text for any other event.
func BuiltinTitle(event string) i18n.Text { return builtinTitles[event] }
