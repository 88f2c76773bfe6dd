package externallist

import (
	"github.com/motcua/motcua/engine/calendar"
)

// Index estimates the progress score of Vietnam's national index (Decision 766/QĐ-TTg): 20 points times the share of
// cases that ended in time or are still in time. It is only an estimate, because it rests on public accounts of the
// decision and on the cases that the lists name. Each slice holds sorted codes, and a code is in at most one slice.
type Index struct {
	Total     int      // cases that any list names
	LateOpen  []string // in progress and late
	LateEnded []string // ended, or passed to the applicant, after their due date
	LateGone  []string // late on the last list that names them; whether they ended is unknown
	Second    []string // documents were requested more than once, which counts as late
}

// Tenths returns the estimated score in tenths of a point, 0 to 200.
func (x Index) Tenths() int {
	return 200 - x.Cost(len(x.LateOpen)+len(x.LateEnded)+len(x.LateGone)+len(x.Second))
}

// Cost returns what n late cases take off the score, rounded to tenths of a point.
func (x Index) Cost(n int) int {
	if x.Total == 0 {
		return 0
	}
	return (2*200*n + x.Total) / (2 * x.Total)
}

// add counts a case. late says whether the case is overdue on today's list.
func (x *Index) add(d []Snapshot, today calendar.Date, late bool) {
	last := d[len(d)-1]
	end := endForIndex(d, today)
	x.Total++
	switch {
	case supplementRequests(d) > 1:
		x.Second = append(x.Second, last.Code)
	case late:
		x.LateOpen = append(x.LateOpen, last.Code)
	case end.IsZero() || last.Due.IsZero() || !end.After(last.Due) || last.Due.Date < last.earliestDue():
	case last.Condition.IsOpen() && !last.Condition.IsWaiting():
		x.LateGone = append(x.LateGone, last.Code)
	default:
		x.LateEnded = append(x.LateEnded, last.Code)
	}
}

// supplementRequests counts the requests for documents that the lists show.
func supplementRequests(d []Snapshot) int {
	n, waits := 0, false
	for _, s := range d {
		if s.Condition.IsOpen() {
			if s.Condition == AwaitingDocuments && !waits {
				n++
			}
			waits = s.Condition == AwaitingDocuments
		}
	}
	return n
}

// endForIndex returns when the index regards a case as ended: when it did end, or when the applicant was asked for
// something. It returns zero if an office still has the case today. An event that the lists do not date gets the day of
// the first list that shows it, or zero if no earlier list names the case.
func endForIndex(d []Snapshot, today calendar.Date) Moment {
	last := d[len(d)-1]
	over := func(s Snapshot) bool { return !s.Condition.IsOpen() || s.Condition.IsWaiting() }
	switch {
	case last.Condition == Settled && !last.Ended.IsZero():
		return last.Ended
	case !over(last) && last.Day == today:
		return Moment{}
	case !over(last): // it has left the list
		return Moment{Date: last.Day}
	}
	since := len(d) - 1
	for since > 0 && over(d[since-1]) {
		since--
	}
	if since == 0 {
		return Moment{}
	}
	return Moment{Date: d[since].Day}
}
