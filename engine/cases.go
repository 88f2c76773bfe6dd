package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// Query selects and orders the cases of [Client.Cases], as in Query{Mine: "alice"}. [view.Query] describes its fields.
type Query = view.Query

// Cases returns one page of the cases that match, including external cases. An [auth.Service] that acts for no officer can
// filter only by procedure, state, task, outcome and time.
func (c *Client) Cases(ctx context.Context, query Query) (view.Cases, error) {
	ctx, q, err := c.admitOutsiders().admitDesks().begin(ctx, core.Query)
	if err != nil {
		return view.Cases{}, err
	}
	if err := q.List.ConfineQuery(ctx, &query); err != nil {
		return view.Cases{}, err
	}
	district, err := q.List.ResolveQuery(ctx, &query)
	if err != nil {
		return view.Cases{}, err
	}
	doc := view.Cases{IsWorklist: query.Mine != ""}
	var page []listing.Item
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
		if doc.Cases[i] = *page[i].View; q.Who.IsApplicant() {
			doc.Cases[i].Case = presenter.WithoutOfficers(doc.Cases[i].Case)
		}
	}
	if next != "" {
		doc.Next = &next
	}
	doc.AsOf, err = q.Read.AsOf(ctx, district)
	return doc, err
}

// page returns the cases of one page, and the cursor of the next or "".
func (c call) page(ctx context.Context, district string, q *Query) (page []listing.Item, next string, err error) {
	page, next, err = c.List.Page(ctx, district, q)
	if err != nil {
		return nil, "", err
	}
	return page, next, c.completePage(ctx, q, page)
}

// completePage calls complete for each case of a page.
func (c call) completePage(ctx context.Context, q *Query, page []listing.Item) error {
	for i := range page {
		if err := c.complete(ctx, q, &page[i]); err != nil {
			return err
		}
	}
	return nil
}

// complete adds to a listed case what needs a right or another read.
func (c call) complete(ctx context.Context, q *Query, item *listing.Item) (err error) {
	doc := item.View
	if d := item.External; d != nil {
		doc.Calendar = d.Calendar()
		if _, err = c.Read.AddExternalApplicant(ctx, &doc.Case, d); err == nil && q.Details {
			doc.Next, err = c.externalOptions(ctx, d)
		}
		return err
	}
	doc.Calendar = item.Own.Calendar()
	doc.Queue = item.Own.Queue()
	if doc.Overdue {
		if doc.Inherited, err = c.Read.Inherited(ctx, item.Own); err != nil {
			return err
		}
	}
	if q.Applicants || q.Text != "" {
		if err := c.Read.AddPrivate(ctx, item.Own); err != nil {
			return err
		}
		if doc.Applicant, doc.Phone, err = c.nameAndContact(ctx, item.Own); err != nil {
			return err
		}
	}
	if !q.Details {
		return nil
	}
	if err := c.Read.AddJournal(ctx, item.Own); err != nil {
		return err
	}
	doc.AskingOffice, err = c.askingOffice(ctx, item.Own)
	if err != nil {
		return err
	}
	doc.EarlierObjection, err = c.earlierObjection(ctx, item.Own)
	if err != nil {
		return err
	}
	doc.Latest = item.Own.Latest()
	doc.Lacks = item.Own.Progress().Lacks
	doc.Ending = item.Own.Ending()
	if !item.Own.History.Settled.IsZero() {
		doc.Settled = &item.Own.History.Settled
	}
	if doc.Overdue {
		doc.Delay = new(item.Own.Overdue())
	}
	doc.Next, err = c.commands().nextMoves(ctx, item.Own)
	return err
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
