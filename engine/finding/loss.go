package finding

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// LossOf returns the unit that is responsible for a case that is late now or was settled late, and the working time by
// which that unit exceeded the limits of its steps. If it kept them all, the time is that by which the case is late, but
// no more than the unit used. A unit that could not have done the work has lost no time. The unit is "" if the case is
// not late, or if the delay arose with an outside body.
func LossOf(h *History) (unit string, lost time.Duration) {
	s := search{History: h}
	d, isLate := s.firstDelay()
	end := cmp.Or(h.Settled, h.Until)
	if h.Case.IsOverdue(h.Machine) {
		end = h.Until
		clock, step := s.missedLimits()
		if missed := cmp.Or(clock, step); missed != nil {
			d = s.delayOf(missed)
			isLate = true
		}
	}
	if !isLate {
		return "", 0
	}
	if d.isExcused {
		return d.unit, 0
	}
	use := TimeUseOf(h)
	steps := use.Steps
	for _, id := range slices.Sorted(maps.Keys(use.Requests)) {
		steps = append(steps, use.Requests[id])
	}
	for _, step := range steps {
		if step.Unit == d.unit {
			lost += step.Excess()
		}
	}
	if lost == 0 && end.After(d.until) {
		lost = min(d.used, h.Calendar.Between(d.until, end))
	}
	return d.unit, lost
}
