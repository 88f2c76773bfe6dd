package replay

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
)

func TestOnlyRequestsToOtherDistrictsAreSupposedToHaveBeenInAnotherDatabase(t *testing.T) {
	asking := func() *history.History {
		children := []casefile.Child{{ID: "own", District: "ward"}, {ID: "foreign", District: "town"}}
		return &history.History{
			Case:      &casefile.Case{District: "ward", Children: children},
			Relatives: map[string]history.Relative{"own": {}, "foreign": {}},
		}
	}
	h, voided := asking(), asking()
	h.Relatives["voided"] = history.Relative{History: voided}
	voided.Relatives["unreadable"] = history.Relative{}

	setElsewhere(h, true)
	for name, h := range map[string]*history.History{"the case": h, "the case that it replaces": voided} {
		for id, relative := range h.Relatives {
			if want := id == "foreign"; relative.IsElsewhere != want {
				t.Errorf("in %s, the relative %q is elsewhere: %v, want %v", name, id, relative.IsElsewhere, want)
			}
		}
	}
}
