package httpapi

import (
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

// notExposed lists the engine's methods that have no route, by reason.
var notExposed = map[string][]string{
	"whoever runs the server does it":                                                  {"Run", "Settle", "Lags", "Backup", "BackupInfo"},
	"only simulations have a clock that can be set":                                    {"Advance", "ApplyPlans", "IsVirtual"},
	"it is part of other answers":                                                      {"Now", "NewID", "Notes", "Logs", "Status", "ProjectionErr", "Units", "Labels", "MayRead", "HasServedSince", "DelegatingDistricts", "ReceiptCode", "ApplicantName", "History"},
	"what is published over HTTP is for all districts: PublishCatalogue asks for more": {"Publish"},
	"it guesses what people mean, and a program says it":                               {"Resolve", "ResolveDistrict", "ResolveOfficer", "ResolveCommand"},
	"whoever drafts a procedure does so on pages, which keep the draft":                {"ProcedureFile", "Trial"},
}

// Every method of the engine has a route, and every route has a right.
func TestEveryOperationHasARoute(t *testing.T) {
	offered := map[string]bool{}
	for _, names := range notExposed {
		for _, name := range names {
			offered[name] = true
		}
	}
	for _, o := range operations {
		for _, name := range o.engineMethods {
			offered[name] = true
		}
		if !slices.ContainsFunc(access.Rights, func(r access.Right) bool { return r.Operation == o.right }) {
			t.Errorf("%s needs the right %q, which is in no table", o.id, o.right)
		}
	}
	eng := reflect.TypeFor[*engine.Engine]()
	for i := range eng.NumMethod() {
		name := eng.Method(i).Name
		if !offered[name] {
			t.Errorf("the engine offers %s, and no route does", name)
		}
		delete(offered, name)
	}
	for name := range offered {
		t.Errorf("the engine does not offer %s", name)
	}
}

// Every refusal code has its own status and title.
func TestEveryRefusalHasAStatus(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "../../engine/casefile/refusal.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	ast.Inspect(f, func(node ast.Node) bool {
		v, ok := node.(*ast.ValueSpec)
		if !ok || !strings.HasPrefix(v.Names[0].Name, "Code") {
			return true
		}
		n++
		code, err := strconv.Unquote(v.Values[0].(*ast.BasicLit).Value)
		if kind := problemKinds[code]; err != nil || kind.Status < 400 || kind.Status >= 500 || kind.Title.IsZero() {
			t.Errorf("%s: status %d, %q, %v", v.Names[0].Name, kind.Status, kind.Title, err)
		}
		return true
	})
	if n == 0 {
		t.Error("no code was found")
	}
}
