package access_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
)

// The host keeps the offices to which the guest delegates. Ich administers only the host, and
// Linh both. The guest also names a unit that the host does not have.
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

// The annex has someone who claims to be Khue.
const annex = `language: 1
district: annex
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {khue: {name: Khuê, login: khue, roles: [auditor]}, tam: [administrator]}}
roles: {}
procedures: {}
`

func newDelegation(t *testing.T) *office {
	o := newOffice(t)
	for _, file := range []string{host, guest, annex} {
		o.load(file)
	}
	return o
}

func (o *office) loadAs(by, file string) error {
	_, err := o.engine.LoadAs(o.Context(), by, "district.yaml", []byte(file), nil)
	return err
}

// auditsGuest reports whether an officer of the host is an auditor of the guest.
func (o *office) auditsGuest(officer string) bool {
	return o.Authorise(o.Context(), access.Identity{District: "host", Officer: officer}, access.Audit, access.Target{District: "guest"}) == nil
}

var april = calendar.DateOf(2026, 4, 1)

func TestChangingDelegatesNeedsTheRightInTheDelegatingDistrict(t *testing.T) {
	const inspectors = "inspectors: {title: Thanh tra | Inspectors, officers: {khue: {name: Khuê, login: khue, roles: [auditor]}}}"
	for name, file := range map[string]string{
		"a new auditor":       replaced(host, "{khue:", "{ich: [auditor], khue:"),
		"a new administrator": replaced(host, "{linh:", "{ich: [administrator], linh:"),
		"a dismissal":         replaced(host, "roles: [auditor]", "roles: []"),
		"another login":       replaced(host, "login: khue", "login: ich"),
		"a first login":       replaced(host, "linh: [administrator]", "linh: {login: ich, roles: [administrator]}"),
		"a successor":         replaced(host, inspectors, "heirs: {title: Mới | New, succeeds: [inspectors], officers: {ich: [auditor]}}"),
		"an old unit as heir": replaced(replaced(host, "  "+inspectors+"\n", ""), "| Office,", "| Office, succeeds: [inspectors],"),
		"the unborn unit":     replaced(host, "units:\n", "units:\n  unborn: {title: Mới | New, officers: {ich: [auditor]}}\n"),
		"a merger":            host + "continues: [annex]\n",
		"a new name":          replaced(host, "district: host", "district: renamed\ncontinues: [host]"),
	} {
		t.Run(name, func(t *testing.T) {
			o := newDelegation(t)
			for _, by := range []string{"ich", "annex:tam"} {
				if err := o.loadAs(by, file); !errors.Is(err, access.ErrDenied) || !strings.Contains(err.Error(), "guest") {
					t.Errorf("loaded by %s: %v", by, err)
				}
				if _, err := o.engine.Plan(t.Context(), april, by, "district.yaml", []byte(file), nil); !errors.Is(err, access.ErrDenied) {
					t.Errorf("planned by %s: %v", by, err)
				}
			}
			if o.auditsGuest("ich") || o.auditsGuest("oanh") || !o.auditsGuest("khue") {
				t.Error("the guest has other auditors")
			}
			must(t, o.loadAs("linh", file))
		})
	}
}

func TestAWardKeepsItsOwnAffairs(t *testing.T) {
	o := newDelegation(t)
	for _, file := range []string{
		replaced(host, "oanh: [auditor]", "oanh: {login: oanh, roles: [auditor, administrator]}"),
		replaced(host, "Inspectors", "Inspectorate"),
		replaced(host, "name: Khuê", "name: Lý Minh Khuê"),
	} {
		must(t, o.loadAs("ich", file))
	}
}

// The file changes no delegate when Ich plans it, but would bring back Khue on its date.
func TestAPlannedFileIsCheckedAgainOnItsDate(t *testing.T) {
	for by, returns := range map[string]bool{"ich": false, "linh": true} {
		o := newDelegation(t)
		_, err := o.engine.Plan(t.Context(), april, by, "district.yaml", []byte(host), nil)
		must(t, err)
		l, err := o.engine.LoadAs(t.Context(), "linh", "district.yaml", []byte(replaced(host, "khue: {name: Khuê, login: khue,", "mai: {")), nil)
		must(t, err)
		if warned := len(l.Warnings) > 0; warned == returns {
			t.Errorf("planned by %s: warnings %v", by, l.Warnings)
		}
		if err := o.engine.Advance(t.Context(), monday.AddDate(0, 2, 0)); errors.Is(err, access.ErrDenied) == returns {
			t.Errorf("planned by %s: %v", by, err)
		}
		if o.auditsGuest("khue") != returns || o.auditsGuest("mai") == returns {
			t.Errorf("planned by %s: Khue audits %v, Mai %v", by, o.auditsGuest("khue"), o.auditsGuest("mai"))
		}
	}
}

func TestOnlyAnAdministratorOfBothResetsADelegate(t *testing.T) {
	o := newDelegation(t)
	ich, linh := access.Identity{District: "host", Officer: "ich"}, access.Identity{District: "host", Officer: "linh"}
	for _, op := range []access.Operation{access.PasswordReset, access.DistrictErase} {
		for _, officer := range []string{"khue", "linh", "oanh"} {
			target := access.Target{District: "host", Officer: officer}
			if err := o.Authorise(t.Context(), ich, op, target); errors.Is(err, access.ErrDenied) == (officer == "oanh") {
				t.Errorf("%s of %s: %v", op, officer, err)
			}
			must(t, o.Authorise(t.Context(), linh, op, target))
		}
	}

	kept, _, err := o.Invite(t.Context(), "host", "oanh", ich)
	must(t, err)
	o.load(replaced(host, "{khue:", "{oanh: [auditor], khue:"))
	if _, err := o.Invitation(t.Context(), kept, ""); !errors.Is(err, access.ErrUnauthenticated) {
		t.Errorf("a link from before she became a delegate: %v", err)
	}
}
