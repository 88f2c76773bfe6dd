package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// A step has one allowance. A case that enters the step again gets what its earlier visits have left, and so does the
// replacement of a voided case. Every step has new time once a deadline starts afresh, or the result is reissued.

// hasOneAllowance reports whether the visits to a state add up. They do in work, here or at another office, unless the
// state ends by itself at expiry: a return would then trigger that move, which may be a silent approval.
func hasOneAllowance(state *procedure.State) bool {
	endsAtExpiry := func(move *procedure.Move) bool {
		return move.Automatic() && move.After.Kind == procedure.TriggerExpiry && !staysInState(move)
	}
	return (state.Works() || state.At != "") && !slices.ContainsFunc(state.Moves, endsAtExpiry)
}

// visitLimit returns the limit of the visit that the draft begins, and the balance from which it comes, if any.
func (d *decider) visitLimit(draft *Entry, declared sla.Limit, to *procedure.State) (sla.Limit, sla.Balance, error) {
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
func (d *decider) visitsToCount(draft *Entry, declared sla.Limit, to *procedure.State) []sla.Visit {
	if d.isEdition4() || !hasOneAllowance(to) || d.c.renewsSteps(draft) {
		return nil
	}
	if declared.IsRest {
		// While the total runs and has time left, the earlier visits have been taken off it already.
		if total := d.draftTimer(draft, totalName(d.m)); total.Active && total.Due.After(draft.EffectiveAt()) {
			return nil
		}
	}

	visits := d.c.fold.visits
	if !d.c.Started() {
		visits = d.c.Predecessor.Visits
	}
	if first := slices.IndexFunc(visits, func(v sla.Visit) bool { return v.Step == to.Name }); first >= 0 {
		return visits[first:]
	}
	return nil
}

// renewsSteps reports whether an entry, which is not applied yet, gives every step new time.
func (c *Case) renewsSteps(e *Entry) bool {
	restartsDeadline := func(change sla.Change) bool {
		return change.Kind == sla.Start && change.Run > 1 && change.Timer != sla.Step && !change.IsPeriod
	}
	isReissue := e.Kind == Moved && e.Event == procedure.ReissueEvent && (c.fold.hasResult || c.fold.hasDecision)
	return isReissue || slices.ContainsFunc(e.TimerChanges, restartsDeadline)
}

// recordVisits brings the case's earlier visits up to date with an entry whose timer changes are not applied yet.
func (c *Case) recordVisits(e *Entry) {
	switch {
	case c.renewsSteps(e):
		c.fold.visits = c.fold.visits[:0]
	case e.Kind == Opened:
		c.fold.visits = append(c.fold.visits, c.Predecessor.Visits...)
	case c.Visit.Limit.Unit == 0: // the step has no amount of time to use up
	case e.Kind == Moved, e.Kind == Voided:
		visit := c.Visit.AsVisit(c.State, e.EffectiveAt())
		if request := c.StepsRequest(); request != nil && request.wasExtended() {
			visit.ExtendedTo = request.Due
		}
		c.fold.visits = append(c.fold.visits, visit)
	}
}
