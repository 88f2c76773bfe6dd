package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/usecase/query"
	"github.com/motcua/motcua/engine/view"
)

// Deadlines returns a case's due dates, the earliest first, and shows day by day how each was calculated where the
// calendar allows. ref is the case's ID, number or key.
//
// A case has one timer for its current step, named "visit", and the timers that its procedure declares under "timers:".
// To select one, pass its name or title as timer; the error is ErrNotFound if that timer has never run. Pass "" to get
// all active timers and, for a resolved or ended case, the last run of each timer.
//
// The caller needs the permission [auth.OpCaseShow], or must work at a front desk that received the case on behalf of
// another district. A [view.Service] gets ErrDenied unless it acts for an officer.
//
// # What overdue means
//
// One of the declared timers gives the applicant's due date, which is the date on the receipt as adjusted by any pauses
// and extensions. [view.Case] reports missed dates in these fields:
//
//   - Result.Overdue means that the applicant is still waiting after the due date. Messages for people use the word
//     "overdue" only for such a case. Query.ResultOverdue lists these cases.
//   - Result.Missed means that the result is late or was late. It stays true after the case has ended. A missed
//     timer counts only if it gave the applicant's due date when it expired.
//   - Step.Overdue means that the assignee's turn in the current step is late.
//   - AnyOverdue means that the case is open, and an office has missed the due date of at least one timer. If
//     Result.Overdue is false, messages describe such a case as "step late". A step stays late until the case leaves
//     it, even if somebody takes the case over and gets a new due date.
//
// These fields are correct whether or not [Engine.Run] has fired the timer yet.
func (c *Client) Deadlines(ctx context.Context, ref, timer string) (doc view.CaseDues, err error) {
	return query.Deadlines(ctx, c.scope(), ref, timer)
}
