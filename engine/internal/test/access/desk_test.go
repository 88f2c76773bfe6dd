package access

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// See [ward] for who is who.

func TestDeskReceivesOnlyForOtherDistrictsOfItsProvinceInThisDatabase(t *testing.T) {
	w := newTown(t)
	for district, province := range map[string]string{"near": "north", "gone": "north", "far": "south"} {
		w.Load(hamlet(district) + "province: " + province)
	}
	elsewhere := memory.New(memory.Config{Virtual: true})
	Must(t, ErrOf(backup.Write(t.Context(), w.Engine, elsewhere, backup.Options{District: "gone", Leave: true})))

	c := w.checker(w.officer("an"))
	for _, district := range []string{"near", "ward", "gone", "far", "province", "nowhere"} {
		ours, err := c.ReceiverFor(t.Context(), "ward", district)
		if err != nil || (ours != nil) != (district == "near") {
			t.Errorf("the ward receives for %s: %t, %v", district, ours != nil, err)
		}
	}
	if got, err := c.LogsInProvince(t.Context(), "ward"); err != nil || !slices.Equal(got, []string{"near"}) {
		t.Errorf("the ward's desk searches %v, %v; want only near", got, err)
	}
}

func TestDeskGetsOneDenialForOtherOperationsAndForMissingOrDamagedCases(t *testing.T) {
	w := newTown(t)
	w.Load(wardLike("near", "north"))
	received := w.open("near", "licence")
	for name, c := range map[string]struct {
		town town
		op   auth.Operation
		key  store.Key
		want error
	}{
		"acts on its case":        {w, auth.OpCaseDo, received, nil},
		"audits its case":         {w, auth.OpAudit, received, errs.ErrDenied},
		"asks for a missing case": {w, auth.OpCaseShow, store.Key{District: "ward", Case: uuid.Max}, errs.ErrDenied},
		"asks for a damaged case": {w.damaged(false), auth.OpCaseShow, received, errs.ErrDenied},
	} {
		desk := w.checker(c.town.officer("near:an").WithDesks())
		if err := desk.CheckCase(t.Context(), c.op, c.key); !errors.Is(err, c.want) {
			t.Errorf("the desk %s: %v, want %v", name, err, c.want)
		}
	}
}

func TestDeskKeepsItsCaseWhenProcedureIsNoLongerReceivedAnywhere(t *testing.T) {
	w := newTown(t)
	w.Load(wardLike("near", "north"))
	key := w.open("near", "licence")
	desk := w.checker(w.officer("near:an").WithDesks())
	received, err := desk.LoadCase(t.Context(), key)
	Must(t, err)
	anywhere, unopened := received.Machine, &casefile.Case{District: "ward"}
	local := &procedure.Machine{Name: anywhere.Name, Open: anywhere.Open}

	for name, c := range map[string]struct {
		machine          *procedure.Machine
		file             *casefile.Case
		isAtDesk, tookIn bool
	}{
		"a new application":                         {anywhere, unopened, true, false},
		"a new application for a local procedure":   {local, unopened, false, false},
		"its case of a procedure that is now local": {local, received.Case, true, true},
	} {
		isAtDesk, err := desk.IsAtDeskOf(t.Context(), "near", "an", c.machine, c.file)
		Must(t, err)
		tookIn, err := desk.TookIn(t.Context(), c.machine, c.file)
		if err != nil || isAtDesk != c.isAtDesk || tookIn != c.tookIn {
			t.Errorf("%s: IsAtDeskOf = %t, TookIn = %t, %v; want %t, %t",
				name, isAtDesk, tookIn, err, c.isAtDesk, c.tookIn)
		}
	}
}
