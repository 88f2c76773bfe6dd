package twins

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/generate"
)

// The same words give the same due date in a timer, a state and an opinion, also after waits, suspensions, days off and
// corrections. The drawn procedures have one limit for the timer "consulting", the state "consult" and the opinion of
// the police, which all start together.
//
// The intended differences are in reference/due-dates.md:
//
//   - A limit that has run out stays as it is, and an office that is asked after its date gets one working day.
//   - A step that is done again gets what is left of its limit, so only the first visit is compared.
func TestLimit(t *testing.T) { law(limitLaw).check(t) }

func limitLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, generate.Choices{"short form": "no", "short cut": "no"})
	number := w.open(east, w.application())
	w.wait()
	w.do(&w.show(number).Case, "submit", nil)
	asked := w.show(number).Children
	last := asked[len(asked)-1].Number
	if isPlanted { // the bug is an opinion that counts from a later start
		w.wait()
		w.do(&w.show(number).Case, engine.AskRequest, input{engine.KeyRequest: "police", engine.KeyReason: "Again"})
	}

	for range 5 {
		c := w.show(number)
		request := openRequests(c)["police"]
		isAskedAgain := c.Children[len(c.Children)-1].Number != last && !isPlanted
		if c.State != "consult" || request == "" || isAskedAgain || w.leavesNoTime(c, c.Step.Due) {
			return ""
		}

		got := w.factsOf(number).only("due consulting", "due step", "due request police")
		got["due for the office"] = timeText(w.show(request).Step.Due)
		want := facts{}
		for key := range got {
			want[key] = got["due consulting"]
		}
		if difference := differences(want, got); difference != "" && !c.Suspended {
			return difference
		}

		if c.Suspended {
			w.wait()
			w.do(&w.show(number).Case, engine.Resume, nil)
		} else {
			w.stepOf([]string{"work", "wait", "correct", "correct", "day off"}, number)
		}
	}
	return ""
}
