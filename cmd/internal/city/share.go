package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// stepTime is the time of all stays in one step.
type stepTime struct {
	stays                  []stay
	used, allowed, overrun time.Duration
}

// party is an officer in a unit, or a unit.
type party struct{ unit, officer string }

// labelOverdue labels the units with a considerable share in the lateness of a case: a fifth or a working day, for one
// of their officers or for the unit's remainder. It is called when the simulation has ended, because shares change
// for as long as a case is open.
func (p *process) labelOverdue() {
	missed, lateness := p.missedLimits()
	if len(missed) == 0 {
		return
	}

	// A step in which none of the missed limits was running has no part in missing them.
	steps := slices.DeleteFunc(p.stepTimes(p.city.now), func(t *stepTime) bool { return !p.ranDuring(missed, t) })
	shares := map[party]time.Duration{}
	var total time.Duration
	for _, t := range steps {
		p.divideOverrun(t, shares)
		total += t.overrun
	}
	total = max(total, lateness) // what no step explains is the fault of the procedure's limits

	if total == 0 {
		p.labelLateByNoTime(steps, missed)
		return
	}

	largest := map[string]time.Duration{}
	for party, share := range shares {
		largest[party.unit] = max(largest[party.unit], share)
	}
	for _, t := range steps {
		p.labelDelaysIn(t, largest, total, missed)
	}
}

// labelDelaysIn labels the units that held the case in a step with excess, if their largest share in the case is
// considerable or nearly so. It does not look for the unit above a vacancy, because no head could have avoided the
// vacancies that the simulation marks, so they give no finding.
func (p *process) labelDelaysIn(
	t *stepTime, largest map[string]time.Duration, total time.Duration, missed []sla.PastLimit,
) {
	if t.overrun == 0 {
		return
	}

	overAt := p.overAt(t)
	for _, s := range t.stays {
		unit := s.assignee.Unit
		isNamed, isNear := judgeShare(largest[unit], total)
		// A wait has no unit, and neither has a gap that is charged to nobody. A small share gives no finding.
		if unit == "" || (!isNamed && !isNear) {
			continue
		}

		label := Label{From: calendar.Later(overAt, p.arrivalIn(t, unit)), Units: []string{unit}}
		if isNear {
			label.Ambiguous = nearThreshold
		}
		p.labelLate(label, missed)
	}
}

// judgeShare reports whether a share is considerable beyond doubt or, if not, whether it is close to a threshold.
func judgeShare(share, total time.Duration) (isNamed, isNear bool) {
	minutes := int(share / time.Minute)
	percent := int(100 * (share / time.Second) / max(total/time.Second, 1))

	isNamed = minutes >= workingDay+margin || percent >= 20+percentMargin
	return isNamed, !isNamed && (minutes >= workingDay-margin || percent >= 20-percentMargin)
}

// labelLateByNoTime labels a case that was late for no working time, as when a timeout ended it on the evening of its
// due date. The holder answers for that if the step had no time left, unless a vacancy took some of it, or
// somebody had passed the case on.
func (p *process) labelLateByNoTime(steps []*stepTime, missed []sla.PastLimit) {
	due := missed[0].Due
	for _, t := range steps {
		if slices.ContainsFunc(t.stays, func(s stay) bool { return len(p.vacanciesOf(s)) > 0 }) {
			continue
		}

		for _, s := range t.stays {
			if s.assignee.Unit == "" || !s.from.Before(due) || s.to.Before(due) || t.used < t.allowed {
				continue
			}
			if i := slices.IndexFunc(t.stays, func(s stay) bool { return s.endsInPass }); i >= 0 {
				s = t.stays[i]
			}
			p.labelLate(Label{From: due, Units: []string{s.assignee.Unit}}, missed)
		}
	}
}

// labelLate records a label of overdue. The unit's other delays during the missed limits become one episode with it.
func (p *process) labelLate(label Label, missed []sla.PastLimit) {
	label.Indicator = "overdue"
	p.label(label)

	for i := range p.city.labels {
		other := &p.city.labels[i]
		if other.Case != p.id || !slices.Equal(other.Units, label.Units) {
			continue
		}

		isDuring := func(l sla.PastLimit) bool { return passes(other.To.Add(-calendar.Tick), l.Started, l.Stopped) }
		if other.Indicator == "overdue" || slices.ContainsFunc(missed, isDuring) {
			other.run = missed[0].Started
		}
	}
}

// missedLimits returns the limits of the whole case that ran out, and the working time for which they ran on. In a
// request (a child case) without a case timer, that is the limit of the step.
func (p *process) missedLimits() (missed []sla.PastLimit, lateness time.Duration) {
	timers := p.file.Timers
	if !p.file.IsStepTimer(sla.StepTimer) {
		timers = []sla.Timer{p.file.StepTimer}
	}

	for _, timer := range timers {
		current := sla.PastLimit{Started: timer.Started, Stopped: timer.Stopped, Pauses: timer.Pauses, Due: timer.Due}
		if timer.Active { // it has not stopped yet, so it is measured until now
			current.Stopped = p.city.now
		}

		var countedUntil time.Time // an extension may be missed too, and the time after both dates counts once
		for _, limit := range append(slices.Clone(timer.Past), current) {
			// A limit without a due instant, such as that of a timer which never started, cannot be missed.
			if !limit.Due.IsZero() && limit.Stopped.After(limit.Due) {
				missed = append(missed, limit)
				lateness += runningTime(p.cal, calendar.Later(limit.Due, countedUntil), limit.Stopped, limit.Pauses)
				countedUntil = limit.Stopped
			}
		}
	}
	return missed, lateness
}

// ranDuring reports whether one of some limits was running during a step.
func (p *process) ranDuring(limits []sla.PastLimit, t *stepTime) bool {
	for _, limit := range limits {
		for _, s := range t.stays {
			from, to := calendar.Later(s.from, limit.Started), calendar.Earliest(s.to, limit.Stopped)
			if runningTime(p.cal, from, to, limit.Pauses) > 0 {
				return true
			}
		}
	}
	return false
}

// stepTimes adds up the stays until an instant, in the order in which their steps were first reached. It also works out
// the excess of each step.
func (p *process) stepTimes(end time.Time) (steps []*stepTime) {
	for _, s := range p.staysUntil(end) {
		i := slices.IndexFunc(steps, func(t *stepTime) bool { return t.stays[0].step == s.step })
		if i < 0 {
			i = len(steps)
			steps = append(steps, &stepTime{allowed: noLimit})
		}

		t := steps[i]
		t.stays = append(t.stays, s)
		t.used += p.cal.Between(s.from, s.to)
		t.allowed = max(t.allowed, s.limit) // a case that comes back does not give the step its time again
	}

	for i, t := range steps {
		kind := t.stays[0].step.kind
		// Work without a limit of its own is measured against what the earlier steps left of the case's time.
		if kind == workInRest || (kind == work && t.allowed == noLimit) {
			t.allowed = p.restOfTotal(t, steps[:i])
		}

		switch {
		case kind == waitForRequests: // the wait takes over the excess of its child cases
			t.overrun = p.overrunOfRequests(t, steps[:i], steps[i+1:])
		case t.allowed != noLimit: // a step without any limit cannot have excess
			t.overrun = max(t.used-t.allowed, 0)
		}
	}
	return steps
}

// restOfTotal returns what the earlier steps left of the first timer, not counting their excess. It is noLimit if the
// case has no timer, if the first has no due date, or if its latest run began after the step did.
func (p *process) restOfTotal(t *stepTime, earlier []*stepTime) time.Duration {
	if len(p.file.Timers) == 0 {
		return noLimit
	}
	total := &p.file.Timers[0]
	if total.Due.IsZero() || t.stays[0].from.Before(total.Started) {
		return noLimit
	}

	rest := runningTime(p.cal, total.Started, total.Due, total.Pauses)
	var takenByWaits time.Duration
	for _, other := range earlier {
		var used time.Duration
		for _, s := range other.stays {
			used += runningTime(p.cal, calendar.Later(s.from, total.Started), s.to, total.Pauses)
		}

		// A step takes only the time in which the timer was running, and no more than its time without the excess.
		taken := min(used, other.used-other.overrun)
		// The excess of a wait may include the time of earlier waits for the same request, which makes taken negative.
		// That gives their time back, but no more than they have taken off this timer.
		if other.stays[0].step.kind == waitForRequests {
			taken = max(taken, -takenByWaits)
			takenByWaits += taken
		}
		rest -= taken
	}
	return max(rest, 0) // the earlier steps may have been allowed more than the whole timer
}

// overrunOfRequests returns the largest excess that a request (a child case) of a wait had by the end of that wait. A
// request belongs only to the last wait during which it was open, so that its excess does not count twice. It passes on
// at most the length of that wait, and the time of its earlier waits that is not excess yet.
func (p *process) overrunOfRequests(wait *stepTime, earlier, later []*stepTime) (largest time.Duration) {
	end := wait.stays[len(wait.stays)-1].to
	for _, child := range p.file.Children {
		request := p.city.findProcess(child.ID)
		if request == nil { // its process has not started, or the simulation does not play its district or procedure
			continue
		}

		// A request that was made after a wait passes this test too, but had no excess by the end of that wait.
		outlastsStartOf := func(t *stepTime) bool {
			first := t.stays[0]
			hadEnded := !child.Open() && !child.EndedAt.After(first.from)
			return first.step.kind == waitForRequests && !hadEnded
		}
		if !outlastsStartOf(wait) || slices.ContainsFunc(later, outlastsStartOf) {
			continue
		}

		var overrun time.Duration
		for _, t := range request.stepTimes(end) {
			overrun += t.overrun
		}

		// The request was open in an earlier wait if it outlasted that wait's start, and was made before its end. The
		// sum can be negative, because the excess of such a wait may include the time of the waits before it.
		var uncharged time.Duration
		for _, t := range earlier {
			if outlastsStartOf(t) && child.RequestedAt.Before(t.stays[len(t.stays)-1].to) {
				uncharged += t.used - t.overrun
			}
		}
		largest = max(largest, min(overrun, wait.used+max(uncharged, 0)))
	}
	return largest
}

// divideOverrun adds the excess of a step to the shares. Vacant time takes it first, for the unit above. The time
// before a pass is next. The rest goes to the units by their time, and of that to an officer what they held beyond the
// whole limit.
func (p *process) divideOverrun(t *stepTime, shares map[party]time.Duration) {
	if t.overrun == 0 {
		return
	}

	vacant, passed := map[party]time.Duration{}, map[party]time.Duration{}
	staffed, held := map[party]time.Duration{}, map[party]time.Duration{}
	isPassedIn := map[string]bool{}
	for _, s := range slices.Backward(t.stays) {
		vacancies := p.vacanciesOf(s)
		atWork := runningTime(p.cal, s.from, s.to, vacancies)
		vacant[party{unit: p.unitAbove(s)}] += p.cal.Between(s.from, s.to) - atWork

		// Time without an officer remains the unit's, and so does the time for which the officer was on leave.
		unit, assignee := party{unit: s.assignee.Unit}, party{s.assignee.Unit, s.assignee.Officer}
		away := calendar.MergePauses(slices.Concat(vacancies, p.absencesOf(assignee.officer)))
		present := runningTime(p.cal, s.from, s.to, away)

		isPassedIn[s.state] = isPassedIn[s.state] || s.endsInPass
		if isPassedIn[s.state] {
			passed[assignee] += present
			passed[unit] += atWork - present
		} else {
			held[assignee] += present
			staffed[unit] += atWork
		}
	}

	left := t.overrun
	for _, weights := range []map[party]time.Duration{vacant, passed, staffed} {
		var all time.Duration
		for _, weight := range weights {
			all += weight
		}
		for who, weight := range weights {
			shares[who] += portion(min(left, all), weight, all)
		}
		left = max(left-all, 0)
	}

	// An officer's share is taken out of the unit's, so that it does not count twice.
	for assignee, used := range held {
		beyond := max(used-t.allowed, 0)
		shares[assignee] += beyond
		shares[party{unit: assignee.unit}] -= beyond
	}
}

// portion returns the fraction part/whole of an amount, to the second.
func portion(amount, part, whole time.Duration) time.Duration {
	return (amount / time.Second) * (part / time.Second) / max(whole/time.Second, 1) * time.Second
}

// vacanciesOf returns the periods of a stay in which a disruption left its unit without anybody at work.
func (p *process) vacanciesOf(s stay) (periods []calendar.Pause) {
	if s.assignee.Role == "" { // it is a wait or a gap
		return nil
	}

	for _, vacancy := range p.vacancies[s.assignee.Unit] {
		from, to := calendar.Later(vacancy.From, s.from), calendar.Earliest(vacancy.To, s.to)
		if from.Before(to) {
			periods = append(periods, calendar.Pause{From: from, To: to})
		}
	}
	return periods
}

// unitAbove returns the unit whose share a vacancy in a stay is.
func (p *process) unitAbove(s stay) string {
	unit := p.timeline.At(s.from).Unit(s.assignee.Unit)
	if unit == nil {
		return s.assignee.Unit
	}
	return cmp.Or(unit.Parent, unit.ID)
}

// overAt returns when the limit of a step was used up.
func (p *process) overAt(t *stepTime) time.Time {
	left := t.used - t.overrun
	for _, s := range t.stays {
		used := p.cal.Between(s.from, s.to)
		if used <= left {
			left -= used
			continue
		}

		if left < time.Minute { // addWorkingMinutes would add a whole minute, which may lie on the next working day
			return s.from
		}
		at, _ := p.addWorkingMinutes(s.from, int(left/time.Minute)) // the calendar covers the stay
		return at
	}
	return t.stays[len(t.stays)-1].to
}

// arrivalIn returns when a unit first had the case in a step.
func (p *process) arrivalIn(t *stepTime, unit string) time.Time {
	return t.stays[slices.IndexFunc(t.stays, func(s stay) bool { return s.assignee.Unit == unit })].from
}
