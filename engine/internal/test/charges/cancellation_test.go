package charges

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories, and [describe] for the lines of a time breakdown.

// asking expands the words "asks" and "cancels" in a story, as in "5 binh asks works", and splits its lines at "; ".
func asking(story string) string {
	return strings.NewReplacer(
		"; ", "\n", "asks ", "request.ask reason request=", "cancels ", "request.recall reason request=",
	).Replace(story)
}

// namedForPassing returns the messages of the case's findings of buck-passing.
func (w *ward) namedForPassing() (messages []string) {
	for _, f := range must(w.engine.Operator().InDistrict("ward").InLanguage("en").Case(w.t.Context(), w.id)).Findings {
		if f.Indicator == "passed-on" || f.Indicator == "ping-pong" {
			messages = append(messages, f.Message)
		}
	}
	return messages
}

// Binh gets the case at hour 4, and has 32 hours of his own. An office has more than 32 hours for an opinion.
func TestCancellingOpinionsNamesAndChargesNobody(t *testing.T) {
	const twice = "5 binh asks works; 35 binh cancels works; 36 binh asks works; 66 binh cancels works; "
	for _, c := range []struct{ name, story, row string }{
		{"twice", twice + "70 binh submit", "examine 66/32: procedure 34"},
		{
			"three times", "5 binh asks works; 7 binh cancels works; 8 binh asks works; 10 binh cancels works; " +
				"11 binh asks works; 13 binh cancels works; 39 binh submit", "examine 35/32: procedure 3",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(reachesBinh + "\n" + asking(c.story))

			a := attribution.Of(w.history())
			checkSums(t, a)
			wantLines(t, describe(a)[1:2], c.row)
			wantLines(t, w.namedForPassing(), "")
		})
	}
}

// The case is due at hour 40.
func TestLateAskersAreTheUnitsWhoseOpinionsWereAwaitedWhenTheCaseBecameLate(t *testing.T) {
	for story, want := range map[string][]string{
		"10 binh asks works; 44 hai agree in=works":                 {"land"},
		"10 binh asks works; 39 hai agree in=works; 44":             nil,
		"10 binh asks works; 12 binh submit; 44":                    nil,
		"41 binh asks works; 44":                                    nil,
		"10 binh consult; 44":                                       nil,
		"10 binh asks works; 30 hai agree in=works; 31 binh submit": nil,
	} {
		w := newWard(t, edited(licence, "88 working hours", "40 working hours"), wardFile)
		w.play(reachesBinh + "\n" + asking(story))
		if got := attribution.Of(w.history()).LateAskers(); !slices.Equal(got, want) {
			t.Errorf("%s: LateAskers() = %v, want %v", story, got, want)
		}
	}
}
