package externallist

import (
	"cmp"
	"slices"
	"strings"
)

// Result is how a case ended, according to its lists. The overview and the index both count by it.
type Result struct {
	// At is the date of the end. If the lists give none, it is the last day on which they show the case open, and zero
	// if they never do.
	At Moment
	// Due is the latest due date that the lists give, or zero if there is none that can be right.
	Due Moment
	// IsCounted is set for a case that was settled under a time limit. It needs both dates. As with the engine's
	// own cases, a withdrawal counts only if it was late.
	IsCounted bool
	// IsLate is set if the case ended after Due. Without a date for the end, a list must have shown it overdue.
	IsLate bool
	// Unit is the unit for which the result counts: for a late one, the unit that had the case when it fell due, and
	// otherwise the one that had it on most lists. It is "" if no list shows the case in progress.
	Unit string
}

// unansweredWords are the statuses of statusWords with which a case ends without a decision.
//
//i18n:keep vocabulary
var unansweredWords = []string{"dừng xử lý", "công dân yêu cầu rút hồ sơ", "rút hồ sơ", "xin rút", "không được tiếp nhận", "từ chối tiếp nhận"}

// ResultOf returns the result of the case with these snapshots, or false if the last one does not say that it has ended.
// A case that has merely left the lists has no result.
func ResultOf(seen []Snapshot) (r Result, hasEnded bool) {
	first := len(seen) // of the snapshots that say that it has ended
	for first > 0 && !seen[first-1].Condition.IsOpen() {
		first--
	}
	if first == len(seen) {
		return r, false
	}
	for _, s := range seen[:first+1] {
		if s.Due.Date >= s.earliestDue() {
			r.Due = cmp.Or(s.Due, r.Due)
		}
	}
	for _, s := range seen[first:] { // a later list may give the date of collection instead
		if s.Ended.Date >= s.earliestDue() && s.Ended.Date <= seen[first].Day {
			r.At = cmp.Or(r.At, s.Ended)
		}
	}
	isPastDue := func(s Snapshot) bool { return Moment{s.Day, listClock}.After(r.Due) }
	if r.IsLate = r.At.After(r.Due); r.At.IsZero() && first > 0 {
		last := seen[first-1]
		r.At = Moment{Date: last.Day}
		r.IsLate = last.Condition == InProgress && isPastDue(last)
	}
	if r.At.IsZero() || r.Due.IsZero() {
		return Result{At: r.At, Due: r.Due}, true
	}
	r.IsCounted = r.IsLate || !slices.Contains(unansweredWords, statusWord(seen[first].Status))
	lists := map[string]int{} // by unit
	for _, s := range seen[:first] {
		if s.Condition != InProgress {
			continue
		}
		if lists[s.Unit]++; r.Unit == "" || r.IsLate && !isPastDue(s) || !r.IsLate && lists[s.Unit] > lists[r.Unit] {
			r.Unit = s.Unit
		}
	}
	return r, true
}

// statusWord returns a status in the form of statusWords.
func statusWord(status string) string {
	//i18n:keep vocabulary
	return strings.TrimPrefix(strings.ToLower(status), "hồ sơ ")
}
