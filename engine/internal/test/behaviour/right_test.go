package behaviour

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

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// Everyone tries every operation on themselves, a colleague, a subordinate and another
// district. Exactly the operations in the table succeed.
func TestOnlyOperationsInPermissionTableSucceed(t *testing.T) {
	c := StaffedCity(t)
	people := []struct {
		district, officer string
		reach             func(*auth.Right) auth.Reach
		led, colleague    string
	}{
		{"ward", "chi", func(r *auth.Right) auth.Reach { return r.Officer }, "", "binh"},
		{"ward", "an", func(r *auth.Right) auth.Reach { return r.Head }, "chi", "em"},
		{"ward", "em", func(r *auth.Right) auth.Reach { return r.Auditor }, "", "an"},
		{"ward", "gam", func(r *auth.Right) auth.Reach { return r.Administrator }, "", "an"},
	}
	for _, r := range auth.Rights() {
		try := func(want bool, who view.Identity, district, officer string) {
			t.Helper()
			err := c.As(who).InDistrict(district).Can(t.Context(), r.Operation, officer)
			if want != (err == nil) || !want && !errors.Is(err, errs.ErrDenied) {
				t.Errorf("%s, %s, of %q in %q: %v, want %v", r.Operation, who.Officer, officer, district, err, want)
			}
		}
		everywhere := r.Officer == auth.ReachEverywhere
		for _, p := range people {
			who, reach := view.Identity{District: p.district, Officer: p.officer}, p.reach(&r)
			if reach == auth.ReachAllDistricts { // nobody has the post in every district
				reach = auth.ReachNothing
			}
			try(reach >= auth.ReachOwn, who, "ward", "")
			isOwnLeave := r.Operation == auth.OpLeaveRecord && reach == auth.ReachUnits
			try(reach >= auth.ReachOwn && !isOwnLeave, who, "ward", p.officer)
			try(reach >= auth.ReachDistrict, who, "ward", p.colleague)
			if p.led != "" {
				try(reach >= auth.ReachUnits, who, "ward", p.led)
			}
			for _, elsewhere := range []string{"province", "nowhere", ""} {
				try(everywhere, who, elsewhere, "")
				try(everywhere, who, elsewhere, p.officer)
			}
		}
		try(r.Auditor >= auth.ReachDistrict, view.Identity{District: "province", Officer: "huong"}, "ward", "")
		try(everywhere, view.Identity{District: "province", Officer: "khoa"}, "ward", "")
		try(false, view.Identity{District: "province", Officer: "an"}, "ward", "") // An has no post there
		if err := c.As(view.Identity{}).InDistrict("ward").Can(t.Context(), r.Operation, ""); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("%s, nobody: %v", r.Operation, err)
		}
	}
}

// An operation on all districts requires an administrator of each.
func TestCrossDistrictOperationRequiresAdministratorOfEach(t *testing.T) {
	c := StaffedCity(t)
	gam := c.AsOfficer("ward", "gam")
	if err := gam.Can(t.Context(), auth.OpProcedurePublish, ""); !errors.Is(err, errs.ErrDenied) {
		t.Error("an administrator of one district publishes for all:", err)
	}
	c.Load(Replaced(Inspectorate, "roles: {}", `roles: {administrator: ["ward:control"]}`))
	Must(t, gam.Can(t.Context(), auth.OpProcedurePublish, ""))
}

// Every operation has a row, and every row admits someone.
func TestEveryOperationHasRowInPermissionTable(t *testing.T) {
	var rows []string
	for _, r := range auth.Rights() {
		rows = append(rows, string(r.Operation))
		if r.Title.VI == "" || r.Title.EN == "" || max(r.Officer, r.Head, r.Auditor, r.Administrator) == auth.ReachNothing {
			t.Errorf("the row of %s is not filled in", r.Operation)
		}
		if changes := r.Administrator == auth.ReachAsProcedure || r.Auditor == auth.ReachAsProcedure; changes {
			t.Errorf("%s: auditors and administrators move no case", r.Operation)
		}
	}
	f, err := parser.ParseFile(token.NewFileSet(), "../../../auth/rights.go", nil, 0)
	Must(t, err)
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

func TestPersonalValuesAreHiddenFromUnitsNotInvolvedInCase(t *testing.T) {
	c := StaffedCity(t)
	open := func(name string) string {
		o := PermitOpening("")
		o.At, o.Applicant, o.Input["name"] = time.Time{}, "", name
		a, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		return a.Case
	}
	id := open("Nguyễn Văn Út")
	see := func(want string) {
		t.Helper()
		got := ""
		for _, who := range []string{"ward binh", "ward chi", "ward hoa", "ward em", "ward gam", "province huong", "province khoa"} {
			from, officer, _ := strings.Cut(who, " ")
			client := c.AsOfficer(from, officer).InDistrict("ward")
			v, err := client.Case(t.Context(), id)
			found, searchErr := client.Cases(t.Context(), view.Query{Text: "nguyen van"})
			seesNone := officer == "gam" || officer == "khoa"
			if seesNone != errors.Is(err, errs.ErrNotFound) || seesNone != errors.Is(searchErr, errs.ErrDenied) {
				t.Errorf("%s: Case = %v, Cases = %v; want ErrNotFound and ErrDenied: %t", who, err, searchErr, seesNone)
			}
			if v.IsReadable {
				got += officer + " "
			}
			isFound := slices.ContainsFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == id })
			if isFound != v.IsReadable || (v.Values.Text("name") != "") != v.IsReadable {
				t.Errorf("%s may read it: %v; finds it by name: %v; reads %v", who, v.IsReadable, isFound, v.Values)
			}
		}
		if got != want {
			t.Errorf("%sread it, want %s", got, want)
		}
	}
	see("binh em huong ")
	c.MustDo(id, "pass", "an", Monday)
	see("binh chi em huong ") // former assignees may still have to explain the case
	for range 501 {           // more than a page of other cases that sort first
		open("Nguyễn Văn An")
	}
	see("binh chi em huong ")
}

// The unit that received the transition may not read the values, even in a query as of the minutes before it was taken
// back.
func TestUnitCannotReadCaseValuesAfterTransitionToItIsTakenBack(t *testing.T) {
	c := StaffedCity(t)
	id := c.Open("").Case
	c.MustDo(id, "pass", "an", Monday.Add(time.Minute))
	c.MustDo(id, engine.TakeBack, "an", Monday.Add(5*time.Minute))
	chi := c.AsOfficer("ward", "chi")
	for name, client := range map[string]*engine.Client{"now": chi, "then": chi.At(Monday.Add(2 * time.Minute)), "at the move": chi.AtEntry(id, 2)} {
		if v, err := client.Case(t.Context(), id); err != nil || v.IsReadable || v.Values.Text("name") != "" {
			t.Errorf("%s: Case shows chi the values %v, %v; want it unreadable, without the name", name, v.Values, err)
		}
	}
}

// The desk prints the receipt of a case that goes straight to another unit.
func TestUnitThatOpenedCaseCanReadItEvenIfItWentStraightToAnotherUnit(t *testing.T) {
	c := StaffedCity(t)
	direct := Replaced(Replaced(ProcedureTexts["permit"], "version: 1", "version: 2"), "issues: receipt, to: check}", "issues: receipt, to: sign}")
	direct = Replaced(direct, "sends_back: true, ", "")
	_, err := admin.For(c.Client).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(direct)})
	Must(t, err)
	c.Load(Replaced(StaffedWard, "version: 1", "version: 2"))
	id := c.Open("").Case
	for officer, want := range map[string]bool{"an": true, "binh": true, "chi": true, "hoa": false} {
		if v, err := c.AsOfficer("ward", officer).Case(t.Context(), id); err != nil || v.IsReadable != want {
			t.Errorf("%s may read it: %v, %v", officer, v.IsReadable, err)
		}
	}
}

func TestSeparationOfDutiesCanBarOpenerFromTransition(t *testing.T) {
	c := StaffedCity(t)
	strict := Replaced(Replaced(ProcedureTexts["permit"], "version: 1", "version: 2"), "Pass, to: sign", "Pass, not_by: [open], to: sign")
	_, err := admin.For(c.Client).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(strict)})
	Must(t, err)
	c.Load(Replaced(StaffedWard, "version: 1", "version: 2"))
	id := c.Open("").Case
	_, err = c.Do(t.Context(), id, engine.Command{Event: "pass", Actor: "an"})
	if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != casefile.CodeSeparation {
		t.Fatalf("the officer who opened it: %v", err)
	}
	c.MustDo(id, "pass", "binh", Monday)
}
