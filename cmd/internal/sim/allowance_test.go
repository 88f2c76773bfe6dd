package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// allowance: a case that has met every due date has no excess in a step of its own, unless a stated time, a correction
// or a new calendar has changed its past. A wait for requests is checked in those requests.
type allowance struct{}

func (*allowance) afterStep(w *world) {
	hasExcess := func(row view.AccountRow) bool { return row.AllowedSeconds != nil && row.ExcessSeconds > 0 }
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		if slices.ContainsFunc(c.Account.Steps, hasExcess) && !mayHaveExcess(w, c) {
			w.fail("case %s has met every due date, but has an excess", label)
		}
	}
}

func (*allowance) atEnd(*world) {}

// mayHaveExcess reports whether a case has missed a date, has had its past changed, or continues the time of another.
func mayHaveExcess(w *world, c *view.CaseDetail) bool {
	if slices.ContainsFunc(c.Journal, func(e view.Entry) bool { return e.Kind == casefile.Expired }) {
		return true
	}

	isChanged := false
	file := w.fold(c.ID, func(e *casefile.Entry, _ *casefile.Case) {
		isCorrection := e.Correction != nil || e.Kind == casefile.Reopened || e.Kind == casefile.Recomputed
		isChanged = isChanged || isCorrection || !e.Gap.To.IsZero()
	})
	return isChanged || !file.Predecessor.Receipt.IsZero() || file.Balance.IsOverdrawn()
}
