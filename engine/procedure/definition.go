package procedure

import (
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Definition is a procedure as its file says it, before anything is checked.
// Lists keep the order of the file. The zero value of a field means that the
// key is absent; a one-word set is a list of one. Guards are source text.
//
// Who checks what. The reader of files (package source) reports what cannot be
// put into a Definition: YAML that does not parse (C00), unknown and repeated
// keys (C01, C02), values of the wrong type or outside the grammar (C04), texts
// that are not "vi | en" (C05), values that YAML readers take differently
// (C38). [Compile] reports everything a Definition can say wrongly, required
// keys that are missing included, and never panics on one built in Go.
type Definition struct {
	Language   int         // key language
	Name       string      // key procedure
	Version    int         // key version
	Code       string      // key code
	Title      i18n.Text   // key title
	Legal      Legal       // key legal
	Fee        i18n.Text   // key fee
	Roles      []Named     // key roles
	Documents  []Document  // key documents
	Data       []Field     // key data
	Clocks     []ClockDef  // key clocks
	Open       *MoveDef    // key open; its Event is not read
	Everywhere []MoveDef   // key everywhere
	LoopPolicy *LoopPolicy // key loop_policy
	States     []StateDef  // key states
}

// moves yields the moves of all states and then those of everywhere, each with its path.
// The opening is not among them.
func (d *Definition) moves() iter.Seq2[string, *MoveDef] {
	return func(yield func(string, *MoveDef) bool) {
		for _, s := range d.States {
			for i := range s.Moves {
				if !yield("states."+s.Name+".moves."+s.Moves[i].Event, &s.Moves[i]) {
					return
				}
			}
		}
		for i := range d.Everywhere {
			if !yield("everywhere."+d.Everywhere[i].Event, &d.Everywhere[i]) {
				return
			}
		}
	}
}

func (d *Definition) state(name string) *StateDef {
	return find(d.States, func(s StateDef) bool { return s.Name == name })
}

func (d *Definition) clock(name string) *ClockDef {
	return find(d.Clocks, func(k ClockDef) bool { return k.Name == name })
}

// find returns a pointer to the first item that matches, or nil.
func find[T any](list []T, match func(T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return &list[i]
	}
	return nil
}

// Named is a name and the title people see, such as a role.
type Named struct {
	Name  string
	Title i18n.Text
}

// Document is a paper that a move may need.
type Document struct {
	Name  string
	Title i18n.Text
	// ResultOf names the procedures of which it is the result; any one of them
	// gives it. Empty: whoever needs it has it otherwise.
	ResultOf []string
}

// Legal is what a procedure rests on.
type Legal struct {
	Basis      []string // provisions relied on
	Source     string   // where the text was read
	Unverified []string // what no jurist has confirmed
	// From and To are the first and the last date on which these rules hold for new
	// cases, 0 where none is said. A case keeps those it was opened under.
	From, To calendar.Date
	// Differs says why the procedure departs from a general rule of the one-stop
	// mechanism, by the name of the [LegalRule].
	Differs []Named
}

// ClockDef is a time limit of the whole case, as its file says it.
type ClockDef struct {
	Name     string
	Title    i18n.Text
	Basis    []string
	Within   AllowanceDef
	Starts   []string
	Stops    []string
	PausedIn []string
	WarnAt   []Warning
}

// AllowanceDef is the value of within: limits, or words why there is none.
// Both empty: the key is absent.
type AllowanceDef struct {
	Limits []LimitDef
	Reason i18n.Text
}

// LimitDef is one item of within; When is the guard's source, "" for none.
type LimitDef struct {
	When  string
	Limit Limit
}

// StateDef is a state, as its file says it.
type StateDef struct {
	Name      string
	Title     i18n.Text
	Owner     string
	Duty      i18n.Text
	Within    AllowanceDef
	WaitsFor  WaitsFor
	ForwardTo []string
	WarnAt    []Warning
	Opens     []ChildDef
	Moves     []MoveDef
	Outcome   Outcome
	// NationalStatus is 0 where the file names none.
	NationalStatus NationalStatus
}

// ChildDef is a child case that a state orders on entry.
type ChildDef struct {
	Name      string
	Procedure string
	At        string
	When      string
	With      []Pair // child's name <- own name
	Returns   []Pair // own field <- child's field
}

// MoveDef is a move, as its file says it.
type MoveDef struct {
	Event     string
	Title     i18n.Text
	To        string
	By        []string
	NotBy     []string
	When      string
	Needs     []Need
	AtMost    int // 0: no bound
	After     *Trigger
	Choose    []BranchDef
	Issues    []IssuedDocument
	SendsBack bool
	Extends   []Extension
	Suspends  *Suspension
	Except    []string // in everywhere only
}

// sendsBack reports whether the move or one of its branches is marked sends_back.
func (m *MoveDef) sendsBack() bool {
	return m.SendsBack || slices.ContainsFunc(m.Choose, func(b BranchDef) bool { return b.SendsBack })
}

// BranchDef is one item of choose.
type BranchDef struct {
	When      string
	To        string
	Refuse    i18n.Text
	Needs     []Need
	Issues    []IssuedDocument
	SendsBack bool
}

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

// Need is a name that a command must carry, or may when Optional: reason,
// lacks, a document or a field.
type Need struct {
	Name     string
	Optional bool
}

// Pair says that To is filled from From.
type Pair struct{ To, From string }

// Limit is an allowance of time: a count of the calendar's, or, when Until
// names a field of type date or instant, until that.
type Limit struct {
	calendar.Limit
	Until string
}

// Warning falls at Percent of an allowance, or Limit before its due instant,
// or Limit after it when After is set.
type Warning struct {
	Percent int // 1 to 99; 0 when Limit counts
	Limit   calendar.Limit
	After   bool
}

// TriggerKind says what an automatic move waits for.
type TriggerKind uint8

// What automatic moves wait for.
const (
	TriggerLimit       TriggerKind = iota // a limit counted from entry
	TriggerExpiry                         // the expiry of the visit's limit
	TriggerExpiryOf                       // the expiry of a clock's current run
	TriggerAllChildren                    // no child of the case being open
	TriggerAnyChild                       // the end of any child
	TriggerSupplied                       // the last of the papers asked for
)

// Trigger is the value of after.
type Trigger struct {
	Kind  TriggerKind
	Limit Limit  // of TriggerLimit
	Clock string // of TriggerExpiryOf
}

// Extension is the most that a move may add to a clock, or to VisitClock.
type Extension struct {
	Clock string
	Limit Limit
}

// Suspension lasts at most Limit, or until the reason in Words has gone.
type Suspension struct {
	Limit  Limit // zero when Words count
	Reason i18n.Text
}

// LoopPolicy refuses, in the words of Refuse, the return that would be one more
// than AtMost between the same two units.
type LoopPolicy struct {
	AtMost int
	Refuse i18n.Text
}

// Type is the type of a field.
type Type string

// The types of fields. Money is whole đồng; a measure with decimals is a
// String.
const (
	String  Type = "string"
	Integer Type = "integer"
	Money   Type = "money"
	Boolean Type = "boolean"
	Date    Type = "date"
	Instant Type = "instant"
	Enum    Type = "enum"
)

// Text says how a value of the type is written. It is empty for a String, which is any
// text, and for an Enum, whose field lists the values.
func (t Type) Text() i18n.Text {
	switch t {
	case Integer:
		return i18n.Text{VI: "số nguyên, như 12", EN: "a whole number, such as 12"}
	case Money:
		return i18n.Text{VI: "số đồng, viết liền, như 150000", EN: "whole đồng without separators, such as 150000"}
	case Boolean:
		return i18n.Text{VI: "true hoặc false", EN: "true or false"}
	case Date:
		return i18n.Text{VI: "ngày, viết như 2026-12-24", EN: "a date, written as 2026-12-24"}
	case Instant:
		return i18n.Text{VI: "thời điểm, viết như 2026-12-24T08:30", EN: "an instant, written as 2026-12-24T08:30"}
	}
	return i18n.Text{}
}

// Title is what people call the type.
func (t Type) Title() i18n.Text {
	switch t {
	case Integer:
		return i18n.Text{VI: "số nguyên", EN: "whole number"}
	case Money:
		return i18n.Text{VI: "số tiền", EN: "amount of money"}
	case Boolean:
		return i18n.Text{VI: "có hoặc không", EN: "yes or no"}
	case Date:
		return i18n.Text{VI: "ngày", EN: "date"}
	case Instant:
		return i18n.Text{VI: "thời điểm", EN: "instant"}
	case Enum:
		return i18n.Text{VI: "một trong", EN: "one of"}
	}
	return i18n.Text{VI: "văn bản", EN: "text"}
}

// fieldTypes lists every Type, sorted.
var fieldTypes = []Type{Boolean, Date, Enum, Instant, Integer, Money, String}

// Value is one known fact of a case, as guards and "until" limits read it.
// The zero Value is an unknown fact. It is comparable.
type Value struct {
	Type Type
	Text string    // String, Enum and Date (as "2026-03-01")
	Int  int64     // Integer and Money; Boolean: 1 is true
	Time time.Time // Instant, UTC, cut to microseconds
}

// Facts are what a guard may read of a case. Every answer must come from the
// case's own journal, so that anybody can evaluate the guard again. A guard
// calls only what it names; names are always those of the procedure.
type Facts interface {
	// Has reports whether the field is known, personal fields included.
	Has(field string) bool
	// Value returns the last value of a field that is not personal.
	Value(field string) Value
	// Visits returns how often the state was entered, the present visit included.
	Visits(state string) int64
	// Count returns how often the event was made before this command.
	Count(event string) int64
	// Child returns where the latest child of that name ended; both are empty
	// until it has.
	Child(name string) (state string, outcome Outcome)
	// Outcomes returns the outcomes of the ended children, the latest ordered of
	// each name, in order of name.
	Outcomes() []Outcome
	// Overdue reports whether some run of the clock has an overdue in the
	// journal that was not lifted.
	Overdue(clock string) bool
}

// String writes the limit as files do.
func (l Limit) String() string {
	if l.Until != "" {
		return "until " + l.Until
	}
	return l.Limit.String()
}

// Text writes the limit for people.
func (l Limit) Text() i18n.Text {
	if l.Until != "" {
		return i18n.Text{VI: "đến " + l.Until, EN: "until " + l.Until}
	}
	return l.Limit.Text()
}

// Text writes the allowance for people: every limit with its condition, or the
// words why there is none.
func (a Allowance) Text() i18n.Text {
	t := a.Reason
	for i, l := range a.Limits {
		one := l.Limit.Text()
		if !l.UntilTitle.IsZero() {
			one = i18n.Textf("đến “%s”", "until “%s”", l.UntilTitle)
		}
		switch {
		case l.When != nil:
			one = i18n.Textf("%s nếu %s", "%s if %s", one, l.When.Text())
		case i > 0:
			one = i18n.Textf("trường hợp khác: %s", "in other cases: %s", one)
		}
		if i > 0 {
			one = i18n.Textf("%s; %s", "%s; %s", t, one)
		}
		t = one
	}
	return t
}

// Text writes for people what an automatic move waits for.
func (t *Trigger) Text() i18n.Text {
	switch t.Kind {
	case TriggerExpiry:
		return i18n.Text{VI: "khi hết hạn", EN: "on expiry"}
	case TriggerExpiryOf:
		return i18n.Text{VI: "khi hết hạn " + t.Clock, EN: "on expiry of " + t.Clock}
	case TriggerAllChildren:
		return i18n.Text{VI: "khi mọi hồ sơ con đã xong", EN: "when all children have ended"}
	case TriggerAnyChild:
		return i18n.Text{VI: "khi một hồ sơ con đã xong", EN: "when any child has ended"}
	case TriggerSupplied:
		return i18n.Text{VI: "khi đã đủ giấy tờ được yêu cầu", EN: "when the papers asked for are there"}
	}
	if f := t.Limit.Until; f != "" {
		return i18n.Text{VI: "khi đã qua " + f, EN: "when " + f + " has passed"}
	}
	l := t.Limit.Text()
	return i18n.Text{VI: "sau " + l.VI, EN: "after " + l.EN}
}
