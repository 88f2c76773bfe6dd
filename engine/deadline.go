package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/query"
	"github.com/motcua/motcua/engine/view"
)

// Deadlines returns the active time limits of a case, the earliest first, with a day-by-day proof for those that the
// calendar can count.
//
// A timer other than "" selects one limit by name or title ("visit" for the step). Otherwise an ended case gives the
// last run of each timer.
//
// The caller needs the right [auth.OpCaseShow], or must be the desk that took the case in for another district. A
// service that acts for no officer gets ErrDenied.
//
// # What overdue means
//
// A case can have several SLA timers: one for its current step, and those that its procedure declares under "timers:".
// One of the latter gives the applicant's due date. That is the date on the receipt, as pauses and extensions have
// moved it. [view.Case] reports a missed date in these fields:
//
//   - Result.Overdue means that the applicant is still waiting after the due date. Texts for people call only such a
//     case overdue. Query.ResultOverdue lists these cases.
//   - Result.Missed means that the result is late or was late. It stays true after the case has ended.
//   - Step.Overdue means that the current step is late.
//   - AnyOverdue means that the case is open, and an office has missed the due date of any of its timers. Unless
//     Result.Overdue is true as well, the texts say that the step is late.
//
// None of them depends on whether [Engine.Run] has fired the timer yet.
func (c *Client) Deadlines(ctx context.Context, ref, timer string) (doc view.CaseDues, err error) {
	return query.Deadlines(ctx, c.scope(), ref, timer)
}
