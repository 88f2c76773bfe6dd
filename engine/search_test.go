package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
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
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := len(ids)
	c.do(ids[7], "pass", "binh", monday.Add(time.Hour))
	open(12, "Nguyễn Văn An", monday.Add(time.Hour))
	open(12, "Lê Thị Út", monday.Add(time.Hour))

	var all []view.Case
	for _, v := range c.cases("ward", engine.Query{}) {
		if slices.Contains(ids, v.ID) {
			all = append(all, v.Case)
		}
	}
	for _, o := range engine.Orders {
		if got, want := c.paged(engine.Query{Text: "van AN", Order: o}, 150), sortNaively(o, all); !slices.Equal(got, want) {
			t.Errorf("by %s: %d cases, want %d, or in another order", o, len(got), len(want))
		}
	}
	if got := c.paged(engine.Query{Text: "nguyen", State: "sign"}, 9); !slices.Equal(got, ids[7:8]) {
		t.Errorf("to be signed: %q", got)
	}
	if got := c.asOf(monday.Add(30 * time.Minute)).listed(engine.Query{Text: "an van"}); len(got) != before {
		t.Errorf("there were %d, want %d", len(got), before)
	}

	// Chi's office has held one case. She finds that one by name, and another only by its number.
	chi := *c
	chi.Client = c.As(engine.Identity{District: "ward", Officer: "chi"})
	if got := chi.listed(engine.Query{Text: "nguyen van an"}); !slices.Equal(got, ids[7:8]) {
		t.Errorf("by the name: %q", got)
	}
	if got := chi.listed(engine.Query{Text: c.caseOf("ward", ids[0]).Number}); !slices.Equal(got, ids[:1]) {
		t.Errorf("by the number: %q", got)
	}
}
