package organisation

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// View is an organisation as of an instant. It is read-only and safe for
// concurrent use; what its methods return is the view's own.
type View struct {
	position   int64
	code       string
	offset     calendar.Offset // tells the local dates of leave
	units      table[Unit]     // as recorded
	divided    []Unit          // the same, each with its division
	leave      table[Leave]
	bindings   table[[]string]
	procedures table[int]
	tight      table[[]TightenedLimit]
	heirs      table[[]string] // by a unit that is no more, those that succeeded it
	continues  table[bool]     // districts
	continued  table[bool]     // by a district
}

// Position is that of the last register record the view contains; 0 when it is
// older than the register.
func (v *View) Position() int64 { return v.position }

// Continues are the districts whose open cases this one goes on with, sorted.
func (v *View) Continues() []string {
	var names []string
	for i := range v.continues {
		names = append(names, v.continues[i].name)
	}
	return names
}

// ContinuedBy is the district that goes on with this one's cases; "" for none.
func (v *View) ContinuedBy() string {
	if len(v.continued) == 0 {
		return ""
	}
	return v.continued[0].name
}

// Code is that of the office on official papers, "" if the file gives none.
func (v *View) Code() string { return v.code }

// Unit returns the unit of that id, or nil.
func (v *View) Unit(id string) *Unit {
	if at, ok := v.units.search("", id); ok {
		return &v.divided[at]
	}
	return nil
}

// Units are all units, sorted by id.
func (v *View) Units() []Unit { return v.divided }

// Leave lists all leave that is recorded, past and to come, by officer and
// first date.
func (v *View) Leave() []Leave {
	list := make([]Leave, len(v.leave))
	for i := range v.leave {
		list[i] = v.leave[i].value
	}
	return list
}

// Successors are the units that a unit which is no more was succeeded by, and
// that are there now; nil for a unit that is there.
func (v *View) Successors(unit string) []string { return v.successors(unit, len(v.heirs)) }

func (v *View) successors(unit string, most int) []string {
	heirs := v.heirs.find("", unit)
	if heirs == nil || most < 0 || v.Unit(unit) != nil {
		return nil
	}
	var list []string
	for _, h := range *heirs {
		if v.Unit(h) != nil {
			list = append(list, h)
		} else {
			list = append(list, v.successors(h, most-1)...)
		}
	}
	return list
}

// CurrentUnit is the unit that an old name means now: itself, or its first successor.
func (v *View) CurrentUnit(unit string) string {
	if heirs := v.Successors(unit); len(heirs) > 0 {
		return heirs[0]
	}
	return unit
}

// IsAbove reports whether unit a stands above unit b in the tree.
func (v *View) IsAbove(a, b string) bool {
	for range v.units { // a tree has no longer way up; a broken one ends
		u := v.Unit(b)
		if u == nil || u.Parent == "" {
			return false
		}
		if b = u.Parent; b == a {
			return true
		}
	}
	return false
}

// BoundUnits returns the units that a role of a procedure is bound to, the default
// desk first: the procedure's own binding if it has one, else the district's.
func (v *View) BoundUnits(procedure, role string) []string {
	units := v.bindings.find(procedure, role)
	if units == nil {
		units = v.bindings.find("", role)
	}
	if units == nil {
		return nil
	}
	return *units
}

// HasRole reports whether an officer has a role in a unit, in their own right.
func (v *View) HasRole(officer, unit, role string) bool {
	u := v.Unit(unit)
	if u == nil {
		return false
	}
	for i := range u.Officers {
		if u.Officers[i].ID == officer && slices.Contains(u.Officers[i].Roles, role) {
			return true
		}
	}
	return false
}

// IsServing reports whether a person heads a unit or has a role in one.
func (v *View) IsServing(officer string) bool {
	return slices.ContainsFunc(v.divided, func(u Unit) bool { return u.HasMember(officer) })
}

// People are the ids of all who serve, sorted.
func (v *View) People() []string {
	var all []string
	for _, u := range v.divided {
		if u.Head != "" {
			all = append(all, u.Head)
		}
		for _, o := range u.Officers {
			if len(o.Roles) > 0 {
				all = append(all, o.ID)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// IsMember reports whether a person heads a certain unit or has a role in it.
func (v *View) IsMember(officer, unit string) bool {
	u := v.Unit(unit)
	return u != nil && u.HasMember(officer)
}

// IsHead reports whether an officer is the head of a unit.
func (v *View) IsHead(officer, unit string) bool {
	u := v.Unit(unit)
	return u != nil && officer != "" && u.Head == officer
}

// MayAssign reports whether an officer may hand out the work of a unit at an instant: its head
// and, where it has none or while they are away with nobody in their place, the next head
// above. So nobody's illness keeps a case from those who are there.
func (v *View) MayAssign(officer, unit string, now time.Time) bool {
	for u := v.Unit(unit); u != nil; u = v.Unit(u.Parent) {
		if officer != "" && u.Head == officer {
			return true
		}
		if u.Head != "" && v.IsCovered(u.Head, now) {
			break
		}
	}
	return false
}

// Leads reports whether an officer heads a unit or, if it is no more, one that succeeded it.
func (v *View) Leads(officer, unit string) bool {
	return v.IsHead(officer, unit) || slices.ContainsFunc(v.Successors(unit), func(heir string) bool { return v.IsHead(officer, heir) })
}

// StandsInFor returns, sorted, for whom an officer stands in at an instant.
func (v *View) StandsInFor(officer string, now time.Time) []string {
	var list []string
	for i := range v.leave {
		if l := &v.leave[i].value; l.Substitute == officer && v.away(l, now) {
			list = append(list, l.Officer)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// IsSubstitute reports whether an officer stands in for another at an instant.
func (v *View) IsSubstitute(officer, other string, now time.Time) bool {
	for i := range v.leave {
		if l := &v.leave[i].value; l.Substitute == officer && l.Officer == other && v.away(l, now) {
			return true
		}
	}
	return false
}

// away reports whether an instant lies in a leave, by local time.
func (v *View) away(l *Leave, now time.Time) bool { return !v.back(l, now).IsZero() }

// back is when an officer returns who is on that leave at an instant; zero when
// they are not.
func (v *View) back(l *Leave, now time.Time) time.Time {
	offset := time.Duration(v.offset) * time.Minute
	local := now.UTC().Add(offset)
	d := calendar.DateOf(local.Date())
	if d < l.From || l.To < d {
		return time.Time{}
	}
	midnight := local.Truncate(24 * time.Hour)
	if len(l.Hours) == 0 {
		return midnight.AddDate(0, 0, int(l.To-d)+1).Add(-offset)
	}
	for _, h := range l.Hours {
		from, to := midnight.Add(time.Duration(h.From)*time.Minute), midnight.Add(time.Duration(h.To)*time.Minute)
		if !local.Before(from) && local.Before(to) {
			return to.Add(-offset)
		}
	}
	return time.Time{}
}

// AwayUntil returns when the leave ends on which an officer is at an instant; zero
// when they are there.
func (v *View) AwayUntil(officer string, now time.Time) time.Time {
	var until time.Time
	for i := range v.leave {
		if l := &v.leave[i].value; l.Officer == officer {
			if back := v.back(l, now); back.After(until) {
				until = back
			}
		}
	}
	return until
}

// OfficersInRole lists who has a role in a unit in their own right, in the order of the
// file; nobody: what comes there in that role is vacant.
func (v *View) OfficersInRole(unit, role string) []string {
	u := v.Unit(unit)
	if u == nil {
		return nil
	}
	return u.OfficersInRole(role)
}

// Version returns the version of a procedure that new cases get; 0 when the
// district does not run it.
func (v *View) Version(procedure string) int {
	if n := v.procedures.find("", procedure); n != nil {
		return *n
	}
	return 0
}

// Procedures are the names of the procedures the district runs, sorted.
func (v *View) Procedures() []string {
	names := make([]string, len(v.procedures))
	for i := range v.procedures {
		names[i] = v.procedures[i].name
	}
	return names
}

// Tightened returns the shorter allowance of a clock or state of a procedure,
// an item for each of its limits; nil where the procedure's own holds.
func (v *View) Tightened(procedure, name string) []TightenedLimit {
	if items := v.tight.find(procedure, name); items != nil {
		return *items
	}
	return nil
}
