package attribution

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// extension records that a time limit was extended during one visit to a state, and how much time the visit was allowed
// before that. [Breakdown.keepOverrun] needs this, so that an extension does not erase an existing delay.
type extension struct {
	at            time.Time
	allowedBefore time.Duration
}

// keepOverrun stops an extension from erasing a step's overrun if the case was already late when the extension was
// granted. Those who caused the delay then remain responsible for it. row holds the step's totals, and earlier those of
// the preceding steps.
//
// For example, a step with a budget of 8 hours has used 12, so it is 4 hours over. It is then extended to 16 hours, and
// finishes after 14. keepOverrun lowers the budget (row.Allowed) to 10 hours, so that the step is still 4 hours over.
// It sets row.regained to 2 hours, the increase from 8 to 10.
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
// limit is the case's limit before the extension, row is the step's row in the breakdown, and earlier holds the rows of
// the preceding steps.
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
