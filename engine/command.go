package engine

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// Applicant, as Command.Actor or Command.For, is the applicant or their representative.
const Applicant = casefile.Applicant

// Built-in events for Command.Event. Every case has them, whatever its procedure declares.
const (
	Claim   = casefile.EventClaim   // an officer of the holding unit takes the case
	Release = casefile.EventRelease // returns the case to the unit's pool
	Assign  = casefile.EventAssign  // the head gives the case to Command.Officer
	Forward = casefile.EventForward // sends the case to Command.Unit, with a reason
	Note    = casefile.EventNote    // adds a remark
	Resume  = casefile.EventResume  // ends a suspension
	// HandBack returns a paper, named in Command.Lacks, that is not the one requested.
	HandBack = casefile.EventHandBack
	// TakeBack undoes the last move. Its actor may do so within ten minutes, unless someone
	// has acted since.
	TakeBack = casefile.EventTakeBack
	// AnswerFinding explains Command.Finding, with the explanation as the Reason. An officer
	// whom the finding concerns or the head of a unit may do so, even after the case has ended.
	AnswerFinding = casefile.EventAnswer
)

// Channel is the entry point through which a command came.
type Channel = casefile.Channel

// The values of Command.Channel.
const (
	SignedIn    = casefile.ChannelSignIn
	WithToken   = casefile.ChannelToken
	CommandLine = casefile.ChannelCommandLine
)

// Reason is the key in Command.Values of the free text that says why. It is always
// personal, so the journal holds only a commitment to it.
const Reason = "reason"

// Command is a request to change a case.
//
// Its id makes it idempotent. Sent again with the same content it returns the first
// answer; with other content it fails with ErrConflict. Only accepted commands are
// remembered, so a refused id may succeed later.
type Command struct {
	// ID should be a UUID v7 ([Engine.NewID]) that is created before the first attempt and
	// reused for retries. Any other text maps to a UUID. If it is empty, the engine creates one.
	ID string
	// District and Case identify the case. A case of another ward is not found.
	District string
	Case     string
	// Event is a move of the current state, or a built-in event such as Claim.
	Event string
	// Actor is the officer who acts, or Applicant. For is the person they stand in for: an
	// officer on leave, or Applicant.
	Actor string
	For   string
	// Channel is recorded in the journal. A program that embeds the engine leaves it empty.
	Channel Channel
	// Expect is the case's sequence as the caller last saw it, or 0 for no check. If someone
	// has acted on the case since, the command fails with ErrConflict.
	Expect int64
	// Unit is the next holder if several units are bound to the role, or the receiver of Forward.
	Unit string
	// Officer is the receiver of Assign.
	Officer string
	// ChildUnits chooses the unit of each requested child case, by the child's name.
	ChildUnits map[string]string
	// Values are the fields and the Reason as text: whole numbers in digits, "true" or
	// "false", dates as "2026-03-01", instants in RFC 3339 (in the district's local time if
	// they have no offset). A blank value counts as absent.
	Values map[string]string
	// Documents maps the name of a document to the ID of a paper that [Engine.Receive]
	// returned within the last day. A paper can be handed in only once.
	Documents map[string]string
	// Lacks are the declared documents that a supplement request asks for.
	Lacks []string
	// Finding is the Finding.ID that AnswerFinding answers.
	Finding string
	// Amounts says how much an extension adds, such as "5 working days", by clock ("visit"
	// for the visit). The default is the most that the procedure allows.
	Amounts map[string]string
	// At is the instant of the decision; zero means now. Only a store with a virtual clock
	// accepts another value.
	At time.Time
}

// Opening is a command that opens a case of a procedure. Its Case and Event
// must be empty.
type Opening struct {
	Command
	// Procedure is the procedure's name. The case gets the version in force in the district.
	Procedure string
	// Follows is an earlier case of the same ward that this one corrects, repeats or appeals
	// against. It may be empty.
	Follows string
	// Applicant identifies the applicant in any form that the caller uses, ideally with a
	// number that only this person has. The engine recognises their earlier cases by it. It
	// is personal, so the journal holds only a commitment to it. It may be empty.
	Applicant string
}

// Answer is the result of an accepted command. The same command sent again gets the same answer.
type Answer struct {
	// Command is the command's id.
	Command  string
	District string
	Case     string
	// Number is the case number that people use, such as "000.00.16.H29-261201-0001".
	Number string
	// Entry is the journal entry that the command made. Entry.To is the new state ("" if it
	// is unchanged) and Entry.Holder the new holder. The engine may have added entries at
	// once; [Engine.CaseAfter] includes them.
	Entry casefile.Entry
	// Replayed is set if the command had been accepted before.
	Replayed bool

	after   *casefile.Case // the case after the decision; nil for a replay
	machine *procedure.Machine
}
