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

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

// snapshot returns every case of the city at its present instant, without the last entry's
// sequence and instant, which depend on when sweeps ran.
func (c *city) snapshot() map[string]engine.Case {
	c.t.Helper()
	all := map[string]engine.Case{}
	for v, err := range c.List(c.t.Context(), engine.Query{}) {
		if err != nil {
			c.t.Fatal(err)
		}
		if one := c.caseOf(v.District, v.ID); !reflect.DeepEqual(one, v) {
			c.t.Errorf("case %s is listed otherwise than shown:\n%+v\n%+v", v.ID, v, one)
		}
		c.checkProofs(&v)
		c.checkHolderTimes(&v)
		v.Seq, v.At = 0, time.Time{}
		for i := range v.Children {
			v.Children[i].EndedSeq = 0
		}
		all[v.ID] = v
	}
	return all
}

// checkProofs checks that the proof of every due arrives at that due.
func (c *city) checkProofs(v *engine.Case) {
	c.t.Helper()
	dues, err := c.Dues(c.t.Context(), v.District, v.ID, "")
	if err != nil {
		c.t.Fatal(err)
	}
	for _, d := range dues {
		for what, x := range map[time.Time]*calendar.Proof{d.Clock.Due: d.Proof, d.Target: d.TargetProof} {
			if x != nil && (x.Due == nil) != what.IsZero() || x != nil && x.Due != nil && !x.Due.Equal(what) {
				c.t.Errorf("case %s, %s: due %s, proven %v", v.ID, d.Name, what, x.Due)
			}
		}
	}
}

// checkHolderTimes checks that the holders' times add up to the case's total.
func (c *city) checkHolderTimes(v *engine.Case) {
	c.t.Helper()
	parts, whole, err := c.HolderTimes(c.t.Context(), v.District, v.ID)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, p := range parts {
		whole -= p.Worked + p.Waited
	}
	if whole != 0 || len(parts) == 0 {
		c.t.Errorf("case %s: %d holders leave %s", v.ID, len(parts), whole)
	}
}

// asOf returns the city as of an instant.
func (c *city) asOf(at time.Time) *city {
	c.t.Helper()
	e, err := c.AsOf(c.t.Context(), at)
	if err != nil {
		c.t.Fatal(err)
	}
	return &city{Engine: e, t: c.t, store: c.store}
}

// firstDifference names the first field in which two cases differ.
func firstDifference(a, b engine.Case) string {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	for i := range x.NumField() {
		if !reflect.DeepEqual(x.Field(i).Interface(), y.Field(i).Interface()) {
			return fmt.Sprintf("%s: %+v, not %+v", x.Type().Field(i).Name, x.Field(i), y.Field(i))
		}
	}
	return ""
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
			stood map[string]engine.Case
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
				id := rapid.SampledFrom(cases).Draw(r, "case")
				cmd := engine.Command{
					ID: fmt.Sprintf("move %d", n), District: "ward", Case: id, At: now,
					Event: rapid.SampledFrom(moves).Draw(r, "event"), Actor: rapid.SampledFrom([]string{"an", "binh", "chi", "dung"}).Draw(r, "actor"),
				}
				if cmd.Actor == "dung" {
					v := prompt.caseOf("ward", id)
					if len(v.Children) == 0 {
						break
					}
					cmd.District, cmd.Case = "police", v.Children[len(v.Children)-1].ID
					if err := lazy.Settle(t.Context()); err != nil { // which opens the child
						r.Fatal(err)
					}
				}
				if slices.Contains([]string{"more", "back", "object"}, cmd.Event) {
					cmd.Values = map[string]string{"reason": "why"}
				}
				withdrawn = cmd.Event == "withdraw"
				var said []string
				for _, c := range both {
					_, err := c.Do(t.Context(), cmd)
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
				then := c.asOf(m.at)
				stood := then.snapshot()
				if err := then.ProjectionErr(); err != nil {
					r.Fatal(err)
				}
				for id, want := range m.stood {
					if d := firstDifference(stood[id], want); d != "" {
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

func (f readOnlyStore) PutNotes(context.Context, string, []store.Note) error { return f.write("notes") }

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
		if want := map[string]string{"now": "sign", "then": "sign"}[name]; v.State != want || !v.Overdue && name == "now" {
			t.Errorf("%s: in %s, overdue %v", name, v.State, v.Overdue)
		}
		if got := e.listed(engine.Query{Overdue: true}); len(got) == 0 != !v.Overdue {
			t.Errorf("%s: listed %q", name, got)
		}
		if _, err := e.Findings(t.Context(), "ward", id); err != nil {
			t.Error(err)
		}
		if _, err := e.Report(t.Context(), engine.ReportOptions{District: "ward"}); err != nil {
			t.Error(err)
		}
		if _, err := e.District(t.Context(), "ward"); err != nil {
			t.Error(err)
		}
		// A command to this engine is a dry run.
		if _, err := e.Do(t.Context(), engine.Command{District: "ward", Case: id, Event: "withdraw", Actor: "an"}); err != nil {
			t.Error(err)
		}
		if v := e.caseOf("ward", id); v.Outcome != "withdrawn" {
			t.Errorf("%s: tried in vain: %+v", name, v)
		}
	}
	if v := c.caseOf("ward", id); v.State != "ask" {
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
				e, err := asked.AsOf(t.Context(), monday.Add(time.Duration(n%7)*time.Minute))
				if err != nil {
					t.Error(err)
					return
				}
				for c, err := range e.List(t.Context(), engine.Query{District: "ward", Overdue: n%2 == 0}) {
					if err != nil {
						t.Error(err)
						return
					}
					if _, err := e.Case(t.Context(), c.District, c.ID); err != nil {
						t.Error(err)
					}
					break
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
		if d := firstDifference(got[id], want[id]); d != "" {
			t.Fatalf("case %s: %s", id, d)
		}
	}
	if len(want) != cases || len(got) != cases {
		t.Errorf("%d and %d cases", len(want), len(got))
	}
	asked.checkAudit()
}
