package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// TakeBackWithin is how long after making a transition a person may still take back that transition. The bound is
// inclusive.
const TakeBackWithin = 10 * time.Minute

// LastTransition describes the transition that a person has just made, so that it can be taken back. It is cleared by
// the next journal entry, unless that entry only records the passing of time, as a warning does, or leaves a request
// for documents unanswered, as a note does. Seq is 0 if there is no such transition.
type LastTransition struct {
	Seq       int64
	At        time.Time
	Actor     string
	Principal string // on whose behalf Actor acted, or ""
	IsFinal   bool   // the transition cannot be taken back; see isFinalAtOnce
	// IsRequest reports that an officer made the case wait for documents from the applicant. Such a transition can be
	// taken back until it is answered; see [journal.Entry.RevokesRequest].
	IsRequest  bool
	isFollowed bool // an entry other than the passing of time has come after the request
	hasPart    bool // some of the requested documents have been handed in
	// Before is a snapshot of the case, taken just before the transition or just before the case ended. If there is
	// nothing to undo, it is nil or an unopened case.
	Before *Case
}

// recordLastTransition updates c.Fold.LastTransition for entry e. If e can later be undone, by taking back a transition
// or by reopening the case, it saves a snapshot of c. Call it before e is applied.
//
// It does nothing if e only records the passing of time, as a warning or an expiry does, or if it only concerns money,
// so the previous transition can still be undone. It also does nothing once the case has ended, so the snapshot for
// reopening the case is kept.
func (c *Case) recordLastTransition(e *journal.Entry) {
	isPassingOfTime := e.Kind == journal.Warned || e.Kind == journal.Expired || e.Kind == journal.Flagged
	if isPassingOfTime || e.IsTimedReminder() || e.ConcernsMoney() || c.Ended() {
		return
	}
	if last := &c.Fold.LastTransition; last.IsRequest && keepsRequestRevocable(e) {
		last.isFollowed = true
		if e.Kind == journal.Corrected {
			c.correctSnapshot(last.Before, e)
		}
		if e.SuppliesPart() { // what has arrived stays on file if the request is taken back
			last.hasPart = true
			last.Before.ExtraDocuments = c.ExtraDocuments
			for _, doc := range e.Documents {
				last.Before.Documents = Upsert(last.Before.Documents, doc.Name, doc, NameOfDocument)
			}
		}
		return
	}

	// Clear LastTransition first, so that a snapshot never contains another such snapshot. Keep the old snapshot's
	// memory for reuse.
	before := c.Fold.LastTransition.Before
	c.Fold.LastTransition = LastTransition{}
	before = before.snapshot(nil)

	// Taking back is meant for human mistakes, so a program's transition is treated like an automatic transition.
	isTransitionByPerson := e.IsTransition() && journal.IsPerson(e.Actor) && e.Actor != journal.Program
	mayBeTakenBack := isTransitionByPerson && !isFinalAtOnce(e)
	if mayBeTakenBack {
		before = before.snapshot(c)
	}

	// The case is leaving its state, perhaps because of a child case's answer. Save a snapshot to roll back to if that
	// child is reopened.
	if e.Kind == journal.Moved {
		c.saveRollbackSnapshot()
	}

	mayBeReopened := (e.Kind == journal.Moved && e.Outcome != "") || e.Kind == journal.Transferred
	if mayBeReopened {
		before = before.snapshot(c)
	}

	if isTransitionByPerson {
		c.Fold.LastTransition = LastTransition{
			Seq: e.Seq, At: e.At, Actor: e.Actor, Principal: e.For, IsFinal: !mayBeTakenBack,
			IsRequest: mayBeTakenBack && beginsWaitForDocuments(e),
		}
	}
	c.Fold.LastTransition.Before = before
}

func beginsWaitForDocuments(e *journal.Entry) bool {
	return e.AsksForDocuments() && e.ByOfficer() && e.Kind == journal.Moved && e.Wait == procedure.WaitsForApplicant
}

// keepsRequestRevocable reports whether a request for documents can still be taken back after e. That is so if the
// effect of e can be carried over to the restored case, concerns only the wait, or is decided again afterwards, as the
// effect of a new calendar is.
func keepsRequestRevocable(e *journal.Entry) bool {
	if !e.Rules.RevokesRequests() {
		return false
	}
	switch e.Kind {
	case journal.Claimed, journal.Released, journal.Assigned, journal.Reorganised, journal.Recomputed, journal.Retracted:
		return true
	}
	return e.OutlastsTakeBack()
}

// HasUnansweredRequest reports whether c waits for documents of which none has come, under a request that can still be
// taken back.
func (c *Case) HasUnansweredRequest() bool {
	return c.Fold.LastTransition.IsRequest && !c.Fold.LastTransition.hasPart
}

// MayTakeBack reports whether the case's last transition can still be taken back at the given time. A person must have
// made the transition, and at most [TakeBackWithin] may have passed since. Some transitions can never be taken back,
// such as those that end the case or issue its result. MayTakeBack does not check who wants to take the transition
// back.
func (c *Case) MayTakeBack(now time.Time) bool {
	last := &c.Fold.LastTransition
	return last.Seq > 0 && !last.IsFinal && !last.isFollowed && !now.After(last.At.Add(TakeBackWithin))
}

// takeBack applies e, a TakenBack entry, which undoes the last transition. It restores c from the snapshot taken before
// that transition, and then takes the assignee, sequence number and time from e.
func (c *Case) takeBack(e *journal.Entry) {
	before := c.Fold.LastTransition.Before.Clone() // cloned, because the snapshot is part of c
	// When a suspension is undone, the case notifies its child cases. Parent and child both count such notices, and the
	// counts must agree. So keep the current c.Children, because the snapshot has outdated counts.
	if len(e.Notices) > 0 {
		c.recordChanges(e)
		before.Children = slices.Clone(c.Children)
	}

	if e.RevokesRequest() {
		c.carryOverRequest(before)
	}

	if e.Rules.KeepsCashBook() { // a refund may have been requested or decided since
		before.Pending = c.Pending
	}

	c.CopyFrom(before)
	c.Assignee = e.Assignee
	c.Seq = e.Seq
	c.At = e.At
	c.recordActivity(e)

	if e.RevokesRequest() {
		c.followTurn(e)
		c.Fold.NotBefore = e.Gap.From // a limit that ran out during the wait expires as of its due date
		c.Fold.Reopened = e.At
		c.Fold.unfinished = e.At // or the office could state that the result was ready while it was asking
	}
}

// carryOverRequest copies to snapshot, the case before its last request for documents, what must survive when that
// request is revoked. The applicant has seen the request, so it still counts.
func (c *Case) carryOverRequest(snapshot *Case) {
	snapshot.EventCounts = slices.Clone(c.EventCounts)
	snapshot.Fold.Uploaded = c.Fold.Uploaded
	snapshot.Fold.hasRepeatedRequest = c.Fold.hasRepeatedRequest

	snapshot.Pending = c.Pending
	snapshot.Fold.HasLaterFee = c.Fold.HasLaterFee
	c.carryOverSupervision(snapshot)
}

// checkTakenBackEntry validates e, an entry that takes back a transition. Only the case's most recent transition can be
// undone, and only if it is not marked final. It returns a description of the problem, or "" if e is valid.
func checkTakenBackEntry(c *Case, e *journal.Entry) string {
	last := &c.Fold.LastTransition
	isFinal := last.IsFinal || last.isFollowed
	if e.RevokesRequest() {
		isFinal = !last.IsRequest
	}
	if last.Seq == 0 || e.TakesBack != last.Seq || isFinal {
		return "takes back a transition that is final"
	}
	return ""
}

// isFinalAtOnce reports whether the transition in e is final as soon as it is made, so that its author cannot undo it.
// A transition is final if:
//
//   - others rely on it, because it issues a document, ends the case, or opens, recalls or moves the date of a child
//     case;
//   - the procedure says so; or
//   - it backdates the arrival of the applicant's documents, because due dates count from that time.
//
// Asking the applicant for missing documents does not count as issuing a document.
func isFinalAtOnce(e *journal.Entry) bool {
	onlyRequests := len(e.Issued) == 1 && e.Issued[0] == procedure.SupplementRequest
	issuesDocument := (len(e.Issued) > 0 && !onlyRequests) || len(e.IssuedFiles) > 0
	tellsOffice := e.Kind != journal.Suspended && len(e.Notices) > 0
	othersRelyOnIt := issuesDocument || len(e.ChildRequests) > 0 || tellsOffice || e.Outcome != ""
	return othersRelyOnIt || e.NoTakeBack || !e.StatedSupply().IsZero()
}
