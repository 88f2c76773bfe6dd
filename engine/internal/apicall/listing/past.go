package listing

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Past divides the cases that a district had at a past time. Summaries describe only the present, but a case that had
// already ended, and has had no entry since, is still as it was. The slices are shared, and must not be modified.
type Past struct {
	// Ended holds today's summaries of such cases.
	Ended []store.Summary
	// Others lists the remaining cases, sorted by id. Their journals must be read. It can include cases that were
	// opened later.
	Others []uuid.UUID

	log string // the district
}

// Past returns the cases that were stored in the given district at the time of the query, which must be in the past.
func (l *Lister) Past(ctx context.Context, log string) (Past, error) {
	if l.lastPast.log == log {
		return l.lastPast, nil
	}

	projected, err := l.Projected(ctx, log)
	if err != nil {
		return Past{}, err
	}
	stale, err := l.Today.Node.Summaries.Unsummarised(ctx, log)
	if err != nil {
		return Past{}, errmap.Wrap(err)
	}

	past := Past{log: log}
	others := setOf(slices.Concat(projected, stale))
	existing := store.SummaryQuery{District: log, Opened: store.TimeRange{Until: l.At.Add(calendar.Tick)}}
	for summary, err := range store.AllSummaries(ctx, l.Today.Store, existing) {
		if err != nil {
			return Past{}, errmap.Wrap(err)
		}
		if summary.Outcome != "" && summary.Changed.Before(l.At) && !others[summary.Case] {
			past.Ended = append(past.Ended, summary)
		} else {
			others[summary.Case] = true
		}
	}
	past.Others = slices.SortedFunc(maps.Keys(others), record.CompareIDs)
	l.lastPast = past
	return past, nil
}

// Projected brings a district's cases up to the time of the query. It returns the case of each entry that this has
// added in memory, such as the entry of a timer that is due but has not fired.
func (l *Lister) Projected(ctx context.Context, log string) (ids []uuid.UUID, err error) {
	if err := l.ProjectDistrict(ctx, log); err != nil {
		return nil, err
	}
	heads, err := l.Store.Districts(ctx, log)
	if err != nil || len(heads) == 0 {
		return nil, errmap.Wrap(err)
	}

	for rec, err := range l.Store.Log(ctx, log, heads[0].Log) {
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		ids = append(ids, rec.Case)
	}
	return ids, nil
}
