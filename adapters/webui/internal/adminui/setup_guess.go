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

var clerkPost, civilStatusPost = regexp.MustCompile(registry), regexp.MustCompile(civilStatus)

// outsideRoles lists the roles that usually belong to a body outside the district, such as the land registry.
var outsideRoles = []string{"van_phong_dang_ky"}

// askWorkers adds a check box for each person, which says whether they handle cases, and sets s.workers. The heads and
// those whose job title says so are ticked at first. Sharing a unit with them is not enough: its driver does too.
func (s *setup) askWorkers() {
	var likely []string
	for _, member := range s.staff {
		isHead := slices.ContainsFunc(s.file.Units, func(u organisation.Unit) bool { return u.Head == member.Login })
		if (isHead || member.handlesCases()) && !slices.Contains(likely, member.Login) {
			likely = append(likely, member.Login)
		}
	}

	everybody, _ := s.people("", chairPost)
	s.page.Workers = s.Tick("workers", s.Tr("Who handles cases?"), likely, everybody).
		WithHint(s.Tr("Guessed from the posts. Only those who are ticked get the roles of their unit."))
	s.workers = s.page.Workers.Values
}

// workersOf returns the logins of those officers of a unit who handle cases.
func (s *setup) workersOf(unit string) (logins []string) {
	for _, officer := range s.file.Unit(unit).Officers {
		if slices.Contains(s.workers, officer.ID) {
			logins = append(logins, officer.ID)
		}
	}
	return logins
}

// suggest guesses from the staff list who should perform a role, so that the set-up form can preselect the answer. The
// guess is either a whole unit or one officer. It has the form "UNIT" or "UNIT LOGIN", as [setup.fillRoles] expects,
// and is "" if there is no guess.
func (s *setup) suggest(role neededRole) string {
	candidates := s.staff
	if role.needsPerson || role.Name == ui.OutsideUnit || role.Name == outsideSecond {
		isIdle := func(member StaffMember) bool { return !slices.Contains(s.workers, member.Login) }
		candidates = slices.DeleteFunc(slices.Clone(s.staff), isIdle)
	}
	found := s.likelyStaffFor(role.Name, candidates)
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

	// Suggest the whole unit if the role needs no particular officer, or if it fits everybody who handles cases there.
	isUnfit := func(login string) bool {
		return !slices.ContainsFunc(found, func(member StaffMember) bool { return member.Login == login })
	}
	workers := s.workersOf(first.unit)
	if !role.needsPerson || (len(workers) > 1 && !slices.ContainsFunc(workers, isUnfit)) {
		return first.unit
	}
	return first.post()
}

// likelyStaffFor returns those of staff who are likely to perform a role, or nil.
func (s *setup) likelyStaffFor(role string, staff []StaffMember) []StaffMember {
	// The district's chair decides and signs, and the form has already asked who that is. The deputy chairs sign too.
	if role == "decider" || role == "signer" {
		found := staffWhere(staff, func(member StaffMember) bool { return member.Login == s.page.Chair.Value() })
		if role == "signer" {
			found = append(found, staffWhere(staff, func(member StaffMember) bool { return member.hasPost(deputyPost) })...)
		}
		if found != nil {
			return found
		}
	}
	return StaffMatching(role, staff)
}

// StaffMatching returns those of staff whose units or job titles suggest role. The map rolePatterns has patterns for
// each role, best first. The result comes from the first pattern that matches anybody, and is nil if none does.
func StaffMatching(role string, staff []StaffMember) []StaffMember {
	// As a last resort, use the role's name as a pattern. For example, "tai_chinh" matches the unit "Phòng Tài chính".
	ownName := strings.ReplaceAll(role, "_", "")
	for _, expression := range slices.Concat(rolePatterns[role], []string{ownName}) {
		pattern := regexp.MustCompile(expression)
		isInUnit := func(member StaffMember) bool { return pattern.MatchString(i18n.Fold(spelledOut(member.Unit))) }
		if found := staffWhere(staff, isInUnit); found != nil {
			return found
		}
		if found := staffWhere(staff, func(member StaffMember) bool { return member.hasPost(pattern) }); found != nil {
			return found
		}
	}
	return nil
}

// isRegistryClerk reports whether an officer numbers and stamps documents, and so is not a case officer. Such a clerk
// is known by their job title, or because the user chose them alone for the role "clerk". Somebody whose job title also
// names civil status is not one.
func (s *setup) isRegistryClerk(login string) bool {
	return slices.ContainsFunc(s.staff, func(member StaffMember) bool {
		if member.Login != login {
			return false
		}
		isClerk := member.hasPost(clerkPost) || s.Posted.Get("role.clerk") == member.post()
		return isClerk && !member.hasPost(civilStatusPost)
	})
}

func staffWhere(staff []StaffMember, matches func(StaffMember) bool) (found []StaffMember) {
	for _, member := range staff {
		if matches(member) {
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
