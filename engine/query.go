package engine

import (
	"context"
	"iter"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Query chooses cases and their order. Empty fields choose all.
type Query struct {
	// District is one district, with those that it continues.
	District string
	// Text is what a citizen has at hand, see Find; Mine is an officer, whose work is
	// asked for. With Mine, Text is not regarded.
	Text string
	Mine string
	// MayRead reports whether who asks may read the personal values of a case: Text finds
	// others by their numbers alone. Nil is who keeps the store, who may read all.
	MayRead func(ctx context.Context, district, id string) (bool, error)

	// Procedure, State, Outcome, Unit and Officer (who has claimed it) are exact names.
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	// WaitsFor leaves out cases that wait for nobody, or for somebody else.
	WaitsFor procedure.WaitsFor
	// Open leaves out ended cases, Ended open ones; together they are an ErrInvalid.
	Open, Ended bool
	// Overdue leaves out cases in which no office is late, Suspended those that go on.
	Overdue, Suspended bool
	// Watched leaves out our own cases: what is left are dossiers of official systems.
	// Own leaves those out.
	Watched, Own bool
	// Due is when the earliest date lies that runs, Opened the opening, Changed the last
	// entry.
	Due, Opened, Changed Span

	// Order is ByOpening unless it is set, of somebody's work ByDue, and of cases found by
	// a text the latest come first.
	Order Order
	// After is Page.Next of the page before, "" for the first. Limit is the most cases of
	// a page, 0 for all.
	After string
	Limit int
	// Brief leaves Case.Next out, which takes longer to find than all the rest.
	Brief bool
}

// Span is a stretch of time: From is part of it, Until is not. A zero one is no bound.
type Span = store.Span

// Order is an order of cases; with "-" before it, the other way round.
type Order string

// The orders.
const (
	ByOpening Order = "opened"
	ByDue     Order = "due" // the earliest date that runs; what has none comes last
	ByChange  Order = "changed"
)

// Orders are all there are.
var Orders = []Order{ByOpening, ByDue, ByChange, "-" + ByOpening, "-" + ByDue, "-" + ByChange}

// Page is a page of cases.
type Page struct {
	Cases []Case
	// Next is the cursor of the next page, "" when this is the last.
	Next string
}

// Page returns the cases that match, watched dossiers among them.
func (e *Engine) Page(ctx context.Context, q Query) (p Page, err error) {
	var last listPosition
	err = e.list(ctx, &q, func(at listPosition, c Case) bool {
		if q.Limit > 0 && len(p.Cases) == q.Limit {
			p.Next = last.cursor(q.Order)
			return false
		}
		p.Cases, last = append(p.Cases, c), at
		return true
	})
	return p, err
}

// List yields what all pages of a query have. It ends at the first error.
func (e *Engine) List(ctx context.Context, q Query) iter.Seq2[Case, error] {
	return func(yield func(Case, error) bool) {
		q.Limit = 0
		if err := e.list(ctx, &q, func(_ listPosition, c Case) bool { return yield(c, nil) }); err != nil {
			yield(Case{}, err)
		}
	}
}

func (q *Query) matches(c *Case) bool {
	is := func(want, got string) bool { return want == "" || want == got }
	return is(q.Procedure, c.Procedure) && is(q.State, c.State) && is(q.Outcome, c.Outcome) && is(q.Unit, c.Holder.Unit) && is(q.Officer, c.Holder.Officer) &&
		is(string(q.WaitsFor), string(c.WaitsFor)) && (q.Open == q.Ended || q.Ended == (c.Outcome != "")) &&
		(!q.Overdue || c.Overdue) && (!q.Suspended || c.Suspended) && (!q.Watched || c.Watched != nil) && (!q.Own || c.Watched == nil) &&
		q.Due.Contains(c.Earliest) && q.Opened.Contains(c.Opened) && q.Changed.Contains(c.At)
}
