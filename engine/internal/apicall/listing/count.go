package listing

import (
	"context"
	"reflect"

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
	q.Order = view.ByOpening // the order that costs least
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

// isDecidedBySummary reports whether q has only filters that an up-to-date summary decides exactly.
func isDecidedBySummary(q view.Query) bool {
	return reflect.DeepEqual(q, view.Query{
		Open: q.Open, Ended: q.Ended, Procedure: q.Procedure, State: q.State, Unit: q.Unit, Officer: q.Officer,
		Opened: q.Opened, Changed: q.Changed,
		Report: view.ReportFilter{States: q.Report.States, SubUnits: q.Report.SubUnits},
	})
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

		stream.count = func(summary *store.Summary) bool {
			isCovered := b.Who.Service == nil || b.Who.Covers(summary.Procedure, false)
			isCounted := isCovered && !summary.Group().IsConfidential()
			if isCounted {
				b.counted++
			}
			return isCounted
		}
	}
	return nil
}
