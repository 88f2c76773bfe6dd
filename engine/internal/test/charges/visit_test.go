package charges

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// currentVisit returns the case's visit to the step that it is in.
func (w *ward) currentVisit() *attribution.StateVisit {
	visits := attribution.Of(w.history()).Visits
	return visits[len(visits)-1]
}

// The step reaches Land at hour 4, and the case is due at hour 88. By hour 100 both have expired, but the visit cites
// only the expiry of the step.
func TestVisitHasDueDateAndExpiryOfItsOwnStep(t *testing.T) {
	for within, want := range map[string]string{"4 working days": "40", "rest of the total": "88"} {
		w := newWard(t, edited(licence, "32 working hours", within), wardFile)
		w.play(reachesBinh + "\n100")

		visit := w.currentVisit()
		if due := workingHour(w.history(), visit.Due); due != want || len(visit.Expiries) != 1 {
			t.Errorf("with %s, the visit is due at hour %s, and expired in the entries %v; want hour %s and one entry",
				within, due, visit.Expiries, want)
		}
	}
}

func TestVisitHasLimitOfItsStepUnlessItGetsRestOfTotal(t *testing.T) {
	for _, c := range []struct {
		within   string
		limit    calendar.Limit
		getsRest bool
	}{
		{within: "4 working days", limit: calendar.Limit{N: 4, Unit: calendar.WorkingDay}},
		{within: "rest of the total", getsRest: true},
	} {
		w := newWard(t, edited(licence, "32 working hours", c.within), wardFile)
		w.play(reachesBinh + "\n100")

		visit := w.currentVisit()
		if getsRest := attribution.GetsRest(visit.State); visit.Limit != c.limit || getsRest != c.getsRest {
			t.Errorf("with %s, the limit is %v and GetsRest() = %t; want %v and %t",
				c.within, visit.Limit, getsRest, c.limit, c.getsRest)
		}
	}
}

// The step begins at hour 4, and is published with 64 of 176 hours. The case has only 88, so the timer gives it 32.
func TestVisitIsDueAfterPublishedTimeEvenIfTimerAllowsLess(t *testing.T) {
	w := newWard(t, edited(licence, "32 working hours", "64 of 176 working hours"), wardFile)
	w.play(reachesBinh + "\n10")
	if got := workingHour(w.history(), w.currentVisit().Due); got != "68" {
		t.Errorf("the visit is due at hour %s, want 68", got)
	}
}

// Roads is due at hour 38. At hour 50 it gets until hour 56.
func TestExtensionOfOverdueRequestBeginsNewVisit(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + "\n50 binh request.extend request=roads due=2026-03-10 reason\n54")

	h := w.history()
	var got []string
	for _, visit := range requestOf(t, attribution.Of(h), "roads").Breakdown.Visits {
		got = append(got, fmt.Sprintf("%s used, due at %s", hours(visit.Row.Used), workingHour(h, visit.Due)))
	}
	wantLines(t, got, "36 used, due at 38\n4 used, due at 56")
}
