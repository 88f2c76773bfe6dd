package presenter

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Dues proves the due dates of the case, the earliest first. clock selects one limit by name,
// procedure.VisitClock for the step; there is none if it has never run. For "", Dues returns
// all active limits or, for an ended case, the last run of each clock.
func (c *Case) Dues(clock string) ([]view.CaseDue, error) {
	f := c.File
	var timers []*casefile.Timer
	if f.Visit.Active && clock == "" || clock == procedure.VisitClock && (f.Visit.Active || !f.Ended()) {
		timers = append(timers, f.Timer(procedure.VisitClock))
	}
	for i := range f.Clocks {
		if t := &f.Clocks[i]; t.Name == clock || clock == "" && (t.Active || f.Ended()) {
			timers = append(timers, t)
		}
	}
	earliest := func(t *casefile.Timer) time.Time {
		if !t.Target.IsZero() && t.Target.Before(t.Due) {
			return t.Target
		}
		return t.Due
	}
	slices.SortStableFunc(timers, func(a, b *casefile.Timer) int { return CompareTimes(earliest(a), earliest(b)) })
	dues := make([]view.CaseDue, len(timers))
	for i, t := range timers {
		dues[i] = view.CaseDue{Clock: c.clock(t), Basis: []string{}, Changes: c.dueChanges(t)}
		if err := c.prove(&dues[i], t); err != nil {
			return nil, err
		}
	}
	return dues, nil
}

// CompareTimes orders instants, with the zero time last.
func CompareTimes(a, b time.Time) int {
	if a.IsZero() != b.IsZero() {
		return b.Compare(a)
	}
	return a.Compare(b)
}

// prove adds the proof of a timer's last run to its document.
func (c *Case) prove(doc *view.CaseDue, t *casefile.Timer) error {
	state := c.Machine.State(c.File.State)
	within, name := &state.Within, state.Name
	if def := c.Machine.Clock(t.Name); def != nil {
		doc.Basis = nonNil(def.Basis)
		within = &def.Within
		name = t.Name
	} else {
		doc.Title = c.say("Time limit of step «") + state.Title.In(c.Lang) + "»"
	}
	if published, _ := casefile.PublishedTime(c.Machine, c.File); t.Name == procedure.VisitClock && published.N > 0 {
		doc.Published = new(publishedTime(within.Limits[0].Limit, published, cmp.Or(t.BaseLimit, t.Limit).Limit).In(c.Lang))
	}
	if doc.Due != nil {
		doc.Expires = new(doc.Due.Add(calendar.Tick))
	}
	if doc.Until = orNull(t.Limit.Until); doc.Until != nil {
		return nil
	}
	if t.Limit.N == 0 && t.Limit.Unit == 0 {
		doc.Explanation = orNull(within.Reason.In(c.Lang))
		return nil
	}
	pauses := t.Pauses
	if n := len(pauses); !t.Active && n > 0 && t.Due.IsZero() && pauses[n-1].To.Equal(t.Stopped) {
		pauses = slices.Clone(pauses) // stopped while paused: it never ran again, so it got no new due
		pauses[n-1].To = time.Time{}
	}
	count := func(l calendar.Limit) (calendar.Proof, error) {
		return c.calendarOf(t).Proof(calendar.Question{Limit: l, Start: t.Started, Pauses: pauses, Running: true})
	}
	proof, err := count(t.Limit.Limit)
	if _, isBeyond := errors.AsType[*calendar.RangeError](err); isBeyond {
		doc.Explanation = new(unknownDue.In(c.Lang))
		return nil
	}
	doc.Proof = &proof
	if err != nil {
		return err
	}
	for _, tightened := range c.File.Tightened {
		if tightened.Name != name || tightened.LimitIndex != t.LimitIndex {
			continue
		}
		target, err := count(tightened.Limit)
		doc.District = new(view.NewDue(target))
		if err != nil {
			return err
		}
	}
	return nil
}

// calendarOf returns the calendar that gave a timer its due date. A timer that has stopped keeps the calendar of that
// time, unless a later entry counted it again.
func (c *Case) calendarOf(t *casefile.Timer) *calendar.Calendar {
	setsDue := func(x casefile.TimerChange) bool {
		isCountedAgain := x.Kind == casefile.TimerBackdate || x.Kind == casefile.TimerRecount && x.Run == t.Run
		return x.Timer == t.Name && (x.Kind == casefile.TimerStop || isCountedAgain && x.Due.Equal(t.Due))
	}
	for i := len(c.Entries) - 1; i >= 0 && !t.Active; i-- {
		if e := &c.Entries[i]; slices.ContainsFunc(e.TimerChanges, setsDue) {
			return c.Register.Calendar(e.Calendar)
		}
	}
	return c.Register.Calendar(c.File.Calendar)
}

// publishedTime sets the time that the table publishes for a step beside the time that this case allows.
func publishedTime(share procedure.Limit, published, allowed calendar.Limit) i18n.Text {
	switch {
	case share.IsRest:
		return i18n.T("No time is published for this step; this case allows %s.", hoursAndMinutes(allowed))
	case allowed.N >= published.N:
		return i18n.T("Published time: %s; this case allows all of it.", hoursAndMinutes(published))
	}
	return i18n.T("Published time: %s; this case allows %s, because its total holds fewer office hours than the steps add up to.", hoursAndMinutes(published), hoursAndMinutes(allowed))
}

// hoursAndMinutes is the text of a limit, except that many working minutes are also given in hours.
func hoursAndMinutes(l calendar.Limit) i18n.Text {
	if l.Unit != calendar.WorkingMinute || l.N < 60 || l.N%60 == 0 {
		return l.Text()
	}
	return i18n.T("%d h %d min of working time", l.N/60, l.N%60)
}

// RecomputedDue describes a due of a case that a change of the calendar moved. The visit has no title.
func (d *District) RecomputedDue(id, number, clock string, title i18n.Text, from, to time.Time) view.RecomputedDue {
	written := func(at time.Time) string {
		if at.IsZero() {
			return d.say("no due date")
		}
		return d.FormatDue(at)
	}
	return view.RecomputedDue{
		Case: id, Number: number, Clock: clock, From: timeOrNull(from), To: timeOrNull(to),
		Message: cmp.Or(title.In(d.Lang), d.say("Limit of the step")) + ": " + written(from) + " → " + written(to),
	}
}
