package query

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/audit/seal"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/projection"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// withSealedBounds returns a copy of a sampling that has the sizes of its seals in UpTo.
func withSealedBounds(s view.Sampling) *view.Sampling {
	upTo := map[string]int64{}
	maps.Copy(upTo, s.UpTo)
	for _, sealed := range s.Seals {
		upTo[sealed.District] = sealed.Log.N
	}
	s.UpTo = upTo
	return &s
}

// checkSample returns ErrInvalid for a query whose sample could not be drawn again.
func (c reader) checkSample(query *view.Query) error {
	if query.Report.Sample.Size < 1 || query.Report.Sample.Seed == "" {
		return errs.New(errs.ErrInvalid, "a sample needs a size and a seed")
	}

	isSearch := query.Text != "" || query.Mine != "" || query.IDs != nil
	hasOrderOrPage := query.Order != "" || query.After != ""
	if isSearch || hasOrderOrPage {
		return errs.New(errs.ErrInvalid, "a sample has its own order and no pages, and cannot be drawn from a search")
	}

	isSealed := len(query.Report.Sample.UpTo) > 0
	if isSealed && !c.IsPast && filtersByChangingData(query) {
		return errs.New(errs.ErrInvalid, "this filter can still change after the seal").
			WithHint("query as of a time before the seal")
	}
	return nil
}

// filtersByChangingData reports whether a case can enter or leave the result of a query after it was opened.
func filtersByChangingData(query *view.Query) bool {
	byState := query.State != "" || len(query.Report.States) > 0 || query.Outcome != ""
	byStatus := query.Open || query.Ended || query.AnyOverdue || query.Suspended
	byWait := query.Report.WaitsFor != "" || query.Report.OtherWaits || query.Report.Agency != ""
	byHolder := query.Unit != "" || query.Officer != "" || query.Report.Unassigned || byWait
	byTime := query.EarliestDue != view.TimeRange{} || query.Changed != view.TimeRange{}
	if byState || byStatus || byHolder || byTime {
		return true
	}
	return query.Report.Circulating || listing.AsksForFigure(query)
}

// lot is a case that a sample may draw. The lots with the lowest ranks are drawn.
type lot struct {
	store.Key
	rank [sha256.Size]byte
}

// lotOf ranks a case by the seed and its number alone, so that anybody can repeat the draw.
func lotOf(sampling *view.Sampling, item listing.Item) lot {
	return lot{Key: item.Key(), rank: sha256.Sum256([]byte(sampling.Seed + "\n" + item.View.Number))}
}

// draw returns the cases of a query's sample, and how it was drawn.
func (c reader) draw(ctx context.Context, district string, query *view.Query) ([]listing.Item, *view.Sample, error) {
	query.Report.Sample = withSealedBounds(*query.Report.Sample)
	if err := c.checkSample(query); err != nil {
		return nil, nil, err
	}
	bounds, err := c.sampleBounds(ctx, district, query.Report.Sample.UpTo)
	if err != nil {
		return nil, nil, err
	}

	// Every matching case within the bounds takes part, whatever the query's limit.
	query.Limit = 0
	var lots []lot
	if len(query.Report.Sample.UpTo) == 0 {
		// Without a seal or bounds, there is no earlier state to which the draw must keep.
		lots, err = c.listedLots(ctx, district, query, bounds)
	} else {
		lots, err = c.sealedLots(ctx, *query, bounds)
	}
	if err != nil {
		return nil, nil, err
	}

	// A list may leave out a district that does not answer. A sample without it could not be drawn again.
	if err := c.UnlessMissing(); err != nil {
		return nil, nil, err
	}

	// Cases of two districts may have the same number, and so the same rank. The district then keeps the order fixed.
	slices.SortFunc(lots, func(a, b lot) int {
		return cmp.Or(bytes.Compare(a.rank[:], b.rank[:]), cmp.Compare(a.District, b.District))
	})
	doc := &view.Sample{Seed: query.Report.Sample.Seed, UpTo: bounds, Among: len(lots)}
	page, err := c.loadDrawn(ctx, query, lots[:min(len(lots), query.Report.Sample.Size)])
	if err != nil {
		return nil, nil, err
	}
	return page, doc, nil
}

// listedLots returns the lots of a sample without a seal. It finds the cases as any list does.
func (c reader) listedLots(
	ctx context.Context, district string, query *view.Query, bounds map[string]int64,
) ([]lot, error) {
	var lots []lot
	err := c.List.All(ctx, district, query, func(item listing.Item) bool {
		lots = append(lots, lotOf(query.Report.Sample, item))
		return true
	})
	if err != nil {
		return nil, err
	}

	// The response states the bounds, so a case that was opened beyond them meanwhile must not take part.
	later, err := c.openedAfter(ctx, bounds)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(lots, func(l lot) bool { return bounds[l.District] == 0 || later[l.Key] }), nil
}

// sealedLots returns the lots of the cases that match a query, judged only by the entries within the bounds. It uses
// no summary and no stored state of a case, because the operator could change those once the seed is known.
func (c reader) sealedLots(ctx context.Context, query view.Query, bounds map[string]int64) ([]lot, error) {
	var lots []lot
	for _, log := range slices.Sorted(maps.Keys(bounds)) {
		lengths, err := c.sealedCases(ctx, log, bounds[log], query.Report.Sample.Seals)
		if err != nil {
			return nil, err
		}
		ctx, sealed, err := c.overJournals(ctx, lengths)
		if err != nil {
			return nil, err
		}

		var ids []string
		for key := range lengths {
			ids = append(ids, key.Case.String())
		}
		slices.Sort(ids) // only so that the same query makes the same reads; draw sorts the lots itself

		// A list covers a whole lineage, whose other logs have their own turn.
		addLot := func(item listing.Item) bool {
			if item.Key().District == log {
				lots = append(lots, lotOf(query.Report.Sample, item))
			}
			return true
		}
		for chunk := range slices.Chunk(ids, snapshot.PageSize) {
			query.IDs = chunk
			if err := sealed.List.All(ctx, log, &query, addLot); err != nil {
				return nil, err
			}
		}
		// sealed is a call of its own, so the check in draw does not see the districts that it has left out.
		if err := sealed.UnlessMissing(); err != nil {
			return nil, err
		}
	}
	return lots, nil
}

// sealedCases returns how many entries each case has among the first size entries of a log. It returns ErrConflict if
// the log has fewer entries, or if those entries or the register disagree with a seal of that size.
func (c reader) sealedCases(
	ctx context.Context, log string, size int64, seals []seal.Checkpoint,
) (map[store.Key]int64, error) {
	stored := c.Today.Store // a seal covers the log as it is stored, whatever time the query asks about
	lengths, tree, err := logtree.CasesUpTo(ctx, stored, log, size)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	agrees := tree.N == size
	for _, sealed := range seals {
		// A seal of another log, or of another size, has a hash that cannot be compared with this tree. Sizes differ if
		// the query has several seals of one district, of which the last sets the bound.
		if sealed.District != log || sealed.Log.N != size {
			continue
		}
		then, err := logtree.ReadTrees(ctx, stored, store.District{Name: log, Register: sealed.Register.N})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if tree != sealed.Log || then.Register != sealed.Register {
			agrees = false
		}
	}

	if !agrees {
		return nil, errs.New(errs.ErrConflict, "the log of «%s» disagrees with the seal", log).
			WithHint("audit it against the seals")
	}
	return lengths, nil
}

// overJournals begins a query like c, in which each of some cases is the fold of the given number of its entries.
func (c reader) overJournals(ctx context.Context, lengths map[store.Key]int64) (context.Context, reader, error) {
	journals := projection.NewOverlay(c.Today.Store, c.At, false)
	for k, length := range lengths {
		journals.EndAt(k, length)
	}
	ctx, begun, err := core.BeginOver(ctx, c.Scope, journals)
	return ctx, reader{begun}, err
}

// loadDrawn reads the drawn cases from their whole journals.
func (c reader) loadDrawn(ctx context.Context, query *view.Query, drawn []lot) ([]listing.Item, error) {
	lengths := map[store.Key]int64{}
	keys := make([]store.Key, len(drawn))
	for i := range drawn {
		keys[i] = drawn[i].Key
		lengths[drawn[i].Key] = math.MaxInt64
	}

	ctx, folded, err := c.overJournals(ctx, lengths)
	if err != nil {
		return nil, err
	}
	page, err := folded.List.Load(ctx, keys)
	if err != nil {
		return nil, err
	}
	return page, folded.completePage(ctx, query, page)
}

// sampleBounds returns up to which position a sample draws from each log that the caller may list, in a district's
// lineage or, for "", in all districts. If upTo is empty, these are the ends of the logs. Otherwise only the logs that
// it names take part.
func (c reader) sampleBounds(ctx context.Context, district string, upTo map[string]int64) (map[string]int64, error) {
	logs, err := c.LogsInScope(ctx, c.Source, district)
	if err != nil {
		return nil, err
	}
	logs, err = c.Rights.Allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return nil, err
	}

	written, err := c.Store.Districts(ctx, logs...) // as far as this call has read them
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	bounds := map[string]int64{}
	for _, log := range written {
		if !slices.Contains(logs, log.Name) {
			continue // if no log is allowed, the store was asked for all
		}
		position, isNamed := upTo[log.Name]
		switch {
		case len(upTo) == 0:
			bounds[log.Name] = log.Log
		case position < 0 || position > log.Log:
			message := i18n.T("the log of «%s» has %d entries, and none at position %s",
				log.Name, log.Log, strconv.FormatInt(position, 10))
			return nil, &errs.Error{Kind: errs.ErrInvalid, Message: message}
		case isNamed:
			bounds[log.Name] = position
		}
	}

	if len(bounds) == 0 && len(upTo) > 0 {
		return nil, errs.New(errs.ErrInvalid, "the seal does not belong to any of the requested districts")
	}
	return bounds, nil
}

// openedAfter returns the cases that were opened after a position of their log.
func (c reader) openedAfter(ctx context.Context, positions map[string]int64) (map[store.Key]bool, error) {
	later := map[store.Key]bool{}
	for log, position := range positions {
		for rec, err := range c.Store.Log(ctx, log, position) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if rec.Seq == 1 {
				later[store.Key{District: log, Case: rec.Case}] = true
			}
		}
	}
	return later, nil
}
