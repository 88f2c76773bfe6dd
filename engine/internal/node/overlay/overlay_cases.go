package overlay

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Load implements [store.Cases]. A case that was changed in memory is as it is there, and any other as it was at the
// instant. The caller must not change the journals.
func (s *Overlay) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all := make([]store.Loaded, len(keys))
	var unchanged []store.Key
	for i, key := range keys {
		if changed := s.changed(key); changed != nil {
			all[i] = changed.Loaded
		} else {
			unchanged = append(unchanged, key)
		}
	}

	stored, err := s.loadStored(ctx, unchanged)
	if err != nil {
		return nil, err
	}
	// A changed case has at least one entry, so the places that are still zero are those of stored, in the same order.
	for i := range all {
		if isUnchanged := all[i].Seq == 0; isUnchanged {
			all[i] = stored[0]
			stored = stored[1:]
		}
	}
	return all, nil
}

// loadStored returns cases of the store below as they were at the instant. It reads only those that were not read
// lately.
func (s *Overlay) loadStored(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	return readThrough(s.page, keys, func(unknown []store.Key) ([]store.Loaded, error) {
		if err := s.pinHeads(ctx, districtsOf(unknown)...); err != nil {
			return nil, err
		}
		stored, err := s.Store.Load(ctx, unknown)
		for i := range stored {
			stored[i] = s.asOf(stored[i])
		}
		return stored, err
	})
}

// readThrough returns value i for key i. It calls read once, for the keys that the cache lacks, unless it has them all.
// Every value then counts as recently used.
func readThrough[V any](
	recent *cache.Recent[store.Key, V], keys []store.Key, read func(unknown []store.Key) ([]V, error),
) ([]V, error) {
	values := make([]V, len(keys))
	var unknown []store.Key
	var places []int
	for i, key := range keys {
		var isKnown bool
		values[i], isKnown = recent.Get(key)
		if !isKnown {
			unknown = append(unknown, key)
			places = append(places, i)
		}
	}

	if len(unknown) > 0 {
		found, err := read(unknown)
		if err != nil {
			return nil, err
		}
		for i, place := range places {
			values[place] = found[i]
		}
	}

	// The cached values are put again too, because Get does not keep a value from being evicted.
	for i, key := range keys {
		recent.Put(key, values[i], 1)
	}
	return values, nil
}

// districtsOf returns the districts of some keys. They may repeat.
func districtsOf(keys []store.Key) []string {
	districts := make([]string, len(keys))
	for i, key := range keys {
		districts[i] = key.District
	}
	return slices.Compact(districts)
}

// hidesEntries reports whether a stored row may include entries that are hidden, or must be folded because EndAt has
// asked for that.
func (s *Overlay) hidesEntries(row *store.Row) bool {
	_, isCut := s.lastSeq[record.KeyOf(row)]
	exists := row.Seq != 0
	return exists && (isCut || row.At.After(s.at))
}

// asOf returns a case of the store below without the entries that are hidden, and with the row that it had then. It is
// zero if the case did not exist yet.
func (s *Overlay) asOf(stored store.Loaded) store.Loaded {
	if !s.hidesEntries(&stored.Row) {
		return stored
	}

	// The instants of a journal never decrease, so the hidden entries are its end. An entry that cannot be decoded does
	// not count as later, so unless it lies in that end, folding the case reports it.
	key := record.KeyOf(&stored.Row)
	isHidden := func(rec store.Record) bool {
		return s.isLater(rec) || s.isCutOff(key.District, rec)
	}
	visible := stored.Journal
	if end := slices.IndexFunc(visible, isHidden); end >= 0 {
		visible = slices.Clip(visible[:end])
	} else if s.lacksEntries(&stored) {
		return stored // folding it will say what is wrong
	}
	if len(visible) == 0 {
		return store.Loaded{}
	}

	row, err := rowAfter(key, visible)
	if err != nil {
		// Damage to one case must not fail the whole load. The stored row stays, because a zero row would say that the
		// case does not exist.
		return store.Loaded{Row: stored.Row, Damage: err}
	}
	row.Number = stored.Number // the number is not part of the fold
	return store.Loaded{Row: row, Journal: visible}
}

// lacksEntries reports whether a case, none of whose loaded entries is hidden, has lost some that may count. That is so
// if its row is later than the instant. After EndAt the row does not count, and only damage before the cut does.
func (s *Overlay) lacksEntries(stored *store.Loaded) bool {
	last, isCut := s.lastSeq[record.KeyOf(&stored.Row)]
	if !isCut {
		return true
	}
	return stored.Damage != nil && int64(len(stored.Journal)) < last
}

// rowAfter returns the row that a case had after the first records of its journal, without its number.
func rowAfter(key store.Key, records []store.Record) (store.Row, error) {
	folded, err := record.FoldRecords(key, records)
	if err != nil {
		return store.Row{}, err
	}

	row, err := record.RowOf(folded.Case)
	if !folded.Case.Ended() { // its next timer is unknown, so the row is due at once
		row.Wake = row.At
	}
	return row, err
}

// Journal implements [store.Cases], from the case that [Overlay.Load] returns.
func (s *Overlay) Journal(
	ctx context.Context, district string, id uuid.UUID, after int64,
) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		loaded, err := s.Load(ctx, []store.Key{{District: district, Case: id}})
		if err != nil {
			yield(store.Record{}, err)
			return
		}

		for _, rec := range loaded[0].Journal {
			if rec.Seq > after && !yield(rec, nil) {
				return
			}
		}
		// A damaged journal is cut short. Without the error, the caller would take it for complete.
		if damage := loaded[0].Damage; damage != nil {
			yield(store.Record{}, damage)
		}
	}
}

// Rows implements [store.Cases]. It returns the rows of the cases that [Overlay.Load] would, but loads a journal only
// if hidesEntries holds for the stored row.
func (s *Overlay) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows := make([]store.Row, len(keys))
	var unknown []store.Key
	var places []int
	for i, key := range keys {
		if changed := s.changed(key); changed != nil {
			rows[i] = changed.Row
		} else if loaded, isLoaded := s.page.Get(key); isLoaded { // the page has cases as of the instant already
			rows[i] = loaded.Row
		} else {
			unknown = append(unknown, key)
			places = append(places, i)
		}
	}
	if len(unknown) == 0 {
		return rows, nil
	}

	// The end of a log is fixed before its cases are read, or a new entry could be both in the log and projected.
	if err := s.pinHeads(ctx, districtsOf(unknown)...); err != nil {
		return nil, err
	}
	stored, err := s.Store.Rows(ctx, unknown)
	if err != nil {
		return nil, err
	}
	if err := s.rewind(ctx, stored); err != nil {
		return nil, err
	}

	for i, place := range places {
		rows[place] = stored[i]
	}
	return rows, nil
}

// rewind replaces rows of the store below with those of the instant. A case that did not exist yet gets the zero row.
func (s *Overlay) rewind(ctx context.Context, rows []store.Row) error {
	var keys []store.Key
	places := map[store.Key][]int{} // a caller of Rows may name a case twice
	for i := range rows {
		if !s.hidesEntries(&rows[i]) {
			continue
		}
		key := record.KeyOf(&rows[i])
		if places[key] == nil {
			keys = append(keys, key)
		}
		places[key] = append(places[key], i)
	}

	loaded, err := s.loadStored(ctx, keys)
	if err != nil {
		return err
	}
	for i, key := range keys {
		for _, place := range places[key] {
			rows[place] = loaded[i].Row
		}
	}
	return nil
}

// List implements [store.Cases]. It merges the stored rows, as of the instant, with those that were changed in memory.
func (s *Overlay) List(ctx context.Context, query store.Query) ([]store.Row, error) {
	if query.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, query.Limit)
	}
	// The end of the log is fixed before its cases are read, or a new entry could be both in the log and projected.
	if err := s.pinHeads(ctx, query.District); err != nil {
		return nil, err
	}

	// The store below cannot select by status, because a case may have had another at the instant.
	below := store.Query{District: query.District, After: query.After, Limit: query.Limit}
	var found []store.Row
	for more := true; more && len(found) < query.Limit; {
		page, err := s.Store.List(ctx, below)
		if err != nil {
			return nil, err
		}
		unchanged, err := s.unchangedRows(ctx, &query, page)
		if err != nil {
			return nil, err
		}
		found = append(found, unchanged...)

		// The cases in memory are added for the range of ids that the page covers. The last page covers all the
		// remaining ids, because a child that was opened in memory may have a higher one than any stored case.
		more = len(page) == below.Limit
		upTo := uuid.Max
		if more {
			upTo = page[len(page)-1].Case
		}
		found = append(found, s.changedRows(&query, below.After, upTo)...)
		below.After = upTo
	}

	slices.SortFunc(found, func(a, b store.Row) int { return record.CompareIDs(a.Case, b.Case) })
	return found[:min(query.Limit, len(found))], nil
}

// unchangedRows returns the rows of a stored page as they were at the instant, if they matched the query then. It
// leaves out the cases that were changed in memory.
func (s *Overlay) unchangedRows(ctx context.Context, query *store.Query, page []store.Row) ([]store.Row, error) {
	isChanged := func(row store.Row) bool { return s.changed(record.KeyOf(&row)) != nil }
	rows := slices.DeleteFunc(slices.Clone(page), isChanged)
	if err := s.rewind(ctx, rows); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(rows, func(row store.Row) bool { return row.Seq == 0 || !matchesStatus(query, &row) }), nil
}

// changedRows returns the matching rows that were changed in memory and whose ids are in
// (after, upTo].
func (s *Overlay) changedRows(query *store.Query, after, upTo uuid.UUID) (rows []store.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, changed := range s.cases {
		isInRange := record.CompareIDs(key.Case, after) > 0 && record.CompareIDs(key.Case, upTo) <= 0
		if key.District == query.District && isInRange && matchesStatus(query, &changed.Row) {
			rows = append(rows, changed.Row)
		}
	}
	return rows
}

func matchesStatus(query *store.Query, row *store.Row) bool {
	if query.Status == store.AnyStatus {
		return true
	}
	wantsEnded := query.Status == store.Ended
	hasEnded := row.Outcome != ""
	return wantsEnded == hasEnded
}

// Followers implements [store.Cases]. For a past instant, it leaves out the cases that were opened later.
func (s *Overlay) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	ids, err := s.Store.Followers(ctx, district, id)
	if err != nil {
		return nil, err
	}
	// For the present, only a concurrent commit can be later, so the rows are not read and such a follower stays in.
	if !s.past {
		return ids, nil
	}

	rows, err := s.Rows(ctx, store.Keys(district, ids))
	if err != nil {
		return nil, err
	}

	var existing []uuid.UUID
	for i := range rows {
		if rows[i].Seq > 0 {
			existing = append(existing, ids[i])
		}
	}
	return existing, nil
}
