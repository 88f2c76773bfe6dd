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
	used := map[step]int{}
	allowed := map[step]int{}
	total := map[string]int{}
	for _, x := range p.owed {
		minutes := p.staffedMinutes(x.unit, calendar.Later(x.from, from), calendar.Sooner(x.to, to))
		total[x.unit] += minutes
		if x.unit != "" && x.allowed > 0 {
			used[x.step] += minutes
			allowed[x.step] = max(allowed[x.step], x.allowed)
		}
	}
	most := 0
	for _, x := range p.owed {
		if over := used[x.step] - allowed[x.step]; over > most {
			unit, most = x.unit, over
		}
	}
	if most > 0 {
		return unit, true
	}
	for _, x := range p.owed {
		if total[x.unit] > most {
			unit, most = x.unit, total[x.unit]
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

// mergeDelays leaves one label for each episode of delay: one run of a clock, for one unit. It drops a delay that lies
// inside a loop of the same unit.
func mergeDelays(labels []Label) []Label {
	isDelay := func(l Label) bool {
		return (l.Indicator == "overdue" || l.Indicator == "idle") && len(l.Units) > 0
	}
	merged := slices.DeleteFunc(slices.Clone(labels), isDelay)
	for _, l := range labels {
		if !isDelay(l) || slices.ContainsFunc(labels, l.liesInside) {
			continue
		}
		i := slices.IndexFunc(merged, func(o Label) bool {
			return o.Case == l.Case && isDelay(o) && o.run.Equal(l.run) && slices.Equal(o.Units, l.Units)
		})
		if i < 0 {
			merged = append(merged, l)
			continue
		}
		episode := &merged[i]
		episode.From = calendar.Sooner(episode.From, l.From)
		episode.To = calendar.Later(episode.To, l.To)
		if l.Indicator == "overdue" {
			episode.Indicator = l.Indicator
		}
		if l.Ambiguous == "" {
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
