package organisation

import (
	"slices"
	"time"
)

// HeadsOver returns, sorted, who can act at a given time on a matter that concerns some units and names some officers.
// That is the head of the lowest unit that contains all the units, or the substitute of an absent head. If the post is
// vacant, if nobody is present, or if that person is named, it is the next head above. The highest head acts in any
// case.
//
// Units under different roots have one such person for each root. A dissolved unit stands for its successor. A unit
// that the district does not have is a matter for its highest heads.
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

// lowestOver returns the lowest unit that contains those of the units that belong to a root, or nil if none does. If
// any of the units is unknown, it returns the root.
func (v *View) lowestOver(root *Unit, units []string) (lowest *Unit) {
	contains := func(a, b *Unit) bool { return a.ID == b.ID || v.IsAbove(a.ID, b.ID) }
	for _, id := range units {
		unit := v.Unit(v.CurrentUnit(id))
		if unit == nil { // an unknown unit is a matter for the highest head
			return root
		}
		if !contains(root, unit) { // HeadsOver deals with it in the call for its own root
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

// firstImpartial goes from a unit upwards to the first head who is not named and for whom somebody who is not named is
// present, and returns that head or those substitutes. If there is none, it falls back on the highest head or, if that
// head is away, on any substitutes who are present and not named. It returns nil if from is nil, or if no unit on the
// way has a head.
func (v *View) firstImpartial(from *Unit, named []string, now time.Time) []string {
	isNamed := func(officer string) bool { return slices.Contains(named, officer) }

	var fallback []string
	for unit := from; unit != nil; unit = v.Unit(unit.Parent) {
		if unit.Head == "" {
			continue
		}

		present := slices.DeleteFunc(v.presentFor(unit.Head, now), isNamed)
		switch {
		case len(present) == 0: // the head is present but named, or away with no substitute who can act
			fallback = []string{unit.Head}
		case isNamed(unit.Head):
			// A substitute acts in the head's name, and so is no impartial judge of a finding that names the head. If
			// no head above can take it, the substitute is still a better choice than the named head.
			fallback = present
		default:
			return present
		}
	}
	return fallback
}

// presentFor returns an officer who is present, or else those of their substitutes who are.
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
