package admin_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/procedures"
)

// stalledStore fails its commits and writes of items with the error that it holds, if any.
type stalledStore struct {
	*memory.Store
	failure atomic.Pointer[error]
	gate    chan struct{} // if set, commits wait for it, whatever their context says
}

func (s *stalledStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if s.gate != nil {
		<-s.gate
	}
	if err := s.failure.Load(); err != nil {
		return nil, *err
	}
	return s.Store.Commit(ctx, changes)
}

func (s *stalledStore) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := s.failure.Load(); err != nil {
		return *err
	}
	return s.Store.PutItems(ctx, district, items)
}

func TestFailingDatabaseWritesRaiseAlertNamingOutageLockOrFullDiskAsCause(t *testing.T) {
	for _, c := range []struct {
		failure                      error
		atOnce, repeated, unrepeated string
	}{
		{store.ErrUnavailable, "", "write ward", ""},
		{store.ErrLocked, "", "write_lock ward", ""},
		{store.ErrNoSpace, "write_disk ", "write_disk ", "write_disk "},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &stalledStore{Store: memory.New(memory.Config{})}
			city := OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar, Skew: -1})
			city.Load(Police)
			city.Load(Ward)
			defer StartRun(t, city.Engine)()
			fail := func() {
				t.Helper()
				o := PermitOpening("")
				o.At = time.Time{}
				if _, err := city.InDistrict("ward").OpenCase(t.Context(), o); !errors.Is(err, errs.ErrUnavailable) {
					t.Fatalf("%v: the opening ends with %v", c.failure, err)
				}
			}
			want := func(when, wanted string) {
				t.Helper()
				all, err := admin.Alerts(t.Context(), city.Engine)
				Must(t, err)
				var due []string
				for _, a := range all {
					if a.IsDue() && strings.HasPrefix(a.What, "write") {
						due = append(due, a.What+" "+a.District)
					}
				}
				if slices.Sort(due); strings.Join(due, ", ") != wanted {
					t.Errorf("%v, %s: %q are due, want %q", c.failure, when, due, wanted)
				}
			}
			s.failure.Store(&c.failure)
			fail()
			want("at once", c.atOnce)
			time.Sleep(30 * time.Second)
			fail()
			want("after half a minute", c.repeated)
			time.Sleep(3 * time.Minute)
			want("when nobody tries any more", c.unrepeated)

			fail()
			time.Sleep(30 * time.Second)
			fail()
			s.failure.Store(nil)
			city.OpenNow()
			time.Sleep(11 * time.Second)
			want("when writes succeed again", "")
		})
	}
}

func TestHungCommitRaisesWriteAlertThatClearsWhenCommitReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &stalledStore{Store: memory.New(memory.Config{}), gate: make(chan struct{})}
		city := OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar, Skew: -1})
		city.Load(Police)
		city.Load(Ward)
		isDue := func() bool {
			all, err := admin.Alerts(t.Context(), city.Engine)
			Must(t, err)
			return slices.ContainsFunc(all, func(a adminview.Alert) bool { return a.What == "write" && a.District == "ward" && a.IsDue() })
		}
		go city.OpenNow()
		time.Sleep(20 * time.Second)
		early := isDue()
		time.Sleep(6 * time.Second) // at 30 s the commit would time out
		late := isDue()
		close(s.gate)
		if synctest.Wait(); early || !late || isDue() {
			t.Errorf("due after 20 s: %t; after 26 s: %t; once the commit has returned: %t", early, late, isDue())
		}
	})
}

func TestHungBackgroundJobRaisesAlert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, gate := memory.New(memory.Config{}), make(chan struct{})
		city := OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar, Skew: -1, Poll: time.Minute})
		city.Load(Police)
		city.Load(Ward)
		apicall.Unwrap(city.Engine).Node.Scheduler.AddJob(scheduler.Job{Name: "stuck", Do: func(context.Context) (bool, error) {
			<-gate
			return false, nil
		}})
		// Another node holds the ward's lease, and does nothing.
		Must(t, ErrOf(s.Lease(t.Context(), "ward", uuid.New(), 40*time.Minute)))
		city.OpenNow()
		defer StartRun(t, city.Engine)()
		wantAfter := func(minutes int, wanted ...string) {
			t.Helper()
			var due []string
			for range minutes {
				time.Sleep(time.Minute)
				all, err := admin.Alerts(t.Context(), city.Engine)
				Must(t, err)
				due = nil
				for _, a := range all {
					if a.What == "lag" && a.IsDue() {
						due = append(due, a.District)
					}
				}
			}
			if slices.Sort(due); !slices.Equal(due, wanted) {
				t.Errorf("%q lag, want %q", due, wanted)
			}
		}
		wantAfter(29)
		wantAfter(5, "", "ward")
		close(gate)
		wantAfter(2, "ward")
		wantAfter(10)
		city.OpenNow()
		wantAfter(35)
	})
}

// unreadableDeliveries is a store that can fail two reads. Reading the parked cases fails as if one district were down,
// and reading the dead letters fails as if the data were damaged.
type unreadableDeliveries struct {
	store.Store
	isBroken atomic.Bool
}

func (s *unreadableDeliveries) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	if s.isBroken.Load() {
		switch kind {
		case "parked":
			return nil, directory.Unreachable("police")
		case "dead-letter":
			return nil, store.ErrCorrupt
		}
	}
	return s.Store.Items(ctx, kind, district)
}

func TestAlertsReturnsDeadLetterReadErrorEvenWhileDistrictIsUnavailable(t *testing.T) {
	s := &unreadableDeliveries{Store: memory.New(memory.Config{Virtual: true})}
	city := AnotherNode(t, s, nil)
	Must(t, city.Advance(t.Context(), Monday))
	city.Load(Ward)
	city.Subscribe("mail", nil)

	s.isBroken.Store(true)
	defer s.isBroken.Store(false)
	if _, err := admin.Alerts(t.Context(), city.Engine); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want the failure to read the dead letters", err)
	}
}
