// Package stories measures the detection of buck-passing on invented stories. It has only tests.
// testdata/README.md describes the stories and the score.
package stories

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// An outcome is what the engine made of one story.
type outcome string

const (
	passersNamed  outcome = "buck-passing: only passers are named"
	innocentNamed outcome = "buck-passing: an innocent party is named"
	passersMissed outcome = "buck-passing: nobody is named"
	honestAccused outcome = "honest: somebody is named"
	honestCleared outcome = "honest: nobody is named"
	fraudListed   outcome = "fraud: listed for auditors"
	fraudMissed   outcome = "fraud: not listed"
)

// recorded is the number of stories with each outcome. The guide limits.md quotes the numbers for buck-passing and
// honest stories, and the project's README sums them up, so update those pages too.
var recorded = map[outcome]int{
	passersNamed:  63,
	innocentNamed: 4,
	honestAccused: 7,
	fraudListed:   16,
}

func TestBuckPassingAndFraudDetectionScoresNoWorseThanBaseline(t *testing.T) {
	testenv.NeedFull(t)

	total := map[verdict]int{}
	score := map[outcome]int{}
	for _, s := range readStories(t) {
		cases, _ := play(t, s)
		result, named := judge(s, cases)
		t.Logf("%-11s %-40s %s", s.name, result, strings.Join(named, " "))
		total[s.verdict]++
		score[result]++
	}

	t.Logf("Of %d stories with buck-passing, %d name only the passers, %d an innocent party, and %d nobody.",
		total[buckPassing], score[passersNamed], score[innocentNamed], score[passersMissed])
	t.Logf("Of %d honest stories, %d name somebody.", total[honest], score[honestAccused])
	t.Logf("Of %d frauds, %d are listed for auditors.", total[fraud], score[fraudListed])

	for _, good := range []outcome{passersNamed, fraudListed} {
		if score[good] < recorded[good] {
			t.Errorf("%q: %d stories, want at least %d", good, score[good], recorded[good])
		}
	}
	for _, bad := range []outcome{innocentNamed, honestAccused} {
		if score[bad] > recorded[bad] {
			t.Errorf("%q: %d stories, want at most %d", bad, score[bad], recorded[bad])
		}
	}
}

// judge compares the cases of a story with its verdict. It also returns whom the findings name, for the log.
func judge(s story, cases []view.CaseDetail) (result outcome, named []string) {
	if s.verdict == fraud {
		if slices.ContainsFunc(cases, isListedForAuditors) {
			return fraudListed, nil
		}
		return fraudMissed, nil
	}

	namesInnocent := false
	for _, party := range namedParties(cases) {
		named = append(named, strings.TrimSuffix(party.Unit+"/"+party.Officer, "/"))
		if !isPasser(party, s.passers) {
			namesInnocent = true
		}
	}
	slices.Sort(named)
	named = slices.Compact(named)

	switch {
	case s.verdict == honest && len(named) == 0:
		return honestCleared, nil
	case s.verdict == honest:
		return honestAccused, named
	case len(named) == 0:
		return passersMissed, nil
	case namesInnocent:
		return innocentNamed, named
	default:
		return passersNamed, named
	}
}

func isListedForAuditors(c view.CaseDetail) bool {
	if c.OriginalDue == nil {
		return false
	}
	status := c.OriginalDue.Status
	return status == casefile.OriginalDueLate || status == casefile.OriginalDueUnconfirmed
}

// namedParties returns the parties of all buck-passing findings in cases.
func namedParties(cases []view.CaseDetail) (parties []finding.Party) {
	for _, c := range cases {
		for _, f := range c.Findings {
			if f.Family == finding.BuckPassing {
				parties = append(parties, f.Parties...)
			}
		}
	}
	return parties
}

// members lists the passers for whom a unit of testdata/config may rightly be named.
var members = map[string][]string{
	"top":     {"chair"},
	"desk":    {"em"},
	"land":    {"an", "binh", "cuc"},
	"urban":   {"duc", "dung"},
	"justice": {"hai", "hoa"},
	"btop":    {"bchair"},
	"bdesk":   {"bem"},
	"bland":   {"bo"},
	"board":   {"gd"},
	"branch":  {"ks"},
	"fire":    {"fi"},
	"roads":   {"ro"},

	"land_office": {"branch", "ks"}, // procedure d knows the unit "branch" by this role
	"ward":        {"chair"},        // a whole district is named for what its chair signed
	"wardb":       {"bchair"},
}

// isPasser reports whether a finding is right to name party. An officer is rightly named if passers has the officer or
// the officer's unit. A unit is rightly named if passers has the unit or one of its members.
func isPasser(party finding.Party, passers []string) bool {
	// Another office is written "district:unit", or "district:" if the whole district is meant.
	unit := strings.TrimSuffix(party.Unit, ":")
	if _, name, ok := strings.Cut(unit, ":"); ok {
		unit = name
	}

	if slices.Contains(passers, unit) {
		return true
	}
	if party.Officer != "" {
		return slices.Contains(passers, party.Officer)
	}
	return slices.ContainsFunc(members[unit], func(member string) bool { return slices.Contains(passers, member) })
}
