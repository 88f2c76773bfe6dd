package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// WaitsFor says for whom a state waits; "" means that its owner works.
type WaitsFor string

// Whom a state may wait for. The time is charged to the pair of holder and
// this.
const (
	WaitsForApplicant WaitsFor = "applicant"
	WaitsForAgency    WaitsFor = "agency"
	WaitsForChild     WaitsFor = "child"
	WaitsForDate      WaitsFor = "date"
)

// waitTargets lists every WaitsFor, sorted.
var waitTargets = []WaitsFor{WaitsForAgency, WaitsForApplicant, WaitsForChild, WaitsForDate}

// Valid reports whether a state may wait for that, or for nobody.
func (w WaitsFor) Valid() bool { return w == "" || slices.Contains(waitTargets, w) }

// Outcome is how a case ended; "" means that it has not.
type Outcome string

// The outcomes of cases.
const (
	Done        Outcome = "done"
	Refused     Outcome = "refused"
	Withdrawn   Outcome = "withdrawn"
	Lapsed      Outcome = "lapsed"
	Transferred Outcome = "transferred"
	Cancelled   Outcome = "cancelled"
)

// outcomes lists every Outcome, sorted.
var outcomes = []Outcome{Cancelled, Done, Lapsed, Refused, Transferred, Withdrawn}

// Valid reports whether a case may end so, or has not ended.
func (o Outcome) Valid() bool { return o == "" || slices.Contains(outcomes, o) }

// NationalStatus is the code by which the national public service portal knows
// where a dossier stands, 1 to 10; 0 is none. The codes are those that
// provincial systems send as TrangThaiHoSo.
type NationalStatus int

// nationalStatuses are the words of the codes; nobody has code 0.
var nationalStatuses = []i18n.Text{
	{},
	{VI: "mới đăng ký", EN: "newly filed"},
	{VI: "được tiếp nhận", EN: "received"},
	{VI: "không được tiếp nhận", EN: "not received"},
	{VI: "đang xử lý", EN: "being handled"},
	{VI: "yêu cầu bổ sung giấy tờ", EN: "papers to be supplied"},
	{VI: "yêu cầu thực hiện nghĩa vụ tài chính", EN: "payment due"},
	{VI: "công dân yêu cầu rút hồ sơ", EN: "withdrawn by the applicant"},
	{VI: "dừng xử lý", EN: "handling stopped"},
	{VI: "đã xử lý xong", EN: "handled"},
	{VI: "đã trả kết quả", EN: "result handed over"},
}

// Text is what the code means; empty for a number that is none.
func (s NationalStatus) Text() i18n.Text {
	if s < 0 || int(s) >= len(nationalStatuses) {
		return i18n.Text{}
	}
	return nationalStatuses[s]
}

// NeedsApplicant reports whether the status tells the applicant to do something: supply papers, or pay.
func (s NationalStatus) NeedsApplicant() bool { return s == 5 || s == 6 }

// IssuedDocument is a paper that a move produces.
type IssuedDocument string

// The documents a move can issue, with their Vietnamese names.
const (
	Receipt           IssuedDocument = "receipt"            // giấy tiếp nhận hồ sơ và hẹn trả kết quả
	SupplementRequest IssuedDocument = "supplement_request" // phiếu yêu cầu bổ sung, hoàn thiện hồ sơ
	Refusal           IssuedDocument = "refusal"            // phiếu (văn bản) từ chối
	Apology           IssuedDocument = "apology"            // phiếu xin lỗi và hẹn lại ngày trả kết quả
	Notice            IssuedDocument = "notice"             // thông báo
	Result            IssuedDocument = "result"             // kết quả
)

// issuedDocuments lists every IssuedDocument, sorted.
var issuedDocuments = []IssuedDocument{Apology, Notice, Receipt, Refusal, Result, SupplementRequest}

// Names with a meaning of their own.
const (
	ByHolder    = "holder"    // in by: whoever holds the case
	ByApplicant = "applicant" // in by: the applicant or their representative
	ByParent    = "parent"    // in by: the parent case
	NeedReason  = "reason"    // in needs: free text, always treated as personal
	NeedLacks   = "lacks"     // in needs: the declared documents asked for
	VisitClock  = "visit"     // in extends: the limit of the present visit
	OpenEvent   = "open"      // the move from nothing
)

// reservedEvents are the built-in commands and what the engine says itself.
var reservedEvents = []string{
	"answer_finding", "assign", "child_ended", "claim", "erase", "forward", "hand_back", "loop_policy", "note", OpenEvent, "release", "resume", "take_back",
}
