package eventlog

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestUnitRulesDeriveUnitNamesFromAttributes(t *testing.T) {
	m, err := ParseMapping("x.yaml", []byte(`
mapping: 1
attributes: {case: Case ID}
deadline: case:due
units:
  team: office
  line: {from: [office, "case:office"], match: '^\S+ (2nd|3rd)$', else: 1st}
  desk: {from: office, values: {A: Archive, B: "-"}}
  code: {from: office, match: '[A-Z]', as: 'x$0'}
  told: {from: office, transitions: Assign, activities: [give, take]}
`))
	if err != nil {
		t.Fatal(err)
	}
	if m.Case != "Case ID" || m.Deadline != "case:due" || len(m.Units) != 5 {
		t.Fatalf("parsed rules = %+v, want the case in Case ID, the deadline in case:due and 5 units", m)
	}
	for _, c := range []struct {
		rule     int
		text     string
		name     string
		hasNoOne bool
	}{
		{0, " A ", "A", false},
		{0, " nan ", "", true},
		{1, "C12 2nd", "2nd", false},
		{1, "C12", "1st", false},
		{1, "", "", true},
		{2, "A", "Archive", false},
		{2, "B", "", true},
		{2, "C", "C", false},
		{3, "bXa", "xX", false},
		{3, "b", "b", false},
	} {
		if name, ok := m.Units[c.rule].Unit(c.text); ok == c.hasNoOne || ok && name != c.name {
			t.Errorf("%s of %q: %q %v, want %q", m.Units[c.rule].Name, c.text, name, ok, c.name)
		}
	}
	trace := &Trace{Attrs: []Attribute{{Key: "office", Text: "own"}}}
	event := &Event{Attrs: []Attribute{{Key: "office", Text: "A"}, {Key: "office", Text: "?"}}}
	if text := m.Units[0].Text(trace, event); text != "?" {
		t.Errorf("the last of equal keys is %q", text)
	}
	if text := m.Units[1].Text(trace, event); text != "own" {
		t.Errorf("the first that says something is %q", text)
	}
	told := m.Units[4]
	if !told.Applies("ASSIGN", "give") || told.Applies("assign", "look") || told.Applies("", "take") || !m.Units[0].Applies("", "") {
		t.Error("events that count do not, or others do")
	}
}

func TestInvalidUnitRulesAreRejected(t *testing.T) {
	for _, c := range []struct{ doc, want string }{
		{"units: {a: {from: x, match: '('}}", "not a regular expression"},
		{"units: {a: {match: x}}", "the key “from” is missing"},
		{"units: {a: {from: x, as: y}}", "“as” requires “match”"},
		{"units: {a: {from: x, odd: y}}", "unknown key"},
		{"units: 3", "pairs"},
	} {
		if _, err := ParseMapping("x.yaml", []byte("mapping: 1\n"+c.doc)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.doc, err, c.want)
		}
	}
	if _, err := ParseMapping("x.yaml", []byte("mapping: 1")); err != nil {
		t.Errorf("ParseMapping of the version alone = %v; want nil", err)
	}
}

func TestMappingExamplesInGuideParse(t *testing.T) {
	b, err := os.ReadFile("../../motcua/docs/reference/event-logs.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := strings.Split(string(b), "```yaml\n")
	doc, _, _ := strings.Cut(blocks[len(blocks)-1], "```")
	m, err := ParseMapping("event-logs.md", []byte(doc))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ text, want string }{{"A1-07", "Archive"}, {"B-1", ""}, {"porter", ""}} {
		if name, _ := m.Units[1].Unit(c.text); name != c.want {
			t.Errorf("%q is of %q, want %q", c.text, name, c.want)
		}
	}
}

// Names that look the same are one office or officer, shown as the log first spells them.
func TestUnitNamesDifferingOnlyInLookAlikeOrInvisibleCharactersCountAsOneUnit(t *testing.T) {
	spellings := []string{"\u00d0ịa chính", "Địa chính", "Địa\u00a0chính\u200b", "Đị\u0430 chính"}
	for _, rule := range []UnitRule{
		AttributeRule("u"),
		{From: []string{"u"}, Values: map[string]string{spellings[0]: "Land"}, Else: new("")},
		{From: []string{"u"}, Match: regexp.MustCompile("^Địa chính$"), As: "$0", Else: new("")},
	} {
		counter := newUnitCounter(rule, &AnalysisOptions{})
		for _, name := range spellings {
			if u, _ := counter.unit(&Trace{}, &timedEvent{event: &Event{Attrs: []Attribute{{Key: "u", Text: name}}}}); u != 0 {
				t.Errorf("%+v: %+q is unit %d of %q", rule, name, u, counter.names)
			}
		}
	}

	counter := newUnitCounter(AttributeRule("u"), &AnalysisOptions{})
	if counter.index("Địa chính") == counter.index("Dia chinh") {
		t.Errorf("index of a name with and without accents gave the units %q; want two", counter.names)
	}
}
