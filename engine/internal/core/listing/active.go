package listing

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Activity selects the cases that [Lister.EachActive] visits.
type Activity struct {
	// First and Last are the first and the last day of the period.
	First, Last calendar.Date
	// Procedure is the name of the only procedure to visit, or "" for all.
	Procedure string
	// WithConfidential adds those confidential cases that are not hidden from the caller.
	WithConfidential bool
	// WithUncounted adds the voided cases that count in no figure.
	WithUncounted bool
}

// EachActive visits the cases of a district's lineage that are open at the time of the query, and those that were
// received by the end of a period and have changed since it began, as far as they pass the other filters of the
// activity. A result, an ending and a missed due date each add an entry, so this covers the cases that count in the
// period. [presenter.Case.CountsOn] tells which do.
//
// Each case has its history and its account, and is visited once. It leaves out the damaged cases, which the response
// then reports. The caller must have checked the right to the figures.
//
// Summaries only select the cases. Their journals are read a page at a time, so the figures are exact even while the
// summaries are behind.
func (l *Lister) EachActive(ctx context.Context, district string, of Activity, visit func(*presenter.Case)) error {
	logs, err := l.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}

	for _, log := range logs {
		ids, err := l.activeIDs(ctx, log, of)
		if err != nil {
			return err
		}

		for page := range slices.Chunk(store.Keys(log, ids), snapshot.PageSize) {
			if err := l.visitActive(ctx, page, of, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// activeIDs returns the sorted ids of the cases of a log that an activity may select.
func (l *Lister) activeIDs(ctx context.Context, log string, of Activity) ([]uuid.UUID, error) {
	// This brings the cases up to the time of the query, before their summaries are read.
	if err := l.ProjectDistrict(ctx, log); err != nil {
		return nil, err
	}
	described, err := l.District(ctx, log)
	if err != nil {
		return nil, err
	}

	// The summaries of these cases are missing or behind, so they are read whatever those say.
	ids, err := l.Node.Summaries.Unsummarised(ctx, log)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// The second query includes open cases, so that it finds any of the period that ends while the first is read.
	cal := described.Calendar()
	open := store.SummaryQuery{Status: store.Open, Order: store.ByDue}
	changed := store.SummaryQuery{
		Changed:  store.TimeRange{From: cal.Midnight(of.First)},
		Received: store.TimeRange{Until: cal.Midnight(of.Last + 1)},
		Order:    store.ByChange,
	}
	for _, query := range []store.SummaryQuery{open, changed} {
		query.District = log
		query.Procedure = of.Procedure
		for summary, err := range store.AllSummaries(ctx, l.Store, query) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			ids = append(ids, summary.Case)
		}
	}

	slices.SortFunc(ids, record.CompareIDs)
	return slices.Compact(ids), nil
}

// visitActive visits those of a page of cases that an activity selects.
func (l *Lister) visitActive(ctx context.Context, page []store.Key, of Activity, visit func(*presenter.Case)) error {
	items, err := l.Load(ctx, page)
	if err != nil {
		return err
	}

	var selected []store.Key
	for i := range items {
		if of.selects(items[i].Case) {
			selected = append(selected, items[i].Key())
		}
	}
	cases, err := l.read.CasesForBreakdowns(ctx, selected)
	if err != nil {
		return err
	}

	for _, c := range cases {
		// A voided case can count only if it was already late, and then not if its replacement counts in its place.
		// Looking for the replacement takes a read, so it is done only for a case that would count otherwise.
		if c.File.Voided && c.IsCounted() {
			c.Replacement, err = l.Node.Cases.ReplacementOf(ctx, c.ConfigLog, c.File)
			if err != nil && !errors.Is(err, store.ErrCorrupt) { // a damaged follower replaces nothing
				return errmap.Wrap(err)
			}
		}
		if c.IsCounted() || of.WithUncounted {
			visit(c)
		}
	}
	return nil
}

// selects reports whether the activity selects a case.
func (a Activity) selects(c *presenter.Case) bool {
	if c.Machine.Confidential && !a.WithConfidential {
		return false
	}
	if a.Procedure != "" && c.File.Procedure != a.Procedure {
		return false
	}

	cal := c.Calendar()
	wasActive := cal.DateOf(c.File.CountsFrom()) <= a.Last && cal.DateOf(c.File.At) >= a.First
	return wasActive || !c.File.Ended()
}

// OpenSince returns the earliest instant from which an open case of a district's lineage counts, or now if there is
// none. It reads only the cases whose summaries are behind.
func (l *Lister) OpenSince(ctx context.Context, district string, now time.Time) (time.Time, error) {
	logs, err := l.Districts.Logs(ctx, district)
	if err != nil {
		return time.Time{}, err
	}

	since := now
	note := func(receipt time.Time) { since = calendar.Earliest(since, receipt) }
	for _, log := range logs {
		if err := l.eachOpenReceipt(ctx, log, note); err != nil {
			return time.Time{}, err
		}
	}
	return since, nil
}

// eachOpenReceipt visits the instant from which each open case of a log counts.
func (l *Lister) eachOpenReceipt(ctx context.Context, log string, visit func(time.Time)) error {
	behind, err := l.Node.Summaries.Unsummarised(ctx, log)
	if err != nil {
		return errmap.Wrap(err)
	}
	for page := range slices.Chunk(store.Keys(log, behind), snapshot.PageSize) {
		items, err := l.Load(ctx, page)
		if err != nil {
			return err
		}
		for _, c := range LoadedCases(items) {
			if !c.File.Ended() {
				visit(c.File.CountsFrom())
			}
		}
	}

	for summary, err := range store.AllSummaries(ctx, l.Store, store.SummaryQuery{District: log, Status: store.Open}) {
		if err != nil {
			return errmap.Wrap(err)
		}
		if _, isBehind := slices.BinarySearchFunc(behind, summary.Case, record.CompareIDs); !isBehind {
			visit(summary.Received)
		}
	}
	return nil
}
