package city

import (
	"cmp"
	"log/slog"
	"runtime/debug"
	"slices"
	"time"
)

// runLive runs one simulation event in a demo that real visitors can also change. A visitor may withdraw a procedure,
// adopt another version or dissolve a unit, which can make the event fail. runLive therefore discards the event's
// error, and leaves the affected case to the visitors. It sets c.err only if c.ctx has ended.
//
// A panic is a bug in the simulation or the engine. runLive logs it with its stack, and lets the demo continue.
func (c *City) runLive(run func()) {
	defer func() {
		if cause := recover(); cause != nil {
			log := cmp.Or(c.Log, slog.Default())
			log.Error("an event of the sample city panicked", "panic", cause, "stack", string(debug.Stack()))
		}
		c.err = c.ctx.Err()
	}()
	for _, d := range c.districts {
		// Pick up the visitors' changes whenever the engine's background work has just run.
		if c.lastSweep.Equal(c.now) && d.refresh(c.ctx) != nil {
			return
		}
	}
	run()
}

// scheduleQuarrel schedules a new case for every Wednesday. Two units will send each case back and forth, so that a
// live demo regularly has a loop to show. It does nothing if no district has a procedure that allows such a loop.
func (c *City) scheduleQuarrel() {
	sites := c.feasibleSites(&scenario{feasible: func(at site) bool {
		return at.takesEndlessReturns() && slices.ContainsFunc(at.States, at.returnsToOtherUnit)
	}})
	firstWednesday := c.firstDay() + 2
	for day := firstWednesday; day < 7*c.Weeks && len(sites) > 0; day += 7 {
		if midnight := Start.AddDate(0, 0, day); sites[0].workingMinutes(midnight, midnight.Add(24*time.Hour)) > 0 {
			c.scheduleArrival(sites[0], midnight, func(p *process) { p.tryScript(quarrel) })
		}
	}
}

// quarrel is a demo script in which two units send a case back and forth four or five times. That is enough for the
// engine to report the case as a loop for a day or two.
func quarrel(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.returnsToOtherUnit(p.current()) })
	state := p.latest.State
	for range returnsInLoop + p.city.between(1, 2) {
		p.mustWait(afterReading)
		p.mustMake(returnsCase)
		p.advanceUntil(afterReading, p.omitOptional, func() bool { return p.latest.State == state })
	}
}
