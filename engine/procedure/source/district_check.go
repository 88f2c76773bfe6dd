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

// Check checks the file against its procedures and against the districts in force. It returns all
// errors and warnings, including those of [District]. It checks that:
//
//   - every role is bound, and roles that hold or move cases are bound within this district;
//   - every name is declared;
//   - tightened allowances are no longer than the procedure's, and still fit the designed path (C35);
//   - the procedures have no dependency cycle (C42);
//   - every duty has an officer;
//   - every removed unit has a successor.
//
// inForce may be nil if no district is in force. The roles of the other machines are accepted
// too: open cases may still need them, or a version that is yet to be adopted.
func (d DistrictFile) Check(procedures ProcedureLookup, inForce DistrictLookup, others ...*procedure.Machine) Faults {
	r, f := new(*d.reader), d.File
	r.faults = slices.Clone(r.faults) // leave d as it is
	if r.faults.ErrorCount() > 0 && f.District == "" {
		return r.faults.sorted()
	}
	if inForce == nil {
		inForce = func(string) (*organisation.View, map[string]organisation.Person) { return nil, nil }
	}
	c := &districtCheck{reader: r, file: f, others: others, roles: map[string]bool{
		organisation.Auditor: true, organisation.Administrator: true, organisation.ListKeeper: true, organisation.ListReader: true,
	}}
	c.allowsVacancies = d.AllowsVacancies
	if c.current, _ = inForce(f.District); c.current == nil {
		c.current = new(organisation.View)
	}
	c.roles[deskRole] = true
	for _, rank := range procedure.Ranks {
		c.roles[rank.Name] = true
	}
	for _, m := range others {
		c.addRoles(m)
	}
	for i := range f.Procedures {
		p := &f.Procedures[i]
		m, d := procedures(p.Name, p.Version)
		if m == nil {
			c.rolesIncomplete = true
			c.reportUnknown(p)
			continue
		}
		c.checkBindings(p, m)
		c.checkTightened(p, m, d)
	}
	if by := c.current.ContinuedBy(); by != "" {
		c.report("district", "«%[1]s» is now part of «%[2]s»; edit and load the file of «%[2]s»", f.District, by)
		return r.faults.sorted()
	}
	c.checkSuccessors(f.District, c.current)
	c.checkContinued(inForce)
	c.checkAnswers(inForce)
	c.checkDependencies(procedures)
	c.checkRoleNames()
	if r.faults.ErrorCount() == len(c.unbound) { // otherwise these checks would repeat an earlier fault
		for i := range f.Procedures {
			if m, _ := procedures(f.Procedures[i].Name, f.Procedures[i].Version); m != nil {
				c.checkStaffing(&f.Procedures[i], m)
			}
		}
		c.checkForeignUnits("roles", f.Roles, inForce)
		for _, p := range f.Procedures {
			c.checkForeignUnits(pathOf(&p)+".roles", p.Roles, inForce)
		}
	}
	return r.faults.sorted()
}

// CheckValidOn warns about procedures of the file whose rules do not apply to cases opened on a
// date. It returns nothing else.
func (d DistrictFile) CheckValidOn(procedures ProcedureLookup, on calendar.Date) Faults {
	c := &districtCheck{reader: &reader{file: d.reader.file, positions: d.reader.positions}}
	for _, p := range d.Procedures {
		_, def := procedures(p.Name, p.Version)
		if def == nil {
			continue
		}
		switch path, l := pathOf(&p), def.Legal; {
		case on < l.From:
			f := c.report(path, "version %d of «%s» takes effect on %s, and no case opens under it before; load this file for that date", p.Version, p.Name, l.From)
			f.Warning, f.Cause = true, causeEarly
		case l.To != 0 && on > l.To:
			c.report(path, "version %d of «%s» was valid only until %s; use a later version", p.Version, p.Name, l.To).Warning = true
		}
	}
	return c.faults.sorted()
}

// districtCheck holds the state of [DistrictFile.Check].
type districtCheck struct {
	*reader
	file            *organisation.File
	allowsVacancies bool
	current         *organisation.View // the district as it is in force; empty for a new one
	roles           map[string]bool    // of all its procedures
	rolesIncomplete bool               // a procedure was not found, so roles may be missing
	others          []*procedure.Machine
	unbound         []string // the roles that were reported as not bound
}

// reportUnknown reports a procedure that was not found, as an undeclared name.
func (c *districtCheck) reportUnknown(p *organisation.Procedure) {
	switch path := pathOf(p); {
	case c.hasFault(path, path):
	case p.Version == 0:
		c.report(path, "there is no procedure «%s»; correct the name, or put the procedure's file in the same folder", excerpt(p.Name)).Code = "C03"
	default:
		c.report(path, "there is no version %d of procedure «%s»; correct the name, correct or remove the version, or put the procedure's file in the same folder", p.Version, excerpt(p.Name)).Code = "C03"
	}
}

// checkBindings checks the bindings of one procedure's roles.
func (c *districtCheck) checkBindings(p *organisation.Procedure, m *procedure.Machine) {
	path := pathOf(p)
	names := c.addRoles(m)
	for _, b := range p.Roles {
		inOtherVersion := func(o *procedure.Machine) bool { return o.Name == m.Name && slices.Contains(bindableNames(o), b.Role) }
		if !slices.Contains(names, b.Role) && !slices.ContainsFunc(c.others, inOtherVersion) {
			c.fault("C03", path+".roles."+b.Role, excerpt(b.Role)).Hint = didYouMean(b.Role, names)
		}
	}
	isFaulty := c.hasFault(path, path) // which may be why a binding is missing
	for _, role := range m.Roles {
		at, units := c.boundUnits(p, role.Name)
		name, kind := role.Name, i18n.T("role")
		if _, body := procedure.SplitRole(name); body != "" {
			name, kind = body, i18n.T("body")
		}
		if units == nil && !isFaulty && (at == path || !c.hasFault(at, at)) && !slices.Contains(c.unbound, name) {
			c.unbound = append(c.unbound, name)
			c.report(path, "%s «%s» of the procedure is not bound to a unit; bind it under roles", kind, name)
		}
		c.checkLocal(at, m, role.Name, units)
	}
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
	for _, u := range units {
		if strings.Contains(u, ":") && acts(m, role) {
			c.report(at, "role «%s» holds or moves cases, so it cannot be bound to «%s» of another district; name a unit of this district", role, u)
		}
	}
}

// MissingDistrict returns the district that f warns is not loaded, or "" for any other problem.
func (f Fault) MissingDistrict() string {
	if f.Cause != causeMissingDistrict {
		return ""
	}
	return f.Args[0]
}

// IsEarly reports whether f warns of a procedure that takes effect only after its district file.
func (f Fault) IsEarly() bool { return f.Cause == causeEarly }

const (
	causeMissingDistrict = "missing district"
	causeEarly           = "early"
)

// checkAnswers warns about a consent to a district that is not loaded. It is no error, because that district's file
// may be loaded next.
func (c *districtCheck) checkAnswers(inForce DistrictLookup) {
	for i, district := range c.file.Answers {
		if other, _ := inForce(district); other != nil || district == c.file.District {
			continue
		}
		f := c.report(indexPath("answers", i), "district «%s» is not loaded, so it cannot ask for an opinion yet; load its file, or correct the name", excerpt(district))
		f.Warning = true
		f.Cause = causeMissingDistrict
		f.Args = []string{district}
	}
}

// checkForeignUnits warns about bindings to a district that is not loaded, or to a unit that it
// does not have. Neither is an error, because that district's file may be loaded next.
func (c *districtCheck) checkForeignUnits(path string, bindings []organisation.Binding, inForce DistrictLookup) {
	for _, b := range bindings {
		for _, bound := range b.Units {
			district, unit, elsewhere := strings.Cut(bound, ":")
			if !elsewhere {
				continue
			}
			other, _ := inForce(district)
			isReported := slices.ContainsFunc(c.faults, func(f Fault) bool { return f.MissingDistrict() == district })
			if other == nil && district != c.file.District && !isReported {
				f := c.report(path+"."+b.Role, "district «%s» is not loaded, so nobody there has this role yet; load its file, or correct the name", excerpt(district))
				f.Warning = true
				f.Cause = causeMissingDistrict
				f.Args = []string{district}
			}
			if other == nil || other.Unit(other.CurrentUnit(unit)) != nil {
				continue
			}
			var ids []string
			for _, u := range other.Units() {
				ids = append(ids, u.ID)
			}
			c.report(path+"."+b.Role, "«%s» has no unit «%s», so cases would go to the first unit there that has the role; its units are: %s", district, unit, strings.Join(ids, ", ")).Warning = true
		}
	}
}

// boundUnits returns the path of a role's binding and its units. A binding under the procedure
// overrides the district's, and that of a role the one of its body.
func (c *districtCheck) boundUnits(p *organisation.Procedure, role string) (string, []string) {
	_, body := procedure.SplitRole(role)
	for i, bindings := range [...][]organisation.Binding{p.Roles, c.file.Roles} {
		path := [...]string{pathOf(p) + ".roles.", "roles."}[i]
		if j := slices.IndexFunc(bindings, func(b organisation.Binding) bool { return b.Role == role }); j >= 0 {
			return path + role, bindings[j].Units
		}
		if j := slices.IndexFunc(bindings, func(b organisation.Binding) bool { return b.Role == body }); j >= 0 && body != "" {
			return path + body, organisation.UnitsOfBody(bindings[j].Units, role, c.unit)
		}
	}
	return pathOf(p), nil
}

// checkDependencies warns about dependency cycles (C42), including cycles through procedures
// that only other districts run.
func (c *districtCheck) checkDependencies(procedures ProcedureLookup) {
	versions := map[string]int{}
	for _, p := range c.file.Procedures {
		versions[p.Name] = p.Version
	}
	find := func(name string) *procedure.Machine {
		m, _ := procedures(name, versions[name])
		return m
	}
	for _, p := range c.file.Procedures {
		if m := find(p.Name); m != nil {
			for _, x := range m.DependencyCycles(find) {
				c.fault("C42", pathOf(&p), x.Path).Warning = true
			}
		}
	}
}

// acts reports whether a role holds or moves cases of the procedure. Other roles only
// determine where a child case goes.
func acts(m *procedure.Machine, role string) bool {
	mayMake := func(mv *procedure.Move) bool { return slices.Contains(mv.By, role) }
	return holds(m, role) || mayMake(m.Open) ||
		slices.ContainsFunc(m.States, func(s *procedure.State) bool { return slices.ContainsFunc(s.Moves, mayMake) })
}

// holds reports whether a unit can hold a case of the procedure in this role.
func holds(m *procedure.Machine, role string) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return s.Owner == role || slices.Contains(s.ForwardTo, role) })
}

// checkTightened checks the tightened allowances of one procedure.
func (c *districtCheck) checkTightened(p *organisation.Procedure, m *procedure.Machine, d *procedure.Definition) {
	valid := len(p.Within) > 0
	for _, t := range p.Within {
		at := pathOf(p) + ".within." + t.Name
		if c.hasFault(at, at) {
			valid = false
			continue
		}
		allowance, fixed, known := allowanceOf(m, t.Name)
		switch {
		case !known:
			c.fault("C03", at, excerpt(t.Name)).Hint = didYouMean(t.Name, tightenableNames(m))
		case fixed:
			c.report(at, "a district cannot tighten the limit of «%s» (it is a wait, an until limit or a text); remove it", t.Name)
		case !isTighter(t.Items, allowance.Limits):
			f := c.report(at, "allowance of «%s» is looser than the procedure; remove it or lower it", t.Name)
			if len(t.Items) > 0 && t.Items[0].Limit.Unit.Kind() != allowance.Limits[0].Limit.Unit.Kind() {
				f.Message = i18n.T("%v, in the same unit as the procedure: days and hours are never converted", f.Message)
			}
		default:
			continue
		}
		valid = false
	}
	if valid && d != nil {
		c.checkDesignedPaths(p, d)
	}
}

// allowanceOf returns the allowance of a clock or state. fixed is true if a district may not
// tighten it, and known is false if there is no such name.
func allowanceOf(m *procedure.Machine, name string) (a procedure.Allowance, fixed, known bool) {
	if k := m.Clock(name); k != nil {
		a, known = k.Within, true
	} else if s := m.State(name); s != nil {
		a, fixed, known = s.Within, !s.Works(), true
	}
	for _, l := range a.Limits {
		fixed = fixed || l.Limit.Until != "" || l.Limit.IsRest
	}
	return a, fixed || len(a.Limits) == 0, known
}

// tightenableNames returns the names of the clocks and working states.
func tightenableNames(m *procedure.Machine) []string {
	var names []string
	for _, k := range m.Clocks {
		names = append(names, k.Name)
	}
	for _, s := range m.States {
		if s.Works() {
			names = append(names, s.Name)
		}
	}
	return names
}

// isTighter reports whether each item has the same guard as the limit at its index and is
// never due later.
func isTighter(items []organisation.TightenedLimit, limits []procedure.GuardedLimit) bool {
	if len(items) != len(limits) {
		return false
	}
	for i, l := range limits {
		when := ""
		if l.When != nil {
			when = l.When.Source
		}
		if items[i].When != when || !neverLater(items[i].Limit, l.Limit.Limit) {
			return false
		}
	}
	return true
}

// neverLater reports whether a is never due later than b. It must be of the same kind, with no
// larger number and no earlier cut-off, since a later cut-off lets more cases start counting
// today.
func neverLater(a, b calendar.Limit) bool {
	if a.Unit.Kind() != b.Unit.Kind() {
		return false
	}
	switch {
	case a.Unit == calendar.SameDay && b.Unit != calendar.SameDay:
		return true
	case a.Unit != b.Unit:
		return false
	case a.Unit != calendar.SameDay && a.N > b.N:
		return false
	}
	return cutOffRank(a) >= cutOffRank(b)
}

// cutOffRank returns the cut-off in minutes after midnight. No cut-off ranks as the latest.
func cutOffRank(l calendar.Limit) int {
	switch l.CutOff {
	case 0:
		return 24 * 60
	case calendar.CutOffMidnight:
		return 0
	}
	return l.CutOff
}

// checkDesignedPaths compiles the procedure with its tightened allowances and reports the C35
// faults that it did not have before.
func (c *districtCheck) checkDesignedPaths(p *organisation.Procedure, d *procedure.Definition) {
	before := designedPathFaults(d)
	short := *d
	short.Clocks = slices.Clone(d.Clocks)
	short.States = slices.Clone(d.States)
	for _, t := range p.Within {
		var within procedure.AllowanceDef
		for _, i := range t.Items {
			within.Limits = append(within.Limits, procedure.LimitDef{When: i.When, Limit: procedure.Limit{Limit: i.Limit}})
		}
		for i := range short.Clocks {
			if short.Clocks[i].Name == t.Name {
				short.Clocks[i].Within = within
			}
		}
		for i := range short.States {
			if short.States[i].Name == t.Name {
				short.States[i].Within = within
			}
		}
	}
	for _, f := range designedPathFaults(&short) {
		same := func(o procedure.Fault) bool {
			return o.Path == f.Path && o.Warning == f.Warning && slices.Equal(o.Args, f.Args)
		}
		if slices.ContainsFunc(before, same) {
			continue
		}
		at := pathOf(p) + ".within"
		if name := lastKey(strings.TrimSuffix(f.Path, ".within")); c.positions[at+"."+name] != (Position{}) {
			at += "." + name
		}
		c.fault("C35", at, f.Args...).Warning = f.Warning
	}
}

// designedPathFaults returns the C35 faults of d. They do not depend on its children.
func designedPathFaults(d *procedure.Definition) []procedure.Fault {
	_, faults := procedure.Compile(d, nil)
	return slices.DeleteFunc(faults, func(f procedure.Fault) bool { return f.Code != "C35" })
}

// checkRoleNames checks that every role that the district binds or gives to an officer belongs
// to one of its procedures. One that is in force may stay, for the cases of a procedure that was dropped.
// A district may also name its bodies before any procedure needs them.
func (c *districtCheck) checkRoleNames() {
	if c.rolesIncomplete {
		return
	}
	names := slices.Sorted(maps.Keys(c.roles))
	isInForce := func(role string) bool {
		return c.current.BoundUnits("", role) != nil ||
			slices.ContainsFunc(c.current.Units(), func(u organisation.Unit) bool { return len(u.OfficersInRole(role)) > 0 })
	}
	check := func(path, role string) {
		if !c.roles[role] && !isInForce(role) {
			c.fault("C03", path, excerpt(role)).Hint = didYouMean(role, names)
		}
	}
	for _, b := range c.file.Roles {
		if !c.isBody(b) {
			check("roles."+b.Role, b.Role)
		}
	}
	for _, u := range c.file.Units {
		for _, o := range u.Officers {
			path := "units." + u.ID + ".officers." + o.ID
			for i, role := range o.Roles {
				if len(o.Roles) == 1 {
					check(path, role)
				} else {
					check(indexPath(path, i), role)
				}
			}
		}
	}
}

// isBody reports whether a binding can be that of a body: somebody in its units has a rank, and nobody has its name as a role.
func (c *districtCheck) isBody(b organisation.Binding) bool {
	hasRank := false
	for _, u := range c.file.Units {
		for _, o := range u.Officers {
			if slices.Contains(o.Roles, b.Role) {
				return false
			}
			hasRank = hasRank || slices.Contains(b.Units, u.ID) && slices.ContainsFunc(o.Roles, procedure.IsRank)
		}
	}
	return hasRank
}

// report records a C04 at path with a message of its own, formatted as by i18n.T.
func (c *districtCheck) report(path string, msg i18n.Msg, args ...any) *Fault {
	f := c.fault("C04", path)
	f.Message = i18n.T(msg, args...)
	return f
}

// pathOf returns the path of a procedure in a district file.
func pathOf(p *organisation.Procedure) string { return "procedures." + p.Name }
