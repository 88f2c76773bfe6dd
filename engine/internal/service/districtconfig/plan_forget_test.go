package districtconfig

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

func TestErasingOfficerRemovesTheirNamesFromChangeDescriptionsOfOldPlan(t *testing.T) {
	plan := Plan{Changes: []i18n.Text{
		i18n.Verbatim("name of Lê Bình in lists: “Bình một cửa”"),
		i18n.Verbatim("login changed for Lê Bình"),
	}}
	plan.eraseOfficer("binh", map[string]organisation.Person{"binh": {Name: "Lê Bình"}})

	if want := []i18n.Text{i18n.Verbatim("login changed for binh")}; !slices.Equal(plan.Changes, want) {
		t.Errorf("forget(binh) left the changes %v, want %v", plan.Changes, want)
	}
}
