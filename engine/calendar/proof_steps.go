package calendar

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// walk goes through a run date by date and records the steps of its proof.
type walk struct {
	c          *Calendar
	l          Limit
	run        run
	steps      []Step
	soFar      int64
	pastPauses int // pauses that ended before the current date
}

// longDays is the length of a run above which counted days are grouped by month.
const longDays = 100

func (w *walk) proof() RunProof {
	p := RunProof{Start: w.run.start, Full: nilIfZero(w.run.due)}
	w.steps = []Step{} // not null in JSON
	start := w.c.local(w.run.start)
	if w.l.Unit.isDuration() {
		w.addDurations(start)
		p.Steps = w.steps
		return p
	}
	base, _, err := w.c.baseDate(w.l, start)
	if err != nil { // the count itself would have failed
		return p
	}
	if w.l.Unit != SameDay {
		d := Date(base)
		p.NotCounted, p.Moved = &d, base != dayOf(start)
	}
	last := w.lastDate()
	w.addDates(base, last)
	if n := len(w.steps); n > 0 && w.steps[n-1].Kind == StepOnward {
		d := w.steps[n-1].From - 1
		p.LastCounted = &d
	}
	p.Steps = w.steps
	return p
}

// lastDate returns the date on which the walk ends: the due's, or the one on which the
// clock stopped for good.
func (w *walk) lastDate() int64 {
	if !w.run.due.IsZero() {
		return dayOf(w.c.local(w.run.due) - 1)
	}
	if n := len(w.run.pauses); n > 0 {
		return dayOf(w.c.local(w.run.pauses[n-1].From))
	}
	return dayOf(w.c.local(w.run.start))
}

// position returns where an instant lies on the walk: in local time, but for elapsed time in UTC.
func (w *walk) position(t time.Time) int64 {
	if w.l.Unit == Minute {
		return t.UnixMicro()
	}
	return w.c.local(t)
}

// pausesFrom returns the pauses that have not ended at a position. Successive
// calls must not go back in time.
func (w *walk) pausesFrom(local int64) []Pause {
	for w.pastPauses < len(w.run.pauses) {
		if p := w.run.pauses[w.pastPauses]; p.Open() || w.position(p.To) > local {
			break
		}
		w.pastPauses++
	}
	return w.run.pauses[w.pastPauses:]
}

// isPaused reports whether the clock is paused at the local instant.
func (w *walk) isPaused(local int64) bool {
	pauses := w.pausesFrom(local)
	return len(pauses) > 0 && w.c.local(pauses[0].From) <= local
}

// addDates adds the steps for the dates after base, up to and including last.
func (w *walk) addDates(base, last int64) {
	long := last-base > longDays
	need := w.datesNeeded(base)
	for d := base + 1; d <= last; d++ {
		s := w.dateStep(d, need)
		n := len(w.steps)
		if n == 0 || !w.canMerge(w.steps[n-1], s, long) {
			w.steps = append(w.steps, s)
			continue
		}
		prev := &w.steps[n-1]
		prev.To = s.To
		prev.Days = prev.Days + s.Days
		prev.SoFar = s.SoFar
		if s.Kind == StepCounted && w.l.Unit.Kind() == OpenDays {
			prev.Hours = nil
		}
	}
}

// datesNeeded returns how many dates the limit needs. For open days it sets no bound,
// because their count ends with the walk.
func (w *walk) datesNeeded(base int64) int64 {
	switch w.l.Unit {
	case Day:
		return w.l.N
	case Month:
		return addMonths(base, min(w.l.N, maxCount)) - base
	}
	return 1 << 62
}

// dateStep returns the step for one date.
func (w *walk) dateStep(d, need int64) Step {
	s := Step{From: Date(d), To: Date(d)}
	if w.soFar == need {
		s.Kind = StepOnward
		return s
	}
	if w.l.Unit.Kind() != OpenDays {
		s.Kind = StepPaused
		if !w.isPaused((d + 1) * day) {
			w.soFar++
			s.Kind = StepCounted
			s.Days = 1
			s.SoFar = w.soFar
		}
		return s
	}
	hours := w.c.hoursOf(d)
	switch {
	case len(hours) == 0:
		w.explainClosed(&s)
	case w.isPaused(w.c.closeOf(d)):
		s.Kind = StepPaused
	default:
		w.soFar++
		s.Kind = StepCounted
		s.Days = 1
		s.SoFar = w.soFar
		for _, h := range hours {
			s.Hours = append(s.Hours, h.String())
		}
		w.explainHours(&s)
	}
	return s
}

// explainHours notes why an open date does not have the usual hours of its weekday.
func (w *walk) explainHours(s *Step) {
	if x, ok := w.c.closureOn(s.From); ok {
		s.Title = x.Title
		s.Basis = x.Basis
		s.closedHours = x.Hours
	} else if x, ok := w.c.workedOn(s.From); ok {
		s.Title, s.Basis = x.Title, x.Basis
	}
}

// explainClosed notes why a date has no sessions.
func (w *walk) explainClosed(s *Step) {
	s.Kind = StepRest
	if len(w.c.CounterHours(s.From)) > 0 {
		s.Title = i18n.T("counter hours do not count")
		return
	}
	if x, ok := w.c.closureOn(s.From); ok {
		s.Kind = StepClosed
		s.Title = x.Title
		s.Basis = x.Basis
	}
}

// canMerge reports whether a date's step continues the previous step.
func (w *walk) canMerge(prev, next Step, long bool) bool {
	if prev.Kind != next.Kind || prev.Title != next.Title || strings.Join(prev.Basis, "\n") != strings.Join(next.Basis, "\n") {
		return false
	}
	if next.Kind != StepCounted || w.l.Unit.Kind() != OpenDays && !w.l.Unit.isDuration() {
		return true
	}
	y1, m1, _ := prev.From.Civil()
	y2, m2, _ := next.From.Civil()
	return long && y1 == y2 && m1 == m2
}

// addDurations adds, date by date, the parts of a duration that count.
func (w *walk) addDurations(start int64) {
	last := w.run.due
	if last.IsZero() {
		last = w.run.pauses[len(w.run.pauses)-1].From
	}
	end := w.c.local(last)
	if w.l.Unit == Minute {
		// Elapsed time is one step, split only by its pauses.
		s := Step{From: Date(dayOf(start)), To: Date(dayOf(end)), Kind: StepCounted}
		w.addUnpaused(&s, w.position(w.run.start), w.position(last))
		w.steps = append(w.steps, s)
		return
	}
	long := dayOf(end)-dayOf(start) > longDays
	for d := dayOf(start); d <= dayOf(end-1); d++ {
		s := Step{From: Date(d), To: Date(d), Kind: StepCounted}
		hours := w.c.hoursOf(d)
		for _, h := range hours {
			from := d*day + int64(h.From)*minute
			to := d*day + int64(h.To)*minute
			w.addUnpaused(&s, max(from, start), min(to, end))
		}
		switch {
		case len(hours) == 0:
			w.explainClosed(&s)
		case s.Microseconds == 0:
			s.Kind = StepPaused
			if d == dayOf(start) && w.c.closeOf(d) <= start {
				continue // the run started after that day's close
			}
		default:
			w.explainHours(&s)
		}
		if n := len(w.steps); n > 0 && w.canMerge(w.steps[n-1], s, long) {
			prev := &w.steps[n-1]
			prev.To = s.To
			prev.Microseconds = prev.Microseconds + s.Microseconds
			prev.Hours = nil
			continue
		}
		w.steps = append(w.steps, s)
	}
}

// addUnpaused adds to a step the parts of [from, to) that are outside the pauses.
func (w *walk) addUnpaused(s *Step, from, to int64) {
	for _, p := range w.pausesFrom(from) {
		a := w.position(p.From)
		if a >= to {
			break
		}
		w.addPart(s, from, a)
		if p.Open() {
			return
		}
		from = max(from, w.position(p.To))
	}
	w.addPart(s, from, to)
}

func (w *walk) addPart(s *Step, from, to int64) {
	if from >= to {
		return
	}
	s.Microseconds += to - from
	s.Hours = append(s.Hours, w.wallClock(from, s)+"-"+w.wallClock(to, s))
}

// wallClock formats a position as a time of day, with its date if the step has
// several dates. The end of a single date is 24:00.
func (w *walk) wallClock(local int64, s *Step) string {
	if w.l.Unit == Minute {
		local += w.c.zone.lastShift(local).after
	}
	if s.From == s.To {
		return formatTimeOfDay(local - int64(s.From)*day)
	}
	d := dayOf(local)
	return Date(d).String() + " " + formatTimeOfDay(local-d*day)
}
