package organisation

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Vacancies are the times in [from, to) in which nobody could work for a unit in a
// role, sorted and disjoint: nobody had the role, or all who had it were away and so
// was whoever stood in for them. A unit that was not there then is not looked at.
func (t *Timeline) Vacancies(unit, role string, from, to time.Time) []calendar.Pause {
	return t.lacking(from, to, func(v *View) []string {
		if v.Unit(unit) == nil {
			return []string{""} // nobody of that name is ever away
		}
		return v.OfficersInRole(unit, role)
	})
}

// Absences are the times in [from, to) in which an officer was away, and so was whoever
// stood in for them; sorted and disjoint.
func (t *Timeline) Absences(officer string, from, to time.Time) []calendar.Pause {
	return t.lacking(from, to, func(*View) []string { return []string{officer} })
}

// lacking are the times in which none of some people was there.
func (t *Timeline) lacking(from, to time.Time, people func(*View) []string) (all []calendar.Pause) {
	for from.Before(to) {
		end, v := to, t.At(from)
		if next := t.NextChange(from); !next.IsZero() && next.Before(to) {
			end = next.Add(calendar.Tick) // from then on the record counts
		}
		who := people(v)
		edges := v.edges(who, from, end)
		for i, at := range edges[:len(edges)-1] {
			if !slices.ContainsFunc(who, func(o string) bool { return v.IsCovered(o, at) }) {
				all = append(all, calendar.Pause{From: at, To: edges[i+1]})
			}
		}
		from = end
	}
	return calendar.MergePauses(all)
}

// IsCovered reports whether an officer is there at an instant, or somebody in their
// place.
func (v *View) IsCovered(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero() || slices.ContainsFunc(v.leave, func(r row[Leave]) bool {
		l := &r.value
		return l.Officer == officer && l.Substitute != "" && v.away(l, at) && v.AwayUntil(l.Substitute, at).IsZero()
	})
}

// edges are from, to and the instants between them at which a leave of some people, or
// of who stands in for them, begins or ends.
func (v *View) edges(people []string, from, to time.Time) []time.Time {
	edges := []time.Time{from, to}
	who := slices.Clone(people)
	for i := range v.leave {
		if l := &v.leave[i].value; slices.Contains(people, l.Officer) {
			who = append(who, l.Substitute)
		}
	}
	add := func(d calendar.Date, minute int) {
		at := time.Unix(int64(d)*24*60*60+int64(minute-int(v.offset))*60, 0).UTC()
		if at.After(from) && at.Before(to) {
			edges = append(edges, at)
		}
	}
	for i := range v.leave {
		l := &v.leave[i].value
		if !slices.Contains(who, l.Officer) {
			continue
		}
		add(l.From, 0)
		add(l.To+1, 0)
		for d := l.From; d <= l.To && len(l.Hours) > 0; d++ {
			for _, h := range l.Hours {
				add(d, h.From)
				add(d, h.To)
			}
		}
	}
	slices.SortFunc(edges, time.Time.Compare)
	return slices.CompactFunc(edges, time.Time.Equal)
}
