package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// people checks that every duty of the procedure has somebody who can do it.
// What the file newly puts in force is refused where nobody could; where people
// or roles were taken away it is a warning, for that happens, and cases wait.
func (c *districtCheck) people(p *organisation.Procedure, m *procedure.Machine) {
	path := "procedures." + p.Name
	holds := func(role string) bool { // a unit may hold a case in it
		return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return s.Owner == role || slices.Contains(s.ForwardTo, role) })
	}
	for _, role := range m.Roles {
		at, units := c.bound(path, p, role.Name)
		var empty []*organisation.Unit
		for _, id := range units {
			if u := c.unit(id); u != nil && len(u.OfficersInRole(role.Name)) == 0 {
				empty = append(empty, u)
			}
		}
		if len(empty) == 0 || len(empty) < len(units) && !holds(role.Name) || !acts(m, role.Name) || c.said(at, at) {
			continue // nobody has to do anything there, or somebody else can make the move
		}
		known := c.now.Version(p.Name) == p.Version && slices.Equal(c.now.BoundUnits(p.Name, role.Name), units)
		for _, u := range empty {
			c.vacant(at, role.Name, u, known)
		}
	}
	c.separated(path, p, m)
}

// vacant says that nobody in a unit has a role that is bound to it.
func (c *districtCheck) vacant(at, role string, u *organisation.Unit, known bool) {
	vi, en := "; thêm người có vai trò này vào đơn vị, hoặc gắn với đơn vị khác", "; add an officer who has it, or bind another unit"
	if len(u.Officers) > 0 {
		var who []string
		for _, o := range u.Officers {
			who = append(who, c.file.DisplayName(o.ID))
		}
		list := strings.Join(who, ", ")
		vi, en = "; giao cho một trong số: "+list+", hoặc gắn với đơn vị khác", "; give it to one of: "+list+"; or bind another unit"
	}
	if known {
		vi, en = vi+"; hồ sơ đến đó phải chờ", en+"; cases that come there wait until then"
	}
	c.words(at, "ở đơn vị «"+u.ID+"» không ai có vai trò «"+role+"»"+vi, "nobody in unit «"+u.ID+"» has role «"+role+"»"+en)
	c.faults[len(c.faults)-1].Warning = known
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

// separated warns where the people there cannot keep two moves apart, with an
// example: one who made the first would leave nobody for the second.
func (c *districtCheck) separated(path string, p *organisation.Procedure, m *procedure.Machine) {
	said := map[string]bool{}
	for _, s := range m.States {
		for _, mv := range s.Moves {
			if len(mv.NotBy) == 0 || said[mv.Event] || slices.Contains(mv.By, procedure.ByApplicant) {
				continue
			}
			able := c.able(path, p, s, mv)
			for _, event := range mv.NotBy {
				if len(able) != 1 || !slices.Contains(c.makers(path, p, m, event), able[0]) {
					continue
				}
				said[mv.Event] = true
				first := m.Open.Title
				if e := m.Event(event); e != nil {
					first = e.Title
				}
				who := c.file.DisplayName(able[0])
				c.words(path, "chỉ "+who+" được làm bước «"+mv.Title.VI+"»; hồ sơ nào người đó đã làm bước «"+first.VI+"» thì không còn ai làm tiếp; thêm một người",
					"only "+who+" may make the move «"+mv.Title.EN+"»; where they also made «"+first.EN+"», nobody is left for it; add another officer")
				c.faults[len(c.faults)-1].Warning = true
				break
			}
		}
	}
}

// makers are the officers who may make an event in some state.
func (c *districtCheck) makers(path string, p *organisation.Procedure, m *procedure.Machine, event string) []string {
	if event == procedure.OpenEvent {
		return c.able(path, p, nil, m.Open)
	}
	var list []string
	for _, s := range m.States {
		if mv := s.Move(event); mv != nil {
			list = append(list, c.able(path, p, s, mv)...)
		}
	}
	return list
}

// able are the officers who may make a move by their roles.
func (c *districtCheck) able(path string, p *organisation.Procedure, s *procedure.State, mv *procedure.Move) []string {
	var list []string
	for _, role := range mv.By {
		if role == procedure.ByHolder && s != nil {
			role = s.Owner
		}
		_, units := c.bound(path, p, role)
		for _, id := range units {
			if u := c.unit(id); u != nil {
				list = append(list, u.OfficersInRole(role)...)
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// gone refuses a file that drops a unit of its district, or of one that it
// continues, without saying who takes over: its open cases would be nobody's.
func (c *districtCheck) gone(district string, before *organisation.View) {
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
			c.words("units", "đơn vị «"+id+"» không còn trong tệp; ghi succeeds: ["+id+"] ở đơn vị tiếp nhận hồ sơ đang giải quyết",
				"unit «"+id+"» is gone from the file; write succeeds: ["+id+"] at the unit that takes over its open cases")
		}
	}
}
