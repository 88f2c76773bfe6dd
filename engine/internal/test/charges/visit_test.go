package charges

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// The step reaches Land at hour 4, and the case is due at hour 88. It is now hour 100.
func TestVisitHasDueDateAndLimitOfItsOwnStep(t *testing.T) {
	for _, c := range []struct {
		within, due string
		limit       calendar.Limit
		getsRest    bool
	}{
		{within: "4 working days", due: "40", limit: calendar.Limit{N: 4, Unit: calendar.WorkingDay}},
		{within: "rest of the total", due: "88", getsRest: true},
	} {
		w := newWard(t, edited(licence, "32 working hours", c.within), wardFile)
		w.play(reachesBinh + "\n100")

		h := w.history()
		visit := attribution.Of(h).Visits[1]
		if due := workingHour(h, visit.Due); due != c.due || visit.Limit != c.limit || len(visit.Expiries) != 1 {
			t.Errorf("with %s, the visit is due at hour %s under the limit %v, and expired in the entries %v; "+
				"want hour %s, %v and one entry", c.within, due, visit.Limit, visit.Expiries, c.due, c.limit)
		}
		if got := attribution.GetsRest(visit.State); got != c.getsRest {
			t.Errorf("with %s, GetsRest() = %t", c.within, got)
		}
	}
}

// The step begins at hour 4, and is published with 64 of 176 hours. The case has only 88, so the timer gives it 32.
func TestVisitIsDueAfterPublishedTimeEvenIfTimerAllowsLess(t *testing.T) {
	w := newWard(t, edited(licence, "32 working hours", "64 of 176 working hours"), wardFile)
	w.play(reachesBinh + "\n10")
	h := w.history()
	if got := workingHour(h, attribution.Of(h).Visits[1].Due); got != "68" {
		t.Errorf("the visit is due at hour %s, want 68", got)
	}
}

// Roads is due at hour 38. At hour 50 it gets until hour 56.
func TestExtensionOfOverdueRequestBeginsNewVisit(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + "\n50 binh request.extend request=roads due=2026-03-10 reason\n54")

	h := w.history()
	var got []string
	for _, visit := range attribution.Of(h).Requests[1].Breakdown.Visits {
		got = append(got, fmt.Sprintf("%s used, due at %s", hours(visit.Row.Used), workingHour(h, visit.Due)))
	}
	wantLines(t, got, "36 used, due at 38\n4 used, due at 56")
}
