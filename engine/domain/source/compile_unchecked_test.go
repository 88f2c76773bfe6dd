package source_test

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

func TestUncheckedCompileGivesSameSummaryAsFullCompile(t *testing.T) {
	const root = "../../../procedures/"
	shipped := func(name string) ([]byte, error) { return os.ReadFile(root + "catalogue/" + name + ".yaml") }
	for _, folder := range []string{"catalogue", "testdata/short", "testdata/opinion"} {
		files, err := filepath.Glob(root + folder + "/*.yaml")
		if len(files) == 0 {
			t.Fatalf("no procedures in %s: %v", folder, err)
		}
		for _, file := range files {
			t.Run(filepath.Base(file), func(t *testing.T) {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				compiled, def, diags := source.Procedure(file, text, shipped)
				if compiled == nil {
					t.Fatal(diags.Err())
				}

				outline := procedure.CompileUnchecked(def)
				outline.RulesHash, outline.TextsHash = compiled.RulesHash, compiled.TextsHash
				got, want := source.Summarise(outline), source.Summarise(compiled)
				if !reflect.DeepEqual(got, want) {
					t.Errorf("got %+v, want %+v", got, want)
				}
			})
		}
	}
}
