package memberimport

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// deskRole is the role of the front desk, the unit that receives applications.
const deskRole = "one_stop"

// usualRoles lists the roles that officers may have in any district, whichever procedures the district runs.
var usualRoles = []string{deskRole, "officer", "head", "signer", "clerk", "administrator", "auditor", "list_reader"}

// appointments lists the roles for handling complaints and denunciations, in the procedures that ship with motcua.
// These roles give access to confidential cases, so they must be granted explicitly, and do not follow from an
// officer's rank.
var appointments = []string{"reception", "inspector", "decider"}

// offeredRoles returns the titles of the roles to suggest for the workbook's Roles column. It always includes the roles
// that every district has. It adds the roles for handling complaints if they appear in the given configuration, which a
// province prescribes for its wards.
func offeredRoles(standard *organisation.Wards) (titles []i18n.Text) {
	for _, role := range usualRoles {
		titles = append(titles, procedure.Keyword(role))
	}
	for _, binding := range standard.Roles {
		if slices.Contains(appointments, binding.Role) {
			titles = append(titles, procedure.Keyword(binding.Role))
		}
	}
	return titles
}

// rolesByTitle maps a role's English or Vietnamese title to its name, so that a workbook can list roles by title. The
// keys are normalised with i18n.Fold.
var rolesByTitle = func() map[string]string {
	// Start with some other titles by which these roles are known.
	roles := map[string]string{
		"motcua": deskRole, "chuyenvien": "officer",
		"nguoiky": "signer", "lanhdaouybannhandan": "signer", "leaderofthepeoplescommittee": "signer",
		"toxacminh": "inspector", "verificationteam": "inspector",
	}
	for _, role := range slices.Concat(usualRoles, appointments) {
		title := procedure.Keyword(role)
		roles[i18n.Fold(title.VI)] = role
		roles[i18n.Fold(title.EN)] = role
	}
	return roles
}()

// roles returns the role names in the Roles cell of a staff row, sorted and without duplicates. The cell may give each
// role by its name, such as "signer", or by its English or Vietnamese title, such as "Signatory". Commas or semicolons
// separate the roles.
func (r row) roles() (names []string) {
	for item := range strings.SplitSeq(strings.ReplaceAll(r.cell(rolesColumn), ";", ","), ",") {
		role, isTitle := rolesByTitle[i18n.Fold(item)]
		// Always treat text with "_" or "@" as a role's name. The lookup above ignores punctuation, so it could mistake
		// such a name for a title.
		isName := strings.ContainsAny(item, "_@")
		if isTitle && !isName {
			names = append(names, role)
		} else {
			names = append(names, strings.Fields(strings.ToLower(item))...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
