package history

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/sla"
)

// HadNoTimeLeft reports whether the step had no time left when it came to whoever holds the case after an entry:
// earlier visits had used up its allowance, or its due date had passed.
func (h *History) HadNoTimeLeft(seq int64) bool {
	_, state := h.After(&h.Entries[seq-1])
	if isUsedUp(state.Visit.Balance) || isUsedUp(state.Balance) {
		return true
	}
	if state.Visit.Due.IsZero() || state.Wait != "" { // the limit of a wait is not the holder's time
		return false
	}

	for i := range slices.Backward(h.Entries[:seq]) {
		if e := &h.Entries[i]; e.bringsStepTo(state.Holder) {
			return !state.Visit.Due.After(e.At)
		}
	}
	return false
}

func isUsedUp(b sla.Balance) bool { return !b.IsZero() && b.Used >= b.Allowed }

// bringsStepTo reports whether the entry begins a step, or hands it to a holder. An officer who takes a case from the
// unit's queue could have done so earlier, and so got it when the unit did.
func (e *Entry) bringsStepTo(holder casefile.Holder) bool {
	was := e.Before.Holder
	if e.Kind.ChangesState() || e.Holder.Party() != was.Party() {
		return true
	}

	isNewOfficer := holder.Officer != "" && e.Holder.Officer == holder.Officer && was.Officer != holder.Officer
	isTakenFromQueue := was.Officer == "" && e.Actor == holder.Officer
	return isNewOfficer && !isTakenFromQueue
}
