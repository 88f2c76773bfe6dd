package engine

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Query selects and orders cases. An empty field selects all.
type Query struct {
	// Text finds cases by a key, by a number or its end, by the beginning or end of the applicant's
	// name without diacritics, or by an identity or telephone number. A case whose personal
	// values the caller may not read is not found by those. Text also finds the beginning of a field that is
	// declared with search: true. Mine selects the work of an officer, and overrides Text and IDs.
	Text string
	Mine string
	// Values selects the cases in which each named field has exactly that value now, written as [Command.Values] takes it
	// in its plainest form: "2026-03-02", "1500", "true". Only a field that is declared with search: true matches. A name
	// that no version of Procedure, or of any procedure, declares so is an ErrInvalid.
	Values map[string]string
	// IDs, unless nil, selects cases by id and external cases by code. It overrides Text.
	IDs []string

	// Procedure, State, Unit and Officer (who has claimed the case) are ids or names, as
	// [Client.Resolve] takes them. An unknown one is an ErrInvalid, not a filter that matches
	// nothing. Mine is resolved in the same way, but an unknown one is an ErrNotFound.
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	// WaitsFor selects the cases that wait for that party.
	WaitsFor procedure.WaitsFor
	// Task selects the cases that wait for a program to do that task.
	Task string
	// Open selects open cases and Ended selects ended ones. Setting both is an ErrInvalid.
	Open, Ended bool
	// Overdue selects the cases in which an office is late, and Suspended the suspended ones.
	Overdue, Suspended bool
	// Settled selects the own and external applications that were settled under a time limit in a period, as the
	// overview of package report counts them. A malformed period is an ErrInvalid. SettledBy narrows them to those
	// that count for a unit, by its id; OnTime and Late to those that met or missed their due date. These three are an
	// ErrInvalid without Settled.
	Settled      view.Period
	SettledBy    string
	OnTime, Late bool
	// Circulating selects the open cases that are in a loop. Between narrows them to those of one
	// [view.Loop], by the ids of its units. These filters and Settled each cost one more read for
	// each case of the page.
	Circulating bool
	Between     [2]string
	// External selects the external cases, and Own selects the cases that motcua runs.
	External, Own bool
	// Due bounds Case.Due, Opened the opening, and Changed the last entry.
	Due, Opened, Changed Span

	// Order defaults to ByOpening; with Mine to ByDue; and with Text to the latest opening first.
	Order Order
	// After is Cases.Next of the previous page, or "" for the first. Limit is the size of a
	// page, or 0 for all cases.
	After string
	Limit int
	// Sample, if set, draws from the matching cases. It overrides Limit.
	Sample *Sample
	// Applicants adds the names of the applicants that the caller may read, as Text does. Details
	// adds the next moves, the latest entry and the delay of an overdue case. Each costs one more read for
	// each case of the page.
	Applicants, Details bool
}

// Span is a time interval that includes From and excludes Until. A zero bound is open.
type Span struct{ From, Until time.Time }

// Contains reports whether t is within the span. Only the zero Span contains the zero time.
func (s Span) Contains(t time.Time) bool { return store.Span(s).Contains(t) }

// Order is a sort order of cases. The prefix "-" reverses it.
type Order string

// The orders.
const (
	ByOpening Order = "opened"
	ByDue     Order = "due" // by Case.Due; cases without one come last
	ByChange  Order = "changed"
)

// Orders lists all orders.
var Orders = []Order{ByOpening, ByDue, ByChange, "-" + ByOpening, "-" + ByDue, "-" + ByChange}

// Cases returns one page of the cases that match, including external cases. A [Service] that acts for no officer can
// filter only by procedure, state, task, outcome and time.
func (c *Client) Cases(ctx context.Context, query Query) (view.Cases, error) {
	ctx, q, err := c.admitOutsiders().beginQuery(ctx)
	if err != nil {
		return view.Cases{}, err
	}
	if err := q.confineQuery(ctx, &query); err != nil {
		return view.Cases{}, err
	}
	district, err := q.resolveQuery(ctx, &query)
	if err != nil {
		return view.Cases{}, err
	}
	doc := view.Cases{IsWorklist: query.Mine != ""}
	var page []listItem
	var next string
	if query.Sample != nil {
		page, doc.Sample, err = q.draw(ctx, district, &query)
	} else {
		page, next, err = q.page(ctx, district, &query)
	}
	if err != nil {
		return view.Cases{}, err
	}
	doc.Cases = make([]view.ListedCase, len(page))
	for i := range page {
		if doc.Cases[i] = *page[i].view; c.who.isApplicant() {
			doc.Cases[i].Case = describe.WithoutOfficers(doc.Cases[i].Case)
		}
	}
	if next != "" {
		doc.Next = &next
	}
	doc.AsOf, err = q.AsOf(ctx, district)
	return doc, err
}

// resolveQuery checks the right to ask a query, and replaces the names in it with ids. It returns the district to
// list, or "" for all that the caller may see. A filter by officer implies that officer's district.
func (c *call) resolveQuery(ctx context.Context, q *Query) (district string, err error) {
	if district = c.client.district; q.Mine != "" {
		district, q.Mine, err = c.OfficerFor(ctx, OpWorkList, q.Mine)
		c.ActAs(q.Mine)
	} else if _, err = c.DistrictsFor(ctx, OpCaseList); err == nil && q.Officer != "" && district == "" {
		district, _, err = c.resolveOfficer(ctx, q.Officer)
		err = errs.AsInvalid(err)
	}
	if err != nil {
		return "", err
	}
	if err := c.ResolveFilters(ctx, district, &q.Procedure, &q.State, &q.Unit, &q.Officer); err != nil {
		return district, err
	}
	for _, field := range slices.Sorted(maps.Keys(q.Values)) {
		if err := c.checkSearchable(ctx, q.Procedure, field); err != nil {
			return district, err
		}
	}
	return district, nil
}

// page returns the cases of one page, and the cursor of the next or "".
func (c *call) page(ctx context.Context, district string, q *Query) (page []listItem, next string, err error) {
	l := lister{call: c, q: q}
	err = l.list(ctx, district, func(item listItem) bool {
		if q.Limit > 0 && len(page) == q.Limit {
			next = page[len(page)-1].cursor(q.Order)
			return false
		}
		page = append(page, item)
		return true
	})
	if err != nil {
		return page, next, err
	}
	for i := range page {
		if err := l.complete(ctx, &page[i]); err != nil {
			return page, next, err
		}
	}
	return page, next, nil
}

// complete adds to a listed case what needs a right or another read.
func (l *lister) complete(ctx context.Context, item *listItem) (err error) {
	doc := item.view
	if d := item.externalCase; d != nil {
		doc.Calendar = d.Calendar()
		if _, err = l.addExternalApplicant(ctx, &doc.Case, d); err == nil && l.q.Details {
			doc.Next, err = l.externalOptions(ctx, d)
		}
		return err
	}
	doc.Calendar = item.own.Calendar()
	if doc.Overdue {
		if doc.Inherited, err = l.inherited(ctx, item.own); err != nil {
			return err
		}
	}
	if l.q.Applicants || l.q.Text != "" {
		if err := l.AddPrivate(ctx, item.own); err != nil {
			return err
		}
		if doc.Applicant, doc.Phone, err = l.nameAndContact(ctx, item.own); err != nil {
			return err
		}
	}
	if !l.q.Details {
		return nil
	}
	if err := l.AddJournal(ctx, item.own); err != nil {
		return err
	}
	doc.Latest = item.own.Latest()
	doc.Lacks = item.own.Progress().Lacks
	doc.Ending = item.own.Ending()
	if !item.own.History.Settled.IsZero() {
		doc.Settled = &item.own.History.Settled
	}
	if doc.Overdue {
		doc.Delay = new(item.own.Overdue())
	}
	doc.Next, err = l.nextMoves(ctx, item.own)
	return err
}

func (q *Query) isCirculating() bool { return q.Circulating || q.Between != [2]string{} }

// parseSettled checks the filters of settled cases, and records the months of their period.
func (l *lister) parseSettled() error {
	q := l.q
	if q.Settled == "" && (q.SettledBy != "" || q.OnTime || q.Late) {
		return errs.New(ErrInvalid, "a filter on how cases were settled needs a period")
	}
	if q.Settled == "" {
		return nil
	}
	first, last, err := describe.ParsePeriod(q.Settled)
	l.firstMonth = view.MonthOf(first)
	l.lastMonth = view.MonthOf(last)
	l.settledFrom = calendar.Offset(0).Zone().At(first-1, 0) // in any zone
	return err
}

func (l *lister) matchesSettlement(x finding.Settlement) bool {
	q, month := l.q, view.Period(x.Month)
	return q.Settled == "" || !x.At.IsZero() && l.firstMonth <= month && month <= l.lastMonth &&
		(q.SettledBy == "" || q.SettledBy == x.Unit) && (!q.OnTime || !x.IsLate) && (!q.Late || x.IsLate)
}

// matchesSummary applies the filters that the store cannot apply to a summary.
func (l *lister) matchesSummary(s *store.Summary) bool {
	x := finding.Settlement{At: s.Settled, IsLate: s.SettledLate}
	x.Month, x.Unit = s.Group().Settlement()
	return l.matchesSettlement(x) && (!l.q.isCirculating() || describe.IsCirculating(s.Group()))
}

// matchesHistory applies the same filters to a case, from its journal. It adds when the case was settled.
func (l *lister) matchesHistory(ctx context.Context, item *listItem) (bool, error) {
	q, c := l.q, item.own
	if q.Settled == "" && !q.isCirculating() {
		return true, nil
	}
	if c == nil {
		x := item.externalCase.Settlement()
		item.view.Settled = &x.At
		return !q.isCirculating() && l.matchesSettlement(x), nil
	}
	if err := l.AddJournal(ctx, c); err != nil {
		return false, err
	}
	if q.Settled != "" {
		x := finding.SettlementOf(c.History)
		if item.view.Settled = &x.At; !l.matchesSettlement(x) {
			return false, nil
		}
	}
	return !q.isCirculating() || c.IsCirculating() && (q.Between == [2]string{} || describe.IsBetween(new(c.Loop()), q.Between)), nil
}

func (q *Query) matches(c *view.Case) bool {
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
	q.Due = Span{From: read(s.DueFrom, 0, calendar.Tick), Until: until(s.DueUntil, 1, 0)} // 24:00 belongs to the date it ends
	q.Opened = Span{From: read(s.OpenedFrom, 0, 0), Until: until(s.OpenedUntil, 1, -calendar.Tick)}
	q.Changed = Span{From: read(s.ChangedFrom, 0, 0), Until: until(s.ChangedUntil, 1, -calendar.Tick)}
	if err != nil {
		return errs.Invalid(err)
	}
	return nil
}
