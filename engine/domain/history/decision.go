package history

import (
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Decision is an entry together with those that the engine added at the same instant, such as the expiry that a
// corrected time of receipt brings about.
type Decision struct {
	// Main is the entry that describes the decision, usually its first. If the decision only records that time ran
	// out, Main is the expiry of the case's own due date rather than that of a step.
	Main *journal.Entry
	// Last is the sequence number of the decision's last entry.
	Last int64
}

// DecisionsAfter returns the decisions that were recorded later than since, oldest first.
func (h *History) DecisionsAfter(since time.Time) (decisions []Decision) {
	for _, e := range h.Written() {
		if !e.At.After(since) {
			continue
		}
		n := len(decisions)
		if n == 0 || e.Recorded.Actor != journal.Engine || !e.At.Equal(decisions[n-1].Main.At) {
			decisions = append(decisions, Decision{Main: e.Recorded})
		}

		decision := &decisions[len(decisions)-1]
		decision.Last = e.Seq
		isOverdue := e.IsOverdue() && !h.Case.IsInternalDue(e.Deadline.Timer, e.Deadline.Due)
		if kind := decision.Main.Kind; isOverdue && (kind == journal.Expired || kind == journal.Warned) {
			decision.Main = e.Recorded
		}
	}
	return decisions
}
