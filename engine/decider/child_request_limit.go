package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// The limit of a request may depend on values that only the asking case has. So that case resolves the limit, and the
// request counts it by its own calendar, in place of the one that its derived procedure declares.

// resolveLimit gives a request that the draft makes its Limit and Due.
func (d *decider) resolveLimit(draft *journal.Entry, declared *procedure.Child, req *journal.ChildRequest) error {
	_, limit, err := d.chooseLimit(&declared.Within)
	if err != nil {
		return err
	}

	start := draft.At    // the request is opened at this time, even if the draft takes effect earlier
	if limit.IsShare() { // a share is a part of this case's total time, so it becomes working minutes here
		limit = d.allowedOf(limit, d.draftTimer(draft, d.m.TotalName()), start)
	}
	if step := d.draftTimer(draft, sla.StepTimer); declared.IsSteps() && !step.Balance.IsZero() {
		limit = step.Limit
		req.Balance = step.Balance
	}

	due, err := d.counter().LimitDue(limit, start, nil)
	if err != nil {
		return err
	}

	// The request may not have the field, so a limit that lasts until a field's date becomes an amount of time. A date
	// that is not set or lies beyond the calendar cannot be converted, and Due then stays zero.
	if limit.Until != "" && !due.IsZero() {
		limit, err = d.limitUpTo(start, due)
		if err != nil {
			return err
		}
		// The amount need not end at the date; see limitUpTo.
		due, err = d.counter().LimitDue(limit, start, nil)
		if err != nil {
			return err
		}
	}

	req.Limit = limit
	req.Due = due
	return nil
}

// limitUpTo returns the limit that runs from start to due. If no working time is left it gives one working day, or the
// office's silence would count before it could answer.
func (d *decider) limitUpTo(start, due time.Time) (sla.Limit, error) {
	if d.cal.Between(start, calendar.Later(start, due)) < time.Minute {
		return sla.Limit{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}, nil
	}
	return d.limitEndingAt(due, start, nil)
}
