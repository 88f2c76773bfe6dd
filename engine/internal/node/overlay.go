package node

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
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Overlay shows another store as of an instant. Safe for concurrent use.
type Overlay struct {
	store.Store // below; each method that writes there is replaced

	at      time.Time
	past    bool
	lastSeq map[store.Key]int64 // entries after these are left out

	mu        sync.Mutex
	districts []store.District // as they stood below when the overlay was made
	cases     map[store.Key]*overlayCase
	log       map[string][]store.Record
	commands  map[uuid.UUID]store.Record
	folded    map[store.Key]store.Row // what was folded anew, see then
	erased    map[store.Key][]string  // names of values that are no longer shown
}

// overlayCase is a case that changed in memory.
type overlayCase struct {
	row     store.Row
	entries []store.Record
	private []store.PrivateValue
}

// NewOverlay shows the store below as it stood at an instant: what bears a later one is
// left out. With past the instant may lie long ago; else it is now, and only what
// others commit meanwhile is later.
func NewOverlay(ctx context.Context, below store.Store, at time.Time, past bool) (*Overlay, error) {
	districts, err := below.Districts(ctx)
	return &Overlay{
		Store: below, at: at, past: past, lastSeq: map[store.Key]int64{}, districts: districts,
		cases: map[store.Key]*overlayCase{}, log: map[string][]store.Record{}, commands: map[uuid.UUID]store.Record{}, folded: map[store.Key]store.Row{}, erased: map[store.Key][]string{},
	}, err
}

// EndAt leaves out what a case went through after an entry.
func (s *Overlay) EndAt(k store.Key, seq int64) { s.lastSeq[k] = seq }

// Close leaves the store below open.
func (s *Overlay) Close() error { return nil }

// Now is the instant as of which the store is shown, as a virtual clock has it.
func (s *Overlay) Now(context.Context) (time.Time, bool, error) { return s.at, true, nil }

// Districts are those of the store below. Their logs end where they ended there when
// the overlay was made.
func (s *Overlay) Districts(context.Context) ([]store.District, error) {
	return slices.Clone(s.districts), nil
}

// logEnd is where the log of a district ended below.
func (s *Overlay) logEnd(district string) int64 {
	for _, d := range s.districts {
		if d.Name == district {
			return d.Log
		}
	}
	return 0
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

func (s *Overlay) commit(c *store.Change, stands *store.Row) store.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, there := s.commands[c.Command()]; there {
		return store.Outcome{Kind: store.Replayed, First: first}
	}
	k := keyOf(&c.Row)
	f := s.cases[k]
	if f == nil {
		f = &overlayCase{row: *stands}
	}
	if f.row.Seq != c.Expect || !f.row.At.Equal(c.Since) {
		return store.Outcome{Kind: store.Conflict, Seq: f.row.Seq, Register: c.Register}
	}
	first := s.logEnd(k.District) + int64(len(s.log[k.District])) + 1
	for i, e := range c.Entries {
		e.Case, e.Position, e.Bytes = k.Case, first+int64(i), bytes.Clone(e.Bytes)
		f.entries = append(f.entries, e)
		s.log[k.District] = append(s.log[k.District], e)
		if e.Command != uuid.Nil {
			s.commands[e.Command] = e
		}
	}
	f.row, f.private = c.Row, append(f.private, c.Private...)
	f.row.Doc = bytes.Clone(f.row.Doc)
	s.cases[k] = f
	return store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: c.Row.Number.Count, Position: first}
}

// changed is what a case became in memory, nil if nothing.
func (s *Overlay) changed(k store.Key) *overlayCase {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.cases[k]; f != nil {
		c := *f
		return &c
	}
	return nil
}

// Rows implements [store.Cases].
func (s *Overlay) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows, err := s.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	for i, k := range keys {
		if f := s.changed(k); f != nil {
			rows[i] = f.row
		} else if rows[i], err = s.rowAsOf(ctx, rows[i]); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// rowAsOf is a row of the store below as it stood at the instant, a zero one if there was
// no such case. One that is folded anew may wake at once: its wake-up is not known.
func (s *Overlay) rowAsOf(ctx context.Context, row store.Row) (store.Row, error) {
	k := keyOf(&row)
	last, ends := s.lastSeq[k]
	if row.Seq == 0 || !row.At.After(s.at) && (!ends || last >= row.Seq) {
		return row, nil
	}
	s.mu.Lock()
	then, known := s.folded[k]
	s.mu.Unlock()
	if known {
		return then, nil
	}
	then, err := s.fold(ctx, k)
	if err == nil {
		then.Number = row.Number
		s.mu.Lock()
		defer s.mu.Unlock()
		s.folded[k] = then
	}
	return then, err
}

func (s *Overlay) fold(ctx context.Context, k store.Key) (store.Row, error) {
	c := emptyCase(k)
	head, err := walkJournal(ctx, s, k, math.MaxInt64, func(e *casefile.Entry) error { return casefile.Apply(c, e) })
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
			if s.changed(keyOf(&page[i])) != nil {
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
	slices.SortFunc(found, func(a, b store.Row) int { return compareIDs(a.Case, b.Case) })
	return found[:min(q.Limit, len(found))], nil
}

// changedRows are the rows of cases that changed in memory, with ids after one and up to
// another.
func (s *Overlay) changedRows(q *store.Query, after, upTo uuid.UUID) (rows []store.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, f := range s.cases {
		if k.District == q.District && compareIDs(k.Case, after) > 0 && compareIDs(k.Case, upTo) <= 0 && matches(q, &f.row) {
			rows = append(rows, f.row)
		}
	}
	return rows
}

func matches(q *store.Query, r *store.Row) bool {
	return (q.Unit == "" || q.Unit == r.Unit) && (q.Officer == "" || q.Officer == r.Officer) &&
		(q.Status == store.AnyStatus || (q.Status == store.Ended) == (r.Outcome != ""))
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
	var then []uuid.UUID
	for i := range rows {
		if rows[i].Seq > 0 {
			then = append(then, ids[i])
		}
	}
	return then, err
}

// Journal implements [store.Cases].
func (s *Overlay) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	k := store.Key{District: district, Case: id}
	return func(yield func(store.Record, error) bool) {
		last, ends := s.lastSeq[k]
		f := s.changed(k)
		if f != nil && len(f.entries) > 0 {
			last, ends = f.entries[0].Seq-1, true
		}
		for rec, err := range s.Store.Journal(ctx, district, id, after) {
			if err == nil && ends && rec.Seq > last {
				break
			}
			later := false
			if err == nil {
				later, err = s.isLater(rec)
			}
			if later {
				break // in a journal no instant lies before that of an earlier entry
			}
			if !yield(rec, err) || err != nil {
				return
			}
		}
		if f != nil {
			for _, rec := range f.entries {
				if rec.Seq > after && !yield(rec, nil) {
					return
				}
			}
		}
	}
}

// isLater reports whether an entry bears an instant after that as of which the store is
// shown.
func (s *Overlay) isLater(rec store.Record) (bool, error) {
	e, err := record.DecodeEntry(rec)
	return err == nil && e.At.After(s.at), err
}

// Log implements [store.Cases]. What was left out leaves gaps.
func (s *Overlay) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		end := s.logEnd(district)
		for rec, err := range s.Store.Log(ctx, district, after) {
			if err == nil && rec.Position > end {
				break
			}
			later := false
			if err == nil && s.past {
				later, err = s.isLater(rec)
			}
			if last, ends := s.lastSeq[store.Key{District: district, Case: rec.Case}]; later || ends && rec.Seq > last {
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
	rec, there := s.commands[command]
	s.mu.Unlock()
	if there {
		return rec, nil
	}
	return s.Store.Command(ctx, district, command)
}

// Due implements [store.Timers], of what nothing was done about in memory. Of the past
// it returns every case that was open: none says by itself when it would have woken.
func (s *Overlay) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (due []store.Row, next store.PageKey, more bool, err error) {
	if !s.past {
		rows, next, more, err := s.Store.Due(ctx, district, after, now, limit)
		return slices.DeleteFunc(rows, func(r store.Row) bool { return s.changed(keyOf(&r)) != nil }), next, more, err
	}
	due, err = s.List(ctx, store.Query{District: district, Status: store.Open, After: after.Case, Limit: limit})
	if more = err == nil && len(due) == limit; more {
		after = store.PageKey{At: now, Case: due[limit-1].Case}
	}
	return due, after, more, err
}

// Register implements [store.Registers]: what was recorded before the instant, and so in
// force at it.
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

// Private implements [store.PrivateValues]. What was erased since is not there.
func (s *Overlay) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	k := store.Key{District: district, Case: id}
	all, err := s.Store.Private(ctx, district, id)
	if err != nil {
		return nil, err
	}
	if s.past {
		row, err := s.Store.Rows(ctx, []store.Key{k})
		if err == nil {
			row[0], err = s.rowAsOf(ctx, row[0])
		}
		if err != nil {
			return nil, err
		}
		all = slices.DeleteFunc(all, func(p store.PrivateValue) bool { return p.Seq > row[0].Seq })
	}
	if f := s.changed(k); f != nil {
		all = append(all, f.private...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(all, func(p store.PrivateValue) bool { return slices.Contains(s.erased[k], p.Name) }), nil
}

// Erase shows values of these names no longer. The store below still has them.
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

// Cursor implements [store.Cursors]. In the past no reader had come anywhere.
func (s *Overlay) Cursor(ctx context.Context, district, reader string) (int64, error) {
	if s.past {
		return 0, nil
	}
	return s.Store.Cursor(ctx, district, reader)
}

// Cursors implements [store.Cursors], as Cursor does.
func (s *Overlay) Cursors(ctx context.Context) (map[string]map[string]int64, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Cursors(ctx)
}

// Summaries implements [store.Summaries]. There are none of the past.
func (s *Overlay) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.Summaries(ctx, q)
}

// AwaitingAnswer implements [store.Summaries].
func (s *Overlay) AwaitingAnswer(ctx context.Context, district string) (map[uuid.UUID]string, error) {
	if s.past {
		return nil, nil
	}
	return s.Store.AwaitingAnswer(ctx, district)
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

// Advance is refused: the instant is that of the question.
func (s *Overlay) Advance(context.Context, time.Time) error { return store.ErrReadOnly }

// PutNotes is refused.
func (s *Overlay) PutNotes(context.Context, string, []store.Note) error { return store.ErrReadOnly }
