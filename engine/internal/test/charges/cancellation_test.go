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
func TestAskerWhoCancelsOpinionsTwiceIsNamedAndChargedWithTheWaits(t *testing.T) {
	const (
		first = "5 binh asks works; 35 binh cancels works; "
		twice = first + "36 binh asks works; 66 binh cancels works; "
		ends  = "70 binh submit"
		named = "binh (Land) asked Works for an opinion and cancelled the request unanswered 2 times; the case waited "
	)
	for _, c := range []struct{ name, story, row, finding string }{
		{"twice", twice + ends, "examine 66/32: binh 34", named + "60 h in all"},
		{"once", first + ends, "examine 66/32: binh 4, procedure 30", ""},
		{
			"short waits are not free", "5 binh asks works; 7 binh cancels works; 8 binh asks works; " +
				"10 binh cancels works; 39 binh submit", "examine 35/32: binh 3", named + "4 h in all",
		},
		{
			"a slip does not count", "5 binh asks works; 6 binh cancels works; 7 binh asks works; " +
				"37 binh cancels works; 40 binh submit", "examine 36/32: procedure 4", "",
		},
		{"one is answered", first + "36 binh asks works; 66 hai agree in=works; " + ends, "examine 66/32: procedure 34", ""},
		{
			"two offices", first + "36 binh asks registry; 66 binh cancels registry; " + ends,
			"examine 66/32: procedure 34", "",
		},
		{"the head cancels", first + "36 binh asks works; 66 an cancels works; " + ends, "examine 66/32: procedure 34", ""},
		{
			"two askers", first + "36 an asks works; 66 an cancels works; " + ends, "examine 66/32: procedure 34", "",
		},
		{
			"the case gained a value", first + "36 binh measure area=3; 36 binh asks works; 66 binh cancels works; " + ends,
			"examine 66/32: procedure 34", "",
		},
		{
			"a needed opinion was awaited too",
			"5 binh asks registry; " + first + "35 kim agree in=registry; 36 binh asks works; 66 binh cancels works; " + ends,
			"examine 66/32: binh 30, procedure 4", named + "60 h in all",
		},
		{
			"a head excuses the second wait", twice + ends + "; 70 chair rule from=36 to=66 reason",
			"examine 66/32: binh 4, excused 30", named + "60 h in all",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			measures := "submit: {title: Submit, to: sign}\n      measure: {title: Measure, needs: [area]}"
			w := newWard(t, edited(licence, "documents:", "data: {area: {type: decimal, title: Area}}\ndocuments:",
				"submit: {title: Submit, to: sign}", measures), wardFile)
			w.play(reachesBinh + "\n" + asking(c.story))

			a := attribution.Of(w.history())
			checkSums(t, a)
			wantLines(t, describe(a)[1:2], c.row)
			wantLines(t, w.namedForPassing(), c.finding)
		})
	}
}

// The first request is due at hour 48.
func TestCancellingAnOverdueOpinionIsNoBuckPassing(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n" + asking("5 binh asks works; 50 binh cancels works; 51 binh asks works; 60 binh cancels works"))
	wantLines(t, w.namedForPassing(), "")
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
