package access

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
)

// See [ward] for who is who.

func TestAdministratorOfMemberWardLeavesAdoptionAndMigrationToProvince(t *testing.T) {
	w := newTown(t)
	w.Load(`language: 1
district: delta
province: delta
calendar: vietnam
units: {office: {title: Office, level: province, officers: {son: [administrator]}}}
roles: {administrator: office}
wards: {units: {desk: {title: Desk, level: commune}}, roles: {clerk: desk}}
`)
	w.Load(`language: 1
district: reed
province: delta
units: {desk: {officers: {an: [clerk], gam: [administrator]}}}
`)
	for op, want := range map[auth.Operation]error{
		auth.OpProcedureAdopt: errs.ErrDenied, auth.OpCaseMigrate: errs.ErrDenied, auth.OpDistrictLoad: nil,
	} {
		if err := w.client("reed:gam").InDistrict("reed").Can(t.Context(), op, ""); !errors.Is(err, want) {
			t.Errorf("%s by the ward's administrator: %v, want %v", op, err, want)
		}
		if err := w.client("delta:son").InDistrict("reed").Can(t.Context(), op, ""); err != nil {
			t.Errorf("%s by the province's administrator: %v", op, err)
		}
	}
}
