package city_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
)

// With this seed, a script means to overrun a clock that no longer runs once the case is taken on.
func TestAScriptGivesUpIfItsClockHasStopped(t *testing.T) {
	if testing.Short() {
		t.Skip("SKIPPED: -short builds no large city")
	}
	files, err := city.SampleDistricts(3)
	must(t, err)
	files = slices.Concat(files, []city.File{city.ScenarioDistrict()}, city.DisruptedDistricts())

	town, err := city.New(t.Context(), city.Config{
		Store: memory.New(memory.Config{Virtual: true}), Procedures: city.World,
		Seed: 4, Weeks: 8, Rate: 50, Daily: 6, StoryAt: city.Start.AddDate(0, 0, 22),
	}, files)
	must(t, err)
	_, err = town.Run(t.Context())
	must(t, err)
}
