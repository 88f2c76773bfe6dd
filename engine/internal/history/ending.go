package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Decided returns when the result or the refusal of the case was issued, or zero if it has none. Where a procedure
// issues it only at the hand-over, or not at all, the case is decided when it is ready for collection or ends so.
func (h *History) Decided() (at time.Time) {
	if h.Case.Ended() && h.Case.Outcome != procedure.Done && h.Case.Outcome != procedure.Refused {
		return time.Time{}
	}
	for i := range h.Entries {
		switch e := &h.Entries[i]; {
		case e.Kind.ChangesState() && e.issuesDecision():
			at = e.EffectiveAt()
		case e.Route.IsReturn():
			at = time.Time{}
		case e.Settles && at.IsZero():
			at = e.EffectiveAt()
		}
		if h.Entries[i].Settles {
			break
		}
	}
	return at
}

// HandedOver returns when the applicant got the result or the refusal, or zero. That is the ending of a case that
// awaited collection, or an ending that issues the result at the counter. A part hands nothing over: its parent does.
// Nor does a case without a receipt, such as an internal task, by issuing its result.
func (h *History) HandedOver() time.Time {
	e := h.FinalEntry()
	if e == nil || h.Case.Voided || e.Outcome != procedure.Done && e.Outcome != procedure.Refused {
		return time.Time{}
	}
	hasReceipt := slices.ContainsFunc(h.Entries, func(x Entry) bool { return slices.Contains(x.Issued, procedure.Receipt) })
	if !e.Settles && isHandedOverBy(e.Actor) || h.Case.Parent.Case == "" && hasReceipt && slices.Contains(e.Issued, procedure.Result) {
		return e.EffectiveAt()
	}
	return time.Time{}
}

// UndoesHandOver reports whether a Reopened entry takes the case back to where its result awaited collection.
func (h *History) UndoesHandOver(e *Entry) bool {
	return isHandedOverBy(h.Entries[e.TakesBack-1].Actor) && slices.ContainsFunc(h.Entries[:e.TakesBack-1], func(x Entry) bool { return x.Settles })
}

// isHandedOverBy reports whether an ending by that actor can be a hand-over, rather than the end of a time limit or of the parent.
func isHandedOverBy(actor string) bool { return actor != casefile.Engine && actor != casefile.Parent }

func (e *Entry) issuesDecision() bool {
	return slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal)
}

// Agency returns the outside body that the case waited for just before the entry, or the zero Text.
func (e *Entry) Agency() i18n.Text { return AgencyOf(e.Machine, e.Before) }

// AgencyOf returns the outside body that a case waits for, or the zero Text. m is nil for an observed case.
func AgencyOf(m *procedure.Machine, c *casefile.Case) i18n.Text {
	if m == nil || m.State(c.State) == nil {
		return i18n.Text{}
	}
	return m.State(c.State).Agency
}

// SignatureOf returns the entry that signed the result or refusal which the entry with index at issues. It returns nil if
// no signer or head did, as when the desk declines to receive a case.
func (h *History) SignatureOf(at int) *Entry {
	for _, e := range slices.Backward(h.Entries[:at+1]) {
		switch rank, _ := procedure.SplitRole(e.Before.Holder.Role); {
		case e.Kind != casefile.Moved:
		case rank == procedure.RankSigner, rank == procedure.RankHead:
			return &e
		case rank != procedure.RankClerk:
			return nil
		}
	}
	return nil
}
