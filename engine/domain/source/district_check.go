package source

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// ProcedureLookup returns the compiled form and the definition of a procedure version, or two nils if the version is
// unknown. Version 0 means the latest version. [DistrictFile.Check] passes 0 if the district file specifies no version,
// or if the procedure is a dependency that the district itself does not run.
type ProcedureLookup func(name string, version int) (*procedure.Machine, *procedure.Definition)

// Check validates a district's configuration file against its procedures and against the districts that are already
// loaded. It returns all errors and warnings, including those from parsing. Some errors stop the checks early, so a
// corrected file may reveal more errors. Among other things, Check verifies that:
//
//   - every required role is assigned to a unit, and roles that handle cases are assigned within this district;
//   - every name is declared;
//   - no procedures require each other's results in a cycle (C42);
//   - every step has an officer who can do it;
//   - every removed unit has a successor that takes over its cases.
//
// The inForce function returns the current configuration of a district. It may be nil if no district is loaded. The
// others parameter lists further procedure versions whose roles the file may use, such as older versions that still
// have open cases.
func (d DistrictFile) Check(
	procedures ProcedureLookup, inForce DistrictLookup, others ...*procedure.Machine,
) Diagnostics {
	// Later checks need the district's name, so stop if an error has left it empty.
	if d.reader.diagnostics.ErrorCount() > 0 && d.District == "" {
		return d.Diagnostics()
	}
	if inForce == nil {
		inForce = func(string) (*organisation.View, map[string]organisation.Person) { return nil, nil }
	}

	check := d.newCheck(inForce, others)
	for i := range d.Procedures {
		entry := &d.Procedures[i]
		machine, _ := procedures(entry.Name, entry.Version)
		if machine == nil {
			// The procedure's roles are unknown too, so checkRoleNames must not report any role as undeclared.
			check.rolesIncomplete = true
			check.reportUnknown(entry)
			continue
		}

		check.checkBindings(entry, machine)
	}

	// A district that was merged into another can no longer load a file, so further diagnostics would not help.
	if successor := check.current.ContinuedBy(); successor != "" {
		check.report("district", "the district “%[1]s” has been merged into “%[2]s”; edit and load the file of “%[2]s” instead",
			d.District, successor)
		return check.diagnostics.sorted()
	}

	check.checkSuccessors(d.District, check.current)
	check.checkContinued(inForce)
	check.checkAnswers(inForce)
	check.checkDependencies(procedures)
	check.checkRoleNames()

	// Stop after an error, because the remaining checks could report its consequences. For example, a misspelt role
	// would also appear as a vacancy. Carry on if the only errors are roles without units (check.unbound), which cause
	// no further errors.
	if check.diagnostics.ErrorCount() != len(check.unbound) {
		return check.diagnostics.sorted()
	}

	for i := range d.Procedures {
		entry := &d.Procedures[i]
		// machine is never nil here, because an unknown procedure has already stopped the checks.
		if machine, _ := procedures(entry.Name, entry.Version); machine != nil {
			check.checkStaffing(entry, machine)
		}
	}

	check.checkRequests(procedures)
	check.checkForeignUnits("roles", d.Roles, inForce)
	for _, entry := range d.Procedures {
		check.checkForeignUnits(pathOf(&entry)+".roles", entry.Roles, inForce)
	}
	return check.diagnostics.sorted()
}

// newCheck returns the initial state for validating the district file; see [DistrictFile.Check]. inForce looks up a
// district's current configuration. others lists procedure versions that are not in the file, but whose roles the file
// may use.
//
// The file's diagnostics are copied, so that the check does not modify d.
func (d DistrictFile) newCheck(inForce DistrictLookup, others []*procedure.Machine) *districtCheck {
	r := *d.reader
	r.diagnostics = slices.Clone(r.diagnostics)

	current, _ := inForce(d.District)
	// A new district has no current configuration. Use an empty view, so that the checks need not test for nil.
	if current == nil {
		current = new(organisation.View)
	}

	check := &districtCheck{
		reader:          &r,
		file:            d.File,
		allowsVacancies: d.AllowsVacancies,
		current:         current,
		others:          others,
		rolesIncomplete: d.isOfMember(),
	}

	// Every district may use these built-in roles, and standard ones such as "head", whichever procedures it runs.
	check.roles = map[string]bool{
		organisation.Auditor:       true,
		organisation.Administrator: true,
		organisation.ListReader:    true,
		deskRole:                   true,
	}
	for _, rank := range procedure.Ranks {
		check.roles[rank.Name] = true
	}

	for _, machine := range others {
		check.addRoles(machine)
	}
	return check
}

// CheckValidOn returns a warning for each procedure in the district file that is not legally valid on the given date,
// because its version has expired or has not yet taken effect. It returns no other diagnostics. The warnings quote the
// version numbers in d.Procedures, so fill in any missing versions first.
func (d DistrictFile) CheckValidOn(procedures ProcedureLookup, on calendar.Date) Diagnostics {
	check := &districtCheck{reader: &reader{file: d.reader.file, positions: d.reader.positions}}
	for _, p := range d.Procedures {
		_, def := procedures(p.Name, p.Version)
		// Unknown procedures are reported by Check.
		if def == nil {
			continue
		}

		legal := def.Legal
		switch {
		case on < legal.From:
			diag := check.report(pathOf(&p), "version %d of “%s” takes effect on %s; no case can be opened under it before then",
				p.Version, p.Name, legal.From)
			diag.Warning = true
		case legal.To != 0 && on > legal.To: // To is 0 if the version has no end date
			diag := check.report(pathOf(&p), "version %d of “%s” was valid only until %s; use a later version",
				p.Version, p.Name, legal.To)
			diag.Warning = true
		}
	}
	return check.diagnostics.sorted()
}

// districtCheck holds the state of one call of [DistrictFile.Check], which validates a district's configuration file.
type districtCheck struct {
	*reader
	file            *organisation.File
	allowsVacancies bool
	current         *organisation.View // the district's current configuration; empty for a new district
	roles           map[string]bool    // the role and department names that the file may use
	// rolesIncomplete means that the roles map may lack valid names, because a procedure is unknown or the province
	// chooses the procedures.
	rolesIncomplete bool
	// procedure versions that are not in the file, but whose roles the file may use
	others  []*procedure.Machine
	unbound []string // the roles already reported as having no unit
}

// reportUnknown records an error (C03) because the district file lists a procedure or version that could not be found.
// It does nothing if that item of the file already has a diagnostic.
func (c *districtCheck) reportUnknown(p *organisation.Procedure) {
	path := pathOf(p)
	if c.hasDiagnostic(path, path) {
		return
	}

	var diag *Diagnostic
	if p.Version == 0 {
		diag = c.report(path, "there is no procedure “%s”; correct the name, or put the procedure's file in the same folder",
			excerpt(p.Name))
	} else {
		diag = c.report(path, "there is no version %d of procedure “%s”; correct the name, correct or remove the version, or put the procedure's file in the same folder",
			p.Version, excerpt(p.Name))
	}
	diag.Code = "C03"
}

// checkBindings validates one procedure's entry in a district file. The entry binds the procedure's roles to units. An
// error is recorded if:
//
//   - the entry binds a role that no known version of the procedure has;
//   - a required role has no unit;
//   - a role works on the district's own cases, but is bound to a unit of another district.
func (c *districtCheck) checkBindings(entry *organisation.Procedure, machine *procedure.Machine) {
	path := pathOf(entry)
	names := c.addRoles(machine)
	for _, binding := range entry.Roles {
		// Allow a role of another version, because open cases or a planned upgrade may need it.
		if !slices.Contains(names, binding.Role) && !c.isRoleOfOtherVersion(machine.Name, binding.Role) {
			c.addError("C03", path+".roles."+binding.Role, excerpt(binding.Role)).Hint = didYouMean(binding.Role, names)
		}
	}

	// Note whether the entry already has a diagnostic, before the loop adds its own at the same path.
	entryHasDiagnostic := c.hasDiagnostic(path, path)
	for _, role := range machine.Roles {
		at, units := c.boundUnits(entry, role.Name)
		if units == nil && !machine.MayBeUnbound(role.Name) {
			// Report the role as having no units, unless an earlier diagnostic about the procedure's entry or the
			// role's binding may explain why.
			bindingHasDiagnostic := at != path && c.hasDiagnostic(at, at)
			if !entryHasDiagnostic && !bindingHasDiagnostic {
				c.reportUnbound(path, role.Name)
			}
		}
		c.checkLocal(at, machine, role.Name, units)
	}
}

// isRoleOfOtherVersion reports whether a role or department name belongs to another known version of the named
// procedure. Those versions are listed in c.others. A district file may still assign such a name to units, for example
// because open cases run an older version.
func (c *districtCheck) isRoleOfOtherVersion(procedureName, role string) bool {
	return slices.ContainsFunc(c.others, func(other *procedure.Machine) bool {
		return other.Name == procedureName && slices.Contains(bindableNames(other), role)
	})
}

// reportUnbound records an error because the district file assigns no unit to a role. Each role is reported only once
// per file. For a role such as "head@kinh_te", the error names only the department (kinh_te), because assigning the
// department to a unit covers all of its roles.
func (c *districtCheck) reportUnbound(path, role string) {
	name := role
	kind := i18n.T("role")
	if _, body := procedure.SplitRole(role); body != "" {
		name = body
		kind = i18n.T("body")
	}
	if slices.Contains(c.unbound, name) {
		return
	}

	c.unbound = append(c.unbound, name)
	c.report(path, "%s “%s” of the procedure is not bound to a unit; under roles, write “%s: [UNIT]”, "+
		"or DISTRICT:UNIT for a unit of another district", kind, name, name)
}

// addRoles records the names of a procedure's roles and departments in c.roles, so that the district file may refer to
// them. It returns those names; see [bindableNames].
func (c *districtCheck) addRoles(m *procedure.Machine) []string {
	names := bindableNames(m)
	for _, name := range names {
		c.roles[name] = true
	}
	return names
}

// bindableNames returns the names that a district can assign to units for a procedure. These are the procedure's roles
// and their departments. For example, the role "head@kinh_te" yields both "head@kinh_te" and "kinh_te".
func bindableNames(m *procedure.Machine) (names []string) {
	for _, role := range m.Roles {
		names = append(names, role.Name)
		if _, body := procedure.SplitRole(role.Name); body != "" {
			names = append(names, body)
		}
	}
	return names
}

// checkLocal checks the units to which a role is assigned. If the role works on the procedure's cases, a unit of
// another district is an error. Errors are reported at the given path in the district file.
func (c *districtCheck) checkLocal(at string, m *procedure.Machine, role string, units []string) {
	for _, unit := range units {
		isForeign := strings.Contains(unit, ":") // the format is district:unit
		if isForeign && acts(m, role) {
			c.report(at, "role “%s” owns steps or takes transitions, so it cannot be bound to “%s” of another district; name a unit of this district",
				role, unit)
		}
	}
}

// MissingDistrict returns the name of the district that a "not loaded" warning is about. Such a warning is given when a
// district file refers to another district that has not been loaded yet. For any other diagnostic, the result is "".
func (f Diagnostic) MissingDistrict() string {
	if f.Cause != causeMissingDistrict {
		return ""
	}
	return f.Args[0]
}

const causeMissingDistrict = "missing district"

// checkAnswers checks the "answers" key of a district's file, which lists the other districts that may send it
// requests. It warns about any listed district that has not been loaded. This is not an error, because that district's
// file may be loaded next.
func (c *districtCheck) checkAnswers(inForce DistrictLookup) {
	for i, district := range c.file.Answers {
		if other, _ := inForce(district); other != nil || district == c.file.District {
			continue
		}

		diag := c.report(indexPath("answers", i), "district “%s” is not loaded, so it cannot ask this district for an opinion yet; load its file, or correct the name",
			excerpt(district))
		diag.setMissingDistrict(district)
	}
}

// setMissingDistrict turns the diagnostic into a warning that a file refers to a district that is not loaded.
// [Diagnostic.MissingDistrict] then returns that district's name.
func (f *Diagnostic) setMissingDistrict(district string) {
	f.Warning = true
	f.Cause = causeMissingDistrict
	f.Args = []string{district}
}

// checkForeignUnits checks the roles that a district file assigns to units of other districts, written "district:unit".
// It warns if the other district is not loaded, does not accept requests from this district, or has no such unit. These
// are not errors, because the other district's file may be loaded next. The path parameter locates the bindings in the
// file.
func (c *districtCheck) checkForeignUnits(path string, bindings []organisation.Binding, inForce DistrictLookup) {
	for _, binding := range bindings {
		at := path + "." + binding.Role
		for _, bound := range binding.Units {
			district, unit, isForeign := strings.Cut(bound, ":")
			if !isForeign {
				continue
			}

			other, _ := inForce(district)
			if other == nil {
				c.warnOfMissingDistrict(at, district)
				continue
			}

			// Normally the other district must consent. For auditors and administrators, it is enough that the file's
			// author administers both districts. The author is not known here, so those two roles are checked when the
			// file is loaded.
			isDelegation := binding.Role == organisation.Auditor || binding.Role == organisation.Administrator
			consents := c.hasConsentOf(district, other)
			switch {
			case !consents && !isDelegation:
				c.report(at, "the district “%[1]s” does not accept cases from this district, so none will reach it; ask it to list “%[2]s” under the key answers in its own file, or choose a district in the same province",
					district, c.file.District).Warning = true
			case other.Unit(other.CurrentUnit(unit)) != nil: // the unit or its successor exists
			case consents:
				c.warnOfMissingUnit(at, district, unit, other)
			default: // the other district has not agreed, so do not list its units
				c.report(at, "“%s” has no unit “%s”", district, unit).Warning = true
			}
		}
	}
}

// hasConsentOf reports whether another district accepts work from the district whose file is being checked; see
// [organisation.View.ConsentsTo]. The district parameter names the other district, and org is its organisation.
//
// The result is always true for the file's own district, and for a district that is being merged into it.
func (c *districtCheck) hasConsentOf(district string, org *organisation.View) bool {
	if district == c.file.District || slices.Contains(c.file.Continues, district) {
		return true
	}

	own, err := (*organisation.Timeline)(nil).Preview(c.file)
	if err != nil { // such a file cannot be loaded anyway
		return false
	}
	// This district may have inherited the consent from a district that it absorbed. The new file need not mention that
	// merger, so try the current configuration as well.
	return org.ConsentsTo(c.file.District, own) || org.ConsentsTo(c.file.District, c.current)
}

// warnOfMissingDistrict warns that a role is assigned to a unit in a district that is not loaded. path locates the
// assignment in the district file. Each district is reported only once. The file's own district is never reported,
// because this file will load it.
func (c *districtCheck) warnOfMissingDistrict(path, district string) {
	isReported := slices.ContainsFunc(c.diagnostics, func(f Diagnostic) bool { return f.MissingDistrict() == district })
	if isReported || district == c.file.District {
		return
	}

	diag := c.report(path, "district “%s” is not loaded, so nobody there has this role yet; load its file, or correct the name",
		excerpt(district))
	diag.setMissingDistrict(district)
}

// warnOfMissingUnit warns that a role is assigned to a unit of another district, but that district has no such unit.
// The warning lists the valid units from org, the other district's organisation. path locates the assignment in the
// district file.
func (c *districtCheck) warnOfMissingUnit(path, district, unit string, org *organisation.View) {
	var ids []string
	for _, existing := range org.Units() {
		ids = append(ids, existing.ID)
	}

	diag := c.report(path, "“%s” has no unit “%s”; its units are: %s",
		district, unit, strings.Join(ids, ", "))
	diag.Warning = true
}

// boundUnits returns the units that the district file binds to a role of the procedure, and the path of that assignment
// in the file. If there is no assignment, it returns the path of the procedure's entry, and no units.
//
// The procedure's own assignments are searched first, and then the district-wide ones. In a role such as
// "head@kinh_te", the part after the @ is a department, called the body. Each list is searched for the whole role, and
// then for its body.
func (c *districtCheck) boundUnits(p *organisation.Procedure, role string) (path string, units []string) {
	_, body := procedure.SplitRole(role)
	scopes := [...]struct {
		prefix   string
		bindings []organisation.Binding
	}{
		{pathOf(p) + ".roles.", p.Roles},
		{"roles.", c.file.Roles},
	}

	for _, scope := range scopes {
		if i := indexOfBinding(scope.bindings, role); i >= 0 {
			return scope.prefix + role, scope.bindings[i].Units
		}
		// Try the body, if the role has one.
		if i := indexOfBinding(scope.bindings, body); i >= 0 && body != "" {
			return scope.prefix + body, organisation.UnitsOfBody(scope.bindings[i].Units, role, c.unit)
		}
	}
	return pathOf(p), nil
}

func indexOfBinding(bindings []organisation.Binding, name string) int {
	return slices.IndexFunc(bindings, func(b organisation.Binding) bool { return b.Role == name })
}

// checkDependencies warns (C42) if a procedure in the district file has a circular dependency, as when A requires the
// result of B and B requires the result of A. An applicant who has neither result can then never get one. B need not be
// listed in the file, because another district may run it.
func (c *districtCheck) checkDependencies(procedures ProcedureLookup) {
	versions := map[string]int{}
	for _, p := range c.file.Procedures {
		versions[p.Name] = p.Version
	}
	find := func(name string) *procedure.Machine {
		machine, _ := procedures(name, versions[name]) // version 0, the latest, if the file does not list the procedure
		return machine
	}

	for _, p := range c.file.Procedures {
		machine := find(p.Name)
		// Check has already reported the unknown procedure.
		if machine == nil {
			continue
		}
		for _, cycle := range machine.DependencyCycles(find) {
			c.addError("C42", pathOf(&p), cycle.Path).Warning = true
		}
	}
}

// acts reports whether people in the role work on the procedure's own cases: they can open a case, be assigned a case
// or perform a transition. Other roles only determine which unit receives a child case.
func acts(m *procedure.Machine, role string) bool {
	mayMake := func(trans *procedure.Transition) bool { return slices.Contains(trans.By, role) }
	return holds(m, role) || mayMake(m.Open) ||
		slices.ContainsFunc(m.States, func(s *procedure.State) bool {
			return slices.ContainsFunc(s.Transitions, mayMake)
		})
}

// holds reports whether a case of the procedure can be assigned to the role. That is true if the role owns a state, or
// if a state allows its cases to be forwarded to the role.
func holds(m *procedure.Machine, role string) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return s.Owner == role || slices.Contains(s.ForwardTo, role)
	})
}

// checkRoleNames catches misspelt roles in a district file. It records an error if the file gives a unit or officer a
// role that is not in c.roles, the set of known roles.
//
// Two kinds of unknown role are allowed:
//
//   - A role that the district already uses. Open cases of a removed procedure may still need it.
//   - A role that stands for a whole department or an outside office. A district may assign such a role to a unit
//     before adopting a procedure that uses the role.
func (c *districtCheck) checkRoleNames() {
	if c.rolesIncomplete { // any name could be a role of a procedure that is not known here
		return
	}

	names := slices.Sorted(maps.Keys(c.roles))
	checkName := func(path, role string) {
		if !c.roles[role] && !c.isRoleInForce(role) {
			c.addError("C03", path, excerpt(role)).Hint = didYouMean(role, names)
		}
	}

	for _, binding := range c.file.Roles {
		// Do not check the name of a department or of an office in another district. The district may assign it before
		// adopting a procedure that uses the name.
		if !c.isBody(binding) && !isAnotherOffice(binding) {
			checkName("roles."+binding.Role, binding.Role)
		}
	}

	for _, unit := range c.file.Units {
		for _, officer := range unit.Officers {
			path := "units." + unit.ID + ".officers." + officer.ID
			for i, role := range officer.Roles {
				if len(officer.Roles) == 1 { // the only item of a list has the same path as the list
					checkName(path, role)
				} else {
					checkName(indexPath(path, i), role)
				}
			}
		}
	}
}

// isAnotherOffice reports whether a role is assigned to at least one unit of another district. Such a unit is written
// "district:unit".
func isAnotherOffice(binding organisation.Binding) bool {
	return slices.ContainsFunc(binding.Units, func(unit string) bool { return strings.Contains(unit, ":") })
}

// isRoleInForce reports whether the district's current configuration already uses the role, either by assigning it to
// units district-wide or by giving it to an officer.
func (c *districtCheck) isRoleInForce(role string) bool {
	if c.current.BoundUnits("", role) != nil {
		return true
	}
	return slices.ContainsFunc(c.current.Units(), func(u organisation.Unit) bool {
		return len(u.OfficersInRole(role)) > 0
	})
}

// isBody guesses whether an item in the "roles" section of a district file names a body (a department or agency) rather
// than a role. The section can list both. For example, "finance: [economy]" assigns all the roles of the body
// "finance", such as "head@finance", to the unit "economy".
//
// The item's name counts as a body if no officer has it as a role, and the listed units have an officer with a standard
// rank such as "head".
func (c *districtCheck) isBody(binding organisation.Binding) bool {
	hasRank := false
	for _, unit := range c.file.Units {
		for _, officer := range unit.Officers {
			if slices.Contains(officer.Roles, binding.Role) {
				return false
			}
			if !hasRank && slices.Contains(binding.Units, unit.ID) {
				hasRank = slices.ContainsFunc(officer.Roles, procedure.IsRank)
			}
		}
	}
	return hasRank
}

// report records an error with the generic code C04 and a custom message, formatted as by [i18n.T]. It returns the
// recorded diagnostic, so that the caller can modify it, for example to make it a warning.
func (c *districtCheck) report(path string, msg i18n.Msg, args ...any) *Diagnostic {
	f := c.addError("C04", path)
	f.Message = i18n.Rewordable(msg, args...)
	return f
}

// pathOf returns the YAML path of a procedure in a district file, such as "procedures.permit".
func pathOf(p *organisation.Procedure) string { return "procedures." + p.Name }
