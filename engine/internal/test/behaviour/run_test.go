package behaviour

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/procedures"
)

func TestRunFiresTimerOneMicrosecondAfterItsDueTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		id := c.OpenNow()
		due := c.Row("ward", id).StepTimer.Due
		stop := StartRun(t, c.Engine)
		time.Sleep(time.Until(due))
		synctest.Wait()
		if got := EntryKinds(c.Entries("ward", id)); got != "opened" {
			t.Errorf("at its due, which is in time: %s", got)
		}
		time.Sleep(2 * time.Microsecond)
		synctest.Wait()
		journal := c.Entries("ward", id)
		if EntryKinds(journal) != "opened expired" || !journal[1].At.Equal(due.Add(time.Microsecond)) {
			t.Errorf("2 µs later: %s", EntryKinds(journal))
		}
		stop()
		c.CheckAudit()
	})
}

// A sweeper sleeps until a timer far away; meanwhile a nearer one is set.
func TestANewTimerWakesTheSweeper(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		stop := StartRun(t, c.Engine)
		defer stop()
		synctest.Wait()
		time.Sleep(25 * time.Second) // between two polls
		id := c.OpenNow()
		do := func(event, actor string) {
			if _, err := c.Do(t.Context(), id, engine.Command{Event: event, Actor: actor}); err != nil {
				t.Fatal(err)
			}
		}
		do("consult", "an") // requests a child, which opens without waiting for a poll
		time.Sleep(50 * time.Millisecond)
		children := c.Row("ward", id).Children
		if len(children) != 1 || c.Row("police", children[0].ID).State != "asked" {
			t.Errorf("children: %+v", children)
		}
	})
}

func TestCorruptCaseDoesNotStopTimersOfOtherCasesFromFiring(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := VirtualCity(t)
		broken := c.Open("").Case
		sound := c.Open("").Case
		var logged bytes.Buffer
		wrong := &corruptCaseStore{Store: c.Store, id: broken}
		e, err := engine.Open(t.Context(), engine.Config{
			Store:    wrong,
			Log:      slog.New(slog.NewTextHandler(&logged, nil)),
			Poll:     time.Millisecond,
			Builtins: engine.AllBuiltins(),
			Language: "vi",
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Store.Advance(t.Context(), Monday.AddDate(0, 0, 3)); err != nil {
			t.Fatal(err)
		}
		if err := e.RunOnce(t.Context()); !errors.Is(err, errs.ErrCorrupt) {
			t.Errorf("RunOnce: %v", err)
		}
		if got := EntryKinds(c.Entries("ward", sound)); got != "opened expired" {
			t.Errorf("the sound case: %s", got)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if err := e.Run(ctx); err != nil {
			t.Errorf("run: %v", err)
		}
		if !strings.Contains(logged.String(), "background work failed") || strings.Contains(logged.String(), "Trần") {
			t.Errorf("log: %s", logged.String())
		}
	})
}

func TestPersistentBackgroundFailureIsLoggedOnlyEvery15Minutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		id := c.OpenNow()
		time.Sleep(time.Until(c.Row("ward", id).StepTimer.Due) + time.Minute)
		var logged bytes.Buffer
		e, err := engine.Open(t.Context(), engine.Config{
			Store: &corruptCaseStore{Store: c.Store, id: id}, Log: slog.New(slog.NewTextHandler(&logged, nil)),
			Builtins: engine.AllBuiltins(),
		})
		if err != nil {
			t.Fatal(err)
		}
		stop := StartRun(t, e)
		time.Sleep(20 * time.Minute)
		stop()
		if n := strings.Count(logged.String(), "background work failed"); n != 2 {
			t.Errorf("logged %d times in 20 minutes, want at once and after a quarter of an hour", n)
		}
	})
}

// corruptCaseStore is a store in which one case cannot be read.
type corruptCaseStore struct {
	store.Store
	id string
}

func (w *corruptCaseStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := w.Store.Load(ctx, keys)
	for i := range all {
		if all[i].Case.String() == w.id {
			all[i].Journal = slices.Clone(all[i].Journal)
			all[i].Journal[0].Bytes = all[i].Journal[0].Bytes[:40]
		}
	}
	return all, err
}

func (w *corruptCaseStore) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) ([]store.Row, store.PageKey, bool, error) {
	due, next, more, err := w.Store.Due(ctx, district, after, now, limit)
	for i := range due {
		if due[i].Case.String() == w.id {
			due[i] = store.Row{District: district, Case: due[i].Case}
		}
	}
	return due, next, more, err
}

func TestTimersKeepFiringInAllDistrictsWhenOneHasNoOfficerForRequiredRole(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	// The only officer with the role "boss" loses it, so nobody in the ward can sign.
	empty := strings.Replace(Ward, "officers: {chi: [boss]}", "officers: {chi: []}", 1)
	c.Load(empty)
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 7)); err != nil {
		t.Fatal(err)
	}
	if v := c.Row("police", child); v.State != "silent" {
		t.Errorf("the other district: %s", v.State)
	}
	if v := c.Row("ward", parent); v.State != "sign" || !v.StepTimer.Expired {
		t.Errorf("the emptied one: %s, overdue %v", v.State, v.StepTimer.Expired)
	}
	c.CheckAudit()
}

func TestRunResumesAfterStoreOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		f := storetest.NewFaulty(memory.New(memory.Config{}))
		c := NewCity(t, f, nil)
		id := c.OpenNow()
		stop := StartRun(t, c.Engine)
		synctest.Wait()
		f.Inject(storetest.Fault{Call: 1, Persistent: true})
		time.Sleep(48 * time.Hour)
		f.Inject(storetest.Fault{})
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		stop()
		journal := c.Entries("ward", id)
		if EntryKinds(journal) != "opened expired" {
			t.Errorf("journal: %s", EntryKinds(journal))
		}
	})
}

func TestOpenRejectsInvalidConfigAndOpenCaseRejectsInvalidArguments(t *testing.T) {
	if _, err := engine.Open(t.Context(), engine.Config{}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("no store: %v", err)
	}
	s := memory.New(memory.Config{})
	if _, err := engine.Open(t.Context(), engine.Config{Store: s, Poll: -1}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("poll: %v", err)
	}
	e, err := engine.Open(t.Context(), engine.Config{
		Store:     s,
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = e.Operator().InDistrict("ward").OpenCase(t.Context(), engine.Opening{Command: engine.Command{At: Monday}})
	if !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("an instant on a real clock: %v", err)
	}
	_, err = e.Operator().InDistrict("ward").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an"}})
	if known, ok := errors.AsType[*errs.Error](err); !ok || known.Kind != errs.ErrNotFound || known.Noun != errs.NounDistrict {
		t.Errorf("no district: %v", err)
	}
}

// A sweeper that would sleep until noon finds at 11:06 what was set at 11:00 to
// fall due at 11:05.
func TestSweeperFindsTimerSetWhileItPlansItsSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday.Add(2 * time.Hour))) // 11:00
		files := map[string]string{"waits": strings.Replace(waits, "within: 1 working day", "within: 5 minutes", 1)}
		c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{}), Calendars: procedures.Calendar, Poll: 24 * time.Hour,
			Procedures: func(name string) ([]byte, error) { return []byte(files[name]), nil }})
		district := strings.Replace(strings.Replace(Ward, "permit:", "waits:", 1), "  boss: [office]\n  police: [\"police:hq\"]\n", "", 1)
		district = strings.Replace(district, "chi: [boss]", "chi: [desk]", 1)
		c.Load(district)
		stop := StartRun(t, c.Engine)
		defer stop()
		synctest.Wait() // it sleeps
		a, err := c.OpenCase(t.Context(), engine.Opening{Procedure: "waits", Command: engine.Command{Actor: "an"}})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(6 * time.Minute)
		synctest.Wait()
		journal := c.Entries("ward", a.Case)
		if want := a.At.Add(5*time.Minute + time.Microsecond); EntryKinds(journal) != "opened expired" || !journal[1].At.Equal(want) {
			t.Errorf("journal: %s, %s", EntryKinds(journal), journal[len(journal)-1].At)
		}
	})
}

// An ended case fires no timer: due at 17:00, done at 10:00, swept at 18:00.
func TestAnEndedCaseHasNoTimers(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "withdraw", "applicant", Monday.Add(time.Hour))
	if err := c.Advance(t.Context(), Monday.AddDate(0, 1, 0)); err != nil {
		t.Fatal(err)
	}
	if got := EntryKinds(c.Entries("ward", id)); got != "opened moved" {
		t.Errorf("journal: %s", got)
	}
}
