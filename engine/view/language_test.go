package view

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// speaking are the folders whose sentences people read.
var speaking = []string{
	"engine", "engine/access", "engine/finding", "engine/finding/measure", "engine/replay", "engine/view", "engine/view/thread", "engine/watch",
	"adapters/console", "adapters/dossierlist", "adapters/eventlog", "cmd/motcua", "cmd/internal/cli",
}

// technical are functions whose English no reader of the program meets, or only as a
// detail below a sentence of their own.
var technical = map[string]bool{
	"Errorf": true, "New": true, "panic": true, "MustCompile": true,
	"Info": true, "InfoContext": true, "Warn": true, "WarnContext": true, "Error": true, "ErrorContext": true, "log": true,
}

// Whatever the program says, it says in both languages: beside each sentence in English
// stands one in Vietnamese.
func TestEverySentenceStandsInBothLanguages(t *testing.T) {
	sentences := 0
	for _, folder := range speaking {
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
			sentences += unsaid(tree, func(at ast.Node, wrong string) { t.Errorf("%s:%d %s", name, files.Position(at.Pos()).Line, wrong) })
		}
	}
	if sentences < 600 {
		t.Errorf("only %d sentences were read", sentences)
	}
}

func TestASentenceInOneLanguageIsNoticed(t *testing.T) {
	for text, wrong := range map[string]int{
		`say("không có hồ sơ", "there is no case")`:                0,
		`say("there is no case", "there is no case")`:              1,
		`Text{EN: "the case of " + id + " is gone"}`:               1,
		`print("the case is gone")`:                                1,
		`fmt.Errorf("the case is gone")`:                           0,
		`say("hồ sơ %s, mục %d", "entry %d of the case")`:          1,
		`[]string{say("không có", "there is none"), "it is gone"}`: 1,
	} {
		tree, err := parser.ParseFile(token.NewFileSet(), "", "package p\nvar _ = "+text, 0)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		unsaid(tree, func(ast.Node, string) { found++ })
		if found != wrong {
			t.Errorf("%s: %d faults, want %d", text, found, wrong)
		}
	}
}

var (
	english    = regexp.MustCompile(`(?i)(^|\s)(the|is|are|not|of|cannot|and|with|must|has|was|which|there|this|that)(\s|$)`)
	vietnamese = regexp.MustCompile(`(?i)[àáãâèéêìíòóôõùúýăđĩũơưạảấầẩẫậắằẳẵặẹẻẽếềểễệỉịọỏốồổỗộớờởỡợụủứừửữựỳỵỷỹ]`)
	verbs      = regexp.MustCompile(`%[-+# 0-9.*]*[a-zA-Z]`)
)

// unsaid tells of English sentences that stand among the arguments, elements or values of
// one place without a Vietnamese one, and counts all that are English.
func unsaid(tree *ast.File, tell func(ast.Node, string)) (sentences int) {
	ast.Inspect(tree, func(n ast.Node) bool {
		var beside []ast.Expr
		switch n := n.(type) {
		case *ast.CallExpr:
			switch name := called(n); {
			case technical[name]:
				return false
			case name != "Sprintf": // whose text is a part of what stands outside
				beside = n.Args
			}
		case *ast.CompositeLit:
			beside = n.Elts
		case *ast.AssignStmt:
			beside = n.Rhs
		case *ast.ReturnStmt:
			beside = n.Results
		case *ast.ValueSpec:
			beside = n.Values
		}
		vi, en := "", ""
		var at ast.Expr
		for _, e := range beside {
			switch text := words(e); {
			case vietnamese.MatchString(text):
				vi = text
			case english.MatchString(text) && strings.Contains(text, " "):
				en, at = text, e
				sentences++
			}
		}
		switch {
		case at == nil:
		case vi == "":
			tell(at, "is said in English alone: "+en)
		case len(verbs.FindAllString(vi, -1)) != len(verbs.FindAllString(en, -1)):
			tell(at, "tells another thing in each language: "+vi+" | "+en)
		}
		return true
	})
	return sentences
}

// words are the literal parts of a text.
func words(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // a number has no words
		return text
	case *ast.BinaryExpr:
		return words(e.X) + words(e.Y)
	case *ast.KeyValueExpr:
		if key, ok := e.Key.(*ast.Ident); ok && key.Name == "Qualifier" {
			return "" // an identifier in exported OCEL files, not a sentence
		}
		return words(e.Value)
	case *ast.CallExpr:
		if called(e) == "Sprintf" {
			return words(e.Args[0])
		}
	}
	return ""
}

// called is the name of the function of a call, without its package or value.
func called(c *ast.CallExpr) string {
	switch f := c.Fun.(type) {
	case *ast.SelectorExpr:
		return f.Sel.Name
	case *ast.Ident:
		return f.Name
	}
	return ""
}
