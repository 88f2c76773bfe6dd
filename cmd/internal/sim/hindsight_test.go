package sim

import (
	"fmt"
	"maps"
	"time"

	"github.com/motcua/motcua/engine/view"
)

// hindsight is the invariant that a query about an earlier time returns what was true then, whatever has happened
// since.
type hindsight struct{ moments []moment }

// moment is a snapshot of the list of cases at the end of one step.
type moment struct {
	index int
	at    time.Time
	cases map[string]string
}

func describeStanding(c *view.Case) string {
	assignee := deref(c.Assignee)
	return fmt.Sprintf("entry %d, version %d, state %s, outcome %q, with %q in %s, due %v, overdue: %t, suspended: %t",
		c.Seq, c.Version, c.State, c.Outcome, deref(assignee.Officer), assignee.Unit, deref(c.EarliestDue).UTC(), c.AnyOverdue, c.Suspended)
}

func (h *hindsight) afterStep(w *world) {
	m := moment{w.index, w.now.Add(-time.Millisecond), map[string]string{}} // the next step writes at w.now
	for _, c := range w.cases {
		if m.cases[c.ID] = describeStanding(&c.Case); c.At.After(m.at) {
			return
		}
	}
	if len(h.moments) == 0 || !maps.Equal(m.cases, h.moments[len(h.moments)-1].cases) {
		h.moments = append(h.moments, m)
	}
}

func (h *hindsight) atEnd(w *world) {
	for _, m := range filter(h.moments, func(m moment) bool { return w.survives(m.index) }) {
		listed, err := w.engine.Operator().At(m.at).Cases(w.ctx, view.Query{})
		if w.check(err); len(listed.Cases) != len(m.cases) {
			w.fail("after step %d there were %d cases, but in hindsight %d", m.index+1, len(m.cases), len(listed.Cases))
		}
		for _, c := range listed.Cases {
			if got := describeStanding(&c.Case); got != m.cases[c.ID] {
				w.fail("after step %d, case %s had\n%s, but in hindsight\n%s", m.index+1, w.labels[c.ID], m.cases[c.ID], got)
			}
		}
	}
}
