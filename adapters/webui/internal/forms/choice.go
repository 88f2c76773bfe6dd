package forms

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// SortedChoices sorts a list by title, in place, and returns it.
func SortedChoices(lang i18n.Lang, list []view.Choice) []view.Choice {
	compare := alphabet.Order(lang)
	slices.SortFunc(list, func(x, y view.Choice) int {
		return cmp.Or(compare(x.Title, y.Title), cmp.Compare(x.Value, y.Value))
	})
	return list
}

// offersNames reports whether the form field with the given key chooses among officers, units or offices. The choices
// of other fields keep the order in which the procedure declares them.
func offersNames(key string) bool {
	isUnit := key == engine.KeyUnit || strings.HasPrefix(key, casefile.UnitPrefix)
	return isUnit || key == engine.KeyOfficer || key == engine.KeyRequest
}

// HasChoice reports whether any of the choices has the given value.
func HasChoice(choices []view.Choice, value string) bool {
	return slices.ContainsFunc(choices, func(c view.Choice) bool { return c.Value == value })
}

// ChoicesOf returns the allowed values for the field named key in option.Form, or nil if there is no such field.
func ChoicesOf(option *view.Option, key string) []view.Choice {
	return ui.Deref(option.Form.Field(key)).Choices
}

// Signers returns the sorted names of the officers who sign on behalf of a district.
func Signers(lang i18n.Lang, district *view.District) (names []string) {
	for _, unit := range district.Units {
		signsFor := func(p view.DistrictProcedure) bool { return slices.Contains(p.Roles[procedure.RankSigner], unit.ID) }
		if !slices.ContainsFunc(district.Procedures, signsFor) {
			continue
		}
		for officer := range unit.Officers {
			if ui.HasRole(&unit, officer, procedure.RankSigner) {
				names = append(names, district.OfficerName(officer))
			}
		}
	}
	slices.SortFunc(names, alphabet.Order(lang))
	return slices.Compact(names)
}
