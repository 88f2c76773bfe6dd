package report

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// A survey cannot take back what it was fed, and the first part of a journal would count as a case that nobody has
// finished. So the damaged cases are found before the first record is visited.

// streamSound visits the whole log, except the records of damaged cases.
func (c *call) streamSound(ctx context.Context, reader *periodReader) error {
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
	never := func(store.Record) bool { return false }
	return reader.stream(ctx, 1, never, func(rec store.Record) error {
		if isDamaged[rec.Case] {
			return nil
		}
		return reader.visit(rec)
	})
}

// deselectDamaged removes the damaged cases from those that a reader has selected.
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

// reportDamaged has the response name some damaged cases, which a list does when it fails to load them.
func (c *call) reportDamaged(ctx context.Context, district string, ids []uuid.UUID) error {
	for page := range slices.Chunk(ids, snapshot.PageSize) {
		if _, err := c.List.Load(ctx, store.Keys(district, page)); err != nil {
			return err
		}
	}
	return nil
}
