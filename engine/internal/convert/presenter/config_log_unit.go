package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// unit describes a configuration change that adds, modifies or dissolves a unit, given the unit before and after the
// change. The former is nil for a new unit, and the latter for a dissolved unit. It also updates r.units, so that
// messages about later changes use the new title.
func (r *changeDescriber) unit(id string, old, now *organisation.Unit) string {
	if now == nil {
		return r.Tr("existing::unit ") + titleOf(r.units, id) + r.Tr(" dissolved")
	}

	title := now.Title.In(r.Lang)
	if old == nil {
		r.units[id] = title
		return r.newUnit(title, now)
	}

	parts := r.unitDifferences(old, now)
	oldTitle := titleOf(r.units, id)
	r.units[id] = title  // for the changes that follow
	if len(parts) == 0 { // as when only the other language or the order of the officers changed
		return oldTitle + r.Tr(": wording changed")
	}

	// If the message ends in "; before: none", the history page can show a shorter form without that ending, which is
	// kept in r.addition. So far r.addition covers only the last difference, so prepend the title and the other
	// differences.
	if r.addition != "" {
		earlier := slices.Clone(parts[:len(parts)-1])
		r.addition = oldTitle + ": " + strings.Join(append(earlier, r.addition), "; ")
	}
	return oldTitle + ": " + strings.Join(parts, "; ")
}

// newUnit describes a newly added unit, with its head, its officers and any units that it replaces.
func (r *changeDescriber) newUnit(title string, unit *organisation.Unit) string {
	var parts []string
	if unit.Head != "" {
		parts = append(parts, r.Tr("head ")+r.officer(unit.Head))
	}
	if unit.Assignment != "" {
		parts = append(parts, r.Tr("assignment of cases")+" "+r.assignment(unit))
	}
	if len(unit.Succeeds) > 0 {
		parts = append(parts, r.Tr("succeeds ")+r.titleList(&unit.Succeeds, r.units))
	}
	for _, officer := range unit.Officers {
		parts = append(parts, r.officer(officer.ID)+" ("+r.titleList(&officer.Roles, r.roles)+")")
	}

	return r.added(r.Tr("unit %s added", title) + textIf(len(parts) > 0, ": "+strings.Join(parts, ", ")))
}

// unitDifferences returns one text for each difference between two versions of a unit. Changes to details such as the
// title or head come first, and then changes to the officers.
func (r *changeDescriber) unitDifferences(old, now *organisation.Unit) []string {
	var parts []string
	differs := func(msg i18n.Msg, was, is string) {
		if was != is {
			parts = append(parts, r.nowAndBefore(r.Tr(msg), was, is))
		}
	}
	parent := func(u *organisation.Unit) string { return textIf(u.Parent != "", titleOf(r.units, u.Parent)) }

	differs("title", old.Title.In(r.Lang), now.Title.In(r.Lang))
	differs("part of", parent(old), parent(now))
	differs("level", old.Level, now.Level)
	differs("division", old.Division, now.Division)
	differs("head", r.officer(old.Head), r.officer(now.Head))
	differs("assignment of cases", r.assignment(old), r.assignment(now))
	differs("telephone", old.Phone, now.Phone)
	differs("address", old.Address, now.Address)
	differs("of_unit::e-mail", old.Email, now.Email)
	differs("succeeds", r.titleList(&old.Succeeds, r.units), r.titleList(&now.Succeeds, r.units))

	if staff := r.officers(old.Officers, now.Officers); len(staff) > 0 {
		parts = append(parts, staff...)
		// If r.addition is set, the history page uses it as a short form of the last difference. It may no longer match
		// the last difference, so clear it. The page then shows the full message.
		r.addition = ""
	}
	return parts
}

// assignment describes how a unit assigns cases to its officers: by hand, or automatically to the officer with the
// fewest cases.
func (r *changeDescriber) assignment(unit *organisation.Unit) string {
	if unit.Assignment == organisation.LeastLoaded {
		return r.Tr("to the officer with the fewest cases")
	}
	return r.Tr("assignment::by hand")
}

// officers compares two lists of a unit's officers. It returns one text for each officer who joined, left or changed
// roles.
func (r *changeDescriber) officers(old, now []organisation.Officer) []string {
	find := func(list []organisation.Officer, id string) *organisation.Officer {
		if i := slices.IndexFunc(list, func(o organisation.Officer) bool { return o.ID == id }); i >= 0 {
			return &list[i]
		}
		return nil
	}
	roles := func(o *organisation.Officer) string { return r.titleList(&o.Roles, r.roles) }

	var parts []string
	for _, officer := range now {
		switch was := find(old, officer.ID); {
		case was == nil:
			parts = append(parts, r.Tr("%s (%s) added", r.officer(officer.ID), roles(&officer)))
		case !slices.Equal(was.Roles, officer.Roles):
			parts = append(parts, r.nowAndBefore(r.Tr("roles of ")+r.officer(officer.ID), roles(was), roles(&officer)))
		}
	}

	for _, officer := range old {
		if find(now, officer.ID) == nil {
			parts = append(parts, r.officer(officer.ID)+r.Tr(" left the unit; former roles: ")+roles(&officer))
		}
	}
	return parts
}
