package history

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
)

// HadNoTimeLeft reports whether a step was already out of time when its assignee received the case. It looks at the
// case as it was just after journal entry seq. A step is out of time if its due date has passed, or if earlier visits
// to the step have used up its time budget.
//
// Callers use it to avoid blaming an assignee for a due date that they could not have met.
func (h *History) HadNoTimeLeft(seq int64) bool {
	_, state := h.After(&h.Entries[seq-1])
	if state.StepTimer.Balance.IsUsedUp() || state.Balance.IsUsedUp() {
		return true
	}
	// While the case is waiting, for example for the applicant, the due date is not the assignee's to meet.
	if state.StepTimer.Due.IsZero() || state.Wait != "" {
		return false
	}

	for i := range slices.Backward(h.Entries[:seq]) {
		if e := &h.Entries[i]; e.bringsStepTo(state.Assignee) {
			return !state.StepTimer.Due.After(e.At)
		}
	}
	return false
}

// bringsStepTo reports whether an entry hands a step to the given assignee. Callers search backwards for such an entry
// to learn when the assignee could start work. The entry qualifies if it enters a state, passes the case to another
// unit or office, or gives the case to assignee.Officer.
//
// Claiming a case from the unit's queue does not count, because the officer could have claimed it as soon as the unit
// received it.
func (e *Entry) bringsStepTo(assignee journal.Assignee) bool {
	was := e.Before.Assignee
	if e.Kind.ChangesState() || e.Assignee.Party() != was.Party() {
		return true
	}

	isNewOfficer := assignee.Officer != "" && e.Assignee.Officer == assignee.Officer && was.Officer != assignee.Officer
	isTakenFromQueue := was.Officer == "" && e.Actor == assignee.Officer
	return isNewOfficer && !isTakenFromQueue
}
