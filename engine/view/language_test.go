package view_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// userFacing lists the folders whose strings users read.
var userFacing = []string{
	"engine", "engine/signin", "engine/domain/finding", "engine/internal/convert/presenter", "engine/internal/replay", "engine/view",
	"engine/admin", "engine/audit", "engine/backup", "engine/notification", "engine/report", "engine/notification/webhook",
	"engine/view/adminview", "engine/view/auditview", "engine/calendar/timetext",
	"engine/errs", "engine/internal/service/indicatorsets", "engine/internal/service/attachment", "engine/auth",
	"engine/internal/apicall", "engine/internal/apicall/*",
	"engine/internal/usecase/command", "engine/internal/usecase/query", "engine/internal/usecase/upload", "engine/internal/usecase/background",
	"engine/internal/usecase/configfiles", "engine/internal/service/storeaudit",
	"engine/internal/service/plugin", "engine/internal/storage/kv", "engine/internal/convert/namematch", "engine/internal/service/districtconfig",
	"adapters/webui", "adapters/webui/internal/*",
	"cmd/internal/eventlog", "adapters/internal/web", "adapters/render",
	"cmd/motcua", "cmd/internal/cli", "cmd/internal/server",
}

// technical lists functions whose English users never see, or see only as a detail below a
// translated message. A name without a package matches a function or method of any package.
var technical = map[string]bool{
	"fmt.Errorf": true, "errors.New": true, "panic": true, "MustCompile": true,
	"Info": true, "InfoContext": true, "Warn": true, "WarnContext": true, "Error": true, "ErrorContext": true,
	"log": true, "LogFailure": true,
	"gauge": true, "counter": true, "family": true, // the help of a metric
}

// Every English sentence is in the catalogue, or has a Vietnamese one next to it.
func TestEverySentenceExistsInBothLanguages(t *testing.T) {
	sentences := 0
	for _, folder := range userFacing {
		names, err := filepath.Glob(filepath.Join("../..", folder, "*.go"))
		if err != nil || len(names) == 0 {
			t.Fatalf("%s: %d files, %v", folder, len(names), err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			files := token.NewFileSet()
			tree, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			sentences += checkTranslations(tree, func(at ast.Node, wrong string) {
				t.Errorf("%s:%d: faulty translation: %s", name, files.Position(at.Pos()).Line, wrong)
			})
		}
	}
	if sentences < 600 {
		t.Errorf("only %d sentences were read", sentences)
	}
}

func TestLanguageCheckDetectsUntranslatedSentence(t *testing.T) {
	for text, wrong := range map[string]int{
		`say("không có hồ sơ", "there is no case")`:                               0,
		`say("there is no case", "there is no case")`:                             1,
		`Text{EN: "the case of " + id + " is gone"}`:                              1,
		`print("the case is gone")`:                                               1,
		`fmt.Errorf("the case is gone")`:                                          0,
		`errors.New("the case is gone")`:                                          0,
		`errs.New(errs.ErrNotFound, "the case is gone")`:                          1,
		`errs.New(errs.ErrNotFound, "không có hồ sơ %s", "the case is gone", id)`: 1,
		`say("hồ sơ %s, mục %d", "entry %d of the case")`:                         1,
		`[]string{say("không có", "there is none"), "it is gone"}`:                1,
	} {
		tree, err := parser.ParseFile(token.NewFileSet(), "", "package p\nvar _ = "+text, 0)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		checkTranslations(tree, func(ast.Node, string) { found++ })
		if found != wrong {
			t.Errorf("%s: %d mistakes, want %d", text, found, wrong)
		}
	}
}

var (
	english    = regexp.MustCompile(`(?i)(^|\s)(the|is|are|not|of|cannot|and|with|must|has|was|which|there|this|that)(\s|$)`)
	vietnamese = regexp.MustCompile(`(?i)[àáãâèéêìíòóôõùúýăđĩũơưạảấầẩẫậắằẳẵặẹẻẽếềểễệỉịọỏốồổỗộớờởỡợụủứừửữựỳỵỷỹ]`)
	verbs      = regexp.MustCompile(`%[-+# 0-9.*]*[a-zA-Z]`)
)

// checkTranslations reports each English sentence that has no Vietnamese one among the same arguments,
// elements or values. It returns the number of English sentences.
func checkTranslations(tree *ast.File, report func(ast.Node, string)) (sentences int) {
	ast.Inspect(tree, func(n ast.Node) bool {
		var siblings []ast.Expr
		switch n := n.(type) {
		case *ast.CallExpr:
			switch name := calleeName(n); {
			case technical[name] || technical[types.ExprString(n.Fun)]:
				return false
			case name != "Sprintf": // its format belongs to the enclosing expression
				siblings = n.Args
			}
		case *ast.CompositeLit:
			siblings = n.Elts
		case *ast.AssignStmt:
			siblings = n.Rhs
		case *ast.ReturnStmt:
			siblings = n.Results
		case *ast.ValueSpec:
			siblings = n.Values
		}
		vi, en := "", ""
		var at ast.Expr
		for _, e := range siblings {
			switch text := literalText(e); {
			case vietnamese.MatchString(text):
				vi = text
			case english.MatchString(text) && strings.Contains(text, " "):
				sentences++
				if translated := i18n.T(i18n.Msg(text)); translated.VI == translated.EN {
					en = text
					at = e
				}
			}
		}
		switch {
		case at == nil:
		case vi == "":
			report(at, "is said in English alone: "+en)
		case len(verbs.FindAllString(vi, -1)) != len(verbs.FindAllString(en, -1)):
			report(at, "tells another thing in each language: "+vi+" | "+en)
		}
		return true
	})
	return sentences
}

// literalText returns the string literals of an expression, concatenated.
func literalText(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // "" for a number
		return text
	case *ast.BinaryExpr:
		return literalText(e.X) + literalText(e.Y)
	case *ast.KeyValueExpr:
		if key, ok := e.Key.(*ast.Ident); ok && key.Name == "Qualifier" {
			return "" // an identifier in exported OCEL files, not a sentence
		}
		return literalText(e.Value)
	case *ast.CallExpr:
		if calleeName(e) == "Sprintf" {
			return literalText(e.Args[0])
		}
	}
	return ""
}

// calleeName returns the unqualified name of the function that c calls.
func calleeName(c *ast.CallExpr) string {
	switch f := c.Fun.(type) {
	case *ast.SelectorExpr:
		return f.Sel.Name
	case *ast.Ident:
		return f.Name
	}
	return ""
}
