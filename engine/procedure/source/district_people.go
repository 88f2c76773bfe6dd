package source

import (
	"maps"
	"slices"
	"strings"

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
		vacant := VacantUnits(m, role.Name, units, c.unit)
		if len(vacant) == 0 || c.hasFault(at, at) {
			continue
		}
		inForce := c.current.Version(p.Name) == p.Version && slices.Equal(c.current.BoundUnits(p.Name, role.Name), units)
		for _, u := range vacant {
			c.reportVacant(at, role.Name, u, inForce || c.allowsVacancies)
		}
	}
	c.checkSeparation(p, m)
}

// VacantUnits returns those of a role's units in which nobody has it. It returns none if the role
// has no work, or another unit can make its moves. find returns a unit by its id, or nil.
func VacantUnits(m *procedure.Machine, role string, units []string, find func(string) *organisation.Unit) (vacant []*organisation.Unit) {
	for _, id := range units {
		if u := find(id); u != nil && len(u.OfficersInRole(role)) == 0 {
			vacant = append(vacant, u)
		}
	}
	if slices.ContainsFunc(m.Opinions, func(opinion *procedure.Machine) bool { return holds(opinion, role) }) {
		return vacant
	}
	if len(vacant) < len(units) && !holds(m, role) || !acts(m, role) {
		return nil
	}
	return vacant
}

// reportVacant reports that no officer of u has a role that is bound to it.
func (c *districtCheck) reportVacant(at, role string, u *organisation.Unit, inForce bool) {
	role, _ = procedure.SplitRole(role) // people have only the rank
	advice := i18n.T("add an officer with this role, or bind another unit")
	if len(u.Officers) > 0 {
		var officers []string
		for _, o := range u.Officers {
			officers = append(officers, c.file.DisplayName(o.ID))
		}
		advice = i18n.T("give the role to one of: %s; or bind another unit", strings.Join(officers, ", "))
	}
	if inForce {
		advice = i18n.T("%s; until then, cases sent there will wait", advice)
	}
	c.report(at, "nobody in unit «%s» has role «%s»; %s", u.ID, role, advice).Warning = inForce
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

// checkSeparation warns about a move with not_by that only one officer can make, if that
// officer can also make the earlier move. Nobody would be left to continue such a case.
func (c *districtCheck) checkSeparation(p *organisation.Procedure, m *procedure.Machine) {
	reported := map[string]bool{}
	for _, s := range m.States {
		for _, mv := range s.Moves {
			if len(mv.NotBy) == 0 || reported[mv.Event] || slices.Contains(mv.By, procedure.ByApplicant) {
				continue
			}
			officers := c.officersForMove(p, s, mv)
			for _, event := range mv.NotBy {
				if len(officers) != 1 || !slices.Contains(c.officersForEvent(p, m, event), officers[0]) {
					continue
				}
				reported[mv.Event] = true
				first := m.Open.Title
				if e := m.Event(event); e != nil {
					first = e.Title
				}
				who := c.file.DisplayName(officers[0])
				c.report(pathOf(p), "only %s may make the move «%s», so nobody can make it in a case where they also did «%s»; add another officer", who, mv.Title, first).Warning = true
				break
			}
		}
	}
}

// officersForEvent returns the officers who may make an event in some state.
func (c *districtCheck) officersForEvent(p *organisation.Procedure, m *procedure.Machine, event string) []string {
	if event == procedure.OpenEvent {
		return c.officersForMove(p, nil, m.Open)
	}
	var list []string
	for _, s := range m.States {
		if mv := s.Move(event); mv != nil {
			list = append(list, c.officersForMove(p, s, mv)...)
		}
	}
	return list
}

// officersForMove returns the officers whose roles allow them to make a move, sorted. s is nil
// for the opening.
func (c *districtCheck) officersForMove(p *organisation.Procedure, s *procedure.State, mv *procedure.Move) []string {
	var list []string
	for _, role := range mv.By {
		if role == procedure.ByHolder && s != nil {
			role = s.Owner
		}
		_, units := c.boundUnits(p, role)
		for _, id := range units {
			if u := c.unit(id); u != nil {
				list = append(list, u.OfficersInRole(role)...)
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// checkSuccessors reports units of this district, or of one that it continues, that the file
// removes without a successor. Their open cases would have no holder.
func (c *districtCheck) checkSuccessors(district string, before *organisation.View) {
	named := map[string]bool{}
	for _, u := range c.file.Units {
		named[u.ID] = true
		for _, old := range u.Succeeds {
			named[old] = true
		}
	}
	for _, u := range before.Units() {
		if id := u.ID; !named[id] && !named[district+":"+id] {
			if district != c.file.District {
				id = district + ":" + id
			}
			c.report("units", "unit «%[1]s» is no longer in the file; add succeeds: [%[1]s] to the unit that takes over its open cases", id)
		}
	}
}

// DistrictLookup returns the organisation that a district has in force and the personal
// details of its officers. The view is nil for an unknown district.
type DistrictLookup func(district string) (*organisation.View, map[string]organisation.Person)

// checkContinued checks the districts that this one continues. Each must exist and not be
// continued by another district, each of its units needs a successor, and no two people may
// share an ID.
func (c *districtCheck) checkContinued(inForce DistrictLookup) {
	alreadyContinued := c.current.Continues()
	posts := map[string]post{}
	_, people := inForce(c.file.District)
	c.checkSharedIDs(posts, c.file.District, c.current, people)
	for i, name := range c.file.Continues {
		at := indexPath("continues", i)
		before, people := inForce(name)
		switch {
		case name == c.file.District || slices.Contains(c.file.Continues[:i], name):
			c.report(at, "remove «%s» here: a district cannot continue itself, or list the same district twice", name)
			continue
		case before == nil:
			c.report(at, "there is no district «%s»; correct the name, or load its file first", name)
			continue
		}
		if by := before.ContinuedBy(); by != "" && by != c.file.District && !slices.Contains(c.file.Continues, by) {
			c.report(at, "«%[1]s» is already continued by «%[2]s»; write continues: [%[2]s] if that district is also being merged, or remove «%[1]s»", name, by)
			continue
		}
		c.checkSuccessors(name, before)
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
// and login. A name alone proves nothing, because many people share one.
func (c *districtCheck) checkSharedIDs(posts map[string]post, district string, v *organisation.View, people map[string]organisation.Person) {
	units := v.Units()
	for i := range units {
		for _, o := range units[i].Officers {
			here, earlier := post{district, people[o.ID]}, posts[o.ID]
			if earlier.district != "" && earlier.district != district && (earlier.Name != here.Name || earlier.Login != here.Login || here.Name == "" || here.Login == "") {
				c.report("continues", "«%s» is an officer of both «%s» and «%s»; if this is one person, use the same name and login in both files; if not, reload one of them with a different id; then load this file", o.ID, earlier.district, district)
				return
			}
			posts[o.ID] = here
		}
	}
}

// checkReusedIDs reports an ID that the file gives to a different person than a newly
// continued district did. That person would inherit the other's cases and history.
func (c *districtCheck) checkReusedIDs(at, district string, before map[string]organisation.Person) {
	people := c.file.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		here, earlier := people[id], before[id]
		if here.Name != "" && earlier.Name != "" && i18n.Fold(here.Name) != i18n.Fold(earlier.Name) &&
			(here.Login == "" || here.Login != earlier.Login) && !c.hasFault("continues", "continues") {
			c.report(at, "«%s» is %s in «%s»; give %s another id", id, earlier.Name, district, here.Name)
		}
	}
}
