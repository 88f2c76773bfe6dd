package decider

import (
	"slices"
	"strings"
	"testing"
)

// The case waits for another office, whose answer is the transition "measured". The case's own officers are offered
// that transition only if the procedure also gives it to one of their roles.
func TestAnswerOfAnotherOfficeIsAnOptionOnlyIfSomebodyElseMayGiveItToo(t *testing.T) {
	for by, want := range map[string]bool{"": false, " by: [holder, signer],": true} {
		w := atOffice(t, strings.Replace(boundary, "| Measured,", "| Measured,"+by, 1), "d2")
		options := Options(w.m, w.org.At(w.c.At), w.c, w.c.At)
		if got := slices.ContainsFunc(options, func(o Option) bool { return o.Event == "measured" }); got != want {
			t.Errorf("declared with %q, the answer is an option = %v, want %v", by, got, want)
		}
	}
}
