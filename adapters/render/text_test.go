package render_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The compiler does not check that a type switch covers a constraint, so this test does.
func TestTextOfHandlesEveryResponseType(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "text.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var responses, cases []string
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.TypeSpec:
			if n.Name.Name == "Response" {
				responses = strings.Split(types.ExprString(n.Type.(*ast.InterfaceType).Methods.List[0].Type), " | ")
			}
		case *ast.CaseClause:
			for _, e := range n.List {
				if _, isInterface := e.(*ast.InterfaceType); !isInterface {
					cases = append(cases, types.ExprString(e))
				}
			}
		}
	}
	if len(responses) == 0 || !slices.Equal(responses, cases) {
		t.Errorf("Response lists\n%q\nbut TextOf has cases for\n%q", responses, cases)
	}
}

type greeting struct{}

func (*greeting) Text(lang i18n.Lang) string { return i18n.Text{VI: "chào", EN: "hello"}.In(lang) }

func TestTextOfReturnsTextForRenderableValuesAndFalseForNilOrUnknownTypes(t *testing.T) {
	receipt := view.ReceiptCode{Number: "0001", Code: "ABCDEFGH"}
	for _, c := range []struct {
		value any
		text  string
		ok    bool
	}{
		{receipt, "0001 ABCDEFGH\n", true},
		{&receipt, "0001 ABCDEFGH\n", true},
		{view.Missing{}, "", true},
		{&greeting{}, "hello", true},
		{view.Assignee{}, "", false},
		{(*view.ReceiptCode)(nil), "", false},
		{nil, "", false},
	} {
		if text, ok := render.TextOf(c.value, i18n.EN); text != c.text || ok != c.ok {
			t.Errorf("TextOf(%#v) = %q, %t, want %q, %t", c.value, text, ok, c.text, c.ok)
		}
	}
}
