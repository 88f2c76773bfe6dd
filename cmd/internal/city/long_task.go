package city

import (
	"math"

	"github.com/motcua/motcua/engine"
)

// The demo's long task is assigned this many working days before Config.StoryAt, and is due that many after it.
const (
	longTaskAge  = 23
	longTaskLeft = 5
)

// scheduleLongTask schedules a task in the first district that its officer has had for a month, and that is not due
// yet. It shows that a long task is no sign of idleness. It does nothing if the simulated past is shorter than that.
func (c *City) scheduleLongTask() {
	at := site{c.districts[0], c.models["assigned-task"]}
	opening := storyTransition{longTaskAge, 8, 30, "", nil}.timeIn(at.district)
	if at.model == nil || opening.Before(Start.AddDate(0, 0, c.firstDay())) {
		return
	}

	c.rng = newRand(c.Seed, math.MaxUint64-3) // a separate random stream, so that adding this case changes no other
	c.schedule(opening, func() {
		assigners, leads := at.receptionists(), at.unitsOf("officer@chu_tri")
		if len(assigners) == 0 || len(leads) == 0 {
			return
		}

		due := at.addWorkingDays(at.cal.DateOf(c.StoryAt), longTaskLeft)
		filed := application{values: map[string]any{"due": due.String()}}
		lead := map[string]any{engine.KeyUnit: leads[0]}
		c.openCase(at, assigners[0], filed, func(p *process) {
			p.tryScript(func(p *process) {
				storyTransition{longTaskAge, 9, 15, "place", lead}.play(p)
				storyTransition{longTaskAge, 10, 30, "take", lead}.play(p)
				p.claimIfUnclaimed()
				p.waitUntil(c.StoryAt.AddDate(0, 0, 1))
			})
		})
	})
}
