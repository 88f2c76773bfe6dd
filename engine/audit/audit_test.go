package audit_test

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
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
func TestDistrictAuditToleratesConcurrentWrites(t *testing.T) {
	b := &busyStore{Store: memory.New(memory.Config{Virtual: true})}
	c := NewCity(t, b, nil)
	id := c.Open("").Case
	c.Open("")
	sound := func(cases, entries int64) (fingerprint string) {
		t.Helper()
		v, err := audit.For(c.Client).Audit(t.Context(), "", audit.ClientOptions{})
		if err != nil || !v.OK || v.Cases != cases || v.Entries != entries {
			t.Fatalf("Audit = %+v, %v; want OK with %d cases and %d entries", v, err, cases, entries)
		}
		return v.Fingerprint
	}
	before := sound(2, 2)
	one, err := audit.For(c.Client).Audit(t.Context(), id, audit.ClientOptions{})
	if err != nil || !one.OK || one.Entries != 1 {
		t.Fatalf("Audit of one case = %+v, %v; want OK with one entry", one, err)
	}
	b.meanwhile = func() {
		c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
		c.Open("")
	}
	if sound(2, 2) != before || b.meanwhile != nil {
		t.Error("what happened meanwhile was audited, too")
	}
	if sound(3, 4) == before {
		t.Error("another entry, and the same fingerprint")
	}
	if n, err := c.Store.Erase(t.Context(), "ward", uuid.MustParse(id), 1, math.MaxInt64, "name"); n != 1 || err != nil { // and no entry says so
		t.Fatalf("Erase = %d, %v; want 1", n, err)
	}
	for _, ref := range []string{"", id} {
		v, err := audit.For(c.Client).Audit(t.Context(), ref, audit.ClientOptions{})
		if bad := Deref(v.FirstDiscrepancy); err != nil || bad.Case != id || bad.Seq != 1 {
			t.Errorf("%s, entry %d is to blame: %v", bad.Case, bad.Seq, err)
		}
	}
}

// The audit of a whole store does not take concurrent work for a discrepancy either, and says what it left out.
func TestStoreAuditToleratesConcurrentWrites(t *testing.T) {
	b := &busyStore{Store: memory.New(memory.Config{Virtual: true})}
	c := NewCity(t, b, nil)
	id := c.Open("").Case
	audit := func(isBusy bool) auditview.Audit {
		t.Helper()
		if isBusy {
			b.meanwhile = func() { c.Open("") }
		}
		v, err := audit.Replay(t.Context(), b, audit.Options{})
		Must(t, err)
		return v
	}
	if v := audit(true); !v.OK || !v.InUse || v.Cases != 2 || !strings.Contains(v.Verdict.EN, "was in use") {
		t.Errorf("in use: %+v", v)
	}
	if v := audit(false); !v.OK || v.InUse {
		t.Errorf("at rest: %+v", v)
	}
	if n, err := c.Store.Erase(t.Context(), "ward", uuid.MustParse(id), 1, math.MaxInt64, "name"); n != 1 || err != nil { // and no entry says so
		t.Fatalf("Erase = %d, %v; want 1", n, err)
	}
	if v := audit(true); v.OK || Deref(v.FirstDiscrepancy).Case != id {
		t.Errorf("work hides a vanished value: %+v", v)
	}
}

func TestAuditReportsCaseEntryAndFieldOfUnrecordedErasure(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	first, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	if err != nil || !first.OK {
		t.Fatalf("audit.Replay before the erasure = %+v, %v; want OK", first, err)
	}
	if n, err := c.Store.Erase(t.Context(), "ward", uuid.MustParse(id), 1, math.MaxInt64, "name"); n != 1 || err != nil { // and no entry says so
		t.Fatalf("Erase = %d, %v; want 1", n, err)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	if err != nil || v.OK || v.FirstDiscrepancy.Case != id || v.FirstDiscrepancy.Seq != 1 || !strings.Contains(v.FirstDiscrepancy.English, `"name"`) {
		t.Errorf("audit.Replay = %+v, %v; want a discrepancy about the name in entry 1 of case %s", v, err, id)
	}
	if v.Fingerprint != first.Fingerprint {
		t.Error("the fingerprint depends on what lies beside the journals")
	}
	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
	if v, _ := audit.Replay(t.Context(), c.Store, audit.Options{}); v.Fingerprint == first.Fingerprint {
		t.Error("another entry, and the same fingerprint")
	}
}
