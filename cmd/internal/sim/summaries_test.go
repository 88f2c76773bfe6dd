package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// quarter is how long time alone may leave the findings in lists out of date.
const quarter = 15 * time.Minute

// summaries: after a quarter of an hour, the findings that are stored for lists are those that the cases show.
type summaries struct{}

// A wait makes the checks, because it may make many.
func (*summaries) afterStep(*world) {}
func (*summaries) atEnd(*world)     {}

// renewSummaries has the summaries written, and checks them. They must not have been written for a quarter of an hour.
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
			c := w.readCase(s.Case.String())
			var fresh []string
			for _, f := range c.Findings {
				fresh = append(fresh, f.Indicator)
			}
			slices.Sort(fresh)
			const marks = store.ConfidentialMark + store.ChildMark + store.ElsewhereMark + "*" // "*" means overdue
			stored := strings.Fields(strings.Trim(s.Found, marks))
			if fresh = slices.Compact(fresh); !slices.Equal(stored, fresh) {
				w.fail("at %v the summary of %s has the findings %v, but the case has %v", w.now, c.Number, stored, fresh)
			}
		}
	}
}
