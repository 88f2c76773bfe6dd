package storetest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// ErrInjected is wrapped by every error that [Faulty] injects. Such an error also wraps [store.ErrUnavailable].
var ErrInjected = errors.New("injected fault")

// Fault tells a [Faulty] store which calls should fail, and how. The zero Fault fails no call.
type Fault struct {
	// Call selects the call that fails, counted from 1 since the last [Faulty.Inject].
	Call int
	// Op, if set, names the only method whose calls are counted for Call, such as "Commit".
	Op string
	// After makes the call take effect before it fails, as if the response were lost.
	After bool
	// Hang makes the call block until its context ends, and then fail. The context must therefore be cancellable.
	Hang bool
	// Persistent makes all later counted calls fail too, as if the store were down.
	Persistent bool
	// District, if set, simulates the failure of the machine that holds this district. Every call that involves the
	// district fails, and so does every call that involves several or all districts. Call and Op are then ignored.
	District string
}

// Faulty wraps a store and injects failures, to test how callers recover. It counts calls, and makes a chosen call fail
// or hang, either before or after the call takes effect. It is safe for concurrent use.
//
// A typical test runs an operation once to count its calls. It then repeats the operation on a fresh store for each
// call, and makes that call fail:
//
//	f := storetest.NewFaulty(inner)
//	f.Inject(storetest.Fault{Call: 3, After: true}) // the third call from now
//	err := operation(f)                             // takes effect, but the result is lost
//	retry(inner)                                    // must return the same result
type Faulty struct {
	store.Store

	mu    sync.Mutex
	fault Fault
	seen  int // calls since Inject that count towards fault.Call
	ops   []string
	asked map[string]bool // districts that calls have involved since Inject
	fired bool
}

// NewFaulty returns a store that forwards every call to inner. It injects no failures until [Faulty.Inject] is called.
func NewFaulty(inner store.Store) *Faulty {
	f := &Faulty{asked: map[string]bool{}}
	f.Store = proxy{inner, f}
	return f
}

// Inject makes f the fault for the following calls, replacing any earlier fault. It also resets the call count and the
// results of Calls, Asked and Fired.
func (s *Faulty) Inject(f Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = f
	s.seen = 0
	s.ops = nil
	s.asked = map[string]bool{}
	s.fired = false
}

// Calls returns the names of the methods called since Inject, in order.
func (s *Faulty) Calls() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string(nil), s.ops...)
}

// Asked returns the sorted names of the districts that calls have involved since the last [Faulty.Inject]. The name ""
// stands for a call that involved all districts.
func (s *Faulty) Asked() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.asked))
}

// Fired reports whether an injected fault has occurred since the last call to [Faulty.Inject].
func (s *Faulty) Fired() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fired
}

// enter records a call of the store method named op, and decides whether the injected fault applies to it. If so, it
// returns the fault and true, and the call must fail. The receiver lists the districts that the call involves.
func (t target) enter(op string) (Fault, bool) {
	faulty := t.faulty
	faulty.mu.Lock()
	defer faulty.mu.Unlock()

	faulty.ops = append(faulty.ops, op)
	for _, name := range t.districts {
		faulty.asked[name] = true
	}

	if faulty.fault.District != "" {
		// The fault simulates an outage of the database machine that holds one district. Fail the calls for that
		// district, and also any call for several districts or for all of them ("").
		isHit := slices.ContainsFunc(t.districts, func(name string) bool {
			return name == faulty.fault.District || name == "" || name != t.districts[0]
		})
		faulty.fired = faulty.fired || isHit
		return faulty.fault, isHit
	}

	isOtherOp := faulty.fault.Op != "" && faulty.fault.Op != op
	if faulty.fault.Call == 0 || isOtherOp {
		return Fault{}, false
	}

	faulty.seen++
	isStillDown := faulty.fault.Persistent && faulty.seen > faulty.fault.Call
	if faulty.seen != faulty.fault.Call && !isStillDown {
		return Fault{}, false
	}

	faulty.fired = true
	return faulty.fault, true
}

// fail returns the injected error for a call of the store method named op. If f.Hang is set, it first waits until ctx
// ends.
func (f Fault) fail(ctx context.Context, op string) error {
	if f.Hang {
		<-ctx.Done()
		return fmt.Errorf("%s: %w: %w: %w", op, store.ErrUnavailable, ErrInjected, ctx.Err())
	}
	return fmt.Errorf("%s: %w: %w", op, store.ErrUnavailable, ErrInjected)
}

// do wraps one call of a store method, so that a fault can be injected. It takes the method's name, and a callback that
// calls the real store. If no fault applies, it returns the callback's result. Otherwise it returns the injected error,
// and runs the callback only if Fault.After is set.
func do(ctx context.Context, s target, op string, call func() error) error {
	f, hit := s.enter(op)
	if !hit {
		return call()
	}
	if f.After {
		_ = call() // simulate a lost response
	}
	return f.fail(ctx, op)
}

// get runs one call of the store method named op, with fault injection. It is like [do], but for a method that returns
// a value. On any error it returns the zero value.
func get[T any](ctx context.Context, s target, op string, call func() (T, error)) (T, error) {
	var v, none T
	err := do(ctx, s, op, func() (err error) {
		v, err = call()
		return err
	})
	if err != nil {
		return none, err
	}
	return v, nil
}

// stream wraps the iterator from the store method named op, with fault injection. If a fault applies, the iterator
// yields the injected error instead of any elements. If Fault.After is set, it yields the error after the last element.
func stream[T any](ctx context.Context, s target, op string, call iter.Seq2[T, error]) iter.Seq2[T, error] {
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

// proxy implements [store.Store] for [Faulty], by forwarding each call to inner unless the call must fail. It does not
// embed inner, so that the compiler reports any new method that lacks fault injection. Close and MixesDistricts are not
// counted and never get a fault.
type proxy struct {
	inner  store.Store
	faulty *Faulty
}

// target holds the districts that one store call involves, so that [Faulty] can decide whether the call must fail. The
// name "" stands for all districts.
type target struct {
	faulty    *Faulty
	districts []string
}

func (s proxy) of(districts ...string) target { return target{s.faulty, districts} }

// ofAll notes which districts a store call involves, so that [Faulty] can decide whether the call must fail. It is for
// methods in which an empty list means all districts.
func (s proxy) ofAll(districts []string) target {
	if len(districts) == 0 {
		return s.of("")
	}
	return s.of(districts...)
}

func districtsOf[T any](all []T, district func(T) string) (names []string) {
	for _, v := range all {
		names = append(names, district(v))
	}
	return names
}

func (s proxy) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	to := s.of(districtsOf(changes, func(c store.Change) string { return c.Row.District })...)
	return get(ctx, to, "Commit", func() ([]store.Outcome, error) { return s.inner.Commit(ctx, changes) })
}

func (s proxy) MixesDistricts() bool { return s.inner.MixesDistricts() }

func (s proxy) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	to := s.of(districtsOf(keys, func(k store.Key) string { return k.District })...)
	return get(ctx, to, "Rows", func() ([]store.Row, error) { return s.inner.Rows(ctx, keys) })
}

func (s proxy) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	return get(ctx, s.of(q.District), "List", func() ([]store.Row, error) { return s.inner.List(ctx, q) })
}

func (s proxy) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	call := func() (uuid.UUID, error) { return s.inner.CaseByNumber(ctx, district, n) }
	return get(ctx, s.of(district), "CaseByNumber", call)
}

func (s proxy) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.Followers(ctx, district, id) }
	return get(ctx, s.of(district), "Followers", call)
}

func (s proxy) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s.of(district), "Journal", s.inner.Journal(ctx, district, id, after))
}

func (s proxy) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	to := s.of(districtsOf(keys, func(k store.Key) string { return k.District })...)
	return get(ctx, to, "Load", func() ([]store.Loaded, error) { return s.inner.Load(ctx, keys) })
}

func (s proxy) Dependents(ctx context.Context, district string, ids []uuid.UUID) ([]store.Dependents, error) {
	call := func() ([]store.Dependents, error) { return s.inner.Dependents(ctx, district, ids) }
	return get(ctx, s.of(district), "Dependents", call)
}

func (s proxy) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return stream(ctx, s.of(district), "Log", s.inner.Log(ctx, district, after))
}

func (s proxy) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	call := func() (store.Record, error) { return s.inner.Command(ctx, district, command) }
	return get(ctx, s.of(district), "Command", call)
}

func (s proxy) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (
	due []store.Row, next store.PageKey, more bool, err error,
) {
	err = do(ctx, s.of(district), "Due", func() (err error) {
		due, next, more, err = s.inner.Due(ctx, district, after, now, limit)
		return err
	})
	if err != nil {
		return nil, after, false, err
	}
	return due, next, more, nil
}

func (s proxy) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	return do(ctx, s.of(district), "Append", func() error {
		return s.inner.Append(ctx, district, expect, records, items...)
	})
}

func (s proxy) ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
	return stream(ctx, s.of(district), "ConfigLog", s.inner.ConfigLog(ctx, district, after))
}

func (s proxy) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	return do(ctx, s.of(), "PutDefinitions", func() error { return s.inner.PutDefinitions(ctx, ds) })
}

func (s proxy) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	call := func() ([]store.Definition, error) { return s.inner.ListDefinitions(ctx, after) }
	return get(ctx, s.of(), "ListDefinitions", call)
}

func (s proxy) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	call := func() ([][]store.PrivateValue, error) { return s.inner.Private(ctx, district, ids) }
	return get(ctx, s.of(district), "Private", call)
}

func (s proxy) Erase(
	ctx context.Context, district string, id uuid.UUID, first, last int64, names ...string,
) (int, error) {
	return get(ctx, s.of(district), "Erase", func() (int, error) {
		return s.inner.Erase(ctx, district, id, first, last, names...)
	})
}

func (s proxy) Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.Search(ctx, district, text, limit) }
	return get(ctx, s.of(district), "Search", call)
}

func (s proxy) SearchAny(ctx context.Context, district string, texts []string, limit int) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.SearchAny(ctx, district, texts, limit) }
	return get(ctx, s.of(district), "SearchAny", call)
}

func (s proxy) CasesByNumberEnd(ctx context.Context, district string, n store.Number, limit int) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.CasesByNumberEnd(ctx, district, n, limit) }
	return get(ctx, s.of(district), "CasesByNumberEnd", call)
}

func (s proxy) CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.CasesByHandle(ctx, district, handle, limit) }
	return get(ctx, s.of(district), "CasesByHandle", call)
}

func (s proxy) Secret(ctx context.Context, district string) ([]byte, error) {
	return get(ctx, s.of(district), "Secret", func() ([]byte, error) { return s.inner.Secret(ctx, district) })
}

func (s proxy) SetSecret(ctx context.Context, district string, secret []byte) error {
	return do(ctx, s.of(district), "SetSecret", func() error { return s.inner.SetSecret(ctx, district, secret) })
}

func (s proxy) PutItems(ctx context.Context, district string, items []store.Item) error {
	return do(ctx, s.of(district), "PutItems", func() error { return s.inner.PutItems(ctx, district, items) })
}

func (s proxy) SwapItems(ctx context.Context, district string, swaps []store.Swap) ([]bool, error) {
	return get(ctx, s.of(district), "SwapItems", func() ([]bool, error) { return s.inner.SwapItems(ctx, district, swaps) })
}

func (s proxy) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	return get(ctx, s.of(district), "Item", func() ([]byte, error) { return s.inner.Item(ctx, kind, district, name) })
}

func (s proxy) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	return get(ctx, s.of(district), "Items", func() ([]store.Item, error) { return s.inner.Items(ctx, kind, district) })
}

func (s proxy) Cursor(ctx context.Context, district, reader string) (int64, error) {
	return get(ctx, s.of(district), "Cursor", func() (int64, error) { return s.inner.Cursor(ctx, district, reader) })
}

func (s proxy) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	call := func() (map[string]map[string]int64, error) { return s.inner.Cursors(ctx, districts...) }
	return get(ctx, s.ofAll(districts), "Cursors", call)
}

func (s proxy) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	return do(ctx, s.of(district), "SetCursor", func() error { return s.inner.SetCursor(ctx, district, reader, from, to) })
}

func (s proxy) Lease(ctx context.Context, district string, owner uuid.UUID, lifetime time.Duration) (int64, error) {
	return get(ctx, s.of(district), "Lease", func() (int64, error) {
		return s.inner.Lease(ctx, district, owner, lifetime)
	})
}

func (s proxy) Now(ctx context.Context) (now time.Time, virtual bool, err error) {
	err = do(ctx, s.of(), "Now", func() (err error) {
		now, virtual, err = s.inner.Now(ctx)
		return err
	})
	if err != nil {
		return time.Time{}, false, err
	}
	return now, virtual, nil
}

func (s proxy) Advance(ctx context.Context, to time.Time) error {
	return do(ctx, s.of(), "Advance", func() error { return s.inner.Advance(ctx, to) })
}

func (s proxy) Directory(ctx context.Context) ([]store.Listing, error) {
	return get(ctx, s.of(), "Directory", func() ([]store.Listing, error) { return s.inner.Directory(ctx) })
}

func (s proxy) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	call := func() ([]store.District, error) { return s.inner.Districts(ctx, names...) }
	return get(ctx, s.ofAll(names), "Districts", call)
}

func (s proxy) Close() error { return s.inner.Close() }

func (s proxy) Summarise(ctx context.Context, district, reader string, from, to int64, rows []store.Summary) error {
	call := func() error { return s.inner.Summarise(ctx, district, reader, from, to, rows) }
	return do(ctx, s.of(district), "Summarise", call)
}

func (s proxy) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	return get(ctx, s.of(q.District), "Summaries", func() ([]store.Summary, error) { return s.inner.Summaries(ctx, q) })
}

func (s proxy) AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error) {
	call := func() (map[uuid.UUID]string, error) { return s.inner.AwaitingAnswer(ctx, district, since) }
	return get(ctx, s.of(district), "AwaitingAnswer", call)
}

func (s proxy) Outdated(
	ctx context.Context, district string, edition int64, now time.Time, limit int,
) ([]uuid.UUID, error) {
	call := func() ([]uuid.UUID, error) { return s.inner.Outdated(ctx, district, edition, now, limit) }
	return get(ctx, s.of(district), "Outdated", call)
}

func (s proxy) Count(
	ctx context.Context, districts []string, now time.Time, by store.Grouping,
) (map[string][]store.Count, error) {
	call := func() (map[string][]store.Count, error) { return s.inner.Count(ctx, districts, now, by) }
	return get(ctx, s.of(districts...), "Count", call)
}

func (s proxy) Totals(ctx context.Context, districts []string, months store.MonthRange) (map[string]store.Totals, error) {
	call := func() (map[string]store.Totals, error) { return s.inner.Totals(ctx, districts, months) }
	return get(ctx, s.of(districts...), "Totals", call)
}

func (s proxy) Revisions(ctx context.Context, districts []string, months store.MonthRange) ([]store.Revision, error) {
	call := func() ([]store.Revision, error) { return s.inner.Revisions(ctx, districts, months) }
	return get(ctx, s.of(districts...), "Revisions", call)
}
