package listing

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// merge combines the preloaded cases in b.loaded and the cases from b.streams into one sorted sequence. It loads the
// cases in batches, and calls yield for each case that matches the query, until yield returns false.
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

		// matchesText may need each case's personal data, so prefetch it for the whole batch.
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

// nextBatch removes and returns the next batch of candidate cases, in list order. The batch is empty when no candidates
// remain.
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

// loadBatch loads the cases for the items in batch that so far hold only a sort key, and sets their View and Case. View
// stays nil if the case is missing, corrupt or hidden from the caller.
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

// loadJournals prefetches the journals of a batch of cases and of their related cases, so that matchesHistory does not
// read them one at a time. It does nothing if the query's filters need no journals.
func (b *builder) loadJournals(ctx context.Context, batch []Item) error {
	if !b.query.Report.FollowUp && !needsJournal(b.query) {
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

// next removes and returns the candidate case that comes first in list order, from b.loaded or from one of b.streams.
// An item from a stream holds only its sort key, because its case is not loaded yet. The ok result is false when no
// candidates remain.
func (b *builder) next(ctx context.Context) (first Item, ok bool, err error) {
	if len(b.loaded) > 0 {
		first = b.loaded[0]
		ok = true
	}

	var from *summaryStream // stays nil if the first item is in b.loaded
	for _, stream := range b.streams {
		if ok && first.rank > stream.maxRank { // do not read a stream that cannot come first
			continue
		}
		if err := stream.fill(ctx, b.Store); err != nil {
			return first, false, err
		}
		if len(stream.positions) == 0 { // still empty after fill, so the stream is exhausted
			continue
		}
		if head := stream.positions[0]; !ok || b.follows(head, first.position) {
			first = Item{position: head, workload: stream.workload}
			ok = true
			from = stream
		}
	}

	switch {
	case from != nil && from.maxRank > 0:
		if err := b.loadRanked(ctx, from); err != nil {
			return Item{}, false, err
		}
		return b.next(ctx)
	case from != nil:
		from.positions = from.positions[1:]
	case ok:
		b.loaded = b.loaded[1:]
	}
	return first, ok, nil
}
