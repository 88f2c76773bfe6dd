package engine_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// busyStore is a store that runs a function before it lists cases.
type busyStore struct {
	store.Store
	meanwhile func()
}

func (b *busyStore) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if do := b.meanwhile; do != nil {
		b.meanwhile = nil
		do()
	}
	return b.Store.List(ctx, q)
}

// An audit does not report concurrent work as a discrepancy, but does report a value
// that vanished.
func TestADistrictIsAuditedWhilePeopleWork(t *testing.T) {
	b := &busyStore{Store: memory.New(memory.Config{Virtual: true})}
	c := newCity(t, b, nil)
	id := c.open("").Case
	c.open("")
	sound := func(cases, entries int64) (fingerprint string) {
		t.Helper()
		v, err := audit.For(c.Client).Audit(t.Context(), "")
		if err != nil || !v.OK || v.Cases != cases || v.Entries != entries {
			t.Fatalf("%+v, %v", v, err)
		}
		return v.Fingerprint
	}
	before := sound(2, 2)
	one, err := audit.For(c.Client).Audit(t.Context(), id)
	if err != nil || !one.OK || one.Entries != 1 {
		t.Fatalf("%+v, %v", one, err)
	}
	b.meanwhile = func() {
		c.do(id, "pass", "an", monday.Add(time.Hour))
		c.open("")
	}
	if sound(2, 2) != before || b.meanwhile != nil {
		t.Error("what happened meanwhile was audited, too")
	}
	if sound(3, 4) == before {
		t.Error("another entry, and the same fingerprint")
	}
	if n, err := c.store.Erase(t.Context(), "ward", uuid.MustParse(id), "name"); n != 1 || err != nil { // and no entry says so
		t.Fatal(n, err)
	}
	for _, ref := range []string{"", id} {
		v, err := audit.For(c.Client).Audit(t.Context(), ref)
		if bad := deref(v.FirstDiscrepancy); err != nil || bad.Case != id || bad.Seq != 1 {
			t.Errorf("%s, entry %d is to blame: %v", bad.Case, bad.Seq, err)
		}
	}
}

// The audit of a whole store does not take concurrent work for a discrepancy either, and says what it left out.
func TestAStoreIsAuditedWhilePeopleWork(t *testing.T) {
	b := &busyStore{Store: memory.New(memory.Config{Virtual: true})}
	c := newCity(t, b, nil)
	id := c.open("").Case
	audit := func(isBusy bool) view.Audit {
		t.Helper()
		if isBusy {
			b.meanwhile = func() { c.open("") }
		}
		v, err := audit.Store(t.Context(), b, nil)
		must(t, err)
		return v
	}
	if v := audit(true); !v.OK || !v.InUse || v.Cases != 2 || !strings.Contains(v.Verdict.EN, "was in use") {
		t.Errorf("in use: %+v", v)
	}
	if v := audit(false); !v.OK || v.InUse {
		t.Errorf("at rest: %+v", v)
	}
	if n, err := c.store.Erase(t.Context(), "ward", uuid.MustParse(id), "name"); n != 1 || err != nil { // and no entry says so
		t.Fatal(n, err)
	}
	if v := audit(true); v.OK || deref(v.FirstDiscrepancy).Case != id {
		t.Errorf("work hides a vanished value: %+v", v)
	}
}
