package city

// In a city with a history, the first ward works well, except that one specialist falls ever further behind with
// the appraisal of construction permits. That gives the map a bottleneck, the weekly charts a trend, and the overview
// units to praise.
const (
	backlogProcedure = "house-construction-permit"
	backlogStep      = "check" // it is allowed three working days, and the whole procedure seven
)

// everydayProcedures are the other procedures of that ward, each as often as it is asked for. They are few, so that
// each has enough cases for its map.
var everydayProcedures = []string{
	"certified-copy", "certified-copy", "certified-copy", "certified-signature",
	"civil-status-extract", "civil-status-extract", "marital-status-certificate", "marital-status-certificate",
	"household-business", "household-business", "death-registration", "social-allowance",
}

// giveHistory replaces the random arrivals of a sample ward with that workload. As a quiet district, it also gets no
// scenarios, which would hide the trend.
func (d *district) giveHistory() {
	d.quiet = true
	d.setUp = (*district).scheduleHistory
}

// scheduleHistory schedules the applications of that ward. They are few, because visitors wait while the past is
// simulated.
func (d *district) scheduleHistory() {
	c := d.city
	permits := site{d, c.models[backlogProcedure]}
	historyDays := 7 * c.HistoryWeeks

	for day := -historyDays; day < 7*c.Weeks; day++ {
		midnight := Start.AddDate(0, 0, day)
		if d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) == 0 {
			continue // a weekend or a holiday
		}

		for range c.between(4, 6) {
			c.scheduleArrival(site{d, c.models[pick(c, everydayProcedures)]}, midnight, routine)
		}

		// The backlog grows until Start, and then stays as it is. As it grows, more of the permits wait in it, and for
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

// waitInBacklog returns a script in which the overloaded specialist keeps a case for two to five working days at the
// beginning of the history, and for five to eleven at its end.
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
