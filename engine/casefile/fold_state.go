package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/loop"
	"github.com/motcua/motcua/engine/sla"
)

// FoldState is the part of a case that only Decide reads.
type FoldState struct {
	// MinExpect is the last entry that a caller must have seen, such as a person's entry or a change of state.
	// A lower Command.Expect is stale.
	MinExpect int64
	// NotBefore is the earliest instant at which an alarm may take effect.
	NotBefore time.Time
	// WatchesPromise is false while the last entry is of edition 4, whose stored wake time ignores a promised date.
	WatchesPromise bool

	VisitSeq         int64            // entry that began the current visit
	Entered          []StateEntry     // when each state was last entered
	UsedTransitions  []UsedTransition // automatic moves used up in this visit
	RefusedReturns   []loop.Handover  // those whose refusal by the loop policy was journalled in this visit
	ParentTransition string           // the move to take because the parent ended; "" for none
	AwaitsDocuments  bool             // the current visit began with a request for documents
	RequestReopened  time.Time        // when its own office reopened this request in the current visit

	Visits         []sla.StateVisit // those that have ended since the steps last got new time
	Deadlines      []PassedDeadline // expiries, missed targets and warnings that were not lifted
	Actions        []Action         // who made which move
	lastUnits      []RoleUnit       // the unit that last held the case in each role
	LastOfficers   []LastOfficer    // who last held the case in each role and unit, the latest last
	Passers        []string         // the officers who passed the case on; see rememberPassers
	Handovers      []loop.Handover  // the last handover between each pair of units
	Returns        []loop.Handover  // every return
	Transitions    []PastTransition // every move, the opening first
	LastTransition LastTransition   // the move that may be taken back
	LastMover      Mover            // the last officer who moved the case

	FinalUnit   string // the unit that held the case when it ended
	HasResult   bool   // a move issued the result, or a file
	HasDecision bool   // a move issued the result or the refusal
	HasLaterFee bool   // a fee was charged or paid after the opening
	Ending      Ending // the move that ended the case

	refusal issuedRefusal // the refusal that stands, or zero

	// Granted holds the extensions, the oldest first. Copies of a case share the list, so it is replaced and never
	// modified.
	Granted []GrantedTime

	// Supplies holds the waits that the applicant has ended, the oldest first. It is shared like granted.
	Supplies []Supply
	// Uploaded names the requested documents that the applicant has just sent online, and that the office may
	// therefore request again. It is shared like granted.
	Uploaded []string
	// hasRepeatedRequest reports that the office has made such a request; see [Case.IsRepeatedRequest].
	hasRepeatedRequest bool
	// IsBacklog reports that the time between the receipt and the opening is charged to nobody.
	IsBacklog bool
	// isDuplicate reports that the void named the case that this one duplicates.
	isDuplicate bool
	// HasPostponedReceipt marks the snapshot of an ended case whose receipt has since been corrected to a later time.
	HasPostponedReceipt bool
	// endingBreaksOriginalDue is Entry.BreaksOriginalDue of the last transfer.
	endingBreaksOriginalDue bool
	// leftLate reports that the case had missed a limit at its last transfer, even if that has been excused since.
	leftLate bool

	// LackedAtOpening is Opening.Lacks. It is never modified, so copies of a case share it.
	LackedAtOpening []string
	cameByTransfer  bool
	service         string // the service that opened the case, or ""

	Outdated []string // the documents, and the result's number, that date from before the last reissue

	excluded []string     // the officers to whom a confidential case is closed
	Grants   []Grant      // the readers of a confidential case that its entries have named
	Answers  []OpenAnswer // the answers that await a leader's review

	ParentCorrected int64 // the last entry of the parent whose correction has arrived
	ParentHeard     int64 // the last entry of the parent whose ending or reopening has arrived

	Followed ParentChanges // the parent's suspensions, resumptions and extensions that have arrived
}

// Action records that a person made a move, which may be the opening.
type Action struct{ Event, Person string }

// recordMakers notes who made the move of an entry, and for whom.
func (f *FoldState) recordMakers(event string, e *journal.Entry) {
	for _, person := range [...]string{e.Actor, e.For} {
		made := Action{event, person}
		if journal.IsPerson(person) && !slices.Contains(f.Actions, made) {
			f.Actions = append(f.Actions, made)
		}
	}
}

// UsedTransition is an automatic move that must not fire again for the same trigger.
type UsedTransition struct {
	Event string
	Child string    // set if a child's end triggered the move
	timer string    // set if an expiry triggered the move
	Due   time.Time // the due that expired
}

// useUp marks an automatic move as used in this visit. A move that changed the state
// needs no mark, because its visit is over.
func (f *FoldState) useUp(e *journal.Entry) {
	if e.Kind == journal.Stayed || e.Kind == journal.NotTaken {
		used := UsedTransition{Event: e.Event, Child: e.Child.ID, timer: e.Deadline.Timer, Due: e.Deadline.Due}
		f.UsedTransitions = append(f.UsedTransitions, used)
	}
}

// moveUsedDue keeps the automatic moves of an expired timer used up when its due moves
// to an instant that has also passed.
func (f *FoldState) moveUsedDue(t *sla.Timer, due time.Time) {
	for i := range f.UsedTransitions {
		if f.UsedTransitions[i].timer == t.Name && f.UsedTransitions[i].Due.Equal(t.Due) {
			f.UsedTransitions[i].Due = due
		}
	}
}
