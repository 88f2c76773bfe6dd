package listing

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// AsksForLoops reports whether a query selects only the cases that are in a loop.
func AsksForLoops(q *view.Query) bool { return q.Circulating || q.Between != [2]string{} }

// matchesQuery applies the filters that need only the summary of a case.
func matchesQuery(q *view.Query, c *view.Case) bool {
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

func (b *builder) matchesSettlement(x finding.Settlement) bool {
	q, month := b.q, view.Period(x.Month)
	return q.Settled == "" || !x.At.IsZero() && b.firstMonth <= month && month <= b.lastMonth &&
		(q.SettledBy == "" || q.SettledBy == x.Unit) && (!q.OnTime || !x.IsLate) && (!q.Late || x.IsLate)
}

// matchesSummary applies the filters that the store cannot apply to a summary.
func (b *builder) matchesSummary(s *store.Summary) bool {
	if b.q.Outcome != "" && s.Outcome != b.q.Outcome && s.Outcome != store.Uncounted {
		return false
	}
	x := finding.Settlement{At: s.Settled, IsLate: s.SettledLate}
	x.Month, x.Unit = s.Group().Settlement()
	return b.matchesSettlement(x) && (!AsksForLoops(b.q) || presenter.IsCirculating(s.Group()))
}

// matchesHistory applies the same filters to a case, from its journal. It adds when the case was settled.
func (b *builder) matchesHistory(ctx context.Context, item *Item) (bool, error) {
	q, c := b.q, item.Own
	if q.FollowUp {
		if hasAny, err := b.addFollowUps(ctx, item); err != nil || !hasAny {
			return false, err
		}
	}
	if q.Settled == "" && !AsksForLoops(q) {
		return true, nil
	}
	if c == nil {
		x := item.External.Settlement()
		item.View.Settled = &x.At
		return !AsksForLoops(q) && b.matchesSettlement(x), nil
	}
	if err := b.read.AddJournal(ctx, c); err != nil {
		return false, err
	}
	if q.Settled != "" {
		x := finding.RowOf(c.History, c.Replacement, time.Time{}, c.History.Until).Result
		if item.View.Settled = &x.At; !b.matchesSettlement(x) {
			return false, nil
		}
	}
	return !AsksForLoops(q) || c.IsCirculating() && (q.Between == [2]string{} || presenter.IsBetween(new(c.Loop()), q.Between)), nil
}
