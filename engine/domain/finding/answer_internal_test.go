package finding

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// findingOn returns a finding of a built-in detector that names unit.
func findingOn(detector, unit string, evidence ...int64) Finding {
	parties := []Party{{Part: Held, Unit: unit}}
	return Finding{Indicator: detector, Family: FamilyOf(detector), Parties: parties, Evidence: evidence}
}

func TestIDLeadsToClosestFindingThatCitesItsEntries(t *testing.T) {
	idle := func(evidence ...int64) Finding { return findingOn("idle", "land", evidence...) }
	apology := func(evidence ...int64) Finding { return findingOn("missing-apology", "land", evidence...) }
	for _, c := range []struct {
		name, id string
		found    []Finding
		want     int
	}{
		{"its own indicator before a related one", "idle:2", []Finding{idle(2, 3), findingOn("overdue", "land", 2)}, 0},
		{"never another family", "idle:2", []Finding{apology(2)}, -1},
		{"fewer entries, listed first", "idle:2", []Finding{idle(2), idle(2, 3)}, 0},
		{"fewer entries, listed last", "idle:2", []Finding{idle(2, 3), idle(2)}, 1},
		{"the earlier of equals", "idle:2", []Finding{idle(2, 3), idle(2, 4)}, 0},
		{"a delay that begins with the entry", "idle:2", []Finding{idle(1, 2), idle(2, 3, 4)}, 1},
		{"the first entry matters only to delays", "missing-apology:2", []Finding{apology(1, 2), apology(2, 3, 4)}, 0},
		{"never another unit's delay", "idle:2@works", []Finding{idle(2)}, -1},
		{"a duty to the applicant, whoever is named", "missing-apology:2@works", []Finding{apology(2)}, 0},
	} {
		wantEqual(t, c.name, IndexByID(c.found, c.id), c.want)
	}
}

func TestAnswerBelongsToFindingsThatItsQuestionIsAbout(t *testing.T) {
	ask := func(indicator string, evidence ...int64) journal.Question {
		return journal.Question{Indicator: indicator, Evidence: evidence, Parties: []journal.Assignee{{Unit: "land"}}}
	}
	const apology, supplement = "missing-apology", "improper-supplement"
	land := func(detector string, evidence ...int64) Finding { return findingOn(detector, "land", evidence...) }
	for _, c := range []struct {
		name  string
		asked journal.Question
		found []Finding
		want  []int
	}{
		{
			"no party or entry",
			journal.Question{Indicator: "idle"}, []Finding{land("idle", 2, 3), land("idle", 5)}, []int{1},
		},
		{"a delay that lost an entry", ask("idle", 2, 9), []Finding{land("idle", 2), land("idle", 5)}, []int{0}},
		{"another delay that shares an entry", ask("idle", 2, 9), []Finding{land("overdue", 2)}, nil},
		{"only delays lose entries", ask(apology, 2, 9), []Finding{land(apology, 2)}, nil},
		{"findings that are alike", ask(apology, 2), []Finding{land(apology, 2), land(apology, 2)}, []int{0, 1}},
		{"another indicator", ask(apology, 2), []Finding{land(apology, 2), land(supplement, 2)}, []int{0}},
		{"other entries", ask(apology, 2), []Finding{land(apology, 2), land(apology, 3)}, []int{0}},
	} {
		var got []int
		for i := range c.found {
			if len(AnswersTo(c.found, i, []*journal.Entry{{Questions: []journal.Question{c.asked}}})) > 0 {
				got = append(got, i)
			}
		}
		wantEqual(t, c.name, got, c.want)
	}
}

func TestAnswerAboutLoopCoversLesserPassButNotDelay(t *testing.T) {
	passed := findingOn("passed-on", "land", 2, 3)
	passed.Passes = []Pass{{Last: 3}}
	for asked, want := range map[string]bool{"ping-pong": true, "passed-on": true, "idle": false} {
		q := journal.Question{Indicator: asked, Parties: []journal.Assignee{{Unit: "land"}}}
		given := []*journal.Entry{{Seq: 4, Questions: []journal.Question{q}}}
		wantEqual(t, "answered by "+asked, IsAnswered([]Finding{passed}, 0, given), want)
		wantEqual(t, "has an answer from "+asked, len(AnswersTo([]Finding{passed}, 0, given)) > 0, want)
	}
}

func TestLoopThatNamesNobodyNeedsFollowUpWhileUnitsDispute(t *testing.T) {
	found := []Finding{{Passes: []Pass{{}}}, {Passes: []Pass{{}}, DisputingUnits: []string{"land", "works"}}}
	wantEqual(t, "to follow up", ToFollowUp(found, nil), []int{1})
}
