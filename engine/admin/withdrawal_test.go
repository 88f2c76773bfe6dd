package admin_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
)

func TestItemsNeitherPlantNorHideAWithdrawal(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 3, Withdraw: true})
	Must(t, kv.Withdrawal.Delete(t.Context(), p.Store, kv.WholeStore, "letter@3"))
	Must(t, kv.Withdrawal.PutBytes(t.Context(), p.Store, kv.WholeStore, "letter@2", []byte{1}))

	shown := render.Text(p.coverage(), i18n.EN)
	wantText(t, shown, "Withdrawn: Letter, version 3")
	if strings.Contains(shown, "Withdrawn: Letter, version 2") {
		t.Errorf("the planted withdrawal is shown:\n%s", shown)
	}
	p.adopt(admin.Adoption{})
	p.expect("a2 b2 c2")
	p.CheckAudit()
}

func TestAWithdrawalThatCannotBeRecordedLeavesItsDistricts(t *testing.T) {
	faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	p := newProvince(t, faulty)
	p.adopt(admin.Adoption{Version: 3})

	faulty.Inject(storetest.Fault{Op: "Append", Call: 1})
	doc, err := admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Procedure: "letter", Version: 3, Withdraw: true})
	if err == nil || len(doc.Districts) != 3 {
		t.Fatalf("withdrawal with a failing store = %+v, %v; want 3 districts and an error", doc.Districts, err)
	}
	p.expect("a3 b3 c3")
	for _, district := range doc.Districts {
		if district.Status != admin.RolloutLeft {
			t.Errorf("not shown as left: %+v", district)
		}
	}
}
