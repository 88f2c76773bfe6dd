package calendar

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// DueBefore returns the due time of a limit that is counted back from anchor, such as "10 days before the hearing".
// The day of anchor does not count, and an anchor at 24:00 belongs to the day that it ends. For example, 10 days before
// any time on 26 March end at 24:00 on 16 March. The result never moves off a day off.
//
// Working days end at closing time, unless l.Ending says otherwise. Errors are as for [Calendar.BeforeDue].
func (c *Calendar) DueBefore(l Limit, anchor time.Time) (time.Time, error) {
	if l.Unit.isDuration() {
		return c.BeforeDue(l, anchor)
	}

	due, err := c.BeforeDue(l, anchor.Add(-Tick))
	if err != nil {
		return time.Time{}, err
	}
	if l.Ending.AtMidnight {
		return c.Midnight(c.DueDate(due) + 1), nil
	}
	return due, nil
}

// ProofBefore computes a due time as [Calendar.DueBefore] does, and explains the result date by date.
func (c *Calendar) ProofBefore(l Limit, anchor time.Time) (Proof, error) {
	due, err := c.DueBefore(l, anchor)
	if err != nil {
		return Proof{}, err
	}

	w := walk{calendar: c, limit: l, run: run{start: due, due: anchor}}
	counted := RunProof{Start: anchor, Full: &due}
	rule := i18n.T("hours counted back: due when only that much time is left")
	if l.Unit.isDuration() {
		w.addDurations(c.local(due))
	} else {
		rule = i18n.T("days counted back: the day from which they are counted does not count; due at the end of the last day that is counted")
		counted.NotCounted = new(c.DueDate(anchor))
		w.addDatesBack(int64(*counted.NotCounted), int64(c.DueDate(due)))
	}
	counted.Steps = w.steps

	return Proof{
		Calendar:    c.version,
		Offset:      c.zone.OffsetAt(anchor),
		Zone:        c.zone,
		Limit:       l.String(),
		Rule:        rule,
		OnPause:     onPauseResume,
		Start:       anchor,
		CountsBack:  true,
		Due:         &due,
		Expires:     new(due.Add(Tick)),
		Provisional: l.Unit.IsWorkingTime() && c.anyProvisional(int64(c.DueDate(due)), int64(c.DueDate(anchor))),
		Runs:        []RunProof{counted},
		limit:       l,
	}, nil
}

// addDatesBack is like addDates, but covers the dates in the interval [last, base), beginning with the latest.
func (w *walk) addDatesBack(base, last int64) {
	for date := base - 1; date >= last; date-- {
		step := w.dateStep(date, maxCount)
		prev := w.lastStep()
		if prev == nil || !w.canMerge(*prev, step, false) {
			w.steps = append(w.steps, step)
			continue
		}
		prev.From = step.From
		prev.Days += step.Days
		prev.SoFar = step.SoFar
	}
}
