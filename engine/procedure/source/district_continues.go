package source

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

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
