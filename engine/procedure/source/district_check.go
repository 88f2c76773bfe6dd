package source

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// ProcedureLookup returns a version of a procedure, compiled and as written, or two nils if there
// is none. Version 0 asks for the latest: the file names none, or only other districts run the
// procedure and this one may need its result.
type ProcedureLookup func(name string, version int) (*procedure.Machine, *procedure.Definition)

// Check checks the file against its procedures and against the districts in force. It returns the errors and
// warnings that it finds, together with those of [District]. Some errors end the checks early, so a corrected file
// may show further faults. Among other things, it checks that:
//
//   - every role is bound, and roles that hold or move cases are bound within this district;
//   - every name is declared;
//   - the procedures have no dependency cycle (C42);
//   - every duty has an officer;
//   - every removed unit has a successor.
//
// inForce may be nil if no district is in force. The roles of the other machines are accepted
// too: open cases may still need them, or a version that is yet to be adopted.
func (d DistrictFile) Check(procedures ProcedureLookup, inForce DistrictLookup, others ...*procedure.Machine) Diagnostics {
	// The checks look the district up by its name, so they end if not even that could be read, as after a syntax
	// error. An empty name without an error does not end them, or the file would pass unchecked.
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
			// Its roles are unknown too, so checkRoleNames must not report any name as undeclared.
			check.rolesIncomplete = true
			check.reportUnknown(entry)
			continue
		}

		check.checkBindings(entry, machine)
	}

	// A district that was merged into another cannot load a file any more, so further faults would not help.
	if successor := check.current.ContinuedBy(); successor != "" {
		check.report("district", "«%[1]s» is now part of «%[2]s»; edit and load the file of «%[2]s»",
			d.District, successor)
		return check.diagnostics.sorted()
	}

	check.checkSuccessors(d.District, check.current)
	check.checkContinued(inForce)
	check.checkAnswers(inForce)
	check.checkDependencies(procedures)
	check.checkRoleNames()

	// Any error skips the remaining checks, because they could report its consequences: a misspelt role would also
	// show as a vacancy. The errors about unbound roles are exempt: those have no units for these checks to examine.
	if check.diagnostics.ErrorCount() != len(check.unbound) {
		return check.diagnostics.sorted()
	}

	for i := range d.Procedures {
		entry := &d.Procedures[i]
		// The nil test is only a safeguard, because an unknown procedure is an error and ends the checks above.
		if machine, _ := procedures(entry.Name, entry.Version); machine != nil {
			check.checkStaffing(entry, machine)
		}
	}

	check.checkForeignUnits("roles", d.Roles, inForce)
	for _, entry := range d.Procedures {
		check.checkForeignUnits(pathOf(&entry)+".roles", entry.Roles, inForce)
	}
	return check.diagnostics.sorted()
}

// newCheck returns the state in which Check begins. It has a copy of the file's faults, so that d stays as it is.
func (d DistrictFile) newCheck(inForce DistrictLookup, others []*procedure.Machine) *districtCheck {
	r := *d.reader
	r.diagnostics = slices.Clone(r.diagnostics)

	current, _ := inForce(d.District)
	// A new district has nothing in force. An empty view spares the checks their tests for nil.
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

	// Any district may use these roles and the ranks, whichever procedures it runs.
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

// CheckValidOn warns about procedures of the file whose rules do not apply to cases opened on a
// date. It returns nothing else. The warnings quote the versions in d, so set those that the file leaves out first.
func (d DistrictFile) CheckValidOn(procedures ProcedureLookup, on calendar.Date) Diagnostics {
	check := &districtCheck{reader: &reader{file: d.reader.file, positions: d.reader.positions}}
	for _, p := range d.Procedures {
		_, def := procedures(p.Name, p.Version)
		// Check reports an unknown procedure.
		if def == nil {
			continue
		}

		legal := def.Legal
		switch {
		case on < legal.From:
			diag := check.report(pathOf(&p), "version %d of «%s» takes effect on %s; no case can be opened under it before then",
				p.Version, p.Name, legal.From)
			diag.Warning = true
		case legal.To != 0 && on > legal.To: // rules without an end have no To
			diag := check.report(pathOf(&p), "version %d of «%s» was valid only until %s; use a later version",
				p.Version, p.Name, legal.To)
			diag.Warning = true
		}
	}
	return check.diagnostics.sorted()
}

// districtCheck holds the state of [DistrictFile.Check].
type districtCheck struct {
	*reader
	file            *organisation.File
	allowsVacancies bool
	current         *organisation.View   // the district as it is in force; empty for a new one
	roles           map[string]bool      // the roles and bodies that the file may name
	rolesIncomplete bool                 // a procedure was not found, or the province chooses them
	others          []*procedure.Machine // not in the file, but their roles are accepted too
	unbound         []string             // the roles that were reported as not bound
}

// reportUnknown reports a procedure that was not found, as an undeclared name.
func (c *districtCheck) reportUnknown(p *organisation.Procedure) {
	path := pathOf(p)
	if c.hasDiagnostic(path, path) {
		return
	}

	var diag *Diagnostic
	if p.Version == 0 {
		diag = c.report(path, "there is no procedure «%s»; correct the name, or put the procedure's file in the same folder",
			excerpt(p.Name))
	} else {
		diag = c.report(path, "there is no version %d of procedure «%s»; correct the name, correct or remove the version, or put the procedure's file in the same folder",
			p.Version, excerpt(p.Name))
	}
	diag.Code = "C03"
}

// checkBindings checks that the procedure's entry binds only roles and bodies that the procedure has in this or another
// version, that every role but those of other offices is bound, and that those which hold or move cases are bound
// within the district.
func (c *districtCheck) checkBindings(entry *organisation.Procedure, machine *procedure.Machine) {
	path := pathOf(entry)
	names := c.addRoles(machine)
	for _, binding := range entry.Roles {
		// A role of another version may stay bound, because open cases or a coming adoption may need it.
		if !slices.Contains(names, binding.Role) && !c.isRoleOfOtherVersion(machine.Name, binding.Role) {
			c.addError("C03", path+".roles."+binding.Role, excerpt(binding.Role)).Hint = didYouMean(binding.Role, names)
		}
	}

	// Ask before the loop, because reportUnbound adds faults at this path, and the first would hide the others.
	entryHasDiagnostic := c.hasDiagnostic(path, path)
	for _, role := range machine.Roles {
		at, units := c.boundUnits(entry, role.Name)
		if units == nil && !machine.MayBeUnbound(role.Name) {
			// An earlier fault in the entry or in the binding may be why the role has no units. If there is no binding,
			// at is the entry's own path, where the faults of this loop must not count.
			bindingHasDiagnostic := at != path && c.hasDiagnostic(at, at)
			if !entryHasDiagnostic && !bindingHasDiagnostic {
				c.reportUnbound(path, role.Name)
			}
		}
		c.checkLocal(at, machine, role.Name, units)
	}
}

// isRoleOfOtherVersion reports whether one of the other machines is a version of the named procedure that has a
// role or a body.
func (c *districtCheck) isRoleOfOtherVersion(procedureName, role string) bool {
	return slices.ContainsFunc(c.others, func(other *procedure.Machine) bool {
		return other.Name == procedureName && slices.Contains(bindableNames(other), role)
	})
}

// reportUnbound reports a role that has no unit, once for the whole file. For a role written rank@body it names the
// body, because one binding of the body serves all its ranks.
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
	c.report(path, "%s «%s» of the procedure is not bound to a unit; under roles, write «%s: [UNIT]», "+
		"or DISTRICT:UNIT for a unit of another district", kind, name, name)
}

// addRoles accepts the [bindableNames] of a procedure in the file, and returns them.
func (c *districtCheck) addRoles(m *procedure.Machine) []string {
	names := bindableNames(m)
	for _, name := range names {
		c.roles[name] = true
	}
	return names
}

// bindableNames returns the roles of a procedure and their bodies.
func bindableNames(m *procedure.Machine) (names []string) {
	for _, role := range m.Roles {
		names = append(names, role.Name)
		if _, body := procedure.SplitRole(role.Name); body != "" {
			names = append(names, body)
		}
	}
	return names
}

// checkLocal checks that a role which holds or moves cases is bound within the district.
func (c *districtCheck) checkLocal(at string, m *procedure.Machine, role string, units []string) {
	for _, unit := range units {
		isForeign := strings.Contains(unit, ":") // written district:unit
		if isForeign && acts(m, role) {
			c.report(at, "role «%s» owns steps or takes transitions, so it cannot be bound to «%s» of another district; name a unit of this district",
				role, unit)
		}
	}
}

// MissingDistrict returns the district that f warns is not loaded, or "" for any other problem.
func (f Diagnostic) MissingDistrict() string {
	if f.Cause != causeMissingDistrict {
		return ""
	}
	return f.Args[0]
}

const causeMissingDistrict = "missing district"

// checkAnswers warns about a consent to a district that is not loaded. It is no error, because that district's file
// may be loaded next.
func (c *districtCheck) checkAnswers(inForce DistrictLookup) {
	for i, district := range c.file.Answers {
		if other, _ := inForce(district); other != nil || district == c.file.District {
			continue
		}

		diag := c.report(indexPath("answers", i), "district «%s» is not loaded, so it cannot ask for an opinion yet; load its file, or correct the name",
			excerpt(district))
		diag.setMissingDistrict(district)
	}
}

// setMissingDistrict makes f a warning for which [Fault.MissingDistrict] returns district.
func (f *Diagnostic) setMissingDistrict(district string) {
	f.Warning = true
	f.Cause = causeMissingDistrict
	f.Args = []string{district}
}

// checkForeignUnits warns about bindings to a district that is not loaded or whose consent is missing, or to a unit
// that it does not have. None is an error, because that district's file may be loaded next.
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

			// To bind the auditor or the administrator to another district is to delegate. An author who administers
			// that district too needs no consent for it, so the loader, which knows the author, judges that.
			isDelegation := binding.Role == organisation.Auditor || binding.Role == organisation.Administrator
			consents := c.hasConsentOf(district, other)
			switch {
			case !consents && !isDelegation:
				c.report(at, "«%[1]s» does not accept cases from this district, so none will arrive there; it must be in the same province, or list «%[2]s» under answers in its file",
					district, c.file.District).Warning = true
			case other.Unit(other.CurrentUnit(unit)) != nil: // the unit, or its successor, exists, so nothing is wrong
			case consents:
				c.warnOfMissingUnit(at, district, unit, other)
			default: // a delegation; the units of a district that has not consented are not listed
				c.report(at, "«%s» has no unit «%s»", district, unit).Warning = true
			}
		}
	}
}

// hasConsentOf reports whether a district, whose organisation is org, consents to the one that the file describes.
func (c *districtCheck) hasConsentOf(district string, org *organisation.View) bool {
	if district == c.file.District || slices.Contains(c.file.Continues, district) {
		return true
	}

	own, err := (*organisation.Timeline)(nil).Preview(c.file)
	if err != nil { // such a file cannot be loaded
		return false
	}
	// The file need not repeat the districts that it continues already, so the organisation in force is asked too.
	return org.ConsentsTo(c.file.District, own) || org.ConsentsTo(c.file.District, c.current)
}

// warnOfMissingDistrict warns, once for each district, that a role is bound to one that is not loaded. The file's
// own district needs no warning, since this file loads it.
func (c *districtCheck) warnOfMissingDistrict(at, district string) {
	isReported := slices.ContainsFunc(c.diagnostics, func(f Diagnostic) bool { return f.MissingDistrict() == district })
	if isReported || district == c.file.District {
		return
	}

	diag := c.report(at, "district «%s» is not loaded, so nobody there has this role yet; load its file, or correct the name",
		excerpt(district))
	diag.setMissingDistrict(district)
}

// warnOfMissingUnit warns that a role is bound to a unit that another district does not have. org is the
// organisation of that district.
func (c *districtCheck) warnOfMissingUnit(at, district, unit string, org *organisation.View) {
	var ids []string
	for _, existing := range org.Units() {
		ids = append(ids, existing.ID)
	}

	diag := c.report(at, "«%s» has no unit «%s»; its units are: %s",
		district, unit, strings.Join(ids, ", "))
	diag.Warning = true
}

// boundUnits returns the path of a role's binding and its units. A binding under the procedure overrides the
// district's. In either place, the binding of a role overrides that of its body. For a role without a binding it
// returns the path of the procedure and no units.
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
		// A role that is not written rank@body has the body "", which must not match a binding with an empty key.
		if i := indexOfBinding(scope.bindings, body); i >= 0 && body != "" {
			return scope.prefix + body, organisation.UnitsOfBody(scope.bindings[i].Units, role, c.unit)
		}
	}
	return pathOf(p), nil
}

// indexOfBinding returns the index of the binding of a role or a body, or -1.
func indexOfBinding(bindings []organisation.Binding, name string) int {
	return slices.IndexFunc(bindings, func(b organisation.Binding) bool { return b.Role == name })
}

// checkDependencies warns about dependency cycles (C42), including cycles through procedures
// that only other districts run.
func (c *districtCheck) checkDependencies(procedures ProcedureLookup) {
	versions := map[string]int{}
	for _, p := range c.file.Procedures {
		versions[p.Name] = p.Version
	}
	find := func(name string) *procedure.Machine {
		machine, _ := procedures(name, versions[name]) // 0, the latest, for one that is not in the file
		return machine
	}

	for _, p := range c.file.Procedures {
		machine := find(p.Name)
		// Check has reported an unknown procedure already.
		if machine == nil {
			continue
		}
		for _, cycle := range machine.DependencyCycles(find) {
			c.addError("C42", pathOf(&p), cycle.Path).Warning = true
		}
	}
}

// acts reports whether a role holds or moves cases of the procedure. Other roles only
// determine where a child case goes.
func acts(m *procedure.Machine, role string) bool {
	mayMake := func(trans *procedure.Transition) bool { return slices.Contains(trans.By, role) }
	return holds(m, role) || mayMake(m.Open) ||
		slices.ContainsFunc(m.States, func(s *procedure.State) bool { return slices.ContainsFunc(s.Transitions, mayMake) })
}

// holds reports whether a unit can hold a case of the procedure in this role.
func holds(m *procedure.Machine, role string) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return s.Owner == role || slices.Contains(s.ForwardTo, role)
	})
}

// checkRoleNames checks that every role that the district binds or gives to an officer is among c.roles, which has
// those of the procedures and those that any district may use. One that is in force may stay, for the cases of a
// procedure that was dropped. A district may also name its bodies before any procedure needs them.
func (c *districtCheck) checkRoleNames() {
	if c.rolesIncomplete { // any name could be a role of the procedure that was not found
		return
	}

	names := slices.Sorted(maps.Keys(c.roles))
	checkName := func(path, role string) {
		switch {
		case c.roles[role]:
		case role == organisation.ListKeeper:
			diag := c.report(path, "the role «%s» was removed together with stored external cases; delete it here", role)
			diag.Warning = c.isRoleInForce(role) // so that the file of an upgraded district still loads
		case !c.isRoleInForce(role):
			c.addError("C03", path, excerpt(role)).Hint = didYouMean(role, names)
		}
	}

	for _, binding := range c.file.Roles {
		// A district binds a body or another office once, possibly before it adopts a procedure that names it.
		if !c.isBody(binding) && !isAnotherOffice(binding) {
			checkName("roles."+binding.Role, binding.Role)
		}
	}

	for _, unit := range c.file.Units {
		for _, officer := range unit.Officers {
			path := "units." + unit.ID + ".officers." + officer.ID
			for i, role := range officer.Roles {
				if len(officer.Roles) == 1 { // the only item of a list has the path of the list
					checkName(path, role)
				} else {
					checkName(indexPath(path, i), role)
				}
			}
		}
	}
}

// isAnotherOffice reports whether a binding names a unit of another district, which is written DISTRICT:UNIT.
func isAnotherOffice(binding organisation.Binding) bool {
	return slices.ContainsFunc(binding.Units, func(unit string) bool { return strings.Contains(unit, ":") })
}

// isRoleInForce reports whether the district, as it is in force, binds a role or gives it to an officer.
func (c *districtCheck) isRoleInForce(role string) bool {
	if c.current.BoundUnits("", role) != nil {
		return true
	}
	return slices.ContainsFunc(c.current.Units(), func(u organisation.Unit) bool {
		return len(u.OfficersInRole(role)) > 0
	})
}

// isBody reports whether a binding can be that of a body: somebody in its units has a rank, and nobody has its
// name as a role.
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

// report records a C04 at path with a message of its own, formatted as by i18n.T.
func (c *districtCheck) report(path string, msg i18n.Msg, args ...any) *Diagnostic {
	f := c.addError("C04", path)
	f.Message = i18n.Rewordable(msg, args...)
	return f
}

// pathOf returns the path of a procedure in a district file.
func pathOf(p *organisation.Procedure) string { return "procedures." + p.Name }
