package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/projection"
	"github.com/motcua/motcua/engine/seal"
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
func (c call) checkSample(q *Query) error {
	isSteerable := q.State+q.Outcome+q.Unit+q.Officer+string(q.WaitsFor) != "" || q.Due != view.TimeRange{} || q.Changed != view.TimeRange{} ||
		q.Open || q.Ended || q.Overdue || q.Suspended || q.Settled != "" || listing.AsksForLoops(q)
	switch {
	case q.Sample.Size < 1 || q.Sample.Seed == "":
		return errs.New(ErrInvalid, "a sample needs a size and a seed")
	case q.Text+q.Mine+string(q.Order)+q.After != "" || q.IDs != nil || q.External:
		return errs.New(ErrInvalid, "a sample has its own order and no pages, and cannot be drawn from a search or from external cases")
	case isSteerable && len(q.Sample.UpTo) > 0 && !c.IsPast:
		return errs.New(ErrInvalid, "this filter can still change after the seal").
			WithHint("query as of a time before the seal")
	}
	return nil
}

// lot is a case with its place in a draw.
type lot struct {
	store.Key
	rank [sha256.Size]byte
}

func lotOf(s *view.Sampling, item listing.Item) lot {
	return lot{item.Key(), sha256.Sum256([]byte(s.Seed + "\n" + item.View.Number))}
}

// draw returns the cases of a query's sample, and how it was drawn.
func (c call) draw(ctx context.Context, district string, q *Query) (page []listing.Item, doc *view.Sample, err error) {
	q.Sample = withSealedBounds(*q.Sample)
	if err := c.checkSample(q); err != nil {
		return nil, nil, err
	}
	q.Own, q.Limit = true, 0
	doc = &view.Sample{Seed: q.Sample.Seed}
	doc.UpTo, err = c.sampleBounds(ctx, district, q.Sample.UpTo)
	if err != nil {
		return nil, nil, err
	}
	var lots []lot
	if len(q.Sample.UpTo) == 0 {
		lots, err = c.listedLots(ctx, district, q, doc.UpTo)
	} else {
		lots, err = c.sealedLots(ctx, *q, doc.UpTo)
	}
	if err != nil {
		return nil, nil, err
	}
	if err := c.UnlessMissing(); err != nil {
		return nil, nil, err
	}
	slices.SortFunc(lots, func(a, b lot) int {
		return cmp.Or(bytes.Compare(a.rank[:], b.rank[:]), cmp.Compare(a.District, b.District))
	})
	doc.Among = len(lots)
	page, err = c.loadDrawn(ctx, q, lots[:min(len(lots), q.Sample.Size)])
	return page, doc, err
}

// listedLots returns the lots of a sample without a seal. It finds the cases as any list does.
func (c call) listedLots(ctx context.Context, district string, q *Query, bounds map[string]int64) (lots []lot, err error) {
	err = c.List.All(ctx, district, q, func(item listing.Item) bool {
		lots = append(lots, lotOf(q.Sample, item))
		return true
	})
	if err != nil {
		return nil, err
	}
	later, err := c.openedAfter(ctx, bounds)
	return slices.DeleteFunc(lots, func(l lot) bool { return bounds[l.District] == 0 || later[l.Key] }), err
}

// sealedLots returns the lots of the cases that match a query, judged only by the entries within the bounds. It uses
// no summary and no stored state of a case, because the operator could change those once the seed is known.
func (c call) sealedLots(ctx context.Context, q Query, bounds map[string]int64) (lots []lot, err error) {
	for _, log := range slices.Sorted(maps.Keys(bounds)) {
		lengths, err := c.sealedCases(ctx, log, bounds[log], q.Sample.Seals)
		if err != nil {
			return nil, err
		}
		ctx, sealed, err := c.overJournals(ctx, lengths)
		if err != nil {
			return nil, err
		}
		var ids []string
		for k := range lengths {
			ids = append(ids, k.Case.String())
		}
		slices.Sort(ids)
		for chunk := range slices.Chunk(ids, snapshot.PageSize) {
			q.IDs = chunk
			err := sealed.List.All(ctx, log, &q, func(item listing.Item) bool {
				if item.Key().District == log {
					lots = append(lots, lotOf(q.Sample, item))
				}
				return true
			})
			if err != nil {
				return nil, err
			}
		}
		if err := sealed.UnlessMissing(); err != nil {
			return nil, err
		}
	}
	return lots, nil
}

// sealedCases returns how many entries each case has among the first size entries of a log. It returns ErrConflict if
// those entries or the register disagree with a seal of that size.
func (c call) sealedCases(ctx context.Context, log string, size int64, seals []seal.Checkpoint) (map[store.Key]int64, error) {
	stored := c.Today.Store
	lengths, tree, err := logtree.CasesUpTo(ctx, stored, log, size)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	agrees := tree.N == size
	for _, sealed := range seals {
		if sealed.District != log || sealed.Log.N != size {
			continue
		}
		then, err := logtree.ReadTrees(ctx, stored, store.District{Name: log, Register: sealed.Register.N})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		agrees = agrees && tree == sealed.Log && then.Register == sealed.Register
	}
	if !agrees {
		return nil, errs.New(ErrConflict, "the log of «%s» disagrees with the seal", log).
			WithHint("audit it against the seals")
	}
	return lengths, nil
}

// overJournals begins a query like c, in which each of some cases is the fold of the given number of its entries.
func (c call) overJournals(ctx context.Context, lengths map[store.Key]int64) (context.Context, call, error) {
	journals := projection.NewOverlay(c.Today.Store, c.At, false)
	for k, length := range lengths {
		journals.EndAt(k, length)
	}
	ctx, begun, err := core.BeginOver(ctx, c.Request, journals)
	return ctx, call{begun}, err
}

// loadDrawn reads the drawn cases from their whole journals.
func (c call) loadDrawn(ctx context.Context, q *Query, drawn []lot) (page []listing.Item, err error) {
	whole := map[store.Key]int64{}
	keys := make([]store.Key, len(drawn))
	for i, d := range drawn {
		keys[i] = d.Key
		whole[d.Key] = math.MaxInt64
	}
	ctx, folded, err := c.overJournals(ctx, whole)
	if err != nil {
		return nil, err
	}
	page, err = folded.List.Load(ctx, keys)
	if err != nil {
		return nil, err
	}
	return page, folded.completePage(ctx, q, page)
}

// sampleBounds returns up to which position a sample draws from each log of a district's lineage, or of all districts
// for "".
func (c call) sampleBounds(ctx context.Context, district string, upTo map[string]int64) (map[string]int64, error) {
	logs, err := c.LogsInScope(ctx, c.Source, district)
	if err != nil {
		return nil, err
	}
	logs, err = c.Rights.Allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return nil, err
	}
	written, err := c.Store.Districts(ctx, logs...) // as far as this call has read them
	bounds := map[string]int64{}
	for _, log := range written {
		switch position, isNamed := upTo[log.Name]; {
		case !slices.Contains(logs, log.Name):
		case len(upTo) == 0:
			bounds[log.Name] = log.Log
		case position < 0 || position > log.Log:
			return nil, &Error{Kind: ErrInvalid, Message: i18n.T("the log of «%s» has %d entries, and none at position %s", log.Name, log.Log, strconv.FormatInt(position, 10))}
		case isNamed:
			bounds[log.Name] = position
		}
	}
	if err == nil && len(bounds) == 0 && len(upTo) > 0 {
		return nil, errs.New(ErrInvalid, "the seal does not belong to any of the requested districts")
	}
	return bounds, errmap.Wrap(err)
}

// openedAfter returns the cases that were opened after a position of their log.
func (c call) openedAfter(ctx context.Context, positions map[string]int64) (map[store.Key]bool, error) {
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
