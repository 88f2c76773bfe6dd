package behaviour

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

func TestErasingOneNoteKeepsAllOtherTextsOfCaseAndRequests(t *testing.T) {
	c := newInspection(t)
	note := func(district, officer, id, text string) int64 {
		Must(t, c.send(district, officer, id, engine.Note, map[string]any{engine.KeyReason: text}))
		return c.Row(district, id).Seq
	}
	erase := func(officer string, seq int64) error {
		return c.send("ward", officer, c.id, engine.Erase, map[string]any{engine.KeyField: seq, engine.KeyReason: "Slip"})
	}
	for _, id := range c.requests {
		note("police", "nam", id, "Visited")
	}
	misplaced := note("ward", "an", c.id, "Mrs Lan owes tax")
	note("ward", "an", c.id, "Mrs Lan owes tax") // the same words in another entry are another text

	ofRequests := func() map[string][]store.PrivateValue {
		values := map[string][]store.PrivateValue{}
		for name, id := range c.requests {
			values[name] = c.private("police", id)
		}
		return values
	}
	wantOfRequests := ofRequests()
	want := slices.DeleteFunc(c.private("ward", c.id), func(v store.PrivateValue) bool {
		return v.Seq == misplaced && v.Name == engine.KeyReason
	})

	if err := erase("binh", misplaced); err == nil {
		t.Error("an officer who is no head erased a note")
	}
	Must(t, erase("an", misplaced))
	erasure := c.Row("ward", c.id).Seq
	for _, seq := range []int64{-1, 0, 1, misplaced, erasure, erasure + 1} {
		if err := erase("an", seq); !errors.Is(err, errs.ErrRefused) {
			t.Errorf("erasing entry %d, which has no erasable text: %v", seq, err)
		}
	}
	c.CheckAudit()

	// A backup repeats every erasure.
	for _, c.City = range []*City{c.City, c.MustBackUp(backup.Options{})} {
		got := slices.DeleteFunc(c.private("ward", c.id), func(v store.PrivateValue) bool { return v.Seq == erasure })
		if diff := cmp.Diff(want, got) + cmp.Diff(wantOfRequests, ofRequests()); diff != "" {
			t.Errorf("personal values (-want +got):\n%s", diff)
		}
	}
}
