package organisation

import (
	"slices"
	"time"
)

// HeadsOver chooses who should be told of a problem, such as a delay, and returns their ids, sorted. units lists the
// units that are involved in the problem, and named lists the officers.
//
// It chooses the nearest head who oversees all those units and is not involved. If that head is on leave, it chooses
// the head's uninvolved substitutes or, if none is present, looks higher up. The highest head is the last resort.
//
// A district can have several trees of units, and each tree is searched separately. A dissolved unit counts as its
// successor. If a unit is unknown, the problem goes to the top of every tree.
func (v *View) HeadsOver(units, named []string, now time.Time) []string {
	var heads []string
	for i := range v.resolved {
		if root := &v.resolved[i]; root.Parent == "" {
			heads = append(heads, v.firstImpartial(v.lowestOver(root, units), named, now)...)
		}
	}

	slices.Sort(heads)
	return slices.Compact(heads)
}

// lowestOver returns the lowest common ancestor of the given units in the tree under root. A unit counts as its own
// ancestor, and units in other trees are ignored. The result is nil if none of the units is in this tree, and root if
// any unit is unknown.
func (v *View) lowestOver(root *Unit, units []string) (lowest *Unit) {
	contains := func(a, b *Unit) bool { return a.ID == b.ID || v.IsAbove(a.ID, b.ID) }
	for _, id := range units {
		unit := v.Unit(v.CurrentUnit(id))
		if unit == nil { // escalate to the top, because the unit's position is unknown
			return root
		}
		if !contains(root, unit) { // HeadsOver calls lowestOver again for the unit's own tree
			continue
		}

		if lowest == nil {
			lowest = unit
		}
		for !contains(lowest, unit) {
			lowest = v.Unit(lowest.Parent)
		}
	}
	return lowest
}

// firstImpartial chooses who should review a problem that involves the named officers. It starts at the given unit and
// walks up the tree, until it finds a head who is not involved.
//
// If that head is on leave, the result is the head's substitutes who are present and not involved. If there are none,
// the search continues upwards.
//
// If the search finds nobody, the result is the highest head, even if that head is involved. If uninvolved substitutes
// are acting for that head, they are returned instead. The result is nil if the starting unit is nil, or if no unit on
// the way has a head.
func (v *View) firstImpartial(from *Unit, named []string, now time.Time) []string {
	isNamed := func(officer string) bool { return slices.Contains(named, officer) }

	var fallback []string
	for unit := from; unit != nil; unit = v.Unit(unit.Parent) {
		if unit.Head == "" {
			continue
		}

		present := slices.DeleteFunc(v.presentFor(unit.Head, now), isNamed)
		switch {
		case len(present) == 0: // the head is present but involved, or on leave with no substitute who can act
			fallback = []string{unit.Head}
		case isNamed(unit.Head):
			// A substitute acts in the head's name, and so is not impartial when the head is involved. Keep looking
			// higher up, but prefer the substitute to the involved head as a last resort.
			fallback = present
		default:
			return present
		}
	}
	return fallback
}

// presentFor returns the ids of the people who can do an officer's work at the given time. If the officer is not on
// leave, that is the officer alone. Otherwise it is the officer's substitutes who are not on leave themselves.
func (v *View) presentFor(officer string, now time.Time) (present []string) {
	if v.AwayUntil(officer, now).IsZero() {
		return []string{officer}
	}
	for i := range v.leave {
		l := &v.leave[i].value
		if l.Officer == officer && l.Substitute != "" && v.isDuring(l, now) && v.AwayUntil(l.Substitute, now).IsZero() {
			present = append(present, l.Substitute)
		}
	}
	return present
}

// Promoted returns the sorted ids of the officers who are a head, an auditor or an administrator in f, but none of
// these in before. Such an officer needs a second factor to sign in with a password.
func (f *File) Promoted(before *File) []string {
	held := before.privileged()
	return slices.DeleteFunc(f.privileged(), func(id string) bool { return slices.Contains(held, id) })
}

func (f *File) privileged() (ids []string) {
	for _, u := range f.Units {
		ids = slices.Concat(ids, u.OfficersInRole(Auditor), u.OfficersInRole(Administrator))
		if u.Head != "" {
			ids = append(ids, u.Head)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// KeepFormerHeads gives the role [ListReader] to each former head whom f still lists, and who would otherwise drop off
// the staff for lack of a role. past is the district's history before f. To remove a former head, omit them from f.
//
// An officer who has already left gets no role. Nor does one from whom f takes another role, which is deliberate.
func (f *File) KeepFormerHeads(past *Timeline) {
	before := past.Latest()
	for _, unit := range f.Units {
		for i, officer := range unit.Officers {
			id := officer.ID
			if len(officer.Roles) > 0 || slices.ContainsFunc(f.Units, func(u Unit) bool { return u.HasMember(id) }) {
				continue
			}

			hasWorkingRole := func(o Officer) bool {
				return o.ID == id && slices.ContainsFunc(o.Roles, func(role string) bool { return role != ListReader })
			}
			losesRole := slices.ContainsFunc(before.Units(), func(u Unit) bool {
				return slices.ContainsFunc(u.Officers, hasWorkingRole)
			})
			wasHead := func(m moment) bool { return m.view.HeadsAnyUnit(id) }
			if before.IsServing(id) && !losesRole && slices.ContainsFunc(past.moments, wasHead) {
				unit.Officers[i].Roles = []string{ListReader}
			}
		}
	}
}

// IsBelow reports whether officer works in a unit that head oversees, and heads no unit that head does not oversee.
// Nobody is below themselves.
func (v *View) IsBelow(officer, head string) bool {
	isBelow := false
	for _, u := range v.resolved {
		isOverseen := v.Oversees(head, u.ID)
		if u.Head == officer && !isOverseen {
			return false
		}
		isBelow = isBelow || (isOverseen && u.HasMember(officer))
	}
	return isBelow && officer != head
}

// TopAbove returns the id of the highest unit in the tree of the given unit. A dissolved unit counts as its successor.
// The result is "" if the unit is unknown.
func (v *View) TopAbove(unit string) (top string) {
	for u := v.Unit(v.CurrentUnit(unit)); u != nil; u = v.Unit(u.Parent) {
		top = u.ID
	}
	return top
}
