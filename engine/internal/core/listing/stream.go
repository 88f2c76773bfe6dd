package listing

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// summaryStream reads the summaries of one district page by page.
type summaryStream struct {
	store.SummaryQuery
	loaded    map[uuid.UUID]bool        // cases to skip, because they were loaded
	workload  *workload                 // nil unless the query has Mine
	matches   func(*store.Summary) bool // the filters that the store cannot apply
	positions []position                // read, and not yet merged
	more      bool                      // the store may have another page
}

// includes reports whether the stream yields the case of a summary.
func (s *summaryStream) includes(summary *store.Summary) bool {
	if s.loaded[summary.Case] || !s.matches(summary) {
		return false
	}
	return s.workload == nil || s.workload.mayInclude(summary)
}

// fill reads pages until the stream has a position or the store has no more. It may take several, because includes can
// reject a whole page.
func (s *summaryStream) fill(ctx context.Context, from store.Summaries) error {
	for len(s.positions) == 0 && s.more {
		page, err := from.Summaries(ctx, s.SummaryQuery)
		if err != nil {
			return errmap.Wrap(err)
		}

		for i := range page {
			key := page[i].PageKey(s.Order)
			s.After = &key
			if s.includes(&page[i]) {
				s.positions = append(s.positions, position{at: key.At, log: s.District, id: key.Case.String()})
			}
		}

		// A page that is not full is the last. The pages grow, so that a filter that rejects much needs few queries.
		s.more = len(page) == s.Limit
		s.Limit = min(2*s.Limit, snapshot.PageSize)
	}
	return nil
}

// addStream adds a stream of a district's summaries that skips the loaded cases.
func (b *builder) addStream(district string, loaded map[uuid.UUID]bool) *summaryStream {
	stream := &summaryStream{
		SummaryQuery: b.summaryQuery(district),
		loaded:       loaded,
		matches:      b.matchesSummary,
		more:         true,
	}
	b.streams = append(b.streams, stream)
	return stream
}

// separateEnded gives the ended cases of a stream a stream of their own, if they must be read in another way than the
// open ones. That is so in the order by due date, because the store's index for it has only the open cases, and for a
// period that rules out only ended cases.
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

// summaryQuery translates the query for the summaries of a district. The result may select more than the query does,
// because merge checks each case again.
func (b *builder) summaryQuery(district string) store.SummaryQuery {
	query := b.query
	filter := store.SummaryQuery{
		District:   district,
		Procedure:  query.Procedure,
		State:      query.State,
		Outcome:    query.Outcome,
		Unit:       query.Unit,
		Officer:    query.Officer,
		Due:        store.TimeRange(query.EarliestDue),
		Opened:     store.TimeRange(query.Opened),
		Changed:    store.TimeRange(query.Changed),
		Received:   store.TimeRange(b.received),
		Search:     b.search,
		Order:      b.order,
		Descending: b.descending,
		Limit:      b.batchSize()/b.logCount + 1, // this log's share of a batch
	}

	// These filters match only open cases, so they need not read the ended ones.
	asksForOpen := query.Open || query.Report.Pending || query.Suspended
	asksForUnfinishedWork := query.Report.FollowUp || query.Report.Looping || query.Task != ""
	asksForLate := query.ResultOverdue || query.Report.StepLate
	asksForWait := query.Report.OtherWaits || asksForAwaitedBody(query)
	asksForPending := query.Report.OriginalDue == casefile.OriginalDuePending
	if asksForOpen || asksForPending || asksForLate || asksForWait || asksForUnfinishedWork {
		filter.Status = store.Open
	} else if query.Ended {
		filter.Status = store.Ended
	}
	if filter.Outcome == string(procedure.Cancelled) {
		filter.Outcome = "" // a voided case may be stored as uncounted, which matchesSummary lets pass too
	}

	// A summary has one time from which an office is late, whether with the step or with the result, so it serves all
	// these filters. An ended case has no such time.
	if query.AnyOverdue || asksForLate {
		filter.Late = b.At
	}
	// Each of these periods rules out some cases by their dates, if the query names it. The other periods can rule out
	// only ended cases; see separateEnded.
	for _, p := range []period{b.onTimeIn, b.missedIn, b.overrunIn} {
		p.narrow(&filter)
	}

	// In the order by urgency, overdue cases come before all that a stream yields. If the previous page ended with one
	// of them, the stream starts at its beginning.
	if b.after != nil && !b.after.isOverdue {
		filter.After = b.pageKey(*b.after, district)
	}
	return filter
}

// collectPastDeadline takes the cases that have passed a deadline out of a stream, and loads them, because a summary
// does not say which deadline that was. For the cases that remain, the orders by urgency and by due date are the same.
func (b *builder) collectPastDeadline(ctx context.Context, stream *summaryStream) error {
	if stream.Status == store.Ended { // the summary of an ended case has no deadline
		return nil
	}

	// Neither query finds all of them. The first also finds a case that has missed only the district's own target,
	// which makes nobody late. The second also finds a late case that is suspended, and so has no due date.
	pastDue := stream.SummaryQuery
	pastDue.Due.Until = calendar.Earliest(pastDue.Due.Until, b.At)
	late := stream.SummaryQuery
	late.Late = b.At

	var ids []uuid.UUID
	for _, filter := range []store.SummaryQuery{pastDue, late} {
		for summary, err := range store.AllSummaries(ctx, b.Store, filter) {
			if err != nil {
				return errmap.Wrap(err)
			}
			// Marking a case as loaded takes it out of the stream, and keeps the second query from adding it again.
			if stream.includes(&summary) {
				stream.loaded[summary.Case] = true
				ids = append(ids, summary.Case)
			}
		}
	}

	firstNew := len(b.loaded)
	if err := b.collectByID(ctx, stream.District, ids); err != nil {
		return err
	}
	// In a work list, these cases must still pass the test of the workload, as they would have in the stream.
	for i := firstNew; i < len(b.loaded); i++ {
		b.loaded[i].workload = stream.workload
	}
	return nil
}
