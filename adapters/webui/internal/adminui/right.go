package adminui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
)

// staffChanges are those of [changes] that a member's own administrator can make.
var staffChanges = []string{"officer", "departure", "absence", "unit", "merger", "file"}

// managesOnlyStaff reports whether the district is a member of a province that the user does not administer.
func (a *Administration) managesOnlyStaff() bool {
	return a.district.IsMember && !a.Can(auth.OpDistrictLoad, a.district.Province)
}

// isLeftToProvince reports whether a name is that of one of [changes] which the user cannot make in this district.
func (a *Administration) isLeftToProvince(name string) bool {
	if !a.district.IsMember || changes[name] == nil || slices.Contains(staffChanges, name) {
		return false
	}
	isOfStandard := name == "year"
	return isOfStandard || a.managesOnlyStaff()
}

// leaveToProvince returns the sections of a member without the links that are left to its province, and says so.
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

	note := adminRow{Detail: a.Tr("The province's administrator decides the procedures, the standard units, the office hours and the days off, also after a storm. The district manages its staff and their absences.")}
	return slices.Insert(sections, 0, adminSection{Title: a.Tr("The province's standard"), Rows: []adminRow{note}})
}

// isStandardUnit reports whether the province has given a unit to the district.
func (a *Administration) isStandardUnit(id string) bool {
	return slices.Contains(a.district.StandardUnits, id)
}
