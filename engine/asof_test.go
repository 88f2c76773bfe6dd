package engine_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// standing is how a case stands, without the last entry's sequence and instant, which depend on
// when sweeps ran.
type standing struct {
	Case     view.Case
	Values   map[string]string
	Clocks   []view.Clock
	Children []view.Child
	Next     []string
}

// snapshot returns every case of the city at the instant of its client.
func (c *city) snapshot() map[string]standing {
	c.t.Helper()
	all := map[string]standing{}
	for _, listed := range c.cases("", engine.Query{}) {
		v := c.caseOf(listed.District, listed.ID)
		if !reflect.DeepEqual(listed.Case, v.Case) {
			c.t.Errorf("case %s is listed otherwise than shown: %s", v.ID, cmp.Diff(listed.Case, v.Case))
		}
		c.checkProofs(&v)
		c.checkHolderTimes(&v)
		v.Seq, v.At = 0, time.Time{}
		all[v.ID] = standing{v.Case, v.Values, v.Clocks, v.Children, events(v.Next)}
	}
	return all
}

func events(options []view.Option) (all []string) {
	for i := range options {
		all = append(all, options[i].Event)
	}
	return all
}

// checkProofs checks that the proof of every due arrives at that due.
func (c *city) checkProofs(v *view.CaseDetail) {
	c.t.Helper()
	for _, d := range v.Dues {
		if d.Proof != nil && !deref(d.Proof.Due).Equal(deref(d.Due)) {
			c.t.Errorf("case %s, %s: due %v, proven %v", v.ID, d.Name, d.Due, d.Proof.Due)
		}
		if d.District != nil && !deref(d.District.Due).Equal(deref(d.Target)) {
			c.t.Errorf("case %s, %s: target %v, proven %v", v.ID, d.Name, d.Target, d.District.Due)
		}
	}
}

// checkHolderTimes checks that the holders' times add up to the case's total.
func (c *city) checkHolderTimes(v *view.CaseDetail) {
	c.t.Helper()
	left := v.Time
	for _, p := range v.Holders {
		left -= p.Worked + p.Waited
	}
	if left != 0 || len(v.Holders) == 0 {
		c.t.Errorf("case %s: %d holders leave %d µs", v.ID, len(v.Holders), left)
	}
}

// AsOf returns the city with a client for an instant.
func (c *city) asOf(at time.Time) *city {
	then := *c
	then.Client = c.At(at)
	return &then
}

// Two cities run the same scenario. One is swept all the time, the other hardly ever.
// Asked later as of any instant, both report what was true in the first at that instant.
func TestAsOfIsWhatWasTrueThen(t *testing.T) {
	t.Parallel()
	moves := []string{"pass", "consult", "more", "sign", "back", "give", "withdraw", "claim", "release", "agree", "object"}
	rapid.Check(t, func(r *rapid.T) {
		prompt, lazy := virtualCity(t), virtualCity(t)
		both := []*city{prompt, lazy}
		type moment struct {
			at    time.Time
			stood map[string]standing
		}
		var past []moment
		var cases []string
		now := monday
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
			for _, v := range prompt.cases("", engine.Query{}) {
				if written := prompt.row(v.District, v.ID); written.Seq != v.Seq {
					r.Fatalf("case %s is swept up to entry %d, and shown with %d", v.ID, written.Seq, v.Seq)
				}
			}
			past = append(past, moment{now, prompt.snapshot()})
			now = now.Add(time.Second)
			withdrawn := false
			switch {
			case len(cases) == 0 || rapid.IntRange(0, 4).Draw(r, "what") == 0:
				o := opening(fmt.Sprintf("case %d", n))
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
					Event: rapid.SampledFrom(moves).Draw(r, "event"), Actor: rapid.SampledFrom([]string{"an", "binh", "chi", "dung"}).Draw(r, "actor"),
				}
				if cmd.Actor == "dung" {
					v := prompt.caseOf("ward", id)
					if len(v.Children) == 0 {
						break
					}
					district, id = "police", v.Children[len(v.Children)-1].ID
					if err := lazy.RunOnce(t.Context()); err != nil { // which opens the child
						r.Fatal(err)
					}
				}
				if slices.Contains([]string{"more", "back", "object"}, cmd.Event) {
					cmd.Values = map[string]string{"reason": "why"}
				}
				withdrawn = cmd.Event == "withdraw"
				var said []string
				for _, c := range both {
					_, err := c.Within(district).Do(t.Context(), id, cmd)
					said = append(said, refusal(err))
				}
				if said[0] != said[1] {
					r.Fatalf("%s by %s: %q", cmd.Event, cmd.Actor, said)
				}
			}
			swept := both[:1] // a node delivers what it wrote at once
			if withdrawn || rapid.IntRange(0, 5).Draw(r, "sweep") == 0 {
				swept = both // a child goes on until it is told of its parent's end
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
				stood := c.asOf(m.at).snapshot()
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

func (f readOnlyStore) Append(context.Context, string, int64, []store.RegisterRecord) error {
	return f.write("a record")
}

func (f readOnlyStore) PutDefinitions(context.Context, []store.Definition) error {
	return f.write("definitions")
}

func (f readOnlyStore) Erase(context.Context, string, uuid.UUID, ...string) (int, error) {
	return 0, f.write("an erasure")
}

func (f readOnlyStore) PutItems(context.Context, string, []store.Item) error { return f.write("notes") }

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

// TestQueriesWriteNothing asks this of every method. Here the answers must be right, too.
func TestAskingWritesNothing(t *testing.T) {
	c := virtualCity(t)
	id := c.open("a").Case
	c.do(id, "consult", "an", monday.Add(time.Minute))
	if err := c.store.Advance(t.Context(), monday.AddDate(0, 1, 0)); err != nil { // and nobody sweeps
		t.Fatal(err)
	}
	asked := reopen(t, readOnlyStore{c.store, t}, nil)
	for name, at := range map[string]time.Time{"now": {}, "then": monday.AddDate(0, 0, 3)} {
		e := asked.asOf(at)
		v := e.caseOf("ward", id)
		if v.State != "sign" || !v.Overdue && name == "now" {
			t.Errorf("%s: in %s, overdue %v", name, v.State, v.Overdue)
		}
		if got := e.listed(engine.Query{Overdue: true}); len(got) == 0 != !v.Overdue {
			t.Errorf("%s: listed %q", name, got)
		}
		e.report(view.ReportQuery{})
	}
	if v := c.row("ward", id); v.State != "ask" {
		t.Errorf("the case itself went to %s", v.State)
	}
}

// A thousand questions beside a thousand commands change no outcome.
func TestQuestionsDisturbNobody(t *testing.T) {
	t.Parallel()
	const cases, questions = 250, 1000
	quiet, asked := virtualCity(t), virtualCity(t)
	var others sync.WaitGroup
	var put atomic.Int64
	for range 4 {
		others.Go(func() {
			for n := put.Add(1); n <= questions; n = put.Add(1) {
				then := asked.At(monday.Add(time.Duration(n%7) * time.Minute))
				first, err := then.Cases(t.Context(), engine.Query{Overdue: n%2 == 0, Limit: 1})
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
		at := monday.Add(time.Duration(i) * time.Second)
		for _, c := range []*city{quiet, asked} {
			o := opening(fmt.Sprint(i))
			o.At = at
			a, err := c.OpenCase(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			c.do(a.Case, "claim", "an", at)
			c.do(a.Case, "pass", "an", at)
			c.do(a.Case, "sign", "chi", at)
		}
	}
	others.Wait()
	want, got := quiet.snapshot(), asked.snapshot()
	for id := range want {
		if d := cmp.Diff(want[id], got[id]); d != "" {
			t.Fatalf("case %s: %s", id, d)
		}
	}
	if len(want) != cases || len(got) != cases {
		t.Errorf("%d and %d cases", len(want), len(got))
	}
	asked.checkAudit()
}

func TestALimitStoppedWhilePausedProvesNoDue(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	c.do(id, "consult", "an", monday.Add(time.Hour))
	c.do(id, "withdraw", "an", monday.AddDate(0, 0, 1))
	v := c.caseOf("ward", id)
	if c.checkProofs(&v); len(v.Dues) != 1 || v.Dues[0].Proof == nil {
		t.Errorf("dues: %+v", v.Dues)
	}
}
