package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// closureScenarios declare a day closed, in advance or afterwards.
var closureScenarios = []scenario{
	{"due-moved", closeAfterwards, closeAhead, hasLongClock, nil},
}

// closeAfterwards lets a clock expire and then declares its last day closed.
func closeAfterwards(p *process) {
	p.takeOnSomewhere(p.hasDays)
	due := p.firstClockDue()
	p.idlePast(due, 1, 2)
	p.declareClosure(p.cal.DateOf(due().Add(-time.Second)))
}

// closeAhead declares the last day of a clock closed in advance.
func closeAhead(p *process) {
	p.takeOnSomewhere(p.hasDays)
	p.declareClosure(p.cal.DateOf(p.firstClockDue()().Add(-time.Second)))
}

// declareClosure closes the district on a day and corrects the labels of the timers that this affects. It aborts the
// script in a live city, on a day off, and unless the day is more than 20 days after the last that it has closed there.
func (p *process) declareClosure(day calendar.Date) {
	c, d := p.city, p.district
	isWorkingDay := len(d.cal.Hours(day)) > 0
	p.require(!c.Live) // the district's file lacks what visitors have changed, so it must not be loaded again
	// Closing a day off would move no due date. The gap keeps closures rare, however often the scenario is drawn.
	p.require(isWorkingDay && (d.lastClosure == 0 || day > d.lastClosure+20))

	// The timers are compared before and after the closure, to find the delays that it has lifted.
	p.must(c.sweep())
	overdueBefore := c.overdueTimers(d)

	d.lastClosure = day
	// With these two, calendarAt gives the labels the calendar that people went by before the closure was known.
	d.correctedAt = c.now
	d.oldCal = d.cal
	d.text = addListItem(d.text, "closures", stormClosure(day))
	p.must(c.reload(d))
	p.must(c.sweep()) // recounts the cases that have ended

	overdueAfter := c.overdueTimers(d)
	for _, timer := range overdueBefore {
		timer.relabel(slices.ContainsFunc(overdueAfter, timer.isSameTimer))
	}
	c.excuseLateEntries(d, day)
	p.observe()
}

// excuseLateEntries marks a late entry of a dossier as ambiguous if a day of the delay has been declared closed,
// because a dossier cannot be entered on a closed day.
func (c *City) excuseLateEntries(d *district, closed calendar.Date) {
	for i := range c.labels {
		label := &c.labels[i]
		isLateEntry := label.Indicator == "due-moved" && label.Correction == engine.ReceivedEarlier && !label.Control
		if isLateEntry && label.District == d.name && passes(d.cal.Midnight(closed), label.From, label.To) {
			label.Ambiguous = closedAfterwards
		}
	}
}

// stormClosure returns a closure as an item of a district file.
func stormClosure(day calendar.Date) string {
	return `{date: "` + day.String() + `", title: Bão | Storm, basis: [Thông báo của Ủy ban nhân dân]}`
}

// overdueTimer is a clock that has expired, even if it has stopped since, or the expired limit of a current step.
type overdueTimer struct {
	*process
	clock string
	due   time.Time
}

// overdueTimers returns the overdue clocks of a district's cases, and the overdue steps of those that wait for nobody.
// Once a case's papers are supplied, the date of a clock stands in for that of its step. It leaves a failure in c.err.
func (c *City) overdueTimers(d *district) (list []overdueTimer) {
	for _, p := range c.processes {
		if p.district != d {
			continue
		}
		seen, err := p.read()
		if err != nil {
			c.err = err
			return nil
		}

		for _, clock := range seen.Clocks {
			// A stop may take effect before it is recorded, and leaves Expired set. So the flag alone does not prove
			// that a stopped clock was late.
			if clock.Expired && (clock.Active || clock.Stopped.After(clock.Due)) {
				list = append(list, overdueTimer{p, clock.Name, clock.Due})
			}
		}
		// While a case waits for somebody else, the limit of its step is not the holder's to meet. Due is zero if no
		// limit runs, as in a case that has ended or is suspended.
		isStepOverdue := seen.WaitsFor == "" && !seen.Due.IsZero() && seen.Due.Before(c.now)
		if isStepOverdue {
			list = append(list, overdueTimer{p, sla.Step, seen.Due})
		}
	}
	return list
}

// isSameTimer reports whether other is the same clock of the same case, whatever its due instant.
func (l overdueTimer) isSameTimer(other overdueTimer) bool {
	return other.process == l.process && other.clock == l.clock
}

// relabel corrects the labels of a timer after a closure, which may have moved its due instant. If the timer is no
// longer overdue, nobody was late: its labels of lateness are removed, and those in needsExpiredLimit become ambiguous.
func (l overdueTimer) relabel(stillOverdue bool) {
	c := l.city
	indicators := []string{"overdue", "missing-apology"}
	// The limit of a step makes only a child case overdue. In any other case, such labels come from its clocks.
	if l.clock == sla.Step && l.file.Parent.Case == "" {
		indicators = nil
	}
	c.labels = slices.DeleteFunc(c.labels, func(o Label) bool {
		return !stillOverdue && slices.Contains(indicators, o.Indicator) && l.covers(&o)
	})
	for i := range c.labels {
		switch o := &c.labels[i]; {
		case stillOverdue && slices.Contains(indicators, o.Indicator) && l.covers(o):
			o.To = c.now // if the closure has moved the due instant, the finding is made again for the new one
		case !stillOverdue && slices.Contains(needsExpiredLimit, o.Indicator) && l.covers(o):
			o.Ambiguous = closedAfterwards
		}
	}
	// A closure that lifts the expiry of a clock is itself something that due-moved must find. That indicator reports
	// no lifted limit of a step (see liftsLateness in package finding), so a step gets no label.
	if !stillOverdue && l.clock != sla.Step {
		l.labelSince("due-moved", l.latest.Opened) // the label blames no unit, because the operator entered the closure
	}
}

// covers reports whether a label describes misconduct during which the timer expired.
func (l overdueTimer) covers(o *Label) bool {
	return o.Case == l.id && !o.Control && passes(l.due, o.From, o.To)
}

// needsExpiredLimit lists the indicators that require an expired limit but are not withdrawn when a closure lifts the
// expiry.
var needsExpiredLimit = []string{"idle"}
