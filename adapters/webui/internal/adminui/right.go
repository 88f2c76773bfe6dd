package adminui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
)

// staffChanges lists the forms in [changes] that a district's own administrator may use when a province manages the
// district's other settings.
var staffChanges = []string{"officer", "departure", "unit", "merger", "file"}

// managesOnlyStaff reports whether the user may change only the district's staff and units. This is so if the district
// is a member of a province, which decides its calendar and procedures, and the user does not administer that province.
func (a *Administration) managesOnlyStaff() bool {
	return a.district.IsMember && !a.Can(auth.OpDistrictLoad, a.district.Province)
}

// isLeftToProvince reports whether a configuration form is closed to the user because the district's province decides
// that setting. The name is a key of [changes], such as "hours". In a district that follows its province's shared
// configuration:
//
//   - the forms in staffChanges are open to the district's own administrator
//   - "year" is closed to everybody, because holidays are set for the whole province
//   - the other forms are open only to the province's administrator
func (a *Administration) isLeftToProvince(name string) bool {
	if !a.district.IsMember || changes[name] == nil || slices.Contains(staffChanges, name) {
		return false
	}
	isOfStandard := name == "year"
	return isOfStandard || a.managesOnlyStaff()
}

// leaveToProvince adapts the main administration page if the district's province decides some of its settings, such as
// the office hours. It removes the links to forms that the user cannot use. It also adds a first card, which explains
// what the province decides. It modifies the given cards in place, and returns the new list.
func (a *Administration) leaveToProvince(sections []adminSection) []adminSection {
	isLeft := func(action link) bool {
		address, _, _ := strings.Cut(action.URL, "?")
		return a.isLeftToProvince(strings.TrimPrefix(address, "/admin/"))
	}
	for i := range sections {
		section := &sections[i]
		section.Actions = slices.DeleteFunc(section.Actions, isLeft)
		for j, row := range section.Rows {
			section.Rows[j].Actions = slices.DeleteFunc(row.Actions, isLeft)
		}
	}

	note := adminRow{Detail: a.Tr("The province's administrator decides the procedures, the standard units, the office hours and the days off, including closures for storms. The district manages its staff and their absences.")}
	return slices.Insert(sections, 0, adminSection{Title: a.Tr("The province's standard"), Rows: []adminRow{note}})
}

// isStandardUnit reports whether a unit is one of the standard units that the province prescribes for all its member
// districts.
func (a *Administration) isStandardUnit(id string) bool {
	return slices.Contains(a.district.StandardUnits, id)
}
