package engine_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

// A name shared by more cases than are read at a time finds all of them, in every order,
// whether or not their summaries are current, now and as of a past instant.
func TestACommonNameFindsEveryCase(t *testing.T) {
	c := virtualCity(t)
	var ids []string
	open := func(n int, name string, at time.Time) {
		for i := range n {
			o := opening("")
			o.Applicant, o.Values["name"], o.At = "", name, at.Add(time.Duration(i/9)*time.Second)
			a, err := c.OpenCase(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			if name != "Lê Thị Út" {
				ids = append(ids, a.Case)
			}
		}
	}
	open(520, "Nguyễn Văn An", monday)
	open(20, "Lê Thị Út", monday)
	if err := c.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := len(ids)
	c.do(ids[7], "pass", "binh", monday.Add(time.Hour))
	open(12, "Nguyễn Văn An", monday.Add(time.Hour))
	open(12, "Lê Thị Út", monday.Add(time.Hour))

	var all []engine.Case
	for v, err := range c.List(t.Context(), engine.Query{District: "ward", Brief: true}) {
		if err != nil {
			t.Fatal(err)
		}
		if slices.Contains(ids, v.ID) {
			all = append(all, v)
		}
	}
	for _, o := range engine.Orders {
		if got, want := c.paged(engine.Query{Text: "van AN", Order: o, Brief: true}, 150), sortNaively(o, all); !slices.Equal(got, want) {
			t.Errorf("by %s: %d cases, want %d, or in another order", o, len(got), len(want))
		}
	}
	if got := c.paged(engine.Query{Text: "nguyen", State: "sign"}, 9); !slices.Equal(got, ids[7:8]) {
		t.Errorf("to be signed: %q", got)
	}
	then, err := c.AsOf(t.Context(), monday.Add(30*time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	if got := (&city{then, t, c.store}).listed(engine.Query{Text: "an van", Brief: true}); len(got) != before {
		t.Errorf("there were %d, want %d", len(got), before)
	}

	// A caller who may read the values of one case finds that one by name, and another only
	// by its number.
	one, number := ids[3], c.caseOf("ward", ids[0]).Number
	only := func(_ context.Context, _, id string) (bool, error) { return id == one, nil }
	if got := c.listed(engine.Query{Text: "nguyen van an", MayRead: only, Brief: true}); fmt.Sprint(got) != fmt.Sprint([]string{one}) {
		t.Errorf("by the name: %q", got)
	}
	if got := c.listed(engine.Query{Text: number, MayRead: only, Brief: true}); fmt.Sprint(got) != fmt.Sprint(ids[:1]) {
		t.Errorf("by the number: %q", got)
	}
}
