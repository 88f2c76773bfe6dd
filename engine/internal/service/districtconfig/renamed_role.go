package districtconfig

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// renamedRole describes a role that some built-in procedures had up to release 0.5.0, and the roles that have replaced
// it. It lets old district configuration files work with the current procedures.
type renamedRole struct {
	former     string
	successors []string // the new roles; nil if an officer now chooses a district in each case instead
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

// followRenamedRoles updates a district's configuration file that still uses role names from release 0.5.0 or earlier,
// so that it works with the current built-in procedures. The file is modified in memory, and the result has a warning
// for each role that was replaced.
//
// known lists all procedure versions whose roles the file may use. An old role is removed from the file only if none of
// those versions has it.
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

// InheritedBindings suggests units for a built-in procedure's roles that were renamed after release 0.5.0. A new role
// gets the units that the old role has in a province's settings for its wards. If those settings are nil, so is the
// result.
//
// The map covers only new roles of the form "rank@department", and is keyed by department. For example, "civil_status"
// became "officer@van_phong", so the key "van_phong" maps to the units of "civil_status".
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

// isNamedIn reports whether a district's configuration file still uses a renamed role's old name. The file may give the
// role to an officer, or assign it to a unit for some or all procedures.
func (r renamedRole) isNamedIn(file *organisation.File) bool {
	roles := rolesInFile(file)
	for _, entry := range file.Procedures {
		for _, binding := range entry.Roles {
			roles = append(roles, binding.Role)
		}
	}
	return slices.Contains(roles, r.former)
}

// advice returns the warning for a district's configuration file that still uses a renamed role's old name. The warning
// tells the author what to write instead.
func (r renamedRole) advice() i18n.Text {
	if r.successors == nil {
		return i18n.T("the bundled procedures no longer have the role “%s”, because an officer chooses the district in each case; remove the role from this file",
			r.former)
	}
	return i18n.T("the bundled procedures now use the role “%s” instead of “%s”; rename the role in this file",
		strings.Join(r.successors, ", "), r.former)
}

// appliesTo reports whether a procedure version has replaced the old role with the new roles that r lists. It returns
// false for a version from before the renaming, for a procedure that the renaming does not concern, and for nil.
func (r renamedRole) appliesTo(m *procedure.Machine) bool {
	if m == nil || !slices.Contains(r.procedures, m.Name) {
		return false
	}
	hasSuccessors := r.successors == nil || m.Role(r.successors[0]) != nil
	return m.Role(r.former) == nil && hasSuccessors
}

// passOn upgrades a district's configuration file after a role has been replaced by one or more new roles. It copies
// the old role's units and officers to each new role, and reports whether it changed the file. The units are assigned
// only for the given procedure.
//
// A new role such as "officer@van_phong" is skipped if the file already assigns units to it or to its department,
// "van_phong". Other procedures may share that assignment, so the old role's officers could otherwise gain rights in
// those procedures.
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

// removeFrom removes a renamed role's old name from a district's configuration file. No unit or officer has the old
// role afterwards.
func (r renamedRole) removeFrom(file *organisation.File) {
	file.Roles = organisation.WithBinding(file.Roles, r.former, nil)
	for i, entry := range file.Procedures {
		file.Procedures[i].Roles = organisation.WithBinding(entry.Roles, r.former, nil)
	}
	for _, holder := range r.holders(file) {
		holder.Roles = slices.DeleteFunc(holder.Roles, func(role string) bool { return role == r.former })
	}
}

// holders returns the officers who still have a renamed role under its old name in a district's configuration file. The
// pointers refer into the file, so that the caller can change the officers' roles.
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
