package finding

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
)

// Row says how one case is counted in the statistics for a period; see [RowOf]. Reports, workbooks and audits add up
// rows, and a case's stored summary caches its row.
type Row struct {
	Flow
	// IsChild marks a case that another case opened. Child cases are counted apart from applications, because many
	// quick answers would make any rate look good.
	IsChild bool
	// IsTask marks an internal task, which is also counted apart.
	IsTask bool
	// IsApplication reports whether the case is counted as an application. It is false for a child case and for a task.
	// An application that is transferred between districts has several cases, and IsApplication is true only for the
	// case that is counted.
	IsApplication bool
	// Result is zero unless the case is an application that had a time limit and was resolved in the period.
	Result Settlement

	// These two fields say whether the case was on time at the end of the period. Row.due judges it by its current due
	// date. Row.promised judges it by any new date promised in an apology for delay.
	due, promised verdict
	isAbandoned   bool // the case ended without being granted or refused

	originalDue casefile.OriginalDueStatus // as of the end of the history; set only if the case is new in the period

	worked time.Duration // working time from receiving the application to the result
	age    int           // working days since an unresolved case was received, or -1 if the calendar cannot tell
}

// IsEarly reports whether the case was resolved in the period, and ahead of its due date.
func (r *Row) IsEarly() bool { return r.IsResolved && !r.IsLate && r.due == endedEarly }

// RemainsLate reports whether the case was unresolved at the end of the period, and had missed a due date by then.
func (r *Row) RemainsLate() bool { return r.IsRemaining && r.due == endedLate }

// Settlement says when an application that had a time limit was resolved, and whether that was late. It is zero for
// other cases.
type Settlement struct {
	// At is when the case was resolved. IsLate reports whether that was after the due date in force. Month is the local
	// month of At, such as "2026-03".
	At     time.Time
	IsLate bool
	Month  string
}

// Flow says where a case belongs in a period's balance of cases:
//
//	carried over + new = resolved + dropped + remaining
//
// A case is counted in exactly one term on each side, or not at all.
type Flow struct {
	IsCarriedOver, IsNew bool // received before the period, or during it
	// IsResolved reports that the case had a time limit and got its result in the period. IsLate reports that the
	// result was late. Both are also set for a case that was abandoned when already late.
	IsResolved, IsLate bool
	IsDropped          bool // ended in another way, such as by a withdrawal or without a time limit
	IsRemaining        bool // still unresolved at the end of the period
}

// IsCounted reports whether the case is counted in the period at all.
func (f Flow) IsCounted() bool { return f.IsCarriedOver || f.IsNew }

// flowOf classifies a case for the statistics of the period [from, to]. A case is either carried over from an earlier
// period or new. It is also either resolved, dropped or remaining. flowOf returns the zero Flow if the case lies
// entirely outside the period.
//
// Pass a zero end time if the case is still unresolved. Pass a zero result if the case ended but should count as
// dropped, as when it was withdrawn before its due date.
func flowOf(received, ended time.Time, result Settlement, from, to time.Time) Flow {
	isRemaining := ended.IsZero() || ended.After(to)
	// A case's end may be dated before its receipt. It must still be counted in the period in which it ended, so test
	// the time of receipt only for cases that had not ended by then.
	cameAfterPeriod := isRemaining && received.After(to)
	endedBeforePeriod := !isRemaining && ended.Before(from)
	if cameAfterPeriod || endedBeforePeriod {
		return Flow{}
	}

	flow := Flow{IsCarriedOver: received.Before(from), IsNew: !received.Before(from)}
	switch {
	case isRemaining:
		flow.IsRemaining = true
	case result.At.IsZero():
		flow.IsDropped = true
	default:
		flow.IsResolved = true
		flow.IsLate = result.IsLate
	}
	return flow
}

// RowOf returns how a case is counted in the statistics for the period [from, to].
//
// The history must extend to the present, even for a past period. A later correction, such as a reopening, then affects
// all periods consistently: the cases remaining at the end of one period are exactly those carried over into the next.
//
// A voided case normally gets the zero Row. But voiding must not hide lateness, so a voided case that was late when the
// void was requested is counted, unless one of these holds:
//
//   - It was a duplicate of another case.
//   - A new case replaced it and is counted instead. replacement says whether that is so; see [ReplacementBy].
//   - It was first handled on paper, and was late only because of the time before it was entered into the system.
func RowOf(hist *History, replacement Replacement, from, to time.Time) Row {
	final := judge(hist, dueInForce, hist.Until)
	isLate := final == endedLate && !hist.Case.ExpiredAwaitingVoid()
	countsElsewhere := hist.Case.IsDuplicate() || replacement == ReplacementCounts
	if hist.Case.Voided && (!isLate || countsElsewhere || hist.Case.WentBackToPaper(hist.Calendar)) {
		return Row{}
	}

	// A case that is abandoned when already late counts as a late result.
	var result Settlement
	resolved := hist.CountedResolved()
	isAnsweredUnderLimit := final != unlimited && countsAsAnswered(hist)
	if isLate || isAnsweredUnderLimit {
		result = Settlement{At: resolved, IsLate: isLate}
	}

	isTask := hist.Case.IsInternalTask(hist.Machine)
	row := Row{
		Flow:          flowOf(hist.Case.CountsFrom(), resolved, result, from, to),
		IsChild:       hist.Case.Parent.Case != "",
		IsTask:        isTask,
		IsApplication: hist.Case.CountsAsApplication() && !isTask,
	}
	if row.IsResolved && row.IsApplication {
		row.Result = result
		row.Result.Month = hist.Calendar.Local(result.At).Format("2006-01")
	}

	switch {
	case row.IsRemaining:
		// A period such as the current month ends in the future, and the case must not be judged late in advance.
		row.measureRemaining(hist, calendar.Earliest(to, hist.Until))
	case row.IsCounted():
		row.measureEnded(hist)
	}
	return row
}

// measure records in r whether the case was on time at the given moment. It judges the case twice: by its current due
// date, and by any new date promised in an apology for delay. If the case was received during the reporting period,
// measure also records whether it has met its original due date.
func (r *Row) measure(h *History, at time.Time) {
	if r.IsNew {
		r.originalDue = h.CountedOriginalDue()
	}
	r.due = judge(h, dueInForce, at)
	r.promised = judge(h, promisedDue, at)
}

// measureRemaining fills in r for a case that is still unresolved at the given time. It records whether the case is
// overdue by then, and its age in working days. The age is -1 if the calendar does not cover the dates.
func (r *Row) measureRemaining(h *History, at time.Time) {
	r.measure(h, at)

	days, err := h.Calendar.OpenDays(h.Case.Received(), at)
	if err != nil {
		days = -1
	}
	r.age = days
}

// measureEnded fills in r for a case on which work finished during the reporting period. It records whether the case
// was on time. If the case was granted or refused, it also records the working time taken. Any other ending, such as a
// withdrawal, marks the case as abandoned.
func (r *Row) measureEnded(h *History) {
	r.measure(h, h.Until)
	if countsAsAnswered(h) {
		r.worked = h.Calendar.Between(h.Case.CountsFrom(), h.CountedResolved())
		return
	}

	// Judge an abandoned case only by its due date, ignoring any new date promised in an apology for delay.
	r.isAbandoned = true
	r.promised = r.due
}

// countsAsAnswered is like [isAnswered], but is also true if the case was given up during the reissue of its result.
func countsAsAnswered(h *History) bool { return isAnswered(h.Case) || h.CountsByFirstResult() }

// Replacement says whether a voided case has been replaced by a new case, which inherits the time when the application
// was received. The voided case's own journal does not show this, so the caller passes it to [RowOf]. If several cases
// replace the same one, use the highest of their Replacement values.
type Replacement uint8

const (
	// NotReplaced means that no case replaces the voided case.
	NotReplaced Replacement = iota
	// ReplacementDropped means that the replacement was withdrawn or voided within its time limit, or was voided as a
	// duplicate. It is not counted instead of the voided case, because that would let an office discard the lateness.
	ReplacementDropped
	// ReplacementCounts means that the replacement is counted instead of the voided case.
	ReplacementCounts
)

// ReplacementBy decides whether statistics count case c instead of the voided case that it replaces. Pass the result to
// [RowOf] when counting the voided case.
//
// The result is [NotReplaced] if c replaces no case. It is [ReplacementCounts] if c is open, was granted or refused, or
// was late. It is [ReplacementDropped] if c was a duplicate, or was abandoned while still on time.
func ReplacementBy(c *casefile.Case) Replacement {
	switch {
	case c.Predecessor.ReceivedAt.IsZero():
		return NotReplaced
	case c.IsDuplicate(), c.ExpiredAwaitingVoid():
		return ReplacementDropped
	case isAnswered(c), c.HasMissedLimit():
		return ReplacementCounts
	}
	return ReplacementDropped
}
