package projection

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Overlay shows another store as it was at an instant, and keeps everything committed to
// it in memory. It never writes to the store below: it refuses with store.ErrReadOnly the
// writes that a query does not need. It is safe for concurrent use.
type Overlay struct {
	store.Store // the store below; every method that writes is overridden

	at      time.Time
	past    bool
	lastSeq map[store.Key]int64 // later entries of these cases are hidden

	mu        sync.Mutex
	districts map[string]store.District // as they were when first used; zero for one that did not exist
	cases     map[store.Key]*overlayCase
	log       map[string][]store.Record
	commands  map[uuid.UUID]store.Record
	folded    map[store.Key]store.Row // cache of rowAsOf
	erased    map[store.Key][]string  // names of the private values that are hidden
}

// overlayCase is a case that was changed in memory, with its new entries and private values.
type overlayCase struct {
	row     store.Row
	entries []store.Record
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
		folded:    map[store.Key]store.Row{},
		erased:    map[store.Key][]string{},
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
	// No names means all. They come from the directory, so that each district is pinned by name like any other.
	if len(names) == 0 {
		listings, err := s.Directory(ctx)
		if err != nil {
			return nil, err
		}
		for _, listing := range listings {
			names = append(names, listing.Name)
		}
	}
	if err := s.pinLogEnds(ctx, names...); err != nil {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	// Like any store, the overlay returns each district once and sorted, and leaves out those that do not exist. Such
	// a one is pinned as the zero value.
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if district := s.districts[name]; district.Name != "" {
			all = append(all, district)
		}
	}
	return all, nil
}

// pinLogEnds fixes where the logs of districts end, unless that is done. It must precede the reading of
// their cases: an entry that is written later would otherwise be both in the log and projected.
func (s *Overlay) pinLogEnds(ctx context.Context, names ...string) error {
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
	byName := make(map[string]store.District, len(found))
	for _, district := range found {
		byName[district.Name] = district
	}

	// A concurrent call may have pinned some of them meanwhile, and the first one counts.
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range unpinned {
		if _, isPinned := s.districts[name]; !isPinned {
			s.districts[name] = byName[name]
		}
	}
	return nil
}

// Commit keeps changes in memory.
func (s *Overlay) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	outcomes := make([]store.Outcome, len(changes))
	for i := range changes {
		change := &changes[i]
		current, err := store.Case(ctx, s, change.Row.District, change.Row.Case)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // an opening has no row yet
			return nil, err
		}

		if err := change.Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
			continue
		}
		outcomes[i] = s.commit(change, &current)
	}
	return outcomes, nil
}

// commit keeps one valid change, unless it repeats a command that is in memory, or conflicts. current is the row of its
// case, which counts unless the case was changed in memory.
func (s *Overlay) commit(change *store.Change, current *store.Row) store.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, ok := s.commands[change.Command()]; ok {
		return store.Outcome{Kind: store.Replayed, First: first}
	}

	key := record.KeyOf(&change.Row)
	changed := s.cases[key]
	if changed == nil {
		changed = &overlayCase{row: *current}
	}
	// The instant is compared too, as in every store; see [store.Change].
	if changed.row.Seq != change.Expect || !changed.row.At.Equal(change.Since) {
		return store.Outcome{Kind: store.Conflict, Seq: changed.row.Seq, Register: change.Register}
	}

	// The log in memory continues the stored log from its pinned end.
	position := s.districts[key.District].Log + int64(len(s.log[key.District])) + 1
	for i, rec := range change.Entries {
		rec.Case = key.Case
		rec.Position = position + int64(i)
		rec.Bytes = bytes.Clone(rec.Bytes)
		changed.entries = append(changed.entries, rec)
		s.log[key.District] = append(s.log[key.District], rec)
		if rec.Command != uuid.Nil {
			s.commands[rec.Command] = rec
		}
	}

	changed.row = change.Row
	changed.row.Doc = bytes.Clone(change.Row.Doc)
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

// Journal implements [store.Cases]. It yields the stored entries that are not hidden, and then those in memory.
func (s *Overlay) Journal(
	ctx context.Context, district string, id uuid.UUID, after int64,
) iter.Seq2[store.Record, error] {
	key := store.Key{District: district, Case: id}
	return func(yield func(store.Record, error) bool) {
		var inMemory []store.Record
		if changed := s.changed(key); changed != nil {
			inMemory = changed.entries
		}

		// The entries in memory take the place of any that were stored under the same seqs meanwhile.
		lastStored, isCut := s.lastSeq[key]
		if len(inMemory) > 0 {
			lastStored = inMemory[0].Seq - 1
			isCut = true
		}

		for rec, err := range s.Store.Journal(ctx, district, id, after) {
			if err != nil {
				yield(rec, err)
				return
			}
			if isCut && rec.Seq > lastStored {
				break
			}

			isLater, err := s.isLater(rec)
			if err != nil {
				yield(rec, err)
				return
			}
			if isLater {
				break // the instants of a journal never decrease
			}
			if !yield(rec, nil) {
				return
			}
		}

		for _, rec := range inMemory {
			if rec.Seq > after && !yield(rec, nil) {
				return
			}
		}
	}
}

// Journals implements [store.Cases].
func (s *Overlay) Journals(ctx context.Context, district string, ids []uuid.UUID) ([][]store.Record, error) {
	journals := make([][]store.Record, len(ids))
	for i, id := range ids {
		for rec, err := range s.Journal(ctx, district, id, 0) {
			if err != nil {
				return nil, err
			}
			journals[i] = append(journals[i], rec)
		}
	}
	return journals, nil
}

// isLater reports whether an entry is later than the overlay's instant.
func (s *Overlay) isLater(rec store.Record) (bool, error) {
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return false, err
	}
	return e.At.After(s.at), nil
}

// Log implements [store.Cases]. Hidden entries leave gaps in the positions.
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

// storedLog yields the log of the store below up to its pinned end, without the entries that are hidden.
func (s *Overlay) storedLog(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		if err := s.pinLogEnds(ctx, district); err != nil {
			yield(store.Record{}, err)
			return
		}
		s.mu.Lock()
		end := s.districts[district].Log
		s.mu.Unlock()

		for rec, err := range s.Store.Log(ctx, district, after) {
			if err != nil {
				// A query about a case as of an earlier entry must not fail over a later record, which it leaves out.
				if !s.isCutOff(district, rec) { // a corrupt record that is hidden only ends the stored log
					yield(rec, err)
				}
				return
			}
			if rec.Position > end {
				return
			}
			if s.isCutOff(district, rec) {
				continue
			}

			// For the present, the pinned end is the only limit, so no entry has to be decoded.
			isLater := false
			if s.past {
				isLater, err = s.isLater(rec)
			}
			if err != nil {
				yield(rec, err)
				return
			}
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
		due, next, more, err = s.Store.Due(ctx, district, after, now, limit)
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
	return due, store.PageKey{At: now, Case: due[limit-1].Case}, true, nil
}

// Register implements [store.Registers]. For a past instant, it yields only the records made before that instant,
// which are those in force at it.
func (s *Overlay) Register(ctx context.Context, district string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return func(yield func(store.RegisterRecord, error) bool) {
		for rec, err := range s.Store.Register(ctx, district, after) {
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
func (s *Overlay) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	key := store.Key{District: district, Case: id}
	values, err := s.Store.Private(ctx, district, id)
	if err != nil {
		return nil, err
	}

	// A value belongs to an entry, and is hidden with it. For the present the read of the row is spared, so the values
	// of a concurrent commit stay in, and so do those of the entries that EndAt hides. [record.Find] goes by
	// commitment, so it does not take them for the values of a visible entry.
	if s.past {
		stored, err := s.Store.Rows(ctx, []store.Key{key})
		if err != nil {
			return nil, err
		}
		row, err := s.rowAsOf(ctx, stored[0])
		if err != nil {
			return nil, err
		}
		values = slices.DeleteFunc(values, func(v store.PrivateValue) bool { return v.Seq > row.Seq })
	}

	if changed := s.changed(key); changed != nil {
		values = append(values, changed.private...)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	isErased := func(v store.PrivateValue) bool { return slices.Contains(s.erased[key], v.Name) }
	return slices.DeleteFunc(values, isErased), nil
}

// Erase hides the values with these names, or all if none is named. The store below keeps them.
func (s *Overlay) Erase(ctx context.Context, district string, id uuid.UUID, names ...string) (int, error) {
	before, err := s.Private(ctx, district, id)
	if err != nil {
		return 0, err
	}

	key := store.Key{District: district, Case: id}
	s.mu.Lock()
	for _, value := range before {
		if len(names) == 0 || slices.Contains(names, value.Name) {
			s.erased[key] = append(s.erased[key], value.Name)
		}
	}
	s.mu.Unlock()

	after, err := s.Private(ctx, district, id)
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
	return s.Store.Outdated(ctx, district, edition, now, limit)
}

// Append is refused.
func (s *Overlay) Append(context.Context, string, int64, []store.RegisterRecord) error {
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
