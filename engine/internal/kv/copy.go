package kv

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// Copy is a table's rule for backups. It says which copies of a store contain the table's items. An
// audit copy is a backup without personal data and secrets. The zero value is not a rule.
type Copy int

const (
	// Never keeps the items out of every copy.
	Never Copy = iota + 1
	// ToBackup puts the items into a backup, but not into an audit copy.
	ToBackup
	// ToAudit puts the items into a backup and into an audit copy.
	ToAudit
)

// isCopied reports whether a backup, or an audit copy if forAudit is set, contains an item as it is.
//
// A store may have items of no table: a newer version or the embedding program has written them. A
// backup must not lose them, and an audit copy must not reveal them, so they count as [ToBackup].
func isCopied(item store.Item, forAudit bool) bool {
	rule := ToBackup
	if table, ok := tableOf(item.Kind); ok {
		rule = table.copy
	}

	switch rule {
	case ToBackup:
		return !forAudit
	case ToAudit:
		return true
	}
	return false
}

// Snapshot holds the items that a backup has read and will write to the copy.
type Snapshot struct{ items []store.Item }

// ReadSnapshot reads the items that the rules put into a backup, or into an audit copy if forAudit is
// set. It reads those of the named districts, or of the whole store if districts is nil.
func ReadSnapshot(ctx context.Context, s store.Items, districts []string, forAudit bool) (Snapshot, error) {
	items, err := s.Items(ctx, "", "")
	items = slices.DeleteFunc(items, func(item store.Item) bool {
		isSelected := districts == nil || slices.Contains(districts, item.District)
		return !isSelected || !isCopied(item, forAudit)
	})
	return Snapshot{items}, err
}

// CopyTo writes the items to another store, one at a time.
func (snapshot Snapshot) CopyTo(ctx context.Context, s store.Items) error {
	for _, item := range snapshot.items {
		if err := s.PutItems(ctx, item.District, []store.Item{item}); err != nil {
			return err
		}
	}
	return nil
}

// Clear atomically deletes all items of a district, except those of one table. A restore calls it
// before it copies the items of a district that the store had before.
func Clear(ctx context.Context, s store.Items, district string, except Table) error {
	items, err := s.Items(ctx, "", "") // a store lists all kinds only for all districts
	if err != nil {
		return err
	}

	deletions := slices.DeleteFunc(items, func(item store.Item) bool {
		return item.District != district || item.Kind == except.kind
	})
	for i := range deletions {
		deletions[i].Value = nil
		deletions[i].IsErasure = true // some of the items hold names and drafts
	}
	return s.PutItems(ctx, district, deletions)
}
