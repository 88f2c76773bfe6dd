package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// queueTime is a period in which a case lay in a unit, and nobody touched it.
type queueTime struct {
	unit     string    // "" once no timer runs
	arrived  time.Time // when the case came to the unit
	from, to time.Time // to is zero while the period lasts
	// limit and allowed are those of the timer that is due last. allowed is zero if there is none, or if the case
	// waits.
	limit   calendar.Limit
	allowed time.Duration
	// isFinished is set if the period ended because an officer passed the case forward or gave its result.
	isFinished bool
}

// noteQueueTime begins a new queueTime if an entry that has just been applied to p.file touches the case.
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

// queueTimeFrom returns the period that begins if p.file has just come to its holder.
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

// labelOvertakenCases labels easy-first where nobody planned it. The scripts of cases are drawn independently, so
// several that neglect a hard case may meet in one unit, which goes on with its easy cases.
func (c *City) labelOvertakenCases() {
	if c.indicatorSet.Indicator("easy-first") == nil {
		return
	}

	for _, d := range c.districts {
		// Where the habit or its control is planned, the plan alone is the truth.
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

// queueOf returns the periods in which a unit owed work on a case with a limit.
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

// overtakingLabel returns the label of a unit that finished a case while enough harder ones lay neglected, and whether
// that ever happened.
func (d *district) overtakingLabel(queue []queueTime) (label Label, ok bool) {
	hard := d.city.intParameter("easy-first", "hard", 3)
	rest := d.city.intParameter("easy-first", "rest", 60)

	// The indicator needs a number of cases (hard) that have each been untouched for a percentage of their time (rest).
	// One label spans all the occasions on which that holds with the percentage lowered by the margin. It is ambiguous
	// unless, on one of them, that also holds with the percentage raised by the margin.
	label = Label{District: d.name, Indicator: "easy-first", Ambiguous: nearThreshold}
	for _, easy := range queue {
		if !easy.isFinished { // a case overtakes others only by being finished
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

// neglectedFor returns the cases that a finished one overtook, and that had by then been untouched for a percentage of
// their time and been overtaken often enough.
func (d *district) neglectedFor(easy queueTime, queue []queueTime, percent int) (neglected []queueTime) {
	for _, hard := range queue {
		if !d.overtakes(easy, hard) {
			continue
		}
		if untouched := d.cal.Between(hard.from, easy.to); 100*untouched < time.Duration(percent)*hard.allowed {
			continue
		}

		// The indicator lets a unit take a few easier cases first. It reports only once enough of them have overtaken
		// the hard one, and those that are finished later cannot count yet.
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

// overtakes reports whether a case that came later and has a shorter limit was finished while another lay untouched.
func (d *district) overtakes(easy, hard queueTime) bool {
	if !easy.isFinished || !easy.arrived.After(hard.arrived) || !passes(easy.to, hard.from, hard.to) {
		return false
	}
	if view.QuarterOf(d.cal.DateOf(hard.arrived)) != view.QuarterOf(d.cal.DateOf(easy.to)) {
		return false // habits are judged by quarter
	}
	return d.lengthOfLimit(easy, easy.to) < d.lengthOfLimit(hard, easy.to)
}

// lengthOfLimit returns the working time that the limit of a case gives from an instant, so that equal limits compare
// as equal. If the limit cannot be counted from there, as when it ends on a given date, it returns what the case got.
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
