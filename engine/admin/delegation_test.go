package admin_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// The district "host" has the units to which the district "guest" delegates roles. Ich administers only the host, and
// Linh administers both. The guest also names a unit that the host does not have.
const host = `language: 1
district: host
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {ich: [administrator], oanh: [auditor]}}
  control: {title: Kiểm soát | Control, officers: {linh: [administrator]}}
  inspectors: {title: Thanh tra | Inspectors, officers: {khue: {name: Khuê, login: khue, roles: [auditor]}}}
roles: {}
procedures: {}
`

const guest = `language: 1
district: guest
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {ich: [administrator]}}
roles: {auditor: ["host:inspectors", "host:unborn"], administrator: ["host:control"]}
procedures: {}
`

// The district "annex" has an officer with the same login as Khue.
const annex = `language: 1
district: annex
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {khue: {name: Khuê, login: khue, roles: [auditor]}, tam: [administrator]}}
roles: {}
procedures: {}
`

func newDelegation(t *testing.T) *City {
	c := StaffedCity(t)
	for _, file := range []string{host, guest, annex} {
		c.Load(file)
	}
	return c
}

func loadAs(c *City, by, file string) error {
	_, err := c.TryLoad(file, admin.LoadOptions{By: by})
	return err
}

// auditsGuest reports whether an officer of the host is an auditor of the guest.
func auditsGuest(c *City, officer string) bool {
	return c.AsOfficer("host", officer).InDistrict("guest").Can(c.T.Context(), auth.OpAudit, "") == nil
}

func TestChangingWhoHoldsDelegatedRoleRequiresPermissionInGrantingDistrict(t *testing.T) {
	const inspectors = "inspectors: {title: Thanh tra | Inspectors, officers: {khue: {name: Khuê, login: khue, roles: [auditor]}}}"
	for name, file := range map[string]string{
		"a new auditor":       Replaced(host, "{khue:", "{ich: [auditor], khue:"),
		"a new administrator": Replaced(host, "{linh:", "{ich: [administrator], linh:"),
		"a dismissal":         Replaced(host, "roles: [auditor]", "roles: []"),
		"another login":       Replaced(host, "login: khue", "login: ich-at-home"),
		"a first login":       Replaced(host, "linh: [administrator]", "linh: {login: ich-at-home, roles: [administrator]}"),
		"a successor":         Replaced(host, inspectors, "heirs: {title: Mới | New, succeeds: [inspectors], officers: {ich: [auditor]}}"),
		"an old unit as heir": Replaced(Replaced(host, "  "+inspectors+"\n", ""), "| Office,", "| Office, succeeds: [inspectors],"),
		"the unborn unit":     Replaced(host, "units:\n", "units:\n  unborn: {title: Mới | New, officers: {ich: [auditor]}}\n"),
		"a merger":            host + "continues: [annex]\n",
		"a new name":          Replaced(host, "district: host", "district: renamed\ncontinues: [host]"),
	} {
		t.Run(name, func(t *testing.T) {
			c := newDelegation(t)
			for _, by := range []string{"ich", "annex:tam"} {
				if err := loadAs(c, by, file); !errors.Is(err, errs.ErrDenied) || !strings.Contains(err.Error(), "guest") {
					t.Errorf("loaded by %s: %v", by, err)
				}
				if _, err := c.TryLoad(file, admin.LoadOptions{On: April, By: by}); !errors.Is(err, errs.ErrDenied) {
					t.Errorf("planned by %s: %v", by, err)
				}
			}
			files := []source.File{DistrictFile(file)}
			if _, err := admin.For(c.AsOfficer("host", "ich")).LoadDistricts(t.Context(), files, admin.LoadOptions{}); !errors.Is(err, errs.ErrDenied) {
				t.Errorf("loaded by Ich's own client: %v", err)
			}
			if auditsGuest(c, "ich") || auditsGuest(c, "oanh") || !auditsGuest(c, "khue") {
				t.Error("the guest has other auditors")
			}
			Must(t, loadAs(c, "linh", file))
		})
	}
}

func TestDistrictWhoseStaffHoldRolesElsewhereMayMakeEditsThatGrantNoSuchRole(t *testing.T) {
	c := newDelegation(t)
	for _, file := range []string{
		Replaced(host, "oanh: [auditor]", "oanh: {login: oanh, roles: [auditor, administrator]}"),
		Replaced(host, "Inspectors", "Inspectorate"),
		Replaced(host, "name: Khuê", "name: Lý Minh Khuê"),
	} {
		Must(t, loadAs(c, "ich", file))
	}
}

// When the file is scheduled, it changes no delegate. By its date the guest has named the new unit, so the file would
// make Oanh an auditor of the guest. Linh may do that, and Ich may not.
func TestScheduledDistrictFileIsDeniedIfItsAuthorMayNotMakeItsChangesOnEffectiveDate(t *testing.T) {
	for by, isAllowed := range map[string]bool{"ich": false, "linh": true} {
		c := newDelegation(t)
		c.Load(Replaced(guest, "host:unborn", "host:inspectors"))
		withUnit := Replaced(host, "units:\n", "units:\n  unborn: {title: Mới | New, officers: {oanh: [auditor]}}\n")
		_, err := c.TryLoad(withUnit, admin.LoadOptions{On: April, By: by})
		Must(t, err)
		c.Load(guest)
		if l := c.Load(host); (len(l.Warnings) > 0) == isAllowed {
			t.Errorf("planned by %s: warnings %v", by, l.Warnings)
		}
		if err := c.Advance(t.Context(), Monday.AddDate(0, 2, 0)); errors.Is(err, errs.ErrDenied) == isAllowed {
			t.Errorf("planned by %s: %v", by, err)
		}
		if auditsGuest(c, "oanh") != isAllowed {
			t.Errorf("planned by %s: Oanh audits %v", by, !isAllowed)
		}
	}
}

func TestPasswordResetOrErasureOfOfficerWithRolesInTwoDistrictsRequiresAdministratorOfBoth(t *testing.T) {
	c := newDelegation(t)
	ich, linh := c.AsOfficer("host", "ich"), c.AsOfficer("host", "linh")
	for _, op := range []auth.Operation{auth.OpPasswordReset, auth.OpDistrictErase} {
		for _, officer := range []string{"khue", "linh", "oanh"} {
			if err := ich.Can(t.Context(), op, officer); errors.Is(err, errs.ErrDenied) == (officer == "oanh") {
				t.Errorf("%s of %s: %v", op, officer, err)
			}
			Must(t, linh.Can(t.Context(), op, officer))
		}
	}
}

// Ich plans a file that keeps him in his post and adds Duc, and is dismissed before its date.
func TestScheduledDistrictFileIsDiscardedWhenItsAuthorLosesAdministratorRole(t *testing.T) {
	c := newDelegation(t)
	files := []source.File{DistrictFile(Replaced(host, "oanh:", "duc: [administrator], oanh:"))}
	_, err := admin.For(c.AsOfficer("host", "ich")).LoadDistricts(t.Context(), files, admin.LoadOptions{On: April})
	Must(t, err)
	l, err := c.TryLoad(Replaced(host, "ich: [administrator], ", ""), admin.LoadOptions{By: "linh"})
	Must(t, err)
	if len(l.Planned) > 0 || len(l.Warnings) != 1 || !strings.Contains(l.Warnings[0], "“ich”") {
		t.Errorf("planned %v, warnings %v", l.Planned, l.Warnings)
	}

	// A file of the host takes away Linh's right in the guest, so the loss is noticed only on the scheduled date.
	files = []source.File{DistrictFile(Replaced(guest, "{ich:", "{duc: [administrator], ich:"))}
	_, err = admin.For(c.AsOfficer("host", "linh")).LoadDistricts(t.Context(), files, admin.LoadOptions{On: April})
	Must(t, err)
	c.Load(Replaced(Replaced(host, "ich: [administrator], ", ""), "linh:", "mai:"))
	if err := c.Advance(t.Context(), Monday.AddDate(0, 2, 0)); !errors.Is(err, errs.ErrDenied) {
		t.Error("on the date:", err)
	}
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 3, 0)))
	for _, who := range [][2]string{{"host", "ich"}, {"host", "duc"}, {"guest", "duc"}} {
		if c.AsOfficer(who[0], who[1]).Can(t.Context(), auth.OpDistrictLoad, "") == nil {
			t.Errorf("%s is an administrator", who)
		}
	}
}

func TestLoadRejectsLoginThatIsAlreadyInUse(t *testing.T) {
	c := newDelegation(t)
	if err := loadAs(c, "", Replaced(host, "oanh: [auditor]", "oanh: {login: khue, roles: [auditor]}")); !errors.Is(err, errs.ErrInvalid) {
		t.Error("within a file:", err)
	}
	withLogin := func(login string) string {
		return Replaced(guest, "ich: [administrator]", "ich: {login: "+login+", roles: [administrator]}")
	}
	if err := loadAs(c, "ich", withLogin("khue")); !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "in use") {
		t.Error("from another district:", err)
	}
	Must(t, loadAs(c, "ich", withLogin("ich")))
	Must(t, loadAs(c, "tam", annex)) // the operator has let it share one with the host
}
