package overlay

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Overlay is a [store.Store] that shows an underlying store as it was at a fixed time, present or past. Commits to an
// Overlay stay in memory, so a query can fire overdue timers without writing to the database. Most other writes return
// [store.ErrReadOnly]. An Overlay is safe for concurrent use.
//
// Each Overlay serves one query. It caches recently read cases and their personal data. It reads each district's head
// (the [store.District] with its log positions) only once.
type Overlay struct {
	store.Store // the underlying store; every method that writes is overridden

	at      time.Time
	past    bool
	lastSeq map[store.Key]int64 // set by EndAt: the last visible entry of these cases

	page    *cache.Recent[store.Key, store.Loaded]         // recently read cases, as they were at the overlay's time
	private *cache.Recent[store.Key, []store.PrivateValue] // recently read personal data, as stored

	mu        sync.Mutex
	districts map[string]store.District // each district's head as first read; zero if the district did not exist
	cases     map[store.Key]*overlayCase
	log       map[string][]store.Record
	commands  map[uuid.UUID]store.Record
	erased    map[store.Key][]valueKey // the personal values that Erase has hidden
}

// overlayCase is a case that has been changed in an [Overlay]. It holds the whole journal, including the stored
// entries, but only those personal values that were added in memory.
type overlayCase struct {
	store.Loaded
	private []store.PrivateValue
}

// NewOverlay returns an [Overlay] that shows an underlying store as it was at a given time. Later journal entries are
// hidden.
//
// Pass true for a time in the past, and false for the present. Only an overlay of the present uses the stored timers,
// cursors and case summaries, because they have no history.
func NewOverlay(below store.Store, at time.Time, past bool) *Overlay {
	return &Overlay{
		Store:     below,
		at:        at,
		past:      past,
		lastSeq:   map[store.Key]int64{},
		districts: map[string]store.District{},
		cases:     map[store.Key]*overlayCase{},
		log:       map[string][]store.Record{},
		commands:  map[uuid.UUID]store.Record{},
		page:      cache.NewRecent[store.Key, store.Loaded](txn.PageWithRelatives),
		private:   cache.NewRecent[store.Key, []store.PrivateValue](txn.PageWithRelatives),
		erased:    map[store.Key][]valueKey{},
	}
}

// EndAt makes the overlay show a case as it was just after journal entry seq. Later entries are hidden, and the case's
// row is recomputed from the remaining entries. Call EndAt before using the overlay.
func (s *Overlay) EndAt(k store.Key, seq int64) { s.lastSeq[k] = seq }

// Close does nothing. The underlying store stays open.
func (s *Overlay) Close() error { return nil }

// Now returns the overlay's fixed time, and reports that the clock is virtual.
func (s *Overlay) Now(context.Context) (time.Time, bool, error) { return s.at, true, nil }

// Districts implements [store.Store]. It returns the log positions and cursors of the named districts, or of all
// districts if no names are given. Each district is read from the underlying store once and then remembered, so the
// whole query sees the same values.
func (s *Overlay) Districts(ctx context.Context, names ...string) (all []store.District, err error) {
	if len(names) == 0 { // no names means all districts
		heads, err := s.Store.Districts(ctx)
		if err != nil {
			return nil, err
		}
		for _, head := range heads {
			names = append(names, head.Name)
		}
		s.pin(names, heads)
	}

	if err := s.pinHeads(ctx, names...); err != nil {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	// As the interface requires, return the districts sorted and without duplicates. Omit districts that do not exist,
	// which are remembered as the zero value.
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		district := s.districts[name]
		if district.Name == "" {
			continue
		}
		if s.past { // clear the fields about background work and summaries, which describe only the present
			district = store.District{Name: name, Log: district.Log, ConfigLog: district.ConfigLog, Last: district.Last}
		}
		all = append(all, district)
	}
	return all, nil
}

// pinHeads records where the logs of the named districts currently end, so that [Overlay.Log] ignores entries that are
// appended later. A district that is already recorded keeps its position.
//
// Call pinHeads before reading any case of a district. A query that uses the overlay fires the case's due timers in
// memory. If the scheduler also fired one between the read and pinHeads, the log would show that timer's entry twice.
func (s *Overlay) pinHeads(ctx context.Context, names ...string) error {
	s.mu.Lock()
	unpinned := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, isPinned := s.districts[name]
		return isPinned
	})
	s.mu.Unlock()
	if len(unpinned) == 0 {
		return nil
	}

	found, err := s.Store.Districts(ctx, unpinned...)
	if err != nil {
		return err
	}
	s.pin(unpinned, found)
	return nil
}

// pin remembers the log positions of the named districts for the rest of the query. found is what the store returned
// for those names. If the store did not find a district, pin remembers the zero District for that name.
func (s *Overlay) pin(names []string, found []store.District) {
	byName := make(map[string]store.District, len(found))
	for _, district := range found {
		byName[district.Name] = district
	}

	// If a district is already remembered, keep the earlier value.
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if _, isPinned := s.districts[name]; !isPinned {
			s.districts[name] = byName[name]
		}
	}
}

// head returns a district's log positions and cursors as they were when the overlay first read them. It returns the
// zero District if the district does not exist.
func (s *Overlay) head(ctx context.Context, district string) (store.District, error) {
	if err := s.pinHeads(ctx, district); err != nil {
		return store.District{}, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.districts[district], nil
}

// Commit implements [store.Committer]. It applies the changes in memory only, where later reads through the overlay see
// them. Nothing is written to the underlying store.
func (s *Overlay) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	outcomes := make([]store.Outcome, len(changes))
	for i := range changes {
		change := &changes[i]
		current, err := s.Load(ctx, []store.Key{record.KeyOf(&change.Row)})
		if err != nil {
			return nil, err
		}

		if err := change.Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
			continue
		}
		outcomes[i] = s.commit(change, &current[0])
	}
	return outcomes, nil
}

// commit applies one validated change to a case in memory. The outcome is Replayed if the overlay has already applied
// the same command, and Conflict if the case has changed since the change was prepared.
//
// current is the case before the change. It is ignored if the overlay already has its own copy of the case.
func (s *Overlay) commit(change *store.Change, current *store.Loaded) store.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, ok := s.commands[change.Command()]; ok {
		return store.Outcome{Kind: store.Replayed, First: first}
	}

	key := record.KeyOf(&change.Row)
	changed := s.cases[key]
	if changed == nil {
		changed = &overlayCase{Loaded: *current}
		changed.Journal = slices.Clip(changed.Journal) // the journal is shared, so force append to copy it
	}
	// Compare the time as well as the sequence number, as every store must; see [store.Change].
	if changed.Seq != change.Expect || !changed.At.Equal(change.Since) {
		return store.Outcome{Kind: store.Conflict, Seq: changed.Seq, ConfigLog: change.ConfigLog}
	}

	// Positions in memory continue from where the stored log ended when the overlay first read it.
	position := s.districts[key.District].Log + int64(len(s.log[key.District])) + 1
	for i, rec := range change.Entries {
		rec.Case = key.Case
		rec.Position = position + int64(i)
		rec.Bytes = bytes.Clone(rec.Bytes)
		changed.Journal = append(changed.Journal, rec)
		s.log[key.District] = append(s.log[key.District], rec)
		// Entries that the engine writes by itself, such as for a timer, have no command id.
		if rec.Command != uuid.Nil {
			s.commands[rec.Command] = rec
		}
	}

	changed.Row = change.Row
	changed.private = append(changed.private, change.Private...)
	s.cases[key] = changed
	return store.Outcome{Kind: store.Won, Seq: change.Row.Seq, Count: change.Row.Number.Count, Position: position}
}

// changed returns a shallow copy of a case that has been changed in memory, or nil if the overlay has not changed that
// case.
func (s *Overlay) changed(k store.Key) *overlayCase {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := s.cases[k]
	if changed == nil {
		return nil
	}
	clone := *changed
	return &clone
}

// isLater reports whether a stored journal entry is dated after the overlay's time, and so must be hidden. It returns
// false if the entry cannot be decoded, so that the damage stays visible to whoever reads the case.
func (s *Overlay) isLater(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return false
	}
	return e.At.After(s.at)
}

// Log implements [store.Cases]. It yields a district's stored journal entries, followed by the entries that were
// committed to the overlay in memory. The positions can have gaps, because the overlay may hide stored entries. For
// example, an overlay that shows a past time hides all later entries.
func (s *Overlay) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range s.storedLog(ctx, district, after) {
			if err != nil {
				yield(rec, err)
				return
			}
			if !yield(rec, nil) {
				return
			}
		}

		s.mu.Lock()
		inMemory := s.log[district]
		s.mu.Unlock()
		for _, rec := range inMemory {
			if rec.Position > after && !yield(rec, nil) {
				return
			}
		}
	}
}

// storedLog yields the entries of a district's log in the underlying store, starting after the given position. It stops
// where the log ended when the overlay first read the district. It omits entries that [Overlay.EndAt] has hidden. If
// the overlay shows a past time, it also omits entries after that time.
func (s *Overlay) storedLog(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		head, err := s.head(ctx, district)
		if err != nil {
			yield(store.Record{}, err)
			return
		}
		end := head.Log
		if after >= end {
			return
		}

		for rec, err := range s.Store.Log(ctx, district, after) {
			if err != nil {
				// Ignore damage to an entry that EndAt has hidden, because a query about an earlier entry must not fail
				// over it. The stored log cannot be read beyond the error either way.
				if !s.isCutOff(district, rec) {
					yield(rec, err)
				}
				return
			}
			// Stop at entries that were written after the overlay first read the district. Entries committed in memory
			// use the same positions.
			if rec.Position > end {
				return
			}
			if s.isCutOff(district, rec) {
				continue
			}

			// Checking an entry's time means decoding it, so do that only for a past time. For the present, the
			// position check above is enough.
			isLater := s.past && s.isLater(rec)
			if !isLater && !yield(rec, nil) {
				return
			}
		}
	}
}

// isCutOff reports whether [Overlay.EndAt] has hidden a stored journal entry. EndAt shows a case as it was at a chosen
// entry, by hiding all of the case's later entries.
func (s *Overlay) isCutOff(district string, rec store.Record) bool {
	last, isCut := s.lastSeq[store.Key{District: district, Case: rec.Case}]
	return isCut && rec.Seq > last
}

// Command implements [store.Cases]. It returns the journal entry that was written for the command with the given id. It
// looks in memory first, and then in the underlying store.
func (s *Overlay) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	s.mu.Lock()
	rec, ok := s.commands[command]
	s.mu.Unlock()
	if ok {
		return rec, nil
	}
	return s.Store.Command(ctx, district, command)
}

// Due implements [store.Timers]. It returns one page of the cases that may have a timer due at or before now.
//
// If the overlay shows the present, Due omits cases that were changed in memory. If the overlay shows a past time, Due
// returns every case that was open then, because the store does not record which timers were due in the past.
func (s *Overlay) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (
	due []store.Row, next store.PageKey, more bool, err error,
) {
	if !s.past {
		head, err := s.head(ctx, district)
		if err != nil {
			return nil, after, false, err
		}
		if !head.MayHaveDue(now) {
			return nil, after, false, nil
		}

		due, next, more, err = s.Store.Due(ctx, district, after, now, limit)
		// Omit changed cases, because their stored rows are out of date: the timer may already have fired in memory.
		isChanged := func(row store.Row) bool { return s.changed(record.KeyOf(&row)) != nil }
		return slices.DeleteFunc(due, isChanged), next, more, err
	}

	due, err = s.List(ctx, store.Query{District: district, Status: store.Open, After: after.Case, Limit: limit})
	if err != nil {
		return nil, after, false, err
	}
	if len(due) < limit {
		return due, after, false, nil
	}
	// These pages are ordered by case id alone, so the At field of the key is not used.
	return due, store.PageKey{At: now, Case: due[limit-1].Case}, true, nil
}

// ConfigLog implements [store.ConfigLogs]. It yields the records of a district's configuration log after the given
// position. If the overlay shows a past time, it yields only the records made strictly before that time, because a
// record takes effect just after it is made.
func (s *Overlay) ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
	return func(yield func(store.ConfigLogRecord, error) bool) {
		for rec, err := range s.Store.ConfigLog(ctx, district, after) {
			if err != nil {
				yield(rec, err)
				return
			}
			if s.past && !rec.At.Before(s.at) {
				return
			}
			if !yield(rec, nil) {
				return
			}
		}
	}
}

// Private implements [store.PrivateValues]. It returns the personal data of each case in ids, including values that
// were added in memory, and excluding values hidden by [Overlay.Erase].
//
// If the overlay shows a past time, Private omits the values of later entries. It cannot bring back values that have
// been erased from the store since that time.
func (s *Overlay) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	keys := store.Keys(district, ids)
	all, err := s.storedPrivate(ctx, keys)
	if err != nil {
		return nil, err
	}

	// For a past time, drop the values that later journal entries added. For the present, skip this check, because it
	// has to read the cases. Values from a concurrent commit, or from an entry hidden by EndAt, then stay visible.
	if s.past {
		stored, err := s.loadStored(ctx, keys)
		if err != nil {
			return nil, err
		}
		for i := range all {
			all[i] = slices.DeleteFunc(all[i], func(v store.PrivateValue) bool { return v.Seq > stored[i].Seq })
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for i, key := range keys {
		if changed := s.cases[key]; changed != nil {
			all[i] = append(all[i], changed.private...)
		}
		// [Overlay.Erase] cannot delete from the underlying store, so filter out the values that it has marked.
		isErased := func(v store.PrivateValue) bool { return slices.Contains(s.erased[key], valueKey{v.Seq, v.Name}) }
		all[i] = slices.DeleteFunc(all[i], isErased)
	}
	return all, nil
}

// storedPrivate returns each case's personal data from the underlying store, using a cache of recent reads. All keys
// must belong to the same district. The returned slices are copies, which the caller may modify.
func (s *Overlay) storedPrivate(ctx context.Context, keys []store.Key) ([][]store.PrivateValue, error) {
	all, err := readThrough(s.private, keys, func(unknown []store.Key) ([][]store.PrivateValue, error) {
		ids := make([]uuid.UUID, len(unknown))
		for i, key := range unknown {
			ids[i] = key.Case
		}
		return s.Store.Private(ctx, unknown[0].District, ids)
	})
	for i := range all {
		all[i] = slices.Clone(all[i])
	}
	return all, err
}

// valueKey identifies one personal value within a case, by the sequence number of its journal entry and its name.
type valueKey struct {
	seq  int64
	name string
}

// Erase implements [store.PrivateValues] without deleting anything from the underlying store. It hides a case's
// personal values from later reads through the overlay, and returns how many values it hid.
func (s *Overlay) Erase(
	ctx context.Context, district string, id uuid.UUID, first, last int64, names ...string,
) (int, error) {
	before, err := store.PrivateOf(ctx, s, district, id)
	if err != nil {
		return 0, err
	}

	key := store.Key{District: district, Case: id}
	s.mu.Lock()
	for _, value := range before {
		isNamed := len(names) == 0 || slices.Contains(names, value.Name)
		if isNamed && first <= value.Seq && value.Seq <= last {
			s.erased[key] = append(s.erased[key], valueKey{value.Seq, value.Name})
		}
	}
	s.mu.Unlock()

	after, err := store.PrivateOf(ctx, s, district, id)
	return len(before) - len(after), err
}

// Cursor implements [store.Cursors]. It returns how far a background task has read a district's log. If the overlay
// shows a past time, it returns 0, because the stored cursors describe only the present.
func (s *Overlay) Cursor(ctx context.Context, district, reader string) (int64, error) {
	if s.past {
		return 0, nil
	}
	return s.Store.Cursor(ctx, district, reader)
}

// Cursors implements [store.Cursors]. It returns how far each background task has read the logs of the given districts.
// If the overlay shows a past time, it returns nil, because the stored positions describe only the present.
func (s *Overlay) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Cursors(ctx, districts...)
}

// Summaries implements [store.Summaries]. It returns the stored case summaries that match q. Summaries are the
// precomputed rows that lists and reports read.
//
// They describe only the present, so the result is nil if the overlay shows a past time. Such a query must read the
// journals instead, so it gets slower as history grows (an exception to law 9 in the documentation of package engine).
func (s *Overlay) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Summaries(ctx, q)
}

// AwaitingAnswer implements [store.Summaries]. For each case with a finding (such as lateness) that still needs a
// response, it returns who has yet to respond. If the overlay shows a past time, it returns nil, because the stored
// case summaries describe only the present.
func (s *Overlay) AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.AwaitingAnswer(ctx, district, since)
}

// Outdated implements [store.Summaries]. It returns the ids of the cases whose stored summaries need recomputing. The
// edition parameter is the current version number of summaries. A summary is outdated if it has a lower number, or if
// its time for a refresh has come.
//
// It skips the database query if the district is known to have no such cases. It returns nil if the overlay shows a
// past time, because summaries are not used then.
func (s *Overlay) Outdated(
	ctx context.Context, district string, edition int64, now time.Time, limit int,
) ([]uuid.UUID, error) {
	if s.past {
		return nil, nil
	}

	head, err := s.head(ctx, district)
	if err != nil {
		return nil, err
	}
	if !head.HasOutdated(edition, now) {
		return nil, nil
	}
	return s.Store.Outdated(ctx, district, edition, now, limit)
}

// Append returns [store.ErrReadOnly].
func (s *Overlay) Append(context.Context, string, int64, []store.ConfigLogRecord, ...store.Item) error {
	return store.ErrReadOnly
}

// PutDefinitions returns [store.ErrReadOnly].
func (s *Overlay) PutDefinitions(context.Context, []store.Definition) error { return store.ErrReadOnly }

// SetCursor returns [store.ErrReadOnly].
func (s *Overlay) SetCursor(context.Context, string, string, int64, int64) error {
	return store.ErrReadOnly
}

// Summarise returns [store.ErrReadOnly].
func (s *Overlay) Summarise(context.Context, string, string, int64, int64, []store.Summary) error {
	return store.ErrReadOnly
}

// Lease returns [store.ErrReadOnly].
func (s *Overlay) Lease(context.Context, string, uuid.UUID, time.Duration) (int64, error) {
	return 0, store.ErrReadOnly
}

// SetSecret returns [store.ErrReadOnly].
func (s *Overlay) SetSecret(context.Context, string, []byte) error { return store.ErrReadOnly }

// Advance returns [store.ErrReadOnly], because the overlay's time is fixed.
func (s *Overlay) Advance(context.Context, time.Time) error { return store.ErrReadOnly }

// PutItems returns [store.ErrReadOnly].
func (s *Overlay) PutItems(context.Context, string, []store.Item) error { return store.ErrReadOnly }

// SwapItems returns [store.ErrReadOnly].
func (s *Overlay) SwapItems(context.Context, string, []store.Swap) ([]bool, error) {
	return nil, store.ErrReadOnly
}
