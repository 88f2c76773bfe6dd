package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// budget is the invariant that a case that has met every due date has no late turn in its own steps. A case is exempt if
// a stated time, a correction or a new calendar has changed its past. A wait for requests to other offices is checked
// in those requests.
type budget struct{}

func (*budget) afterStep(w *world) {
	isLate := func(turn view.Turn) bool { return turn.UsedSeconds > turn.AllowedSeconds }
	hasLateTurn := func(row view.BreakdownRow) bool { return slices.ContainsFunc(row.Turns, isLate) }
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		if slices.ContainsFunc(c.Breakdown.Steps, hasLateTurn) && !mayHaveOverrun(w, c) {
			w.fail("case %s has met every due date, but has a late turn", label)
		}
	}
}

func (*budget) atEnd(*world) {}

// mayHaveOverrun reports whether a case has missed a date, has had its past changed, or continues the time of another.
func mayHaveOverrun(w *world, c *view.CaseDetail) bool {
	if slices.ContainsFunc(c.History, func(e view.Entry) bool { return e.Kind == journal.Expired }) {
		return true
	}

	isChanged := false
	file := w.fold(c.ID, func(e *journal.Entry, _ *casefile.Case) {
		isCorrection := e.Correction != nil || e.Kind == journal.Reopened || e.Kind == journal.Recomputed
		isChanged = isChanged || isCorrection || !e.Gap.To.IsZero()
	})
	return isChanged || !file.Predecessor.ReceivedAt.IsZero()
}
