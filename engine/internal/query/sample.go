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

	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/overlay"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// withCheckpointedBounds returns a copy of a sampling that has the sizes of its seals in UpTo.
func withCheckpointedBounds(s view.Sampling) *view.Sampling {
	upTo := map[string]int64{}
	maps.Copy(upTo, s.UpTo)
	for _, checkpointed := range s.Checkpoints {
		upTo[checkpointed.District] = checkpointed.Log.N
	}
	s.UpTo = upTo
	return &s
}

// checkSample returns ErrInvalid for a query whose sample could not be drawn again.
func (c reader) checkSample(query *view.Query) error {
	if query.Report.Sample.Size < 1 || query.Report.Sample.Seed == "" {
		return errs.New(errs.ErrInvalid, "to draw a random sample of cases, give both a size and a seed")
	}

	isSearch := query.Text != "" || query.Mine != "" || query.IDs != nil
	hasOrderOrPage := query.Order != "" || query.After != ""
	if isSearch || hasOrderOrPage {
		return errs.New(errs.ErrInvalid, "a random sample cannot be combined with sorting, paging or a search")
	}

	isCheckpointed := len(query.Report.Sample.UpTo) > 0
	if isCheckpointed && !c.IsPast && filtersByChangingData(query) {
		return errs.New(errs.ErrInvalid, "a sample drawn at a checkpoint cannot use this filter, because the matching cases can change after the checkpoint").
			WithHint("query the cases as they were at a time before the checkpoint")
	}
	return nil
}

// filtersByChangingData reports whether a case can enter or leave the result of a query after it was opened.
func filtersByChangingData(query *view.Query) bool {
	byState := query.State != "" || len(query.Report.States) > 0 || query.Outcome != ""
	byStatus := query.Open || query.Ended || query.AnyOverdue || query.Suspended
	byWait := query.Report.WaitsFor != "" || query.Report.OtherWaits || query.Report.Agency != ""
	byAssignee := query.Unit != "" || query.Officer != "" || query.Report.Unassigned || byWait
	byTime := query.EarliestDue != view.TimeRange{} || query.Changed != view.TimeRange{}
	if byState || byStatus || byAssignee || byTime {
		return true
	}
	return query.Report.Looping || listing.AsksForFigure(query)
}

// candidate is a case that a sample may draw. The lots with the lowest ranks are drawn.
type candidate struct {
	store.Key
	rank [sha256.Size]byte
}

// candidateOf ranks a case by the seed and its number alone, so that anybody can repeat the draw.
func candidateOf(sampling *view.Sampling, item listing.Item) candidate {
	return candidate{Key: item.Key(), rank: sha256.Sum256([]byte(sampling.Seed + "\n" + item.View.Number))}
}

// draw returns the cases of a query's sample, and how it was drawn.
func (c reader) draw(ctx context.Context, district string, query *view.Query) ([]listing.Item, *view.Sample, error) {
	query.Report.Sample = withCheckpointedBounds(*query.Report.Sample)
	if err := c.checkSample(query); err != nil {
		return nil, nil, err
	}
	bounds, err := c.sampleBounds(ctx, district, query.Report.Sample.UpTo)
	if err != nil {
		return nil, nil, err
	}

	// Every matching case within the bounds takes part, whatever the query's limit.
	query.Limit = 0
	var candidates []candidate
	if len(query.Report.Sample.UpTo) == 0 {
		// Without a seal or bounds, there is no earlier state to which the draw must keep.
		candidates, err = c.listedCandidates(ctx, district, query, bounds)
	} else {
		candidates, err = c.checkpointedCandidates(ctx, *query, bounds)
	}
	if err != nil {
		return nil, nil, err
	}

	// A list may leave out a district that does not answer. A sample without it could not be drawn again.
	if err := c.UnlessMissing(); err != nil {
		return nil, nil, err
	}

	// Cases of two districts may have the same number, and so the same rank. The district then keeps the order fixed.
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(bytes.Compare(a.rank[:], b.rank[:]), cmp.Compare(a.District, b.District))
	})
	doc := &view.Sample{Seed: query.Report.Sample.Seed, UpTo: bounds, Among: len(candidates)}
	page, err := c.loadDrawn(ctx, query, candidates[:min(len(candidates), query.Report.Sample.Size)])
	if err != nil {
		return nil, nil, err
	}
	return page, doc, nil
}

// listedCandidates returns the lots of a sample without a seal. It finds the cases as any list does.
func (c reader) listedCandidates(
	ctx context.Context, district string, query *view.Query, bounds map[string]int64,
) ([]candidate, error) {
	var candidates []candidate
	err := c.List.All(ctx, district, query, func(item listing.Item) bool {
		candidates = append(candidates, candidateOf(query.Report.Sample, item))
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
	return slices.DeleteFunc(candidates, func(l candidate) bool { return bounds[l.District] == 0 || later[l.Key] }), nil
}

// checkpointedCandidates returns the lots of the cases that match a query, judged only by the entries within the bounds. It uses
// no summary and no stored state of a case, because the operator could change those once the seed is known.
func (c reader) checkpointedCandidates(ctx context.Context, query view.Query, bounds map[string]int64) ([]candidate, error) {
	var candidates []candidate
	for _, log := range slices.Sorted(maps.Keys(bounds)) {
		lengths, err := c.checkpointedCases(ctx, log, bounds[log], query.Report.Sample.Checkpoints)
		if err != nil {
			return nil, err
		}
		ctx, checkpointed, err := c.overJournals(ctx, lengths)
		if err != nil {
			return nil, err
		}

		var ids []string
		for key := range lengths {
			ids = append(ids, key.Case.String())
		}
		slices.Sort(ids) // only so that the same query makes the same reads; draw sorts the lots itself

		// A list covers a whole lineage, whose other logs have their own turn.
		addCandidate := func(item listing.Item) bool {
			if item.Key().District == log {
				candidates = append(candidates, candidateOf(query.Report.Sample, item))
			}
			return true
		}
		for chunk := range slices.Chunk(ids, snapshot.PageSize) {
			query.IDs = chunk
			if err := checkpointed.List.All(ctx, log, &query, addCandidate); err != nil {
				return nil, err
			}
		}
		// sealed is a call of its own, so the check in draw does not see the districts that it has left out.
		if err := checkpointed.UnlessMissing(); err != nil {
			return nil, err
		}
	}
	return candidates, nil
}

// checkpointedCases returns how many entries each case has among the first size entries of a log. It returns ErrConflict if
// the log has fewer entries, or if those entries or the register disagree with a seal of that size.
func (c reader) checkpointedCases(
	ctx context.Context, log string, size int64, checkpoints []checkpoint.Body,
) (map[store.Key]int64, error) {
	stored := c.Today.Store // a seal covers the log as it is stored, whatever time the query asks about
	lengths, tree, err := logtree.CasesUpTo(ctx, stored, log, size)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	agrees := tree.N == size
	for _, checkpointed := range checkpoints {
		// A seal of another log, or of another size, has a hash that cannot be compared with this tree. Sizes differ if
		// the query has several seals of one district, of which the last sets the bound.
		if checkpointed.District != log || checkpointed.Log.N != size {
			continue
		}
		then, err := logtree.ReadTrees(ctx, stored, store.District{Name: log, ConfigLog: checkpointed.ConfigLog.N})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if tree != checkpointed.Log || then.ConfigLog != checkpointed.ConfigLog {
			agrees = false
		}
	}

	if !agrees {
		return nil, errs.New(errs.ErrConflict, "the log of district «%s» does not match the checkpoint", log).
			WithHint("audit the database against the checkpoints")
	}
	return lengths, nil
}

// overJournals begins a query like c, in which each of some cases is the fold of the given number of its entries.
func (c reader) overJournals(ctx context.Context, lengths map[store.Key]int64) (context.Context, reader, error) {
	journals := overlay.NewOverlay(c.Today.Store, c.At, false)
	for k, length := range lengths {
		journals.EndAt(k, length)
	}
	ctx, begun, err := core.BeginOver(ctx, c.Scope, journals)
	return ctx, reader{begun}, err
}

// loadDrawn reads the drawn cases from their whole journals.
func (c reader) loadDrawn(ctx context.Context, query *view.Query, drawn []candidate) ([]listing.Item, error) {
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
		return nil, errs.New(errs.ErrInvalid, "the checkpoint does not belong to any of the requested districts")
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
