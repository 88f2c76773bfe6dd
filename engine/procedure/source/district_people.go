package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// checkStaffing checks that every duty of the procedure has somebody who can do it.
// What the file newly puts in force is refused where nobody could; where people
// or roles were taken away it is a warning, for that happens, and cases wait.
func (c *districtCheck) checkStaffing(p *organisation.Procedure, m *procedure.Machine) {
	for _, role := range m.Roles {
		at, units := c.boundUnits(p, role.Name)
		var empty []*organisation.Unit
		for _, id := range units {
			if u := c.unit(id); u != nil && len(u.OfficersInRole(role.Name)) == 0 {
				empty = append(empty, u)
			}
		}
		if len(empty) == 0 || len(empty) < len(units) && !holds(m, role.Name) || !acts(m, role.Name) || c.hasFault(at, at) {
			continue // nobody has to do anything there, or somebody else can make the move
		}
		known := c.current.Version(p.Name) == p.Version && slices.Equal(c.current.BoundUnits(p.Name, role.Name), units)
		for _, u := range empty {
			c.reportVacant(at, role.Name, u, known)
		}
	}
	c.checkSeparation(p, m)
}

// reportVacant says that nobody in a unit has a role that is bound to it.
func (c *districtCheck) reportVacant(at, role string, u *organisation.Unit, known bool) {
	advice := i18n.Text{VI: "thêm người có vai trò này vào đơn vị, hoặc gắn với đơn vị khác", EN: "add an officer who has it, or bind another unit"}
	if len(u.Officers) > 0 {
		var who []string
		for _, o := range u.Officers {
			who = append(who, c.file.DisplayName(o.ID))
		}
		advice = i18n.Textf("giao cho một trong số: %s, hoặc gắn với đơn vị khác",
			"give it to one of: %s; or bind another unit", strings.Join(who, ", "))
	}
	if known {
		advice = i18n.Textf("%s; hồ sơ đến đó phải chờ", "%s; cases that come there wait until then", advice)
	}
	c.report(at, "ở đơn vị «%s» không ai có vai trò «%s»; %s", "nobody in unit «%s» has role «%s»; %s", u.ID, role, advice).Warning = known
}

// unit is a unit of the file, or nil.
func (c *districtCheck) unit(id string) *organisation.Unit {
	for i := range c.file.Units {
		if c.file.Units[i].ID == id {
			return &c.file.Units[i]
		}
	}
	return nil
}

// checkSeparation warns where the people there cannot keep two moves apart, with an
// example: one who made the first would leave nobody for the second.
func (c *districtCheck) checkSeparation(p *organisation.Procedure, m *procedure.Machine) {
	said := map[string]bool{}
	for _, s := range m.States {
		for _, mv := range s.Moves {
			if len(mv.NotBy) == 0 || said[mv.Event] || slices.Contains(mv.By, procedure.ByApplicant) {
				continue
			}
			able := c.officersForMove(p, s, mv)
			for _, event := range mv.NotBy {
				if len(able) != 1 || !slices.Contains(c.officersForEvent(p, m, event), able[0]) {
					continue
				}
				said[mv.Event] = true
				first := m.Open.Title
				if e := m.Event(event); e != nil {
					first = e.Title
				}
				who := c.file.DisplayName(able[0])
				c.report(pathOf(p), "chỉ %s được làm bước «%s»; hồ sơ nào người đó đã làm bước «%s» thì không còn ai làm tiếp; thêm một người",
					"only %s may make the move «%s»; where they also made «%s», nobody is left for it; add another officer",
					who, mv.Title, first).Warning = true
				break
			}
		}
	}
}

// officersForEvent are the officers who may make an event in some state.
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

// officersForMove are the officers who may make a move by their roles.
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

// checkSuccessors refuses a file that drops a unit of its district, or of one that it
// continues, without saying who takes over: its open cases would be nobody's.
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
			c.report("units", "đơn vị «%[1]s» không còn trong tệp; ghi succeeds: [%[1]s] ở đơn vị tiếp nhận hồ sơ đang giải quyết",
				"unit «%[1]s» is gone from the file; write succeeds: [%[1]s] at the unit that takes over its open cases", id)
		}
	}
}
