package report

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// summariesOf returns the summaries of a district's cases as of the overview's time. It omits the cases that statistics
// exclude. For the present it computes them all from the journals. For a past time it reuses the stored summaries that
// cannot have changed since.
func (o *overview) summariesOf(ctx context.Context, then *configlog.State) ([]store.Summary, error) {
	if !o.isOfPast() {
		summaries, err := o.Node.Summaries.Fresh(ctx, then, o.At)
		return summaries, errmap.Wrap(err)
	}

	stored, changed, err := o.unchangedSince(ctx, then)
	if err != nil {
		return nil, err
	}

	// Build also returns the summaries that depend on the changed cases, such as that of an ended parent.
	var problems concurrent.Errors
	summaries, failed := o.Node.Summaries.Build(ctx, then, changed, o.At, &problems, nil)
	if len(failed) > 0 {
		return nil, errmap.Wrap(problems.Join())
	}

	isBuilt := map[uuid.UUID]bool{}
	for i := range summaries {
		isBuilt[summaries[i].Case] = true
	}
	stored = slices.DeleteFunc(stored, func(s store.Summary) bool { return isBuilt[s.Case] })
	isExcluded := func(s store.Summary) bool { return !s.Group().IsShared() }
	return slices.DeleteFunc(append(stored, summaries...), isExcluded), nil
}

// unchangedSince divides the cases that a district had at the overview's time, which is in the past. It returns the
// stored summaries that would have been the same then, and the ids of the other cases.
func (o *overview) unchangedSince(
	ctx context.Context, then *configlog.State,
) (stored []store.Summary, changed []uuid.UUID, err error) {
	past, err := o.List.Past(ctx, then.District)
	if err != nil {
		return nil, nil, err
	}
	today, err := o.Today.Districts.ConfigLog(ctx, then.District)
	if err != nil {
		return nil, nil, err
	}

	corrected := today.FirstCorrectedDay(then.Position)
	for _, summary := range past.Ended {
		hasSameCalendar := summary.Edition >= record.SummaryEdition(then) &&
			(corrected.IsZero() || summary.Changed.Before(corrected))
		// A voided case may have been replaced since.
		mayBeVoided := summary.Outcome == store.Uncounted || summary.Outcome == string(procedure.Cancelled)
		if hasSameCalendar && !mayBeVoided {
			stored = append(stored, summary)
		} else {
			changed = append(changed, summary.Case)
		}
	}

	// Leave out the cases that were opened later, because Build would take them for lost.
	for page := range slices.Chunk(past.Others, rowPage) {
		rows, err := o.Store.Rows(ctx, store.Keys(then.District, page))
		if err != nil {
			return nil, nil, errmap.Wrap(err)
		}
		for i := range rows {
			if rows[i].Seq > 0 {
				changed = append(changed, page[i])
			}
		}
	}
	return stored, changed, nil
}
