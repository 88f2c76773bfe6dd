package web

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// timeLimit is how long a query may run. It leaves time to send an error before a server or a proxy closes the
// connection, which most do after a minute.
const timeLimit = 50 * time.Second

// TookTooLong tells the caller what to do about a query that ran out of time.
var TookTooLong = i18n.T("This took too long and was stopped. Choose a shorter period, or use the command line.")

var errTookTooLong = errors.New("the query ran out of time")

type timerKey struct{}

// WithTimeLimit returns the context of a query, which is cancelled after 50 seconds. Call stop when the query has
// ended.
func WithTimeLimit(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeLimit, func() { cancel(errTookTooLong) })
	return context.WithValue(ctx, timerKey{}, timer), func() {
		timer.Stop()
		cancel(nil)
	}
}

// LiftTimeLimit exempts a streamed response from [WithTimeLimit].
func LiftTimeLimit(ctx context.Context) {
	if timer, ok := ctx.Value(timerKey{}).(*time.Timer); ok {
		timer.Stop()
	}
}

// IsOutOfTime reports whether [WithTimeLimit] has cancelled a context.
func IsOutOfTime(ctx context.Context) bool { return errors.Is(context.Cause(ctx), errTookTooLong) }

// HasHungUp reports whether the client of a request has gone. What fails then is no failure of the server.
func HasHungUp(ctx context.Context) bool { return ctx.Err() != nil && !IsOutOfTime(ctx) }
