package memberimport

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// deskRole is the role that receives applications.
const deskRole = "one_stop"

// usualRoles are the roles that any district may give, whichever procedures it runs.
var usualRoles = []string{deskRole, "officer", "head", "signer", "clerk", "administrator", "auditor", "list_reader"}

// appointments are the roles of the shipped complaint and denunciation. No rank implies them, because they admit their
// holders to confidential cases.
var appointments = []string{"reception", "inspector", "decider"}

// offeredRoles returns the titles of the usual roles, and of the appointments that a standard binds.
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

// rolesByTitle has the usual roles and the appointments by their folded titles, in either language.
var rolesByTitle = func() map[string]string {
	// The shipped procedures and the worksheet of an import have these other words for them.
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

// roles returns the distinct names of the roles that a staff row lists by title or by name, in order.
func (r row) roles() (names []string) {
	for item := range strings.SplitSeq(strings.ReplaceAll(r.cell(rolesColumn), ";", ","), ",") {
		role, isTitle := rolesByTitle[i18n.Fold(item)]
		isName := strings.ContainsAny(item, "_@") // a province's own role, such as van_thu, may fold like a title
		if isTitle && !isName {
			names = append(names, role)
		} else {
			names = append(names, strings.Fields(strings.ToLower(item))...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
