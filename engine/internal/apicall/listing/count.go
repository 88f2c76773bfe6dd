package listing

import (
	"context"
	"reflect"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Count returns the number of cases that match q, on all pages. It returns nil if that needs more cases to be loaded
// than q.CountLimit allows.
func (l *Lister) Count(ctx context.Context, district string, q view.Query) (*int, error) {
	limit := q.CountLimit
	// Drop all that only shapes a page.
	q.Order, q.Limit, q.After, q.Total, q.CountLimit = "", 0, "", false, 0
	q.Applicants, q.Data, q.Details = false, false, false
	if len(q.Values) == 0 {
		q.Values = nil
	}
	if len(q.Report.States) == 0 {
		q.Report.States = nil
	}

	if q.Mine != "" && l.Who.Service == nil && reflect.DeepEqual(q, view.Query{Mine: q.Mine}) {
		worklist, err := l.Worklist(ctx, district, q.Mine)
		return new(len(worklist.Cases)), err
	}

	b := builder{Lister: l, query: &q, countsSummaries: isDecidedBySummary(q)}
	// Take the order that costs least. The stores index open cases by due date, and would otherwise sort them all again
	// for each page.
	q.Order = view.ByOpening
	if q.Open || q.Report.Pending || q.AnyOverdue || q.ResultOverdue || q.Report.StepLate || q.Unit != "" || q.Officer != "" {
		q.Order = view.ByDue
	}
	loaded := 0
	isTooCostly := func() bool { return limit > 0 && loaded > limit }
	err := b.list(ctx, district, func(Item) bool {
		loaded++
		return !isTooCostly()
	})
	if err != nil || isTooCostly() {
		return nil, err
	}
	return new(b.counted + loaded), nil
}

// isDecidedBySummary reports whether q has only filters that the streams or [builder.judgeSummary] apply exactly.
func isDecidedBySummary(q view.Query) bool {
	return reflect.DeepEqual(q, view.Query{
		Open: q.Open, Ended: q.Ended, Procedure: q.Procedure, State: q.State, Unit: q.Unit, Officer: q.Officer,
		Opened: q.Opened, Changed: q.Changed, AnyOverdue: q.AnyOverdue, ResultOverdue: q.ResultOverdue,
		Report: view.ReportFilter{
			States: q.Report.States, SubUnits: q.Report.SubUnits, Pending: q.Report.Pending,
			StepLate:   q.Report.StepLate && q.Officer == "", // an officer is not late for an earlier turn
			ReceivedIn: q.Report.ReceivedIn, OnTimeIn: q.Report.OnTimeIn,
			PostponedIn: q.Report.PostponedIn, MissedIn: q.Report.MissedIn,
		},
	})
}

// judgeSummary reports whether a case that a stream includes passes the filters on lateness, results and periods.
// isSure is false if the case must be loaded to tell. edition is that of an up-to-date summary.
func (b *builder) judgeSummary(summary *store.Summary, edition int64) (matches, isSure bool) {
	q := b.query
	if !q.AnyOverdue && !AsksForFigure(q) {
		return true, true
	}
	isExpired := !summary.RefreshAt.IsZero() && !summary.RefreshAt.After(b.At)
	if summary.Edition != edition || (isExpired && needsJournal(q)) {
		return false, false
	}

	if q.AnyOverdue || q.ResultOverdue || q.Report.StepLate || q.Report.Pending {
		row, isTrusted := record.WorklistRowOf(summary)
		if !isTrusted || !rowMatches(q, row) {
			return false, isTrusted
		}
	}
	if !asksForCount(q) {
		return true, true
	}

	// No period splits a week of the stored days. Whether a voided case counts depends on its replacement.
	days, isKnown := record.StoredDays(summary)
	matches = b.receivedIn.admits(days.Received) && b.onTimeIn.admits(days.OnTime) &&
		b.postponedIn.admits(days.Postponed) && b.missedIn.admits(days.Missed)
	return matches, isKnown && summary.Outcome != string(procedure.Cancelled)
}

// rowMatches is like [builder.matchesItem] for the filters that the summary of an open case decides by its row.
func rowMatches(q *view.Query, row *record.WorklistRow) bool {
	switch {
	case q.AnyOverdue && !row.IsLate, q.ResultOverdue && !row.IsOverdue:
		return false
	case q.Report.StepLate && (!row.IsLate || row.IsOverdue):
		return false
	case asksForWorkload(q) && row.WaitsFor != "":
		return false
	}
	return !q.Report.Pending || !row.IsResolved
}

// countInStreams makes the streams add to b.counted, instead of yielding them, the cases whose summaries show that the
// caller may see them. The others, such as confidential cases, are still loaded and checked one by one.
func (b *builder) countInStreams(ctx context.Context) error {
	for _, stream := range b.streams {
		isOnlyDesk, err := b.rights.IsOnlyDeskIn(ctx, stream.District)
		if err != nil {
			return err
		}
		if isOnlyDesk || b.Who.IsOutsider() {
			continue
		}

		district, err := b.District(ctx, stream.District)
		if err != nil {
			return err
		}

		edition := record.SummaryEdition(district.ConfigLog)
		stream.count = func(summary *store.Summary) bool {
			isCovered := b.Who.Service == nil || b.Who.Covers(summary.Procedure, false)
			if !isCovered || summary.Group().IsConfidential() {
				return false
			}
			matches, isSure := b.judgeSummary(summary, edition)
			if matches && isSure {
				b.counted++
			}
			return isSure
		}
	}
	return nil
}
