package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// StepVisits says where the visits to Step are in FoldState.Visits, so that a decision need not read them all.
type StepVisits struct {
	Step  string
	First int // the index of the first visit to Step
	Turns int // the visits to Step before this index belong to earlier tasks, and so have no Holder
}

// recentVisits is the number of visits that a step's limit always takes into account; see [Case.VisitsFor].
const recentVisits = 100

// VisitsFor returns, in order, the visits on which the time limit of step depends under rules. The result includes
// visits to other steps, and may be appended to, but not otherwise modified.
//
// Under [journal.Edition.ForgetsOldVisits], those are the latest 100 visits, all visits since the step's current task
// began, and the step's first visit. Otherwise they are all visits.
func (c *Case) VisitsFor(step string, rules journal.Edition) []sla.StateVisit {
	all := &c.Fold.Visits
	if len(all.Sealed) == 0 {
		return slices.Clip(all.Tail)
	}

	var visits []sla.StateVisit
	from := c.Fold.recentFrom(step, rules)
	if place := c.Fold.visitsTo(step); place != nil && place.First < from {
		visits = append(visits, *all.At(place.First))
	}

	visits = slices.Grow(visits, all.Len()-from+1) // callers often add the current visit
	for i := from; i < all.Len(); i++ {
		visits = append(visits, *all.At(i))
	}
	return visits
}

// recentFrom returns the index from which [Case.VisitsFor] includes every visit.
func (f *FoldState) recentFrom(step string, rules journal.Edition) int {
	if !rules.ForgetsOldVisits() {
		return 0
	}

	from := max(f.Visits.Len()-recentVisits, 0)
	if place := f.visitsTo(step); place != nil {
		return min(from, place.Turns)
	}
	return from
}

// visitsTo returns nil if there is no visit to step.
func (f *FoldState) visitsTo(step string) *StepVisits {
	if i := slices.IndexFunc(f.Steps, func(s StepVisits) bool { return s.Step == step }); i >= 0 {
		return &f.Steps[i]
	}
	return nil
}

func (f *FoldState) addVisit(visit sla.StateVisit) {
	if f.visitsTo(visit.Step) == nil {
		f.Steps = append(f.Steps, StepVisits{Step: visit.Step, First: f.Visits.Len(), Turns: f.Visits.Len()})
	}
	AddToList(&f.Visits, visit)
}

// changeHolders replaces the holder of each visit in the current task of step with what next returns for that holder.
func (f *FoldState) changeHolders(step string, next func(sla.Holder) sla.Holder) {
	if place := f.visitsTo(step); place != nil {
		isChanged := func(v *sla.StateVisit) bool { return v.Step == step && next(v.Holder) != v.Holder }
		EditList(&f.Visits, place.Turns, isChanged, func(v *sla.StateVisit) { v.Holder = next(v.Holder) })
	}
}

// endTurns ends all the turns in step, because a new task begins there.
func (f *FoldState) endTurns(step string) {
	f.changeHolders(step, func(sla.Holder) sla.Holder { return sla.Holder{} })
	if place := f.visitsTo(step); place != nil {
		place.Turns = f.Visits.Len()
	}
}

// renameVisits gives each visit the name that its step has after the migration m. Two steps may become one.
func (f *FoldState) renameVisits(m journal.StateMap) {
	EditList(&f.Visits, 0, always, func(v *sla.StateVisit) { v.Step = m.Rename(v.Step) })

	old := f.Steps // sorted by First
	f.Steps = nil
	for _, place := range old {
		place.Step = m.Rename(place.Step)
		if merged := f.visitsTo(place.Step); merged != nil {
			merged.Turns = min(merged.Turns, place.Turns)
		} else {
			f.Steps = append(f.Steps, place)
		}
	}
}

// recordVisits adds the step timer's run to c.Fold.Visits if entry e ends that run. Call it before e's timer changes
// are applied.
func (c *Case) recordVisits(e *journal.Entry) {
	switch {
	case c.RenewsSteps(e):
		c.Fold.Visits = GrowingList[sla.StateVisit]{Tail: c.Fold.Visits.Tail[:0]}
		c.Fold.Steps = c.Fold.Steps[:0]
	case e.Kind == journal.Opened:
		for _, visit := range c.Predecessor.Visits {
			c.Fold.addVisit(visit)
		}
	case !c.StepTimer.Limit.IsLength(): // the step's limit is not a duration, so there is no time to deduct
	case e.Kind == journal.Moved, e.Kind == journal.Voided, e.Starts(sla.StepTimer):
		visit := c.VisitUntil(e.EffectiveAt())
		if e.Kind == journal.Moved && visit.Holder.Officer == "" {
			visit.TakenBy = e.HeldBy
		}
		if request := c.StepsRequest(); request != nil && request.WasExtended() {
			visit.ExtendedTo = request.Due
		}
		c.Fold.addVisit(visit)
	}
}
