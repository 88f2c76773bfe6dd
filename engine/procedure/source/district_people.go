package source

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// checkStaffing checks that every duty of the procedure has an officer who can do it. A
// vacancy is an error if the file introduces the version or the binding. If both are already
// in force, it is a warning: officers do leave, and cases can wait.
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

// Staffing says which of the units that are bound to a role need an officer in that role.
type Staffing uint8

const (
	inNoUnit   Staffing = iota // the role only says where a child case goes
	inAnyUnit                  // it only makes moves
	inEachUnit                 // it holds cases or requests, which would wait unseen in a vacant unit
)

// staffingOf returns the staffing that a role of a procedure needs.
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

// VacantUnits returns those of a role's units that need an officer in it, and have none. A unit that find does not know
// is taken to have one.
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

// reportVacant reports that no officer of a unit has a role that is bound to it.
func (c *districtCheck) reportVacant(at, role string, unit *organisation.Unit, isWarning bool) {
	advice := i18n.T("add an officer with this role, or bind another unit")
	if len(unit.Officers) > 0 {
		var officers []string
		for _, officer := range unit.Officers {
			officers = append(officers, officer.ID)
		}
		advice = i18n.Rewordable("give the role to one of: %s; or bind another unit", c.file.Mention(officers...))
	}
	if isWarning {
		advice = i18n.Rewordable("%s; until then, cases sent there will wait", advice)
	}

	rank, _ := procedure.SplitRole(role) // people have only the rank
	c.report(at, "nobody in unit «%s» has role «%s»; %s", unit.ID, rank, advice).Warning = isWarning
}

// unit returns the unit of the file with this ID, or nil.
func (c *districtCheck) unit(id string) *organisation.Unit {
	for i := range c.file.Units {
		if c.file.Units[i].ID == id {
			return &c.file.Units[i]
		}
	}
	return nil
}

// checkSeparation warns about a move with not_by that only one officer can make, if that officer can also make the
// earlier move, after which no officer would be left for it. An event gets one warning, however many states have it.
func (c *districtCheck) checkSeparation(p *organisation.Procedure, m *procedure.Machine) {
	reported := map[string]bool{}
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			// If the applicant may make the move too, the case can go on without the barred officer. A move of the
			// parent case needs no such test, because it cannot have not_by.
			applicantMayMove := slices.Contains(transition.By, procedure.ByApplicant)
			if len(transition.NotBy) == 0 || reported[transition.Event] || applicantMayMove {
				continue
			}

			officers := c.officersForTransition(p, state, transition)
			// With several officers, another can step in. With none, the trouble is a vacancy or a move that no officer
			// makes, and not the separation of duties.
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

// warnOfOnlyOfficer warns that the only officer who may make a move is barred from it after making an earlier one.
func (c *districtCheck) warnOfOnlyOfficer(p *organisation.Procedure, officer string, transition, earlier i18n.Text) {
	diag := c.report(pathOf(p), "only %s may take the transition «%s», so nobody can take it in a case where that officer also did «%s»; add another officer",
		c.file.Mention(officer), transition, earlier)
	diag.Warning = true
}

// titleOfEvent returns the title of an event that not_by names, which may be the opening.
func titleOfEvent(m *procedure.Machine, name string) i18n.Text {
	if event := m.Event(name); event != nil {
		return event.Title
	}
	return m.Open.Title
}

// officersForEvent returns the officers who may make an event in some state.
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

// officersForTransition returns the officers whose roles allow them to make a move, sorted. s is nil
// for the opening.
func (c *districtCheck) officersForTransition(p *organisation.Procedure, s *procedure.State, transition *procedure.Transition) []string {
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

// checkSuccessors reports units of this district, or of one that it continues, that the file
// removes without a successor. Their open cases would have no holder.
func (c *districtCheck) checkSuccessors(district string, before *organisation.View) {
	keptOrSucceeded := map[string]bool{}
	for _, unit := range c.file.Units {
		keptOrSucceeded[unit.ID] = true
		for _, old := range unit.Succeeds {
			keptOrSucceeded[old] = true
		}
	}

	for _, unit := range before.Units() {
		// The file may name a former unit by its plain ID, or as district:unit.
		qualifiedID := district + ":" + unit.ID
		if keptOrSucceeded[unit.ID] || keptOrSucceeded[qualifiedID] {
			continue
		}

		// The message names a unit of a continued district in full, to show whose unit it was.
		id := unit.ID
		if district != c.file.District {
			id = qualifiedID
		}
		c.report("units",
			"unit «%[1]s» is no longer in the file; add succeeds: [\"%[1]s\"] to the unit that takes over its open cases", id)
	}
}

// DistrictLookup returns the organisation that a district has in force and the personal
// details of its officers. The view is nil for an unknown district.
type DistrictLookup func(district string) (*organisation.View, map[string]organisation.Person)

// checkContinued checks the districts that this one continues. Each must exist, and any other district that continues
// it must be continued by this one too. Each of its units needs a successor, and no two people may share an ID.
func (c *districtCheck) checkContinued(inForce DistrictLookup) {
	alreadyContinued := c.current.Continues()
	// Begin with this district's officers in force, so that each continued district is compared with them too.
	posts := map[string]post{}
	_, ownPeople := inForce(c.file.District)
	c.checkSharedIDs(posts, c.file.District, c.current, ownPeople)

	for i, name := range c.file.Continues {
		at := indexPath("continues", i)
		before, people := inForce(name)
		if name == c.file.District || slices.Contains(c.file.Continues[:i], name) {
			c.report(at, "remove «%s» from continues, which cannot list this district itself, or the same district twice", name)
			continue
		}
		if before == nil {
			c.report(at, "there is no district «%s»; correct the name, or load its file first", name)
			continue
		}

		// A district can have only one successor, which may be this one, from an earlier load. Another successor is
		// no obstacle if this district continues that one too.
		successor := before.ContinuedBy()
		hasOtherSuccessor := successor != "" && successor != c.file.District
		if hasOtherSuccessor && !slices.Contains(c.file.Continues, successor) {
			c.report(at, "«%[1]s» has already been merged into «%[2]s»; write continues: [%[2]s] if that district is also being merged, or remove «%[1]s»",
				name, successor)
			continue
		}

		c.checkSuccessors(name, before)
		// The IDs of a district are checked only by the load that merges it. After that its file cannot be loaded any
		// more, so a later change to a person's name or login here would cause a clash that could not be mended there.
		if !slices.Contains(alreadyContinued, name) {
			c.checkSharedIDs(posts, name, before, people)
			c.checkReusedIDs(at, name, people)
		}
	}
}

// post is an officer's district and personal details there.
type post struct {
	district string
	organisation.Person
}

// checkSharedIDs adds the officers of a district to posts. An ID must mean one person in all
// logs of a ward, so it reports an ID that two districts use, unless both give the same name
// and login. A name alone proves nothing, because many people share one. It stops at the first such ID.
func (c *districtCheck) checkSharedIDs(
	posts map[string]post, district string, org *organisation.View, people map[string]organisation.Person,
) {
	for _, unit := range org.Units() {
		for _, officer := range unit.Officers {
			here := post{district, people[officer.ID]}
			earlier := posts[officer.ID]

			// An ID that comes up again within one district is the same person.
			isShared := earlier.district != "" && earlier.district != district
			hasNameAndLogin := here.Name != "" && here.Login != ""
			isSamePerson := hasNameAndLogin && earlier.Name == here.Name && earlier.Login == here.Login
			if isShared && !isSamePerson {
				c.report("continues", "«%s» is an officer of both «%s» and «%s»; if this is one person, use the same name and login in both files; if not, reload one of them with a different id; then load this file",
					officer.ID, earlier.district, district)
				return // one such long message explains the remedy for the other IDs too
			}
			posts[officer.ID] = here
		}
	}
}

// checkReusedIDs reports an ID that the file gives to a different person than a newly
// continued district did. That person would inherit the other's cases and history.
func (c *districtCheck) checkReusedIDs(at, district string, before map[string]organisation.Person) {
	people := c.file.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		here := people[id]
		earlier := before[id]
		if here.Name == "" || earlier.Name == "" {
			continue
		}

		namesDiffer := i18n.Fold(here.Name) != i18n.Fold(earlier.Name)
		hasSameLogin := here.Login != "" && here.Login == earlier.Login
		if namesDiffer && !hasSameLogin && !c.hasDiagnostic("continues", "continues") {
			c.report(at, "the id «%s» already belongs to %s in «%s»; give %s another id", id, earlier.Name, district, here.Name)
		}
	}
}
