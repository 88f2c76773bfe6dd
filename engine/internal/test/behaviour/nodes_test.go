package behaviour

import (
	"context"
	"errors"
	"iter"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// countingStore counts the sweeps that go through one engine, and how often it reads
// a log.
type countingStore struct {
	store.Store
	sweeps, logs atomic.Int32
}

func (c *countingStore) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	c.logs.Add(1)
	return c.Store.Log(ctx, district, after)
}

func (c *countingStore) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) ([]store.Row, store.PageKey, bool, error) {
	c.sweeps.Add(1)
	return c.Store.Due(ctx, district, after, now, limit)
}

// node returns an engine that polls the store once a second.
func node(t *testing.T, s store.Store) *engine.Engine {
	t.Helper()
	e, err := engine.Open(t.Context(), engine.Config{
		Store:     s,
		Calendars: procedures.Calendar,
		Poll:      time.Second,
		Builtins:  engine.AllBuiltins(),
		Language:  "vi",
	})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestADeadNodesDistrictsAreTakenOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := memory.New(memory.Config{})
		c := NewCity(t, s, nil)
		id := c.OpenNow()
		due := c.Row("ward", id).StepTimer.Due
		time.Sleep(time.Until(due))
		if _, err := s.Lease(t.Context(), "ward", uuid.New(), 3*time.Second); err != nil { // a node that has died
			t.Fatal(err)
		}
		stop := StartRun(t, node(t, s))
		time.Sleep(2900 * time.Millisecond)
		if got := EntryKinds(c.Entries("ward", id)); got != "opened" {
			t.Errorf("while the lease runs: %s", got)
		}
		time.Sleep(1200 * time.Millisecond)
		if got := EntryKinds(c.Entries("ward", id)); got != "opened expired" {
			t.Errorf("a second after the lease ran out: %s", got)
		}
		stop()
		if _, err := s.Lease(t.Context(), "ward", uuid.New(), time.Second); err != nil {
			t.Errorf("the lease was not given up at the end: %v", err)
		}
		c.CheckAudit()
	})
}

func TestNodeOpensChildCaseWithoutReadingItsOwnWritesBackFromLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := &countingStore{Store: memory.New(memory.Config{})}
		c := NewCity(t, s, nil)
		stop := StartRun(t, c.Engine)
		defer stop()
		id := c.OpenNow()
		time.Sleep(time.Minute) // each log was read once
		s.logs.Store(0)
		if _, err := c.Do(t.Context(), id, engine.Command{Event: "consult", Actor: "an"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		children := c.Row("ward", id).Children
		if len(children) != 1 || c.Row("police", children[0].ID).State != "asked" {
			t.Errorf("children: %+v", children)
		}
		if n := s.logs.Load(); n > 0 {
			t.Errorf("it read a log %d times", n)
		}
	})
}

// slowPoliceStore is a store in which the police's cases cannot be read in time while isSlow is set.
type slowPoliceStore struct {
	store.Store
	isSlow atomic.Bool
}

func (s *slowPoliceStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	if s.isSlow.Load() && keys[0].District == "police" {
		time.Sleep(3 * time.Second)
	}
	if err := ctx.Err(); err != nil {
		return nil, errors.Join(store.ErrUnavailable, err)
	}
	return s.Store.Load(ctx, keys)
}

func TestRunOnceReportsMessagesUndeliveredToSlowDistrict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := &slowPoliceStore{Store: memory.New(memory.Config{})}
		c := NewCity(t, s, nil)
		id := c.OpenNow()
		Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: "consult", Actor: "an"})))

		s.isSlow.Store(true)
		for call := range 2 {
			if err := c.RunOnce(t.Context()); err == nil {
				t.Errorf("call %d reports no error, although the child is not open", call+1)
			}
		}

		s.isSlow.Store(false)
		Must(t, c.RunOnce(t.Context()))
		if opened := c.Rows("police"); len(opened) != 1 {
			t.Errorf("the police have %d cases, want the child", len(opened))
		}
		time.Sleep(3 * time.Second) // for the abandoned reads
	})
}

func TestOnlyOneOfTwoNodesSweepsExpiredTimers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := memory.New(memory.Config{})
		c := NewCity(t, s, nil)
		id := c.OpenNow()
		due := c.Row("ward", id).StepTimer.Due
		time.Sleep(time.Until(due) - 10*time.Minute) // polling through the hours before would only cost time
		var nodes [2]*countingStore
		for i := range nodes {
			nodes[i] = &countingStore{Store: s}
			defer StartRun(t, node(t, nodes[i]))()
		}
		time.Sleep(time.Until(due) - time.Second)
		nodes[0].sweeps.Store(0) // each has looked at every district once
		nodes[1].sweeps.Store(0)
		time.Sleep(time.Second + time.Millisecond)
		synctest.Wait()
		if got := EntryKinds(c.Entries("ward", id)); got != "opened expired" {
			t.Errorf("after due: %s", got)
		}
		if a, b := nodes[0].sweeps.Load(), nodes[1].sweeps.Load(); (a == 0) == (b == 0) {
			t.Errorf("%d and %d sweeps", a, b)
		}
	})
}

// zombieStore is a store that reports a lease as held after another node has taken it, as a
// node that was paused would believe.
type zombieStore struct{ store.Store }

func (z zombieStore) Lease(ctx context.Context, district string, owner uuid.UUID, lifetime time.Duration) (int64, error) {
	fence, err := z.Store.Lease(ctx, district, owner, time.Nanosecond)
	if err != nil {
		return fence, err
	}
	time.Sleep(time.Millisecond)
	_, err = z.Store.Lease(ctx, district, uuid.New(), time.Hour)
	return fence, err
}

func TestANodeThatLostItsLeaseWritesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s := memory.New(memory.Config{})
		c := NewCity(t, s, nil)
		id := c.OpenNow()
		time.Sleep(time.Until(c.Row("ward", id).StepTimer.Due) + time.Minute)
		stop := StartRun(t, node(t, zombieStore{s}))
		time.Sleep(10 * time.Second)
		stop()
		if got := EntryKinds(c.Entries("ward", id)); got != "opened" {
			t.Errorf("under a lost lease: %s", got)
		}
		if err := c.RunOnce(t.Context()); err != nil { // which needs no lease
			t.Fatal(err)
		}
		if got := EntryKinds(c.Entries("ward", id)); got != "opened expired" {
			t.Errorf("later: %s", got)
		}
	})
}

// refencingStore is a store that returns a new fence (fencing token) with every lease, and only one due case per page.
// It records the fences under which each case was read and written.
type refencingStore struct {
	store.Store

	mu            sync.Mutex
	fence         int64
	read, written map[uuid.UUID]int64
}

func (s *refencingStore) Lease(context.Context, string, uuid.UUID, time.Duration) (int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fence++
	return s.fence, nil
}

func (s *refencingStore) Due(ctx context.Context, district string, after store.PageKey, now time.Time, _ int) ([]store.Row, store.PageKey, bool, error) {
	time.Sleep(time.Millisecond) // long enough for the lease to need renewal
	due, next, more, err := s.Store.Due(ctx, district, after, now, 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range due {
		s.read[due[i].Case] = s.fence
	}
	return due, next, more, err
}

func (s *refencingStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range changes {
		// Flag entries are not written by a sweep. They carry no fence, and are guarded only by their sequence number.
		if entry, _ := record.DecodeEntry(changes[i].Entries[0]); entry.Kind != journal.Flagged {
			s.written[changes[i].Row.Case] = changes[i].Fence
		}
		changes[i].Fence = 0
	}
	return s.Store.Commit(ctx, changes)
}

// A sweep renews its lease for the next page while the cases of the previous page are still being processed. Those
// cases must be written under the fence with which they were read.
func TestTimerSweepWritesEachCaseWithFencingTokenItWasReadUnder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const cases = 20
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		for range cases {
			c.OpenNow()
		}
		time.Sleep(72 * time.Hour)
		s := &refencingStore{Store: c.Store, read: map[uuid.UUID]int64{}, written: map[uuid.UUID]int64{}}
		e, err := engine.Open(t.Context(), engine.Config{
			Store:    s,
			Lease:    time.Millisecond,
			Builtins: engine.AllBuiltins(),
		})
		if err != nil {
			t.Fatal(err)
		}
		stop := StartRun(t, e)
		time.Sleep(time.Second)
		stop()
		if len(s.written) != cases || !maps.Equal(s.read, s.written) {
			t.Errorf("read under %v,\nwritten under %v", s.read, s.written)
		}
	})
}

// remoteStore is a store on another machine, whose clock may differ from ours.
type remoteStore struct {
	store.Store
	ahead atomic.Int64 // how far the store's clock is ahead of ours
	gone  atomic.Bool
	delay atomic.Int64 // until the next reading of the clock arrives
}

func (r *remoteStore) IsElsewhere(context.Context) (bool, error) { return true, nil }

func (r *remoteStore) WallTime(context.Context) (time.Time, error) {
	if r.gone.Load() {
		return time.Time{}, store.ErrUnavailable
	}
	now := time.Now().Add(time.Duration(r.ahead.Load()))
	time.Sleep(time.Duration(r.delay.Swap(0)))
	return now, nil
}

// A node's clock lags behind the store's by the time that its last reading took to arrive. This lag must not hide a
// command that another node has acknowledged.
func TestAQuerySeesWhatAnotherNodeHasAcknowledged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		r := &remoteStore{Store: memory.New(memory.Config{})}
		writer, reader := NewCity(t, r, nil), AnotherNode(t, r, nil)
		time.Sleep(time.Minute)
		r.delay.Store(int64(300 * time.Millisecond))
		_, err := reader.Now(t.Context())
		Must(t, err)

		id := writer.OpenNow()
		client := reader.Operator().InDistrict("ward")
		if _, err := client.Case(t.Context(), id); err != nil {
			t.Errorf("the case that was just opened: %v", err)
		}
		if _, err := client.AtEntry(id, 1).Case(t.Context(), id); err != nil {
			t.Errorf("the case as of its first entry: %v", err)
		}
	})
}

func TestNodeTimestampsCasesAndFiresTimersByStoreClockNotLocalClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		r := &remoteStore{Store: memory.New(memory.Config{})}
		r.ahead.Store(int64(-1500 * time.Millisecond)) // ours is fast
		c := NewCity(t, r, nil)
		id := c.OpenNow()
		v := c.Row("ward", id)
		if want := time.Now().Add(-1500 * time.Millisecond); v.At.After(want.Add(time.Microsecond)) || v.At.Before(want.Add(-time.Millisecond)) {
			t.Errorf("opened at %s, the store's clock says %s", v.At, want)
		}
		if !testenv.Full() {
			time.Sleep(time.Until(v.StepTimer.Due) - time.Minute) // spares the node a day of polling
		}
		defer StartRun(t, node(t, r))()
		time.Sleep(time.Until(v.StepTimer.Due) + time.Second)
		if got := EntryKinds(c.Entries("ward", id)); got != "opened" {
			t.Errorf("half a second early by the store's clock: %s", got)
		}
		time.Sleep(1500 * time.Millisecond)
		if got := EntryKinds(c.Entries("ward", id)); got != "opened expired" {
			t.Errorf("a second late: %s", got)
		}
	})
}

func TestCommandsFailAsUnavailableWhileNodeAndDatabaseClocksDifferTooMuch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		r := &remoteStore{Store: memory.New(memory.Config{})}
		c := NewCity(t, r, nil)
		id := c.OpenNow()
		claim := engine.Command{ID: "claim", Event: engine.Claim, Actor: "an"}
		for _, ahead := range []time.Duration{time.Hour, -time.Hour, 2100 * time.Millisecond} {
			r.ahead.Store(int64(ahead))
			time.Sleep(3 * time.Second)
			_, err := c.Do(t.Context(), id, claim)
			var e *errs.Error
			if !errors.Is(err, errs.ErrUnavailable) || !errors.As(err, &e) || !strings.Contains(e.Text().VI, "đồng hồ") {
				t.Errorf("clocks %s apart: %v", ahead, err)
			}
		}
		r.ahead.Store(0)
		time.Sleep(3 * time.Second)
		if _, err := c.Do(t.Context(), id, claim); err != nil {
			t.Errorf("clocks set right: %v", err)
		}
		// For a while the last reading is good enough.
		r.gone.Store(true)
		time.Sleep(5 * time.Second)
		if _, err := c.Do(t.Context(), id, claim); err != nil {
			t.Errorf("a reading of 7 s: %v", err)
		}
		time.Sleep(5 * time.Second)
		if _, err := c.Do(t.Context(), id, claim); !errors.Is(err, errs.ErrUnavailable) {
			t.Errorf("a reading of 12 s: %v", err)
		}
		own, err := engine.Open(t.Context(), engine.Config{
			Store:     r,
			Calendars: procedures.Calendar,
			Skew:      -1,
			Builtins:  engine.AllBuiltins(),
			Language:  "vi",
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := own.Operator().Do(t.Context(), id, claim); err != nil {
			t.Errorf("a clock of its own: %v", err)
		}
	})
}
