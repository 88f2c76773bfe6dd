package attribution

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/sla"
)

// Breakdown is the time of one case.
type Breakdown struct {
	// Spans cover the time from receipt to result, or to the end of the history, without gap or overlap.
	Spans []Span
	// Visits are those of the case and of the cases that it replaces, in order. They include any after the result.
	Visits []*StateVisit
	// Rows are in the order in which they began.
	Rows []*Row
	// Requests are those of the case and of the cases that it replaces, in the order in which they were made.
	Requests []*Request

	// Missed are the time limits of the whole case that ran out, the earliest first.
	Missed []sla.Miss
	// Lateness is the time for which those limits ran beyond their due dates. It can be 0 in a late case, as on the
	// evening of the due date.
	Lateness time.Duration
	// Shares divide the lateness, the largest first. A punctual case has none.
	Shares []Share

	// IsIncomplete reports that the journal of a request or of a replaced case could not be read, so that some excess
	// may be missing.
	IsIncomplete bool

	history *history.History
	until   time.Time
	// lacksReplaced reports that the journal of a replaced case could not be read.
	lacksReplaced bool
}

// Of returns the account of a case at the end of its history. The history should have its relatives; see
// [history.Link]. Without them the account is incomplete.
func Of(h *history.History) *Breakdown { return until(h, h.Until) }

// until returns the account of a case as far as an instant, which is not after the end of its history. The
// corrections and rulings of the whole history apply.
func until(h *history.History, end time.Time) *Breakdown {
	a := &Breakdown{history: h, until: end}

	a.addSpans()
	a.addRows()
	a.addRequests()
	a.chargeRows()
	a.addShares()
	return a
}

// IsLate reports whether a time limit of the whole case ran out.
func (a *Breakdown) IsLate() bool { return len(a.Missed) > 0 }

// Overrun returns the excess of all rows together.
func (a *Breakdown) Overrun() (sum time.Duration) {
	for _, row := range a.Rows {
		sum += row.Overrun
	}
	return sum
}

// IsOwn reports whether a party is a unit or an officer of the case's district, or of the district that continues it,
// and was not charged through a request.
func (a *Breakdown) IsOwn(p Party) bool {
	return p.Unit != "" && p.Request == "" && !a.isOtherDistrict(p.District)
}

// isOtherDistrict reports whether a district is named, and is neither the case's nor the one that continues it.
func (a *Breakdown) isOtherDistrict(district string) bool {
	h := a.history
	at := h.Until
	if h.Case.Ended() { // a later merger must not change the figures of an ended case
		at = h.Case.At
	}
	return district != "" && district != h.Case.District && district != h.DistrictAt(at)
}

// whole drops the fraction of a second. That also hides the tick by which an expiry follows its due date, and the
// effect of a register record its instant.
func whole(t time.Time) time.Time { return t.Truncate(time.Second) }

// running returns the working time in [from, to) outside some pauses.
func running(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
	sum := cal.Between(whole(from), whole(to))
	for _, pause := range pauses {
		if pause.Open() || pause.To.After(to) {
			pause.To = to
		}
		sum -= cal.Between(whole(calendar.Later(pause.From, from)), whole(pause.To))
	}
	return sum
}
