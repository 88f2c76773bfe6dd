package console

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// usualHolders says who usually has the roles of the shipped procedures. Each pattern is tried on the folded
// units of the staff, then on their posts. A role that ends in _head goes to the head of the unit of its stem.
var usualHolders = map[string][]string{
	"one_stop":      {"motcua|hanhchinhcong|pvhcc|tiepnhan|desk|onestop"},
	"reception":     {"tiepcongdan", "vanphong|office"},
	"clerk":         {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"},
	outsideUnit:     {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"}, // who enters their answers
	"office":        {"vanphong|office"},
	"civil_status":  {"hotich|tuphap|civil|justice", "vanphong|office"},
	"economy":       {"kinhte|econom"},
	"appraiser":     {"xaydung|dothi|construction", "kinhte|econom"},
	"land":          {"diachinh|datdai|land", "kinhte|econom"},
	"social":        {"vanhoa|xahoi|vhxh|social"},
	"council":       {"vanhoa|xahoi|vhxh|social"},
	"inspector":     {"thanhtra|inspect", "vanphong|office"},
	"signer":        {leaders},
	"assigner":      {leaders},
	"dialogue_host": {leaders},
	"police":        {"congan|police"},
}

const leaders = "chutich|chair|^p?ct(ubnd|$)|^lanhdao|^leader"

// outsideRoles are usually those of other bodies.
var outsideRoles = []string{"elsewhere", "verifier", "consulted", "fire_police", "infrastructure", "police", "insurer", "land_registry"}

// suggest returns the likely answer for a role, in the form of [change.fillRoles], or "".
func (s *setup) suggest(role neededRole) string {
	stem, isHead := strings.CutSuffix(role.Name, headSuffix)
	found := s.usuallyHolding(stem)
	switch {
	case found == nil && slices.Contains(outsideRoles, stem):
		return outsideUnit
	case found == nil:
		return ""
	}
	unit := s.file.Unit(found[0].unit)
	switch {
	case isHead && unit.ListsOfficer(unit.Head):
		return unit.ID + " " + unit.Head
	case isHead:
		return ""
	case stem == outsideUnit: // the last is rarely the head
		return found[len(found)-1].post()
	case !role.needsPerson || len(found) > 1 && found[1].unit == unit.ID:
		return unit.ID
	}
	return found[0].post()
}

// usuallyHolding returns the staff that match the first of a role's patterns that anybody matches.
func (s *setup) usuallyHolding(role string) (found []staffMember) {
	if i := slices.IndexFunc(s.staff, func(m staffMember) bool { return m.Login == s.page.Chair.Value() }); i >= 0 && role == "decider" {
		return s.staff[i : i+1]
	}
	for _, pattern := range append(slices.Clip(usualHolders[role]), strings.ReplaceAll(role, "_", "")) { // a body is named like its unit
		matches := regexp.MustCompile(pattern).MatchString
		for _, field := range []func(staffMember) string{func(m staffMember) string { return m.Unit }, func(m staffMember) string { return m.Post }} {
			for _, m := range s.staff {
				if matches(i18n.Fold(field(m))) {
					found = append(found, m)
				}
			}
			if found != nil {
				return found
			}
		}
	}
	return nil
}
