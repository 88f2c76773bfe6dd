package twins

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/view"
)

// A value or a receipt that is entered wrongly and corrected leaves the same computed values, fees, running due dates and
// requests as one that is entered rightly.
//
// The intended differences are in reference/corrections.md:
//
//   - The due dates in [world.settledDues] and [missedDues] stay, and those in [chosenDues] may differ.
//   - A route that was taken is not chosen again. If the mistake has changed the route, only the values are compared.
//   - A correction asks for an opinion that has become necessary, so that request is due later. It recalls none.
//     It also asks an office that stayed silent in too short a time.
//   - An office that does a step keeps the share of the total time with which it was asked.
//   - An office gets one working day if the right date of its opinion leaves it no time (LANGUAGE.md).
//   - Nobody's time in a step begins before the case was entered, even if it was received earlier.
func TestCorrection(t *testing.T) { law(correctionLaw).check(t) }

func correctionLaw(r *rapid.T, isPlanted bool) string {
	isEnteredLate := rapid.IntRange(0, 3).Draw(r, "mistake") == 3
	fixed := generate.Choices{}
	if isEnteredLate { // an application that is accepted in a second step counts as received then
		fixed["online"] = "no"
	}
	w := newWorld(r, fixed)
	application := w.application()
	right, received := w.open(east, application), w.now

	field, value := w.otherValue()
	if isEnteredLate {
		w.advance(w.now.Add(time.Duration(rapid.IntRange(1, 50).Draw(r, "hours")) * time.Hour))
	} else {
		application = with(application, field, value)
	}
	wrong := w.open(east, application)
	isOnSameRoute := w.play(w.onSameRoute(right, wrong), right, wrong)

	before, twin, want := w.show(wrong), w.show(right), w.factsOf(right)
	event, given := engine.Correct, input{field: want["value "+field]}
	if isEnteredLate {
		event, given = engine.ReceivedEarlier, input{engine.KeyStated: received}
	}
	if !isPlanted && !w.correct(wrong, event, given) { // the bug is a correction that has no effect
		return ""
	}

	got := w.factsOf(wrong)
	if !isOnSameRoute {
		return differences(want.only("value is_", "value size"), got.only("value is_", "value size"))
	}
	intended := slices.Concat(w.settledDues(before), missedDues(twin), chosenDues(before, twin))
	intended = append(intended, "state", "next", "word", "due request find")
	for _, child := range twin.Children {
		isOpen := child.State == nil || openRequests(before)[child.Name] != ""
		if isOpen && !child.Replaced && w.leavesNoTime(before, child.Due) {
			intended = append(intended, "due request "+child.Name, "request "+child.Name)
		}
	}
	if before.State != got["state"] { // the right fee is covered, or an office must be asked
		intended = append(intended, "due")
	}
	if isEnteredLate {
		intended = append(intended, "due step")
	}
	for name := range requestNames(before, twin) {
		intended = append(intended, "request "+name, "due request "+name, "due step")
	}
	return differences(want, got, intended...)
}

// requestNames returns the names of the requests that the two cases have not sent equally often.
func requestNames(a, b *view.CaseDetail) map[string]int {
	sent := map[string]int{}
	for _, child := range a.Children {
		sent[child.Name]++
	}
	for _, child := range b.Children {
		sent[child.Name]--
	}
	maps.DeleteFunc(sent, func(_ string, n int) bool { return n == 0 })
	return sent
}

// A mistake can also be mended by sending the case back and amending it. If each office answers by what it can read, the
// signer then has the same values and objections before her as without the mistake.
func TestAmendment(t *testing.T) { law(amendmentLaw).check(t) }

func amendmentLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"short form": "no", "short cut": "no", "payment": "no", "posting": "no", "confidential": "no"})
	application := w.application()
	floors := application.Input["floors"]
	right, wrong := w.open(east, application), w.open(east, with(application, "floors", w.value(*w.openingForm.Field("floors"))))

	w.takeToSigner(right)
	w.takeToSigner(wrong)
	w.do(&w.show(wrong).Case, "send_back", input{engine.KeyReason: "Count the floors"})
	if !isPlanted { // the bug is an amendment that is lost
		w.do(&w.show(wrong).Case, "amend", input{"floors": floors})
	}
	w.takeToSigner(wrong)
	return differences(w.factsOf(right).only("state", "value", "word"), w.factsOf(wrong).only("state", "value", "word"))
}

// takeToSigner moves a case on until it is to be signed. Offices object to tall buildings, and tax all but low ones.
func (w *world) takeToSigner(number string) {
	for range 8 {
		c := w.show(number)
		if c.State == "sign" {
			return
		}

		requests := openRequests(c)
		for _, name := range slices.Sorted(maps.Keys(requests)) {
			child := w.show(requests[name])
			floors, _ := strconv.Atoi(child.Values.Text("floors"))
			switch {
			case child.Procedure == "survey" && floors > 3:
				w.do(&child.Case, "report", input{"amount": floors * 10})
			case child.Procedure == "survey":
				w.do(&child.Case, "report", nil)
			case name == "at_registry":
				w.do(&child.Case, child.State, nil)
			case floors > 6:
				w.do(&child.Case, "object", input{engine.KeyReason: "Too tall"})
			default:
				w.do(&child.Case, "agree", nil)
			}
		}
		if len(requests) == 0 && !w.do(&c.Case, "submit", nil) {
			w.do(&c.Case, "compared", nil)
		}
	}
}
