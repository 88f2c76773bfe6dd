package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// inbox is a subscriber that keeps the events that it accepts.
type inbox struct {
	// accept may fail an event. It must be set before the first.
	accept func(context.Context, view.Event) error

	mu     sync.Mutex
	events []view.Event
}

func (b *inbox) handle(ctx context.Context, e view.Event) error {
	if b.accept != nil {
		if err := b.accept(ctx, e); err != nil {
			return err
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.events = append(b.events, e)
	return nil
}

// want fails unless the events of a case have these kinds, in order.
func (b *inbox) want(t *testing.T, id, kinds string) (events []view.Event) {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	var got []string
	for _, e := range b.events {
		if e.Case == id {
			events, got = append(events, e), append(got, string(e.Entry.Kind))
		}
	}
	if strings.Join(got, " ") != kinds {
		t.Fatalf("the events are %q, want %q", got, kinds)
	}
	return events
}

// cityWith loads the ward and the police into an empty store, with another text of the permit.
func cityWith(t testing.TB, config engine.Config, permit string) *city {
	t.Helper()
	config.Calendars, config.Procedures = procedures.Calendar, func(name string) ([]byte, error) {
		if name == "permit" {
			return []byte(permit), nil
		}
		return file(name)
	}
	c := openCity(t, config)
	c.load(ward)
	c.load(police)
	return c
}

func (c *city) subscribe(name string, accept func(context.Context, view.Event) error) *inbox {
	c.t.Helper()
	b := &inbox{accept: accept}
	must(c.t, c.On(c.t.Context(), name, b.handle))
	return b
}

func (c *city) parked() []view.Parked {
	c.t.Helper()
	h, err := c.Health(c.t.Context())
	must(c.t, err)
	return h.Parked
}

func TestASubscriptionStartsNowAndMissesNothing(t *testing.T) {
	c, ctx := virtualCity(t), t.Context()
	id := c.open("").Case
	b := c.subscribe("mail", nil)
	c.do(id, "pass", "an", monday)
	c.do(id, engine.TakeBack, "an", monday)
	must(t, c.RunOnce(ctx))
	events := b.want(t, id, "moved taken_back")
	if e := events[1]; e.Entry.TakesBack != events[0].Entry.Seq || e.Number != "ward-260302-0001" || e.ID == events[0].ID {
		t.Errorf("the take-back is %+v", e)
	}

	// While the program is down a ward is added, a limit passes and a value is corrected.
	down := reopen(t, c.store, nil)
	down.load(strings.Replace(ward, "district: ward", "district: new", 1))
	later, err := down.Within("new").OpenCase(ctx, opening(""))
	must(t, err)
	_, err = down.Do(ctx, id, engine.Command{Event: engine.Correct, Actor: "an", Values: map[string]string{"name": "Lê Thị C", engine.Reason: "Lê, not Trần"}})
	must(t, err)
	up := reopen(t, c.store, nil)
	b = up.subscribe("mail", nil)
	must(t, up.Advance(ctx, monday.AddDate(0, 0, 2)))
	b.want(t, later.Case, "opened expired")
	expired := b.want(t, id, "corrected expired")[1]
	if !slices.ContainsFunc(expired.Findings, func(f view.Finding) bool { return f.Indicator == "overdue-step" }) {
		t.Errorf("the expiry proves %+v", expired.Findings)
	}
	if text, _ := json.Marshal(b.events); strings.Contains(string(text), "Trần") || strings.Contains(string(text), "Lê") {
		t.Errorf("personal values in %s", text)
	}
	for name, kind := range map[string]error{"mail": engine.ErrConflict, "task:mail": engine.ErrInvalid, "": engine.ErrInvalid} {
		if err := up.On(ctx, name, b.handle); !errors.Is(err, kind) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestAnEventNamesTheLoopThatItCloses(t *testing.T) {
	c := cityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, strings.Replace(files["permit"], "at_most: 2", "at_most: 3", 1))
	b := c.subscribe("watch", nil)
	id := c.open("").Case
	for i := range 3 {
		c.do(id, "pass", "an", monday.Add(time.Duration(2*i+1)*20*time.Minute))
		_, err := c.Do(t.Context(), id, engine.Command{Event: "back", Actor: "chi", At: monday.Add(time.Duration(2*i+2) * 20 * time.Minute), Values: map[string]string{engine.Reason: "no"}})
		must(t, err)
	}
	must(t, c.RunOnce(t.Context()))
	var named []string
	for _, e := range b.want(t, id, "opened moved moved moved moved moved moved") {
		for _, f := range e.Findings {
			named = append(named, fmt.Sprint(e.Entry.Seq, " ", f.Indicator))
		}
	}
	if !slices.Contains(named, "7 ping-pong") || slices.ContainsFunc(named, func(s string) bool { return s < "5" }) {
		t.Errorf("the events name %q", named)
	}
}

func TestAFailingCaseIsParkedAndHoldsUpNoOther(t *testing.T) {
	c, ctx := virtualCity(t), t.Context()
	var bad string
	var tried []string
	isMended := false
	accept := func(_ context.Context, e view.Event) error {
		if e.Case != bad || e.Entry.Seq != 2 {
			return nil
		}
		if tried = append(tried, e.ID); !isMended {
			panic("poison")
		}
		return nil
	}
	b := c.subscribe("mail", accept)
	bad = c.open("").Case
	good := c.open("").Case
	for _, id := range []string{bad, good} {
		c.do(id, "pass", "an", monday)
		c.do(id, "sign", "chi", monday)
	}
	must(t, c.RunOnce(ctx))
	b.want(t, good, "opened moved moved")
	b.want(t, bad, "opened")

	// The back-off goes on in the next process.
	c = reopen(t, c.store, nil)
	b = c.subscribe("mail", accept)
	for i, wait := range []time.Duration{5 * time.Second, 10 * time.Second, 20 * time.Second} {
		now, err := c.Now(ctx)
		must(t, err)
		p := c.parked()
		if len(p) != 1 || p[0].Case != bad || p[0].Seq != 2 || p[0].Attempts != i+1 || p[0].NextTry.Sub(now) != wait || !strings.HasPrefix(p[0].Error, "panic: poison") {
			t.Fatalf("parked at %s: %+v", now, p)
		}
		must(t, c.Advance(ctx, p[0].NextTry.Add(-time.Second)))
		must(t, c.Advance(ctx, p[0].NextTry))
	}
	c.do(bad, "give", "an", time.Time{})
	must(t, c.RunOnce(ctx))
	b.want(t, bad, "")

	isMended = true
	must(t, c.Retry(ctx, "mail"))
	b.want(t, bad, "moved moved moved")
	if p := c.parked(); len(p) > 0 || len(tried) != 5 || len(slices.Compact(tried)) != 1 {
		t.Errorf("parked %+v, tried %q", p, tried)
	}
}

// A backup keeps the subscription's place and its parked cases. An entry that takes the place of a lost
// one has another id, so that a receiver does not drop it as a repeat.
func TestASubscriptionGoesOnInARestoredDatabase(t *testing.T) {
	c, ctx := virtualCity(t), t.Context()
	var stuck string
	b := c.subscribe("mail", func(_ context.Context, e view.Event) error {
		if e.Case == stuck {
			return errors.New("no")
		}
		return nil
	})
	id := c.open("").Case
	stuck = c.open("").Case
	must(t, c.RunOnce(ctx))
	restored := c.backup(backup.Options{})
	c.do(id, "pass", "an", monday)
	must(t, c.RunOnce(ctx))
	lost := b.want(t, id, "opened moved")[1]

	b = restored.subscribe("mail", nil)
	restored.do(id, "pass", "binh", monday.Add(time.Minute))
	must(t, restored.RunOnce(ctx))
	b.want(t, stuck, "opened")
	if e := b.want(t, id, "moved")[0]; e.Entry.Seq != lost.Entry.Seq || e.ID == lost.ID {
		t.Errorf("%s after %s", e.ID, lost.ID)
	}
}

// The disk is rolled back under a running engine. The positions that it has passed are used again, and
// their new entries are delivered.
func TestASubscriptionNoticesAShorterHistory(t *testing.T) {
	ctx, s := t.Context(), &swappedStore{virtualCity(t).store}
	c := reopen(t, s, nil)
	b := c.subscribe("mail", nil)
	c.open("")
	c.open("")
	must(t, c.RunOnce(ctx))
	earlier := virtualCity(t)
	secret, err := s.Secret(ctx, "ward")
	must(t, errors.Join(err, earlier.store.SetSecret(ctx, "ward", secret), earlier.Advance(ctx, monday)))
	s.Store = earlier.store
	id := c.open("").Case
	c.wantEpochs("shrunk")
	must(t, c.RunOnce(ctx))
	b.want(t, id, "opened")
}

// What an event says depends neither on when it is delivered, nor on what the engine has cached.
func TestAnEventIsTheSameAtEveryDelivery(t *testing.T) {
	c := virtualCity(t)
	first, second := c.subscribe("first", nil), c.subscribe("second", nil)
	reopen(t, c.store, nil).subscribe("late", nil)
	uncached := &inbox{}
	deliverUncached := func() {
		fresh := reopen(t, c.store, nil)
		must(t, errors.Join(fresh.On(t.Context(), "uncached", uncached.handle), fresh.RunOnce(t.Context())))
	}
	deliverUncached()
	id := c.open("").Case
	for i, move := range []string{"pass", engine.TakeBack, "consult"} {
		deliverUncached()
		c.do(id, move, "an", monday.Add(time.Duration(i)*time.Minute))
	}
	deliverUncached()
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 20)))
	deliverUncached()
	c = reopen(t, c.store, nil)
	late := c.subscribe("late", nil)
	must(t, c.RunOnce(t.Context()))
	all := kinds(c.journal("ward", id))
	for _, b := range []*inbox{first, second, late} {
		if got, want := b.want(t, id, all), uncached.want(t, id, all); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v\n%+v", got, want)
		}
	}
}

func TestASubscriptionFollowsAMergedWard(t *testing.T) {
	c := virtualCity(t)
	b := c.subscribe("mail", nil)
	old := c.open("").Case
	c.load(merged)
	c.Client = c.Within("city-ward")
	c.do(old, "pass", "an", monday.Add(time.Hour))
	o := opening("")
	o.At = time.Time{}
	fresh, err := c.OpenCase(t.Context(), o)
	must(t, errors.Join(err, c.RunOnce(t.Context())))
	b.want(t, old, kinds(c.journal("ward", old)))
	b.want(t, fresh.Case, "opened")
}

// liveCity opens an engine with default settings, for a synctest bubble.
func liveCity(t *testing.T, s store.Store) *city {
	return openCity(t, engine.Config{Store: s, Procedures: file, Calendars: procedures.Calendar})
}

func TestAHungHandlerHoldsUpOnlyItsCase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(monday))
		c := liveCity(t, newCity(t, memory.New(memory.Config{}), nil).store)
		release, calls := make(chan struct{}), atomic.Int32{}
		defer close(release)
		b := c.subscribe("mail", func(context.Context, view.Event) error {
			if calls.Add(1) == 1 {
				<-release // ignores its context
				return errors.New("too late")
			}
			return nil
		})
		defer running(t, c.Engine)()
		synctest.Wait()
		hung := now(c)
		synctest.Wait()
		other := now(c)
		c.do(hung, "pass", "an", time.Time{})
		time.Sleep(20 * time.Millisecond) // a commit of this engine waits for no poll
		b.want(t, other, "opened")
		b.want(t, hung, "")

		time.Sleep(engine.DefaultHandlerTimeout + 2*time.Second)
		if p := c.parked(); len(p) != 1 || p[0].Case != hung {
			t.Fatalf("parked: %+v", p)
		}
		time.Sleep(7 * time.Second)
		b.want(t, hung, "opened moved")
	})
}

// The work of a handler's goroutine goes on elsewhere, and only there, whatever becomes of that goroutine.
func TestAnAbandonedHandlerIsNotHeardAgain(t *testing.T) {
	for name, misbehave := range map[string]func(){
		"returns late":       func() { time.Sleep(engine.DefaultHandlerTimeout + 3*time.Second) },
		"panics late":        func() { time.Sleep(engine.DefaultHandlerTimeout + 3*time.Second); panic("late") },
		"ends its goroutine": runtime.Goexit,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(monday))
				c := liveCity(t, newCity(t, memory.New(memory.Config{}), nil).store)
				var calls atomic.Int32
				b := &inbox{}
				must(t, c.On(t.Context(), "mail", func(ctx context.Context, e view.Event) error {
					if calls.Add(1) <= 2 { // the first attempt, and a retry
						misbehave()
						return nil
					}
					return b.handle(ctx, e)
				}))
				defer running(t, c.Engine)()
				synctest.Wait()
				id := now(c)
				c.do(id, "pass", "an", time.Time{})
				time.Sleep(3 * engine.DefaultHandlerTimeout)
				if b.want(t, id, "opened moved"); calls.Load() != 4 || len(c.parked()) > 0 {
					t.Errorf("%d calls, and parked: %+v", calls.Load(), c.parked())
				}
			})
		})
	}
}

// The engine that holds a district's lease need not have the subscription, and any engine may ask for a retry.
func TestEnginesShareASubscription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(monday))
		server := liveCity(t, newCity(t, memory.New(memory.Config{}), nil).store)
		defer running(t, server.Engine)()
		var isDown atomic.Bool
		b := &inbox{accept: func(context.Context, view.Event) error {
			if isDown.Load() {
				return errors.New("down")
			}
			return nil
		}}
		var stops []func()
		for range 3 {
			c := liveCity(t, server.store)
			must(t, c.On(t.Context(), "mail", b.handle))
			stops = append(stops, running(t, c.Engine))
		}
		var ids []string
		for i := range 12 {
			id := now(server)
			server.do(id, "consult", "an", time.Time{}) // a child keeps the server's lease busy
			if ids = append(ids, id); i == 4 || i == 8 {
				stops[i/4]()
			}
			time.Sleep(700 * time.Millisecond)
		}
		defer stops[0]()
		time.Sleep(3 * time.Second)
		for _, id := range ids {
			b.want(t, id, "opened moved")
		}

		isDown.Store(true)
		id := now(server)
		time.Sleep(100 * time.Second) // the next try is a minute away
		isDown.Store(false)
		must(t, server.Retry(t.Context(), "mail"))
		time.Sleep(3 * time.Second)
		b.want(t, id, "opened")
	})
}

// unsavedCursors is a store that fails to move a subscription's cursor while isFailing is set.
type unsavedCursors struct {
	store.Store
	isFailing bool
}

func (s *unsavedCursors) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	if s.isFailing && reader == "on:mail" {
		return store.ErrUnavailable
	}
	return s.Store.SetCursor(ctx, district, reader, from, to)
}

// shortLog is a store whose districts seem to end at their first entry, as for a node that has not polled yet.
type shortLog struct{ store.Store }

func (s shortLog) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	all, err := s.Store.Districts(ctx, names...)
	for i := range all {
		all[i].Log = min(all[i].Log, 1)
	}
	return all, err
}

// One engine passes entries under a parked case, and cannot save its cursor. Another, which has not heard
// of those entries, ends the parking.
func TestNoEventIsLostBetweenTwoEngines(t *testing.T) {
	ctx, s := t.Context(), &unsavedCursors{Store: virtualCity(t).store}
	isDown := true
	b := &inbox{accept: func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	}}
	first, second := reopen(t, s, nil), reopen(t, shortLog{s.Store}, nil)
	must(t, errors.Join(first.On(ctx, "mail", b.handle), second.On(ctx, "mail", b.handle)))
	id := first.open("").Case
	first.do(id, "pass", "an", monday)
	s.isFailing = true
	if err := first.RunOnce(ctx); !errors.Is(err, engine.ErrUnavailable) {
		t.Fatal(err)
	}
	isDown, s.isFailing = false, false
	must(t, second.Retry(ctx, "mail"))
	first.do(id, "sign", "chi", monday)
	must(t, first.RunOnce(ctx))
	var lines strings.Builder
	for _, e := range b.events {
		fmt.Fprintln(&lines, e.Case, e.Entry.Seq, e.ID)
	}
	must(t, checkReceipts(lines.String(), map[string]int64{id: 3}))
}

// lateItems is a store that reports a write of notes as failed while isSlow is set, and carries it out later.
type lateItems struct {
	store.Store
	isSlow bool
	arrive func() error
}

func (s *lateItems) PutItems(ctx context.Context, district string, items []store.Item) error {
	if !s.isSlow {
		return s.Store.PutItems(ctx, district, items)
	}
	s.arrive = func() error { return s.Store.PutItems(context.WithoutCancel(ctx), district, items) }
	return store.ErrUnavailable
}

// One engine ends a parking, but its write arrives only after another has passed a new entry of the case.
func TestNoEventIsLostToALateWrite(t *testing.T) {
	ctx, s := t.Context(), &lateItems{Store: virtualCity(t).store}
	isDown := true
	b := &inbox{accept: func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	}}
	first, second := reopen(t, s, nil), reopen(t, s.Store, nil)
	must(t, errors.Join(first.On(ctx, "mail", b.handle), second.On(ctx, "mail", b.handle)))
	id := first.open("").Case
	must(t, errors.Join(first.RunOnce(ctx), reopen(t, s.Store, nil).Retry(ctx, "mail")))
	isDown, s.isSlow = false, true
	if err := first.RunOnce(ctx); !errors.Is(err, engine.ErrUnavailable) {
		t.Fatal(err)
	}
	isDown = true
	second.do(id, "pass", "an", monday)
	must(t, errors.Join(second.RunOnce(ctx), s.arrive()))
	isDown = false
	must(t, second.Retry(ctx, "mail"))
	b.want(t, id, "opened opened moved")
	if p := second.parked(); len(p) > 0 {
		t.Errorf("parked: %+v", p)
	}
}

// cursorCounter counts the calls that a store gets about single districts' cursors, notes and logs.
type cursorCounter struct {
	store.Store
	calls atomic.Int64
}

func (s *cursorCounter) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	s.calls.Add(1)
	return s.Store.Cursors(ctx, districts...)
}

func (s *cursorCounter) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	if strings.HasSuffix(reader, "mail") {
		s.calls.Add(1)
	}
	return s.Store.SetCursor(ctx, district, reader, from, to)
}

// requestCounter counts the reads of requests to retry. A search for the parked cases that are due begins with one.
type requestCounter struct {
	store.Store
	calls atomic.Int64
}

func (s *requestCounter) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	if kind == "parked" {
		s.calls.Add(1)
	}
	return s.Store.Item(ctx, kind, district, name)
}

func TestManyParkedCasesAreSearchedOnce(t *testing.T) {
	s := &requestCounter{Store: virtualCity(t).store}
	c, isDown := reopen(t, s, nil), true
	b := c.subscribe("mail", func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	})
	const cases = 130
	for range cases {
		c.open("")
	}
	must(t, c.RunOnce(t.Context()))
	isDown = false
	must(t, c.Retry(t.Context(), "mail"))
	if len(b.events) != cases || s.calls.Load() > 2 {
		t.Errorf("%d events after %d searches", len(b.events), s.calls.Load())
	}
}

func TestIdleWardsCostASubscriptionNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(monday))
		c := newCity(t, memory.New(memory.Config{}), nil)
		for i := range 10 {
			name := fmt.Sprint("ward-", i)
			c.load(strings.Replace(ward, "district: ward", "district: "+name, 1))
			now(&city{Client: c.Within(name), t: t})
		}
		c.subscribe("mail", nil)
		counter := &cursorCounter{Store: c.store}
		c = liveCity(t, counter)
		c.subscribe("mail", nil)
		defer running(t, c.Engine)()
		time.Sleep(time.Minute)
		if calls := counter.calls.Load(); calls > 2 { // one for the node's own readers, one for the subscription
			t.Errorf("%d calls", calls)
		}
	})
}

func TestObserveSeesCommandsAndDeliveries(t *testing.T) {
	var seen []string
	c := openCity(t, engine.Config{Store: virtualCity(t).store, Observe: func(o engine.Observation) {
		seen = append(seen, fmt.Sprintf("%s %s %s %d %d %t", o.Kind, o.Name, o.District, o.Seq, o.Attempt, o.Err != nil))
	}})
	c.subscribe("mail", func(context.Context, view.Event) error { return errors.New("no") })
	id := c.open("").Case
	_, _ = c.Do(t.Context(), id, engine.Command{Event: "sign", Actor: "an"})
	must(t, c.Advance(t.Context(), monday.Add(6*time.Second)))
	want := []string{"command open ward 1 0 false", "command sign ward 0 0 true", "delivery mail ward 1 1 true", "delivery mail ward 1 2 true"}
	if !slices.Equal(seen, want) {
		t.Errorf("observed %q", seen)
	}
}
