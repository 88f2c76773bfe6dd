package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// Binh, the chair and Kim are each 10 hours late, and a third is no whole number of millionths.
func TestFractionsOfEqualSharesAddUpToWhole(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n46 binh submit\n72 chair sign\n90 kim issue")

	shares := attribution.Of(w.history()).Shares
	var sum int64
	for _, share := range shares {
		sum += share.Fraction
	}
	if len(shares) != 3 || sum != attribution.Whole {
		t.Errorf("%d shares add up to %d millionths, want 3 that add up to a whole", len(shares), sum)
	}
}

// The case is due at hour 88. At hour 110 it gets until hour 104, which has passed too. At hour 115 it is 27 hours past
// the first date, and the 11 past the second are not added.
func TestLatenessUnderTwoMissedLimitsIsCountedOnce(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n110 binh prolong reason\n115")
	if got := hours(attribution.Of(w.history()).Lateness); got != "27" {
		t.Errorf("the case is %s hours late, want 27", got)
	}
}

// The timer "legal" is declared first, but starts with signing, and so expires at hour 168. "short" expires at hour 70.
func TestMissedLimitsAreListedEarliestFirst(t *testing.T) {
	const short = "  short: {title: Short limit, basis: [Decree 1], within: 70 working hours, starts: [check], " +
		"stops: [lacking, sign]}\n"
	w := newWard(t, edited(licence, "open: {", short+"open: {", "[check, examine]", "[sign]"), wardFile)
	w.play(reachesBinh + "\n80 binh submit\n170")

	var got []string
	for _, missed := range attribution.Of(w.history()).Missed {
		got = append(got, missed.Timer)
	}
	wantLines(t, got, "short\nlegal")
}
