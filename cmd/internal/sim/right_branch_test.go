package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// rightBranch: if a value is corrected before the result, the case still passes the steps that the corrected value
// requires. In the town, a permit for two floors or more must be signed, and cannot be waived.
type rightBranch struct{}

func (*rightBranch) afterStep(*world) {}

func (*rightBranch) atEnd(w *world) {
	isSignature := func(made journal.Tally) bool { return made.Name == "sign" }
	for _, label := range sortedKeys(w.cases) {
		w.fold(w.cases[label].ID, func(e *journal.Entry, after *casefile.Case) {
			isIssued := after.Procedure == "permit" && e.Kind == journal.Moved && e.To == "done"
			isSigned := slices.ContainsFunc(after.EventCounts, isSignature)
			if floors := after.Value("floors").Int; isIssued && floors >= 2 && !isSigned {
				w.fail("case %s has its result for %d floors, although nobody has signed it", label, floors)
			}
		})
	}
}
