package admin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// The district "delta" is a province, and "reed" is its member. The district "isle" is independent. Each has an
// administrator called Son.
const (
	delta = `language: 1
district: delta
province: delta
calendar: vietnam
units: {office: {title: Office, level: province, officers: {son: [administrator]}}}
roles: {administrator: office}
wards:
  units: {desk: {title: Desk, level: commune}, back: {title: Back office, parent: desk}}
  roles: {clerk: desk}
`
	reed = `language: 1
district: reed
province: delta
units: {desk: {officers: {an: [clerk], son: [administrator]}}}
`
	isle = `language: 1
district: isle
province: delta
calendar: vietnam
units: {desk: {title: Counter, officers: {binh: [clerk], son: [administrator]}}}
roles: {clerk: desk}
procedures: [deed]
`
	deed = `language: 1
procedure: deed
version: 1
title: Deed
legal: {basis: [Rules]}
roles: {clerk: Clerk}
open: {title: Apply, by: clerk, to: check}
states:
  check: {owner: clerk, duty: Check, within: 10 working days, transitions: {grant: {title: Grant, to: granted}}}
  granted: {title: Granted, outcome: done}
`
	stormDay = "closures: [{date: \"2026-03-04\", title: Storm}]\n"
)

// newDelta returns those districts on Monday 2 March. A deed of that day is due on 16 March.
func newDelta(t *testing.T) *City {
	c := VirtualCity(t)
	operator := admin.For(c.Operator())
	Must(t, ErrOf(operator.Publish(t.Context(), source.File{Name: "deed.yaml", Text: []byte(deed)})))
	for _, file := range []string{isle, delta, reed} {
		c.Load(file)
	}
	adoption := admin.Adoption{Procedure: "deed", Version: 1, Districts: []string{"delta"}}
	Must(t, ErrOf(operator.Adopt(t.Context(), adoption)))
	Must(t, c.Advance(t.Context(), Monday))
	return c
}

// openDeed opens a case, and returns a function that checks on which day of March it is due.
func openDeed(c *City, district, clerk string) (wantDue func(day int)) {
	opened, err := c.AsOfficer(district, clerk).OpenCase(c.T.Context(), engine.Opening{Procedure: "deed"})
	Must(c.T, err)
	return func(day int) {
		c.T.Helper()
		if due := c.CaseOf(district, opened.Case).EarliestDue; due.Day() != day {
			c.T.Errorf("the deed of %s is due on %s, want %d March", district, due, day)
		}
	}
}

func stormIn(day int, districts ...string) admin.Closure {
	on := calendar.DateOf(2026, time.March, day)
	return admin.Closure{Districts: districts, From: on, Reason: i18n.Verbatim("Storm")}
}

func TestAdministratorOfDistrictInProvinceIsDeniedConfigChangesOtherThanStaff(t *testing.T) {
	c := newDelta(t)
	for name, file := range map[string]string{
		"hours":        reed + `sessions: [{days: mon-wed, hours: ["08:00-12:00"]}]`,
		"their start":  reed + `sessions_from: "2026-03-01"`,
		"a day off":    reed + stormDay,
		"a worked day": reed + `worked: [{date: "2026-03-07", for: "2026-04-30", title: Swap}]`,
		"a year":       reed + "announced: [2026]",
		"a class":      reed + "classes: [remote]",
		"the title":    reed + "title: Rush",
		"the code":     reed + "code: H9.9",
		"applying":     reed + "apply_online: true",
		"a consent":    reed + "answers: [ward]",
		"an office":    reed + "roles: {tax: back}",
		"a new member": Replaced(reed, "reed", "rush"),
		"a successor":  Replaced(reed, "reed", "rush") + "continues: [reed]",
		"leaving":      Replaced(exportOf(c, "reed"), "province: delta", "calendar: vietnam"),
	} {
		for _, opts := range []admin.LoadOptions{{}, {On: April}} {
			if _, err := loadOwn(c, "reed", file, opts); !errors.Is(err, errs.ErrDenied) {
				t.Errorf("%s, with %+v: %v", name, opts, err)
			}
		}
		if err := loadAs(c, "son", file); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%s, in the name of the ward's administrator: %v", name, err)
		}
		if _, err := loadOwn(c, "delta", file, admin.LoadOptions{DryRun: true}); err != nil {
			t.Errorf("%s, by the province: %v", name, err)
		}
	}

	for _, op := range []auth.Operation{auth.OpProcedureAdopt, auth.OpCaseMigrate} {
		if err := c.AsOfficer("reed", "son").InDistrict("reed").Can(t.Context(), op, ""); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%s: %v", op, err)
		}
		Must(t, c.AsOfficer("delta", "son").InDistrict("reed").Can(t.Context(), op, ""))
	}
}

func exportOf(c *City, district string) string {
	exported, err := admin.For(c.Operator().InDistrict(district)).DistrictFile(c.T.Context())
	Must(c.T, err)
	return exported.File
}

func TestAdministratorCannotCreateProvinceOrDelegateRoles(t *testing.T) {
	c := newDelta(t)
	for file, author := range map[string]string{
		reed + `roles: {auditor: ["isle:desk"]}`:                                                                    "delta",
		Replaced(delta, "clerk: desk", `clerk: desk, administrator: ["isle:desk"]`):                                 "delta",
		Replaced(isle, "clerk: desk", "clerk: desk, administrator: desk") + "wards: {units: {desk: {title: Desk}}}": "isle",
	} {
		if _, err := loadOwn(c, author, file, admin.LoadOptions{}); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%s\nloaded by %s: %v", file, author, err)
		}
	}
}

func TestWardAdministratorCannotUndoProvincesDaysOffOrCancelItsScheduledFile(t *testing.T) {
	c := newDelta(t)
	wantDue := openDeed(c, "reed", "an")
	earlier := exportOf(c, "reed")
	Must(t, ErrOf(loadOwn(c, "delta", reed+"classes: [remote]", admin.LoadOptions{On: April})))
	Must(t, ErrOf(loadOwn(c, "reed", Replaced(reed, "an:", "chi: [clerk], an:"), admin.LoadOptions{On: April + 1})))
	Must(t, ErrOf(admin.For(c.AsOfficer("delta", "son")).CloseDays(t.Context(), stormIn(4, "reed"))))

	leave := `leave: [{officer: son, from: "2026-03-05", to: "2026-03-06"}]`
	if _, err := loadOwn(c, "reed", earlier+leave, admin.LoadOptions{}); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("loading an export from before the storm = %v, want ErrConflict", err)
	}
	reopening := Replaced(exportOf(c, "reed"), "2026-03-04", "2026-03-07")
	if _, err := loadOwn(c, "reed", reopening, admin.LoadOptions{}); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("moving the storm day = %v, want ErrDenied", err)
	}
	Must(t, ErrOf(loadOwn(c, "reed", reed+leave, admin.LoadOptions{})))
	wantDue(17)

	own := admin.For(c.AsOfficer("reed", "son"))
	history, err := own.DistrictHistory(t.Context())
	Must(t, err)
	if _, err := own.CancelPlan(t.Context(), history.Plans[0].ID); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("cancelling the province's file: %v", err)
	}

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 2, 0)))
	for _, want := range []string{"remote", "chi:", "Storm"} {
		wantText(t, exportOf(c, "reed"), want)
	}
	c.CheckAudit()
}

func TestCloseDaysAddsNoDayOffIfCallerLacksPermissionForAnyListedDistrict(t *testing.T) {
	c := newDelta(t)
	wantDue := openDeed(c, "reed", "an")
	_, err := admin.For(c.AsOfficer("delta", "son")).CloseDays(t.Context(), stormIn(4, "reed", "ward"))
	if !errors.Is(err, errs.ErrDenied) {
		t.Errorf("closing a stranger too: %v", err)
	}
	wantDue(16)
}

func TestEachMergedDistrictKeepsItsOwnPastDaysOff(t *testing.T) {
	for name, x := range map[string]struct{ file, successor, clerk string }{
		"reed": {reed, reed, "an"},
		"isle": {isle, Replaced(isle, "province: delta\n", ""), "binh"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newDelta(t)
			wantDue := openDeed(c, name, x.clerk)
			c.Load(x.file + stormDay)
			Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 7)))

			successor := Replaced(x.successor, name, "heir") + "continues: [" + name + "]\n"
			c.Load(successor + `closures: [{date: "2026-03-05", to: "2026-03-06", title: Elsewhere}]`)
			wantDue(17)
			c.Load(delta + `closures: [{date: "2026-06-01", title: Festival}]`)
			wantDue(17)
			Must(t, ErrOf(admin.For(c.Operator()).CloseDays(t.Context(), stormIn(3, "heir"))))
			wantDue(18)
			c.CheckAudit()
		})
	}
}

func TestDistrictCannotJoinProvinceIfDueDateWouldMoveOrRoleWouldBeUnstaffed(t *testing.T) {
	c := newDelta(t)
	wantDue := openDeed(c, "isle", "binh")
	join := func() error {
		return ErrOf(admin.For(c.Operator()).Join(t.Context(), admin.Joining{Districts: []string{"isle"}}))
	}

	for want, province := range map[string]string{
		"due date": delta + stormDay,
		"“Clerk”":  Replaced(delta, "clerk: desk", "clerk: back"),
	} {
		c.LoadReopening(province)
		err := join()
		if !errors.Is(err, errs.ErrInvalid) {
			t.Fatalf("Join = %v, want a refusal that mentions %s", err, want)
		}
		wantText(t, err.Error(), want)
	}

	c.LoadReopening(delta)
	c.Load(isle + stormDay)
	Must(t, join())
	Must(t, join())
	wantDue(17)
	Must(t, c.AsOfficer("delta", "son").InDistrict("isle").Can(t.Context(), auth.OpDistrictLoad, ""))

	// After leaving, the isle runs its own copy of the standard, and the province's new days off do not apply to it.
	c.Load(Replaced(exportOf(c, "isle"), "province: delta\n", ""))
	c.Load(delta + `closures: [{date: "2026-03-10", title: Festival}]`)
	openDeed(c, "isle", "binh")(17)
	c.CheckAudit()
}
