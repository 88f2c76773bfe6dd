package describe

import (
	"testing"

	"github.com/motcua/motcua/engine/casefile"
)

// A return that the loop policy refused moved nothing.
func TestARefusedReturnIsNoHandover(t *testing.T) {
	there, back := casefile.Handover{From: "a", To: "b"}, casefile.Handover{From: "b", To: "a", ReturnNumber: 1, Reverses: 2}
	handovers, returns := Handovers([]casefile.Entry{
		{Kind: casefile.Opened}, {Kind: casefile.Moved, Handover: there}, {Kind: casefile.RefusedByPolicy, Handover: back}, {Kind: casefile.Moved, Handover: back},
	})
	if handovers != 2 || returns != 1 {
		t.Errorf("%d handovers, %d returns, want 2 and 1", handovers, returns)
	}
}
