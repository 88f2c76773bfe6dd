package charges

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// The ward becomes part of the city at hour 10.
func TestUnitsOfMergedDistrictAndOfItsSuccessorAreBothOwn(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10")
	w.load(otherWard("city", "continues: [ward]\n"))
	w.play("20")

	a := attribution.Of(w.history())
	for district, want := range map[string]bool{"ward": true, "city": true, "south": false} {
		if got := a.IsOwn(attribution.Party{District: district, Unit: "land"}); got != want {
			t.Errorf("a unit of %q is the case's own: %t, want %t", district, got, want)
		}
	}
}

// otherWard returns the file of a district that is organised like the ward.
func otherWard(id, more string) string {
	return edited(wardFile, "district: ward", "district: "+id) + more
}
