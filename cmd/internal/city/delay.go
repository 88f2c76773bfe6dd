package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// step is a state in the hands of one unit. The unit is "" while the case waits for a child case or an outside body.
type step struct{ unit, state string }

// owedPeriod is a period in which work was owed in a step.
type owedPeriod struct {
	step
	from, to time.Time
	allowed  int // the working minutes of the visit, or 0 if it has no limit
}

// noteOwed records who owed work during an idle period.
func (p *process) noteOwed(r *idlePeriod, until time.Time) {
	x := owedPeriod{step: step{state: r.State}, from: r.from, to: until}
	if !r.Due.IsZero() {
		x.allowed = p.workingMinutes(r.visit.Started, r.Due)
		for _, pause := range r.visit.Pauses {
			x.allowed -= p.workingMinutes(pause.From, pause.To)
		}
	}
	// A wait for a child case or an outside body is recorded without a unit, so that slowestUnit can blame nobody if
	// such waits took the most time. Other waits are not recorded.
	switch {
	case r.isWorkDue():
		x.unit = r.Holder.Unit
	case r.WaitsFor != procedure.WaitsForChild && p.State(r.State).Agency.IsZero():
		return
	}
	p.owed = append(p.owed, x)
}

// labelOverdue labels a clock that ran out during an idle period, unless no unit of the case is responsible.
func (p *process) labelOverdue(r *idlePeriod, k *casefile.Timer, until time.Time) {
	unit, isOver := p.slowestUnit(k.Started, k.Due)
	// A unit that overran the limit of a step is to blame. Otherwise nobody is if the holding unit was vacant, and the
	// holder is if its own step fell due after the clock and before until. Otherwise the slowest unit is.
	switch {
	case isOver:
	case p.isVacant(r.Holder.Unit, k.Due):
		return
	case r.isWorkDue() && passes(r.Due, k.Due, until):
		unit = r.Holder.Unit
	}
	if unit != "" {
		p.labelSince("overdue", r.from, unit)
	}
}

// slowestUnit returns the unit that went furthest over one limit of a step between two instants. If none went over, it
// returns the unit that owed work longest.
func (p *process) slowestUnit(from, to time.Time) (unit string, isOver bool) {
	usedInStep := map[step]int{}
	allowedInStep := map[step]int{}
	usedByUnit := map[string]int{}
	for _, period := range p.owed {
		minutes := p.staffedMinutes(period.unit, calendar.Later(period.from, from), calendar.Sooner(period.to, to))
		usedByUnit[period.unit] += minutes
		// A wait for others has no unit to blame, and a step without a limit cannot be overrun. As in the engine's
		// indicators, the visits to a step add up against one limit, so a case that comes back brings no new time. A
		// limit in days has more or fewer minutes depending on when the visit began, and the unit gets the most.
		if period.unit != "" && period.allowed > 0 {
			usedInStep[period.step] += minutes
			allowedInStep[period.step] = max(allowedInStep[period.step], period.allowed)
		}
	}

	// Both searches range over p.owed and not over the maps, so that a tie has the same winner in every run.
	worstOverrun := 0
	for _, period := range p.owed {
		if overrun := usedInStep[period.step] - allowedInStep[period.step]; overrun > worstOverrun {
			unit = period.unit
			worstOverrun = overrun
		}
	}
	if worstOverrun > 0 {
		return unit, true
	}

	longest := 0
	for _, period := range p.owed {
		if usedByUnit[period.unit] > longest {
			unit = period.unit
			longest = usedByUnit[period.unit]
		}
	}
	return unit, false
}

// staffedMinutes returns the working minutes between two instants in which a unit was not vacant.
func (p *process) staffedMinutes(unit string, from, to time.Time) int {
	minutes := p.workingMinutes(from, to)
	for _, v := range p.vacancies[unit] {
		minutes -= p.workingMinutes(calendar.Later(v.From, from), calendar.Sooner(v.To, to))
	}
	return minutes
}

// currentRun returns when the clock that is running last started, or zero if none is running.
func (p *process) currentRun() (started time.Time) {
	for _, k := range p.latest.Clocks {
		if k.Active || p.latest.Outcome != "" {
			started = calendar.Later(started, k.Started)
		}
	}
	return started
}

// mergeDelays leaves one label for each episode of delay: one run of a clock, for one unit. The engine gives such an
// episode one finding, so further labels would be scored as missed. It drops a delay that began during a loop of the
// same unit in that case.
func mergeDelays(labels []Label) []Label {
	// A delay that no unit is blamed for belongs to no unit's episode, and is kept as it is.
	isDelay := func(l Label) bool {
		return (l.Indicator == "overdue" || l.Indicator == "idle") && len(l.Units) > 0
	}

	merged := slices.DeleteFunc(slices.Clone(labels), isDelay)
	for _, label := range labels {
		// The engine reports a delay inside a loop as part of the loop's finding, so no finding would match its label.
		if !isDelay(label) || slices.ContainsFunc(labels, label.liesInside) {
			continue
		}

		i := slices.IndexFunc(merged, func(other Label) bool {
			isSameRun := other.Case == label.Case && other.run.Equal(label.run)
			return isSameRun && isDelay(other) && slices.Equal(other.Units, label.Units)
		})
		if i < 0 {
			merged = append(merged, label)
			continue
		}

		// An episode is overdue if any part of it is, and ambiguous only if all parts are.
		episode := &merged[i]
		episode.From = calendar.Sooner(episode.From, label.From)
		episode.To = calendar.Later(episode.To, label.To)
		if label.Indicator == "overdue" {
			episode.Indicator = label.Indicator
		}
		if label.Ambiguous == "" {
			episode.Ambiguous = ""
		}
	}
	return merged
}

// liesInside reports whether a delay began during a loop that its unit took part in.
func (l Label) liesInside(loop Label) bool {
	isOwnLoop := loop.Case == l.Case && loop.Indicator == "ping-pong" && slices.Contains(loop.Units, l.Units[0])
	return isOwnLoop && !l.From.Before(loop.From) && !l.From.After(loop.To)
}
