package projection

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/txn"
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
		Store: below, at: at, past: past, lastSeq: map[store.Key]int64{}, districts: map[string]store.District{},
		cases: map[store.Key]*overlayCase{}, log: map[string][]store.Record{}, commands: map[uuid.UUID]store.Record{},
		folded: map[store.Key]store.Row{}, erased: map[store.Key][]string{},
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
	if len(names) == 0 {
		listings, err := s.Directory(ctx)
		if err != nil {
			return nil, err
		}
		for _, l := range listings {
			names = append(names, l.Name)
		}
	}
	if err := s.use(ctx, names...); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if d := s.districts[name]; d.Name != "" {
			all = append(all, d)
		}
	}
	return all, nil
}

// use fixes where the logs of districts end, unless that is done. It must precede the reading of
// their cases: an entry that is written later would otherwise be both in the log and projected.
func (s *Overlay) use(ctx context.Context, names ...string) error {
	s.mu.Lock()
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, isUsed := s.districts[name]
		return isUsed
	})
	s.mu.Unlock()
	if len(names) == 0 {
		return nil
	}
	found, err := s.Store.Districts(ctx, names...)
	if err != nil {
		return err
	}
	byName := make(map[string]store.District, len(found))
	for _, d := range found {
		byName[d.Name] = d
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if _, isUsed := s.districts[name]; !isUsed {
			s.districts[name] = byName[name]
		}
	}
	return nil
}

// Commit keeps changes in memory.
func (s *Overlay) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	outcomes := make([]store.Outcome, len(changes))
	for i := range changes {
		c := &changes[i]
		row, err := store.Case(ctx, s, c.Row.District, c.Row.Case)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if err := c.Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
			continue
		}
		outcomes[i] = s.commit(c, &row)
	}
	return outcomes, nil
}

func (s *Overlay) commit(c *store.Change, current *store.Row) store.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, ok := s.commands[c.Command()]; ok {
		return store.Outcome{Kind: store.Replayed, First: first}
	}
	k := record.KeyOf(&c.Row)
	changed := s.cases[k]
	if changed == nil {
		changed = &overlayCase{row: *current}
	}
	if changed.row.Seq != c.Expect || !changed.row.At.Equal(c.Since) {
		return store.Outcome{Kind: store.Conflict, Seq: changed.row.Seq, Register: c.Register}
	}
	first := s.districts[k.District].Log + int64(len(s.log[k.District])) + 1
	for i, e := range c.Entries {
		e.Case = k.Case
		e.Position = first + int64(i)
		e.Bytes = bytes.Clone(e.Bytes)
		changed.entries = append(changed.entries, e)
		s.log[k.District] = append(s.log[k.District], e)
		if e.Command != uuid.Nil {
			s.commands[e.Command] = e
		}
	}
	changed.row = c.Row
	changed.private = append(changed.private, c.Private...)
	changed.row.Doc = bytes.Clone(changed.row.Doc)
	s.cases[k] = changed
	return store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: c.Row.Number.Count, Position: first}
}

// changed returns a copy of a case that was changed in memory, or nil.
func (s *Overlay) changed(k store.Key) *overlayCase {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.cases[k]; f != nil {
		clone := *f
		return &clone
	}
	return nil
}

// Rows implements [store.Cases].
func (s *Overlay) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.District
	}
	if err := s.use(ctx, slices.Compact(names)...); err != nil {
		return nil, err
	}
	rows, err := s.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	for i, k := range keys {
		if changed := s.changed(k); changed != nil {
			rows[i] = changed.row
		} else if rows[i], err = s.rowAsOf(ctx, rows[i]); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// rowAsOf returns a row of the store below as it was at the instant, or a zero row if the case
// did not exist yet. The next timer of a refolded case is unknown, so its row is due at once.
func (s *Overlay) rowAsOf(ctx context.Context, row store.Row) (store.Row, error) {
	k := record.KeyOf(&row)
	_, isCut := s.lastSeq[k]
	if row.Seq == 0 || !row.At.After(s.at) && !isCut {
		return row, nil
	}
	s.mu.Lock()
	folded, ok := s.folded[k]
	s.mu.Unlock()
	if ok {
		return folded, nil
	}
	folded, err := s.fold(ctx, k)
	if err != nil {
		return folded, err
	}
	folded.Number = row.Number
	s.mu.Lock()
	defer s.mu.Unlock()
	s.folded[k] = folded
	return folded, nil
}

func (s *Overlay) fold(ctx context.Context, k store.Key) (store.Row, error) {
	c := record.EmptyCase(k)
	head, err := txn.WalkJournal(ctx, s, k, math.MaxInt64, func(e *casefile.Entry) error { return casefile.Apply(c, e) })
	if err != nil || c.Seq == 0 {
		return store.Row{}, err
	}
	row, err := record.EncodeCase(c, head)
	if !c.Ended() {
		row.Wake = c.At
	}
	return row, err
}

// List implements [store.Cases].
func (s *Overlay) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if q.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, q.Limit)
	}
	if err := s.use(ctx, q.District); err != nil {
		return nil, err
	}
	var found []store.Row
	below := store.Query{District: q.District, After: q.After, Limit: q.Limit}
	for more := true; more && len(found) < q.Limit; {
		page, err := s.Store.List(ctx, below)
		if err != nil {
			return nil, err
		}
		more = len(page) == below.Limit
		upTo := uuid.Max
		if more {
			upTo = page[len(page)-1].Case
		}
		for i := range page {
			if s.changed(record.KeyOf(&page[i])) != nil {
				continue
			}
			row, err := s.rowAsOf(ctx, page[i])
			if err != nil {
				return nil, err
			}
			if row.Seq > 0 && matches(&q, &row) {
				found = append(found, row)
			}
		}
		found = append(found, s.changedRows(&q, below.After, upTo)...)
		below.After = upTo
	}
	slices.SortFunc(found, func(a, b store.Row) int { return record.CompareIDs(a.Case, b.Case) })
	return found[:min(q.Limit, len(found))], nil
}

// changedRows returns the matching rows that were changed in memory and whose ids are in
// (after, upTo].
func (s *Overlay) changedRows(q *store.Query, after, upTo uuid.UUID) (rows []store.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, changed := range s.cases {
		if k.District == q.District && record.CompareIDs(k.Case, after) > 0 && record.CompareIDs(k.Case, upTo) <= 0 && matches(q, &changed.row) {
			rows = append(rows, changed.row)
		}
	}
	return rows
}

func matches(q *store.Query, r *store.Row) bool {
	return q.Status == store.AnyStatus || (q.Status == store.Ended) == (r.Outcome != "")
}

// Followers implements [store.Cases].
func (s *Overlay) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	ids, err := s.Store.Followers(ctx, district, id)
	if err != nil || !s.past {
		return ids, err
	}
	keys := make([]store.Key, len(ids))
	for i := range ids {
		keys[i] = store.Key{District: district, Case: ids[i]}
	}
	rows, err := s.Rows(ctx, keys)
	var existing []uuid.UUID
	for i := range rows {
		if rows[i].Seq > 0 {
			existing = append(existing, ids[i])
		}
	}
	return existing, err
}

// Journal implements [store.Cases].
func (s *Overlay) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	k := store.Key{District: district, Case: id}
	return func(yield func(store.Record, error) bool) {
		last, isCut := s.lastSeq[k]
		changed := s.changed(k)
		if changed != nil && len(changed.entries) > 0 {
			last, isCut = changed.entries[0].Seq-1, true
		}
		for rec, err := range s.Store.Journal(ctx, district, id, after) {
			if err != nil {
				yield(rec, err)
				return
			}
			if isCut && rec.Seq > last {
				break
			}
			later, err := s.isLater(rec)
			if later {
				break // the instants of a journal never decrease
			}
			if !yield(rec, err) || err != nil {
				return
			}
		}
		if changed != nil {
			for _, rec := range changed.entries {
				if rec.Seq > after && !yield(rec, nil) {
					return
				}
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
	return err == nil && e.At.After(s.at), err
}

// Log implements [store.Cases]. Hidden entries leave gaps in the positions.
func (s *Overlay) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		if err := s.use(ctx, district); err != nil {
			yield(store.Record{}, err)
			return
		}
		s.mu.Lock()
		end := s.districts[district].Log
		s.mu.Unlock()
		for rec, err := range s.Store.Log(ctx, district, after) {
			if err == nil && rec.Position > end {
				break
			}
			later := false
			if err == nil && s.past {
				later, err = s.isLater(rec)
			}
			if last, isCut := s.lastSeq[store.Key{District: district, Case: rec.Case}]; later || isCut && rec.Seq > last {
				continue
			}
			if !yield(rec, err) || err != nil {
				return
			}
		}
		s.mu.Lock()
		own := s.log[district]
		s.mu.Unlock()
		for _, rec := range own {
			if rec.Position > after && !yield(rec, nil) {
				return
			}
		}
	}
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

// Due implements [store.Timers]. It leaves out cases that were changed in memory. For a past
// instant it returns every case that was open, because the timers of that time are unknown.
func (s *Overlay) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (
	due []store.Row, next store.PageKey, more bool, err error,
) {
	if !s.past {
		rows, next, more, err := s.Store.Due(ctx, district, after, now, limit)
		return slices.DeleteFunc(rows, func(r store.Row) bool { return s.changed(record.KeyOf(&r)) != nil }), next, more, err
	}
	due, err = s.List(ctx, store.Query{District: district, Status: store.Open, After: after.Case, Limit: limit})
	if more = err == nil && len(due) == limit; more {
		after = store.PageKey{At: now, Case: due[limit-1].Case}
	}
	return due, after, more, err
}

// Register implements [store.Registers]. It yields the records made before the instant,
// which are those in force at it.
func (s *Overlay) Register(ctx context.Context, district string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return func(yield func(store.RegisterRecord, error) bool) {
		for rec, err := range s.Store.Register(ctx, district, after) {
			if err == nil && s.past && !rec.At.Before(s.at) {
				return
			}
			if !yield(rec, err) || err != nil {
				return
			}
		}
	}
}

// Private implements [store.PrivateValues]. Values that were erased later are missing, too.
func (s *Overlay) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	k := store.Key{District: district, Case: id}
	all, err := s.Store.Private(ctx, district, id)
	if err != nil {
		return nil, err
	}
	if s.past {
		row, err := s.Store.Rows(ctx, []store.Key{k})
		if err != nil {
			return nil, err
		}
		row[0], err = s.rowAsOf(ctx, row[0])
		if err != nil {
			return nil, err
		}
		all = slices.DeleteFunc(all, func(p store.PrivateValue) bool { return p.Seq > row[0].Seq })
	}
	if changed := s.changed(k); changed != nil {
		all = append(all, changed.private...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(all, func(p store.PrivateValue) bool { return slices.Contains(s.erased[k], p.Name) }), nil
}

// Erase hides the values with these names. The store below keeps them.
func (s *Overlay) Erase(ctx context.Context, district string, id uuid.UUID, names ...string) (int, error) {
	before, err := s.Private(ctx, district, id)
	if err != nil {
		return 0, err
	}
	k := store.Key{District: district, Case: id}
	s.mu.Lock()
	for _, p := range before {
		if len(names) == 0 || slices.Contains(names, p.Name) {
			s.erased[k] = append(s.erased[k], p.Name)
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
func (s *Overlay) Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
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
