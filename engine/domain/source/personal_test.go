package source

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// withField returns the reference's example of a form, in which field is the first that is declared.
func withField(t *testing.T, form, field string) []byte {
	text := example(t, form)
	if !strings.Contains(text, "\ndata:\n") {
		text += "data:\n"
	}
	text = strings.Replace(text, "  name: {", "  holder: {", 1)
	return []byte(strings.Replace(text, "\ndata:\n", "\ndata:\n  "+field+"\n", 1))
}

func lacksPersonalIn(text []byte) bool {
	_, _, diags := Lint("test.yaml", text, nil)
	return slices.ContainsFunc(diags, func(d Diagnostic) bool { return d.Code == "C98" && !d.Warning && d.Line > 1 })
}

func TestLinterAndSchemaRefuseEvidentlyPersonalFieldThatDoesNotSaySo(t *testing.T) {
	isRefused := map[string]bool{
		"citizen: {type: personal_number, title: T}":                  true,
		"citizen: {type: personal_number, personal: false, title: T}": false,
		"site: {type: string, title: Address}":                        false,
		"business_name: {type: string, title: T}":                     false,
		"address: {type: district, title: T}":                         false,
		"mobile: {type: boolean, computed: 'true', title: T}":         false,
	}
	_, table, _ := strings.Cut(reference(t, "Fields about a person"), "| --- |")
	names := regexp.MustCompile("`([a-z_]+)`").FindAllStringSubmatch(table, -1)
	if len(names) < 30 {
		t.Fatalf("the reference lists only %v", names)
	}
	for _, name := range names {
		isRefused[name[1]+": {type: string, title: T}"] = true
		isRefused[name[1]+": {type: string, personal: true, title: T}"] = false
		isRefused[name[1]+": {type: string, personal: false, title: T}"] = false
	}

	_, schema := readSchema(t, "procedure.schema.json")
	for _, form := range []string{"The long form", "The short form"} {
		for field, want := range isRefused {
			text := withField(t, form, field)
			if got := lacksPersonalIn(text); got != want {
				t.Errorf("%s, %s: the linter refuses it: %v, want %v", form, field, got, want)
			}
			if err := validate(t, schema, "test.yaml", text); (err != nil) != want {
				t.Errorf("%s, %s: the schema says %v, want a refusal: %v", form, field, err, want)
			}
		}
	}
}

func TestPersonalFalseChangesNoHashAndSurvivesFormatting(t *testing.T) {
	unmarked, _, diags := Procedure("", withField(t, "The short form", "email: {type: string, title: T}"), nil)
	marked, def, _ := Lint("", withField(t, "The short form", "email: {type: string, personal: false, title: T}"), nil)
	if unmarked == nil || marked == nil {
		t.Fatalf("a file does not compile: %v", diags)
	}
	if marked.RulesHash != unmarked.RulesHash || marked.TextsHash != unmarked.TextsHash {
		t.Error("personal: false has changed a hash")
	}
	if lacksPersonalIn(Format(def)) {
		t.Errorf("the formatted file has lost personal: false:\n%s", Format(def))
	}
}

func TestTableSaysPersonalFalseOnlyIfTheAuthorChoseIt(t *testing.T) {
	const unmarked = "email: {type: string, title: T}"
	for story, test := range map[string]struct {
		field   string
		edit    func(*Table)
		written string // the value of the key personal, or "" if the question stays open
	}{
		"another cell is edited": {unmarked, func(t *Table) { t.Version = "7" }, ""},
		"the type becomes a personal number": {
			"code: {type: string, title: T}", func(t *Table) { t.Fields[0].Type = "personal_number" }, "",
		},
		"personal is ticked":     {unmarked, func(t *Table) { t.Fields[0].IsPersonal = true }, "true"},
		"not personal is ticked": {unmarked, func(t *Table) { t.Fields[0].IsNotPersonal = true }, "false"},
		"personal is unticked": {
			"email: {type: string, personal: true, title: T}", func(t *Table) { t.Fields[0].IsPersonal = false }, "false",
		},
		"a new field is unticked": {
			unmarked, func(t *Table) { t.Fields = []TableItem{{Title: "Địa chỉ", Type: "string"}} }, "false",
		},
	} {
		table := ReadTable(withField(t, "The short form", test.field), i18n.EN)
		test.edit(table)
		text := table.File(func(string) string { return "" })

		field, isOpen := Read(text).Definition.Data[0], test.written == ""
		if field.Personal != (test.written == "true") || field.NotPersonal != (test.written == "false") {
			t.Errorf("%s: the field is %+v, want personal: %q", story, field, test.written)
		}
		if isAsked := ReadTable(text, i18n.EN).Fields[0].LacksPersonal; isAsked != isOpen || lacksPersonalIn(text) != isOpen {
			t.Errorf("%s: the table asks: %v, and the linter refuses: %v; want %v", story, isAsked, lacksPersonalIn(text), isOpen)
		}
	}
}
