package city

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
)

// scheduleArrivals schedules about Config.Daily random applications per working day for a district, for the whole
// simulation. Some of the cases simulate misconduct, or lawful behaviour that resembles it. It does nothing if d.quiet
// is set.
func (c *City) scheduleArrivals(d *district) {
	sites := c.sitesByFrequency(d)
	if d.quiet || len(sites) == 0 { // the district runs no procedure for which simulated people apply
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
		if day/7 == rushWeek && !c.Live { // in a demo, visitors would look for the cause of such a jump in the charts
			count *= 2
		}

		for range count {
			// Some cases follow a special script that tests the detection of misconduct. Such a script needs a suitable
			// procedure, which may be in another district.
			if at, script, ok := c.drawScript(); ok {
				c.scheduleArrival(at, midnight, script)
			} else {
				c.scheduleArrival(c.pick(sites), midnight, routine)
			}
		}
	}
}

// sitesByFrequency returns a list from which to draw the procedure of a random application in a district. Each element
// pairs the district with one of its procedures. Popular procedures appear several times, so that a uniform draw picks
// them more often.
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

// drawScript decides at random whether the next case tests the detection of misconduct. If so, it returns a script, and
// a district and procedure that suit the script. The script simulates either misconduct or similar lawful behaviour.
// drawScript returns false if the case is to be handled normally.
func (c *City) drawScript() (at site, script func(*process), ok bool) {
	if !c.chance(c.Rate + max(c.Rate, c.ControlRate)) {
		return site{}, nil, false
	}
	k, places := c.draw()
	if len(places) == 0 {
		return site{}, nil, false
	}
	return c.pick(places), c.scriptFor(k), true
}

// scheduleArrival schedules one application at a random time of day. The day is given by its first instant. The script
// then handles the new case.
//
// The applicant applies either online between 06:00 and 23:00, or at the front desk during office hours. An application
// at the desk is dropped if the office is closed or no officer is available.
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
		officer := c.pick(desks)
		c.schedule(hour.Add(seconds), func() { c.openCase(at, officer, application{applicant: c.newApplicant()}, script) })
	}
}

// receptionists returns the officers who may open a case of this procedure in this district. An officer on leave still
// counts if a substitute can act for them.
func (at site) receptionists() (officers []string) {
	for _, role := range at.Open.By {
		for _, unit := range at.unitsOf(role) {
			officers = append(officers, at.availableOfficers(unit, role)...)
		}
	}
	return officers
}

// application describes a case to be opened. If the new case continues an earlier one, "follows" holds the earlier
// case's ID. The case is opened with random inputs, except for those given in "values".
type application struct {
	applicant, follows string
	values             map[string]any
}

// openCase opens a case with random inputs on behalf of the actor. It then starts a coroutine in which the script
// handles the new case.
//
// If the engine refuses the inputs, openCase tries new random inputs. It silently drops the application after
// maxAttempts tries. Any other error is stored in c.err.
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
		if c.Live { // visitors of the demo see the cases, so add realistic contact details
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
			if refusal.Code == errs.CodeOfficerNamed { // an invented name can equal an officer's by chance
				opening.Namesakes = append(opening.Namesakes, refusal.Names...)
			}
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

// fieldsOf returns a copy of a command's input that has only the values of the procedure's data fields. The copy can be
// used to submit the same application again. It omits uploaded documents, because an upload can be used only once.
func fieldsOf(input map[string]any, at site) map[string]any {
	fields := maps.Clone(input)
	maps.DeleteFunc(fields, func(key string, _ any) bool { return at.Field(key) == nil })
	return fields
}
