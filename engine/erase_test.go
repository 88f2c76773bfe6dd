package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/store"
)

func TestWhatIsErasedIsGoneFromRelativesToo(t *testing.T) {
	c := virtualCity(t)
	parent, child := c.consult(monday.Add(time.Hour))
	if v := c.caseOf("police", child).Values; v["about"] == "" {
		t.Fatalf("the child knows %v", v)
	}
	a, err := c.Do(t.Context(), parent, erasure("name"))
	if err != nil {
		t.Fatal(err)
	}
	for district, id := range map[string]string{"ward": parent, "police": child} {
		private, err := c.store.Private(t.Context(), district, uuid.MustParse(id))
		if err != nil || slices.ContainsFunc(private, func(p store.PrivateValue) bool { return (p.Name == "name" || p.Name == "about") && len(p.Value) > 0 }) {
			t.Errorf("%s still stores %+v, %v", district, private, err)
		}
	}
	// Delivery repeats the erasure, with no effect.
	before := len(c.journal("police", child))
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if after := len(c.journal("police", child)); after != before {
		t.Errorf("the child was told again: %d entries, then %d", before, after)
	}
	verdict, err := audit.Store(t.Context(), c.store, nil)
	if err != nil || !verdict.OK || verdict.Erased != 2 || a.Entry.Seq == 0 {
		t.Errorf("%+v, %v", verdict, err)
	}
}

func TestAnAuditNamesWhatIsMissing(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	first, err := audit.Store(t.Context(), c.store, nil)
	if err != nil || !first.OK {
		t.Fatal(first, err)
	}
	if n, err := c.store.Erase(t.Context(), "ward", uuid.MustParse(id), "name"); n != 1 || err != nil { // and no entry says so
		t.Fatal(n, err)
	}
	v, err := audit.Store(t.Context(), c.store, nil)
	if err != nil || v.OK || v.FirstDiscrepancy.Case != id || v.FirstDiscrepancy.Seq != 1 || !strings.Contains(v.FirstDiscrepancy.English, `"name"`) {
		t.Errorf("%+v, %v", v, err)
	}
	if v.Fingerprint != first.Fingerprint {
		t.Error("the fingerprint depends on what lies beside the journals")
	}
	c.do(id, "pass", "an", monday.Add(time.Hour))
	if v, _ := audit.Store(t.Context(), c.store, nil); v.Fingerprint == first.Fingerprint {
		t.Error("another entry, and the same fingerprint")
	}
}
