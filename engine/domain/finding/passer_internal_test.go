package finding

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// passedBy returns a finding that the officer, or else the unit, last passed the case on in entry last.
func passedBy(unit, officer string, last int64) Finding {
	parties := []Party{{Part: Sent, Unit: unit, Officer: officer}}
	return Finding{Indicator: "passed-on", Family: BuckPassing, Parties: parties, Passes: []Pass{{Last: last}}}
}

// Entry 2 answers a question about the unit asked, and entry 3 accepts the answer. Lea of land is named.
func TestPassIsExplainedByItsPartysAnswerThatUninvolvedHeadAccepts(t *testing.T) {
	for _, c := range []struct {
		name, author, asked string
		reviewer, deputyOf  string
		last                int64
		other               Finding
		want                bool
	}{
		{"by the officer", "lea", "land", "chair", "", 1, Finding{}, true},
		{"by her head", "hal", "land", "chair", "", 1, Finding{}, true},
		{"by a stranger", "wes", "land", "chair", "", 1, Finding{}, false},
		{"about another unit", "lea", "works", "chair", "", 1, Finding{}, false},
		{"before she passed it again", "lea", "land", "chair", "", 4, Finding{}, false},
		{"accepted by her head", "lea", "land", "hal", "", 1, Finding{}, true},
		{"accepted by a head who is named", "lea", "land", "wes", "", 1, passedBy("works", "wes", 1), false},
		{"accepted by the head of a named unit", "lea", "land", "wes", "", 1, passedBy("works", "", 1), false},
		{"accepted for a head who is named", "lea", "land", "chair", "wes", 1, passedBy("works", "wes", 1), false},
	} {
		questions := []journal.Question{{Indicator: "passed-on", Parties: []journal.Assignee{{Unit: c.asked}}}}
		s := searchIn(t, "", journal.Entry{},
			journal.Entry{At: march(3, 9), Kind: journal.Answered, Actor: c.author, Questions: questions},
			journal.Entry{At: march(4, 9), Kind: journal.AnswerAccepted, Actor: c.reviewer, For: c.deputyOf, Answer: 2})
		passers := PassersOf(s.History, []Finding{passedBy("land", "lea", c.last), c.other})
		wantEqual(t, c.name, passers[0].IsExplained, c.want)
	}
}

func TestPassByAnotherOfficeCountsForItsDistrictAndForNoUnit(t *testing.T) {
	h := &History{Case: &casefile.Case{District: "d1"}}
	got := PassersOf(h, []Finding{passedBy("land", "", 1), passedBy("county:police", "", 1)})
	wantEqual(t, "passers", got, []Passer{{District: "d1", Unit: "land"}, {District: "county"}})
}

func TestQuestionToOfficerStillAppliesWhenBlameMovesToTheirUnit(t *testing.T) {
	f := passedBy("land", "", 1)
	wantEqual(t, "applies", f.hasPasser(journal.Assignee{Unit: "land", Officer: "lea"}), true)
}
