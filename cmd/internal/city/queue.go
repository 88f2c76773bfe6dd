package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// queueTime is a period in which a case lay untouched in a unit. The simulation compares these periods to find units
// that left hard cases waiting while they finished easy ones.
type queueTime struct {
	unit     string    // "" if the case has no active timer
	arrived  time.Time // when the case came to the unit
	from, to time.Time // to is zero while the period lasts
	// The next two fields hold the case's time limit: first as the procedure declares it, then converted to working
	// time. If several timers are running, the one that is due last is used. Both fields are zero if no timer is
	// running, or if the case is waiting or suspended.
	limit   calendar.Limit
	allowed time.Duration
	// isFinished reports that the period ended because an officer advanced the case to another unit, or issued its
	// result.
	isFinished bool
}

// noteQueueTime keeps track of the periods in which the case lay untouched. Call it after applying each journal entry
// to p.file. If the entry is an officer's action, or changes the case's state or unit, noteQueueTime ends the current
// period and begins a new period.
func (p *process) noteQueueTime(e *journal.Entry) {
	next := p.queueTimeFrom(e.At)
	if n := len(p.queueTimes); n > 0 {
		last := &p.queueTimes[n-1]
		hasLeft := next.unit != last.unit
		if !hasLeft && !e.ByOfficer() && !e.Kind.ChangesState() {
			return
		}

		isForward := e.Kind == journal.Moved && e.ByOfficer() && e.Handover.ReturnNumber == 0
		last.to = e.At
		last.isFinished = hasLeft && isForward
		if !hasLeft {
			next.arrived = last.arrived
		}
	}
	p.queueTimes = append(p.queueTimes, next)
}

// queueTimeFrom begins a new record of a period in which the case lies untouched. The period starts at the given time,
// which is also taken as the case's arrival in its unit. The unit and the time limit come from the current state of the
// case.
func (p *process) queueTimeFrom(at time.Time) queueTime {
	next := queueTime{arrived: at, from: at}
	isWorkDue := p.file.Wait == "" && !p.file.Suspended()

	var lastDue time.Time
	for _, timer := range p.file.Timers {
		if !timer.Active {
			continue
		}
		next.unit = p.file.Assignee.Unit
		if isWorkDue && timer.Due.After(lastDue) {
			lastDue = timer.Due
			next.limit = timer.Limit.Limit
			next.allowed = p.cal.Between(timer.Started, timer.Due)
		}
	}
	return next
}

// labelOvertakenCases runs at the end of the simulation, and looks for units that finished easy cases while they
// neglected hard ones. Cases are simulated independently, so this can happen by chance. The engine's "easy-first" rule
// would be right to report such a unit, so labelOvertakenCases adds that report to the expected findings.
func (c *City) labelOvertakenCases() {
	if c.indicatorSet.Indicator("easy-first") == nil {
		return
	}

	for _, d := range c.districts {
		// Skip a district that was set up to test "easy-first", because its expected findings are already recorded.
		isPlan := func(l Label) bool { return l.District == d.name && l.Indicator == "easy-first" && l.Ambiguous == "" }
		if slices.ContainsFunc(c.labels, isPlan) {
			continue
		}

		for _, unit := range d.units {
			if label, ok := d.overtakingLabel(d.queueOf(unit.ID)); ok {
				c.labels = append(c.labels, label)
			}
		}
	}
}

// queueOf returns the periods in which the district's cases lay untouched in the unit while their time limit was
// running. A period that has not ended is cut off at the current simulated time.
func (d *district) queueOf(unit string) (queue []queueTime) {
	for _, p := range d.city.processes {
		for _, period := range p.queueTimes {
			if p.district == d && period.unit == unit && period.allowed > 0 {
				period.to = calendar.Earliest(period.to, d.city.now)
				queue = append(queue, period)
			}
		}
	}
	return queue
}

// overtakingLabel reports whether a unit left hard cases waiting while it finished easy ones. If so, it also returns a
// [Label], which describes what the engine is expected to report about the unit. queue lists the periods in which cases
// lay untouched in that unit.
func (d *district) overtakingLabel(queue []queueTime) (label Label, ok bool) {
	hard := d.city.intParameter("easy-first", "hard", 3)
	rest := d.city.intParameter("easy-first", "rest", 60)

	// By default, the engine reports a unit once 3 hard cases have each lain untouched for 60% of their time limit.
	// Allow a margin of error: from 58% a report is acceptable (the label is ambiguous), and from 62% it is required.
	label = Label{District: d.name, Indicator: "easy-first", Ambiguous: nearThreshold}
	for _, easy := range queue {
		if !easy.isFinished { // only a finished case can overtake others
			continue
		}
		neglected := d.neglectedFor(easy, queue, rest-percentMargin)
		if len(neglected) < hard {
			continue
		}

		label.Units = []string{easy.unit}
		label.To = calendar.Later(label.To, easy.to)
		for _, period := range neglected {
			label.From = calendar.Earliest(label.From, period.from)
		}
		if len(d.neglectedFor(easy, queue, rest+percentMargin)) >= hard {
			label.Ambiguous = ""
		}
	}
	return label, len(label.Units) > 0
}

// neglectedFor returns the hard cases that a unit was neglecting at the moment when it finished the given easy case.
// "Hard" means having a longer time limit. Each queueTime is one period in which a case lay untouched in the unit.
//
// A hard case counts as neglected if all of these hold:
//
//   - It arrived before the easy case, and was still waiting.
//   - It had lain untouched for at least the given percentage of its time limit.
//   - Many easier cases had already overtaken it, by default at least 20.
func (d *district) neglectedFor(easy queueTime, queue []queueTime, percent int) (neglected []queueTime) {
	for _, hard := range queue {
		if !d.overtakes(easy, hard) {
			continue
		}
		if untouched := d.cal.Between(hard.from, easy.to); 100*untouched < time.Duration(percent)*hard.allowed {
			continue
		}

		// A unit may do a few easier cases first without being reported, so count how many had overtaken the hard case.
		overtaken := 0
		for _, other := range queue {
			if !other.to.After(easy.to) && d.overtakes(other, hard) {
				overtaken++
			}
		}
		if overtaken >= d.city.intParameter("easy-first", "easy", 20) {
			neglected = append(neglected, hard)
		}
	}
	return neglected
}

// overtakes reports whether an easy case jumped the queue ahead of a hard case. The easy case must have arrived in the
// unit later, and have a shorter time limit. The unit must have finished it while the hard case lay untouched.
func (d *district) overtakes(easy, hard queueTime) bool {
	if !easy.isFinished || !easy.arrived.After(hard.arrived) || !isInPeriod(easy.to, hard.from, hard.to) {
		return false
	}
	if view.QuarterOf(d.cal.DateOf(hard.arrived)) != view.QuarterOf(d.cal.DateOf(easy.to)) {
		return false // the engine looks for this pattern one quarter at a time
	}
	return d.lengthOfLimit(easy, easy.to) < d.lengthOfLimit(hard, easy.to)
}

// lengthOfLimit returns the length of a case's time limit in working time, as if the limit started at the given time.
// To compare the limits of two cases, pass the same time for both, so that holidays affect them equally.
//
// Some limits, such as a fixed date, cannot be moved to another start. The result is then the working time that the
// case was actually allowed.
func (d *district) lengthOfLimit(period queueTime, from time.Time) time.Duration {
	if period.limit == (calendar.Limit{}) {
		return period.allowed
	}

	due, _, err := d.cal.Due(period.limit, from, nil)
	if err != nil {
		return period.allowed
	}
	return d.cal.Between(from, due)
}
