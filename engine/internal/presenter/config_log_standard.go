package presenter

import (
	"reflect"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// adoptions describes those adoptions of a procedure, or of calendars, that a record adds or changes.
func (r *changeDescriber) adoptions(key string, old, now *[]configlog.Adoption) string {
	changed := slices.DeleteFunc(deref(now), func(a configlog.Adoption) bool {
		return slices.ContainsFunc(deref(old), func(before configlog.Adoption) bool { return reflect.DeepEqual(a, before) })
	})

	return joinMapped(changed, "; ", func(a configlog.Adoption) string {
		what := titleOf(r.procedures, key) + ", " + r.version(&a.Version)
		if a.Calendar != nil {
			what = a.Calendar.Title.In(r.Lang) + r.Tr(", edition ") + a.Calendar.Edition
		}
		if a.Districts != nil {
			what += " (" + r.titleList(&a.Districts, r.units) + ")"
		}

		switch {
		case !a.Until.IsZero():
			return r.Tr("%s: withdrawn from %s", what, view.FormatTime(a.Until, r.zone))
		case a.From.After(r.at):
			return r.Tr("%s: adopted from %s", what, view.FormatTime(a.From, r.zone))
		default:
			return r.Tr("%s: adopted", what)
		}
	})
}

// wards lists the standard units and bindings, or returns "" for nil.
func (r *changeDescriber) wards(wards *organisation.Wards) string {
	var parts []string
	titles := map[string]string{}
	for _, unit := range deref(wards).Units {
		titles[unit.ID] = unit.Title.In(r.Lang)
		parts = append(parts, titles[unit.ID])
	}
	for _, binding := range deref(wards).Roles {
		parts = append(parts, r.role(binding.Role)+" ("+r.titleList(&binding.Units, titles)+")")
	}
	return strings.Join(parts, ", ")
}
