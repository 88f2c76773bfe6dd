package engine

import (
	"context"
	"iter"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Query selects and orders cases. An empty field selects all.
type Query struct {
	// District is one district, with the districts that it continues.
	District string
	// Text finds cases by a number or its end, by the beginning or end of the applicant's
	// name without diacritics, or by an identity or telephone number. Mine selects the work
	// of an officer, and overrides Text.
	Text string
	Mine string
	// MayRead reports whether the caller may read the personal values of a case. If not,
	// Text finds the case only by its number. Nil allows everything.
	MayRead func(ctx context.Context, district, id string) (bool, error)

	// Procedure, State, Outcome, Unit and Officer (who has claimed the case) are exact ids.
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	// WaitsFor selects the cases that wait for that party.
	WaitsFor procedure.WaitsFor
	// Open selects open cases and Ended selects ended ones. Setting both is an ErrInvalid.
	Open, Ended bool
	// Overdue selects the cases in which an office is late, and Suspended the suspended ones.
	Overdue, Suspended bool
	// Watched selects the dossiers of official systems, and Own selects our own cases.
	Watched, Own bool
	// Due bounds Case.Earliest, Opened the opening, and Changed the last entry.
	Due, Opened, Changed Span

	// Order defaults to ByOpening; with Mine to ByDue; and with Text to the latest opening first.
	Order Order
	// After is Page.Next of the previous page, or "" for the first. Limit is the size of a
	// page, or 0 for all cases.
	After string
	Limit int
	// Brief leaves out Case.Next, which takes longer to compute than all the rest.
	Brief bool
}

// Span is a time interval that includes From and excludes Until. A zero bound is open.
type Span = store.Span

// Order is a sort order of cases. The prefix "-" reverses it.
type Order string

// The orders.
const (
	ByOpening Order = "opened"
	ByDue     Order = "due" // by Case.Earliest; cases without one come last
	ByChange  Order = "changed"
)

// Orders lists all orders.
var Orders = []Order{ByOpening, ByDue, ByChange, "-" + ByOpening, "-" + ByDue, "-" + ByChange}

// Page is a page of cases.
type Page struct {
	Cases []Case
	// Next is the cursor for Query.After, or "" on the last page.
	Next string
}

// Page returns one page of the cases that match, watched dossiers included.
func (e *Engine) Page(ctx context.Context, q Query) (p Page, err error) {
	var last listPosition
	err = e.list(ctx, &q, func(position listPosition, c Case) bool {
		if q.Limit > 0 && len(p.Cases) == q.Limit {
			p.Next = last.cursor(q.Order)
			return false
		}
		p.Cases, last = append(p.Cases, c), position
		return true
	})
	return p, err
}

// List yields the cases of all pages of a query, ignoring q.Limit. It stops at the first error.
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
	return is(q.Procedure, c.Procedure) && is(q.State, c.State) && is(q.Outcome, c.Outcome) &&
		is(q.Unit, c.Holder.Unit) && is(q.Officer, c.Holder.Officer) &&
		is(string(q.WaitsFor), string(c.WaitsFor)) && (q.Open == q.Ended || q.Ended == (c.Outcome != "")) &&
		(!q.Overdue || c.Overdue) && (!q.Suspended || c.Suspended) && (!q.Watched || c.Watched != nil) && (!q.Own || c.Watched == nil) &&
		q.Due.Contains(c.Earliest) && q.Opened.Contains(c.Opened) && q.Changed.Contains(c.At)
}
