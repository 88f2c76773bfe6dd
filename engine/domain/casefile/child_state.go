package casefile

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// The state of a [Child] has three parts, which change independently. For example, a request that an officer has
// withdrawn stays open until the other office has stopped, and may even be answered first.
//
// Only the methods in this file make transitions. Each table names the entry of the parent's journal that causes them.
// Besides, a TakenBack entry can restore a whole Child as it was before the transition that is taken back.

// ChildProgress says whether a child case is open, and otherwise how it ended, as far as its parent knows.
//
//	Open, Stray    → any ending   ChildEnded
//	Declined       → Stray        ChildReopened
//	other endings  → Open         ChildReopened
//	Recalled       → Open         Reopened, if the parent needs the child again
type ChildProgress uint8

// The values of [ChildProgress]. All but the first and the last are endings.
const (
	ChildOpen     ChildProgress = iota
	ChildFinished               // ended in any way not listed here, normally with the office's answer
	ChildSilent                 // timed out, because the office did not answer
	ChildCrossed                // timed out when it should have had more time; see [journal.RelativeEvent.IsCrossed]
	ChildRecalled               // ended because the parent told it to stop
	ChildDeclined               // never opened, because the asked district did not take the request
	ChildStray                  // open, because a child that was recorded as declined exists and has been reopened
)

// ChildStanding says whether a parent has given up a request. A request that a later one has replaced is still in
// force, because it counts again if the later one is dropped; see [CurrentAmong].
//
//	InForce    → Withdrawn             RequestChanged, if an officer recalls the request
//	InForce    → Dropped               Reopened, if it undoes the entry that made the request
//	Withdrawn  → WithdrawnAndDropped   the same
//
// A request for steps is also dropped if the work goes to an office anew (Stayed or RequestChanged), or if the parent
// moves on while the request is open (Moved).
type ChildStanding uint8

// The values of [ChildStanding].
const (
	ChildInForce             ChildStanding = iota
	ChildWithdrawn                         // cancelled by hand; no earlier request with the same Name takes its place
	ChildDropped                           // abandoned; the parent ignores its answer, unless that is an objection
	ChildWithdrawnAndDropped               // counts as dropped, but is shown as withdrawn
)

// ChildRollback says what follows if a child is reopened after its parent has acted on its answer. A unit head then
// decides whether to roll the parent back. The parent's action rests on the old answer, so until a rollback it ignores
// the child's later answers.
//
//	None               → Pending    ChildReopened, if the parent has acted on the answer
//	Pending            → Declined   CorrectionDeclined
//	Pending, Declined  → None       Reopened, if it returns the parent to before it acted, as a rollback does
type ChildRollback uint8

// The values of [ChildRollback].
const (
	RollbackNone ChildRollback = iota
	RollbackPending
	RollbackDeclined
)

// Open reports whether the child case is still open, as far as the parent knows.
func (ch *Child) Open() bool { return ch.Progress == ChildOpen || ch.Progress == ChildStray }

// IsSilent reports whether the child timed out, fairly or not.
func (ch *Child) IsSilent() bool { return ch.Progress == ChildSilent || ch.Progress == ChildCrossed }

// IsRecalled reports whether the child was stopped before it could answer, so that its outcome does not count.
func (ch *Child) IsRecalled() bool {
	return ch.Progress == ChildRecalled || ch.Progress == ChildCrossed
}

// IsDeclined reports whether the parent was told that the asked district did not take the request.
func (ch *Child) IsDeclined() bool { return ch.Progress == ChildDeclined || ch.Progress == ChildStray }

// IsDropped reports whether the request was abandoned, as when the transition that made it was undone.
func (ch *Child) IsDropped() bool {
	return ch.Standing == ChildDropped || ch.Standing == ChildWithdrawnAndDropped
}

// WasWithdrawn reports whether an officer has cancelled the request by hand, even if it was dropped afterwards.
func (ch *Child) WasWithdrawn() bool {
	return ch.Standing == ChildWithdrawn || ch.Standing == ChildWithdrawnAndDropped
}

// IsRollbackPending reports whether a unit head has yet to decide whether to roll the parent back.
func (ch Child) IsRollbackPending() bool { return ch.Rollback == RollbackPending }

// IsSetAside reports whether the parent ignores further answers from this child; see [ChildRollback].
func (ch *Child) IsSetAside() bool { return ch.Rollback != RollbackNone }

// end applies e, a ChildEnded entry.
func (ch *Child) end(e *journal.Entry) {
	ch.EndedSeq, ch.EndState, ch.Outcome, ch.EndedAt = e.Seq, e.Child.State, e.Child.Outcome, e.Child.EndedAt
	ch.HasReason = !ch.IsSteps && !e.Reason.IsZero()
	ch.Unit = cmp.Or(ch.Unit, e.Child.Unit)
	switch {
	case e.Child.IsDeclined:
		ch.Progress = ChildDeclined
	case e.Child.IsCrossed: // treat the timeout as a cancellation, so that the office can be asked again
		ch.Progress, ch.Outcome = ChildCrossed, procedure.Cancelled
	case e.IsSilence:
		ch.Progress = ChildSilent
	case e.Child.Event != "": // the transition that the child made because it was told to stop
		ch.Progress = ChildRecalled
	default:
		ch.Progress = ChildFinished
	}
}

// reopen undoes end.
func (ch *Child) reopen() {
	ch.EndedSeq, ch.EndState, ch.Outcome, ch.EndedAt = 0, "", "", time.Time{}
	ch.HasReason, ch.WasReopened = false, true
	if ch.IsDeclined() {
		ch.Progress = ChildStray
	} else {
		ch.Progress = ChildOpen
	}
}

func (ch *Child) withdraw() { ch.Standing = ChildWithdrawn }

func (ch *Child) drop() {
	switch ch.Standing {
	case ChildInForce:
		ch.Standing = ChildDropped
	case ChildWithdrawn:
		ch.Standing = ChildWithdrawnAndDropped
	}
}

// proposeRollback must be called before reopen, which clears ch.EndedSeq.
func (ch *Child) proposeRollback() {
	if ch.Rollback == RollbackNone {
		ch.Rollback, ch.undoneEndSeq = RollbackPending, ch.EndedSeq
	}
}

func (ch *Child) declineRollback() { ch.Rollback, ch.undoneEndSeq = RollbackDeclined, 0 }

func (ch *Child) forgetRollback() { ch.Rollback, ch.undoneEndSeq = RollbackNone, 0 }
