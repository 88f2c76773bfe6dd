package charges

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

func TestWaitForOpinionIsNotOfficersOwnTimeAndGivesWayToSuspension(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(asksWorks + "\n13 binh suspend reason\n15")

	var got []string
	for _, span := range attribution.Of(w.history()).Spans[1:] {
		const format = "%s: own %t, opinion %t, wait %q"
		got = append(got, fmt.Sprintf(format, hours(span.Time), span.IsOfficersOwn(), span.AwaitsOpinion, span.Wait))
	}
	wantLines(t, got, `
		6: own true, opinion false, wait ""
		3: own false, opinion true, wait ""
		2: own false, opinion false, wait "suspended"`)
}

func TestTimeOfReplacedCaseThatCannotBeReadIsNobodys(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n6 em correction.void reason\n6 head correction.confirm\n9 em open\n11")
	h := w.history()
	h.Relatives = nil

	if first := attribution.Of(h).Spans[0]; hours(first.Time) != "9" || first.Reason != attribution.Waiting {
		t.Errorf("the first span is %v with the reason %s, want a wait of 9 hours", first.Time, first.Reason)
	}
}
