package source

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// checkStaffing checks that the district file provides officers for every role of a procedure that needs them. It also
// warns if a separation-of-duties rule leaves nobody who can act.
//
// A vacancy is an error if the file changes the procedure's version or the role's units. Otherwise it is only a
// warning, because officers do leave and cases can wait. It is always a warning if c.allowsVacancies is set.
func (c *districtCheck) checkStaffing(p *organisation.Procedure, m *procedure.Machine) {
	for _, role := range m.Roles {
		at, units := c.boundUnits(p, role.Name)
		vacant := staffingOf(m, role.Name).VacantUnits(role.Name, units, c.unit)
		if len(vacant) == 0 || c.hasDiagnostic(at, at) {
			continue
		}

		versionInForce := c.current.Version(p.Name) == p.Version
		bothInForce := versionInForce && slices.Equal(c.current.BoundUnits(p.Name, role.Name), units)
		for _, unit := range vacant {
			c.reportVacant(at, role.Name, unit, bothInForce || c.allowsVacancies)
		}
	}

	c.checkSeparation(p, m)
}

// Staffing says how many of the units that are assigned to a role must have an officer in that role: none, at least
// one, or all.
type Staffing uint8

const (
	inNoUnit  Staffing = iota // the role only selects the unit that receives a child case
	inAnyUnit                 // the role performs transitions, but is never assigned a case
	// the role is assigned cases or requests, which would wait unseen in a unit without an officer
	inEachUnit
)

// staffingOf returns how fully a role must be staffed for the procedure to work. A district may give the role to
// several units.
//
//   - If cases are assigned to the role, each of those units needs an officer with the role.
//   - If the role only performs transitions, one of the units needs such an officer.
//   - Otherwise no officer is needed.
func staffingOf(m *procedure.Machine, role string) Staffing {
	holdsCases := func(m *procedure.Machine) bool { return holds(m, role) }
	switch {
	case holdsCases(m) || slices.ContainsFunc(m.Requests, holdsCases):
		return inEachUnit
	case acts(m, role):
		return inAnyUnit
	}
	return inNoUnit
}

// VacantUnits returns the units that still need an officer with the given role. The receiver says whether all of the
// role's units, at least one, or none must have such an officer. The result is nil if that requirement is met.
//
// The units parameter lists the IDs of the role's units. The find function looks up a unit by ID. If it returns nil,
// the unit is assumed to be staffed.
func (s Staffing) VacantUnits(role string, units []string, find func(string) *organisation.Unit) []*organisation.Unit {
	var vacant []*organisation.Unit
	for _, id := range units {
		if unit := find(id); unit != nil && len(unit.OfficersInRole(role)) == 0 {
			vacant = append(vacant, unit)
		}
	}

	anotherUnitCanMove := s == inAnyUnit && len(vacant) < len(units)
	if anotherUnitCanMove || s == inNoUnit {
		return nil
	}
	return vacant
}

// reportVacant reports that a unit is assigned a role that none of its officers has. This is an error, or a warning if
// isWarning is true. path locates the assignment in the district file.
func (c *districtCheck) reportVacant(path, role string, unit *organisation.Unit, isWarning bool) {
	advice := i18n.T("add an officer with this role, or bind another unit")
	if len(unit.Officers) > 0 {
		var officers []string
		for _, officer := range unit.Officers {
			officers = append(officers, officer.ID)
		}
		advice = i18n.Rewordable("give the role to one of: %s; or bind another unit", c.file.Mention(officers...))
	}
	if isWarning {
		advice = i18n.Rewordable("%s; until then, cases sent to that unit will wait", advice)
	}

	rank, _ := procedure.SplitRole(role) // for the role "head@kinh_te", officers are listed only as "head"
	c.report(path, "nobody in unit “%s” has role “%s”; %s", unit.ID, rank, advice).Warning = isWarning
}

// unit returns the unit with the given ID in the district file, or nil.
func (c *districtCheck) unit(id string) *organisation.Unit {
	for i := range c.file.Units {
		if c.file.Units[i].ID == id {
			return &c.file.Units[i]
		}
	}
	return nil
}

// checkSeparation warns if a district has too few officers for a procedure's separation-of-duties rules. Such a rule
// (not_by) forbids the person who performed an earlier transition to perform a later one, for example to both draft and
// approve.
//
// The warning is given if only one officer can perform the later transition, and that officer can also perform the
// earlier one. A case could then get stuck. Each event is reported at most once.
func (c *districtCheck) checkSeparation(p *organisation.Procedure, m *procedure.Machine) {
	reported := map[string]bool{}
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			// If the applicant may also perform the transition, the case can proceed without the excluded officer.
			// Transitions by a parent case need no such test, because they cannot have not_by.
			applicantMayMove := slices.Contains(transition.By, procedure.ByApplicant)
			if len(transition.NotBy) == 0 || reported[transition.Event] || applicantMayMove {
				continue
			}

			officers := c.officersForTransition(p, state, transition)
			// With several officers, another officer can step in. With none, either the role is vacant or the
			// transition is not meant for officers, so not_by is not the problem.
			if len(officers) != 1 {
				continue
			}

			for _, earlier := range transition.NotBy {
				if slices.Contains(c.officersForEvent(p, m, earlier), officers[0]) {
					reported[transition.Event] = true
					c.warnOfOnlyOfficer(p, officers[0], transition.Title, titleOfEvent(m, earlier))
					break
				}
			}
		}
	}
}

// warnOfOnlyOfficer warns that a case can get stuck because too few officers share the work. A separation-of-duties
// rule may forbid one person to both draft and approve, for example. If the only officer who may approve has also
// drafted, nobody can approve.
//
// transition and earlier are the titles of the actions: in this example, "Approve" and then "Draft".
func (c *districtCheck) warnOfOnlyOfficer(p *organisation.Procedure, officer string, transition, earlier i18n.Text) {
	diag := c.report(pathOf(p), "only %s may take the transition “%s”, but may not do so after taking “%s” in the same case, so such a case would get stuck; give the role to a second officer",
		c.file.Mention(officer), transition, earlier)
	diag.Warning = true
}

// titleOfEvent returns the display title of the named event, which may be the event that opens a case. The procedure's
// list of events does not include the opening, so any name that is not in the list gets the opening's title.
func titleOfEvent(m *procedure.Machine, name string) i18n.Text {
	if event := m.Event(name); event != nil {
		return event.Title
	}
	return m.Open.Title
}

// officersForEvent returns the IDs of the officers in the district file whose roles let them perform the named event in
// any state of the procedure. The result may contain duplicates.
func (c *districtCheck) officersForEvent(p *organisation.Procedure, m *procedure.Machine, event string) []string {
	if event == procedure.OpenEvent {
		return c.officersForTransition(p, nil, m.Open)
	}

	var officers []string
	for _, state := range m.States {
		if transition := state.Transition(event); transition != nil {
			officers = append(officers, c.officersForTransition(p, state, transition)...)
		}
	}
	return officers
}

// officersForTransition returns the IDs of the officers who may perform a transition, according to their roles in the
// district file. The IDs are sorted and distinct. The parameter s is the transition's source state, or nil for the
// transition that opens a case.
func (c *districtCheck) officersForTransition(
	p *organisation.Procedure, s *procedure.State, transition *procedure.Transition,
) []string {
	var officers []string
	for _, role := range transition.By {
		if role == procedure.ByAssignee && s != nil {
			role = s.Owner
		}

		_, units := c.boundUnits(p, role)
		for _, id := range units {
			if unit := c.unit(id); unit != nil {
				officers = append(officers, unit.OfficersInRole(role)...)
			}
		}
	}

	slices.Sort(officers)
	return slices.Compact(officers)
}

// checkSuccessors records an error if a new district file removes a unit without naming a successor (with the key
// "succeeds"). The unit's open cases would otherwise have no assignee.
//
// current is the present organisation of the named district. That district is either the file's own, or one that is
// merged into it.
func (c *districtCheck) checkSuccessors(district string, current *organisation.View) {
	keptOrSucceeded := map[string]bool{}
	for _, unit := range c.file.Units {
		keptOrSucceeded[unit.ID] = true
		for _, old := range unit.Succeeds {
			keptOrSucceeded[old] = true
		}
	}

	for _, unit := range current.Units() {
		// The file may refer to a former unit by its plain ID, or as district:unit.
		qualifiedID := district + ":" + unit.ID
		if keptOrSucceeded[unit.ID] || keptOrSucceeded[qualifiedID] {
			continue
		}

		// If the unit belongs to a merged district, include that district's name in the message.
		id := unit.ID
		if district != c.file.District {
			id = qualifiedID
		}
		c.report("units",
			"unit “%[1]s” is no longer in the file; add succeeds: [\"%[1]s\"] to the unit that takes over its open cases", id)
	}
}

// DistrictLookup returns a district's current organisation, and the personal details of its officers by officer ID. The
// view is nil for an unknown district.
type DistrictLookup func(district string) (*organisation.View, map[string]organisation.Person)

// checkContinued validates the key "continues" of a district file. That key lists the former districts that this
// district replaces, for example after a merger. The rules are:
//
//   - each former district must exist, and be listed only once;
//   - if another district has already replaced it, that other district must be listed too;
//   - each of its units must be kept or have a successor;
//   - no officer ID may refer to two different people.
func (c *districtCheck) checkContinued(inForce DistrictLookup) {
	alreadyContinued := c.current.Continues()
	// Start with this district's current officers, so that each former district's officers are compared with them too.
	posts := map[string]post{}
	_, ownPeople := inForce(c.file.District)
	c.checkSharedIDs(posts, c.file.District, c.current, ownPeople)

	for i, name := range c.file.Continues {
		at := indexPath("continues", i)
		before, people := inForce(name)
		if name == c.file.District || slices.Contains(c.file.Continues[:i], name) {
			c.report(at, "remove “%s” from the key continues; that list cannot include this district itself, or the same district twice", name)
			continue
		}
		if before == nil {
			c.report(at, "there is no district “%s”; correct the name, or load its file first", name)
			continue
		}

		// A district can have only one successor. That may already be this district, from an earlier load. A different
		// successor is allowed only if this district replaces that successor too.
		successor := before.ContinuedBy()
		hasOtherSuccessor := successor != "" && successor != c.file.District
		if hasOtherSuccessor && !slices.Contains(c.file.Continues, successor) {
			c.report(at, "“%[1]s” has already been merged into “%[2]s”; write continues: [%[2]s] if that district is also being merged, or remove “%[1]s”",
				name, successor)
			continue
		}

		c.checkSuccessors(name, before)
		// Compare officer IDs only when the districts are first merged. The former district's records are frozen from
		// then on, so an officer who later changed their name would permanently look like two people with one ID.
		if !slices.Contains(alreadyContinued, name) {
			c.checkSharedIDs(posts, name, before, people)
			c.checkReusedIDs(at, name, people)
		}
	}
}

// post records the district in which an officer ID is used, and the personal details that the ID has there.
type post struct {
	district string
	organisation.Person
}

// checkSharedIDs checks that merging districts does not give two different people the same officer ID. It is called
// once for each district in the merger. The posts map holds the officers seen so far by ID, and the given district's
// officers are added to it.
//
// An ID that two districts use is an error unless both give the same non-empty name and login. The name alone is not
// enough, because many people share a name. Only the district's first clash is reported.
func (c *districtCheck) checkSharedIDs(
	posts map[string]post, district string, org *organisation.View, people map[string]organisation.Person,
) {
	for _, unit := range org.Units() {
		for _, officer := range unit.Officers {
			here := post{district, people[officer.ID]}
			earlier := posts[officer.ID]

			// An ID that occurs twice within one district is the same person.
			isShared := earlier.district != "" && earlier.district != district
			hasNameAndLogin := here.Name != "" && here.Login != ""
			isSamePerson := hasNameAndLogin && earlier.Name == here.Name && earlier.Login == here.Login
			if isShared && !isSamePerson {
				c.report("continues", "“%s” is an officer of both “%s” and “%s”; if this is one person, use the same name and login in both districts' files; if not, change the officer's id in one of those files and reload it; then load this file",
					officer.ID, earlier.district, district)
				return // the message is long, and its advice applies to the other IDs too
			}
			posts[officer.ID] = here
		}
	}
}

// checkReusedIDs prevents a merger of districts from giving an officer's ID to a different person, who would inherit
// that officer's cases and history. It records an error for such an ID in the district file. Two people count as the
// same if they have the same name or the same login.
//
// Errors are reported at path. district names the district being absorbed, and officers holds its staff by ID.
func (c *districtCheck) checkReusedIDs(path, district string, officers map[string]organisation.Person) {
	people := c.file.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		here := people[id]
		earlier := officers[id]
		if here.Name == "" || earlier.Name == "" {
			continue
		}

		namesDiffer := i18n.Fold(here.Name) != i18n.Fold(earlier.Name)
		hasSameLogin := here.Login != "" && here.Login == earlier.Login
		if namesDiffer && !hasSameLogin && !c.hasDiagnostic("continues", "continues") {
			c.report(path, "the id “%s” already belongs to the officer %s in the district “%s”; give the officer %s another id", id, earlier.Name, district, here.Name)
		}
	}
}
