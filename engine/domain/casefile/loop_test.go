package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestOnlyAHeadHandsACaseDownAndOnlyToOfficersOfTheSameDivision(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		want     bool
	}{
		{"head@land", "officer@land", true},
		{"head@land", "officer@works", false},
		{"head@land", "signer@land", false},
		{"signer@land", "officer@land", false},
		{"head", "officer", false},
	} {
		c := Case{Assignee: journal.Assignee{Role: tt.from}}
		if got := c.HandsDownTo(tt.to); got != tt.want {
			t.Errorf("from %s: HandsDownTo(%s) = %v, want %v", tt.from, tt.to, got, tt.want)
		}
	}
}
