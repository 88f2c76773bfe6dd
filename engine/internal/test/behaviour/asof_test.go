package behaviour

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

func init() { testenv.FixProperties(5) }

// Two cities run the same scenario. One is swept (its due timers are fired) all the time, and the other hardly ever.
// When queried later as of any past time, both must report the state that the first city had at that time.
func TestAsOfQueryReturnsSamePastStateWhetherTimersWereProcessedPromptlyOrLate(t *testing.T) {
	t.Parallel()
	transitions := []string{"pass", "consult", "more", "sign", "back", "give", "withdraw", "claim", "release", "agree", "object"}
	rapid.Check(t, func(r *rapid.T) {
		prompt, lazy := VirtualCity(t), VirtualCity(t)
		both := []*City{prompt, lazy}
		type moment struct {
			at    time.Time
			stood map[string]ComparableState
		}
		var past []moment
		var cases []string
		now := Monday
		for n := range rapid.IntRange(1, 12).Draw(r, "steps") {
			for range rapid.IntRange(0, 15).Draw(r, "hours") {
				now = now.Add(4 * time.Hour)
				if err := prompt.Advance(t.Context(), now); err != nil {
					r.Fatal(err)
				}
			}
			if err := prompt.Advance(t.Context(), now); err != nil {
				r.Fatal(err)
			}
			for _, v := range prompt.FindCases("", view.Query{}) {
				if written := prompt.Row(v.District, v.ID); written.Seq != v.Seq {
					r.Fatalf("case %s is swept up to entry %d, and shown with %d", v.ID, written.Seq, v.Seq)
				}
			}
			past = append(past, moment{now, prompt.Snapshot()})
			now = now.Add(time.Second)
			withdrawn := false
			switch {
			case len(cases) == 0 || rapid.IntRange(0, 4).Draw(r, "what") == 0:
				o := PermitOpening(fmt.Sprintf("case %d", n))
				o.At = now
				for _, c := range both {
					a, err := c.OpenCase(t.Context(), o)
					if err != nil {
						r.Fatal(err)
					}
					if c == prompt {
						cases = append(cases, a.Case)
					}
				}
			default:
				district, id := "ward", rapid.SampledFrom(cases).Draw(r, "case")
				cmd := engine.Command{
					ID: fmt.Sprintf("move %d", n), At: now,
					Event: rapid.SampledFrom(transitions).Draw(r, "event"), Actor: rapid.SampledFrom([]string{"an", "binh", "chi", "dung"}).Draw(r, "actor"),
				}
				if cmd.Actor == "dung" {
					v := prompt.CaseOf("ward", id)
					if len(v.Children) == 0 {
						break
					}
					district, id = "police", v.Children[len(v.Children)-1].ID
					// Advance opens the child. RunOnce would also write flag entries in this city alone. That would
					// change the IDs of later children, which depend on the number of the entry that requests them.
					lazyNow, _, err := lazy.Store.Now(t.Context())
					Must(t, err)
					Must(t, lazy.Advance(t.Context(), lazyNow))
				}
				if slices.Contains([]string{"more", "back", "object"}, cmd.Event) {
					cmd.Input = map[string]any{"reason": "why"}
				}
				withdrawn = cmd.Event == "withdraw"
				var said []string
				for _, c := range both {
					_, err := c.InDistrict(district).Do(t.Context(), id, cmd)
					said = append(said, RefusalCode(err))
				}
				if said[0] != said[1] {
					r.Fatalf("%s by %s: %q", cmd.Event, cmd.Actor, said)
				}
			}
			swept := both[:1] // a node delivers what it wrote at once
			if withdrawn || rapid.IntRange(0, 5).Draw(r, "sweep") == 0 {
				swept = both // a child keeps running until the end of its parent is delivered to it
			}
			for _, c := range swept {
				if err := c.Advance(t.Context(), now); err != nil {
					r.Fatal(err)
				}
			}
		}
		if err := lazy.Advance(t.Context(), now.Add(time.Hour)); err != nil {
			r.Fatal(err)
		}
		for _, m := range past {
			for i, c := range both {
				stood := c.AsOf(m.at).Snapshot()
				for id, want := range m.stood {
					if d := cmp.Diff(want, stood[id]); d != "" {
						r.Errorf("city %d, as of %s, case %s: %s", i, m.at, id, d)
					}
				}
				if len(stood) != len(m.stood) {
					r.Errorf("city %d, as of %s: %d cases, not %d", i, m.at, len(stood), len(m.stood))
				}
			}
		}
	})
}

// readOnlyStore is a store that rejects every write.
type readOnlyStore struct {
	store.Store
	t *testing.T
}

func (f readOnlyStore) write(what string) error {
	f.t.Errorf("a question wrote: %s", what)
	return store.ErrReadOnly
}

func (f readOnlyStore) Commit(context.Context, []store.Change) ([]store.Outcome, error) {
	return nil, f.write("a change")
}

func (f readOnlyStore) Append(context.Context, string, int64, []store.ConfigLogRecord, ...store.Item) error {
	return f.write("a record")
}

func (f readOnlyStore) PutDefinitions(context.Context, []store.Definition) error {
	return f.write("definitions")
}

func (f readOnlyStore) Erase(context.Context, string, uuid.UUID, int64, int64, ...string) (int, error) {
	return 0, f.write("an erasure")
}

func (f readOnlyStore) PutItems(context.Context, string, []store.Item) error { return f.write("items") }

func (f readOnlyStore) SetCursor(context.Context, string, string, int64, int64) error {
	return f.write("a cursor")
}

func (f readOnlyStore) Summarise(context.Context, string, string, int64, int64, []store.Summary) error {
	return f.write("summaries")
}

func (f readOnlyStore) Lease(context.Context, string, uuid.UUID, time.Duration) (int64, error) {
	return 0, f.write("a lease")
}

func (f readOnlyStore) Advance(context.Context, time.Time) error { return f.write("an instant") }

// TestQueriesWriteNothing checks that no query method writes. This test also checks the results.
func TestQueriesShowEffectsOfUnprocessedTimeoutsWithoutWritingToDatabase(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("a").Case
	c.MustDo(id, "consult", "an", Monday.Add(time.Minute))
	// only the clock advances; no timer is fired
	if err := c.Store.Advance(t.Context(), Monday.AddDate(0, 1, 0)); err != nil {
		t.Fatal(err)
	}
	asked := AnotherNode(t, readOnlyStore{c.Store, t}, nil)
	for name, at := range map[string]time.Time{"now": {}, "then": Monday.AddDate(0, 0, 3)} {
		e := asked.AsOf(at)
		v := e.CaseOf("ward", id)
		if v.State != "sign" || !v.AnyOverdue && name == "now" {
			t.Errorf("%s: in %s, overdue %v", name, v.State, v.AnyOverdue)
		}
		if got := e.CaseIDs(view.Query{AnyOverdue: true}); len(got) == 0 != !v.AnyOverdue {
			t.Errorf("%s: listed %q", name, got)
		}
		e.WardReport(report.ReportQuery{})
	}
	if v := c.Row("ward", id); v.State != "ask" {
		t.Errorf("the case itself went to %s", v.State)
	}
}

func TestConcurrentQueriesDoNotChangeCommandOutcomes(t *testing.T) {
	t.Parallel()
	cases, questions := 250, int64(1000)
	if !testenv.Full() {
		cases, questions = 25, 100
	}
	quiet, asked := VirtualCity(t), VirtualCity(t)
	var others sync.WaitGroup
	var put atomic.Int64
	for range 4 {
		others.Go(func() {
			for n := put.Add(1); n <= questions; n = put.Add(1) {
				then := asked.At(Monday.Add(time.Duration(n%7) * time.Minute))
				first, err := then.Cases(t.Context(), view.Query{AnyOverdue: n%2 == 0, Limit: 1})
				if err == nil && len(first.Cases) > 0 {
					_, err = then.Case(t.Context(), first.Cases[0].ID)
				}
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for i := range cases {
		at := Monday.Add(time.Duration(i) * time.Second)
		for _, c := range []*City{quiet, asked} {
			o := PermitOpening(fmt.Sprint(i))
			o.At = at
			a, err := c.OpenCase(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			c.MustDo(a.Case, "claim", "an", at)
			c.MustDo(a.Case, "pass", "an", at)
			c.MustDo(a.Case, "sign", "chi", at)
		}
	}
	others.Wait()
	want, got := quiet.Snapshot(), asked.Snapshot()
	for id := range want {
		if d := cmp.Diff(want[id], got[id]); d != "" {
			t.Fatalf("case %s: %s", id, d)
		}
	}
	if len(want) != cases || len(got) != cases {
		t.Errorf("%d and %d cases", len(want), len(got))
	}
	asked.CheckAudit()
}

func TestCaseWithdrawnWhileTimerIsPausedStillShowsValidDueDateCalculation(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "consult", "an", Monday.Add(time.Hour))
	c.MustDo(id, "withdraw", "an", Monday.AddDate(0, 0, 1))
	v := c.CaseOf("ward", id)
	if c.CheckProofs(&v); len(v.Dues) != 1 || v.Dues[0].Proof == nil {
		t.Errorf("dues: %+v", v.Dues)
	}
}
