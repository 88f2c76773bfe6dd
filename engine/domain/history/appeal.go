package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// trackAppeal updates h.Resolved for the last of entries, in a procedure that lets somebody cause more work after the
// decision, as by an appeal. The case is resolved while it waits for that, and is pending again if an office gets work.
//
// For example, a request is answered on 12 May, and the applicant then has 40 working days to ask for a review. The
// case counts as resolved on 12 May. If a review is asked for, it counts as resolved only when the review ends.
func (h *History) trackAppeal(entries []Entry) {
	e := &entries[len(entries)-1]
	if e.Kind != journal.Moved || e.Machine == nil || h.leavesNoWork(e.Entry) {
		return
	}

	switch {
	case h.Resolved.IsZero() && opensAppealWindow(entries):
		h.Resolved = e.EffectiveAt()
		e.Settles = true
	case !h.Resolved.IsZero() && !e.Wait.CanFollowResult():
		h.Resolved = time.Time{}
		h.lastEntry(func(e *Entry) bool { return e.Settles }).Settles = false
	}
}

// opensAppealWindow reports whether the last of entries takes a decided case, with no timer active, to an appeal
// window.
func opensAppealWindow(entries []Entry) bool {
	e := &entries[len(entries)-1]
	staysActive := func(t sla.Timer) bool { return t.Active && e.TimerChange(t.Name, sla.Stop) == nil }
	isDecided := e.Wait.CanFollowResult() && hasFreshDecision(entries)
	return isDecided && !slices.ContainsFunc(e.Before.Timers, staysActive) && e.Machine.IsAppealWindow(e.To)
}

// hasFreshDecision reports whether entries issue a result or a refusal after which the case has not come back to the
// office, either from a wait or by being sent back.
func hasFreshDecision(entries []Entry) bool {
	for _, e := range slices.Backward(entries) {
		if e.IssuesDecision() {
			return true
		}
		if e.Route.IsReturn() || e.Before.Wait.CanFollowResult() {
			return false
		}
	}
	return false
}
