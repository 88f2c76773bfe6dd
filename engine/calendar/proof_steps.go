package calendar

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// walk goes through a run date by date and records the steps of its proof.
type walk struct {
	calendar   *Calendar
	limit      Limit
	run        run
	steps      []Step
	soFar      int64 // days counted up to the current date
	pastPauses int   // pauses that ended before the current date
}

// longDays is the length of a run above which counted days are grouped by month.
const longDays = 100

// proof walks through the whole run and returns its proof, without Ended.
func (w *walk) proof() RunProof {
	proof := RunProof{Start: w.run.start, Full: nilIfZero(w.run.due)}
	w.steps = []Step{} // not null in JSON
	start := w.calendar.local(w.run.start)
	if w.limit.Unit.isDuration() {
		w.addDurations(start)
		proof.Steps = w.steps
		return proof
	}

	base, _, err := w.calendar.baseDate(w.limit, start)
	if err != nil { // the count itself would have failed
		return proof
	}
	// For "same day" the start's own date may count, so the proof names no date as uncounted.
	if w.limit.Unit != SameDay {
		proof.NotCounted = new(Date(base))
		proof.Moved = base != dayOf(start)
	}

	w.addDates(base, w.lastDate())
	proof.Steps = w.steps
	// Onward steps begin on the day after the last counted date, which the proof names as the day off that was left.
	if last := w.lastStep(); last != nil && last.Kind == StepOnward {
		proof.LastCounted = new(last.From - 1)
	}
	return proof
}

// lastStep returns the step that was added last, or nil.
func (w *walk) lastStep() *Step {
	if len(w.steps) == 0 {
		return nil
	}
	return &w.steps[len(w.steps)-1]
}

// lastDate returns the date on which the walk ends: the due's, or the one on which the
// timer stopped for good.
func (w *walk) lastDate() int64 {
	if !w.run.due.IsZero() {
		return dayOf(w.calendar.local(w.run.due) - 1) // 24:00 belongs to the day it ends
	}
	if n := len(w.run.pauses); n > 0 {
		return dayOf(w.calendar.local(w.run.pauses[n-1].From))
	}
	return dayOf(w.calendar.local(w.run.start))
}

// position returns where an instant lies on the walk: in local time, but for elapsed time in UTC.
func (w *walk) position(t time.Time) int64 {
	if w.limit.Unit == Minute {
		return t.UnixMicro()
	}
	return w.calendar.local(t)
}

// pausesFrom returns the pauses that have not ended at a position. Successive
// calls must not go back in time.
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

// isPaused reports whether the timer is paused at the local instant.
func (w *walk) isPaused(local int64) bool {
	pauses := w.pausesFrom(local)
	return len(pauses) > 0 && w.calendar.local(pauses[0].From) <= local
}

// addDates adds the steps for the dates after base, up to and including last.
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
			prev.Hours = nil // they were those of a single date
		}
	}
}

// datesNeeded returns how many dates the limit needs. For open days it sets no bound,
// because their count ends with the walk.
func (w *walk) datesNeeded(base int64) int64 {
	switch w.limit.Unit {
	case Day:
		return w.limit.N
	case Month:
		return addMonths(base, min(w.limit.N, maxCount)) - base
	}
	return 1 << 62
}

// dateStep returns the step for the next date of the walk, and adds that date to the count if it counts towards the
// limit. need is the result of datesNeeded.
func (w *walk) dateStep(date, need int64) Step {
	step := Step{From: Date(date), To: Date(date)}
	if w.soFar == need { // the walk goes on only because the due date was moved off a closed date
		step.Kind = StepOnward
		return step
	}

	// A limit in days or months counts every date, open or closed, at whose 24:00 the timer runs. One in working days
	// or "same day" counts an open day at whose close the timer runs.
	if w.limit.Unit.Kind() != OpenDays {
		if w.isPaused((date + 1) * day) {
			step.Kind = StepPaused
		} else {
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
	default:
		w.countDay(&step)
		for _, session := range sessions {
			step.Hours = append(step.Hours, session.String())
		}
		w.explainHours(&step)
	}
	return step
}

// countDay counts the single date of a step.
func (w *walk) countDay(step *Step) {
	w.soFar++
	step.Kind = StepCounted
	step.Days = 1
	step.SoFar = w.soFar
}

// explainHours notes why an open date does not have the usual hours of its weekday.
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

// explainClosed notes why a date has no sessions.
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

// canMerge reports whether a date's step continues the previous step.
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

	// Each date has a step of its own for its hours. Only a long run groups such dates, by month.
	prevYear, prevMonth, _ := prev.From.Civil()
	nextYear, nextMonth, _ := next.From.Civil()
	return isLong && prevYear == nextYear && prevMonth == nextMonth
}

// addDurations adds the steps of a limit in minutes, from the local instant start. Working minutes are walked date by
// date.
func (w *walk) addDurations(start int64) {
	stopped := w.run.due
	if stopped.IsZero() { // the last pause is open
		stopped = w.run.pauses[len(w.run.pauses)-1].From
	}
	end := w.calendar.local(stopped)

	if w.limit.Unit == Minute {
		// Elapsed time ignores opening hours, so it is one step, from which the pauses are left out.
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
			continue // nothing was paused: that day had closed when the run started
		}

		prev := w.lastStep()
		if prev == nil || !w.canMerge(*prev, step, isLong) {
			w.steps = append(w.steps, step)
			continue
		}
		prev.To = step.To
		prev.Microseconds += step.Microseconds
		prev.Hours = nil // they were those of a single date
	}
}

// openTimeStep returns the step for one date of a count of working minutes, which runs between the local instants
// start and end. An open date on which nothing counts is shown as paused.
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

// addUnpaused adds to a step the parts of [from, to) that are outside the pauses.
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

// addPart counts the positions [from, to) in a step, unless that interval is empty.
func (w *walk) addPart(step *Step, from, to int64) {
	if from >= to {
		return
	}
	step.Microseconds += to - from
	step.Hours = append(step.Hours, w.wallClock(from, step)+"-"+w.wallClock(to, step))
}

// wallClock formats a position as a time of day, with its date if the step has
// several dates. The end of a single date is 24:00.
func (w *walk) wallClock(position int64, step *Step) string {
	local := position
	if w.limit.Unit == Minute { // its positions are in UTC
		local += w.calendar.zone.lastShift(position).after
	}

	if step.From == step.To {
		return formatTimeOfDay(local - int64(step.From)*day)
	}
	date := dayOf(local)
	return Date(date).String() + " " + formatTimeOfDay(local-date*day)
}
