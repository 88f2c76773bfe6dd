package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// ReissuingState returns the state from which the wrong result of the ended case c is reissued: the one that c ended
// from if it can reissue, or else the first that can. It returns nil if m has no such state, if c is a child case, or if
// no person completed c with a result.
func (c *Case) ReissuingState(m *procedure.Machine) *procedure.State {
	before := c.BeforeEnding()
	wasHandedOver := c.Outcome == procedure.Done && c.Fold.HasResult && c.Fold.Ending.Actor != journal.Engine
	if before == nil || !wasHandedOver || c.Parent.Case != "" {
		return nil
	}

	for _, state := range append([]*procedure.State{m.State(before.State)}, m.States...) {
		if state.Transition(procedure.ReissueEvent) != nil {
			return state
		}
	}
	return nil
}

// WithResultBack returns a copy of the ended case c as it is when the applicant has brought its result back: open, and
// waiting in state. Unlike [Case.BeforeEnding], it keeps what the ending did, such as issuing the result, stopping the
// timers and taking a fee. Only the details of the hand-over are removed, so that the next one records its own.
func (c *Case) WithResultBack(state string) *Case {
	back := c.Clone()
	back.State = state
	back.Outcome = ""
	back.Wait = procedure.WaitsForApplicant
	back.Assignee = c.BeforeEnding().Assignee
	back.Fold.Ending = Ending{}
	back.Fold.LastTransition = LastTransition{}
	back.Data = slices.DeleteFunc(back.Data, func(value journal.FieldValue) bool {
		return value.Name == procedure.CollectedBy || value.Name == procedure.PostalCode
	})
	return back
}
