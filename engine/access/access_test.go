package access_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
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
    moves:
      pass: {title: Chuyển | Pass, to: check}
  check:
    owner: checker
    duty: Kiểm tra | Check
    within: 2 working days
    moves:
      grant: {title: Cấp | Grant, to: granted}
  granted: {title: Đã cấp | Granted, outcome: done}
`

var monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

type office struct {
	*access.Access
	*testing.T
	engine *engine.Engine
}

func newOffice(t *testing.T) *office {
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(leaflet), nil },
	})
	must(t, err)
	must(t, eng.Advance(t.Context(), monday))
	a, err := access.New(eng, access.Config{})
	must(t, err)
	o := &office{a, t, eng}
	o.load(province)
	o.load(ward)
	return o
}

func (o *office) load(file string) {
	o.Helper()
	_, err := o.engine.Load(o.Context(), "district.yaml", []byte(file), nil)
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

// Everyone tries every operation on themselves, a colleague, a subordinate and another
// district. Exactly the operations in the table succeed.
func TestTheTableOfRightsIsWhatHolds(t *testing.T) {
	o := newOffice(t)
	people := []struct {
		district, officer string
		scope             func(*access.Right) access.Scope
		led, colleague    string
	}{
		{"ward", "chi", func(r *access.Right) access.Scope { return r.Officer }, "", "binh"},
		{"ward", "an", func(r *access.Right) access.Scope { return r.Head }, "chi", "em"},
		{"ward", "em", func(r *access.Right) access.Scope { return r.Auditor }, "", "an"},
		{"ward", "gam", func(r *access.Right) access.Scope { return r.Administrator }, "", "an"},
	}
	for i := range access.Rights {
		r := &access.Rights[i]
		try := func(want bool, who access.Identity, of access.Target) {
			t.Helper()
			err := o.Authorise(t.Context(), who, r.Operation, of)
			if want != (err == nil) || !want && !errors.Is(err, access.ErrDenied) {
				t.Errorf("%s, %s, %+v: %v, want %v", r.Operation, who.Officer, of, err, want)
			}
		}
		everywhere := r.Officer == access.Everywhere
		for _, p := range people {
			who, scope := access.Identity{District: p.district, Officer: p.officer}, p.scope(r)
			if scope == access.AllDistricts { // nobody has the post in every district
				scope = access.Nothing
			}
			try(scope >= access.Own, who, access.Target{District: "ward"})
			try(scope >= access.Own, who, access.Target{District: "ward", Officer: p.officer})
			try(scope >= access.District, who, access.Target{District: "ward", Officer: p.colleague})
			if p.led != "" {
				try(scope >= access.Units, who, access.Target{District: "ward", Officer: p.led})
			}
			for _, elsewhere := range []string{"province", "nowhere", ""} {
				try(everywhere, who, access.Target{District: elsewhere})
				try(everywhere, who, access.Target{District: elsewhere, Officer: p.officer})
			}
		}
		try(r.Auditor >= access.District, access.Identity{District: "province", Officer: "huong"}, access.Target{District: "ward"})
		try(everywhere, access.Identity{District: "province", Officer: "khoa"}, access.Target{District: "ward"})
		try(everywhere, access.Identity{District: "province", Officer: "an"}, access.Target{District: "ward"}) // another An
		if err := o.Authorise(t.Context(), access.Identity{}, r.Operation, access.Target{District: "ward"}); !errors.Is(err, access.ErrUnauthenticated) {
			t.Errorf("%s, nobody: %v", r.Operation, err)
		}
	}
}

// An operation on all districts requires an administrator of each.
func TestWhatConcernsAllDistricts(t *testing.T) {
	o := newOffice(t)
	gam := access.Identity{District: "ward", Officer: "gam"}
	if err := o.Authorise(t.Context(), gam, access.ProcedurePublish, access.Target{District: "ward"}); !errors.Is(err, access.ErrDenied) {
		t.Error("an administrator of one district publishes for all:", err)
	}
	o.load(replaced(province, "roles: {}", `roles: {administrator: ["ward:office"]}`))
	must(t, o.Authorise(t.Context(), gam, access.ProcedurePublish, access.Target{}))
}

// Every operation has a row, and every row admits someone.
func TestEveryOperationHasItsRow(t *testing.T) {
	var rows []string
	for _, r := range access.Rights {
		rows = append(rows, string(r.Operation))
		if r.Title.VI == "" || r.Title.EN == "" || max(r.Officer, r.Head, r.Auditor, r.Administrator) == access.Nothing {
			t.Errorf("the row of %s is not filled in", r.Operation)
		}
		if changes := r.Administrator == access.AsProcedure || r.Auditor == access.AsProcedure; changes {
			t.Errorf("%s: auditors and administrators move no case", r.Operation)
		}
	}
	f, err := parser.ParseFile(token.NewFileSet(), "right.go", nil, 0)
	must(t, err)
	n := 0
	ast.Inspect(f, func(node ast.Node) bool {
		v, ok := node.(*ast.ValueSpec)
		if !ok || len(v.Values) != 1 {
			return true
		}
		if kind, ok := v.Type.(*ast.Ident); !ok || kind.Name != "Operation" {
			return true
		}
		name, err := strconv.Unquote(v.Values[0].(*ast.BasicLit).Value)
		if n++; err != nil || !slices.Contains(rows, name) {
			t.Errorf("%s has no row", name)
		}
		return true
	})
	if n != len(rows) {
		t.Errorf("%d operations, %d rows", n, len(rows))
	}
}

func TestPersonalValuesAreForTheUnitsOfTheCase(t *testing.T) {
	o := newOffice(t)
	opened, err := o.engine.OpenCase(t.Context(), engine.Opening{Procedure: "leaflet", Command: engine.Command{
		District: "ward", Actor: "an", At: monday.Add(time.Minute), Values: map[string]string{"name": "Nguyễn Văn Út"},
	}})
	must(t, err)
	see := func(want string) {
		t.Helper()
		got := ""
		for _, who := range []string{"binh", "chi", "em", "gam", "huong", "khoa"} {
			from := "ward"
			if who == "huong" || who == "khoa" {
				from = "province"
			}
			may, err := o.CanReadPersonal(t.Context(), access.Identity{District: from, Officer: who}, "ward", opened.Case)
			must(t, err)
			if may {
				got += who + " "
			}
			found, err := o.engine.Page(t.Context(), engine.Query{District: "ward", Text: "nguyen van", MayRead: o.PersonalChecker(access.Identity{District: from, Officer: who})})
			must(t, err)
			if slices.ContainsFunc(found.Cases, func(c engine.Case) bool { return c.ID == opened.Case }) != may {
				t.Errorf("%s finds it among %d cases by a name, may read it: %v", who, len(found.Cases), may)
			}
		}
		if got != want {
			t.Errorf("%sread it, want %s", got, want)
		}
	}
	see("binh em huong ")
	_, err = o.engine.Do(t.Context(), engine.Command{District: "ward", Case: opened.Case, Event: "pass", Actor: "an", At: monday.Add(time.Hour)})
	must(t, err)
	see("binh chi em huong ") // former holders may still have to explain it

	for range 501 { // more than a page of other cases that sort first
		_, err := o.engine.OpenCase(t.Context(), engine.Opening{Procedure: "leaflet", Command: engine.Command{
			District: "ward", Actor: "an", At: monday.Add(2 * time.Hour), Values: map[string]string{"name": "Nguyễn Văn An"},
		}})
		must(t, err)
	}
	see("binh chi em huong ")
}
