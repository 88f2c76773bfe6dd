package source

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func readSchema(t testing.TB, name string) (raw map[string]any, compiled *jsonschema.Schema) {
	t.Helper()
	b, err := os.ReadFile("../../../procedures/" + name)
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource(name, doc); err != nil {
		t.Fatal(err)
	}
	compiled, err = c.Compile(name)
	if err != nil {
		t.Fatal(err)
	}
	return doc.(map[string]any), compiled
}

// plain converts a node to its JSON value.
func plain(n *node) any {
	switch n.kind {
	case mapNode:
		m := map[string]any{}
		for _, p := range n.pairs {
			m[p.key.text] = plain(p.value)
		}
		return m
	case listNode:
		list := []any{}
		for _, v := range n.items {
			list = append(list, plain(v))
		}
		return list
	case intNode, numberNode:
		return json.Number(n.text)
	case boolNode:
		return n.text == "true"
	case textNode:
		return n.text
	}
	return nil
}

func validate(t *testing.T, s *jsonschema.Schema, file string, b []byte) error {
	t.Helper()
	r, root := parseYAML(file, b)
	if root == nil {
		t.Fatalf("parseYAML(%s) gave no document: %v", file, r.diagnostics)
	}
	return s.Validate(plain(root))
}

// schemas are the shipped JSON Schemas.
var schemas = []string{"procedure.schema.json", "district.schema.json", "indicators.schema.json"}

func TestTheSchemaKnowsExactlyTheKeysOfTheParser(t *testing.T) {
	limit := guardedLimitKeys(&procedure.LimitDef{})
	known := map[string]map[string]mapping{
		"procedure.schema.json": {
			"":                     slices.Concat(sections[0].mapping, shortSections[0].mapping),
			"step":                 shortSections[1].mapping,
			"legal":                sections[1].mapping,
			"document":             sections[2].mapping,
			"field":                sections[3].mapping,
			"timer":                sections[4].mapping,
			"state":                sections[5].mapping,
			"transition":           sections[6].mapping,
			"everywhereTransition": sections[7].mapping,
			"branch":               sections[8].mapping,
			"child":                sections[9].mapping,
			"policy":               sections[10].mapping,
			"officeStep":           sections[11].mapping,
			"guardedLimit":         limit,
		},
		"district.schema.json": {
			"":          districtKeys(&organisation.File{}),
			"unit":      unitKeys(&organisation.Unit{}),
			"officer":   officerKeys(&organisation.Officer{}),
			"leave":     leaveKeys(&organisation.Leave{}),
			"binding":   districtProcedureKeys(&organisation.Procedure{}, ""),
			"session":   sessionKeys(&calendar.Sessions{}),
			"closure":   closureKeys(&calendar.Closure{}, nil),
			"workedDay": workedDayKeys(&calendar.WorkedDay{}),
		},
		"indicators.schema.json": {
			"":              indicatorSetKeys(&indicator.Data{}),
			"manifestation": manifestationKeys(&indicator.Manifestation{}, ""),
			"indicator":     indicatorKeys(&indicator.Indicator{}, ""),
		},
	}
	for _, name := range schemas {
		ours := known[name]
		raw, _ := readSchema(t, name)
		defs := raw["$defs"].(map[string]any)
		defs[""] = raw
		for def, s := range defs {
			properties, closed := s.(map[string]any)["properties"].(map[string]any)
			m, is := ours[def]
			if closed != is {
				t.Errorf("%s: %q has properties: %v, is a mapping of the parser: %v", name, def, closed, is)
			}
			if !is {
				continue
			}
			delete(ours, def)
			var got []string
			for k := range properties {
				got = append(got, k)
			}
			want := m.keys()
			slices.Sort(got)
			slices.Sort(want)
			want = slices.Compact(want)
			if !slices.Equal(got, want) {
				t.Errorf("%s: %q has %v, the parser %v", name, def, got, want)
			}
			if s.(map[string]any)["additionalProperties"] != false {
				t.Errorf("%s: %q takes other keys", name, def)
			}
		}
		for def := range ours {
			t.Errorf("%s has no %q", name, def)
		}
	}
}

func TestSchemaDescribesEverythingInBothLanguages(t *testing.T) {
	for _, name := range schemas {
		raw, _ := readSchema(t, name)
		var walk func(path string, v any)
		walk = func(path string, v any) {
			switch v := v.(type) {
			case map[string]any:
				for k, x := range v {
					if s, ok := x.(string); ok && k == "description" && !strings.Contains(s, " | ") && s != "mon-fri, sat, …" {
						t.Errorf("%s: description at %s = %q; want it in both languages", name, path, s)
					}
					if properties, ok := x.(map[string]any); ok && k == "properties" && v["additionalProperties"] == false {
						for key, p := range properties {
							described(t, name+path+"/"+key, p, raw)
						}
					}
					walk(path+"/"+k, x)
				}
			case []any:
				for _, x := range v {
					walk(path, x)
				}
			}
		}
		walk("", raw)
	}
}

// described fails unless a key of the schema, or its $ref, has a description.
func described(t *testing.T, path string, p any, raw map[string]any) {
	t.Helper()
	m := p.(map[string]any)
	if _, ok := m["description"]; ok {
		return
	}
	ref, _ := m["$ref"].(string)
	def, ok := raw["$defs"].(map[string]any)[strings.TrimPrefix(ref, "#/$defs/")].(map[string]any)
	if !ok || def["title"] == nil && def["description"] == nil {
		t.Errorf("%s has no description", path)
	}
}

func TestCatalogueValidatesAgainstSchema(t *testing.T) {
	_, s := readSchema(t, "procedure.schema.json")
	for name, b := range shipped(t) {
		if err := validate(t, s, name, b); err != nil {
			t.Errorf("validating %s against the schema: %v", name, err)
		}
	}
}

func TestProcedureJSONSchemaRejectsStructurallyInvalidProcedureFiles(t *testing.T) {
	// A schema cannot catch these: they need a comparison across the file, or the file has no
	// tree.
	beyond := map[string]bool{
		"c04-depth": true, "c04-slip": true, "c05-no-title": true, "c05-hash": true, "c05-two-titles": true, "c04-root": true,
	}
	_, s := readSchema(t, "procedure.schema.json")
	paths, _ := brokenFiles(t)
	refused := 0
	for _, path := range paths {
		name := strings.TrimSuffix(path[strings.LastIndexByte(path, '/')+1:], ".yaml")
		if !slices.Contains([]string{"c01", "c04", "c05", "c06", "c07", "c13", "c14", "c15"}, name[:3]) || beyond[name] {
			continue
		}
		if err := validate(t, s, name, readFile(t, path)); err == nil {
			t.Errorf("the schema takes %s", name)
		}
		refused++
	}
	if refused < 40 {
		t.Errorf("%d files tried", refused)
	}
	if err := validate(t, s, "base.yaml", readFile(t, "../../../procedures/testdata/base.yaml")); err != nil {
		t.Error(err)
	}
}
