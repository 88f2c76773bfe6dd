package charges

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// Binh, the chair and Kim are each 10 hours late. Fractions are millionths, so one of the three is rounded up.
func TestFractionsOfEqualSharesAddUpToWhole(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n46 binh submit\n72 chair sign\n90 kim issue")

	var got []int64
	for _, share := range attribution.Of(w.history()).Shares {
		got = append(got, share.Fraction)
	}
	if want := []int64{333_333, 333_334, 333_333}; !slices.Equal(got, want) {
		t.Errorf("the fractions are %v, want %v", got, want)
	}
}

// The case is due at hour 88. At hour 110 it gets until hour 104, which has passed too.
func TestLatenessUnderTwoMissedLimitsIsCountedOnce(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n110 binh prolong reason\n115")
	if got := hours(attribution.Of(w.history()).Lateness); got != "27" {
		t.Errorf("the case is %s hours late, want 27", got)
	}
}

// The second timer ends with the examination, and the first begins with signing.
func TestMissedLimitsAreListedByDueDateAndNotByTimer(t *testing.T) {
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
