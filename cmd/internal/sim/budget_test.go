package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// budget is the invariant that a case that has met every due date has no overrun in its own steps. A case is exempt if
// a stated time, a correction or a new calendar has changed its past. A wait for requests to other offices is checked
// in those requests.
type budget struct{}

func (*budget) afterStep(w *world) {
	hasOverrun := func(row view.BreakdownRow) bool { return row.AllowedSeconds != nil && row.OverrunSeconds > 0 }
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		if slices.ContainsFunc(c.Breakdown.Steps, hasOverrun) && !mayHaveOverrun(w, c) {
			w.fail("case %s has met every due date, but has an excess", label)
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
	return isChanged || !file.Predecessor.ReceivedAt.IsZero() || file.Balance.IsOverdrawn()
}
