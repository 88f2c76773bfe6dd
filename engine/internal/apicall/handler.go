package apicall

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/runtime/subscription"
)

// abandonDelay is how long the engine waits for an event handler to return after the handler's context is done.
const abandonDelay = time.Second

// CallHandler delivers one event to the named subscription by calling handle, with a timeout of Config.HandlerTimeout.
// It reports the attempt to OnDelivery, and logs any failure. A panic in handle is returned as an error.
//
// To avoid starting a goroutine for each event, handle runs on the calling goroutine. That goroutine is lost if handle
// calls runtime.Goexit, or keeps running for too long after its context is done. CallHandler then never returns, and
// delivery.Abandon continues the deliveries on another goroutine.
func (e *Engine) CallHandler(
	ctx context.Context, name string, delivery subscription.Delivery, handle func(context.Context) error,
) error {
	return e.CallHandlerWithin(ctx, e.Config.HandlerTimeout, name, delivery, handle)
}

// CallHandlerWithin is like [Engine.CallHandler], but uses the given timeout.
func (e *Engine) CallHandlerWithin(
	outer context.Context, timeout time.Duration, name string, delivery subscription.Delivery,
	handle func(context.Context) error,
) (err error) {
	ctx, cancel := context.WithTimeout(outer, timeout)
	defer cancel()
	start := time.Now()

	// The handler may return just as it is being abandoned. Whichever side sets isOver first reports the attempt.
	var isOver atomic.Bool
	abandon := func(failure error) {
		if wasOver := isOver.Swap(true); wasOver {
			return
		}
		e.reportDelivery(ctx, name, delivery, start, failure, outer.Err() != nil)
		delivery.Abandon(failure)
	}

	stopWatching := context.AfterFunc(ctx, func() {
		// Cap the delay at the timeout, so that a stuck handler is abandoned within twice the timeout.
		time.AfterFunc(min(abandonDelay, timeout), func() {
			abandon(fmt.Errorf("the handler did not return: %w", ctx.Err()))
		})
	})
	defer stopWatching()

	hasReturned := false
	defer func() {
		if panicValue := recover(); panicValue != nil {
			err = fmt.Errorf("panic: %v\n%s", panicValue, debug.Stack())
		} else if !hasReturned {
			// The handler called runtime.Goexit, so this goroutine is ending and another must continue its work.
			go abandon(errors.New("the handler ended its goroutine"))
			return
		}

		if wasAbandoned := isOver.Swap(true); wasAbandoned {
			runtime.Goexit() // Delivery.Abandon has already taken over this goroutine's work
		}
		e.reportDelivery(ctx, name, delivery, start, err, outer.Err() != nil)
	}()

	err = handle(ctx)
	hasReturned = true
	return err
}

// reportDelivery passes the result of one attempt to deliver an event to e.OnDelivery, and logs a warning if the
// attempt failed. The isInterrupted parameter means that the engine itself cancelled the attempt, as at shutdown, so no
// warning is logged.
func (e *Engine) reportDelivery(
	ctx context.Context, name string, delivery subscription.Delivery, start time.Time, err error, isInterrupted bool,
) {
	// A handler may postpone a delivery without attempting it. There is then nothing to report.
	if !subscription.WasTried(err) {
		return
	}
	if e.OnDelivery != nil {
		e.OnDelivery(ctx, name, delivery, start, err)
	}
	if err == nil {
		return
	}
	if isInterrupted {
		return
	}

	log := e.Config.Log.With(
		"subscription", name,
		"district", delivery.District,
		"case", delivery.Case.String(),
		"seq", delivery.Seq,
		"attempt", delivery.Attempt,
		"error", err,
	)
	switch {
	case strings.HasPrefix(name, subscription.TaskPrefix):
		log.WarnContext(ctx, "a task failed")
	case errors.Is(err, subscription.ErrRejected):
		log.WarnContext(ctx, "a message was rejected and will not be retried")
	default:
		log.WarnContext(ctx, "a message was not delivered, and is kept for another attempt")
	}
}
