package calendar

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// walk builds the explanation of a due date. It visits each date from the timer's start, or from a restart after a
// pause, and records whether the date counted and why. Each [Step] is one line of the explanation.
type walk struct {
	calendar   *Calendar
	limit      Limit
	run        run
	leftOut    []Pause // the days that the limit leaves out; see Calendar.withLeftOut
	steps      []Step
	soFar      int64 // the number of days counted so far
	pastPauses int   // the number of pauses that ended before the current date
}

// longDays is the length in days above which the explanation of a due date is abridged. Consecutive working days of the
// same month then share one line.
const longDays = 100

// proof returns the date-by-date explanation of one count of a time limit (w.run), from its start to its due time. If a
// pause cut the count short, the caller must put the start of that pause in the result's Ended field.
func (w *walk) proof() RunProof {
	proof := RunProof{Start: w.run.start, Full: nilIfZero(w.run.due)}
	w.steps = []Step{} // encoded as [] instead of null in JSON
	start := w.calendar.local(w.run.start)
	if w.limit.Unit.isDuration() {
		w.addDurations(start)
		proof.Steps = w.steps
		return proof
	}

	base, _, err := w.calendar.baseDate(w.limit, start)
	if err != nil { // cannot happen, because computing the due time would have failed first
		return proof
	}
	// The day of receipt does not count towards the limit. It is normally the start date, but a daily cut-off time can
	// move it to the next working day. A "same day" limit is the exception: there the start date itself may count.
	if w.limit.Unit != SameDay {
		proof.NotCounted = new(Date(base))
		proof.Moved = base != dayOf(start)
	}

	w.addDates(base, w.lastDate())
	proof.Steps = w.steps
	// If the limit ran out on a day off, the last step covers the dates that were added to reach a working day. The day
	// off is the date just before that step.
	if last := w.lastStep(); last != nil && last.Kind == StepOnward {
		proof.LastCounted = new(last.From - 1)
	}
	return proof
}

// lastStep returns the most recently added step, or nil if there are no steps yet.
func (w *walk) lastStep() *Step {
	if len(w.steps) == 0 {
		return nil
	}
	return &w.steps[len(w.steps)-1]
}

// lastDate returns the last date to show in the explanation of a due date, in days since 1970. That is normally the due
// date itself. If there is none because the timer was paused, it is the date on which the last pause began.
func (w *walk) lastDate() int64 {
	if !w.run.due.IsZero() {
		return dayOf(w.calendar.local(w.run.due) - 1) // a due time of 24:00 belongs to the day that it ends
	}
	if n := len(w.run.pauses); n > 0 {
		return dayOf(w.calendar.local(w.run.pauses[n-1].From))
	}
	return dayOf(w.calendar.local(w.run.start))
}

// position converts t to microseconds since 1970, on the time scale in which the limit is counted. That scale is local
// time, except that a limit in elapsed minutes uses UTC, so that daylight saving does not affect it.
func (w *walk) position(t time.Time) int64 {
	if w.limit.Unit == Minute {
		return t.UnixMicro()
	}
	return w.calendar.local(t)
}

// pausesFrom returns the timer's pauses that end after the given time, or that have no end. The time is in microseconds
// since 1970, as returned by [walk.position]. It must not decrease from one call to the next, because earlier pauses
// are skipped for good.
func (w *walk) pausesFrom(position int64) []Pause {
	for w.pastPauses < len(w.run.pauses) {
		pause := w.run.pauses[w.pastPauses]
		if pause.Open() || w.position(pause.To) > position {
			break
		}
		w.pastPauses++
	}
	return w.run.pauses[w.pastPauses:]
}

// isPaused reports whether the timer is paused at a local time, given in microseconds since 1970. The time must not
// decrease from one call to the next.
func (w *walk) isPaused(local int64) bool {
	pauses := w.pausesFrom(local)
	return len(pauses) > 0 && w.calendar.local(pauses[0].From) <= local
}

// addDates explains, date by date, how a limit in days or months was counted. It appends the lines of the explanation
// to w.steps. Similar consecutive dates, such as a weekend, share one line.
//
// It covers the dates in the interval (base, last], in days since 1970.
func (w *walk) addDates(base, last int64) {
	isLong := last-base > longDays
	need := w.datesNeeded(base)
	for date := base + 1; date <= last; date++ {
		step := w.dateStep(date, need)
		prev := w.lastStep()
		if prev == nil || !w.canMerge(*prev, step, isLong) {
			w.steps = append(w.steps, step)
			continue
		}

		prev.To = step.To
		prev.Days += step.Days
		prev.SoFar = step.SoFar
		if step.Kind == StepCounted && w.limit.Unit.Kind() == OpenDays {
			prev.Hours = nil // the hours described only the first date
		}
	}
}

// datesNeeded returns how many days w.limit lasts from the given date. For example, one month from 15 April is 30 days.
//
// A limit in calendar days or months can run out on a non-working day, and the due date is then later. The explanation
// of a due date uses datesNeeded to find that day. Limits in working time need no such search, so for them the result
// is effectively infinite.
func (w *walk) datesNeeded(base int64) int64 {
	switch w.limit.Unit {
	case Day:
		return w.limit.N
	case Month:
		return addMonths(base, min(w.limit.N, maxCount)) - base
	}
	return 1 << 62
}

// dateStep returns one line of a due date's explanation, which says whether the given date counts towards the time
// limit. need is the length of that limit in counted days. Call dateStep for each date in order, because it keeps a
// running total in w.soFar.
func (w *walk) dateStep(date, need int64) Step {
	step := Step{From: Date(date), To: Date(date)}
	if w.soFar == need { // the limit ran out on a day off, and this date only leads to the next working day
		step.Kind = StepOnward
		return step
	}

	// For a limit in calendar days or months, a date counts if the timer is running at 24:00. For working days and
	// "same day", only a working day counts, and the timer must be running when that day ends.
	if w.limit.Unit.Kind() != OpenDays {
		switch {
		case w.isPaused((date + 1) * day):
			step.Kind = StepPaused
		case w.isLeftOut(date):
			w.explainLeftOut(&step)
		default:
			w.countDay(&step)
		}
		return step
	}

	sessions := w.calendar.hoursOf(date)
	switch {
	case len(sessions) == 0:
		w.explainClosed(&step)
	case w.isPaused(w.calendar.endOf(date, w.limit.Ending)):
		step.Kind = StepPaused
	case w.isLeftOut(date):
		w.explainLeftOut(&step)
	default:
		w.countDay(&step)
		for _, session := range sessions {
			step.Hours = append(step.Hours, session.String())
		}
		w.explainHours(&step)
	}
	return step
}

// isLeftOut reports whether the limit leaves out the date, which is in days since 1970.
func (w *walk) isLeftOut(date int64) bool {
	end := w.calendar.Midnight(Date(date) + 1)
	return slices.ContainsFunc(w.leftOut, func(p Pause) bool { return p.From.Before(end) && p.To.After(end) })
}

// explainLeftOut marks step as a date that the limit leaves out, and names the holiday if that is the reason.
func (w *walk) explainLeftOut(step *Step) {
	step.Kind = StepLeftOut
	if closure, ok := w.calendar.closureOn(step.From); ok && len(closure.Hours) == 0 && w.limit.NotCounting.HasHolidays() {
		step.Title = closure.Title
	}
}

// countDay records that a date counts towards the time limit. It increments the running total of days, and marks the
// date's line (step) in the explanation as counted.
func (w *walk) countDay(step *Step) {
	w.soFar++
	step.Kind = StepCounted
	step.Days = 1
	step.SoFar = w.soFar
}

// explainHours annotates one line of a due date's explanation, if that line is for a working day with unusual hours.
// The day may be partly closed, or may be a day off that was made a working day. explainHours adds the reason and its
// legal basis.
func (w *walk) explainHours(step *Step) {
	if closure, ok := w.calendar.closureOn(step.From); ok {
		step.Title = closure.Title
		step.Basis = closure.Basis
		step.closedHours = closure.Hours
	} else if worked, ok := w.calendar.workedOn(step.From); ok {
		step.Title = worked.Title
		step.Basis = worked.Basis
	}
}

// explainClosed fills in one line of a due date's explanation, for a day that has no working hours. It marks the day as
// a closure, such as a public holiday, or else as a weekly day off.
//
// The public counter may open on a weekly day off, such as Saturday morning. The line then notes that those hours do
// not count.
func (w *walk) explainClosed(step *Step) {
	step.Kind = StepRest
	if len(w.calendar.CounterHours(step.From)) > 0 {
		step.Title = i18n.T("only the desk is open, so these hours do not count")
		return
	}
	if closure, ok := w.calendar.closureOn(step.From); ok {
		step.Kind = StepClosed
		step.Title = closure.Title
		step.Basis = closure.Basis
	}
}

// canMerge reports whether two consecutive lines (steps) in the explanation of a due date can be shown as one. They
// must have the same kind, title and legal basis.
//
// Each counted working day usually keeps its own line, to show its hours. If the explanation spans many days (isLong),
// such lines can be merged within a month.
func (w *walk) canMerge(prev, next Step, isLong bool) bool {
	if prev.Kind != next.Kind || prev.Title != next.Title {
		return false
	}
	if strings.Join(prev.Basis, "\n") != strings.Join(next.Basis, "\n") {
		return false
	}

	unit := w.limit.Unit
	showsHours := next.Kind == StepCounted && (unit.Kind() == OpenDays || unit.isDuration())
	if !showsHours {
		return true
	}

	prevYear, prevMonth, _ := prev.From.Civil()
	nextYear, nextMonth, _ := next.From.Civil()
	return isLong && prevYear == nextYear && prevMonth == nextMonth
}

// addDurations explains how a limit in hours or minutes was counted, and appends the lines of the explanation to
// w.steps. A limit in working time is explained date by date. A limit in elapsed time gets a single line. The start is
// a local time, in microseconds since 1970.
func (w *walk) addDurations(start int64) {
	stopped := w.run.due
	if stopped.IsZero() { // there is no due time, because the last pause has not ended
		stopped = w.run.pauses[len(w.run.pauses)-1].From
	}
	end := w.calendar.local(stopped)

	if w.limit.Unit == Minute {
		// Elapsed time ignores office hours, so one step covers all of it, except for the pauses.
		step := Step{From: Date(dayOf(start)), To: Date(dayOf(end)), Kind: StepCounted}
		w.addUnpaused(&step, w.position(w.run.start), w.position(stopped))
		if step.Microseconds == 0 { // the timer of a case may start paused
			step.Kind = StepPaused
		}
		w.steps = append(w.steps, step)
		return
	}

	isLong := dayOf(end)-dayOf(start) > longDays
	// A count that ends at 24:00 does not reach the next date, hence end-1.
	for date := dayOf(start); date <= dayOf(end-1); date++ {
		step := w.openTimeStep(date, start, end)
		if step.Kind == StepPaused && date == dayOf(start) && w.calendar.closeOf(date) <= start {
			continue // not really paused: the office had already closed when the timer started
		}

		prev := w.lastStep()
		if prev == nil || !w.canMerge(*prev, step, isLong) {
			w.steps = append(w.steps, step)
			continue
		}
		prev.To = step.To
		prev.Microseconds += step.Microseconds
		prev.Hours = nil // the hours described only the first date
	}
}

// openTimeStep returns the line for one date in a day-by-day explanation of a due date. It is used for time limits in
// working hours or minutes. The line shows the office hours during which the timer was running. If there are none on a
// working day, the line is marked as paused.
//
// start and end delimit the whole period being explained. Both are local times, in microseconds since 1970.
func (w *walk) openTimeStep(date, start, end int64) Step {
	step := Step{From: Date(date), To: Date(date), Kind: StepCounted}
	sessions := w.calendar.hoursOf(date)
	for _, session := range sessions {
		opens, closes := session.on(date)
		w.addUnpaused(&step, max(opens, start), min(closes, end))
	}

	switch {
	case len(sessions) == 0:
		w.explainClosed(&step)
	case step.Microseconds == 0:
		step.Kind = StepPaused
	default:
		w.explainHours(&step)
	}
	return step
}

// addUnpaused adds the period [from, to), minus any pauses, to a line (step) in the explanation of a due date. Both
// times are in microseconds since 1970, as returned by [walk.position].
func (w *walk) addUnpaused(step *Step, from, to int64) {
	for _, pause := range w.pausesFrom(from) {
		pausedAt := w.position(pause.From)
		if pausedAt >= to {
			break
		}

		w.addPart(step, from, pausedAt)
		if pause.Open() {
			return
		}
		from = max(from, w.position(pause.To))
	}
	w.addPart(step, from, to)
}

// addPart records that the period [from, to) counts towards the time limit. It adds the length to step.Microseconds,
// and a text such as "08:00-12:00" to step.Hours. An empty period is ignored.
func (w *walk) addPart(step *Step, from, to int64) {
	if from >= to {
		return
	}
	step.Microseconds += to - from
	step.Hours = append(step.Hours, w.wallClock(from, step)+"-"+w.wallClock(to, step))
}

// wallClock formats a time for a line (step) in the explanation of a due date, such as "08:30". If the step covers
// several dates, the date is included, as in "2026-03-02 08:30". Otherwise midnight at the end of the step's date is
// written as "24:00".
//
// The time is in microseconds since 1970, as returned by [walk.position].
func (w *walk) wallClock(position int64, step *Step) string {
	local := position
	if w.limit.Unit == Minute { // for elapsed time, position is in UTC
		local += w.calendar.zone.lastShift(position).after
	}

	if step.From == step.To {
		return formatTimeOfDay(local - int64(step.From)*day)
	}
	date := dayOf(local)
	return Date(date).String() + " " + formatTimeOfDay(local-date*day)
}
