package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// WaitsFor says what a case is waiting for in a state. It is empty if the case is not waiting, because the state's
// owner has work to do.
type WaitsFor string

// The things that a case can wait for. Reports use them to break down each assignee's waiting time by cause.
const (
	WaitsForApplicant WaitsFor = "applicant" // the applicant, who must bring documents, pay, or collect the result
	WaitsForAgency    WaitsFor = "agency"    // an outside office
	WaitsForChild     WaitsFor = "child"     // a child case
	WaitsForDate      WaitsFor = "date"      // a date in the future
	// WaitsForProgram means the program that does the state's task. A procedure file selects it with the key "task".
	WaitsForProgram WaitsFor = "program"
)

// waitTargets lists the values that a procedure file may give for the key waits_for, sorted.
var waitTargets = []WaitsFor{WaitsForAgency, WaitsForApplicant, WaitsForChild, WaitsForDate}

// Valid reports whether w is empty or one of the constants.
func (w WaitsFor) Valid() bool {
	return w == "" || w == WaitsForProgram || slices.Contains(waitTargets, w)
}

// Outcome is how a case ended. It is empty while the case is open.
type Outcome string

// The outcomes of cases.
const (
	Done        Outcome = "done"        // the application was granted
	Refused     Outcome = "refused"     // the application was refused
	Withdrawn   Outcome = "withdrawn"   // the applicant withdrew the application
	Lapsed      Outcome = "lapsed"      // the case waited too long, for example for missing documents
	Transferred Outcome = "transferred" // the case was passed to another authority
	Cancelled   Outcome = "cancelled"   // the case was called off without a decision
)

// outcomes lists every Outcome, sorted.
var outcomes = []Outcome{Cancelled, Done, Lapsed, Refused, Transferred, Withdrawn}

// Valid reports whether o is empty or one of the constants.
func (o Outcome) Valid() bool { return o == "" || slices.Contains(outcomes, o) }

// NationalStatus is the code for a case's status on Viet Nam's national public service portal, from 1 to 10. Zero means
// that there is no code. Provincial systems send these codes in the field TrangThaiHoSo.
type NationalStatus int

// nationalStatuses holds the display name of each case status on Viet Nam's national portal. It is indexed by
// [NationalStatus], which starts at 1.
var nationalStatuses = []i18n.Text{
	{},
	i18n.T("newly filed"),
	i18n.T("received"),
	i18n.T("not received"),
	i18n.T("being handled"),
	i18n.T("documents to be supplied"),
	i18n.T("payment due"),
	i18n.T("withdrawn by the applicant"),
	i18n.T("handling stopped"),
	i18n.T("handled"),
	i18n.T("result handed over"),
}

// Text returns the display name of the status, such as "being handled". It is empty for 0 and for an invalid status.
func (s NationalStatus) Text() i18n.Text {
	if s < 0 || int(s) >= len(nationalStatuses) {
		return i18n.Text{}
	}
	return nationalStatuses[s]
}

// NeedsApplicant reports whether the status means that the applicant must supply documents (code 5) or pay (code 6).
func (s NationalStatus) NeedsApplicant() bool { return s == 5 || s == 6 }

// IssuedDocument is a document that a transition produces for the applicant. It is either a standard kind of document,
// such as "receipt", or the name of a document that the procedure declares.
type IssuedDocument string

// The standard documents that a transition can issue, with their Vietnamese names.
const (
	// Receipt confirms that an application was received, and gives the date for the result (giấy tiếp nhận hồ sơ và hẹn
	// trả kết quả).
	Receipt IssuedDocument = "receipt"
	// SupplementRequest is a request for missing documents (phiếu yêu cầu bổ sung, hoàn thiện hồ sơ).
	SupplementRequest IssuedDocument = "supplement_request"
	// Refusal is a written refusal (phiếu hoặc văn bản từ chối).
	Refusal IssuedDocument = "refusal"
	// Apology apologises for a delay, and gives a new date for the result (phiếu xin lỗi và hẹn lại ngày trả kết quả).
	Apology IssuedDocument = "apology"
	// Notice is a legal notice (thông báo).
	Notice IssuedDocument = "notice"
	// Result is what the applicant applied for, such as a permit (kết quả).
	Result IssuedDocument = "result"
)

// IsAttachment reports whether d names a document that the procedure declares, as opposed to a standard document such
// as [Receipt]. The applicant then gets the file that is attached to the case under that name.
func (d IssuedDocument) IsAttachment() bool { return !slices.Contains(issuedDocuments, d) }

// Document returns the name of the document to issue, for a value that refers to one of the procedure's own documents;
// see [IssuedDocument.IsAttachment].
//
// A trailing question mark, as in "plan?", marks the document as optional and is not part of the name. An optional
// document is issued only if the case has a file for it.
func (d IssuedDocument) Document() (name string, isOptional bool) {
	return strings.CutSuffix(string(d), "?")
}

// issuedDocuments lists the constants of IssuedDocument, sorted.
var issuedDocuments = []IssuedDocument{Apology, Notice, Receipt, Refusal, Result, SupplementRequest}

// Keywords of procedure files. The By constants are values for the key "by", which says who may make a transition or
// fill in a field. The Need constants are values for the key "needs", which lists the inputs of a transition.
const (
	ByAssignee  = "holder"    // the unit or officer that the case is assigned to
	ByApplicant = "applicant" // the applicant or their representative
	ByParent    = "parent"    // the parent case
	ByProgram   = "program"   // the program that does the state's task
	ByOffice    = "office"    // officers and programs; valid only for a field
	NeedReason  = "reason"    // a reason in free text, always treated as personal data
	NeedLacks   = "lacks"     // a list of the declared documents that are missing
)

// Names of command inputs that have the same meaning in every procedure. [NeedReason] and [NeedLacks] are two more such
// names.
const (
	ItemsKey       = "items"        // requested documents that are described in free text
	UnitKey        = "unit"         // the unit that gets the case
	OfficerKey     = "officer"      // the officer whom the command concerns
	AnswerKey      = "answer"       // a head's response to an audit finding
	FieldKey       = "field"        // the name of the data to erase, or of the timer to extend
	StatedKey      = "stated"       // when something happened, according to the actor
	DuplicateOfKey = "duplicate_of" // the original case, when a case is voided as a duplicate
)

// IsReservedKey reports whether word is the name of a built-in command input, such as "reason" or "officer". A
// procedure cannot use such a name for a field or a document.
func IsReservedKey(word string) bool {
	switch word {
	case NeedReason, NeedLacks, ItemsKey, UnitKey, OfficerKey, AnswerKey, FieldKey, StatedKey, DuplicateOfKey:
		return true
	}
	return false
}

// ReissueEvent is the name of the transition that withdraws an incorrect result before the applicant collects it. A
// procedure declares it like any other transition.
//
// The engine ignores this transition when deciding whether an office still has work to do, so a case that awaits
// collection counts as resolved.
const ReissueEvent = "reissue"

// Names of the built-in events, which a procedure cannot declare. The names up to AnswerEvent are commands that users
// send, and the engine generates the rest. Package journal describes them.
const (
	OpenEvent          = "open"
	ClaimEvent         = "claim"
	ReleaseEvent       = "release"
	AssignEvent        = "assign"
	ForwardEvent       = "forward"
	NoteEvent          = "note"
	ResumeEvent        = "resume"
	HandBackEvent      = "hand_back"
	TakeBackEvent      = "take_back"
	EraseEvent         = "erase"
	AnswerEvent        = "answer_finding"
	ChildEndedEvent    = "child_ended"
	ParentEndedEvent   = "parent_ended"
	ChildNotifiedEvent = "child_told"
	RecomputeEvent     = "recompute"
)

// reservedEvents lists the names that a procedure cannot use for its own transitions.
var reservedEvents = []string{
	OpenEvent, ClaimEvent, ReleaseEvent, AssignEvent, ForwardEvent, NoteEvent, ResumeEvent, HandBackEvent, TakeBackEvent,
	EraseEvent, AnswerEvent, ChildEndedEvent, ParentEndedEvent, ChildNotifiedEvent, RecomputeEvent, "loop_policy",
}

// IsReservedEvent reports whether name belongs to a built-in event, such as "claim". A procedure cannot use such a name
// for its own transitions.
func IsReservedEvent(name string) bool { return slices.Contains(reservedEvents, name) }
