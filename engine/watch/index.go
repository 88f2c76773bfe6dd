package watch

import (
	"github.com/motcua/motcua/engine/calendar"
)

// Index estimates the progress part of the national index (Decision 766/QĐ-TTg):
// 20 points times the share of dossiers that ended in time or are still in time.
// It rests on public accounts of the decision and on the dossiers that the
// lists name, so it is only ever an estimate. Codes are sorted, and each stands
// in one list at most.
type Index struct {
	Total     int      // dossiers that any list names
	LateOpen  []string // in work and late
	LateEnded []string // ended, or sent to the applicant, after they were due
	Second    []string // sent for papers more than once, which counts as late
}

// Tenths are the estimated points in tenths, 0 to 200, rounded.
func (x Index) Tenths() int {
	return 200 - x.Cost(len(x.LateOpen)+len(x.LateEnded)+len(x.Second))
}

// Cost is what n dossiers take from the index, in tenths of a point, rounded.
func (x Index) Cost(n int) int {
	if x.Total == 0 {
		return 0
	}
	return (2*200*n + x.Total) / (2 * x.Total)
}

// add places a dossier in the index.
func (x *Index) add(d []Snapshot, today calendar.Date, late bool) {
	last := d[len(d)-1]
	end := endForIndex(d, today)
	x.Total++
	switch {
	case supplementRequests(d) > 1:
		x.Second = append(x.Second, last.Code)
	case late:
		x.LateOpen = append(x.LateOpen, last.Code)
	case !end.IsZero() && !last.Due.IsZero() && end.After(last.Due):
		x.LateEnded = append(x.LateEnded, last.Code)
	}
}

// supplementRequests is how often papers were asked for, as far as lists show.
func supplementRequests(d []Snapshot) int {
	n, waits := 0, false
	for _, s := range d {
		if s.Condition.IsOpen() {
			if s.Condition == AwaitingPapers && !waits {
				n++
			}
			waits = s.Condition == AwaitingPapers
		}
	}
	return n
}

// endForIndex is when the index takes a dossier for ended: when it did, or when the
// applicant was asked for something. None: it is in hand on today's list. What
// the list does not date is dated by the first list that shows it.
func endForIndex(d []Snapshot, today calendar.Date) Moment {
	last := d[len(d)-1]
	over := func(s Snapshot) bool { return !s.Condition.IsOpen() || s.Condition.IsWaiting() }
	switch {
	case last.Condition == Settled && !last.Ended.IsZero():
		return last.Ended
	case !over(last) && last.Day == today:
		return Moment{}
	case !over(last): // it left the list since
		return Moment{Date: last.Day}
	}
	since := len(d) - 1
	for since > 0 && over(d[since-1]) {
		since--
	}
	return Moment{Date: d[since].Day}
}
