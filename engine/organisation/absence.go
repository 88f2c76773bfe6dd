package organisation

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Vacancies returns the sorted, disjoint intervals within [from, to) in which nobody
// could work for a unit in a role: either nobody had the role, or all who had it were on
// leave without a present substitute. Times at which the unit did not exist are not
// vacancies.
func (t *Timeline) Vacancies(unit, role string, from, to time.Time) []calendar.Pause {
	return t.uncovered(from, to, func(v *View) []string {
		if v.Unit(unit) == nil {
			return []string{""} // a placeholder who is never on leave
		}
		return v.OfficersInRole(unit, role)
	})
}

// Absences returns the sorted, disjoint intervals within [from, to) in which an officer
// was on leave without a present substitute.
func (t *Timeline) Absences(officer string, from, to time.Time) []calendar.Pause {
	return t.uncovered(from, to, func(*View) []string { return []string{officer} })
}

// uncovered returns the intervals in which none of the given people was covered.
func (t *Timeline) uncovered(from, to time.Time, people func(*View) []string) (all []calendar.Pause) {
	for from.Before(to) {
		end, v := to, t.At(from)
		if next := t.NextChange(from); !next.IsZero() && next.Before(to) {
			end = next.Add(calendar.Tick) // a record takes effect one tick after its instant
		}
		who := people(v)
		bounds := v.leaveBoundaries(who, from, end)
		for i, at := range bounds[:len(bounds)-1] {
			if !slices.ContainsFunc(who, func(o string) bool { return v.IsCovered(o, at) }) {
				all = append(all, calendar.Pause{From: at, To: bounds[i+1]})
			}
		}
		from = end
	}
	return calendar.MergePauses(all)
}

// IsCovered reports whether an officer, or a substitute for them, is present at an
// instant.
func (v *View) IsCovered(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero() || slices.ContainsFunc(v.leave, func(r row[Leave]) bool {
		l := &r.value
		return l.Officer == officer && l.Substitute != "" && v.isDuring(l, at) && v.AwayUntil(l.Substitute, at).IsZero()
	})
}

// leaveBoundaries returns, sorted, from, to and the instants between them at which a
// leave of the people or of their substitutes begins or ends.
func (v *View) leaveBoundaries(people []string, from, to time.Time) []time.Time {
	bounds := []time.Time{from, to}
	who := slices.Clone(people)
	for i := range v.leave {
		if l := &v.leave[i].value; slices.Contains(people, l.Officer) {
			who = append(who, l.Substitute)
		}
	}
	add := func(d calendar.Date, minute int) {
		at := time.Unix(int64(d)*24*60*60+int64(minute-int(v.offset))*60, 0).UTC()
		if at.After(from) && at.Before(to) {
			bounds = append(bounds, at)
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
	slices.SortFunc(bounds, time.Time.Compare)
	return slices.CompactFunc(bounds, time.Time.Equal)
}
