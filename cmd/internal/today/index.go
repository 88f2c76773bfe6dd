package today

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
)

// Index estimates the progress score of Vietnam's national index (Decision 766/QĐ-TTg): 20 points times the share of
// cases that ended in time or are still in time. It is only an estimate, because it rests on public accounts of the
// decision and on the cases that the lists name. Each slice holds sorted codes, and a code is in at most one slice.
type Index struct {
	Total     int      // cases that any list names
	LateOpen  []string // in progress and late, and not doubted
	LateEnded []string // ended late
	LateGone  []string // late when last seen in progress; since then they have left the lists, or wait for the applicant
	Second    []string // not late, but documents were requested more than once, which counts as late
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
func (x *Index) add(snapshots []Snapshot, today calendar.Date, late bool) {
	x.Total++

	last := snapshots[len(snapshots)-1]
	isGoneOrWaiting := last.Day < today || last.Condition.IsWaiting()

	switch {
	case late:
		x.LateOpen = append(x.LateOpen, last.Code)
	case endedLate(snapshots):
		x.LateEnded = append(x.LateEnded, last.Code)
	case last.Condition.IsOpen() && isGoneOrWaiting && wasLate(snapshots):
		x.LateGone = append(x.LateGone, last.Code)
	case supplementRequests(snapshots) > 1:
		x.Second = append(x.Second, last.Code)
	}
}

// wasLate reports whether a case was past its latest due date on the last list that shows it in progress.
func wasLate(d []Snapshot) bool {
	last := d[len(d)-1]
	for _, s := range slices.Backward(d) {
		if s.Condition == InProgress {
			return !last.Due.IsZero() && last.Due.Date >= last.earliestDue() && Moment{s.Day, listClock}.After(last.Due)
		}
	}
	return false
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

// endedLate reports whether a case has ended after its due date. A case that has merely left the lists has not ended.
func endedLate(seen []Snapshot) bool {
	// From firstEnded on, every snapshot says that the case has ended.
	firstEnded := len(seen)
	for firstEnded > 0 && !seen[firstEnded-1].Condition.IsOpen() {
		firstEnded--
	}
	if firstEnded == len(seen) {
		return false
	}

	due := latestPlausibleDue(seen[:firstEnded+1]) // a due date that a later list changes alters no result
	if due.IsZero() {
		return false
	}
	if end := statedEnd(seen[firstEnded:]); !end.IsZero() {
		return end.After(due)
	}

	// Without a date for the end, the last list that shows the case open stands in for it. There is none if the case
	// had ended when it was first listed. That list proves a delay only if the case was in progress, because the due
	// date of a waiting or suspended case does not run.
	if firstEnded == 0 {
		return false
	}
	lastOpen := seen[firstEnded-1]
	return lastOpen.Condition == InProgress && Moment{lastOpen.Day, listClock}.After(due)
}

// latestPlausibleDue returns the last due date among snapshots that is not before the filing or the receipt of the
// case, or zero.
func latestPlausibleDue(snapshots []Snapshot) (due Moment) {
	for _, s := range snapshots {
		if s.Due.Date >= s.earliestDue() {
			due = cmp.Or(s.Due, due)
		}
	}
	return due
}

// statedEnd returns the first plausible end date among the snapshots that show a case as ended, or zero.
func statedEnd(ended []Snapshot) (at Moment) {
	for _, s := range ended {
		// The end cannot be after the first list that shows it. A later list may give the date of collection instead.
		if s.Ended.Date >= s.earliestDue() && s.Ended.Date <= ended[0].Day {
			at = cmp.Or(at, s.Ended)
		}
	}
	return at
}
