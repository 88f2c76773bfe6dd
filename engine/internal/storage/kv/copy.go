package kv

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// Copy says whether the items of a [Table] are included when a store is copied. There are two kinds of copy: a full
// backup, and an audit copy, which omits personal data and secrets. The zero value is invalid.
type Copy int

const (
	// Never excludes the items from both kinds of copy.
	Never Copy = iota + 1
	// ToBackup includes the items in a backup, but not in an audit copy.
	ToBackup
	// ToAudit includes the items in both a backup and an audit copy.
	ToAudit
)

// isCopied reports whether item belongs in a backup or, if forAudit is true, in an audit copy.
//
// An item of an undeclared table may have been written by a newer release or by the embedding program. It is treated as
// [ToBackup], because a backup must not lose it and an audit copy must not reveal it.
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

// Snapshot holds the items that [ReadSnapshot] has read for a backup, until they are written to the destination.
type Snapshot struct{ items []store.Item }

// ReadSnapshot reads the items that belong in a backup, according to each table's [Copy] rule. If forAudit is true, it
// reads only the items for an audit copy, which omits personal data and secrets. It reads the items of the named
// districts, or of the whole store if districts is nil.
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

// Clear atomically deletes all of a district's items, except those in the given table. It is called when a backup is
// restored over an existing district, before the backup's items are copied. The restore uses the exception to keep
// pending requests to open child cases.
func Clear(ctx context.Context, s store.Items, district string, except Table) error {
	items, err := s.Items(ctx, "", "") // the store cannot list all kinds of item for just one district
	if err != nil {
		return err
	}

	deletions := slices.DeleteFunc(items, func(item store.Item) bool {
		return item.District != district || item.Kind == except.kind
	})
	for i := range deletions {
		deletions[i].Value = nil
		deletions[i].IsErasure = true // some items hold personal data, such as names and draft forms
	}
	return s.PutItems(ctx, district, deletions)
}
