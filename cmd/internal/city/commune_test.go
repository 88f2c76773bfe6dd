package city_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
)

func TestDemoOverviewPraisesOneCommuneAndRanksAnotherAsMostOftenLate(t *testing.T) {
	testenv.NeedFull(t)
	files, err := city.DemoDistricts(city.DemoSize())
	must(t, err)
	for i := range files {
		files[i].Quiet = true // the wards would only slow the test down
	}
	config := city.Config{Store: memory.New(memory.Config{Virtual: true}), Seed: 1, Weeks: 2, Daily: 10}
	town, err := city.New(t.Context(), config, files)
	must(t, err)
	_, err = town.Run(t.Context())
	must(t, err)

	doc, err := report.For(town.Engine.Operator()).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	if !slices.Equal(doc.Praised, []string{"xa-song-xanh"}) {
		t.Errorf("the praised districts are %q", doc.Praised)
	}
	if first := doc.Districts[0].District; first != "xa-doi-che" {
		t.Errorf("%s has the most missed results", first)
	}
}
