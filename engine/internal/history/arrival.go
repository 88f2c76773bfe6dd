package history

import (
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// HadNoTimeLeft reports whether the step had no time left when it came to whoever holds the case after an entry:
// earlier visits had used up its allowance, or its due date had passed.
func (h *History) HadNoTimeLeft(seq int64) bool {
	_, state := h.After(&h.Entries[seq-1])
	if isUsedUp(state.StepTimer.Balance) || isUsedUp(state.Balance) {
		return true
	}
	if state.StepTimer.Due.IsZero() || state.Wait != "" { // the limit of a wait is not the holder's time
		return false
	}

	for i := range slices.Backward(h.Entries[:seq]) {
		if e := &h.Entries[i]; e.bringsStepTo(state.Assignee) {
			return !state.StepTimer.Due.After(e.At)
		}
	}
	return false
}

func isUsedUp(b sla.Balance) bool { return !b.IsZero() && b.Used >= b.Allowed }

// bringsStepTo reports whether the entry begins a step, or hands it to a holder. An officer who takes a case from the
// unit's queue could have done so earlier, and so got it when the unit did.
func (e *Entry) bringsStepTo(assignee journal.Assignee) bool {
	was := e.Before.Assignee
	if e.Kind.ChangesState() || e.Assignee.Party() != was.Party() {
		return true
	}

	isNewOfficer := assignee.Officer != "" && e.Assignee.Officer == assignee.Officer && was.Officer != assignee.Officer
	isTakenFromQueue := was.Officer == "" && e.Actor == assignee.Officer
	return isNewOfficer && !isTakenFromQueue
}
