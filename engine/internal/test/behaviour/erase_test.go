package behaviour

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func TestErasureAlsoRemovesValuesFromRelatedCases(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	if v := c.CaseOf("police", child).Values; v.Text("about") == "" {
		t.Fatalf("the child knows %v", v)
	}
	a, err := c.Do(t.Context(), parent, Erasure("name"))
	if err != nil {
		t.Fatal(err)
	}
	for district, id := range map[string]string{"ward": parent, "police": child} {
		private, err := store.PrivateOf(t.Context(), c.Store, district, uuid.MustParse(id))
		if err != nil || slices.ContainsFunc(private, func(p store.PrivateValue) bool { return (p.Name == "name" || p.Name == "about") && len(p.Value) > 0 }) {
			t.Errorf("%s still stores %+v, %v", district, private, err)
		}
	}
	// Delivery repeats the erasure, with no effect.
	before := len(c.Entries("police", child))
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if after := len(c.Entries("police", child)); after != before {
		t.Errorf("the child was told again: %d entries, then %d", before, after)
	}
	verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	if err != nil || !verdict.OK || verdict.Erased != 2 || a.Seq == 0 {
		t.Errorf("audit.Replay = %+v, %v; want OK with 2 erased values, and an entry for the erasure", verdict, err)
	}
	for _, found := range verdict.Findings {
		if found.District == "police" && found.By != "the engine" {
			t.Errorf("the audit says of the police: %s", found.Message.EN)
		}
	}
}

func TestErasingEngineInternalFieldsIsRefused(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	_, err := c.Do(t.Context(), id, Erasure("name"))
	Must(t, err)
	for _, name := range []string{"@erasure", store.HandleName} {
		if _, err := c.Do(t.Context(), id, Erasure(name)); !errors.Is(err, errs.ErrRefused) {
			t.Errorf("erasing %s = %v, want ErrRefused", name, err)
		}
	}
}

func TestResumedErasureKeepsNotesWrittenAfterItWasInterrupted(t *testing.T) {
	db := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := CityWith(t, engine.Config{Store: db}, ProcedureTexts["permit"])
	c.Load(policeOfEveryRole)
	parent, child := c.Consult(Monday.Add(time.Hour))
	question := map[string]any{"request": "board", engine.KeyReason: "before"}
	ask := engine.Command{Event: engine.AskRequest, Input: question}
	Must(t, ErrOf(c.AsOfficer("police", "dung").Do(t.Context(), child, ask)))
	Must(t, c.RunOnce(t.Context()))

	cases := []struct{ district, officer, id string }{
		{"ward", "an", parent}, {"police", "dung", child}, {"police", "son", c.Row("police", child).Children[0].ID},
	}
	writeNotes := func(text string) {
		for _, at := range cases {
			note := engine.Command{Event: engine.Note, Input: map[string]any{engine.KeyReason: text}}
			Must(t, ErrOf(c.AsOfficer(at.district, at.officer).Do(t.Context(), at.id, note)))
		}
	}

	writeNotes("before")
	db.Inject(storetest.Fault{Op: "Erase", Call: 1})
	if _, err := c.Do(t.Context(), parent, Erasure(engine.KeyReason)); err == nil {
		t.Fatal("the erasure was not interrupted")
	}
	Must(t, db.Advance(t.Context(), Monday.Add(2*time.Hour)))
	writeNotes("after")
	db.Inject(storetest.Fault{})
	Must(t, c.RunOnce(t.Context()))

	for _, at := range cases {
		want := []string{"before", "after"}
		if at.district == "ward" {
			want = want[1:]
		}
		if got := slices.Compact(storedReasons(c, at.district, at.id)); !slices.Equal(got, want) {
			t.Errorf("the case of %s keeps the notes %q, want %q", at.officer, got, want)
		}
	}
	c.CheckAudit()
}
