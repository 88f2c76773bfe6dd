package overlay

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Load implements [store.Cases]. It returns the in-memory version of each case that has been changed through the
// overlay. Other cases come from the underlying store, as they were at the overlay's time. The returned journals are
// shared, and must not be modified.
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
	// Put the stored cases into the empty slots, in order. A slot is empty if its Seq is 0, because a changed case has
	// at least one entry.
	for i := range all {
		if isUnchanged := all[i].Seq == 0; isUnchanged {
			all[i] = stored[0]
			stored = stored[1:]
		}
	}
	return all, nil
}

// loadStored returns cases from the underlying store as they were at the overlay's time, ignoring changes made in
// memory. Recently read cases come from a cache.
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

// readThrough returns the value for each key, in order, from the given cache. It fetches all cache misses with a single
// call of the callback, which must return one value per key. It then marks all the values as recently used.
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

	// Call Put even for values that were already cached, because Get does not protect a value from eviction.
	for i, key := range keys {
		recent.Put(key, values[i], 1)
	}
	return values, nil
}

// districtsOf returns the district names in keys. Only adjacent duplicates are removed.
func districtsOf(keys []store.Key) []string {
	districts := make([]string, len(keys))
	for i, key := range keys {
		districts[i] = key.District
	}
	return slices.Compact(districts)
}

// hidesEntries reports whether the overlay, which shows the store as of the time s.at, may have to hide some of a
// case's journal entries. That is so if the case has changed since then, or if [Overlay.EndAt] has set a last visible
// entry for the case.
//
// The row is the store's short record of the case, as of its latest entry. If the result is true, the row must be
// recomputed from the visible entries.
func (s *Overlay) hidesEntries(row *store.Row) bool {
	_, isCut := s.lastSeq[record.KeyOf(row)]
	exists := row.Seq != 0
	return exists && (isCut || row.At.After(s.at))
}

// asOf returns a stored case as it was at the point in time that s shows. It drops later journal entries, and any that
// [Overlay.EndAt] has hidden, and recomputes the case's Row from the rest. It returns the zero value if the case did
// not exist yet.
func (s *Overlay) asOf(stored store.Loaded) store.Loaded {
	if !s.hidesEntries(&stored.Row) {
		return stored
	}

	// Times in a journal never decrease, so cut the journal at the first hidden entry. A damaged entry before the cut
	// is kept, so that the replay below reports it.
	key := record.KeyOf(&stored.Row)
	isHidden := func(rec store.Record) bool {
		return s.isLater(rec) || s.isCutOff(key.District, rec)
	}
	visible := stored.Journal
	if end := slices.IndexFunc(visible, isHidden); end >= 0 {
		visible = slices.Clip(visible[:end])
	} else if s.lacksEntries(&stored) {
		return stored // replaying the journal will report the damage
	}
	if len(visible) == 0 {
		return store.Loaded{}
	}

	row, err := rowAfter(key, visible)
	if err != nil {
		// Damage to one case must not fail the whole load. Keep the stored row, because a zero row would mean that the
		// case does not exist.
		return store.Loaded{Row: stored.Row, Damage: err}
	}
	row.Number = stored.Number // the case number cannot be computed from the journal
	return store.Loaded{Row: row, Journal: visible}
}

// lacksEntries reports whether a case's journal is too damaged to show the case as it was in the past. [Overlay.asOf]
// rewinds a case by dropping its later entries, and calls lacksEntries if it finds none to drop. The result depends on
// why the case is being rewound:
//
//   - If [Overlay.EndAt] asked for the case as of a particular entry, that entry may simply be the latest. The result
//     is true only if damage ends the journal before that entry.
//   - Otherwise the store says that the case changed later. The entry for that change is missing, so the result is
//     true.
func (s *Overlay) lacksEntries(stored *store.Loaded) bool {
	last, isCut := s.lastSeq[record.KeyOf(&stored.Row)]
	if !isCut {
		return true
	}
	return stored.Damage != nil && int64(len(stored.Journal)) < last
}

// rowAfter rebuilds a case's row as it was at an earlier point. It replays the given records, which are the journal up
// to that point. The row's Number is not set, because the journal does not contain it.
func rowAfter(key store.Key, records []store.Record) (store.Row, error) {
	folded, err := record.FoldRecords(key, records)
	if err != nil {
		return store.Row{}, err
	}

	row, err := record.RowOf(folded.Case)
	if !folded.Case.Ended() { // Wake, the time of the next timer, is unknown, so make it due at once
		row.Wake = row.At
	}
	return row, err
}

// Journal implements [store.Cases]. It yields a case's journal entries after the given sequence number, including those
// that were committed in memory.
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
		// A damaged journal is truncated. Report the damage, or the caller would think that the journal is complete.
		if damage := loaded[0].Damage; damage != nil {
			yield(store.Record{}, damage)
		}
	}
}

// Rows implements [store.Cases]. It returns each case's row, as [Overlay.Load] does. Unlike Load, it usually reads no
// journal. It needs one only to rebuild an earlier row, when the stored row is newer than the overlay may show.
func (s *Overlay) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows := make([]store.Row, len(keys))
	var unknown []store.Key
	var places []int
	for i, key := range keys {
		if changed := s.changed(key); changed != nil {
			rows[i] = changed.Row
		} else if loaded, isLoaded := s.page.Get(key); isLoaded { // cached cases are already rewound
			rows[i] = loaded.Row
		} else {
			unknown = append(unknown, key)
			places = append(places, i)
		}
	}
	if len(unknown) == 0 {
		return rows, nil
	}

	// Note where the log ends before reading cases, so that later writes stay hidden. A query fires due timers in
	// memory, so if the scheduler then stored the same event, the query could see it twice.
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

// rewind modifies stored rows in place, so that they show their cases as of the overlay's time. A case that did not
// exist yet gets the zero row.
func (s *Overlay) rewind(ctx context.Context, rows []store.Row) error {
	var keys []store.Key
	places := map[store.Key][]int{} // the indexes in rows; a case may occur more than once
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

// List implements [store.Cases]. It returns the rows of up to query.Limit matching cases, sorted by case id. It merges
// the stored cases, as they were at the overlay's time, with the cases that were changed or opened in memory.
func (s *Overlay) List(ctx context.Context, query store.Query) ([]store.Row, error) {
	if query.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, query.Limit)
	}
	// Note where the log ends before reading cases, so that later writes stay hidden. Otherwise a timer fired by both
	// the scheduler and this query could appear in the log twice.
	if err := s.pinHeads(ctx, query.District); err != nil {
		return nil, err
	}

	// Do not let the underlying store filter by status, because a case may have had a different status at the overlay's
	// time.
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

		// Add the in-memory cases whose ids fall in this page's range. The last page covers all remaining ids, because
		// a child opened in memory may have a higher id than any stored case.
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

// unchangedRows filters one page of stored case rows for [Overlay.List]. An overlay shows the store as of a chosen
// time, so each row is first rewound to that time. The row is kept if its case then existed and matched query.Status.
// Cases that were changed in memory are omitted, because List adds those separately.
func (s *Overlay) unchangedRows(ctx context.Context, query *store.Query, page []store.Row) ([]store.Row, error) {
	isChanged := func(row store.Row) bool { return s.changed(record.KeyOf(&row)) != nil }
	rows := slices.DeleteFunc(slices.Clone(page), isChanged)
	if err := s.rewind(ctx, rows); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(rows, func(row store.Row) bool { return row.Seq == 0 || !matchesStatus(query, &row) }), nil
}

// changedRows returns the rows of the cases that were changed in memory and match the query's district and status.
// [Overlay.List] merges them into one page of stored cases, so only case ids in the range (after, upTo] are included.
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

// Followers implements [store.Cases]. It returns the ids of the later cases that refer back to a given case, such as an
// appeal against its decision or a repeated application. If the overlay shows a past time, it omits cases that were
// opened after that time.
func (s *Overlay) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	ids, err := s.Store.Followers(ctx, district, id)
	if err != nil {
		return nil, err
	}
	// If the overlay shows the present, only a case opened during the query could be too new. That is not worth reading
	// the rows for.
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
