package engine

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/usecase/background"
	"github.com/motcua/motcua/engine/internal/usecase/query"
	"github.com/motcua/motcua/engine/view"
)

// Feed reads the log of the client's district, which lists the journal entries of all its cases in commit order. It
// returns the entries as events, beginning just after the given position, and returns no more than limit of them.
// Events contain no personal data.
//
// To follow the log without missing anything, start with the zero FeedID. Then pass the ID of the last event that you
// received, parsed with [view.ParseFeedID]. Each district has its own log, with positions that count from 1. If other
// districts were merged into yours, follow their logs as well.
//
// Feed returns ErrInvalid if limit is less than 1. It returns ErrGone, wrapping a [LostError], if the position was lost
// in a database restore or failover. If reading fails midway, Feed returns the events read so far together with the
// error.
//
// The positions of the events can have gaps. Feed skips confidential cases that the caller may not see. It also skips a
// case whose stored data is damaged, so that the case does not block the feed; the damage raises an alert. After a
// repair, read the skipped entries with the Journal method of package audit.
func (c *Client) Feed(ctx context.Context, after view.FeedID, limit int) (events []view.Event, err error) {
	events, err = query.Feed(ctx, c.scope(), after, limit)
	return events, publicFeedError(err)
}

// FeedStart returns the position to pass to [Client.Feed] when a reader of a district's log starts or reconnects.
//
// Pass nil to get only new events; FeedStart then returns the end of the log. To reconnect, pass the position that the
// reader saved. FeedStart checks that position, and returns it with its Epoch brought up to date. (The epoch changes
// whenever the database is restored.)
//
// FeedStart returns ErrGone if the saved position was lost in a restore, or lies beyond the end of the log.
func (c *Client) FeedStart(ctx context.Context, after *view.FeedID) (view.FeedID, error) {
	start, err := query.FeedStart(ctx, c.scope(), after)
	return start, publicFeedError(err)
}

// LostError tells a reader of [Client.Feed] where to resume after a database restore or failover has lost entries that
// the reader had already seen. It is wrapped in an ErrGone; use errors.As to get it.
type LostError struct {
	// Shared is the last position up to which the lost log and the current log are known to be the same. The reader
	// must discard the later entries that it has read, and resume from Shared.
	Shared view.FeedID
}

// Error returns a message that includes e.Shared.
func (e *LostError) Error() string { return (*query.LostError)(e).Error() }

// publicFeedError converts the internal error for a log position that was lost in a database restore into the public
// form: an ErrGone that wraps a [LostError]. Any other error, including nil, is returned unchanged.
func publicFeedError(err error) error {
	lost, ok := errors.AsType[*query.LostError](err)
	if !ok {
		return err
	}
	return errs.New(errs.ErrGone, "this position in the log no longer exists, because the database was rolled back").
		WithHint("discard the entries that you read after position %s, and resume reading from that position", lost.Shared.String()).
		WithCause((*LostError)(lost))
}

// On subscribes the handler h to the journal entries of all cases in all districts, so that your program can react to
// them. The handler gets an event for each entry, including transitions, warnings, missed deadlines and corrections.
//
// Events contain no personal data and no free-text reasons. Their texts are in Config.Language. An event also lists any
// problems, such as buck-passing, that its entry reveals. Events of confidential cases are delivered too; see
// Event.IsConfidential.
//
// The name identifies a durable subscription, and consists of up to 64 letters, digits, dots, hyphens and underscores.
// A new subscription starts with the next commit. An existing subscription resumes where it stopped, so no event is
// missed while the program is down. If several engines on one store subscribe with the same name, they divide the
// districts among themselves. On returns ErrInvalid for a malformed name, and ErrConflict if this engine has already
// subscribed with that name.
//
// Handlers are called by [Engine.Run], [Engine.RunOnce], [Engine.Advance] and [Engine.Retry]. A handler must not call
// Run, RunOnce or Advance.
//
// # Order of delivery
//
// Each event is delivered at least once, and the events of one case arrive in order. After a crash, delivery for a case
// may restart at an earlier event. A repeated event has the same Event.ID.
//
// The handler may be called concurrently for up to 32 cases. Events of different cases arrive in no particular order,
// even if one case continues the other, as after a transfer. If you mirror cases in a table, use Event.Case as its key.
//
// # Failures
//
// The handler's result decides what happens next:
//
//   - nil acknowledges the event.
//   - An ordinary error, a panic, or exceeding Config.HandlerTimeout parks the case, which means that it is set aside
//     for a retry. Other cases continue.
//   - An [errs.UnreachableError] pauses the whole subscription. Cases that have events during the pause are parked.
//   - An [errs.RejectedError] makes the event a dead letter: it is shown on the case, and is not retried automatically.
//     The case's later events are still delivered.
//
// The failed event of a parked case is retried with exponential backoff from 5 seconds to an hour, and is never
// dropped. The case's later events wait for it. [Engine.Health] lists parked cases and dead letters, and [Engine.Retry]
// retries them immediately. The text of the handler's error is stored, and appears unchanged in Config.Log and Health,
// so it must not contain personal data.
//
// # Restores
//
// After a database restore or failover, the handler gets a special event in which only ID, District, Position and
// NewEpoch are set. It means that the entries of that district's log after Position have been lost. No later entry of
// the district is delivered until the handler has acknowledged this event. The event cannot be rejected: an
// [errs.RejectedError] pauses the subscription.
//
// A restored district may need an administrator's approval; see package backup. Its events are held back until then.
func (e *Engine) On(ctx context.Context, name string, h func(context.Context, view.Event) error) error {
	return background.On(ctx, e.impl, name, h)
}

// Retry asks for failed event deliveries to be retried now, for example after you have fixed their handler. Pass the
// subscription name that was given to [Engine.On], or the task that was given to [Engine.Work]. Retry returns
// ErrNotFound if no engine has subscribed with that name, and no published procedure has such a task.
//
// Retry covers both the events that await an automatic retry and the events that the handler rejected. A rejected event
// is delivered again, followed by the later events of its case. If the subscription was paused because its destination
// was unreachable, retrying ends the pause on every engine. If there is nothing to retry, the pause remains, and that
// is not an error.
//
// Engines that are running [Engine.Run] make the retries within Config.Poll. If this engine is not running, Retry calls
// its handlers directly before returning.
func (e *Engine) Retry(ctx context.Context, name string) error {
	return background.Retry(ctx, e.impl, name)
}
