package main

import (
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

func TestScoreMatchesFindingsToLabelsByCaseUnitAndPeriod(t *testing.T) {
	day := func(n int) time.Time { return city.Start.AddDate(0, 0, n) }
	labels := []city.Label{
		{Case: "a", Indicator: "idle", Units: []string{"desk"}, From: day(1), To: day(8)},
		{Case: "b", Indicator: "idle", From: day(1), To: day(3), Ambiguous: "close to the limit"},
		{Case: "c", Indicator: "idle", From: day(1), To: day(3), Control: true},
	}
	found := func(c, unit string, part finding.Part, from, to int) caseFinding {
		return caseFinding{Case: c, Finding: view.Finding{
			Indicator: "idle", From: day(from), To: day(to), At: day(to), Parties: []finding.Party{{Part: part, Unit: unit}},
		}}
	}
	for _, c := range []struct {
		name                 string
		found                []caseFinding
		right, wrong, missed int
	}{
		{"right", []caseFinding{found("a", "desk", finding.Held, 1, 8)}, 1, 0, 0},
		{"twice the same", []caseFinding{found("a", "desk", finding.Held, 1, 6), found("a", "desk", finding.Held, 1, 8)}, 1, 0, 0},
		{"nothing", nil, 0, 0, 1},
		{"another unit", []caseFinding{found("a", "signer", finding.Held, 1, 8)}, 0, 1, 1},
		{"another time", []caseFinding{found("a", "desk", finding.Held, 9, 12)}, 0, 1, 1},
		{"the control", []caseFinding{found("a", "desk", finding.Held, 1, 8), found("c", "desk", finding.Held, 1, 3)}, 1, 1, 0},
		{"what nobody can tell", []caseFinding{found("a", "desk", finding.Held, 1, 8), found("b", "desk", finding.Held, 1, 3)}, 1, 0, 0},
	} {
		v := scoreFindings([]string{"idle"}, labels, c.found)
		s := v.scores[0]
		if s.TruePositives != c.right || s.FalsePositives != c.wrong || s.FalseNegatives != c.missed || s.Controls != 1 {
			t.Errorf("%s: score = %+v; want %d right, %d wrong, %d missed and one control", c.name, s, c.right, c.wrong, c.missed)
		}
		if len(v.wrong) != c.wrong || len(v.missed) != c.missed || s.Found != c.right+c.wrong {
			t.Errorf("%s: scoreFindings = %+v; want %d wrong, %d missed and %d found", c.name, v, c.wrong, c.missed, c.right+c.wrong)
		}
	}
}

func TestScoringMatchesLabelWithoutUnitsOnlyToFindingThatBlamesNobody(t *testing.T) {
	late := []city.Label{{Case: "a", Indicator: "overdue", From: city.Start, To: city.Start}}
	for _, parties := range [][]finding.Party{nil, {{Part: finding.Held, Unit: "desk"}}} {
		found := caseFinding{Case: "a", Finding: view.Finding{Indicator: "overdue", From: city.Start, To: city.Start, At: city.Start, Parties: parties}}
		s := scoreFindings([]string{"overdue"}, late, []caseFinding{found}).scores[0]
		if s.TruePositives != 1-len(parties) || s.FalsePositives != len(parties) {
			t.Errorf("score with the parties %v = %+v, want %d true and %d false positives", parties, s, 1-len(parties), len(parties))
		}
	}
}

// delayFinding returns a finding in case "a" that blames some units.
func delayFinding(indicator string, units ...string) caseFinding {
	found := view.Finding{Indicator: indicator, From: city.Start, To: city.Start, At: city.Start}
	for _, unit := range units {
		found.Parties = append(found.Parties, finding.Party{Part: finding.Held, Unit: unit})
	}
	return caseFinding{Case: "a", Finding: found}
}

// Either indicator satisfies a label with an alternative. It counts once, and is missed if neither finds it.
func TestScoringCountsLabelOnceWhenMainOrAlternativeIndicatorFindsIt(t *testing.T) {
	labels := []city.Label{{
		Case: "a", Indicator: "idle", Alternative: "overdue", Units: []string{"desk"}, From: city.Start, To: city.Start,
	}}

	type counts struct{ right, wrong, missed int }
	for _, c := range []struct {
		name          string
		found         []caseFinding
		idle, overdue counts
	}{
		{"as idle", []caseFinding{delayFinding("idle", "desk")}, counts{right: 1}, counts{}},
		{"as overdue", []caseFinding{delayFinding("overdue", "desk")}, counts{}, counts{right: 1}},
		{"as neither", nil, counts{missed: 1}, counts{}},
		{"as a loop", []caseFinding{delayFinding("ping-pong", "desk")}, counts{missed: 1}, counts{}},
		{"against another unit", []caseFinding{delayFinding("overdue", "signer")}, counts{missed: 1}, counts{wrong: 1}},
	} {
		card := scoreFindings([]string{"idle", "overdue"}, labels, c.found)
		for i, want := range []counts{c.idle, c.overdue} {
			s := card.scores[i]
			if got := (counts{s.TruePositives, s.FalsePositives, s.FalseNegatives}); got != want {
				t.Errorf("%s: %s has %+v, want %+v", c.name, s.Indicator, got, want)
			}
		}
	}
}

func TestScoringIgnoresFindingOnAmbiguousLabelOnlyIfItBlamesSameUnit(t *testing.T) {
	labels := []city.Label{{
		Case: "a", Indicator: "overdue", Units: []string{"desk"}, From: city.Start, To: city.Start, Ambiguous: "close",
	}}

	for _, c := range []struct {
		blamed []string
		wrong  int
	}{
		{[]string{"desk"}, 0},
		{[]string{"signer"}, 1},
		{nil, 1},
	} {
		found := []caseFinding{delayFinding("overdue", c.blamed...)}
		s := scoreFindings([]string{"overdue"}, labels, found).scores[0]
		if s.FalsePositives != c.wrong || s.Planted != 0 || s.Ambiguous != 1 {
			t.Errorf("blaming %v: %+v", c.blamed, s)
		}
	}
}

// A finding of a pattern that the simulation did not plant is wrong if its evidence includes even one case without an
// ambiguous label.
func TestScoringCountsUnplantedPatternAsFalsePositiveUnlessAllCasesAreAmbiguous(t *testing.T) {
	friday := city.Start.AddDate(0, 0, 4)
	habit := caseFinding{Cases: []string{"a", "b"}, Finding: view.Finding{
		Indicator: "easy-first", From: city.Start, To: friday, At: friday, Parties: []finding.Party{{Part: finding.Held, Unit: "desk"}},
	}}
	for second, wrong := range map[string]int{"b": 0, "c": 1} {
		v := scoreFindings([]string{"easy-first"}, []city.Label{
			{Case: "a", Indicator: "easy-first", From: city.Start, To: friday, Ambiguous: "it lay"},
			{Case: second, Indicator: "easy-first", From: city.Start, To: friday, Ambiguous: "it lay"},
		}, []caseFinding{habit})
		if s := v.scores[0]; s.FalsePositives != wrong || s.TruePositives != 0 {
			t.Errorf("a and %s lay: %+v", second, s)
		}
	}
}
