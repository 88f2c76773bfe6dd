package generate_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/goccy/go-yaml"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/test/generate"
)

// schema is the part of a JSON Schema that says which keys a map may have.
type schema struct {
	Properties map[string]json.RawMessage `json:"properties"`
	Defs       map[string]schema          `json:"$defs"`
}

// sections gives the definition in the schema of the maps under a key. With a star, they are the key's elements.
var sections = map[string]string{
	"legal": "legal", "loop_policy": "policy", "open": "transition",
	"documents*": "document", "data*": "field", "of*": "field", "timers*": "timer", "states*": "state", "everywhere*": "transition",
	"transitions*": "transition", "opens*": "child", "choose*": "branch", "within*": "guardedLimit", "steps*": "step",
}

// noteKeys adds the keys in node and below it to drawn, as in "timer.starts".
func noteKeys(drawn map[string]bool, section string, node any) {
	keys, _ := node.(map[string]any)
	for key, value := range keys {
		drawn[section+"."+key] = true
		if below := sections[key]; below != "" {
			noteKeys(drawn, below, value)
		}

		below := sections[key+"*"]
		if section == "state" && key == "steps" {
			below = "officeStep"
		}
		elements, _ := value.([]any)
		named, _ := value.(map[string]any)
		for _, element := range named {
			elements = append(elements, element)
		}
		for _, element := range elements {
			noteKeys(drawn, below, element)
		}
	}
}

func TestDrawnProceduresAreValidAndUseEveryKeyOfTheLanguage(t *testing.T) {
	procedures := rapid.Custom(func(r *rapid.T) *generate.Procedure { return generate.NewProcedure(r, nil) })
	drawn := map[string]bool{}
	for seed := range 150 {
		p := procedures.Example(seed)
		if m, _, problems := source.Procedure(generate.Name+".yaml", []byte(p.Text), p.File); m == nil {
			t.Errorf("seed %d: %v", seed, problems)
		}
		var file map[string]any
		if err := yaml.Unmarshal([]byte(p.Text), &file); err != nil {
			t.Fatal(err)
		}
		noteKeys(drawn, "file", file)
	}

	text, err := os.ReadFile(filepath.Join(testenv.Root(t), "procedures", "procedure.schema.json"))
	if err != nil {
		t.Fatal(err)
	}
	var language schema
	if err := json.Unmarshal(text, &language); err != nil {
		t.Fatal(err)
	}
	// A transition under "everywhere" has the keys of any other, and one more.
	language.Defs["transition"] = language.Defs["everywhereTransition"]
	delete(language.Defs, "everywhereTransition")
	language.Defs["file"] = language

	for section, definition := range language.Defs {
		for key := range definition.Properties {
			if !drawn[section+"."+key] {
				t.Errorf("no procedure has the key %q in a %s; add it to the templates", key, section)
			}
		}
	}
}
