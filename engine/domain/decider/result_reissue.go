package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A reissue withdraws an incorrect result so that a new result can be issued. The old file and number stay in the case
// as a record. This file prevents them from being used for the new result, and reissues a result that was handed over.

// currentNeeds adjusts the inputs of a transition or branch after a case's result has been withdrawn as incorrect. If
// the transition can issue a new result, the withdrawn documents and result number must be replaced, so those inputs
// become required.
//
// For any other case or transition, it returns needs unchanged. It never modifies needs.
func currentNeeds(
	m *procedure.Machine, c *casefile.Case, trans *procedure.Transition, needs []procedure.Need,
) []procedure.Need {
	if len(c.Fold.Outdated) == 0 || !trans.MayIssue(procedure.Result) {
		return needs
	}

	needs = slices.Clone(needs)
	for i := range needs {
		if c.IsWithdrawn(m, needs[i].Name) {
			needs[i].Optional = false
		}
	}
	return needs
}

// checkHandedOver returns a refusal unless the case has ended with the hand-over of a result that its procedure can
// reissue, and could still be reopened at now. A request that was made in time can be confirmed later, so that a head
// cannot leave a wrong result in force by waiting.
func (d *env) checkHandedOver(now time.Time) error {
	if !d.rules().ReissuesAfterHandOver() || d.c.ReissuingState(d.m) == nil {
		return d.refuse(casefile.CodeFinal, textNothingToReissue)
	}
	if pending := d.c.Pending; pending != nil && pending.Event == journal.EventReissue {
		now = pending.At
	}
	return d.checkStillReopenable(now)
}

// reissueHandedOver withdraws a wrong result that the applicant has already received. It fills in and emits e, which
// opens the case again without undoing anything, and then makes the procedure's own transition [procedure.ReissueEvent].
// The case is therefore counted like one whose result was withdrawn before the hand-over.
func (d *decider) reissueHandedOver(e *journal.Entry) error {
	now := e.At
	state := d.c.ReissuingState(d.m)
	back := d.c.WithResultBack(state.Name)
	e.Gap = d.gapSinceEnding(back, now)
	back.Assignee = e.Gap.Assignee // the result comes back to whoever handed it over
	if err := d.restore(e, back); err != nil {
		return err
	}

	trans := state.Transition(procedure.ReissueEvent)
	if hasReachedAtMost(d.c, trans) {
		return d.refuseAtMost(trans, textAtMost(trans))
	}
	way, err := d.chooseRoute(trans, nil, now)
	if err != nil {
		return err
	}
	next, err := d.automaticTransition(way)
	if err != nil {
		return err
	}

	move := d.draftAlarm(&alarm{at: now}, journal.Moved)
	move.Event = trans.Event
	return d.takeTransition(move, next)
}

// mayApologiseAgain reports whether trans is an apology that c allows beyond its at_most. A reissued result has a due
// date of its own, which an apology for the first result does not cover.
func mayApologiseAgain(c *casefile.Case, trans *procedure.Transition) bool {
	isApology := trans.MayIssue(procedure.Apology) && staysInState(trans) && len(trans.Extends) == 0
	wasReissued := casefile.CountOf(c.EventCounts, procedure.ReissueEvent) > 0
	timer := c.ResultTimer()
	return isApology && wasReissued && c.Fold.Rules.ApologisesAfterReissue() &&
		timer != nil && !timer.Due.IsZero() && timer.PromisedAfterDue().IsZero()
}
