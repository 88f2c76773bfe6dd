package city_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
)

func TestTheCommunesOfTheDemoGetDifferentVerdicts(t *testing.T) {
	testenv.NeedFull(t)
	files, err := city.DemoDistricts(city.DemoSize())
	must(t, err)
	for i := range files {
		files[i].Quiet = true // the wards would only slow the test down
	}
	config := city.Config{Store: memory.New(memory.Config{Virtual: true}), Seed: 1, Weeks: 2, Daily: 16}
	town, err := city.New(t.Context(), config, files)
	must(t, err)
	_, err = town.Run(t.Context())
	must(t, err)

	doc, err := report.For(town.Engine.Operator()).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	for id, want := range map[string]report.Verdict{
		"xa-song-xanh": report.Better,
		"xa-doi-che":   report.Worse,
		"xa-ben-do":    report.Better, // 5 late for 12.4 at the others' rate, and √(5+1) < √12.4 - 1.96/2
		"xa-dong-lua":  report.AsExpected,
		"xa-nui-may":   report.TooFew,
	} {
		if got := doc.District(id).Comparison; got.Verdict != want {
			t.Errorf("%s has %+v, want %s", id, got.Comparison, want)
		}
	}
	if !slices.Equal(doc.FollowUp, []string{"xa-doi-che"}) {
		t.Errorf("the districts to follow up are %q", doc.FollowUp)
	}
}
