package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// Kim is the only clerk, and gets the case at hour 6. The second day begins at hour 8.
func TestPostIsVacantWithoutPresentOfficerButUnfilledOnlyWithoutAny(t *testing.T) {
	away := wardFile + "leave:\n" + leave("kim", 3, 3, "")
	dismissed := edited(wardFile, "kim: [clerk]", "kim: [desk]")

	for _, c := range []struct {
		name, district       string
		isVacant, isUnfilled bool
	}{
		{"she is present", wardFile, false, false},
		{"she is on leave", away, true, false},
		{"she has lost the role", dismissed, true, true},
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n5 binh submit\n6 chair sign\n7")
		w.load(c.district)
		w.play("10")

		spans := attribution.Of(w.history()).Spans
		if last := spans[len(spans)-1]; last.IsVacant != c.isVacant || last.IsUnfilled != c.isUnfilled {
			t.Errorf("%s: the post is vacant: %t, and unfilled: %t; want %t and %t",
				c.name, last.IsVacant, last.IsUnfilled, c.isVacant, c.isUnfilled)
		}
	}
}

// Kim is the only clerk. She gets the case at hour 6, and is away on the hours 8 to 16.
func TestVacancyDoesNotEndTurnOfAbsentOfficer(t *testing.T) {
	w := newWard(t, licence, wardFile+"leave:\n"+leave("kim", 3, 3, ""))
	w.play(reachesBinh + "\n5 binh submit\n6 chair sign\n19")
	wantLines(t, turnsOf(attribution.Of(w.history()), "stamp"), "kim 5/8")
}
