package webui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// The engine decides who may change what in a member of a province. This file keeps the pages from offering the rest.

var errLeftToProvince = &errs.Error{
	Kind:    engine.ErrDenied,
	Message: i18n.T("the province decides this for all its members; ask its administrator"),
}

// staffChanges are those of [changes] that a member's own administrator can make.
var staffChanges = []string{"officer", "departure", "absence", "unit", "merger", "file"}

// managesOnlyStaff reports whether the district is a member of a province that the user does not administer.
func (a *administration) managesOnlyStaff() bool {
	return a.district.IsMember && !a.can(auth.OpDistrictLoad, a.district.Province)
}

// isLeftToProvince reports whether a name is that of one of [changes] which the user cannot make in this district.
func (a *administration) isLeftToProvince(name string) bool {
	if !a.district.IsMember || changes[name] == nil || slices.Contains(staffChanges, name) {
		return false
	}
	isOfStandard := name == "year"
	return isOfStandard || a.managesOnlyStaff()
}

// leaveToProvince returns the sections of a member without the links that are left to its province, and says so.
func (a *administration) leaveToProvince(sections []adminSection) []adminSection {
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

	note := adminRow{Detail: a.say("The province's administrator decides the procedures, the standard units, the office hours and the days off, also after a storm. The district manages its staff and their absences.")}
	return slices.Insert(sections, 0, adminSection{Title: a.say("The province's standard"), Rows: []adminRow{note}})
}

// isStandardUnit reports whether the province has given a unit to the district.
func (a *administration) isStandardUnit(id string) bool {
	return slices.Contains(a.district.StandardUnits, id)
}

// mayWriteProcedures reports whether the user is offered the editor and the import.
func (req *request) mayWriteProcedures() bool {
	return !req.home.IsMember || req.can(auth.OpProcedurePublish, "")
}

// forWriters restricts a page to those who may write procedures.
func forWriters(handler func(*request) error) func(*request) error {
	return func(req *request) error {
		if !req.mayWriteProcedures() {
			return errLeftToProvince
		}
		return handler(req)
	}
}
