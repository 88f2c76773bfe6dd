package signin_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/authview"
	"github.com/motcua/motcua/procedures"
)

// In the ward, An heads the desk and Binh works there. Dung heads the north team, which is
// below the desk, and Chi works there. Em is the auditor and Gam the administrator. Huong of
// the province is bound to audit the ward; Khoa is not.
const ward = `language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [clerk], binh: [clerk]}}
  north: {title: Tổ Bắc | North team, parent: desk, head: dung, officers: {chi: [checker], dung: [checker]}}
  office: {title: Văn phòng | Office, officers: {em: [auditor], gam: [administrator]}}
roles:
  clerk: [desk]
  checker: [north]
  auditor: ["province:inspectors"]
procedures: {leaflet: {version: 1}}
`

const province = `language: 1
district: province
calendar: vietnam
units:
  inspectors: {title: Thanh tra | Inspectors, officers: {huong: [auditor]}}
  treasury: {title: Kho bạc | Treasury, head: khoa, officers: {khoa: [auditor]}}
roles: {}
procedures: {}
`

const leaflet = `language: 1
procedure: leaflet
version: 1
title: Phát tờ rơi | Leaflet licence
legal: {basis: [Quy chế | Rules]}
roles: {clerk: Nhân viên | Clerk, checker: Người kiểm tra | Checker}
data:
  name: {type: string, title: Họ tên | Name, personal: true}
open: {title: Nhận | Receive, by: clerk, needs: [name], to: look}
states:
  look:
    owner: clerk
    duty: Xem | Look
    within: 2 working days
    transitions:
      pass: {title: Chuyển | Pass, to: check}
  check:
    owner: checker
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      grant: {title: Cấp | Grant, to: granted}
  granted: {title: Đã cấp | Granted, outcome: done}
`

var monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

type office struct {
	*signin.Access
	*testing.T
	engine *engine.Engine
}

func newOffice(t *testing.T) *office { return newOfficeIn(t, memory.New(memory.Config{Virtual: true})) }

// newOfficeIn is like [newOffice], for a test that reads or damages what is stored. st must have a virtual clock.
func newOfficeIn(t *testing.T, st store.Store) *office {
	o := officeOver(t, engine.Config{Store: st, Language: i18n.VI})
	must(t, o.engine.Advance(t.Context(), monday))
	o.load(province)
	o.load(ward)
	return o
}

// officeOver opens an engine with a store and a clock of the test's own. The procedure is the leaflet, unless config
// supplies another.
func officeOver(t *testing.T, config engine.Config) *office {
	config.Calendars, config.Builtins = procedures.Calendar, engine.AllBuiltins()
	if config.Procedures == nil {
		config.Procedures = func(string) ([]byte, error) { return []byte(leaflet), nil }
	}
	eng, err := engine.Open(t.Context(), config)
	must(t, err)
	a, err := signin.New(eng, signin.Config{})
	must(t, err)
	a.HashCheaply()
	return &office{a, t, eng}
}

func (o *office) load(file string) {
	o.Helper()
	_, err := admin.For(o.engine.Operator()).LoadDistricts(o.Context(), []source.File{{Name: "district.yaml", Text: []byte(file)}}, admin.LoadOptions{})
	must(o, err)
}

// replaced returns file with old, which must occur in it, replaced by new.
func replaced(file, old, new string) string {
	if !strings.Contains(file, old) {
		panic(old + " is not in the file")
	}
	return strings.Replace(file, old, new, 1)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// operator is the client that checks no right.
func (o *office) operator() *signin.Client { return o.Operator(i18n.EN) }

func (o *office) token(district, officer string, lifetime time.Duration) authview.Token {
	o.Helper()
	token, err := o.operator().NewToken(o.Context(), district, officer, lifetime)
	must(o, err)
	return token
}

func (o *office) tokens(district string) []authview.Token {
	o.Helper()
	all, err := o.operator().Tokens(o.Context(), district)
	must(o, err)
	return all.Tokens
}

// invite returns the secret in the link of an invitation.
func (o *office) invite(by *signin.Client, district, officer string) string {
	o.Helper()
	invitation, err := by.Invite(o.Context(), district, officer, "https://ward.example/")
	must(o, err)
	link, err := url.Parse(invitation.Address)
	must(o, err)
	return link.Query().Get("invitation")
}

func TestFindByLoginAcceptsOfficerIDOnlyIfItIsEmailAddressAndOfficerHasNoOtherLogin(t *testing.T) {
	o := newOffice(t)
	o.load(`language: 1
district: shire
calendar: england
units:
  front: {title: Front, officers: {ann@shire.example: auditor, bob: auditor, cy@shire.example: {login: cyril, roles: [auditor]}}}
roles: {auditor: front}
`)
	for login, want := range map[string]string{"ann@shire.example": "ann@shire.example", "cyril": "cy@shire.example", "bob": "", "cy@shire.example": ""} {
		if who, err := o.FindByLogin(t.Context(), "", login); who.Officer != want || (err == nil) != (want != "") {
			t.Errorf("%s is %q: %v", login, who.Officer, err)
		}
	}
}

func TestFindByLoginMatchesInAnyCase(t *testing.T) {
	o := newOffice(t)
	o.load(`language: 1
district: shire
calendar: england
units:
  front:
    title: Front
    officers:
      ann@shire.example: auditor
      kim: {login: kim@shire.example, roles: [auditor]}
      bob: {login: Bob.Lee@Shire.example, roles: [auditor]}
      cy: {login: cyril, roles: [auditor]}
roles: {auditor: front}
`)
	for login, want := range map[string]string{
		"Ann@SHIRE.example":      "ann@shire.example",
		"Kim@Shire.example":      "kim",
		"bob.lee@shire.example":  "bob",
		"BOB.LEE@shire.example":  "bob",
		"\u212aim@shire.example": "", // begins with the Kelvin sign
		"Cyril":                  "cy",
	} {
		if who, err := o.FindByLogin(t.Context(), "", login); who.Officer != want || (err == nil) != (want != "") {
			t.Errorf("%s is %q, %v; want %q", login, who.Officer, err, want)
		}
	}
}

// Bob has no login, so an empty login must not be taken for his.
func TestFindByLoginWithinDistrictRejectsEmptyLoginAndIDOfOfficerWhoHasLogin(t *testing.T) {
	o := newOffice(t)
	o.load(`language: 1
district: shire
calendar: england
units:
  front: {title: Front, officers: {bob: auditor, cy@shire.example: {login: cy@county.example, roles: [auditor]}}}
roles: {auditor: front}
`)
	if who, err := o.FindByLogin(t.Context(), "shire", "cy@county.example"); who.Officer != "cy@shire.example" {
		t.Errorf("Cy's login belongs to %q, %v; want Cy", who.Officer, err)
	}
	for _, login := range []string{"cy@shire.example", ""} {
		if who, err := o.FindByLogin(t.Context(), "shire", login); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("the login %q belongs to %q, %v; want ErrUnauthenticated", login, who.Officer, err)
		}
	}
}

func TestNewRejectsNegativeDurations(t *testing.T) {
	o := newOffice(t)
	for _, config := range []signin.Config{{Session: -time.Hour}, {Idle: -time.Hour}} {
		if _, err := signin.New(o.engine, config); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("New with %+v = %v, want ErrInvalid", config, err)
		}
	}
}
