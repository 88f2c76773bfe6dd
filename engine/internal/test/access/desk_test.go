package access

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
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

func TestDeskOfAnotherWardMayActOnItsCaseButIsDeniedAuditsAndMissingOrDamagedCases(t *testing.T) {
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

// In version 2 only a boss opens a case, and issues no receipt, so the licence no longer serves the public. An of the
// neighbouring ward is a boss too, so it is not for want of a role that she can no longer receive an application.
func TestDeskKeepsItsCaseWhenProcedureIsNoLongerReceivedAnywhere(t *testing.T) {
	w := newTown(t)
	near := Replaced(wardLike("near", "north"), "an: [desk]", "an: [desk, boss]")
	w.Load(Replaced(near, "boss: [office]", "boss: [office, desk]"))
	received := w.open("near", "licence")

	local := Replaced(licence, "by: desk, needs: [owner], issues: receipt", "by: boss, needs: [owner]")
	w.texts["licence"] = Replaced(local, "version: 1", "version: 2")
	w.Load(Replaced(ward, "licence: {version: 1}", "licence: {version: 2}"))
	migrated, err := w.Migrate(t.Context(), engine.Migration{Procedure: "licence", From: 1, To: 2, Reason: "new rules"})
	Must(t, err)
	if migrated.Migrated != 1 {
		t.Fatalf("the case was not migrated: %+v", migrated.Reasons)
	}

	desk := w.AsOfficer("near", "an").InDistrict("ward")
	if _, err := desk.Case(t.Context(), received.Case.String()); err != nil {
		t.Errorf("the desk reads the case that it received: %v", err)
	}
	opening := engine.Opening{Procedure: "licence", Command: engine.Command{Input: map[string]any{"owner": "Le Van C"}}}
	_, err = desk.OpenCase(t.Context(), opening)
	if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != errs.CodeNotYours {
		t.Errorf("the desk receives another application: %v, want the refusal %q", err, errs.CodeNotYours)
	}
}
