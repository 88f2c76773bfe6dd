package webui

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// usualHolders says who usually has the roles and bodies of the shipped procedures. Each pattern is tried on the
// folded units of the staff, then on their posts.
var usualHolders = map[string][]string{
	"one_stop":       {"motcua|hanhchinhcong|pvhcc|tiepnhan|desk|onestop"},
	"reception":      {"tiepcongdan", "vanphong|office"},
	"clerk":          {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"},
	outsideUnit:      {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"}, // who enters their answers
	outsideSecond:    {"vanphong|office", leaders},
	"office":         {"vanphong|office"},
	"civil_status":   {"hotich|tuphap|civil|justice", "vanphong|office"},
	"kinh_te":        {"kinhte|^p?ktht|econom"},
	"van_hoa_xa_hoi": {"vanhoa|xahoi|vhxh|social"},
	"council":        {"vanhoa|xahoi|vhxh|social"},
	"inspector":      {"thanhtra|inspect", "vanphong|office"},
	"signer":         {leaders},
	"assigner":       {leaders},
	"dialogue_host":  {leaders},
}

const leaders = "chutich|chair|^p?ct(ubnd|$)|^lanhdao|^leader"

// outsideRoles are usually those of other bodies.
var outsideRoles = []string{"elsewhere", "verifier", "fire_police", "infrastructure", "van_phong_dang_ky"}

// suggest returns the likely answer for a role, in the form of [change.fillRoles], or "".
func (s *setup) suggest(role neededRole) string {
	switch found := s.usuallyHolding(role.Name); {
	case found == nil && slices.Contains(outsideRoles, role.Name):
		return outsideUnit
	case found == nil:
		return ""
	case role.Name == outsideUnit: // the last is rarely the head
		return found[len(found)-1].post()
	case role.Name == outsideSecond && s.file.Unit(outsideUnit).ListsOfficer(found[0].Login):
		return ""
	case role.Name == outsideSecond:
		return found[0].post()
	case !role.needsPerson || len(found) > 1 && found[1].unit == found[0].unit:
		return found[0].unit
	default:
		return found[0].post()
	}
}

// usuallyHolding returns the staff that match the first of a role's patterns that anybody matches.
func (s *setup) usuallyHolding(role string) (found []staffMember) {
	if i := slices.IndexFunc(s.staff, func(m staffMember) bool { return role == "decider" && m.Login == s.page.Chair.Value() }); i >= 0 {
		return s.staff[i : i+1]
	}
	for _, pattern := range append(slices.Clip(usualHolders[role]), strings.ReplaceAll(role, "_", "")) { // a body is named like its unit
		matches := regexp.MustCompile(pattern).MatchString
		for _, field := range []func(staffMember) string{func(m staffMember) string { return spelledOut(m.Unit) }, func(m staffMember) string { return m.Post }} {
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

// spelledOut returns the full title of a unit that every ward has, if title is short for it, or else title.
func spelledOut(title string) string {
	//i18n:keep vocabulary
	for _, usual := range []string{"Trung tâm Phục vụ hành chính công", "Văn phòng HĐND và UBND", "Phòng Kinh tế, Hạ tầng và Đô thị", "Phòng Văn hóa - Xã hội"} {
		if organisation.Abbreviates(title, usual) {
			return usual
		}
	}
	return title
}
