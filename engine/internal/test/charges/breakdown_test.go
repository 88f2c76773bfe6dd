package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// The ward becomes part of the city at hour 10.
func TestSuccessorOfDistrictIsOwnOnlyForCaseThatOutlastedMerger(t *testing.T) {
	for story, isCityOwn := range map[string]bool{"10": true, "9 em withdraw\n10": false} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n" + story)
		w.load(otherWard("city", "continues: [ward]\n"))
		w.play("20")

		a := attribution.Of(w.history())
		for district, want := range map[string]bool{"": true, "ward": true, "city": isCityOwn, "south": false} {
			if got := a.IsOwn(attribution.Party{District: district, Unit: "land"}); got != want {
				t.Errorf("after %q, a unit of %q is the case's own: %t, want %t", story, district, got, want)
			}
		}
	}
}
