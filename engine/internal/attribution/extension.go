package attribution

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// extension records that a time limit was extended during one visit to a state, and how much time the visit was allowed
// before that. [Breakdown.keepOverrun] needs this, so that an extension does not erase an existing delay.
type extension struct {
	at            time.Time
	allowedBefore time.Duration
}

// keepOverrun stops an extension from erasing a step's overrun (time over budget) if the case was already late when the
// extension was granted. Those who caused the delay then remain charged.
//
// It adds up, in kept, the overrun that the step had at each such extension, and lowers the step's budget (row.Allowed)
// to preserve it. For example, a step with a budget of 8 hours has used 12 when it is extended to 16, and it finishes
// after 14. keepOverrun sets the budget to 10 hours, which keeps the overrun at 4. It records the 2 extra hours of
// budget in row.regained.
//
// The last argument lists the rows of the preceding steps.
func (a *Breakdown) keepOverrun(row *Row, earlier []*Row) {
	visit := row.Spans[len(row.Spans)-1].Visit
	if visit == nil || visit.total == nil || row.Allowed == 0 {
		return
	}

	var kept, counted, firstAllowed time.Duration
	for _, limit := range visit.total.Past {
		if limit.ExtendedBy == "" || !limit.EndedLate() {
			continue
		}
		allowed, isExtended := a.budgetUnder(&limit, row, earlier)
		if !isExtended {
			continue
		}

		if kept == 0 {
			firstAllowed = allowed
		}
		used := a.usedUntil(row, whole(limit.Stopped))
		kept += max(used-max(allowed, counted), 0)
		counted = used
	}

	overrun := kept + max(row.Used-max(row.Allowed, counted), 0)
	if kept > 0 {
		row.Allowed = min(row.Allowed, row.Used-overrun)
		row.regained = max(row.Allowed-firstAllowed, 0)
	}
}

// budgetUnder returns the time budget that a step had before the case's time limit was extended. It returns false if
// the extension did not affect the step.
//
// The limit argument is the case's limit before the extension. The row totals the step's time, and the last argument
// lists the rows of the preceding steps.
func (a *Breakdown) budgetUnder(limit *sla.PastLimit, row *Row, earlier []*Row) (time.Duration, bool) {
	if last := row.Spans[len(row.Spans)-1]; row.getsRest {
		return a.restOfTotal(limit.Timer(), last, earlier), last.To.After(limit.Due)
	}

	for _, span := range row.Spans {
		for _, granted := range span.Visit.extensions {
			if granted.at.Equal(limit.Stopped) {
				return row.spentBefore(span.Visit) + granted.allowedBefore, true
			}
		}
	}
	return 0, false
}

// usedUntil returns how much working time the row's step had used by the given time.
func (a *Breakdown) usedUntil(row *Row, at time.Time) (used time.Duration) {
	for _, span := range row.Spans {
		used += running(a.history.Calendar, span.From, calendar.Earliest(span.To, at), nil)
	}
	return used
}
