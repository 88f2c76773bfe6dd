package city

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// The procedure and the step at which the demo has a bottleneck, if Config.HistoryWeeks is set. One specialist in the
// first ward falls further and further behind with checking construction permits, while the rest of the ward works
// well. This gives the demo's reports a bottleneck, a trend, and other units to praise.
const (
	backlogProcedure = "house-construction-permit"
	backlogStep      = "check" // this step is allowed three working days, and the whole procedure seven
)

// everydayProcedures lists the procedures that run without a backlog in the demo's first ward. A name is repeated so
// that it is drawn more often. The list is short, so that each procedure has enough cases for its process map.
var everydayProcedures = []string{
	"certified-copy", "certified-copy", "certified-copy", "certified-signature",
	"civil-status-extract", "civil-status-extract", "marital-status-certificate", "marital-status-certificate",
	"household-business", "household-business", "death-registration", "social-allowance",
}

// giveHistory makes a ward develop a backlog at one step, so that the demo's reports show a trend. The ward gets the
// cases of scheduleHistory instead of random applications. It gets no simulated misconduct, which would hide the trend.
func (d *district) giveHistory() {
	d.quiet = true
	d.setUp = (*district).scheduleHistory
}

// scheduleHistory schedules a demo ward's applications for the whole simulation. Everyday procedures run smoothly, but
// construction permits build up a backlog during the weeks before Start. This gives the demo's reports a bottleneck and
// a trend to show.
//
// There are few applications, because visitors have to wait while the past is simulated.
func (d *district) scheduleHistory() {
	c := d.city
	permits := site{d, c.models[backlogProcedure]}
	historyDays := 7 * c.HistoryWeeks

	for day := -historyDays; day < 7*c.Weeks; day++ {
		midnight := Start.AddDate(0, 0, day)
		if d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) == 0 {
			continue // a weekend or a holiday
		}

		for i := range c.between(4, 6) {
			at := site{d, c.models[c.pick(everydayProcedures)]}
			script := routine
			if at.Field(procedure.SignedBy) != nil && i%2 == 0 {
				script = func(p *process) { p.tryScript(certifyAtDesk) }
			}
			c.scheduleArrival(at, midnight, script)
		}

		// The backlog grows until Start, and then stays constant. As it grows, more permits are delayed, and for
		// longer.
		percentOfHistory := min(100, 100*(historyDays+day)/historyDays)
		for range c.between(1, 3) {
			script := routine
			if c.chance(30 + percentOfHistory/3) {
				script = func(p *process) { p.tryScript(waitInBacklog(percentOfHistory)) }
			}
			c.scheduleArrival(permits, midnight, script)
		}
	}
}

// certifyAtDesk is the script of a copy or a signature that is certified while the applicant waits.
func certifyAtDesk(p *process) {
	p.require(p.wait(p.city.between(3, 12)))

	actor, onBehalfOf := p.actor()
	options := p.allowed(actor, onBehalfOf)
	takesSigner := func(o decider.Option) bool { return procedure.HasNeed(o.Needs, procedure.SignedBy) }
	i := slices.IndexFunc(options, takesSigner)
	p.require(i >= 0 && p.transition(&options[i], actor, onBehalfOf))
}

// waitInBacklog returns a script in which an overloaded specialist delays a case at the demo's bottleneck step
// (backlogStep). The backlog grows over time, and percentOfHistory says how far it has grown, from 0 to 100 percent.
// The delay rises accordingly from 2-5 working days to 5-11.
func waitInBacklog(percentOfHistory int) func(*process) {
	kept := delay{
		low:  2*workingDay + 3*workingDay*percentOfHistory/100,
		high: 5*workingDay + 6*workingDay*percentOfHistory/100,
	}
	return func(p *process) {
		p.runUntil(func() bool { return p.latest.State == backlogStep })
		p.claimIfUnclaimed()
		p.mustWait(kept)
	}
}
