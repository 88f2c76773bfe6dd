package decider

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The time limit of a request may depend on values that only the parent has. The parent therefore works out the limit
// and sends it with the request. The request counts that limit in its own calendar, in place of the limit that its own
// procedure declares.

// resolveLimit works out how long another office has to answer req, and sets req.Limit and req.Due. It selects one of
// the limits that the procedure declares. The given journal entry is the one that will make the request.
//
// The request may be for a step that the case has visited before. The office then gets the same time as the step timer,
// and req.Balance is set too.
func (d *decider) resolveLimit(draft *journal.Entry, declared *procedure.Child, req *journal.ChildRequest) error {
	_, limit, err := d.chooseLimit(&declared.Within)
	if err != nil {
		return err
	}

	// The child is opened at draft.At, even if draft is backdated.
	opening := journal.Entry{Kind: journal.Opened, At: draft.At, Actor: journal.Parent, Rules: draft.Rules}
	start := opening.StartOf(limit.Limit, d.cal)
	if limit.IsShare() { // a fraction of this case's total time, so convert it to working minutes here
		limit = d.limitOfShare(limit, d.draftTimer(draft, d.m.TotalName()), start)
	}
	if step := d.draftTimer(draft, sla.StepTimer); declared.IsSteps() && !step.Balance.IsZero() {
		limit = step.Limit
		req.Balance = step.Balance
	}

	due, err := d.counter().LimitDue(limit, start, nil)
	if err != nil {
		return err
	}

	// The limit depends on a date, which the child may not have, so convert it to a duration. A date that
	// is not set or is beyond the calendar cannot be converted, and Due then stays zero.
	if limit.IsDated() && !due.IsZero() {
		limit, err = d.limitUpTo(start, due)
		if err != nil {
			return err
		}
		// Recompute due, because the duration may not end exactly at the date; see limitUpTo.
		due, err = d.counter().LimitDue(limit, start, nil)
		if err != nil {
			return err
		}
	}

	req.Limit = limit
	req.Due = due
	return nil
}

// limitUpTo returns the time limit for a request to another office, given when it is sent and when its answer is due.
// If less than a working minute is left, it returns one working day, because otherwise the request would time out
// before the office could answer.
func (d *decider) limitUpTo(start, due time.Time) (sla.Limit, error) {
	if d.cal.Between(start, calendar.Later(start, due)) < time.Minute {
		return sla.Limit{Limit: calendar.Limit{N: 1, Unit: calendar.WorkingDay}}, nil
	}
	return d.limitEndingAt(due, start, nil)
}
