package engine

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// Query selects and orders the cases of [Client.Cases], as in Query{Mine: "alice"}. [view.Query] describes its fields.
type Query = view.Query

// pageSize is the most rows that a query reads at a time.
const pageSize = 500

func asksForLoops(q *Query) bool { return q.Circulating || q.Between != [2]string{} }

func matchesQuery(q *Query, c *view.Case) bool {
	is := func(want, got string) bool { return want == "" || want == got }
	holder := deref(c.Holder)
	return is(q.Procedure, c.Procedure) && is(q.State, c.State) && is(q.Outcome, deref(c.Outcome)) &&
		is(q.Unit, holder.Unit) && is(q.Officer, deref(holder.Officer)) &&
		is(string(q.WaitsFor), deref(c.WaitsFor)) && is(q.Task, c.Task) && (q.Open == q.Ended || q.Ended == (c.Outcome != nil)) &&
		(!q.Overdue || c.Overdue) && (!q.Suspended || c.Suspended) && (!q.External || c.External != nil) && (!q.Own || c.External == nil) &&
		q.Due.Contains(deref(c.Due)) && q.Opened.Contains(c.Opened) && q.Changed.Contains(c.At)
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// DateFilters selects cases by date, as a user typed the bounds. Each is an exact time, a date,
// which includes the whole day, or "" for no bound.
type DateFilters struct{ DueFrom, DueUntil, OpenedFrom, OpenedUntil, ChangedFrom, ChangedUntil string }

// Apply parses the bounds into q. Those without an offset are in the local time at.
func (s DateFilters) Apply(q *Query, at calendar.Zone) (err error) {
	read := func(text string, days calendar.Date, nudge time.Duration) (t time.Time) {
		if err == nil {
			t, err = view.ParseBound(text, at, days, nudge)
		}
		return t
	}
	until := func(text string, days calendar.Date, nudge time.Duration) time.Time {
		t := read(text, days, nudge)
		if !t.IsZero() {
			t = t.Add(calendar.Tick) // the bound is inclusive
		}
		return t
	}
	q.Due = view.TimeRange{From: read(s.DueFrom, 0, calendar.Tick), Until: until(s.DueUntil, 1, 0)} // 24:00 belongs to the date it ends
	q.Opened = view.TimeRange{From: read(s.OpenedFrom, 0, 0), Until: until(s.OpenedUntil, 1, -calendar.Tick)}
	q.Changed = view.TimeRange{From: read(s.ChangedFrom, 0, 0), Until: until(s.ChangedUntil, 1, -calendar.Tick)}
	if err != nil {
		return errs.Invalid(err)
	}
	return nil
}
