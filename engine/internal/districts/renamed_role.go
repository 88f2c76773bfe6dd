package districts

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// renamedRole is a role that some shipped procedures had up to release 0.5.0.
type renamedRole struct {
	former     string
	successors []string // none if each case now chooses a district instead
	procedures []string
}

var renamedRoles = []renamedRole{
	{"civil_status", []string{"officer@van_phong"}, []string{
		"birth-bundle", "birth-registration", "civil-status-correction", "civil-status-extract", "death-bundle",
		"death-registration", "marital-status-certificate", "marriage-foreign-element", "marriage-registration",
		"register-copy",
	}},
	{"elsewhere", nil, []string{
		"birth-registration", "death-registration", "marital-status-certificate", "marriage-foreign-element",
		"marriage-registration",
	}},
	{"assigner", []string{"signer"}, []string{"assigned-task"}},
	{"dialogue_host", []string{"signer"}, []string{"first-complaint"}},
	{"office", []string{"clerk"}, []string{"assigned-task"}},
	{"council", []string{"head@van_hoa_xa_hoi"}, []string{"disability-level"}},
	{"lead", []string{"officer@chu_tri", "head@chu_tri"}, []string{"assigned-task"}},
	{"supporter", []string{"officer@phoi_hop"}, []string{"assigned-task", "task-opinion"}},
}

// followRenamedRoles lets a file that was written for the former roles run today's shipped procedures, as it must in a
// new database. It returns a warning for each role that it replaces. known are all versions whose roles the file may
// name.
func (file *checkedFile) followRenamedRoles(known []*procedure.Machine) (warnings source.Diagnostics) {
	for _, renamed := range renamedRoles {
		if !renamed.isNamedIn(file.File) {
			continue
		}

		var isRenamed, isPassedOn bool
		for i := range file.Procedures {
			entry := &file.Procedures[i]
			if renamed.appliesTo(file.machines[entry.Name].Machine) {
				isRenamed = true
				isPassedOn = renamed.passOn(file.File, entry) || isPassedOn
			}
		}

		hasFormer := func(m *procedure.Machine) bool { return m != nil && m.Role(renamed.former) != nil }
		isObsolete := isRenamed && !slices.ContainsFunc(known, hasFormer)
		if isObsolete {
			renamed.removeFrom(file.File)
		}
		if isObsolete || isPassedOn {
			warnings = append(warnings, file.Warning("roles."+renamed.former, renamed.advice()))
		}
	}
	return warnings
}

// InheritedBindings returns the units that a standard, which may be nil, gives to the former roles of a shipped
// procedure, under the bodies that have replaced them. The standard has already said where that work is done.
func InheritedBindings(wards *organisation.Wards, m *procedure.Machine) map[string][]string {
	if wards == nil {
		return nil
	}

	inherited := map[string][]string{}
	for _, renamed := range renamedRoles {
		i := slices.IndexFunc(wards.Roles, func(b organisation.Binding) bool { return b.Role == renamed.former })
		if i < 0 || !renamed.appliesTo(m) {
			continue
		}
		for _, successor := range renamed.successors {
			if _, body := procedure.SplitRole(successor); body != "" {
				inherited[body] = wards.Roles[i].Units
			}
		}
	}
	return inherited
}

// isNamedIn reports whether a file has the former role, even if only in the bindings of one procedure.
func (r renamedRole) isNamedIn(file *organisation.File) bool {
	roles := rolesInFile(file)
	for _, entry := range file.Procedures {
		for _, binding := range entry.Roles {
			roles = append(roles, binding.Role)
		}
	}
	return slices.Contains(roles, r.former)
}

// advice tells the author of a file what to do about the former role.
func (r renamedRole) advice() i18n.Text {
	if r.successors == nil {
		return i18n.T("the shipped procedures no longer have «%s», because an officer chooses the district in each case; remove it from this file",
			r.former)
	}
	return i18n.T("the shipped procedures now have «%s» in place of «%s»; change that in this file",
		strings.Join(r.successors, ", "), r.former)
}

// appliesTo reports whether a version, which may be nil, has the successors in place of the former role.
func (r renamedRole) appliesTo(m *procedure.Machine) bool {
	if m == nil || !slices.Contains(r.procedures, m.Name) {
		return false
	}
	hasSuccessors := r.successors == nil || m.Role(r.successors[0]) != nil
	return m.Role(r.former) == nil && hasSuccessors
}

// passOn gives the units and holders of the former role to its successors in one procedure. It skips a successor that
// the file binds itself, so that nobody becomes a signer of other procedures. It reports whether it changed the file.
func (r renamedRole) passOn(file *organisation.File, entry *organisation.Procedure) (isChanged bool) {
	unitsOf := func(role string) []string {
		for _, binding := range slices.Concat(entry.Roles, file.Roles) {
			if binding.Role == role {
				return binding.Units
			}
		}
		return nil
	}

	for _, successor := range r.successors {
		_, body := procedure.SplitRole(successor)
		if unitsOf(successor) != nil || unitsOf(body) != nil {
			continue
		}

		isChanged = true
		entry.Roles = organisation.WithBinding(entry.Roles, successor, unitsOf(r.former))
		for _, holder := range r.holders(file) {
			if !holder.HasRole(successor) {
				holder.Roles = append(holder.Roles, successor)
			}
		}
	}
	return isChanged
}

// removeFrom takes the former role from a file's bindings and officers.
func (r renamedRole) removeFrom(file *organisation.File) {
	file.Roles = organisation.WithBinding(file.Roles, r.former, nil)
	for i, entry := range file.Procedures {
		file.Procedures[i].Roles = organisation.WithBinding(entry.Roles, r.former, nil)
	}
	for _, holder := range r.holders(file) {
		holder.Roles = slices.DeleteFunc(holder.Roles, func(role string) bool { return role == r.former })
	}
}

// holders returns the posts that have the former role.
func (r renamedRole) holders(file *organisation.File) (holders []*organisation.Officer) {
	for _, unit := range file.Units {
		for i := range unit.Officers {
			if unit.Officers[i].HasRole(r.former) {
				holders = append(holders, &unit.Officers[i])
			}
		}
	}
	return holders
}
