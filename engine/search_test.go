package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/view"
)

// A name shared by more cases than are read at a time finds all of them, in every order,
// whether or not their summaries are current, now and as of a past instant.
func TestACommonNameFindsEveryCase(t *testing.T) {
	c := VirtualCity(t)
	var ids []string
	open := func(n int, name string, at time.Time) {
		for i := range n {
			o := PermitOpening("")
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
	open(520, "Nguyễn Văn An", Monday)
	open(20, "Lê Thị Út", Monday)
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := len(ids)
	c.MustDo(ids[7], "pass", "binh", Monday.Add(time.Hour))
	open(12, "Nguyễn Văn An", Monday.Add(time.Hour))
	open(12, "Lê Thị Út", Monday.Add(time.Hour))

	var all []view.Case
	for _, v := range c.FindCases("ward", engine.Query{}) {
		if slices.Contains(ids, v.ID) {
			all = append(all, v.Case)
		}
	}
	for _, o := range engine.Orders {
		if got, want := paged(c, engine.Query{Text: "van AN", Order: o}, 150), sortNaively(o, all); !slices.Equal(got, want) {
			t.Errorf("by %s: %d cases, want %d, or in another order", o, len(got), len(want))
		}
	}
	if got := paged(c, engine.Query{Text: "nguyen", State: "sign"}, 9); !slices.Equal(got, ids[7:8]) {
		t.Errorf("to be signed: %q", got)
	}
	if got := c.AsOf(Monday.Add(30 * time.Minute)).CaseIDs(engine.Query{Text: "an van"}); len(got) != before {
		t.Errorf("there were %d, want %d", len(got), before)
	}

	// Chi's office has held one case. She finds that one by name, and another only by its number.
	chi := *c
	chi.Client = c.As(engine.Identity{District: "ward", Officer: "chi"})
	if got := chi.CaseIDs(engine.Query{Text: "nguyen van an"}); !slices.Equal(got, ids[7:8]) {
		t.Errorf("by the name: %q", got)
	}
	if got := chi.CaseIDs(engine.Query{Text: c.CaseOf("ward", ids[0]).Number}); !slices.Equal(got, ids[:1]) {
		t.Errorf("by the number: %q", got)
	}
}
