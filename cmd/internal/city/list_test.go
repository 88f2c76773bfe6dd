package city_test

import (
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/enginetest"
)

func TestSimulationFillsInListsAndAnswersForEachItem(t *testing.T) {
	load := func(name string) ([]byte, error) {
		name, _, _ = strings.Cut(name, "@")
		return os.ReadFile("../../../procedures/examples/trade-licence/" + name + ".yaml")
	}
	district, err := enginetest.District("trade-licence", "vietnam", load)
	if err != nil {
		t.Fatal(err)
	}

	st, journals, _ := simulate(t, 1, 6, []city.File{{Name: "sample.yaml", Text: district.Text}}, load)
	if v, err := audit.Replay(t.Context(), st, audit.Options{}); err != nil || !v.OK {
		t.Errorf("audit: %+v, %v", v, err)
	}
	for _, want := range []string{"premises.2.area", "offices.2", "premises.1.hazards", " agree ", " granted "} {
		if !strings.Contains(journals, want) {
			t.Errorf("no entry has %q", want)
		}
	}
}
