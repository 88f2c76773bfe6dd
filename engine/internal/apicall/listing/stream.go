package listing

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// summaryStream reads one district's matching cases in list order, page by page. It reads only their summaries, so that
// a list can merge several streams and load just the cases that it returns.
type summaryStream struct {
	store.SummaryQuery
	loaded    map[uuid.UUID]bool        // cases to skip, because the list has already loaded them
	workload  *workload                 // nil unless Query.Mine is set
	matches   func(*store.Summary) bool // the filters that the store cannot apply
	positions []position                // the cases that have been read, but not yet merged into the list
	more      bool                      // the store may have another page
	// maxRank is the highest rank in a search that a case of the stream can have. If it is not 0, a case's real position
	// is known only after loading it; see [builder.loadRanked].
	maxRank int
	// count, if not nil, is offered each included case. The stream yields only those for which it returns false.
	count func(*store.Summary) bool
}

// includes reports whether the stream should yield the case with this summary. It applies the filters that the store
// cannot apply, and skips cases that are already loaded.
func (s *summaryStream) includes(summary *store.Summary) bool {
	if s.loaded[summary.Case] || !s.matches(summary) {
		return false
	}
	return s.workload == nil || s.workload.mayInclude(summary)
}

// fill makes sure that s.positions is not empty, unless the store has no more cases. It may read several pages, because
// the stream's own filters can reject a whole page.
func (s *summaryStream) fill(ctx context.Context, from store.Summaries) error {
	for len(s.positions) == 0 && s.more {
		page, err := from.Summaries(ctx, s.SummaryQuery)
		if err != nil {
			return errmap.Wrap(err)
		}

		for i := range page {
			key := page[i].PageKey(s.Order)
			s.After = &key
			if s.includes(&page[i]) && (s.count == nil || !s.count(&page[i])) {
				best := position{at: key.At, log: s.District, id: key.Case.String(), rank: s.maxRank}
				s.positions = append(s.positions, best)
			}
		}

		// A page that is not full is the last. Double the page size, so that a filter that rejects most cases needs few
		// queries.
		s.more = len(page) == s.Limit
		s.Limit = min(2*s.Limit, snapshot.PageSize)
	}
	return nil
}

// addStream creates a stream that reads a district's matching cases page by page, appends it to b.streams and returns
// it. The stream skips the cases in the given set.
func (b *builder) addStream(district string, loaded map[uuid.UUID]bool) *summaryStream {
	stream := &summaryStream{
		SummaryQuery: b.summaryQuery(district),
		loaded:       loaded,
		more:         true,
		matches: func(summary *store.Summary) bool {
			return b.fitsUnit(district, summary.Unit) && b.matchesSummary(summary)
		},
	}
	b.streams = append(b.streams, stream)
	return stream
}

// separateEnded splits a stream of cases into two streams, one for open cases and one for ended cases, if the store can
// read them more efficiently that way. There are two such situations:
//
//   - The list is sorted by due date. The store's index of due dates covers only open cases.
//   - The query has a filter such as "pending at the end of March" (see lastingPeriods). An open case can match however
//     old it is, but ended cases can be skipped by date. separateEnded adds those date bounds.
func (b *builder) separateEnded(stream *summaryStream) {
	periods := b.lastingPeriods()
	ended := stream
	if stream.Status == store.AnyStatus && (b.order == store.ByDue || len(periods) > 0) {
		ended = new(*stream)
		ended.Status = store.Ended
		stream.Status = store.Open
		b.streams = append(b.streams, ended)
	}

	if ended.Status == store.Ended {
		for _, p := range periods {
			p.narrow(&ended.SummaryQuery)
		}
	}
}

// summaryQuery converts the list's query into a store query for the case summaries of one district. The result may
// select too many cases, because the store cannot apply every filter. The merge method checks each case again.
func (b *builder) summaryQuery(district string) store.SummaryQuery {
	query := b.query
	filter := store.SummaryQuery{
		District:   district,
		Procedure:  query.Procedure,
		State:      query.State,
		Outcome:    string(query.Outcome),
		Unit:       query.Unit,
		Officer:    query.Officer,
		Due:        store.TimeRange(query.EarliestDue),
		Opened:     store.TimeRange(query.Opened),
		Changed:    store.TimeRange(query.Changed),
		Received:   store.TimeRange(b.received),
		Search:     b.search,
		Order:      b.order,
		Descending: b.descending,
		Limit:      b.batchSize()/b.logCount + 1, // this district's share of a batch
	}

	// These filters match only open cases, so the store need not read the ended ones.
	asksForOpen := query.Open || query.Report.Pending || query.Suspended
	asksForUnfinishedWork := query.Report.FollowUp || query.Looping || query.Task != ""
	asksForLate := query.ResultOverdue || query.Report.StepLate
	asksForWait := query.Report.OtherWaits || asksForAwaitedBody(query)
	asksForPending := query.Report.OriginalDue == casefile.OriginalDuePending
	if asksForOpen || asksForPending || asksForLate || asksForWait || asksForUnfinishedWork {
		filter.Status = store.Open
	} else if query.Ended {
		filter.Status = store.Ended
	}
	// The store filters by one unit only, so leave several units to the stream. Only an open case has a unit.
	if len(b.units[district]) > 1 {
		filter.Unit = ""
		filter.Status = store.Open
	}
	if filter.Outcome == string(procedure.Cancelled) {
		filter.Outcome = "" // a voided case may be stored with the outcome store.Uncounted; matchesSummary accepts both
	}

	// A summary stores a single time from which the case is late, whether for the step or for the result, so one
	// condition serves all these filters. An ended case has no such time.
	if query.AnyOverdue || asksForLate {
		filter.Late = b.At
	}
	// These period filters let the store skip both open and ended cases by date. With the other period filters, it can
	// skip only ended cases; see separateEnded.
	for _, p := range []period{b.onTimeIn, b.postponedIn, b.missedIn, b.overrunIn} {
		p.narrow(&filter)
	}

	// Continue after the last case of the previous page, unless that case was overdue or ranked by a search. Such cases
	// are loaded separately and listed first. If the page ended among them, this query must start from the beginning.
	if b.after != nil && !b.after.isOverdue && b.after.rank == 0 {
		filter.After = b.pageKey(*b.after, district)
	}
	return filter
}

// collectPastDeadline prepares a stream of cases for sorting by urgency. The store can sort only by due date, which
// gives the right order for cases that have missed no deadline. The urgency of the other cases depends on which
// deadline they missed. collectPastDeadline moves those cases to a stream of their own, which it sorts by their
// summaries. If a summary cannot tell, it loads the case into b.loaded instead.
func (b *builder) collectPastDeadline(ctx context.Context, stream *summaryStream) error {
	if stream.Status == store.Ended { // the summary of an ended case has no deadline
		return nil
	}

	// Query both for a due date in the past and for lateness, because a suspended case can be late without having a
	// due date.
	pastDue := stream.SummaryQuery
	pastDue.Due.Until = calendar.Earliest(pastDue.Due.Until, b.At)
	late := stream.SummaryQuery
	late.Late = b.At

	var ids []uuid.UUID
	urgent := &summaryStream{SummaryQuery: stream.SummaryQuery, workload: stream.workload}
	for _, filter := range []store.SummaryQuery{pastDue, late} {
		for summary, err := range store.AllSummaries(ctx, b.Store, filter) {
			if err != nil {
				return errmap.Wrap(err)
			}
			// Marking a case as loaded takes it out of the stream, and keeps the second query from adding it again.
			if !stream.includes(&summary) {
				continue
			}
			stream.loaded[summary.Case] = true
			switch place, isKnown := urgencyOf(stream.District, &summary); {
			case !isKnown || b.query.Text != "": // a search ranks its cases after loading them
				ids = append(ids, summary.Case)
			case b.after == nil || b.follows(*b.after, place):
				urgent.positions = append(urgent.positions, place)
			}
		}
	}
	slices.SortFunc(urgent.positions, b.compare)
	b.streams = append(b.streams, urgent)

	firstNew := len(b.loaded)
	if err := b.collectByID(ctx, stream.District, ids); err != nil {
		return err
	}
	// When listing an officer's work, keep the stream's filter, which decides whether a case belongs to that officer.
	for i := firstNew; i < len(b.loaded); i++ {
		b.loaded[i].workload = stream.workload
	}
	return nil
}

// urgencyOf is like [builder.positionOf] in a list by urgency, for the summary of an open case in the given district.
// isKnown is false if the summary cannot tell, as for a confidential case.
func urgencyOf(district string, summary *store.Summary) (p position, isKnown bool) {
	row, isTrusted := record.WorklistRowOf(summary)
	p = position{at: row.Limit, log: district, id: summary.Case.String(), isOverdue: row.IsOverdue}
	if row.IsOverdue {
		p.at = row.ResultDue
	}
	return p, isTrusted && summary.Outcome == "" && !summary.Group().IsConfidential()
}
