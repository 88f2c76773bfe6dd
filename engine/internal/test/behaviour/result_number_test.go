package behaviour

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// certify returns the command that numbers a copy and hands it over at once, on Monday morning.
func certify(number string) engine.Command {
	input := map[string]any{"signed_by": "Hải", "result_number": number}
	return engine.Command{Event: "signed_on_paper", Actor: "oanh", At: march(2, 10), Input: input}
}

// numbersInLogbook returns the notes on numbers in the first row of the logbook of March 2026.
func numbersInLogbook(c *City) []string {
	c.T.Helper()
	logbook, err := c.Slip(c.T.Context(), engine.SlipQuery{Kind: view.SlipLogbook, From: dayOfMarch(1), Until: dayOfMarch(32)})
	Must(c.T, err)
	return slices.DeleteFunc(logbook.Cases[0].Notes, func(note string) bool { return !strings.HasSuffix(note, "/SCT") })
}

func TestNumberOfWithdrawnResultStaysTakenAndInTheLogbook(t *testing.T) {
	at := march(2, 10)
	reissue := because("correction.reissue", "oanh", at)
	correct := func(number string) engine.Command {
		return because(engine.Correct, "oanh", at, "result_number", number)
	}
	const withdrawn, current = "Số đã thu hồi: ", "Số văn bản: "

	// Each story begins after the copy has been handed over with the number 101/SCT.
	for story, test := range map[string]struct {
		steps  []engine.Command
		isFree bool
		notes  []string
	}{
		"reissued, and not numbered yet": {
			steps: []engine.Command{reissue},
			notes: []string{withdrawn + "101/SCT"},
		},
		"reissued with another number": {
			steps: []engine.Command{reissue, certify("120/SCT")},
			notes: []string{withdrawn + "101/SCT", current + "120/SCT"},
		},
		"reissued with the same number": {
			steps: []engine.Command{reissue, certify("101/SCT")},
			notes: []string{current + "101/SCT"},
		},
		"reissued twice, back to the first number": {
			steps: []engine.Command{reissue, certify("120/SCT"), reissue, certify("101/SCT")},
			notes: []string{withdrawn + "120/SCT", current + "101/SCT"},
		},
		"reissued, and the new number corrected": {
			steps: []engine.Command{reissue, certify("210/SCT"), correct("120/SCT")},
			notes: []string{withdrawn + "101/SCT", current + "120/SCT"},
		},
		"reissued, and numbered by a correction": {
			steps: []engine.Command{reissue, correct("120/SCT")},
			notes: []string{withdrawn + "101/SCT", current + "120/SCT"},
		},
		"reopened": {
			steps: []engine.Command{because(engine.Reopen, "oanh", at)},
			notes: []string{withdrawn + "101/SCT"},
		},
		"reopened, and given the same number": {
			steps: []engine.Command{because(engine.Reopen, "oanh", at), certify("101/SCT")},
			notes: []string{current + "101/SCT"},
		},
		"corrected": {
			steps:  []engine.Command{correct("110/SCT")},
			isFree: true,
			notes:  []string{current + "110/SCT"},
		},
	} {
		t.Run(story, func(t *testing.T) {
			d := newCopyDesk(t)
			first, second := d.receive("An", march(2, 9)), d.receive("Ba", march(2, 9))
			expect(d.City, "", first, certify("101/SCT"))
			for _, step := range test.steps {
				if step.Event == "signed_on_paper" {
					expect(d.City, "", first, step)
				} else {
					d.confirmed(first, step)
				}
			}

			if got := numbersInLogbook(d.City); !slices.Equal(got, test.notes) {
				t.Errorf("the logbook notes %q, want %q", got, test.notes)
			}
			if test.isFree {
				expect(d.City, "", second, certify("101/SCT"))
			} else {
				expect(d.City, "number_taken", second, certify("101/SCT"))
				expect(d.City, "", second, WithInput(certify("101/SCT"), engine.KeyReason, "One paper for both"))
			}
			d.CheckAudit()
		})
	}
}

func TestNumberOfVoidedDoubleStaysTaken(t *testing.T) {
	d := newCopyDesk(t)
	first, double, other := d.receive("An", march(2, 9)), d.receive("An", march(2, 9)), d.receive("Ba", march(2, 9))
	expect(d.City, "", first, certify("100/SCT"))
	expect(d.City, "", double, certify("101/SCT"))
	d.confirmed(double, voidAsDuplicate(first, march(2, 10)))
	expect(d.City, "number_taken", other, certify("101/SCT"))
}

func TestNumberIsFreeAfterItsTransitionIsTakenBack(t *testing.T) {
	first := openBees(t, Replaced(beesFile, "duty: Sign,", `duty: Sign, needs: ["result_number?"],`))
	for _, step := range [][2]string{{"cuc", "examine"}, {"dao", "consult"}, {"binh", "review"}} {
		first.do(step[0], step[1], engine.Command{})
	}
	first.do("an", "sign", numbered("101/SCT"))
	first.do("an", journal.EventTakeBack, engine.Command{})

	if got := numbersInLogbook(first.City); len(got) > 0 {
		t.Errorf("the logbook notes %q, want no number", got)
	}
	Must(t, first.signAnother(first.now).seal(numbered("101/SCT")))
}
