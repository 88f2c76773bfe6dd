package attribution

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// extension records the time that a visit was allowed until the case was extended.
type extension struct {
	at            time.Time
	allowedBefore time.Duration
}

// keepOverrun lowers the allowance of a row, so that an extension after the applicant's due date covers only later time.
// The case stays late, and its lateness would otherwise pass from those who caused it to the procedure.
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

// budgetUnder returns what a row was allowed under a past limit of the total. It reports false if the extension of
// that limit did not concern the row.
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

// usedUntil returns the time of a row before an instant.
func (a *Breakdown) usedUntil(row *Row, at time.Time) (used time.Duration) {
	for _, span := range row.Spans {
		used += running(a.history.Calendar, span.From, calendar.Earliest(span.To, at), nil)
	}
	return used
}
