package adminui

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// rolePatterns helps the set-up form to guess who performs each role. It maps a role or a department of the shipped
// procedures to regular expressions, best first. Each expression is matched against the unit names in the staff list,
// and then against the job titles.
//
// The text is first normalised with [i18n.Fold], so "Một cửa" (one-stop desk) becomes "motcua".
var rolePatterns = map[string][]string{
	"one_stop":  {"motcua|hanhchinhcong|pvhcc|tiepnhan|desk|onestop"},
	"reception": {"tiepcongdan", "vanphong|office"},
	"clerk":     {registry, "vanphong|office", "motcua|hanhchinhcong|desk"},
	// This entry finds the staff who record answers from bodies outside the district.
	ui.OutsideUnit:   {registry, "vanphong|office", "motcua|hanhchinhcong|desk"},
	outsideSecond:    {"vanphong|office", leaders},
	"van_phong":      {civilStatus, "vanphong|office"},
	"kinh_te":        {"kinhte|^p?ktht|econom"},
	"van_hoa_xa_hoi": {"vanhoa|xahoi|vhxh|social"},
	"inspector":      {"thanhtra|inspect", "vanphong|office"},
	"signer":         {leaders},
}

const (
	leaders     = "chutich|chair|^p?ct(ubnd|$)|^lanhdao|^leader"
	registry    = "vanthu|registry"
	civilStatus = "hotich|tuphap|civil|justice"
)

// outsideRoles lists the roles that usually belong to a body outside the district, such as the land registry.
var outsideRoles = []string{"van_phong_dang_ky"}

// suggest guesses from the staff list who should perform a role, so that the set-up form can preselect the answer. The
// guess is either a whole unit or one officer. It has the form "UNIT" or "UNIT LOGIN", as [change.fillRoles] expects,
// and is "" if there is no guess.
func (s *setup) suggest(role neededRole) string {
	found := s.likelyStaffFor(role.Name)
	if found == nil { // nobody in the staff list matches
		if slices.Contains(outsideRoles, role.Name) {
			return ui.OutsideUnit
		}
		return ""
	}
	first := found[0]

	// Two of the "roles" are really extra questions on the form. They ask for a first and a second officer to record
	// the answers of outside bodies, such as the land registry.
	switch role.Name {
	case ui.OutsideUnit:
		// Entering answers is clerical work, so take the last match, who is rarely a head.
		return found[len(found)-1].post()
	case outsideSecond:
		// The second officer must differ from the first.
		if s.file.Unit(ui.OutsideUnit).ListsOfficer(first.Login) {
			return ""
		}
		return first.post()
	}

	// Suggest the whole unit if the role needs no particular officer, or if the first two matches both work there.
	// Choosing a unit gives the role to all of its officers.
	severalInUnit := len(found) > 1 && found[1].unit == first.unit
	if !role.needsPerson || severalInUnit {
		return first.unit
	}
	return first.post()
}

// likelyStaffFor returns the members of the staff list who are likely to perform a role, judging by their units and job
// titles. The map rolePatterns has patterns for each role, best first. The result comes from the first pattern that
// matches anybody, and is nil if none does.
func (s *setup) likelyStaffFor(role string) []staffMember {
	// The role "decider" normally belongs to the district's chair, and the form has already asked who that is.
	if role == "decider" {
		isChair := func(member staffMember) bool { return member.Login == s.page.Chair.Value() }
		if i := slices.IndexFunc(s.staff, isChair); i >= 0 {
			return s.staff[i : i+1]
		}
	}

	unitOf := func(member staffMember) string { return spelledOut(member.Unit) }
	postOf := func(member staffMember) string { return member.Post }
	// As a last resort, use the role's name as a pattern. For example, "tai_chinh" matches the unit "Phòng Tài chính".
	ownName := strings.ReplaceAll(role, "_", "")
	for _, expression := range slices.Concat(rolePatterns[role], []string{ownName}) {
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

// registryClerks returns the logins of the staff who number and stamp documents, and so are not case officers. They are
// known by their job title, or because the user chose them alone for the role "clerk". Somebody whose job title also
// names civil status is left out.
func (s *setup) registryClerks() (logins []string) {
	clerkTitle, officerTitle := regexp.MustCompile(registry), regexp.MustCompile(civilStatus)
	for _, member := range s.staff {
		title := i18n.Fold(member.Post)
		isClerk := clerkTitle.MatchString(title) || s.Posted.Get("role.clerk") == member.post()
		if isClerk && !officerTitle.MatchString(title) {
			logins = append(logins, member.Login)
		}
	}
	return logins
}

// staffMatching returns the members of the staff list that match pattern. The cell function selects the text to match,
// such as the job title. That text is first normalised with [i18n.Fold], which removes case, accents and spaces.
func (s *setup) staffMatching(pattern *regexp.Regexp, cell func(staffMember) string) (found []staffMember) {
	for _, member := range s.staff {
		if pattern.MatchString(i18n.Fold(cell(member))) {
			found = append(found, member)
		}
	}
	return found
}

// spelledOut expands the abbreviated title of a unit that every Vietnamese ward has, so that the patterns in
// rolePatterns can match it. For example, "VH-XH" becomes "Phòng Văn hóa - Xã hội" (Culture and Society Division). Any
// other title is returned unchanged.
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
