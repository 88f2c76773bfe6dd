package overlay

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Overlay shows another store as it was at an instant, and keeps everything committed to
// it in memory. It never writes to the store below: it refuses with store.ErrReadOnly the
// writes that a query does not need. It is safe for concurrent use.
//
// An overlay serves one query, and spares it reads in two ways. It keeps the cases and private values that were read
// last, so code that takes cases one by one costs nothing more once their page is loaded. And it reads the head of each
// district once, and does not ask the store for what the head rules out.
type Overlay struct {
	store.Store // the store below; every method that writes is overridden

	at      time.Time
	past    bool
	lastSeq map[store.Key]int64 // later entries of these cases are hidden

	page    *cache.Recent[store.Key, store.Loaded]         // stored cases, as of the instant
	private *cache.Recent[store.Key, []store.PrivateValue] // as the store below has them

	mu        sync.Mutex
	districts map[string]store.District // as they were when first used; zero for one that did not exist
	cases     map[store.Key]*overlayCase
	log       map[string][]store.Record
	commands  map[uuid.UUID]store.Record
	erased    map[store.Key][]valueKey // the private values that are hidden
}

// overlayCase is a case that was changed in memory. It has its whole journal, and only the new private values.
type overlayCase struct {
	store.Loaded
	private []store.PrivateValue
}

// NewOverlay returns an overlay that hides everything later than at. If past is false, at
// is now, and only concurrent commits of others are later.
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

// EndAt hides the entries of a case after seq, and makes its row the fold of the others, whatever row is stored.
// Call it before using the overlay.
func (s *Overlay) EndAt(k store.Key, seq int64) { s.lastSeq[k] = seq }

// Close leaves the store below open.
func (s *Overlay) Close() error { return nil }

// Now returns the overlay's instant, as a virtual clock.
func (s *Overlay) Now(context.Context) (time.Time, bool, error) { return s.at, true, nil }

// Districts returns the districts as they were when the overlay first used them.
func (s *Overlay) Districts(ctx context.Context, names ...string) (all []store.District, err error) {
	if len(names) == 0 { // the caller asks for all districts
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
	// Like any store, the overlay returns each district once and sorted, and leaves out those that do not exist. Such
	// a one is pinned as the zero value.
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		district := s.districts[name]
		if district.Name == "" {
			continue
		}
		if s.past { // the other fields describe background work and summaries as they are now, not at the instant
			district = store.District{Name: name, Log: district.Log, ConfigLog: district.ConfigLog, Last: district.Last}
		}
		all = append(all, district)
	}
	return all, nil
}

// pinHeads reads the heads of districts, unless that is done, which fixes where their logs end.
// It must precede the reading of
// their cases: an entry that is written later would otherwise be both in the log and projected.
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

// pin keeps the heads that were found of the named districts.
func (s *Overlay) pin(names []string, found []store.District) {
	byName := make(map[string]store.District, len(found))
	for _, district := range found {
		byName[district.Name] = district
	}

	// Some of them may be pinned already, and the first one counts.
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if _, isPinned := s.districts[name]; !isPinned {
			s.districts[name] = byName[name]
		}
	}
}

// head returns the head of a district as it was when the overlay first used it. It is zero for an unknown district.
func (s *Overlay) head(ctx context.Context, district string) (store.District, error) {
	if err := s.pinHeads(ctx, district); err != nil {
		return store.District{}, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.districts[district], nil
}

// Commit keeps changes in memory.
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

// commit keeps one valid change, unless it repeats a command that is in memory, or conflicts. current is its case as
// it was loaded, which counts unless the case was changed in memory.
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
		changed.Journal = slices.Clip(changed.Journal) // others share the stored entries, so appending must copy them
	}
	// The instant is compared too, as in every store; see [store.Change].
	if changed.Seq != change.Expect || !changed.At.Equal(change.Since) {
		return store.Outcome{Kind: store.Conflict, Seq: changed.Seq, ConfigLog: change.ConfigLog}
	}

	// The log in memory continues the stored log from its pinned end.
	position := s.districts[key.District].Log + int64(len(s.log[key.District])) + 1
	for i, rec := range change.Entries {
		rec.Case = key.Case
		rec.Position = position + int64(i)
		rec.Bytes = bytes.Clone(rec.Bytes)
		changed.Journal = append(changed.Journal, rec)
		s.log[key.District] = append(s.log[key.District], rec)
		if rec.Command != uuid.Nil { // an entry that the engine wrote by itself, as for a timer, has no command id
			s.commands[rec.Command] = rec
		}
	}

	changed.Row = change.Row
	changed.private = append(changed.private, change.Private...)
	s.cases[key] = changed
	return store.Outcome{Kind: store.Won, Seq: change.Row.Seq, Count: change.Row.Number.Count, Position: position}
}

// changed returns a copy of a case that was changed in memory, or nil.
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

// isLater reports whether an entry is later than the overlay's instant. One that cannot be decoded is not, so that
// whoever reads its case finds the damage.
func (s *Overlay) isLater(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return false
	}
	return e.At.After(s.at)
}

// Log implements [store.Cases]. It yields the stored entries, and then those in memory. Hidden entries leave gaps in
// the positions.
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

// storedLog yields the log of the store below up to its pinned end. It leaves out the entries that [Overlay.EndAt]
// hides and, for a past instant, those that are later.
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
				// EndAt serves a query about a case as of an earlier entry, which must not fail over a damaged record
				// that it leaves out. The stored log ends here in any case.
				if !s.isCutOff(district, rec) {
					yield(rec, err)
				}
				return
			}
			if rec.Position > end { // it was written since, and the positions after end belong to the log in memory
				return
			}
			if s.isCutOff(district, rec) {
				continue
			}

			// For the present, the pinned end stands in for the instant, so no entry has to be decoded.
			isLater := s.past && s.isLater(rec)
			if !isLater && !yield(rec, nil) {
				return
			}
		}
	}
}

// isCutOff reports whether [Overlay.EndAt] hides a stored record.
func (s *Overlay) isCutOff(district string, rec store.Record) bool {
	last, isCut := s.lastSeq[store.Key{District: district, Case: rec.Case}]
	return isCut && rec.Seq > last
}

// Command implements [store.Cases].
func (s *Overlay) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	s.mu.Lock()
	rec, ok := s.commands[command]
	s.mu.Unlock()
	if ok {
		return rec, nil
	}
	return s.Store.Command(ctx, district, command)
}

// Due implements [store.Timers]. For the present, it leaves out cases that were changed in memory. For a past
// instant it returns every case that was open, because the timers of that time are unknown.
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
		// The stored row of a changed case is out of date: its timer may have fired in memory already.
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
	// These pages go by case id alone, so the time in the key is not read.
	return due, store.PageKey{At: now, Case: due[limit-1].Case}, true, nil
}

// ConfigLog implements [store.Registers]. For a past instant, it yields only the records made before that instant,
// which are those in force at it.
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

// Private implements [store.PrivateValues]. For a past instant it leaves out the values of hidden entries, and cannot
// bring back those that have been erased since.
func (s *Overlay) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	keys := store.Keys(district, ids)
	all, err := s.storedPrivate(ctx, keys)
	if err != nil {
		return nil, err
	}

	// A value belongs to an entry, and is hidden with it. For the present, only a concurrent commit or an entry after
	// the cut of EndAt can be hidden. The rows are not read for that, so the values of such entries stay in.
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
		// [Overlay.Erase] cannot delete from the store below, and only notes what to hide.
		isErased := func(v store.PrivateValue) bool { return slices.Contains(s.erased[key], valueKey{v.Seq, v.Name}) }
		all[i] = slices.DeleteFunc(all[i], isErased)
	}
	return all, nil
}

// storedPrivate returns the private values that the store below has of some cases of one district, in slices that the
// caller may change. It reads only those that were not read lately.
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

// valueKey identifies a private value within its case.
type valueKey struct {
	seq  int64
	name string
}

// Erase implements [store.PrivateValues] by hiding the values. The store below keeps them.
func (s *Overlay) Erase(
	ctx context.Context, district string, id uuid.UUID, through int64, names ...string,
) (int, error) {
	before, err := store.PrivateOf(ctx, s, district, id)
	if err != nil {
		return 0, err
	}

	key := store.Key{District: district, Case: id}
	s.mu.Lock()
	for _, value := range before {
		isNamed := len(names) == 0 || slices.Contains(names, value.Name)
		if isNamed && value.Seq <= through {
			s.erased[key] = append(s.erased[key], valueKey{value.Seq, value.Name})
		}
	}
	s.mu.Unlock()

	after, err := store.PrivateOf(ctx, s, district, id)
	return len(before) - len(after), err
}

// Cursor implements [store.Cursors]. For a past instant every cursor is 0.
func (s *Overlay) Cursor(ctx context.Context, district, reader string) (int64, error) {
	if s.past {
		return 0, nil
	}
	return s.Store.Cursor(ctx, district, reader)
}

// Cursors implements [store.Cursors], as Cursor does.
func (s *Overlay) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Cursors(ctx, districts...)
}

// Summaries implements [store.Summaries]. A past instant has no summaries.
func (s *Overlay) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Summaries(ctx, q)
}

// AwaitingAnswer implements [store.Summaries].
func (s *Overlay) AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.AwaitingAnswer(ctx, district, since)
}

// Outdated implements [store.Summaries].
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

// Append is refused.
func (s *Overlay) Append(context.Context, string, int64, []store.ConfigLogRecord) error {
	return store.ErrReadOnly
}

// PutDefinitions is refused.
func (s *Overlay) PutDefinitions(context.Context, []store.Definition) error { return store.ErrReadOnly }

// SetCursor is refused.
func (s *Overlay) SetCursor(context.Context, string, string, int64, int64) error {
	return store.ErrReadOnly
}

// Summarise is refused.
func (s *Overlay) Summarise(context.Context, string, string, int64, int64, []store.Summary) error {
	return store.ErrReadOnly
}

// Lease is refused.
func (s *Overlay) Lease(context.Context, string, uuid.UUID, time.Duration) (int64, error) {
	return 0, store.ErrReadOnly
}

// SetSecret is refused.
func (s *Overlay) SetSecret(context.Context, string, []byte) error { return store.ErrReadOnly }

// Advance is refused: the instant is fixed.
func (s *Overlay) Advance(context.Context, time.Time) error { return store.ErrReadOnly }

// PutItems is refused.
func (s *Overlay) PutItems(context.Context, string, []store.Item) error { return store.ErrReadOnly }
