package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errs"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// checkSeals holds the logs against a sample's seals, and returns the sample with their sizes in UpTo.
func (c *call) checkSeals(ctx context.Context, s Sample) (*Sample, error) {
	upTo := map[string]int64{}
	maps.Copy(upTo, s.UpTo)
	for _, sealed := range s.Seals {
		upTo[sealed.District] = sealed.Log.N
		now, _, err := c.client.engine.registry.Trees(ctx, sealed.District)
		if errors.Is(err, ErrNotFound) || err == nil && sealed.Log.N > now.Log.N {
			continue // a district of another copy is left out, and the draw refuses a log that is too short
		}
		if err != nil {
			return nil, err
		}
		then, err := node.ReadTrees(ctx, c.client.engine.store, store.District{Name: sealed.District, Log: sealed.Log.N, Register: now.Register.N})
		if err != nil {
			return nil, tenant.Wrap(err)
		}
		if then.Log != sealed.Log {
			return nil, errs.New(ErrConflict, "the log of «%s» disagrees with the seal", sealed.District).
				WithHint("audit it against the seals")
		}
	}
	s.UpTo = upTo
	return &s, nil
}

// checkSample returns ErrInvalid for a query whose sample could not be drawn again.
func (c *call) checkSample(q *Query) error {
	isSteerable := q.State+q.Outcome+q.Unit+q.Officer+string(q.WaitsFor) != "" || q.Due != Span{} || q.Changed != Span{} ||
		q.Open || q.Ended || q.Overdue || q.Suspended || q.Settled != "" || q.isCirculating()
	switch {
	case q.Sample.Size < 1 || q.Sample.Seed == "":
		return errs.New(ErrInvalid, "a sample needs a size and a seed")
	case q.Text+q.Mine+string(q.Order)+q.After != "" || q.IDs != nil || q.External:
		return errs.New(ErrInvalid, "a sample has its own order and no pages, and cannot be drawn from a search or from external cases")
	case isSteerable && len(q.Sample.UpTo) > 0 && c.present == nil:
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

// draw returns the cases of a query's sample, and how it was drawn.
func (c *call) draw(ctx context.Context, district string, q *Query) (page []listItem, doc *view.Sample, err error) {
	if q.Sample, err = c.checkSeals(ctx, *q.Sample); err != nil {
		return nil, nil, err
	}
	if err := c.checkSample(q); err != nil {
		return nil, nil, err
	}
	var lots []lot
	q.Own, q.Limit = true, 0
	l := lister{call: c, q: q}
	err = l.list(ctx, district, func(item listItem) bool {
		lots = append(lots, lot{node.CaseKey(item.log, item.id), sha256.Sum256([]byte(q.Sample.Seed + "\n" + item.view.Number))})
		return true
	})
	if err != nil {
		return nil, nil, err
	}
	if err := c.unlessMissing(); err != nil {
		return nil, nil, err
	}
	doc = &view.Sample{Seed: q.Sample.Seed}
	if doc.UpTo, err = c.sampleBounds(ctx, district, q.Sample.UpTo); err != nil {
		return nil, nil, err
	}
	later, err := c.openedAfter(ctx, doc.UpTo)
	if err != nil {
		return nil, nil, err
	}
	lots = slices.DeleteFunc(lots, func(l lot) bool { return doc.UpTo[l.District] == 0 || later[l.Key] })
	slices.SortFunc(lots, func(a, b lot) int {
		return cmp.Or(bytes.Compare(a.rank[:], b.rank[:]), cmp.Compare(a.District, b.District))
	})
	doc.Among = len(lots)
	var keys []store.Key
	for _, drawn := range lots[:min(len(lots), q.Sample.Size)] {
		keys = append(keys, drawn.Key)
	}
	for chunk := range slices.Chunk(keys, pageSize) {
		items, err := l.loadItems(ctx, chunk)
		if err != nil {
			return nil, nil, err
		}
		for i := range items {
			if items[i].view == nil {
				continue
			}
			if err := l.complete(ctx, &items[i]); err != nil {
				return nil, nil, err
			}
			page = append(page, items[i])
		}
	}
	return page, doc, nil
}

// sampleBounds returns up to which position a sample draws from each log of a district's lineage, or of all districts
// for "".
func (c *call) sampleBounds(ctx context.Context, district string, upTo map[string]int64) (map[string]int64, error) {
	logs, err := c.logsInScope(ctx, c.Engine, district)
	if err != nil {
		return nil, err
	}
	logs, err = c.allowed(ctx, OpCaseList, logs)
	if err != nil {
		return nil, err
	}
	written, err := c.store.Districts(ctx, logs...) // as far as this call has read them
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
	return bounds, tenant.Wrap(err)
}

// openedAfter returns the cases that were opened after a position of their log.
func (c *call) openedAfter(ctx context.Context, positions map[string]int64) (map[store.Key]bool, error) {
	later := map[store.Key]bool{}
	for log, position := range positions {
		for rec, err := range c.store.Log(ctx, log, position) {
			if err != nil {
				return nil, tenant.Wrap(err)
			}
			if rec.Seq == 1 {
				later[store.Key{District: log, Case: rec.Case}] = true
			}
		}
	}
	return later, nil
}
