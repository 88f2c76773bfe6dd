package report

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// streamUndamaged passes every record of a district's log to reader.visit, but skips the cases whose journals are
// damaged. It adds those cases to the response's list of damaged cases instead.
//
// It finds the damaged cases before it starts, because a call of reader.visit cannot be undone. Otherwise the intact
// start of a damaged journal would be counted as a case that nobody has finished.
func (c *call) streamUndamaged(ctx context.Context, reader *periodReader) error {
	damaged, err := record.AllDamaged(ctx, c.Node.Store, reader.district)
	if err != nil {
		return err
	}
	if err := c.reportDamaged(ctx, reader.district, damaged); err != nil {
		return err
	}

	isDamaged := map[uuid.UUID]bool{}
	for _, id := range damaged {
		isDamaged[id] = true
	}
	for rec, err := range reader.store.Log(ctx, reader.district, 0) {
		if err != nil {
			return err
		}
		if isDamaged[rec.Case] {
			continue
		}
		if err := reader.visit(rec); err != nil {
			return err
		}
	}
	return nil
}

// deselectDamaged removes the cases with damaged journals from reader.cases, so that they are not read. It reports
// those cases in the response instead.
func (c *call) deselectDamaged(ctx context.Context, reader *periodReader) error {
	damaged, err := record.Damaged(ctx, c.Node.Store, reader.district, slices.Collect(maps.Keys(reader.cases)))
	if err != nil {
		return err
	}

	for _, id := range damaged {
		delete(reader.cases, id)
	}
	return c.reportDamaged(ctx, reader.district, damaged)
}

// reportDamaged adds the given cases to the response's list of cases with damaged journals. It does so by trying to
// load them through c.List, which records each case that it cannot read.
func (c *call) reportDamaged(ctx context.Context, district string, ids []uuid.UUID) error {
	for page := range slices.Chunk(ids, snapshot.PageSize) {
		if _, err := c.List.Load(ctx, store.Keys(district, page)); err != nil {
			return err
		}
	}
	return nil
}
