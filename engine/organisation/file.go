package organisation

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// File is a district as its file says it: what one district binds, nothing
// else. Lists keep the order of the file, which only matters where it is said.
type File struct {
	District string
	// Continues are districts that are no more, after a merger, a split or a new
	// name. Their open cases stay in their own logs and are this district's.
	Continues []string
	// ContinuedBy is the district that goes on with this one's cases; only a file
	// that For gives has one.
	ContinuedBy string
	// Title is the name of the district for people. Like the names of officers it is
	// no fact: it lies beside the register.
	Title i18n.Text
	// Code is that of the office on official papers, as "000.00.16.H29" (Circular
	// 01/2018/TT-VPCP, art. 19): the numbers of its cases begin with it, or with the
	// district's name where there is none.
	Code string
	// Calendar is the name of a base calendar; Sessions and Closures lie over it.
	Calendar string
	Sessions []calendar.Sessions
	Closures []calendar.Closure
	// Indicators is the name of an indicator framework, "" for the standard one.
	Indicators string
	Units      []Unit
	Leave      []Leave
	// Roles hold for every procedure that does not bind them itself.
	Roles      []Binding
	Procedures []Procedure
}

// HasOfficer reports whether somebody is an officer or a head in the file.
func (f *File) HasOfficer(officer string) bool {
	return slices.ContainsFunc(f.Units, func(u Unit) bool { return u.Head == officer || u.has(officer) })
}

// ForContinued is the file as a district that it continues records it: the same units,
// people, bindings and leave. before is what that district has in force.
func (f *File) ForContinued(district string, before *View) *File {
	g := *f
	g.District, g.ContinuedBy, g.Continues = district, f.District, before.Continues()
	return &g
}

// own leaves of the units that are succeeded those of this district: "district:unit"
// is another's, where two that are continued had units of one name.
func (f *File) own(succeeded []string) []string {
	var list []string
	for _, old := range succeeded {
		if district, unit, elsewhere := strings.Cut(old, ":"); !elsewhere {
			list = append(list, old)
		} else if district == f.District {
			list = append(list, unit)
		}
	}
	return list
}

// People are the officers of the file by id, each as the first unit that names them
// does.
func (f *File) People() map[string]Person {
	all := map[string]Person{}
	for _, u := range f.Units {
		for _, o := range u.Officers {
			if all[o.ID] == (Person{}) {
				all[o.ID] = o.Person
			}
		}
	}
	return all
}

// DisplayName is an officer as the file's reader knows them: by name, with the id that the
// file has for them.
func (f *File) DisplayName(officer string) string {
	if name := f.People()[officer].Name; name != "" {
		return name + " («" + officer + "»)"
	}
	return "«" + officer + "»"
}

// Overlay is what the file lays over its base calendar.
func (f *File) Overlay() calendar.Overlay {
	return calendar.Overlay{District: f.District, Sessions: f.Sessions, Closures: f.Closures}
}

// Unit is an office of the district.
type Unit struct {
	ID    string    `json:"-"`
	Title i18n.Text `json:"title"`
	// Parent is the superior unit, "" at a root.
	Parent string `json:"parent,omitempty"`
	Level  string `json:"level,omitempty"`
	// Division is what the unit belongs to for findings; in a View, the
	// parent's where the file gives none, and the unit itself at a root.
	Division string `json:"division,omitempty"`
	// Head may assign cases and take them back; an officer of any unit.
	Head     string    `json:"head,omitempty"`
	Officers []Officer `json:"officers,omitempty"`
	// Succeeds are units that are no more, whose open cases come here: after a
	// merger, a split, a new name, or the end of an office. "district:unit" is that
	// of one district among those continued.
	Succeeds []string `json:"succeeds,omitempty"`
}

func (u *Unit) has(officer string) bool {
	return slices.ContainsFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
}

// OfficersInRole lists the officers of the unit who have a role there.
func (u *Unit) OfficersInRole(role string) []string {
	var list []string
	for i := range u.Officers {
		if slices.Contains(u.Officers[i].Roles, role) {
			list = append(list, u.Officers[i].ID)
		}
	}
	return list
}

// HasMember reports whether a person heads the unit or has a role in it.
func (u *Unit) HasMember(officer string) bool {
	return officer != "" && u.Head == officer ||
		slices.ContainsFunc(u.Officers, func(o Officer) bool { return o.ID == officer && len(o.Roles) > 0 })
}

// Roles that no procedure declares: they let people ask, and keep the register. Units
// of other districts may be bound to them, as of one that inspects many.
const (
	Auditor       = "auditor"
	Administrator = "administrator"
)

// Officer is a person in a unit, with the roles they hold there. The same
// person may stand in several units.
type Officer struct {
	ID    string   `json:"id"`
	Roles []string `json:"roles,omitempty"`
	// Person is no fact either, so that it can be erased.
	Person `json:"-"`
}

// Person is how an officer is called and how they sign in.
type Person struct {
	Name  string `json:"name,omitempty"`
	Login string `json:"login,omitempty"`
}

// Leave says that an officer is away on some dates, both included, by the local
// dates of the district's calendar.
type Leave struct {
	Officer string        `json:"officer"`
	From    calendar.Date `json:"from"`
	To      calendar.Date `json:"to"`
	// Hours are those of each date at which they are away; all day if empty.
	Hours []calendar.Span `json:"hours,omitempty"`
	// Substitute stands in for them, "" nobody.
	Substitute string `json:"substitute,omitempty"`
}

// Binding gives a role to units, the default desk first. "district:unit" is a
// unit of another district, which may only hold a child case first.
type Binding struct {
	Role  string   `json:"role"`
	Units []string `json:"units"`
}

// Procedure is a procedure that the district runs.
type Procedure struct {
	Name    string
	Version int
	// Roles stand in place of the district's own bindings.
	Roles []Binding
	// Within are tightened allowances.
	Within []Tightening
}

// Tightening is a shorter allowance of one clock or state: an item for each of
// the procedure's list of limits, in order.
type Tightening struct {
	Name  string
	Items []TightenedLimit
}

// TightenedLimit is one limit of a tightening; When repeats the guard's source of
// the item it tightens, "" for one without.
type TightenedLimit struct {
	When  string         `json:"when,omitempty"`
	Limit calendar.Limit `json:"limit"`
}
