package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

func TestTimeOfReplacedCaseThatCannotBeReadIsNobodys(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n6 em correction.void reason\n6 head correction.confirm\n9 em open\n11")
	h := w.history()
	h.Relatives = nil

	if first := attribution.Of(h).Spans[0]; hours(first.Time) != "9" || first.Reason != attribution.Waiting {
		t.Errorf("the first span is %v with the reason %s, want a wait of 9 hours", first.Time, first.Reason)
	}
}
