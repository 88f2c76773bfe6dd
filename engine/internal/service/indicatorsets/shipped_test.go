package indicatorsets_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/report"
)

func TestEveryShippedIndicatorSetIsValid(t *testing.T) {
	for _, name := range []string{"logs", "standard"} {
		f, err := indicatorsets.IndicatorSet(name)
		if err != nil {
			t.Error(err)
			continue
		}
		if len(f.Data().Indicators) == 0 {
			t.Errorf("%s has no indicators", name)
		}
	}
	if _, err := report.IndicatorSet("none"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("a framework that is not there: %v", err)
	}
}

// All 25 manifestations of the directive are listed. Each one that is measured fully has an
// indicator, and only those with an official number are marked official.
func TestDefaultIndicatorSetListsAll25MisconductTypesOfOfficialDirective(t *testing.T) {
	f, err := indicatorsets.IndicatorSet("")
	if err != nil {
		t.Fatal(err)
	}
	measured, official := map[finding.Measured]int{}, 0
	for _, m := range f.Data().Manifestations {
		measured[m.Measured]++
		if m.Official {
			official++
		}
		sought := slices.ContainsFunc(f.Data().Indicators, func(x indicator.Indicator) bool { return slices.Contains(x.Measures, m.ID) })
		if m.Measured == finding.Fully && !sought {
			t.Errorf("nothing looks for %s, which journals show in full", m.ID)
		}
		if m.Official != strings.HasPrefix(m.ID, "H") {
			t.Errorf("%s official: %v", m.ID, m.Official)
		}
	}
	if measured[finding.Fully] != 11 || measured[finding.Partly] != 10 || measured[finding.Never] != 4 || official != 5 {
		t.Errorf("%v, %d official", measured, official)
	}
}
