package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

func TestBreakdownIsIncompleteWithoutJournalOfReplacedCase(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n6 em correction.void reason\n6 head correction.confirm\n9 em open\n11")
	h := w.history()
	if attribution.Of(h).IsIncomplete {
		t.Error("with the voided case, the breakdown is incomplete")
	}

	h.Relatives = nil
	if !attribution.Of(h).IsIncomplete {
		t.Error("without the voided case, the breakdown claims to be complete")
	}
}
