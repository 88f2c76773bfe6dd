package listing

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// merge yields the matching cases of b.loaded and of the streams in one order, until yield returns false.
func (b *builder) merge(ctx context.Context, yield func(Item) bool) error {
	for {
		batch, err := b.nextBatch(ctx)
		if err != nil {
			return err
		}
		if len(batch) == 0 {
			return nil
		}
		if err := b.loadBatch(ctx, batch); err != nil {
			return err
		}

		// matchesText may compare the private values of each case, so those of the batch are read together first.
		if b.query.Text != "" {
			if err := b.read.LoadPrivate(ctx, LoadedCases(batch)); err != nil {
				return err
			}
		}
		if err := b.loadJournals(ctx, batch); err != nil {
			return err
		}

		for i := range batch {
			matches, err := b.matchesItem(ctx, &batch[i])
			if err != nil {
				return err
			}
			if !matches {
				continue
			}
			if !yield(batch[i]) {
				return nil
			}
		}
	}
}

// nextBatch removes and returns the first remaining items, at most batchSize of them.
func (b *builder) nextBatch(ctx context.Context) ([]Item, error) {
	var batch []Item
	for len(batch) < b.batchSize() {
		item, ok, err := b.next(ctx)
		if err != nil {
			return nil, err
		}
		if !ok {
			break
		}
		batch = append(batch, item)
	}
	return batch, nil
}

// loadBatch loads together the items of a batch that came from a stream and so have no view yet. The item of a missing,
// hidden or damaged case stays without one.
func (b *builder) loadBatch(ctx context.Context, batch []Item) error {
	var keys []store.Key
	for i := range batch {
		if item := &batch[i]; item.View == nil {
			keys = append(keys, store.Key{District: item.log, Case: uuid.MustParse(item.id)})
		}
	}
	loaded, err := b.loadItems(ctx, keys)
	if err != nil {
		return err
	}

	for i := range batch {
		if item := &batch[i]; item.View == nil {
			item.View = loaded[0].View
			item.Case = loaded[0].Case
			loaded = loaded[1:]
		}
	}
	return nil
}

// loadJournals loads together the journals and the relatives that matchesHistory would read for each case of a batch.
func (b *builder) loadJournals(ctx context.Context, batch []Item) error {
	if !b.query.Report.FollowUp && !needsJournal(b.query) && !b.query.Report.Looping {
		return nil
	}

	var keys []store.Key
	for i := range batch {
		if item := &batch[i]; item.Case != nil {
			keys = append(keys, item.Key())
		}
	}
	return b.LoadWithRelatives(ctx, keys)
}

// next removes and returns the first remaining item. One that comes from a stream is not loaded yet.
func (b *builder) next(ctx context.Context) (first Item, ok bool, err error) {
	if len(b.loaded) > 0 {
		first = b.loaded[0]
		ok = true
	}

	var from *summaryStream // stays nil if the first item is in b.loaded
	for _, stream := range b.streams {
		if err := stream.fill(ctx, b.Store); err != nil {
			return first, false, err
		}
		if len(stream.positions) == 0 { // even after fill, so the stream is exhausted
			continue
		}
		// The stream's head is taken if it is the first candidate, or comes before the best one so far.
		if head := stream.positions[0]; !ok || b.follows(head, first.position) {
			first = Item{position: head, workload: stream.workload}
			ok = true
			from = stream
		}
	}

	switch {
	case from != nil:
		from.positions = from.positions[1:]
	case ok:
		b.loaded = b.loaded[1:]
	}
	return first, ok, nil
}
