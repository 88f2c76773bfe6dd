package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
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
// script unless the day is more than 20 days after the previous closure.
func (p *process) declareClosure(day calendar.Date) {
	c, d := p.city, p.district
	p.require(!c.Live) // the district's file lacks what visitors have changed
	p.require(len(d.cal.Hours(day)) > 0 && (d.lastClosure == 0 || day > d.lastClosure+20))
	p.must(c.sweep())
	late := c.overdueTimers(d)
	d.lastClosure = day
	d.correctedAt = c.now
	d.oldCal = d.cal
	d.text = addListItem(d.text, "closures", stormClosure(day))
	p.must(c.reload(d))
	p.must(c.sweep()) // recounts the cases that have ended
	stillOverdue := c.overdueTimers(d)
	for _, l := range late {
		l.relabel(slices.ContainsFunc(stillOverdue, func(o overdueTimer) bool { return o.process == l.process && o.clock == l.clock }))
	}
	for i := range c.labels { // a dossier cannot be entered on a closed day
		if l := &c.labels[i]; l.District == d.name && l.Indicator == "due-moved" && l.Correction == engine.ReceivedEarlier && !l.Control && passes(d.cal.Midnight(day), l.From, l.To) {
			l.Ambiguous = closedAfterwards
		}
	}
	p.observe()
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

func (c *City) overdueTimers(d *district) (list []overdueTimer) {
	for _, p := range c.processes {
		if p.district != d {
			continue
		}
		v, err := p.read()
		if err != nil {
			c.err = err
			return nil
		}
		for _, k := range v.Clocks {
			if k.Expired && (k.Active || k.Stopped.After(k.Due)) {
				list = append(list, overdueTimer{p, k.Name, k.Due})
			}
		}
		if v.WaitsFor == "" && !v.Due.IsZero() && v.Due.Before(c.now) {
			list = append(list, overdueTimer{p, procedure.VisitClock, v.Due})
		}
	}
	return list
}

// relabel corrects the labels of a timer after a closure has moved its due instant. If the timer is no longer overdue,
// nobody was late, and labels that relied on its expiry become ambiguous.
func (l overdueTimer) relabel(stillOverdue bool) {
	c := l.city
	indicators := []string{"overdue", "missing-apology"}
	if l.clock == procedure.VisitClock && l.file.Parent.Case == "" {
		indicators = nil
	}
	c.labels = slices.DeleteFunc(c.labels, func(o Label) bool {
		return !stillOverdue && slices.Contains(indicators, o.Indicator) && l.covers(&o)
	})
	for i := range c.labels {
		switch o := &c.labels[i]; {
		case stillOverdue && slices.Contains(indicators, o.Indicator) && l.covers(o):
			o.To = c.now // the finding is made again for the new due instant
		case !stillOverdue && slices.Contains(needsExpiredLimit, o.Indicator) && l.covers(o):
			o.Ambiguous = closedAfterwards
		}
	}
	if !stillOverdue && l.clock != procedure.VisitClock {
		l.labelSince("due-moved", l.latest.Opened) // the operator entered the closure
	}
}

// covers reports whether a label describes misconduct during which the timer expired.
func (l overdueTimer) covers(o *Label) bool {
	return o.Case == l.id && !o.Control && passes(l.due, o.From, o.To)
}

// needsExpiredLimit lists the indicators that require an expired limit but are not withdrawn when a closure lifts the
// expiry.
var needsExpiredLimit = []string{"idle"}
