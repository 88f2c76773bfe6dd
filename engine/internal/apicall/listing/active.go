package listing

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Activity specifies the cases that [Lister.EachActive] visits for a report on a period.
type Activity struct {
	// First and Last are the first and the last day of the period, both inclusive.
	First, Last calendar.Date
	// Procedure restricts the cases to one procedure. If it is empty, all procedures are included.
	Procedure string
	// WithConfidential includes the confidential cases that the caller may see.
	WithConfidential bool
	// WithUncounted includes all voided cases. Without it, a voided case is included only if statistics count it.
	WithUncounted bool
	// WithLater includes the ended cases that were received after the period.
	WithLater bool
	// Known, if not nil, is offered the summaries of those cases in a district's log that the caller may see, and that
	// have had no entry since they were summarised. Its result says which of them need not be loaded or visited.
	// Known may modify the slice, but not the summaries.
	Known func(log string, summaries []*store.Summary) func(*store.Summary) bool
}

// activePageSize is the number of cases that [Lister.EachActive] loads at once. It is small because each case keeps its
// history and time breakdown in memory until its whole page has been visited.
const activePageSize = 100

// EachActive calls visit once for each of a district's cases that may count in a report on a period. It includes the
// cases of districts that were merged into this district. Check the caller's permission to see the report first.
//
// The Activity gives the period and the filters. EachActive visits every open case that passes the filters. It visits
// an ended case only if the case was received by the end of the period and has changed since its start. Not every
// visited case counts in the period; use [presenter.Case.CountsOn] to tell.
//
// Each case is loaded with its history, so statistics are exact even if the stored case summaries are stale. Corrupt
// cases are skipped, and are reported in the response.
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

		for page := range slices.Chunk(store.Keys(log, ids), activePageSize) {
			if err := l.visitActive(ctx, page, of, visit); err != nil {
				return err
			}
			l.Node.Cases.ForgetRead()
		}
	}
	return nil
}

// activeIDs returns the sorted ids of the cases that may match an Activity, judging by the stored case summaries. The
// log parameter is the id of the district to search. The result can include cases that do not match, so check each case
// after loading it.
func (l *Lister) activeIDs(ctx context.Context, log string, of Activity) ([]uuid.UUID, error) {
	// Apply any timers that are due before reading the summaries.
	if err := l.ProjectDistrict(ctx, log); err != nil {
		return nil, err
	}
	described, err := l.District(ctx, log)
	if err != nil {
		return nil, err
	}

	cal := described.Calendar()
	changed := store.SummaryQuery{
		District:  log,
		Procedure: of.Procedure,
		Changed:   store.TimeRange{From: cal.Midnight(of.First)},
		Order:     store.ByChange,
	}
	if !of.WithLater {
		changed.Received.Until = cal.Midnight(of.Last + 1)
	}
	summaries, ids, err := l.openOrChanged(ctx, changed)
	if err != nil {
		return nil, err
	}

	isStale := setOf(ids)
	var offered []*store.Summary
	for _, summary := range summaries {
		// Any case may be hidden from a service.
		if of.Known == nil || l.Who.Service != nil || isStale[summary.Case] || summary.Group().IsConfidential() {
			ids = append(ids, summary.Case)
		} else {
			offered = append(offered, summary)
		}
	}
	if len(offered) > 0 {
		isKnown := of.Known(log, slices.Clone(offered))
		for _, summary := range slices.DeleteFunc(offered, isKnown) {
			ids = append(ids, summary.Case)
		}
	}

	slices.SortFunc(ids, record.CompareIDs)
	return slices.Compact(ids), nil
}

// openOrChanged returns the summaries of the cases that are open, or that were received and changed within the ranges
// in changed. A case can occur twice. stale lists the district's cases for which no summary can tell.
func (l *Lister) openOrChanged(
	ctx context.Context, changed store.SummaryQuery,
) (summaries []*store.Summary, stale []uuid.UUID, err error) {
	if l.IsPast {
		past, err := l.Past(ctx, changed.District)
		for _, summary := range past.Ended {
			if changed.Changed.Contains(summary.Changed) && changed.Received.Contains(summary.Received) {
				summaries = append(summaries, new(summary))
			}
		}
		return summaries, slices.Clone(past.Others), err
	}

	stale, err = l.Node.Summaries.Unsummarised(ctx, changed.District)
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}

	summaries, summarised, err := l.openSummaries(ctx, changed.District, changed.Procedure)
	if err != nil {
		return nil, nil, err
	}

	// If summaries were written meanwhile, a case may have been reopened between the two reads. Then read the open
	// cases of the period too.
	for _, changed.Status = range []store.Status{store.Ended, store.Open} {
		for summary, err := range store.AllSummaries(ctx, l.Store, changed) {
			if err != nil {
				return nil, nil, errmap.Wrap(err)
			}
			summaries = append(summaries, new(summary))
		}
		heads, err := l.Store.Districts(ctx, changed.District)
		if err != nil || len(heads) == 0 || heads[0].Summarised == summarised.Summarised {
			return summaries, stale, errmap.Wrap(err)
		}
	}
	return summaries, stale, nil
}

// openSummaries returns the summaries of a district's open cases, from the index that worklists use, and the state of
// the district's log in which they were read. If procedure is not empty, it omits the cases of other procedures.
func (l *Lister) openSummaries(ctx context.Context, log, procedure string) ([]*store.Summary, store.District, error) {
	index, err := l.lockIndex(ctx, log)
	if err != nil {
		return nil, store.District{}, err
	}
	defer index.mu.Unlock()

	summaries := make([]*store.Summary, 0, len(index.open))
	for _, c := range slices.Concat(index.open, index.confidential) {
		if fits(procedure, c.summary.Procedure) {
			summaries = append(summaries, &c.summary)
		}
	}
	return summaries, index.head, nil
}

// visitActive loads a page of candidate cases for a report on a period. It calls visit for each case that the Activity
// selects, with the case's history loaded.
func (l *Lister) visitActive(ctx context.Context, page []store.Key, of Activity, visit func(*presenter.Case)) error {
	items, err := l.Load(ctx, page)
	if err != nil {
		return err
	}

	var selected []store.Key
	for i := range items {
		if of.Selects(items[i].Case) {
			selected = append(selected, items[i].Key())
		}
	}
	cases, err := l.read.CasesForBreakdowns(ctx, selected)
	if err != nil {
		return err
	}

	for _, c := range cases {
		// A voided case can still count in statistics if it was already late. But if another case replaced it, that
		// case may count instead. Looking for a replacement costs a read, so look only when it can matter.
		if c.File.Voided && c.IsCounted() {
			c.Replacement, err = l.Node.Cases.ReplacementOf(ctx, c.ConfigLog, c.File)
			if err != nil && !errors.Is(err, store.ErrCorrupt) { // a corrupt case does not count as a replacement
				return errmap.Wrap(err)
			}
		}
		if c.IsCounted() || of.WithUncounted {
			visit(c)
		}
	}
	return nil
}

// Selects reports whether a report on the period a.First to a.Last needs to examine a case. The case must pass the
// filters on procedure and confidentiality. It must also be open, or have been received by the end of the period and
// changed since its start.
func (a Activity) Selects(c *presenter.Case) bool {
	if c.Machine.Confidential && !a.WithConfidential {
		return false
	}
	if a.Procedure != "" && c.File.Procedure != a.Procedure {
		return false
	}

	cal := c.Calendar()
	wasReceived := a.WithLater || cal.DateOf(c.File.CountsFrom()) <= a.Last
	wasActive := wasReceived && cal.DateOf(c.File.At) >= a.First
	return wasActive || !c.File.Ended()
}

// OpenSince returns the earliest time of receipt among a district's open cases, or now if it has no open cases. It
// includes the cases of districts that were merged into this district. It uses the stored case summaries, and loads
// only the cases whose summaries are stale.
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

// eachOpenReceipt calls visit for each open case in the given district, passing the time at which the case was
// received. It takes the time from the case's stored summary, or loads the case if the summary is stale.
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
