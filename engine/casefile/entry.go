package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Entry is one line of a case's journal. It carries every result that Apply
// needs; which fields are set depends on its kind (see the comments). Its
// slices belong to whoever made it: those of a Decision are used again by the
// next Decide with the same buffer.
type Entry struct {
	Seq  int64 // from 1, without a gap
	At   time.Time
	Kind Kind
	// Event is the declared event of a move or a built-in command.
	Event string

	// Actor and For are persons, Applicant, Parent or Engine.
	Actor, For string
	// Command and Digest are those of the command that made the entry; empty
	// for what the engine settled.
	Command string
	Digest  [32]byte
	// Channel is how the command came in.
	Channel Channel

	Rules    int    // edition of the rules that decided
	Register int64  // last register position recorded strictly before At
	Calendar string // calendar version
	Holder   Holder // after this entry; zero once the case has ended

	// What a command or an ended child brought.
	Data      []Datum
	Reason    Commitment
	Documents []Document
	Lacks     []string
	Issued    []procedure.IssuedDocument

	// Of a move. Branch counts from 1; 0 where there was no choose. To is "" for
	// a stay. Effective is when a move triggered by a child's end took effect;
	// zero: At.
	Branch        int
	To            string
	Outcome       procedure.Outcome
	Effective     time.Time
	Wait          procedure.WaitsFor // in To
	ChildRequests []ChildRequest     // children ordered
	Notices       []ChildNotice      // children to be told of the end
	TimerChanges  []TimerChange      // what happens to timers
	Handover      Handover

	Opening    *Opening      // of Opened only
	Suspension Suspension    // of Suspended; of Resumed what has ended
	Deadline   DeadlineEvent // of Expired, Warned, TargetMissed, Lifted, automatic moves
	Child      FamilyEvent   // of ChildEnded and Told; the ID also of a move any child
	// Cites are the returns that a RefusedByPolicy counts, by sequence.
	Cites []int64
	// TakesBack is the move that a TakenBack takes back, by sequence.
	TakesBack int64
	// Question is what an Answered answers, nil for any other kind.
	Question *Question
}

// Handover is a change of holding unit. It is zero when the unit stays.
type Handover struct {
	From string // unit
	To   string
	// ReturnNumber is the number of this return between the two units, from 1; 0 when
	// it is none. Answers is the handover it answers, by sequence.
	ReturnNumber int
	Reverses     int64
}

// Opening is what only the first entry of a journal carries.
type Opening struct {
	Case        string
	District    string
	Procedure   string
	Version     int
	Identity    string // of the compiled procedure; the case is pinned to it
	Wording     string // of the words people read that day
	Applicant   Commitment
	Parent      CaseRef // the case that ordered this one
	Follows     string  // the case this one corrects, repeats or appeals
	Tightened   []TightenedLimit
	Predecessor Predecessor
}

// CaseRef is a case of a district; zero for none.
type CaseRef struct {
	Case     string
	District string
}

// TightenedLimit is an allowance that the district tightened, as of the opening. Item
// is the place of the limit in its list.
type TightenedLimit struct {
	Name       string // clock or state
	LimitIndex int
	Limit      calendar.Limit
}

// Suspension is a suspension: at most until Due, or as long as its ground lasts
// when Limit is zero. By are those who may resume, as in procedure.Move.By.
type Suspension struct {
	Event string // of the move that suspended
	Limit procedure.Limit
	Due   time.Time
	Since time.Time
	By    []string
}

// IsZero reports whether nothing is suspended.
func (p Suspension) IsZero() bool { return p.Event == "" }

// DeadlineEvent is something that passed, or was taken back.
type DeadlineEvent struct {
	// Timer is a clock, or procedure.VisitClock; of an automatic move the one
	// whose expiry it waited for, else "".
	Timer string
	Run   int
	// Due is the instant that passed: of Warned the due it warns of.
	Due time.Time
	// WarningIndex is the place of the warning in its list, from 0.
	WarningIndex int
	// Class says what an expiry means, Reason why a move was not taken.
	Class  DeadlineClass
	Reason NotTakenReason
	// Lifts is the entry that a Lifted takes back.
	Lifts int64
}

// DeadlineClass says what an expiry or a warning means.
type DeadlineClass string

const (
	// Overdue: an office is late; the holder of that instant is named.
	Overdue DeadlineClass = "overdue"
	// WaitOver: a wait ran out; nobody is late.
	WaitOver DeadlineClass = "wait_over"
	// AdvanceWarning: a warning before due, given once a run.
	AdvanceWarning DeadlineClass = "ahead"
	// Reminder: a warning while late, given once for each due in force.
	Reminder DeadlineClass = "reminder"
)

// NotTakenReason says why an automatic move was not taken.
type NotTakenReason string

const (
	// GuardFalse: its when was not true.
	GuardFalse NotTakenReason = "guard"
	// GuardFailed: a guard could not be evaluated.
	GuardFailed NotTakenReason = "guard_error"
	// Unbound: no unit was bound to the role that would hold the case.
	Unbound NotTakenReason = "unbound"
	// Vacant: time would have ended a child case that nobody could answer.
	Vacant NotTakenReason = "vacant"
	// Unobserved: a foreign log did not make the move when it was due.
	Unobserved NotTakenReason = "unobserved"
)

// FamilyEvent is what a parent learns of a child, or a child of its parent.
type FamilyEvent struct {
	ID      string // the child; in a child's own Told, its parent
	State   string
	Outcome procedure.Outcome
	EndedAt time.Time
	// Event, of Told, is the move that the child takes, at once or at its
	// resume; "": it goes on alone.
	Event string
}

// Kind says what an entry records. Only [Opened], [Moved] and [Observed]
// change the state of a case.
type Kind string

const (
	// Opened begins a journal: the open move was made. It is entry 1 and no other.
	Opened Kind = "opened"
	// Moved records a move that led to another state, by a person, the parent
	// case or itself. It ends a visit and begins the next, or ends the case.
	Moved Kind = "moved"
	// Stayed records a move without a destination: no new visit, no clock
	// touched except by extension, promise or a new date.
	Stayed Kind = "stayed"
	// Claimed records that an officer of the holding unit took the case on.
	Claimed Kind = "claimed"
	// Released puts a claimed case back into its unit's pool.
	Released Kind = "released"
	// Assigned records that the head gave the case to an officer of the unit.
	Assigned Kind = "assigned"
	// Forwarded hands over inside a visit, with the same limit still running.
	Forwarded Kind = "forwarded"
	// Noted records a remark; it changes nothing.
	Noted Kind = "noted"
	// Suspended pauses all timers until resumed.
	Suspended Kind = "suspended"
	// Resumed ends a suspension, by a person or 1 microsecond after its limit.
	Resumed Kind = "resumed"
	// Supplied records that the last of the papers asked for is there: the wait
	// is over, and its holder owes the move that Event names.
	Supplied Kind = "supplied"
	// HandedBack records that a paper was not what was asked for: the wait goes
	// on, and it is no second request.
	HandedBack Kind = "handed_back"
	// ChildEnded records, at its delivery, how a child case ended.
	ChildEnded Kind = "child_ended"
	// Notified stands in a child: its parent has ended; and in the parent: which
	// move the child took when told, if any.
	Notified Kind = "told"
	// NotTaken uses up an automatic move that fell due while its guard was
	// false, could not be evaluated, or nobody could hold the case there.
	NotTaken Kind = "not_taken"
	// Warned records a warning before due, or a reminder while late.
	Warned Kind = "warned"
	// Expired records, 1 microsecond after due, that a timer ran out.
	Expired Kind = "expired"
	// TargetMissed records that the district's tighter allowance ran out.
	TargetMissed Kind = "target_missed"
	// Lifted takes back an Expired, Warned or TargetMissed entry that a
	// correction, or a child's end delivered late, has undone.
	Lifted Kind = "lifted"
	// RefusedByPolicy records that the loop policy refused a return. It is the
	// only refusal that is journalled, once per pair of units and visit.
	RefusedByPolicy Kind = "refused_by_policy"
	// Recomputed records new dues under a corrected calendar.
	Recomputed Kind = "recomputed"
	// Reorganised records that a change of the register gave the case another
	// holder: an officer left or lost the role, or a unit was succeeded.
	Reorganised Kind = "reorganised"
	// Erased records that personal values which lay beside the journal are gone:
	// their names and commitments are its Documents. An ended case takes it, too.
	Erased Kind = "erased"
	// Answered records that somebody whom a finding concerns says what happened. An
	// ended case takes it, too.
	Answered Kind = "answered"
	// TakenBack takes back the last move, at once after it: the case stands as it did
	// before. Both entries stay.
	TakenBack Kind = "taken_back"
	// Observed puts a case where a foreign log says it stands, against the
	// procedure. No store accepts it.
	Observed Kind = "observed"
)

// kinds are all kinds.
var kinds = [...]Kind{
	Opened, Moved, Stayed, Claimed, Released, Assigned, Forwarded, Noted,
	Suspended, Resumed, Supplied, HandedBack, ChildEnded, Notified, NotTaken, Warned, Expired,
	TargetMissed, Lifted, RefusedByPolicy, Recomputed, Reorganised, Erased, Answered, TakenBack, Observed,
}

// ChangesState reports whether entries of this kind may change the state.
func (k Kind) ChangesState() bool {
	return k == Opened || k == Moved || k == Observed
}

// IsAnnotation reports whether entries of this kind speak of what was recorded: neither the time
// that somebody had the case nor their conduct shows in them. Only [TakenBack] does something
// to the case.
func (k Kind) IsAnnotation() bool { return k == Erased || k == Answered || k == TakenBack }

// known reports whether this package knows the kind.
func (k Kind) known() bool { return slices.Contains(kinds[:], k) }
