package behaviour

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// operation is one call of the engine. It is repeated with the same content until it
// succeeds.
type operation struct {
	name string
	// before prepares a fresh city for the operation. It returns the case that the operation acts on, or "" if there is
	// none.
	before func(*City) string
	do     func(context.Context, *City, string) error
	// ward and police are the kinds of the entries that the operation adds in each district.
	ward, police string
}

func operations() []operation {
	later := Monday.Add(time.Hour)
	none := func(*City) string { return "" }
	opened := func(c *City) string { return c.Open("first").Case }
	consulted := func(c *City) string {
		id := opened(c)
		c.MustDo(id, "consult", "an", later)
		return id
	}
	do := func(event, actor string, at time.Time, change func(*engine.Command)) func(context.Context, *City, string) error {
		return func(ctx context.Context, c *City, id string) error {
			cmd := engine.Command{ID: "again", Event: event, Actor: actor, At: at}
			if change != nil {
				change(&cmd)
			}
			a, err := c.Do(ctx, id, cmd)
			if err == nil && entryOf(a).Event != event {
				return fmt.Errorf("another answer: %+v", entryOf(a))
			}
			return err
		}
	}
	return []operation{
		{name: "open", before: none, ward: "opened", do: func(ctx context.Context, c *City, _ string) error {
			_, err := c.OpenCase(ctx, PermitOpening("again"))
			return err
		}},
		{name: "do", before: opened, ward: "moved", do: do("pass", "an", later, nil)},
		{name: "do, late", before: opened, ward: "expired moved", do: do("pass", "an", Monday.AddDate(0, 0, 2), nil)},
		{name: "claim", before: opened, ward: "claimed", do: do("claim", "an", later, nil)},
		{name: "extend", before: opened, ward: "stayed", do: func(ctx context.Context, c *City, id string) error {
			_, err := c.Do(ctx, id, Extension("legal", "1 working day"))
			return err
		}},
		{name: "refused", before: opened, ward: "expired", do: func(ctx context.Context, c *City, id string) error {
			err := do("sign", "chi", Monday.AddDate(0, 0, 2), nil)(ctx, c, id)
			if RefusalCode(err) == "no_such_transition" {
				return nil
			}
			return err
		}},
		{name: "a child opened", before: consulted, police: "opened", do: func(ctx context.Context, c *City, _ string) error { return c.RunOnce(ctx) }},
		{name: "a child joined", before: consulted, ward: "child_ended moved", police: "opened expired moved",
			do: func(ctx context.Context, c *City, _ string) error {
				return c.Advance(ctx, Monday.AddDate(0, 0, 3))
			}},
		{name: "timers", before: opened, ward: "expired", do: func(ctx context.Context, c *City, _ string) error {
			return c.Advance(ctx, Monday.AddDate(0, 0, 2))
		}},
		{name: "another calendar", before: opened, ward: "recomputed", do: func(ctx context.Context, c *City, _ string) error {
			_, err := admin.For(c.Client).LoadDistricts(ctx, []source.File{DistrictFile(strings.Replace(Ward, "units:", PowerCut, 1))}, admin.LoadOptions{})
			return err
		}},
	}
}

// stateOf returns the kinds of all entries in both districts.
func stateOf(c *City) (ward, police string) {
	c.T.Helper()
	short := func(district string) string {
		var all []string
		for _, v := range c.Rows(district) {
			all = append(all, EntryKinds(c.Entries(district, v.ID)))
		}
		return strings.Join(all, "; ")
	}
	return short("ward"), short("police")
}

// writes are the methods that change the store.
var writes = []string{"Commit", "Append", "PutDefinitions", "Erase", "SetCursor", "PutItems", "SwapItems", "Summarise", "Lease", "SetSecret", "Advance"}

// faultsOf returns the faults to inject into a store call. Any call can fail or hang, and a write can do so before
// or after it takes effect.
func faultsOf(call string) []storetest.Fault {
	if slices.Contains(writes, call) {
		return []storetest.Fault{{Persistent: true}, {After: true}, {Hang: true}, {After: true, Hang: true}}
	}
	return []storetest.Fault{{After: true}, {Hang: true}}
}

// Whichever store call fails or hangs, before or after its effect, nothing is left half
// done, and a retry gives the same answer.
func TestRetryGivesSameResultWhicheverStoreCallFails(t *testing.T) {
	testenv.NeedFull(t)
	t.Parallel()
	for _, op := range operations() {
		t.Run(op.name, func(t *testing.T) {
			t.Parallel()
			var calls []string
			withFakeClock(t, func(t *testing.T) { calls = op.run(t, storetest.Fault{}) })
			if len(calls) < 2 {
				t.Fatalf("calls: %v", calls)
			}
			for i, call := range calls {
				for _, f := range faultsOf(call) {
					f.Call = i + 1
					withFakeClock(t, func(t *testing.T) { op.run(t, f) })
				}
			}
		})
	}
}

// withFakeClock runs a test on a fake clock, and then waits for hung calls.
func withFakeClock(t *testing.T, f func(*testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		f(t)
		time.Sleep(time.Hour)
	})
}

// run performs the operation with the injected fault f, and then retries it without a fault. It returns the store calls
// of the first attempt.
func (op *operation) run(t *testing.T, f storetest.Fault) []string {
	t.Helper()
	faulty := storetest.NewFaulty(newLoadedStore(t))
	c := AnotherNode(t, faulty, nil)
	id := op.before(c)
	ward, police := stateOf(c)
	fresh := AnotherNode(t, faulty, nil) // nothing cached
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	if f.Hang {
		ctx, cancel = context.WithTimeout(t.Context(), 3*time.Millisecond)
	}
	defer cancel()
	faulty.Inject(f)
	err := op.do(ctx, fresh, id)
	calls := faulty.Calls()
	if err != nil && !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("operation with the fault %+v = %v, want no error or ErrUnavailable", f, err)
	}
	faulty.Inject(storetest.Fault{})
	c.CheckAudit()
	for _, again := range []*City{fresh, c} {
		if err := op.do(t.Context(), again, id); err != nil {
			t.Fatalf("%+v (%v): again: %v", f, calls, err)
		}
	}
	gotWard, gotPolice := stateOf(c)
	if gotWard != join(ward, op.ward) || gotPolice != join(police, op.police) {
		t.Fatalf("after the fault %+v (calls %v), ward and police have %q, %q; want %q, %q",
			f, calls, gotWard, gotPolice, join(ward, op.ward), join(police, op.police))
	}
	return calls
}

// newLoadedStore returns a new store with the city's configuration logs and procedures. It copies them from a template
// store, which is loaded only once.
func newLoadedStore(t *testing.T) *memory.Store {
	t.Helper()
	foundation.Do(func() { template = memory.New(memory.Config{Virtual: true}); NewCity(t, template, nil) })
	s := memory.New(memory.Config{Virtual: true})
	definitions, err := template.ListDefinitions(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.PutDefinitions(t.Context(), definitions); err != nil {
		t.Fatal(err)
	}
	for _, district := range []string{"ward", "police"} {
		var records []store.ConfigLogRecord
		for r, err := range template.ConfigLog(t.Context(), district, 0) {
			if err != nil {
				t.Fatal(err)
			}
			records = append(records, r)
		}
		if err := s.Append(t.Context(), district, 0, records); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

var (
	foundation sync.Once
	template   *memory.Store
)

func join(a, b string) string { return strings.Trim(a+" "+b, " ") }
