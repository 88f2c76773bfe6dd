package engine

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/background"
	"github.com/motcua/motcua/engine/internal/query"
	"github.com/motcua/motcua/engine/view"
)

// Feed returns at most limit entries of the log of the client's district, after a position (zero for the beginning).
// Positions count from 1 in commit order, so a caller that continues from the last one misses nothing. Events have no
// personal values.
//
// A limit below 1 is an ErrInvalid, and a position that a restore or a failover has lost is an ErrGone. If reading
// fails midway, Feed returns the earlier events together with the error.
//
// Positions may have gaps, because Feed omits the confidential cases that are hidden from the caller. It also omits the
// entries of a damaged case, so that it holds up no other. That raises an alert. After a repair, read them with
// Journal of package audit.
//
// A position belongs to one log: after a merger, follow each district of the lineage.
func (c *Client) Feed(ctx context.Context, after view.FeedID, limit int) (events []view.Event, err error) {
	events, err = query.Feed(ctx, c.scope(), after, limit)
	return events, publicFeedError(err)
}

// FeedStart returns the position from which to resume reading the log of the client's district: the given position, in
// the current epoch. For nil it returns the end of the log.
//
// A position that the log has lost, or has never had, is an ErrGone.
func (c *Client) FeedStart(ctx context.Context, after *view.FeedID) (view.FeedID, error) {
	start, err := query.FeedStart(ctx, c.scope(), after)
	return start, publicFeedError(err)
}

// LostError is the cause of an ErrGone: a follower of a log has read entries that no longer exist.
type LostError struct {
	// Shared is the last position at which the lost log and the current log are known to agree.
	// The follower must discard later entries and resume from there.
	Shared view.FeedID
}

// Error names the shared position.
func (e *LostError) Error() string { return (*query.LostError)(e).Error() }

// publicFeedError turns a lost position into an ErrGone with a [LostError]. Any other error stays as it is.
func publicFeedError(err error) error {
	lost, ok := errors.AsType[*query.LostError](err)
	if !ok {
		return err
	}
	return errs.New(errs.ErrGone, "this position in the log no longer exists, because the database was rolled back").
		WithHint("discard what you have read after %s, and resume from there", lost.Shared.String()).
		WithCause((*LostError)(lost))
}

// On subscribes a handler to the entries of all cases in all districts: moves, warnings, overdue
// limits, and also take-backs and corrections, whose Entry.TakesBack names what they undo. An event
// has no personal values or reasons. It is in Config.Language, and names the findings that its entry
// proves. It may be of a confidential case; see Event.IsConfidential.
//
// The name identifies a durable subscription, and has up to 64 letters, digits, dots, hyphens and
// underscores. A new subscription starts with the next commit. An existing one resumes where it
// stopped, so no event is missed while the program is down. Handlers are called by [Engine.Run], [Engine.RunOnce],
// [Engine.Advance] and [Engine.Retry], and must not call the first three. Engines that share a store
// divide the districts of a name among those that have subscribed to it.
//
// Each event is delivered at least once, and those of a case in order. After a crash a case may begin
// again at an earlier event; a repeat has the same Event.ID. Handlers that take more than a few
// milliseconds run for up to 32 cases at a time, except on a virtual clock. Events of different cases are in no order,
// even if the cases belong to one application, so key a table that mirrors cases by Event.Case.
//
// The handler's result decides what happens next:
//
//   - nil accepts the event.
//   - An [errs.UnreachableError] pauses the whole subscription, and parks the cases that have events meanwhile.
//   - An [errs.RejectedError] makes the event a dead letter, which the case shows. The case's later events follow.
//   - Any other error, a panic, or outlasting Config.HandlerTimeout parks only this case.
//
// The event of a parked case is retried with exponential backoff from 5 seconds to an hour, and is never dropped.
// Its later events wait. [Engine.Health] lists parked cases and dead letters, and [Engine.Retry] tries them at
// once. The error's text is stored, and goes as it is to Config.Log and Health, so it must hold no personal data.
//
// After a restore or a failover, the handler gets an event that has only ID, District, Position and NewEpoch: the
// entries that it has seen after that position of the district's log are lost. No later entry of the district is
// delivered until the handler has accepted that event. It cannot be rejected: an [errs.RejectedError] pauses the
// subscription.
//
// No handler is called for a district that awaits approval after a restore; see package backup. Its
// events wait, and are delivered after the approval.
//
// A malformed name is an ErrInvalid, and a name already subscribed on this engine an ErrConflict.
func (e *Engine) On(ctx context.Context, name string, h func(context.Context, view.Event) error) error {
	return background.On(ctx, e.core, name, h)
}

// Retry schedules the parked cases and dead letters of a subscription for an immediate retry, which running engines
// make within Config.Poll. name is the name given to [Engine.On], or the task of [Engine.Work]. A case with a dead
// letter restarts at the rejected event.
//
// If there is anything to retry, the subscription's pause is lifted on every engine; if not, that is no error. If this
// engine is not running, it runs its own subscriptions before it returns.
func (e *Engine) Retry(ctx context.Context, name string) error {
	return background.Retry(ctx, e.core, name)
}
