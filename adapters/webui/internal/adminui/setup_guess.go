package adminui

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// usualHolders says who usually has the roles and bodies of the shipped procedures. Each pattern is tried on the
// folded units of the staff, then on their posts.
var usualHolders = map[string][]string{
	"one_stop":       {"motcua|hanhchinhcong|pvhcc|tiepnhan|desk|onestop"},
	"reception":      {"tiepcongdan", "vanphong|office"},
	"clerk":          {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"},
	ui.OutsideUnit:   {"vanthu|registry", "vanphong|office", "motcua|hanhchinhcong|desk"}, // who enters their answers
	outsideSecond:    {"vanphong|office", leaders},
	"van_phong":      {"hotich|tuphap|civil|justice", "vanphong|office"},
	"kinh_te":        {"kinhte|^p?ktht|econom"},
	"van_hoa_xa_hoi": {"vanhoa|xahoi|vhxh|social"},
	"inspector":      {"thanhtra|inspect", "vanphong|office"},
	"signer":         {leaders},
}

const leaders = "chutich|chair|^p?ct(ubnd|$)|^lanhdao|^leader"

// outsideRoles are usually those of other bodies.
var outsideRoles = []string{"van_phong_dang_ky"}

// suggest returns the likely answer for a role, in the form of [change.fillRoles], or "".
func (s *setup) suggest(role neededRole) string {
	found := s.usuallyHolding(role.Name)
	if found == nil { // nobody on the staff fits, so suggest an outside body if the role usually belongs to one
		if slices.Contains(outsideRoles, role.Name) {
			return ui.OutsideUnit
		}
		return ""
	}
	first := found[0]

	// These two questions ask for the officers who enter the answers of outside bodies.
	switch role.Name {
	case ui.OutsideUnit:
		// Entering answers is clerical work, and the last of a list is rarely the head. If both questions match the
		// same several people, this also leaves the first of them free to be the second person.
		return found[len(found)-1].post()
	case outsideSecond:
		// The second person must not be the officer who was chosen first.
		if s.file.Unit(ui.OutsideUnit).ListsOfficer(first.Login) {
			return ""
		}
		return first.post()
	}

	// A body, or a role that only receives child cases, needs no person and is answered with a unit. For any other
	// role, a unit as the answer gives the role to all its officers. That suits a unit in which several of them match,
	// so it is suggested if the first two matches share a unit.
	severalInUnit := len(found) > 1 && found[1].unit == first.unit
	if !role.needsPerson || severalInUnit {
		return first.unit
	}
	return first.post()
}

// usuallyHolding returns the staff that match the first of a role's patterns that anybody matches, by unit or else by
// post. The role "decider" goes to the chair instead, if one is chosen.
func (s *setup) usuallyHolding(role string) []staffMember {
	// In the shipped procedures the decider is the chair, whom the form has already asked for.
	if role == "decider" {
		isChair := func(member staffMember) bool { return member.Login == s.page.Chair.Value() }
		if i := slices.IndexFunc(s.staff, isChair); i >= 0 {
			return s.staff[i : i+1]
		}
	}

	unitOf := func(member staffMember) string { return spelledOut(member.Unit) }
	postOf := func(member staffMember) string { return member.Post }
	// The role's own name is the last pattern, because a body such as "kinh_te" is named like its unit.
	ownName := strings.ReplaceAll(role, "_", "")
	for _, expression := range slices.Concat(usualHolders[role], []string{ownName}) {
		pattern := regexp.MustCompile(expression)
		if found := s.staffMatching(pattern, unitOf); found != nil {
			return found
		}
		if found := s.staffMatching(pattern, postOf); found != nil {
			return found
		}
	}
	return nil
}

// staffMatching returns the staff whose cell matches a pattern after [i18n.Fold].
func (s *setup) staffMatching(pattern *regexp.Regexp, cell func(staffMember) string) (found []staffMember) {
	for _, member := range s.staff {
		if pattern.MatchString(i18n.Fold(cell(member))) {
			found = append(found, member)
		}
	}
	return found
}

// spelledOut returns the full title of a unit that every ward has, if title is short for it, or else title.
func spelledOut(title string) string {
	//i18n:keep vocabulary
	usualTitles := []string{
		"Trung tâm Phục vụ hành chính công",
		"Văn phòng HĐND và UBND",
		"Phòng Kinh tế, Hạ tầng và Đô thị",
		"Phòng Văn hóa - Xã hội",
	}
	for _, usual := range usualTitles {
		if organisation.Abbreviates(title, usual) {
			return usual
		}
	}
	return title
}
