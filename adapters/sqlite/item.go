package sqlite

import (
	"bytes"
	"context"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// PutItems implements [store.Items]. It writes or deletes key-value items of a district, in one transaction.
//
// An item with IsErasure set may replace or delete personal data. PutItems then also clears the copies of the old value
// that SQLite may have left in the file and its write-ahead log (WAL). This cleanup waits for open reads to finish,
// which an ordinary write does not. Inside [Store.Atomically], the cleanup is deferred to the end of the transaction.
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}
	if len(items) == 0 {
		return nil
	}

	return s.writeWithItems(ctx, district, items, func(*tx) error { return nil })
}

// SwapItems implements [store.Swapper].
func (s *Store) SwapItems(ctx context.Context, district string, swaps []store.Swap) ([]bool, error) {
	if err := store.CheckSwaps(district, swaps); err != nil {
		return nil, err
	}

	swapped := make([]bool, len(swaps))
	err := s.write(ctx, func(t *tx) error {
		for i, swap := range swaps {
			var current []byte
			if _, err := t.get(&current, sqlItemValue, sqlstore.DistrictID(district), swap.Kind, swap.Name); err != nil {
				return err
			}
			swapped[i] = bytes.Equal(current, swap.Seen)
			if !swapped[i] {
				continue
			}
			if _, err := t.replaceItem(district, swap.Item); err != nil {
				return err
			}
		}
		return nil
	})
	return swapped, err
}

// writeWithItems calls first and then writes items, in one transaction. It clears the copies of erased values as
// [Store.PutItems] describes.
func (s *Store) writeWithItems(ctx context.Context, district string, items []store.Item, first func(*tx) error) error {
	removedPersonalData := false
	err := s.write(ctx, func(t *tx) error {
		if err := first(t); err != nil {
			return err
		}

		for _, item := range items {
			removed, err := t.replaceItem(district, item)
			if err != nil {
				return err
			}
			if removed && item.IsErasure {
				removedPersonalData = true
			}
		}

		// Clear leftover copies only after an erasure. It reads every page of the items while other writers wait, which
		// is too slow for an ordinary update.
		if removedPersonalData {
			return t.clearGaps(itemPages)
		}
		return nil
	})
	if err != nil {
		return err
	}

	// The WAL may still contain pages with the erased value.
	if removedPersonalData {
		return s.emptyWAL(ctx)
	}
	return nil
}

// replaceItem stores a key-value item, replacing any item of the same kind and name. If the item's Value is empty, it
// only deletes the stored item. It reports whether there was an old value.
func (t *tx) replaceItem(district string, item store.Item) (removed bool, err error) {
	districtID := sqlstore.DistrictID(district)
	deleted, err := t.exec(sqlEraseItem, districtID, item.Kind, item.Name)
	if err != nil {
		return false, err
	}

	if len(item.Value) > 0 {
		if _, err := t.exec(sqlPutItem, districtID, district, item.Kind, item.Name, item.Value); err != nil {
			return false, err
		}
	}
	return deleted > 0, nil
}
