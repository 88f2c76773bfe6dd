package city

import (
	"slices"
	"time"
)

// runLive runs an event in a city that visitors change too. They may withdraw a procedure, adopt
// another version or dissolve a unit, so that an event fails. Then its case is left to them, and the
// city goes on.
func (c *City) runLive(run func()) {
	defer func() {
		_ = recover()
		c.err = c.ctx.Err()
	}()
	for _, d := range c.districts {
		if c.lastSweep.Equal(c.now) && d.refresh(c.ctx) != nil { // as often as it sweeps, the city looks at what has changed
			return
		}
	}
	run()
}

// scheduleQuarrel has two units of one district send a new case back and forth every Wednesday.
func (c *City) scheduleQuarrel() {
	sites := c.feasibleSites(&scenario{feasible: func(at site) bool {
		return at.LoopPolicy == nil && slices.ContainsFunc(at.States, at.returnsToOtherUnit)
	}})
	firstWednesday := c.firstDay() + 2
	for day := firstWednesday; day < 7*c.Weeks && len(sites) > 0; day += 7 {
		if midnight := Start.AddDate(0, 0, day); sites[0].workingMinutes(midnight, midnight.Add(24*time.Hour)) > 0 {
			c.scheduleArrival(sites[0], midnight, func(p *process) { p.tryScript(quarrel) })
		}
	}
}

// quarrel returns a case so often that it is in a loop for a day or two, even if a reviewer does so.
func quarrel(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.returnsToOtherUnit(p.current()) })
	state := p.latest.State
	for range returnsInLoop + p.city.between(1, 2) {
		p.mustWait(afterReading)
		p.mustMake(returnsCase)
		p.advanceUntil(afterReading, p.omitOptional, func() bool { return p.latest.State == state })
	}
}
