package behaviour

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func TestSubscriptionSkipsEarlierEventsAndCatchesUpAfterDowntime(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	id := c.Open("").Case
	b := c.Subscribe("mail", nil)
	c.MustDo(id, "pass", "an", Monday)
	c.MustDo(id, engine.TakeBack, "an", Monday)
	Must(t, c.RunOnce(ctx))
	events := b.Want(t, id, "moved taken_back")
	if e := events[1]; e.Entry.TakesBack != events[0].Entry.Seq || e.Number != "ward-260302-0001" || e.ID == events[0].ID {
		t.Errorf("the take-back is %+v", e)
	}

	// While the program is down a ward is added, a limit passes and a value is corrected.
	down := AnotherNode(t, c.Store, nil)
	down.Load(strings.Replace(Ward, "district: ward", "district: new", 1))
	later, err := down.InDistrict("new").OpenCase(ctx, PermitOpening(""))
	Must(t, err)
	_, err = down.Do(ctx, id, engine.Command{Event: engine.Correct, Actor: "an", Input: map[string]any{"name": "Lê Thị C", engine.KeyReason: "Lê, not Trần"}})
	Must(t, err)
	up := AnotherNode(t, c.Store, nil)
	b = up.Subscribe("mail", nil)
	Must(t, up.Advance(ctx, Monday.AddDate(0, 0, 2)))
	b.Want(t, later.Case, "opened expired")
	b.Want(t, id, "corrected expired")
	Must(t, up.Advance(ctx, Monday.AddDate(0, 0, 8)))
	expired := b.Want(t, id, "corrected expired expired")[2]
	if !slices.ContainsFunc(expired.Findings, func(f view.Finding) bool { return f.Indicator == "overdue" }) {
		t.Errorf("the expiry proves %+v", expired.Findings)
	}
	if text, _ := json.Marshal(b.Events); strings.Contains(string(text), "Trần") || strings.Contains(string(text), "Lê") {
		t.Errorf("personal values in %s", text)
	}
	for name, kind := range map[string]error{"mail": errs.ErrConflict, "task:mail": errs.ErrInvalid, "": errs.ErrInvalid} {
		if err := up.On(ctx, name, b.Handle); !errors.Is(err, kind) {
			t.Errorf("On(%q) = %v, want %v", name, err, kind)
		}
	}
}

func TestBackAndForthFindingIsAttachedOnlyToEventThatCompletesLoop(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, strings.Replace(ProcedureTexts["permit"], "at_most: 2", "at_most: 3", 1))
	b := c.Subscribe("watch", nil)
	id := c.Open("").Case
	for i := range 3 {
		c.MustDo(id, "pass", "an", Monday.Add(time.Duration(2*i+1)*20*time.Minute))
		_, err := c.Do(t.Context(), id, engine.Command{
			Event: "back",
			Actor: "chi",
			At:    Monday.Add(time.Duration(2*i+2) * 20 * time.Minute),
			Input: map[string]any{engine.KeyReason: "no"},
		})
		Must(t, err)
	}
	Must(t, c.RunOnce(t.Context()))
	var named []string
	for _, e := range b.Want(t, id, "opened moved moved moved moved moved moved") {
		for _, f := range e.Findings {
			named = append(named, fmt.Sprint(e.Entry.Seq, " ", f.Indicator))
		}
	}
	// Entry 6 answers the second return with nothing new, which shows that both returns were empty.
	if !slices.Equal(named, []string{"6 ping-pong"}) {
		t.Errorf("the events name %q", named)
	}
}

func TestAFailingCaseIsParkedAndHoldsUpNoOther(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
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
	b := c.Subscribe("mail", accept)
	bad = c.Open("").Case
	good := c.Open("").Case
	for _, id := range []string{bad, good} {
		c.MustDo(id, "pass", "an", Monday)
		c.MustDo(id, "sign", "chi", Monday)
	}
	Must(t, c.RunOnce(ctx))
	b.Want(t, good, "opened moved moved")
	b.Want(t, bad, "opened")

	// The back-off goes on in the next process.
	c = AnotherNode(t, c.Store, nil)
	b = c.Subscribe("mail", accept)
	for i, wait := range []time.Duration{5 * time.Second, 10 * time.Second, 20 * time.Second} {
		now, err := c.Now(ctx)
		Must(t, err)
		p := c.Parked()
		if len(p) != 1 || p[0].Case != bad || p[0].Seq != 2 || p[0].Attempts != i+1 ||
			p[0].NextTry.Sub(now) != wait || !strings.HasPrefix(p[0].Error, "panic: poison") {
			t.Fatalf("parked at %s: %+v", now, p)
		}
		Must(t, c.Advance(ctx, p[0].NextTry.Add(-time.Second)))
		Must(t, c.Advance(ctx, p[0].NextTry))
	}
	c.MustDo(bad, "give", "an", time.Time{})
	Must(t, c.RunOnce(ctx))
	b.Want(t, bad, "")

	isMended = true
	Must(t, c.Retry(ctx, "mail"))
	b.Want(t, bad, "moved moved moved")
	if p := c.Parked(); len(p) > 0 || len(tried) != 5 || len(slices.Compact(tried)) != 1 {
		t.Errorf("parked %+v, tried %q", p, tried)
	}
}

func TestAHandlerCanPauseItsSubscriptionOrRejectAnEvent(t *testing.T) {
	c, ctx, calls := VirtualCity(t), t.Context(), 0
	var answer error = &errs.UnreachableError{Err: errors.New("down"), RetryAfter: time.Minute}
	b := c.Subscribe("mail", func(context.Context, view.Event) error {
		calls++
		return answer
	})
	id := c.Open("").Case
	c.Open("")
	if Must(t, c.Advance(ctx, Monday.Add(59*time.Second))); calls != 1 || len(c.Parked()) != 2 {
		t.Fatalf("%d calls, and parked: %+v", calls, c.Parked())
	}
	answer = &errs.RejectedError{Err: errors.New("never")}
	Must(t, c.Advance(ctx, Monday.Add(time.Hour)))
	if h, err := c.Health(ctx); err != nil || calls != 3 || len(h.Parked) != 0 || len(h.DeadLetters) != 2 || h.DeadLetters[0].Error != "never" {
		t.Fatalf("%d calls, and %+v, %v", calls, h, err)
	}
	answer = nil
	Must(t, c.Retry(ctx, "mail"))
	b.Want(t, id, "opened")
}

// A backup keeps the subscription's cursor and its parked cases (those whose delivery failed). An entry that takes the
// place of a lost one has another event ID, so that a receiver does not drop it as a duplicate.
func TestSubscriptionResumesFromItsCursorAndRetriesFailedCasesAfterDatabaseRestore(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	var stuck string
	b := c.Subscribe("mail", func(_ context.Context, e view.Event) error {
		if e.Case == stuck {
			return errors.New("no")
		}
		return nil
	})
	id := c.Open("").Case
	stuck = c.Open("").Case
	Must(t, c.RunOnce(ctx))
	restored := c.MustBackUp(backup.Options{})
	c.MustDo(id, "pass", "an", Monday)
	Must(t, c.RunOnce(ctx))
	lost := b.Want(t, id, "opened moved")[1]

	b = restored.Subscribe("mail", nil)
	restored.MustDo(id, "pass", "binh", Monday.Add(time.Minute))
	restored.Approve()
	Must(t, restored.RunOnce(ctx))
	b.Want(t, stuck, "opened")
	b.Events = slices.DeleteFunc(b.Events, func(e view.Event) bool { return e.District != "ward" })
	epoch := b.Events[0].NewEpoch
	if epoch == nil || epoch.Position != 2 || epoch.Cause != "restore" {
		t.Fatalf("the first event is %+v", b.Events[0])
	}
	if e := b.Want(t, id, "moved")[0]; e.Epoch != epoch.Epoch || e.Entry.Seq != lost.Entry.Seq || e.ID == lost.ID {
		t.Errorf("%s after %s", e.ID, lost.ID)
	}
}

// What an event says depends neither on when it is delivered, nor on what the engine has cached.
func TestEventIsIdenticalOnEveryDelivery(t *testing.T) {
	c := VirtualCity(t)
	first, second := c.Subscribe("first", nil), c.Subscribe("second", nil)
	AnotherNode(t, c.Store, nil).Subscribe("late", nil)
	uncached := &Inbox{}
	deliverUncached := func() {
		fresh := AnotherNode(t, c.Store, nil)
		Must(t, errors.Join(fresh.On(t.Context(), "uncached", uncached.Handle), fresh.RunOnce(t.Context())))
	}
	deliverUncached()
	id := c.Open("").Case
	for i, transition := range []string{"pass", engine.TakeBack, "consult"} {
		deliverUncached()
		c.MustDo(id, transition, "an", Monday.Add(time.Duration(i)*time.Minute))
	}
	deliverUncached()
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 20)))
	deliverUncached()
	c = AnotherNode(t, c.Store, nil)
	late := c.Subscribe("late", nil)
	Must(t, c.RunOnce(t.Context()))
	all := EntryKinds(c.Entries("ward", id))
	for _, b := range []*Inbox{first, second, late} {
		if got, want := b.Want(t, id, all), uncached.Want(t, id, all); !reflect.DeepEqual(got, want) {
			t.Errorf("delivered events:\n%+v\nwant those delivered without a cache:\n%+v", got, want)
		}
	}
}

func TestSubscriptionKeepsDeliveringEventsAfterDistrictMerger(t *testing.T) {
	c := VirtualCity(t)
	b := c.Subscribe("mail", nil)
	old := c.Open("").Case
	c.Load(MergedWard)
	c.Client = c.InDistrict("city-ward")
	c.MustDo(old, "pass", "an", Monday.Add(time.Hour))
	o := PermitOpening("")
	o.At = time.Time{}
	fresh, err := c.OpenCase(t.Context(), o)
	Must(t, errors.Join(err, c.RunOnce(t.Context())))
	b.Want(t, old, EntryKinds(c.Entries("ward", old)))
	b.Want(t, fresh.Case, "opened")
}

// liveCity opens an engine with default settings, for a synctest bubble.
func liveCity(t *testing.T, s store.Store) *City {
	return OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar})
}

func TestAHungHandlerHoldsUpOnlyItsCase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := liveCity(t, NewCity(t, memory.New(memory.Config{}), nil).Store)
		release, calls := make(chan struct{}), atomic.Int32{}
		defer close(release)
		b := c.Subscribe("mail", func(context.Context, view.Event) error {
			if calls.Add(1) == 1 {
				<-release // ignores its context
				return errors.New("too late")
			}
			return nil
		})
		defer StartRun(t, c.Engine)()
		synctest.Wait()
		hung := c.OpenNow()
		synctest.Wait()
		other := c.OpenNow()
		c.MustDo(hung, "pass", "an", time.Time{})
		time.Sleep(20 * time.Millisecond) // a commit of this engine waits for no poll
		b.Want(t, other, "opened")
		b.Want(t, hung, "")

		time.Sleep(engine.DefaultHandlerTimeout + 2*time.Second)
		if p := c.Parked(); len(p) != 1 || p[0].Case != hung {
			t.Fatalf("parked: %+v", p)
		}
		time.Sleep(7 * time.Second)
		b.Want(t, hung, "opened moved")
	})
}

// When a handler times out or ends its goroutine, delivery continues in another goroutine. Nothing that the abandoned
// goroutine does later may affect it.
func TestAbandonedHandlersLateResultIsIgnored(t *testing.T) {
	for name, misbehave := range map[string]func(){
		"returns late":       func() { time.Sleep(engine.DefaultHandlerTimeout + 3*time.Second) },
		"panics late":        func() { time.Sleep(engine.DefaultHandlerTimeout + 3*time.Second); panic("late") },
		"ends its goroutine": runtime.Goexit,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(Monday))
				c := liveCity(t, NewCity(t, memory.New(memory.Config{}), nil).Store)
				var calls atomic.Int32
				b := &Inbox{}
				Must(t, c.On(t.Context(), "mail", func(ctx context.Context, e view.Event) error {
					if calls.Add(1) <= 2 { // the first attempt, and a retry
						misbehave()
						return nil
					}
					return b.Handle(ctx, e)
				}))
				defer StartRun(t, c.Engine)()
				synctest.Wait()
				id := c.OpenNow()
				c.MustDo(id, "pass", "an", time.Time{})
				time.Sleep(3 * engine.DefaultHandlerTimeout)
				if b.Want(t, id, "opened moved"); calls.Load() != 4 || len(c.Parked()) > 0 {
					t.Errorf("%d calls, and parked: %+v", calls.Load(), c.Parked())
				}
			})
		})
	}
}

// The engine that holds a district's lease need not have the subscription, and any engine may ask for a retry.
func TestSeveralEnginesCanShareOneSubscription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		server := liveCity(t, NewCity(t, memory.New(memory.Config{}), nil).Store)
		defer StartRun(t, server.Engine)()
		var isDown atomic.Bool
		b := &Inbox{Accept: func(context.Context, view.Event) error {
			if isDown.Load() {
				return errors.New("down")
			}
			return nil
		}}
		var stops []func()
		for range 3 {
			c := liveCity(t, server.Store)
			Must(t, c.On(t.Context(), "mail", b.Handle))
			stops = append(stops, StartRun(t, c.Engine))
		}
		var ids []string
		for i := range 12 {
			id := server.OpenNow()
			server.MustDo(id, "consult", "an", time.Time{}) // a child keeps the server's lease busy
			if ids = append(ids, id); i == 4 || i == 8 {
				stops[i/4]()
			}
			time.Sleep(700 * time.Millisecond)
		}
		defer stops[0]()
		time.Sleep(3 * time.Second)
		for _, id := range ids {
			b.Want(t, id, "opened moved")
		}

		isDown.Store(true)
		id := server.OpenNow()
		time.Sleep(100 * time.Second) // the next try is a minute away
		isDown.Store(false)
		Must(t, server.Retry(t.Context(), "mail"))
		time.Sleep(3 * time.Second)
		b.Want(t, id, "opened")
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

// The first engine skips the entries of a parked case (one whose delivery failed), and cannot save its cursor. The
// second engine has not seen those entries yet when it retries and unparks the case.
func TestNoEventIsLostBetweenTwoEngines(t *testing.T) {
	ctx, s := t.Context(), &unsavedCursors{Store: VirtualCity(t).Store}
	isDown := true
	b := &Inbox{Accept: func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	}}
	first, second := AnotherNode(t, s, nil), AnotherNode(t, shortLog{s.Store}, nil)
	Must(t, errors.Join(first.On(ctx, "mail", b.Handle), second.On(ctx, "mail", b.Handle)))
	id := first.Open("").Case
	first.MustDo(id, "pass", "an", Monday)
	s.isFailing = true
	if err := first.RunOnce(ctx); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatal(err)
	}
	isDown, s.isFailing = false, false
	Must(t, second.Retry(ctx, "mail"))
	first.MustDo(id, "sign", "chi", Monday)
	Must(t, first.RunOnce(ctx))
	var lines strings.Builder
	for _, e := range b.Events {
		fmt.Fprintln(&lines, e.Case, e.Entry.Seq, e.ID)
	}
	Must(t, checkReceipts(lines.String(), map[string]int64{id: 3}))
}

// lateItems is a store that reports a write of items as failed while isSlow is set, and carries it out later.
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

// The first engine unparks a case. Its write arrives only after the second engine has skipped a new entry of that case,
// because the case was still parked.
func TestNoEventIsLostWhenOneEnginesDeliveryStateWriteArrivesLate(t *testing.T) {
	ctx, s := t.Context(), &lateItems{Store: VirtualCity(t).Store}
	isDown := true
	b := &Inbox{Accept: func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	}}
	first, second := AnotherNode(t, s, nil), AnotherNode(t, s.Store, nil)
	Must(t, errors.Join(first.On(ctx, "mail", b.Handle), second.On(ctx, "mail", b.Handle)))
	id := first.Open("").Case
	Must(t, errors.Join(first.RunOnce(ctx), AnotherNode(t, s.Store, nil).Retry(ctx, "mail")))
	isDown, s.isSlow = false, true
	if err := first.RunOnce(ctx); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatal(err)
	}
	isDown = true
	second.MustDo(id, "pass", "an", Monday)
	Must(t, errors.Join(second.RunOnce(ctx), s.arrive()))
	isDown = false
	Must(t, second.Retry(ctx, "mail"))
	b.Want(t, id, "opened opened moved")
	if p := second.Parked(); len(p) > 0 {
		t.Errorf("parked: %+v", p)
	}
}

// cursorCounter counts the calls that a store gets about single districts' cursors, items and logs.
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

// requestCounter counts how often the requests to retry are read. Each search for parked cases that are due begins with
// such a read.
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

func TestRetryOfManyParkedCasesBatchesItsLookups(t *testing.T) {
	s := &requestCounter{Store: VirtualCity(t).Store}
	c, isDown := AnotherNode(t, s, nil), true
	b := c.Subscribe("mail", func(context.Context, view.Event) error {
		if isDown {
			return errors.New("down")
		}
		return nil
	})
	const cases = 130
	for range cases {
		c.Open("")
	}
	Must(t, c.RunOnce(t.Context()))
	isDown = false
	Must(t, c.Retry(t.Context(), "mail"))
	if len(b.Events) != cases || s.calls.Load() > 2 {
		t.Errorf("%d events after %d searches", len(b.Events), s.calls.Load())
	}
}

func TestSubscriptionDoesNotPollIdleDistrictsIndividually(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		for i := range 10 {
			name := fmt.Sprint("ward-", i)
			c.Load(strings.Replace(Ward, "district: ward", "district: "+name, 1))
			(&City{Client: c.InDistrict(name), T: t}).OpenNow()
		}
		c.Subscribe("mail", nil)
		counter := &cursorCounter{Store: c.Store}
		c = liveCity(t, counter)
		c.Subscribe("mail", nil)
		defer StartRun(t, c.Engine)()
		time.Sleep(time.Minute)
		if calls := counter.calls.Load(); calls > 2 { // one for the node's own readers, one for the subscription
			t.Errorf("%d calls", calls)
		}
	})
}

func TestObserveCallbackReceivesEveryCommandAndDeliveryAttempt(t *testing.T) {
	var seen []string
	c := OpenCity(t, engine.Config{Store: VirtualCity(t).Store, Observe: func(o engine.Observation) {
		seen = append(seen, fmt.Sprintf("%s %s %s %d %d %t", o.Kind, o.Name, o.District, o.Seq, o.Attempt, o.Err != nil))
	}})
	c.Subscribe("mail", func(context.Context, view.Event) error { return errors.New("no") })
	id := c.Open("").Case
	_, _ = c.Do(t.Context(), id, engine.Command{Event: "sign", Actor: "an"})
	Must(t, c.Advance(t.Context(), Monday.Add(6*time.Second)))
	want := []string{"command open ward 1 0 false", "command sign ward 0 0 true", "delivery mail ward 1 1 true", "delivery mail ward 1 2 true"}
	if !slices.Equal(seen, want) {
		t.Errorf("observed %q", seen)
	}
}
