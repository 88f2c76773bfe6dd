package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Extension is an amount by which a form offers to extend a timer.
type Extension struct {
	Amount calendar.Limit
	// Step is the matching share of the time that the same transition may add to the current step, or zero. For
	// example, if a transition may add 3 days to the case and 24 hours to the step, 1 day is matched by 8 hours.
	Step calendar.Limit
	// Due is the resulting due date. It is zero if there would be none, as while the timer is paused.
	Due time.Time
}

// maxExtensions limits the amounts that a form offers for one timer.
const maxExtensions = 100

// extensionsOf returns the amounts by which trans offers to extend the timer of allowed, in whole days or hours where
// possible. It returns nil if that timer is not active.
func (d *decider) extensionsOf(trans *procedure.Transition, allowed *procedure.Extension) (offered []Extension) {
	timer := d.c.Timer(allowed.Timer)
	most := allowed.Limit.Limit
	if timer == nil || !timer.Active {
		return nil
	}

	stride := int64(1)
	if isInMinutes := most.Unit == calendar.WorkingMinute || most.Unit == calendar.Minute; isInMinutes && most.N%60 == 0 {
		stride = 60
	}
	stride *= divideUp(most.N, stride*maxExtensions)

	for n := most.N; n > 0; n -= stride {
		extension := Extension{Amount: calendar.Limit{N: n, Unit: most.Unit}}
		if step := trans.Extension(sla.StepTimer); step != nil && step != allowed {
			extension.Step = calendar.Limit{N: divideUp(step.Limit.N*n, most.N), Unit: step.Limit.Unit}
		}
		extended := *timer
		if err := d.counter().RaiseLimit(&extended, extension.Amount); err == nil {
			extension.Due, _ = d.counter().Due(&extended) // the amount is then offered without a date
		}
		offered = append(offered, extension)
	}
	slices.Reverse(offered)
	return offered
}

func divideUp(a, b int64) int64 { return (a + b - 1) / b }
