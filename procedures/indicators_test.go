package procedures_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/procedures"
)

func TestEveryFrameworkThatShipsIsSound(t *testing.T) {
	for _, name := range procedures.Frameworks() {
		f, err := procedures.Framework(name)
		if err != nil {
			t.Error(err)
			continue
		}
		if len(f.Data().Indicators) == 0 {
			t.Errorf("%s has no indicators", name)
		}
	}
	if _, err := procedures.Framework("none"); err == nil {
		t.Error("a framework that is not there was loaded")
	}
}

// All 25 manifestations of the directive are listed. Each one that is measured fully has an
// indicator, and only those with an official number are marked official.
func TestTheManifestationsAreThoseOfTheDirective(t *testing.T) {
	f, err := procedures.Framework("")
	if err != nil {
		t.Fatal(err)
	}
	measured, official := map[indicator.Measured]int{}, 0
	for _, m := range f.Data().Manifestations {
		measured[m.Measured]++
		if m.Official {
			official++
		}
		sought := slices.ContainsFunc(f.Data().Indicators, func(x indicator.Indicator) bool { return slices.Contains(x.Measures, m.ID) })
		if m.Measured == indicator.Fully && !sought {
			t.Errorf("nothing looks for %s, which journals show in full", m.ID)
		}
		if m.Official != strings.HasPrefix(m.ID, "H") {
			t.Errorf("%s official: %v", m.ID, m.Official)
		}
	}
	if measured[indicator.Fully] != 12 || measured[indicator.Partly] != 9 || measured[indicator.Never] != 4 || official != 5 {
		t.Errorf("%v, %d official", measured, official)
	}
}
