package procedures_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/procedures"
)

func TestShippedFilesAreFoundByName(t *testing.T) {
	names := procedures.Names()
	if len(names) < 9 || !slices.IsSorted(names) || slices.ContainsFunc(names, func(s string) bool { return strings.Contains(s, ".") }) {
		t.Errorf("procedures %v", names)
	}
	for _, name := range names {
		b, err := procedures.Load(name)
		if err != nil || !strings.Contains(string(b), "\nprocedure: "+name+"\n") {
			t.Errorf("Load(%q): error %v; want a file that declares this procedure", name, err)
		}
	}
	districts := procedures.Districts()
	if len(districts) != 4 || len(procedures.Wards()) != 3 {
		t.Errorf("districts %v", districts)
	}
	for _, name := range districts {
		if b, err := procedures.District(name); err != nil || !strings.Contains(string(b), "\ndistrict: "+name+"\n") {
			t.Errorf("District(%q): error %v; want a file that declares this district", name, err)
		}
	}
}

func TestUnknownNameErrorListsShippedNames(t *testing.T) {
	for _, load := range []func(string) ([]byte, error){procedures.Load, procedures.District} {
		for _, name := range []string{"", "nothing", "../procedures", "archive-search.yaml", "catalogue/certified-copy"} {
			_, err := load(name)
			var unknown *procedures.UnknownError
			if !errors.As(err, &unknown) || unknown.Name != name || len(unknown.Have) == 0 || unknown.Error() != unknown.Text().EN {
				t.Errorf("loading %q = %v; want an UnknownError in English with this name and those that ship", name, err)
			}
		}
	}
}
