package txn

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// LoadWritten is like [store.Cases.Load], but is cheaper for cases that this node has recently written. It reads only
// the row of such a case, and takes the journal from the cache if the row shows that the case has not changed since. It
// therefore does not notice damage to those stored journals.
//
// The journals are shared with the cache, and must not be modified. A case that has ended leaves the cache, because it
// is unlikely to change again.
func (cs *Cases) LoadWritten(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	var cachedKeys []store.Key
	var places []int
	var cached []writtenCase
	for i, key := range keys {
		written, isCached := cs.written.Get(key)
		if written.records != nil {
			cachedKeys = append(cachedKeys, key)
			places = append(places, i)
			cached = append(cached, written)
		}
		if isCached && written.file.Ended() {
			cs.written.Delete(key)
		}
	}
	if len(cached) == 0 {
		return cs.Store.Load(ctx, keys)
	}

	// If a row is damaged, there are no rows, and the full read shows which case has the damage.
	rows, err := cs.Rows(ctx, cachedKeys)
	if IgnoreDamage(err) != nil {
		return nil, err
	}
	all := make([]store.Loaded, len(keys))
	for i, row := range rows {
		// A commit detects changes in the same way. The time differs if a restored database has since got other entries.
		if last := cached[i].file; row.Seq == last.Seq && row.At.Equal(last.At) {
			all[places[i]] = store.Loaded{Row: row, Journal: cached[i].records}
		}
	}
	return all, loadMissing(ctx, cs.Store, keys, all)
}

// loadMissing reads from s the case of each keys[i] for which all[i] has no journal yet, and puts it in all[i].
func loadMissing(ctx context.Context, s store.Cases, keys []store.Key, all []store.Loaded) error {
	var missing []store.Key
	for i, key := range keys {
		if all[i].Journal == nil {
			missing = append(missing, key)
		}
	}
	if len(missing) == 0 {
		return nil
	}

	loaded, err := s.Load(ctx, missing)
	if err != nil {
		return err
	}
	for i := range all {
		if all[i].Journal == nil {
			all[i], loaded = loaded[0], loaded[1:]
		}
	}
	return nil
}

// recordsAfter returns the whole journal of c after a commit that added the given entries, for the cache. It returns nil
// if the journal is long, or if its earlier entries are unknown.
func (c *LoadedCase) recordsAfter(added []store.Record) []store.Record {
	isKnown := int64(len(c.records)) == c.Case.Seq
	if !isKnown || len(c.records)+len(added) >= MinLongJournal {
		return nil
	}
	return slices.Concat(c.records, added)
}
