package city

import (
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// commune describes a small district in the demos. The communes differ in size, and in how often a draft waits for the
// chair's signature, so that the provincial overview has something to compare.
type commune struct {
	id    string
	title i18n.Text
	// size is the commune's number of applications per working day, as a percentage of Config.Daily.
	size int
	// absence is the percentage of drafts that arrive while the chair is out of the office.
	absence int
}

var communes = []commune{
	{"xa-song-xanh", i18n.Text{VI: "Xã Sông Xanh", EN: "Song Xanh commune"}, 68, 0},
	{"xa-doi-che", i18n.Text{VI: "Xã Đồi Chè", EN: "Doi Che commune"}, 60, 75},
	{"xa-ben-do", i18n.Text{VI: "Xã Bến Đò", EN: "Ben Do commune"}, 40, 15},
	{"xa-dong-lua", i18n.Text{VI: "Xã Đồng Lúa", EN: "Dong Lua commune"}, 25, 15},
	{"xa-nui-may", i18n.Text{VI: "Xã Núi Mây", EN: "Nui May commune"}, 6, 15},
}

// communeProcedures lists the procedures for which people apply in the small communes of the demos.
var communeProcedures = []organisation.Procedure{{Name: "certified-copy"}, {Name: errandProcedure}}

// scheduleArrivals schedules the commune's applications for every working day of the simulation. Some cases are delayed
// because the commune's chair is not there to sign; m.absence gives their percentage.
func (m commune) scheduleArrivals(d *district) {
	c := d.city
	sites := c.sitesByFrequency(d)

	hundredths := 0 // carries over fractions of an application, because a small commune does not get one every day
	for day := c.firstDay(); day < 7*c.Weeks; day++ {
		midnight := Start.AddDate(0, 0, day)
		if d.workingMinutes(midnight, midnight.AddDate(0, 0, 1)) == 0 {
			continue
		}

		for hundredths += c.Daily * m.size; hundredths >= 100; hundredths -= 100 {
			script := routine
			if c.chance(m.absence) {
				script = func(p *process) { p.tryScript(waitForChair) }
			}
			c.scheduleArrival(c.pick(sites), midnight, script)
		}
	}
}

// waitForChair simulates the absence of a commune's chair. It advances the case to the step at which its draft is
// approved, and leaves it there for one to two working days.
func waitForChair(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && isReview(p.current()) })
	p.mustWait(delay{workingDay, 2 * workingDay})
}
