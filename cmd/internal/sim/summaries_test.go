package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// quarter is how long the findings in lists may be out of date when nothing happens but the passing of time.
const quarter = 15 * time.Minute

// summaries: after a quarter of an hour, the findings that are stored for lists are those that the cases show.
type summaries struct{}

// The checks are made by the action "wait" instead, because one wait may need many of them.
func (*summaries) afterStep(*world) {}
func (*summaries) atEnd(*world)     {}

// renewSummaries runs the background work that writes the case summaries, and checks them. Call it only if they were
// last written at least a quarter of an hour ago.
func (w *world) renewSummaries() {
	w.checkBackground(w.engine.RunOnce(w.ctx))
	if w.invariants["summaries"] != nil && !w.guard("summaries", w.compareSummaries) {
		delete(w.invariants, "summaries")
	}
}

func (w *world) compareSummaries() {
	for _, district := range sortedKeys(w.districts) {
		for s, err := range store.AllSummaries(w.ctx, w.store, store.SummaryQuery{District: district}) {
			w.check(err)
			// Skip a summary that fell due less than a quarter of an hour ago. Advancing the clock renews summaries too,
			// and the engine then waits that long before it renews them again.
			if overdue := w.now.Sub(s.RefreshAt); overdue >= 0 && overdue < quarter {
				continue
			}
			c := w.readCase(s.Case.String())
			var fresh []string
			for _, f := range c.Findings {
				fresh = append(fresh, f.Indicator)
			}
			slices.Sort(fresh)
			if c.Looping {
				fresh = append(fresh, "~")
			}
			// "*" means overdue.
			const marks = store.ConfidentialMark + store.ChildMark + store.TaskMark + store.ElsewhereMark + "*"
			stored := strings.Fields(strings.Trim(s.Found, marks))
			if fresh = slices.Compact(fresh); !slices.Equal(stored, fresh) {
				w.fail("at %v the summary of %s has the findings %v, but the case has %v", w.now, c.Number, stored, fresh)
			}
		}
	}
}
