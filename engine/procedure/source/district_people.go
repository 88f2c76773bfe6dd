package source

import (
	"maps"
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

// DistrictLookup finds what a district has in force, and what its officers are called; nil for
// one that is not there.
type DistrictLookup func(district string) (*organisation.View, map[string]organisation.Person)

// checkContinued checks the districts that this one goes on with: each is there, is
// continued by nobody else, every unit of theirs has a successor, and no two
// people have one id.
func (c *districtCheck) checkContinued(inForce DistrictLookup) {
	known := c.current.Continues()
	served := map[string]post{}
	_, called := inForce(c.file.District)
	c.checkSharedIDs(served, c.file.District, c.current, called)
	for i, name := range c.file.Continues {
		at := indexPath("continues", i)
		before, called := inForce(name)
		switch {
		case name == c.file.District || slices.Contains(c.file.Continues[:i], name):
			c.report(at, "bỏ «%s» ở đây: một địa phương không tiếp nối chính nó, và chỉ ghi một lần",
				"remove «%s» here: no district continues itself, and one is named once", name)
			continue
		case before == nil:
			c.report(at, "chưa có địa phương «%s»; sửa tên, hoặc nạp tệp của nơi đó trước",
				"there is no district «%s»; correct the name, or load its file first", name)
			continue
		}
		if by := before.ContinuedBy(); by != "" && by != c.file.District && !slices.Contains(c.file.Continues, by) {
			c.report(at, "«%[1]s» đã do «%[2]s» tiếp nối; ghi continues: [%[2]s] nếu «%[2]s» cũng nhập vào đây, hoặc bỏ «%[1]s»",
				"«%[1]s» is continued by «%[2]s» already; write continues: [%[2]s] if that district is merged, too, or remove «%[1]s»",
				name, by)
			continue
		}
		c.checkSuccessors(name, before)
		if !slices.Contains(known, name) {
			c.checkSharedIDs(served, name, before, called)
			c.checkReusedIDs(at, name, called)
		}
	}
}

// post is where an officer serves, and what they are called there.
type post struct {
	district string
	organisation.Person
}

// checkSharedIDs notes whom a district has. An id is one person in all logs of a ward, so one
// that two districts have is refused, unless both call them by the same name and login:
// then they are one who serves in both. A name alone proves nothing, for many share it.
func (c *districtCheck) checkSharedIDs(people map[string]post, district string, v *organisation.View, called map[string]organisation.Person) {
	units := v.Units()
	for i := range units {
		for _, o := range units[i].Officers {
			is, was := post{district, called[o.ID]}, people[o.ID]
			if was.district != "" && was.district != district && (was.Person != is.Person || is.Name == "" || is.Login == "") {
				c.report("continues", "«%s» là công chức ở cả «%s» và «%s»; nếu là một người, ghi cùng name và login trong tệp của cả hai nơi; nếu không, nạp lại tệp của một nơi với mã khác; rồi nạp tệp này",
					"«%s» is an officer of «%s» and of «%s»; if that is one person, write the same name and login in both files; if not, load one of them again with another id; then load this one",
					o.ID, was.district, district)
				return
			}
			people[o.ID] = is
		}
	}
}

// checkReusedIDs refuses a file that gives the id of somebody in a district that it begins to
// continue to another person, who would inherit their cases and their past.
func (c *districtCheck) checkReusedIDs(at, district string, called map[string]organisation.Person) {
	people := c.file.People()
	for _, id := range slices.Sorted(maps.Keys(people)) {
		is, was := people[id], called[id]
		if is.Name != "" && was.Name != "" && i18n.Fold(is.Name) != i18n.Fold(was.Name) && (is.Login == "" || is.Login != was.Login) && !c.hasFault("continues", "continues") {
			c.report(at, "«%s» là %s ở «%s»; dùng mã khác cho %s",
				"«%s» is %s in «%s»; give %s another id", id, was.Name, district, is.Name)
		}
	}
}
