package apicall

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/view"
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

// EventOf builds the event that an event handler or a webhook receives for a delivery. The event shows the case as it
// was just after the delivered journal entry, so that a retry does not show later transitions.
//
// If withNames is false, officers appear only by their ids. Webhooks use this, because their events must contain no
// personal data.
func (e *Engine) EventOf(ctx context.Context, delivery subscription.Delivery, withNames bool) (view.Event, error) {
	ctx, call, err := Begin(ctx, e.Operator(), Present)
	if err != nil {
		return view.Event{}, err
	}

	if delivery.Epoch != nil { // a new epoch concerns no case
		district, err := call.District(ctx, delivery.District)
		if err != nil {
			return view.Event{}, err
		}
		return district.EpochEvent(*delivery.Epoch), nil
	}

	journal, err := e.Node.Subscriptions.JournalUpTo(ctx, delivery)
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	entry := &journal.Entries[len(journal.Entries)-1]

	district, err := call.District(ctx, delivery.District)
	if err != nil {
		return view.Event{}, err
	}
	// Each call has its own copy of the district, so removing the names affects no other response.
	if !withNames {
		district.Names = &presenter.Names{District: district.Names.District}
	}

	var event view.Event
	err = journal.WithHistory(district.ConfigLog, func(h *history.History) error {
		described := &presenter.Case{
			District: district,
			File:     h.Case,
			Machine:  h.Machine,
			Number:   journal.Number,
			Now:      entry.At,
			History:  h,
		}
		err := call.Read.AddProcedure(ctx, described)
		if err != nil {
			return err
		}

		if err := e.Node.Cases.Link(ctx, h); err != nil {
			return err
		}

		event = deliveredEvent(described, entry, &delivery)
		event.Findings, err = described.NewFindings()
		if err != nil {
			return err
		}
		event.ParentKey, err = call.ParentKey(ctx, h.Case)
		return err
	})
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	return event, nil
}

// deliveredEvent builds the event that a subscriber receives for a journal entry. The entry must be the last in
// its journal. The case's History and procedure definition must already be loaded.
func deliveredEvent(described *presenter.Case, entry *journal.Entry, delivery *subscription.Delivery) view.Event {
	event := described.Event(entry, delivery.Position)
	// Include the hash in the ID, because after a restore from a backup a different entry may get the same sequence
	// number.
	event.ID = fmt.Sprintf("%s_%s_%d_%x", delivery.District, delivery.Case, delivery.Seq, delivery.Hash[:4])
	event.BeyondCalendar = described.File.BeyondCalendar()

	// Copy these slices, because they belong to a cached entry and the handler may modify them.
	event.Entry.Lacks = slices.Clone(event.Entry.Lacks)
	event.Entry.Slips = slices.Clone(event.Entry.Slips)
	event.Entry.Evidence = slices.Clone(event.Entry.Evidence)
	return event
}
