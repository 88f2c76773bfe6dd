package storetest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var _ store.Store = (*Faulty)(nil)

// ErrInjected is what a call fails with on purpose, as an ErrUnavailable.
var ErrInjected = errors.New("injected fault")

// Fault says which call goes wrong, and how.
type Fault struct {
	// Call is which one, counted from 1 at Inject. 0 injects nothing.
	Call int
	// Op is the name of the method that counts ("Commit"); "" counts all.
	Op string
	// After lets the effect take place and loses the answer.
	After bool
	// Hang waits until the context of the call ends, instead of failing at
	// once. A call whose context cannot end would hang for ever.
	Hang bool
	// Persistent fails every later call, too, as a store that is gone does.
	Persistent bool
}

// Faulty wraps a store, counts the calls made to it, and fails or hangs the nth of them, before
// or after its effect. It is safe for concurrent use.
//
// A test runs an operation once to count its calls, then once for each call, on a fresh store:
//
//	f := storetest.NewFaulty(inner)
//	f.Inject(storetest.Fault{Call: 3, After: true}) // the third call from now
//	err := operation(f)                             // takes effect, but the result is lost
//	retry(inner)                                    // must return the same result
type Faulty struct {
	inner store.Store

	mu     sync.Mutex
	fault  Fault
	seen   int // calls that count for the fault, since Inject
	ops    []string
	struck bool
}

// NewFaulty returns a store that passes every call on to inner.
func NewFaulty(inner store.Store) *Faulty { return &Faulty{inner: inner} }

// Inject arms a fault, in place of any before it, and begins to count anew.
func (s *Faulty) Inject(f Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault, s.seen, s.ops, s.struck = f, 0, nil, false
}

// Calls returns the names of the methods called since Inject, in order.
func (s *Faulty) Calls() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string(nil), s.ops...)
}

// Fired reports whether the fault has taken place since Inject.
func (s *Faulty) Fired() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.struck
}

// enter counts a call and returns the fault that it meets, if any.
func (s *Faulty) enter(op string) (Fault, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ops = append(s.ops, op)
	if s.fault.Call == 0 || s.fault.Op != "" && s.fault.Op != op {
		return Fault{}, false
	}
	s.seen++
	if s.seen != s.fault.Call && (!s.fault.Persistent || s.seen < s.fault.Call) {
		return Fault{}, false
	}
	s.struck = true
	return s.fault, true
}

// fail is the error of a faulty call, after the wait if it hangs.
func (f Fault) fail(ctx context.Context, op string) error {
	if f.Hang {
		<-ctx.Done()
		return fmt.Errorf("%s: %w: %w: %w", op, store.ErrUnavailable, ErrInjected, ctx.Err())
	}
	return fmt.Errorf("%s: %w: %w", op, store.ErrUnavailable, ErrInjected)
}

// do makes one call. What the inner store answers is lost when the fault
// comes after it.
func do(ctx context.Context, s *Faulty, op string, call func() error) error {
	f, hit := s.enter(op)
	if !hit {
		return call()
	}
	if f.After {
		_ = call() // its answer is what gets lost
	}
	return f.fail(ctx, op)
}

// get makes one call that returns a value.
func get[T any](ctx context.Context, s *Faulty, op string, call func() (T, error)) (T, error) {
	var v, none T
	err := do(ctx, s, op, func() (err error) { v, err = call(); return err })
	if err != nil {
		return none, err
	}
	return v, nil
}

// stream makes one call that yields: before it yields anything, or after all.
func stream[T any](ctx context.Context, s *Faulty, op string, call iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		f, hit := s.enter(op)
		if !hit || f.After {
			for v, err := range call {
				if !yield(v, err) || err != nil {
					return
				}
			}
		}
		if hit {
			var none T
			yield(none, f.fail(ctx, op))
		}
	}
}

// Commit implements [store.Committer].
func (s *Faulty) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	return get(ctx, s, "Commit", func() ([]store.Outcome, error) { return s.inner.Commit(ctx, changes) })
}

// Rows implements [store.Cases].
func (s *Faulty) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	return get(ctx, s, "Rows", func() ([]store.Row, error) { return s.inner.Rows(ctx, keys) })
}

// List implements [store.Cases].
func (s *Faulty) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	return get(ctx, s, "List", func() ([]store.Row, error) { return s.inner.List(ctx, q) })
}

// CaseByNumber implements [store.Cases].
func (s *Faulty) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	return get(ctx, s, "CaseByNumber", func() (uuid.UUID, error) { return s.inner.CaseByNumber(ctx, district, n) })
}

// Followers implements [store.Cases].
func (s *Faulty) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	return get(ctx, s, "Followers", func() ([]uuid.UUID, error) { return s.inner.Followers(ctx, district, id) })
}

// Journal implements [store.Cases].
func (s *Faulty) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s, "Journal", s.inner.Journal(ctx, district, id, after))
}

// Log implements [store.Cases].
func (s *Faulty) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s, "Log", s.inner.Log(ctx, district, after))
}

// Command implements [store.Cases].
func (s *Faulty) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	return get(ctx, s, "Command", func() (store.Record, error) { return s.inner.Command(ctx, district, command) })
}

// Due implements [store.Timers].
func (s *Faulty) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (due []store.Row, next store.PageKey, more bool, err error) {
	err = do(ctx, s, "Due", func() (err error) {
		due, next, more, err = s.inner.Due(ctx, district, after, now, limit)
		return err
	})
	if err != nil {
		return nil, after, false, err
	}
	return due, next, more, nil
}

// NextSweeps implements [store.Timers].
func (s *Faulty) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	return get(ctx, s, "NextSweeps", func() ([]time.Time, error) { return s.inner.NextSweeps(ctx, sweeps) })
}

// Append implements [store.Registers].
func (s *Faulty) Append(ctx context.Context, district string, expect int64, records []store.RegisterRecord) error {
	return do(ctx, s, "Append", func() error { return s.inner.Append(ctx, district, expect, records) })
}

// Register implements [store.Registers].
func (s *Faulty) Register(ctx context.Context, district string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return stream(ctx, s, "Register", s.inner.Register(ctx, district, after))
}

// PutDefinitions implements [store.Definitions].
func (s *Faulty) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	return do(ctx, s, "PutDefinitions", func() error { return s.inner.PutDefinitions(ctx, ds) })
}

// ListDefinitions implements [store.Definitions].
func (s *Faulty) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	return get(ctx, s, "ListDefinitions", func() ([]store.Definition, error) { return s.inner.ListDefinitions(ctx, after) })
}

// Private implements [store.PrivateValues].
func (s *Faulty) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	return get(ctx, s, "Private", func() ([]store.PrivateValue, error) { return s.inner.Private(ctx, district, id) })
}

// Erase implements [store.PrivateValues].
func (s *Faulty) Erase(ctx context.Context, district string, id uuid.UUID, names ...string) (int, error) {
	return get(ctx, s, "Erase", func() (int, error) { return s.inner.Erase(ctx, district, id, names...) })
}

// Search implements [store.PrivateValues].
func (s *Faulty) Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error) {
	return get(ctx, s, "Search", func() ([]uuid.UUID, error) { return s.inner.Search(ctx, district, text, limit) })
}

// CasesByNumberEnd implements [store.Cases].
func (s *Faulty) CasesByNumberEnd(ctx context.Context, district string, n store.Number, limit int) ([]uuid.UUID, error) {
	return get(ctx, s, "CasesByNumberEnd", func() ([]uuid.UUID, error) { return s.inner.CasesByNumberEnd(ctx, district, n, limit) })
}

// CasesByHandle implements [store.PrivateValues].
func (s *Faulty) CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error) {
	return get(ctx, s, "CasesByHandle", func() ([]uuid.UUID, error) { return s.inner.CasesByHandle(ctx, district, handle, limit) })
}

// Secret implements [store.PrivateValues].
func (s *Faulty) Secret(ctx context.Context, district string) ([]byte, error) {
	return get(ctx, s, "Secret", func() ([]byte, error) { return s.inner.Secret(ctx, district) })
}

// SetSecret implements [store.PrivateValues].
func (s *Faulty) SetSecret(ctx context.Context, district string, secret []byte) error {
	return do(ctx, s, "SetSecret", func() error { return s.inner.SetSecret(ctx, district, secret) })
}

// PutNotes implements [store.Notes].
func (s *Faulty) PutNotes(ctx context.Context, district string, notes []store.Note) error {
	return do(ctx, s, "PutNotes", func() error { return s.inner.PutNotes(ctx, district, notes) })
}

// Note implements [store.Notes].
func (s *Faulty) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	return get(ctx, s, "Note", func() ([]byte, error) { return s.inner.Note(ctx, kind, district, name) })
}

// Notes implements [store.Notes].
func (s *Faulty) Notes(ctx context.Context, kind, district string) ([]store.Note, error) {
	return get(ctx, s, "Notes", func() ([]store.Note, error) { return s.inner.Notes(ctx, kind, district) })
}

// Cursor implements [store.Cursors].
func (s *Faulty) Cursor(ctx context.Context, district, reader string) (int64, error) {
	return get(ctx, s, "Cursor", func() (int64, error) { return s.inner.Cursor(ctx, district, reader) })
}

// Cursors implements [store.Cursors].
func (s *Faulty) Cursors(ctx context.Context) (map[string]map[string]int64, error) {
	return get(ctx, s, "Cursors", func() (map[string]map[string]int64, error) { return s.inner.Cursors(ctx) })
}

// SetCursor implements [store.Cursors].
func (s *Faulty) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	return do(ctx, s, "SetCursor", func() error { return s.inner.SetCursor(ctx, district, reader, from, to) })
}

// Lease implements [store.Leases].
func (s *Faulty) Lease(ctx context.Context, district string, owner uuid.UUID, life time.Duration) (int64, error) {
	return get(ctx, s, "Lease", func() (int64, error) { return s.inner.Lease(ctx, district, owner, life) })
}

// Now implements [store.Clock].
func (s *Faulty) Now(ctx context.Context) (now time.Time, virtual bool, err error) {
	err = do(ctx, s, "Now", func() (err error) { now, virtual, err = s.inner.Now(ctx); return err })
	if err != nil {
		return time.Time{}, false, err
	}
	return now, virtual, nil
}

// Advance implements [store.Clock].
func (s *Faulty) Advance(ctx context.Context, to time.Time) error {
	return do(ctx, s, "Advance", func() error { return s.inner.Advance(ctx, to) })
}

// Districts implements [store.Store].
func (s *Faulty) Districts(ctx context.Context) ([]store.District, error) {
	return get(ctx, s, "Districts", func() ([]store.District, error) { return s.inner.Districts(ctx) })
}

// Close closes the inner store. It never fails on purpose and does not count.
func (s *Faulty) Close() error { return s.inner.Close() }

// Summarise implements [store.Summaries].
func (s *Faulty) Summarise(ctx context.Context, district, reader string, from, to int64, rows []store.Summary) error {
	return do(ctx, s, "Summarise", func() error { return s.inner.Summarise(ctx, district, reader, from, to, rows) })
}

// Summaries implements [store.Summaries].
func (s *Faulty) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	return get(ctx, s, "Summaries", func() ([]store.Summary, error) { return s.inner.Summaries(ctx, q) })
}

// AwaitingAnswer implements [store.Summaries].
func (s *Faulty) AwaitingAnswer(ctx context.Context, district string) (map[uuid.UUID]string, error) {
	return get(ctx, s, "AwaitingAnswer", func() (map[uuid.UUID]string, error) { return s.inner.AwaitingAnswer(ctx, district) })
}

// Outdated implements [store.Summaries].
func (s *Faulty) Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
	return get(ctx, s, "Outdated", func() ([]uuid.UUID, error) { return s.inner.Outdated(ctx, district, edition, now, limit) })
}

// Count implements [store.Summaries].
func (s *Faulty) Count(ctx context.Context, districts []string, now time.Time, by store.Grouping) (map[string][]store.Count, error) {
	return get(ctx, s, "Count", func() (map[string][]store.Count, error) { return s.inner.Count(ctx, districts, now, by) })
}
