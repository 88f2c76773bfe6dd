package catalogue_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/engine/view"
)

func TestProcedureIsOfferedAfterThoseThatItOpens(t *testing.T) {
	offered, _ := catalogue.ShippedUpdates(&view.Catalogue{})
	if !slices.Contains(offered, "assigned-task") {
		t.Fatalf("the offer is %v", offered)
	}
	for i, name := range offered {
		for _, state := range catalogue.Shipped()[name].States {
			for _, child := range state.Opens {
				if slices.Contains(offered[i+1:], child.Procedure) {
					t.Errorf("%s is offered before %s, which it opens", name, child.Procedure)
				}
			}
		}
	}
}
