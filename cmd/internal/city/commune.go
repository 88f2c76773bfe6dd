package city

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// commune is a small district of the demos. The communes differ in their size, and in how often a draft has to wait
// for the chair to sign it. That gives the overview something to compare.
type commune struct {
	id    string
	title i18n.Text
	// size is the number of its arrivals, as a percentage of Config.Daily.
	size int
	// absence is the percentage of drafts that reach the chair while they are out of the office.
	absence int
}

var communes = []commune{
	{"xa-song-xanh", i18n.Text{VI: "Xã Sông Xanh", EN: "Song Xanh commune"}, 68, 0},
	{"xa-doi-che", i18n.Text{VI: "Xã Đồi Chè", EN: "Doi Che commune"}, 60, 75},
	{"xa-ben-do", i18n.Text{VI: "Xã Bến Đò", EN: "Ben Do commune"}, 40, 15},
	{"xa-dong-lua", i18n.Text{VI: "Xã Đồng Lúa", EN: "Dong Lua commune"}, 25, 15},
	{"xa-nui-may", i18n.Text{VI: "Xã Núi Mây", EN: "Nui May commune"}, 6, 15},
}

// communeProcedures are those for which the people of a commune apply.
var communeProcedures = []organisation.Procedure{{Name: "certified-copy"}, {Name: errandProcedure}}

// scheduleArrivals schedules the applications that the commune receives on its working days.
func (m commune) scheduleArrivals(d *district) {
	c := d.city
	sites := c.sitesByFrequency(d)

	hundredths := 0 // of an application; a small commune does not get one every day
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
			c.scheduleArrival(pick(c, sites), midnight, script)
		}
	}
}

// waitForChair leaves a draft unsigned for one to two working days.
func waitForChair(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && isReview(p.current()) })
	p.mustWait(delay{workingDay, 2 * workingDay})
}
