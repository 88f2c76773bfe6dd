package source

import (
	"bytes"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func tradeLicence(t *testing.T) (text []byte, beside Lookup) {
	beside = func(name string) ([]byte, error) {
		return readFile(t, "../../../procedures/examples/trade-licence/"+name+".yaml"), nil
	}
	text, _ = beside("trade-licence")
	return text, beside
}

func TestExampleWithListsFitsSchemaAndSurvivesFormatting(t *testing.T) {
	_, schema := readSchema(t, "procedure.schema.json")
	text, beside := tradeLicence(t)
	m, def, diags := Procedure("", text, beside)
	if len(diags) > 0 {
		t.Fatal(diags)
	}

	again, _, diags := Procedure("", Format(def), beside)
	if again == nil || again.RulesHash != m.RulesHash || again.TextsHash != m.TextsHash {
		t.Errorf("the formatted file is another procedure: %v\n%s", diags, Format(def))
	}
	for _, file := range [][]byte{text, Format(def)} {
		if err := validate(t, schema, "test.yaml", file); err != nil {
			t.Error(err)
		}
	}
}

func TestSchemaAndLinterAgreeOnListsInBothForms(t *testing.T) {
	_, schema := readSchema(t, "procedure.schema.json")
	for field, isValid := range map[string]bool{
		"{type: list, title: T, min: 0, max: 200, of: {type: date}}":                   true,
		"{type: list, title: T, of: {type: enum, values: [a, b]}}":                     true,
		"{type: list, title: T, of: {type: {type: string, optional: true, title: C}}}": true,
		"{type: list, title: T, of: {name: {type: string, personal: true, title: C}}}": true,
		"{type: list, title: T, of: {name: {type: string, title: C}}}":                 false,
		"{type: list, title: T, of: {area: {type: decimal}}}":                          false,
		"{type: list, title: T, of: {\"n\": {type: integer, title: C}}}":               false,
		"{type: list, title: T, of: {a: {type: list, title: C, of: {type: date}}}}":    false,
		"{type: list, title: T, of: {type: date, optional: true}}":                     false,
		"{type: list, title: T, personal: true, of: {type: date}}":                     false,
		"{type: list, title: T, max: 201, of: {type: date}}":                           false,
		"{type: list, title: T}":                   false,
		"{type: list, of: {type: date}}":           false,
		"{type: date, title: T, of: {type: date}}": false,
		"{type: date, title: T, optional: true}":   false,
	} {
		for _, form := range []string{"The long form", "The short form"} {
			text := bytes.Replace(withField(t, form, "things: "+field), []byte("  holder: {"), []byte("  name: {"), 1)
			if _, _, diags := Lint("test.yaml", text, nil); (diags.Err() == nil) != isValid {
				t.Errorf("%s, %s: the linter says %v, want valid: %v", form, field, diags, isValid)
			}
			if err := validate(t, schema, "test.yaml", text); (err == nil) != isValid {
				t.Errorf("%s, %s: the schema says %v, want valid: %v", form, field, err, isValid)
			}
		}
	}
}

func TestMistakeInListIsReportedOnceAtItsLineWithAHint(t *testing.T) {
	text, beside := tradeLicence(t)
	for _, test := range []struct{ right, wrong, hint string }{
		{"area: {type: decimal", "area: {typ: decimal", "type"},
		{"area: {type: decimal", "area: {type: decimel", "decimal"},
		{"type: enum", "typ: enum", "type"},
		{"for_each: offices", "for_each: ofices", "offices"},
	} {
		before, after, _ := strings.Cut(string(text), test.right)
		line := strings.Count(before, "\n") + 1
		_, _, diags := Lint("test.yaml", []byte(before+test.wrong+after), beside)
		if len(diags) != 1 || diags[0].Line != line || !diags[0].Hint.Equal(hintDidYouMean(test.hint)) {
			t.Errorf("%s: got %v, want one error in line %d that suggests %q", test.wrong, diags, line, test.hint)
		}
	}
}

func TestTableKeepsAListWhateverItsCellsSay(t *testing.T) {
	text := withField(t, "The short form", "plots: {type: list, title: T, min: 1, of: {area: {type: decimal, title: C}}}")
	table := ReadTable(text, i18n.EN)
	table.Fields[0].Title, table.Fields[0].Type, table.Fields[0].IsPersonal = "Plots", "string", true

	m, _, diags := Lint("test.yaml", table.File(func(string) string { return "" }), nil)
	if m == nil {
		t.Fatal(diags)
	}
	if list := m.Field("plots"); list.Title.EN != "Plots" || list.Min != "1" || m.Field("plots.1.area") == nil {
		t.Errorf("the list has become %+v", list)
	}
}
