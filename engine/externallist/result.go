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
}

// unansweredWords are the statuses of statusWords with which a case ends without a decision.
//
//i18n:keep vocabulary
var unansweredWords = []string{
	"dừng xử lý", "công dân yêu cầu rút hồ sơ", "rút hồ sơ", "xin rút", "không được tiếp nhận", "từ chối tiếp nhận",
}

// ResultOf returns the result of the case with these snapshots, or false if the last one does not say that it has
// ended. A case that has merely left the lists has no result.
func ResultOf(seen []Snapshot) (result Result, hasEnded bool) {
	// From firstEnded on, every snapshot says that the case has ended.
	firstEnded := len(seen)
	for firstEnded > 0 && !seen[firstEnded-1].Condition.IsOpen() {
		firstEnded--
	}
	if firstEnded == len(seen) {
		return Result{}, false
	}

	beforeEnd := seen[:firstEnded]
	result.Due = latestPlausibleDue(seen[:firstEnded+1]) // a due date that a later list changes alters no result
	result.At = statedEnd(seen[firstEnded:])
	result.IsLate = result.At.After(result.Due)

	// Without a date for the end, the last list that shows the case open stands in for it. There is none if the case
	// had ended when it was first listed. That list proves a delay only if the case was in progress, because the due
	// date of a waiting or suspended case does not run.
	if result.At.IsZero() && len(beforeEnd) > 0 {
		lastOpen := beforeEnd[len(beforeEnd)-1]
		result.At = Moment{Date: lastOpen.Day}
		result.IsLate = lastOpen.Condition == InProgress && lastOpen.isListedAfter(result.Due)
	}
	// If either date is missing, the case can be called neither late nor on time, so it is not counted.
	if result.At.IsZero() || result.Due.IsZero() {
		return Result{At: result.At, Due: result.Due}, true
	}

	// A case that ended in time without a decision is not a timely result. A late one counts however it ended, so that a
	// withdrawal cannot hide a delay.
	result.IsCounted = result.IsLate || !slices.Contains(unansweredWords, statusWord(seen[firstEnded].Status))
	return result, true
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

// isListedAfter reports whether the snapshot's list was made after a moment.
func (s Snapshot) isListedAfter(m Moment) bool { return Moment{Date: s.Day, Clock: listClock}.After(m) }

// statusWord returns a status in the form of statusWords.
func statusWord(status string) string {
	//i18n:keep vocabulary
	return strings.TrimPrefix(strings.ToLower(status), "hồ sơ ")
}
