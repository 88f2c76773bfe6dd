package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Decided returns when the result or the refusal of the case was issued, or zero if it has none. Where a procedure
// issues it only at the hand-over, or not at all, the case is decided when it is ready for collection, or else when it
// ends as done or refused.
func (h *History) Decided() (at time.Time) {
	// A case that has ended otherwise, as by a withdrawal or a lapse, has no decision, whatever was issued on the way.
	if h.Case.Ended() && !isDecision(h.Case.Outcome) {
		return time.Time{}
	}

	entries := sinceLastReissue(h.Entries)
	for i := range entries {
		e := &entries[i]
		switch {
		// A move that stays in its state or suspends the case can issue documents too, but does not date the decision.
		case e.Kind.ChangesState() && e.issuesDecision():
			at = e.EffectiveAt()
		case e.Route.IsReturn(): // the case is being worked on again
			at = time.Time{}
		case e.Settles && at.IsZero():
			at = e.EffectiveAt()
		}
		if e.Settles { // a result issued later, at the hand-over, would date the decision by the applicant's visit
			break
		}
	}
	return at
}

// LastReissue returns the sequence number of the last entry that withdrew a result, or 0 if none did.
func (h *History) LastReissue() int64 {
	return int64(len(h.Entries) - len(sinceLastReissue(h.Entries)))
}

// sinceLastReissue returns the entries after the last one that withdrew a result, or all if none did.
func sinceLastReissue(entries []Entry) []Entry {
	for i := range slices.Backward(entries) {
		if entries[i].Reissues {
			return entries[i+1:]
		}
	}
	return entries
}

// isDecision reports whether an outcome is a result or a refusal.
func isDecision(outcome procedure.Outcome) bool {
	return outcome == procedure.Done || outcome == procedure.Refused
}

// HandedOver returns when the applicant got the result or the refusal, or zero. That is the ending of a case that
// awaited collection, or an ending that issues the result at the counter. A part hands nothing over: its parent does.
// Nor does a case without a receipt, such as an internal task, by issuing its result.
func (h *History) HandedOver() time.Time {
	ending := h.FinalEntry()
	if ending == nil || h.Case.Voided || !isDecision(ending.Outcome) {
		return time.Time{}
	}

	// If the ending did not settle the case, an earlier entry did, and the result has awaited collection since.
	wasCollected := !ending.Settles && isHandedOverBy(ending.Actor)

	issuesReceipt := func(e Entry) bool { return slices.Contains(e.Issued, procedure.Receipt) }
	isApplication := h.Case.Parent.Case == "" && slices.ContainsFunc(h.Entries, issuesReceipt)
	wasIssuedAtCounter := isApplication && slices.Contains(ending.Issued, procedure.Result)

	if wasCollected || wasIssuedAtCounter {
		return ending.EffectiveAt()
	}
	return time.Time{}
}

// UndoesHandOver reports whether a Reopened entry takes the case back to where its result awaited collection.
func (h *History) UndoesHandOver(reopening *Entry) bool {
	undone := reopening.TakesBack - 1
	if !isHandedOverBy(h.Entries[undone].Actor) {
		return false
	}
	return slices.ContainsFunc(sinceLastReissue(h.Entries[:undone]), func(e Entry) bool { return e.Settles })
}

// isHandedOverBy reports whether an ending by that actor can be a hand-over, rather than the end of a time limit or of
// the parent.
func isHandedOverBy(actor string) bool { return actor != journal.Engine && actor != journal.Parent }

func (e *Entry) issuesDecision() bool {
	return slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal)
}

// AgencyOf returns the outside body that a case waits for, or the zero Text. m is nil for an observed case.
func AgencyOf(m *procedure.Machine, c *casefile.Case) i18n.Text {
	if m == nil || m.State(c.State) == nil || c.Ended() {
		return i18n.Text{}
	}
	if c.AtDesk != "" { // the opinion's state is written as the office's own work, and so names no agency
		return c.Assignee.Office.Title(m)
	}
	return m.State(c.State).Agency
}

// SignatureOf returns the entry that signed the result or refusal which the entry with index at issues. It returns nil
// if no signer or head did, as when the desk declines to receive a case.
func (h *History) SignatureOf(at int) *Entry {
	for _, e := range slices.Backward(h.Entries[:at+1]) {
		if e.Kind != journal.Moved {
			continue
		}

		rank, _ := procedure.SplitRole(e.Before.Assignee.Role)
		if rank == procedure.RankSigner || rank == procedure.RankHead {
			return &e
		}
		if rank != procedure.RankClerk { // only a clerk's moves may lie between the signature and the issue
			return nil
		}
	}
	return nil
}
