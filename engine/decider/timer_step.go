package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// A step has one allowance. A case that enters the step again gets what its earlier visits have left, and so does the
// replacement of a voided case. Every step has new time once a deadline starts afresh, or the result is reissued.

// hasOneBudget reports whether the visits to a state add up. They do in work, here or at another office, unless the
// state ends by itself at expiry: a return would then trigger that move, which may be a silent approval.
func hasOneBudget(state *procedure.State) bool {
	endsAtExpiry := func(transition *procedure.Transition) bool {
		return transition.Automatic() && transition.After.Kind == procedure.TriggerExpiry && !staysInState(transition)
	}
	return (state.Works() || state.At != "") && !slices.ContainsFunc(state.Transitions, endsAtExpiry)
}

// visitLimit returns the limit of the visit that the draft begins, and the balance from which it comes, if any.
func (d *decider) visitLimit(
	draft *journal.Entry, declared sla.Limit, to *procedure.State,
) (sla.Limit, sla.Balance, error) {
	if earlier := d.visitsToCount(draft, declared, to); earlier != nil {
		whole, err := d.stepLimit(draft, declared, to, earlier[0].Started)
		if err != nil {
			return sla.Limit{}, sla.Balance{}, err
		}
		if balance := d.counter().Balance(earlier, whole); !balance.IsZero() {
			return balance.Left(), balance, nil
		}
	}

	limit, err := d.stepLimit(draft, declared, to, draft.EffectiveAt())
	return limit, sla.Balance{}, err
}

// visitsToCount returns the case's visits from the first to the state that the draft enters, or nil if that state gets
// new time.
func (d *decider) visitsToCount(draft *journal.Entry, declared sla.Limit, to *procedure.State) []sla.StateVisit {
	if d.isEdition4() || !hasOneBudget(to) || d.c.RenewsSteps(draft) {
		return nil
	}
	if declared.IsRest {
		// While the total runs and has time left, the earlier visits have been taken off it already.
		if total := d.draftTimer(draft, d.m.TotalName()); total.Active && total.Due.After(draft.EffectiveAt()) {
			return nil
		}
	}

	visits := d.c.Fold.Visits
	if !d.c.Started() {
		visits = d.c.Predecessor.Visits
	}
	if first := slices.IndexFunc(visits, func(v sla.StateVisit) bool { return v.Step == to.Name }); first >= 0 {
		return visits[first:]
	}
	return nil
}
