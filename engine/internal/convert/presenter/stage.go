package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A procedure has stages if one time limit starts when another stops. For example, a complaint is first accepted within
// 7 working days, and only then settled within 30 days. The date of an earlier stage is not that of the result, so it
// goes by the title of its limit.

// stageAfter returns the time limit that starts when the named one stops, or nil.
func (c *Case) stageAfter(timer string) *procedure.Timer {
	first := c.Machine.Timer(timer)
	for _, next := range c.Machine.Timers {
		startsAfter := func(state string) bool { return slices.Contains(first.Stops, state) }
		if first != nil && next != first && !next.IsPeriod && slices.ContainsFunc(next.Starts, startsAfter) {
			return next
		}
	}
	return nil
}

// stageOf returns the title of the limit that gives the due date of file, if that limit is an earlier stage. Otherwise
// it returns "".
func (c *Case) stageOf(file *casefile.Case) string {
	timer := file.LastResultTimer()
	if timer == nil || c.stageAfter(timer.Name) == nil {
		return ""
	}
	return c.Machine.Timer(timer.Name).Title.In(c.Lang)
}

// runningStage is [Case.stageOf] for the case as it is now. It returns "" once the limit has stopped.
func (c *Case) runningStage() string { return textIf(c.File.ResultTimer() != nil, c.stageOf(c.File)) }
