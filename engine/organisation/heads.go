package organisation

import (
	"slices"
	"time"
)

// HeadsOver returns, sorted, who can act at a given time on a matter that concerns some units and names some officers.
// That is the head of the lowest unit that contains all the units, or the substitute of an absent head. If the post is
// vacant, if nobody is present, or if that person is named, it is the next head above. The highest head acts in any case.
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

// lowestOver returns the lowest unit that contains those of the units that belong to a root, or nil if none does.
func (v *View) lowestOver(root *Unit, units []string) (lowest *Unit) {
	contains := func(a, b *Unit) bool { return a.ID == b.ID || v.IsAbove(a.ID, b.ID) }
	for _, id := range units {
		u := v.Unit(v.CurrentUnit(id))
		if u == nil {
			return root
		}
		if !contains(root, u) {
			continue
		}
		if lowest == nil {
			lowest = u
		}
		for !contains(lowest, u) {
			lowest = v.Unit(lowest.Parent)
		}
	}
	return lowest
}

// firstImpartial returns who acts for the first head, from a unit upwards, who is not named.
func (v *View) firstImpartial(from *Unit, named []string, now time.Time) (highest []string) {
	for u := from; u != nil; u = v.Unit(u.Parent) {
		if u.Head == "" {
			continue
		}
		present := slices.DeleteFunc(v.presentFor(u.Head, now), func(officer string) bool { return slices.Contains(named, officer) })
		switch {
		case len(present) == 0:
			highest = []string{u.Head}
		case slices.Contains(named, u.Head):
			highest = present
		default:
			return present
		}
	}
	return highest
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
