package city

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// scheduleArrivals schedules a district's share of the random applications, day by day. A quiet district has none.
func (c *City) scheduleArrivals(d *district) {
	sites := c.sitesByFrequency(d)
	if d.quiet || len(sites) == 0 { // it has no sites if it runs only confidential procedures and those of child cases
		return
	}

	rushWeek := c.between(0, c.Weeks-1) // the week with twice as many arrivals
	for day := c.firstDay(); day < 7*c.Weeks; day++ {
		midnight := Start.AddDate(0, 0, day)
		isWorkingDay := d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) > 0
		count := c.between(0, 1) // on a day off, only an online application can arrive
		if isWorkingDay {
			count = c.between(c.Daily-1, c.Daily+1)
		}
		if day/7 == rushWeek && !c.Live { // visitors would look for the cause of such a jump in the charts
			count *= 2
		}

		for range count {
			// A scenario is played at a site where it is feasible, which may be in another district.
			if at, script, ok := c.drawScript(); ok {
				c.scheduleArrival(at, midnight, script)
			} else {
				c.scheduleArrival(pick(c, sites), midnight, routine)
			}
		}
	}
}

// sitesByFrequency returns the sites of a district at which people apply. Each is repeated by the frequency of its
// procedure, so that a uniform draw from the list is weighted.
func (c *City) sitesByFrequency(d *district) (sites []site) {
	for _, p := range d.file.Procedures {
		m := c.models[p.Name]
		if !m.isPlayed() {
			continue
		}
		for range m.frequency() {
			sites = append(sites, site{d, m})
		}
	}
	return sites
}

// drawScript draws a scenario for the next case, and a site where it is feasible. It returns false for a routine case.
func (c *City) drawScript() (at site, script func(*process), ok bool) {
	if !c.chance(c.Rate + max(c.Rate, c.ControlRate)) {
		return site{}, nil, false
	}
	k, places := c.draw()
	if len(places) == 0 {
		return site{}, nil, false
	}
	return pick(c, places), c.scriptFor(k), true
}

// scheduleArrival schedules one application on a day: at the desk in office hours, or online between 06:00 and 23:00.
// One that is meant for the desk is dropped if the desk is closed or has no available officer.
func (c *City) scheduleArrival(at site, midnight time.Time, script func(*process)) {
	seconds := time.Duration(c.between(0, 59)) * time.Second
	minutes := at.workingMinutes(midnight, midnight.AddDate(0, 0, 1))
	if slices.Contains(at.Open.By, procedure.ByApplicant) && (minutes == 0 || c.chance(45)) {
		hour := midnight.Add(time.Duration(c.between(6*60, 23*60))*time.Minute + seconds)
		c.schedule(hour, func() {
			c.openCase(at, engine.ActorApplicant, application{applicant: c.newApplicant()}, script)
		})
		return
	}
	if desks := at.receptionists(); minutes > 45 && len(desks) > 0 {
		hour, err := at.addWorkingMinutes(midnight, c.between(5, minutes-30))
		if err != nil {
			return // the day is outside the calendar
		}
		officer := pick(c, desks)
		c.schedule(hour.Add(seconds), func() { c.openCase(at, officer, application{applicant: c.newApplicant()}, script) })
	}
}

// receptionists returns the available officers who may open a case.
func (at site) receptionists() (officers []string) {
	for _, role := range at.Open.By {
		for _, unit := range at.unitsOf(role) {
			officers = append(officers, at.availableOfficers(unit, role)...)
		}
	}
	return officers
}

// application holds the applicant, the id of the case that this one follows, if any, and preset values.
type application struct {
	applicant, follows string
	values             map[string]any
}

// openCase opens a case and starts its process. If the engine refuses and no repair helps, it draws the values again.
// After maxAttempts draws it drops the application silently. Any other failure is left in c.err.
func (c *City) openCase(at site, actor string, filed application, script func(*process)) {
	opening := engine.Opening{
		Procedure: at.Name,
		Applicant: filed.applicant,
		Follows:   filed.follows,
		Command:   engine.Command{Actor: actor, At: c.now},
	}
	send := func() (engine.Result, error) { return at.client.OpenCase(c.ctx, opening) }

	for range maxAttempts {
		c.fillCommand(&opening.Command, at, at.Open, at.target(at.Open, ""))
		maps.Copy(opening.Input, filed.values)
		if c.Live { // visitors see the cases, so the applicants give their address and telephone number
			for _, need := range at.Open.Contact {
				opening.Input[need.Name] = contact(need.Name, c.applicants)
			}
		}

		result, refusal, err := c.sendWithRepairs(&opening.Command, at, at.Open, send)
		if err != nil {
			c.err = err
			return
		}
		if refusal != nil {
			continue
		}

		c.spawn(&process{
			site:      at,
			id:        result.Case,
			online:    actor == engine.ActorApplicant,
			applicant: filed.applicant,
			values:    fieldsOf(opening.Input, at),
		}, script)
		return
	}
}

// fieldsOf returns the values of the procedure's fields in an input. Another opening can repeat those, but not its
// uploads, each of which can be used only once.
func fieldsOf(input map[string]any, at site) map[string]any {
	fields := maps.Clone(input)
	maps.DeleteFunc(fields, func(key string, _ any) bool { return at.Field(key) == nil })
	return fields
}
