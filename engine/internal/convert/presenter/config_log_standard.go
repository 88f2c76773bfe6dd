package presenter

import (
	"reflect"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view"
)

// adoptions describes a change to the list of adoptions for one procedure, or for calendars. An adoption is a decision
// to use a version from a given date. Only new and changed adoptions are described, as in "Building permit, version 2:
// adopted". The key is the name of the procedure, and is not used for calendars.
func (r *changeDescriber) adoptions(key string, old, now *[]configlog.Adoption) string {
	changed := slices.DeleteFunc(Deref(now), func(a configlog.Adoption) bool {
		return slices.ContainsFunc(Deref(old), func(before configlog.Adoption) bool {
			return reflect.DeepEqual(a, before)
		})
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
		case a.Until.After(r.at):
			return r.Tr("%s: withdrawn as of %s", what, view.FormatTime(a.Until, r.zone))
		case !a.Until.IsZero():
			return r.Tr("%s: withdrawn", what)
		case a.From.After(r.at):
			return r.Tr("%s: adopted as of %s", what, view.FormatTime(a.From, r.zone))
		default:
			return r.Tr("%s: adopted", what)
		}
	})
}

// wardsChange describes a change to the organisation that a province prescribes for all its wards. If the standard is
// amended, the message lists only the units and roles that differ.
func (r *changeDescriber) wardsChange(_ string, old, now *organisation.Wards) string {
	what := r.Tr("the wards' standard configuration")
	was, is := r.wards(old), r.wards(now)
	if old == nil || now == nil {
		return r.nowAndBefore(what, strings.Join(was, ", "), strings.Join(is, ", "))
	}

	except := func(parts, others []string) string {
		isShared := func(part string) bool { return slices.Contains(others, part) }
		return strings.Join(slices.DeleteFunc(slices.Clone(parts), isShared), ", ")
	}
	added, removed := except(is, was), except(was, is)
	switch {
	case added != "" && removed != "":
		return r.nowAndBefore(what, removed, added)
	case added != "":
		return r.Tr("%s now includes: %s", what, added)
	case removed != "":
		return r.Tr("%s no longer includes: %s", what, removed)
	}
	return r.Tr("%s has changed, but has the same units and roles", what)
}

// wards lists the units that a province prescribes for all its wards, followed by each role and the units that perform
// it. The result is nil if wards is nil.
func (r *changeDescriber) wards(wards *organisation.Wards) []string {
	var parts []string
	titles := map[string]string{}
	for _, unit := range Deref(wards).Units {
		titles[unit.ID] = unit.Title.In(r.Lang)
		parts = append(parts, titles[unit.ID])
	}
	for _, binding := range Deref(wards).Roles {
		parts = append(parts, r.role(binding.Role)+" ("+r.titleList(&binding.Units, titles)+")")
	}
	return parts
}
