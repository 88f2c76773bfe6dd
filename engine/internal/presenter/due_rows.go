package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// dueRows words the due dates of an open case: that of its result, and then each earlier one. step is the timer of the
// visit, and has expired only if that makes an office late.
func (c *Case) dueRows(step *sla.Timer) (rows []view.Value) {
	result := c.File.ResultTimer()
	hasResultDue := result != nil && !result.Due.IsZero()
	if hasResultDue {
		text := c.timerDates(result)
		if result.Expired {
			text += " — " + c.tr("OVERDUE")
		}
		rows = append(rows, view.Value{Title: c.tr("Result due"), Value: text})
	}

	for _, timer := range c.bindingTimers(step) {
		if hasResultDue {
			isEarlier := calendar.Earliest(timer.Due, timer.Target).Before(result.Due)
			if timer.Name == result.Name || !isEarlier {
				continue
			}
		}

		text := c.timerDates(timer)
		if timer.Expired {
			text += " — " + c.tr("STEP LATE")
		}
		rows = append(rows, view.Value{Title: c.dueRowTitle(timer.Name), Value: text})
	}
	return rows
}

// bindingTimers returns the timers whose due dates somebody has to work to, the earliest first.
func (c *Case) bindingTimers(step *sla.Timer) (timers []*sla.Timer) {
	if step.Active && !step.Paused() {
		timers = append(timers, step)
	}
	for i := range c.File.Timers {
		timer := &c.File.Timers[i]
		if timer.Active && (timer.Expired || !timer.Paused()) { // one that expired before its pause is still late
			timers = append(timers, timer)
		}
	}

	timers = slices.DeleteFunc(timers, func(timer *sla.Timer) bool { return timer.Due.IsZero() })
	slices.SortStableFunc(timers, func(a, b *sla.Timer) int { return a.Due.Compare(b.Due) })
	return timers
}

// timerDates formats the due date of a timer, and the district's own tighter date if there is one.
func (c *Case) timerDates(timer *sla.Timer) string {
	text := c.FormatDue(timer.Due)
	if !timer.Target.IsZero() && timer.Target.Before(timer.Due) {
		text += c.tr("; district's target: ") + c.FormatDue(timer.Target)
	}
	return text
}

// dueRowTitle names a limit other than that of the result.
func (c *Case) dueRowTitle(timer string) string {
	if timer == sla.StepTimer {
		return c.tr("Step due")
	}
	if declared := c.Machine.Timer(timer); declared != nil { // the procedure in a proof may lack it
		return cmp.Or(declared.Title.In(c.Lang), timer)
	}
	return timer
}
