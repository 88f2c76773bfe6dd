package web

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// timeLimit is how long a GET request may run. It leaves time to send an error response before a server or proxy closes
// the connection, which most do after a minute.
const timeLimit = 50 * time.Second

// TookTooLong is the message shown to a user whose request exceeded the timeout set by [WithTimeLimit].
var TookTooLong = i18n.T("This took too long and was stopped. Choose a shorter period, or use the command line.")

var errTookTooLong = errors.New("the query ran out of time")

type timerKey struct{}

// WithTimeLimit returns a context for handling a GET request, which is cancelled after 50 seconds. Unlike an ordinary
// deadline, this timeout can be removed later with [LiftTimeLimit]. Call stop when the request has been handled.
func WithTimeLimit(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeLimit, func() { cancel(errTookTooLong) })
	return context.WithValue(ctx, timerKey{}, timer), func() {
		timer.Stop()
		cancel(nil)
	}
}

// LiftTimeLimit removes the timeout that [WithTimeLimit] set on ctx. Handlers call it before a response that may take
// long, such as a download or an event stream. It does nothing if ctx has no such timeout.
func LiftTimeLimit(ctx context.Context) {
	if timer, ok := ctx.Value(timerKey{}).(*time.Timer); ok {
		timer.Stop()
	}
}

// IsOutOfTime reports whether ctx was cancelled because the timeout set by [WithTimeLimit] expired.
func IsOutOfTime(ctx context.Context) bool { return errors.Is(context.Cause(ctx), errTookTooLong) }

// HasHungUp reports whether a request's context was cancelled because the client disconnected, rather than by the
// server's timeout. Handlers use it to avoid logging the resulting errors as server failures.
func HasHungUp(ctx context.Context) bool { return ctx.Err() != nil && !IsOutOfTime(ctx) }
