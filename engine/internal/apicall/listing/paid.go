package listing

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// EachPaid calls visit with pages of a district's cases that concern the book of fees of period. It includes voided
// cases and those of merged districts, but no confidential cases. Check the caller's permission first.
//
// Each case is loaded with its history. The stored summaries say which cases to load, so any other case
// is visited only if its summary is stale.
func (l *Lister) EachPaid(ctx context.Context, district string, period store.TimeRange, visit func([]Item) error) error {
	logs, err := l.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}

	for _, log := range logs {
		keys, err := l.paidKeys(ctx, log, period)
		if err != nil {
			return err
		}
		for page := range slices.Chunk(keys, snapshot.PageSize) {
			if err := l.visitPaid(ctx, page, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *Lister) paidKeys(ctx context.Context, log string, period store.TimeRange) ([]store.Key, error) {
	if err := l.ProjectDistrict(ctx, log); err != nil {
		return nil, err
	}
	ids, err := l.Node.Summaries.Unsummarised(ctx, log)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// A payment lies between the receipt of its case and the case's last entry.
	query := store.SummaryQuery{
		District: log,
		Changed:  store.TimeRange{From: period.From},
		Received: store.TimeRange{Until: period.Until},
		Order:    store.ByChange,
	}
	for summary, err := range store.AllSummaries(ctx, l.Store, query) {
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if record.MayHavePaymentIn(&summary, period) {
			ids = append(ids, summary.Case)
		}
	}

	slices.SortFunc(ids, record.CompareIDs)
	return store.Keys(log, slices.Compact(ids)), nil
}

func (l *Lister) visitPaid(ctx context.Context, page []store.Key, visit func([]Item) error) error {
	items, err := l.Load(ctx, page)
	if err != nil {
		return err
	}
	items = slices.DeleteFunc(items, func(item Item) bool { return item.Case == nil || item.Case.Machine.Confidential })
	for _, item := range items {
		if err := l.read.AddHistory(ctx, item.Case); err != nil {
			return err
		}
	}
	return visit(items)
}
