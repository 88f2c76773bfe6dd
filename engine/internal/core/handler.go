package core

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// handlerGrace is how long a handler has to return once its context has ended.
const handlerGrace = time.Second

// CallHandler calls handle for a delivery to the named subscription. It limits the call to Config.HandlerTimeout, and
// reports it. handle is the program's code, which may panic, end its goroutine or never return. It runs on the caller's
// goroutine all the same, which saves starting one for each event.
//
// A panic is returned as an error. If handle ends its goroutine, or is still running a grace period after its context
// has ended, the delivery is abandoned, and CallHandler never returns.
func (e *Engine) CallHandler(
	outer context.Context, name string, delivery subscription.Delivery, handle func(context.Context) error,
) (err error) {
	ctx, cancel := context.WithTimeout(outer, e.Config.HandlerTimeout)
	defer cancel()
	start := time.Now()

	// The handler may return just as it is abandoned. Whichever side sets isOver first reports the attempt.
	var isOver atomic.Bool
	abandon := func(failure error) {
		if wasOver := isOver.Swap(true); wasOver {
			return
		}
		e.reportDelivery(ctx, name, delivery, start, failure, outer.Err() != nil)
		delivery.Abandon(failure)
	}

	stopWatching := context.AfterFunc(ctx, func() {
		// A short timeout shortens the grace too, so that a stuck handler is abandoned within twice the timeout.
		grace := min(handlerGrace, e.Config.HandlerTimeout)
		time.AfterFunc(grace, func() {
			abandon(fmt.Errorf("the handler did not return: %w", ctx.Err()))
		})
	})
	defer stopWatching()

	hasReturned := false
	defer func() {
		if panicValue := recover(); panicValue != nil {
			err = fmt.Errorf("panic: %v\n%s", panicValue, debug.Stack())
		} else if !hasReturned {
			// The handler called runtime.Goexit, so another goroutine must go on with the work of this one.
			go abandon(errors.New("the handler ended its goroutine"))
			return
		}

		if wasAbandoned := isOver.Swap(true); wasAbandoned {
			runtime.Goexit() // Delivery.Abandon has taken over the work of this goroutine
		}
		e.reportDelivery(ctx, name, delivery, start, err, outer.Err() != nil)
	}()

	err = handle(ctx)
	hasReturned = true
	return err
}

// reportDelivery reports an attempt of a handler to OnDelivery. It also logs a failure to Config.Log, unless the engine
// has interrupted the attempt.
func (e *Engine) reportDelivery(
	ctx context.Context, name string, delivery subscription.Delivery, start time.Time, err error, isInterrupted bool,
) {
	// A handler may postpone a delivery without trying it. That is no attempt, so there is nothing to report.
	if !subscription.WasTried(err) {
		return
	}
	if e.OnDelivery != nil {
		e.OnDelivery(ctx, name, delivery, start, err)
	}
	if err == nil {
		return
	}
	if isInterrupted { // the engine ended the call, as when it stops, so the handler deserves no warning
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
	if errors.Is(err, subscription.ErrRejected) {
		log.WarnContext(ctx, "a message was rejected and will not be retried")
	} else {
		log.WarnContext(ctx, "a message was not delivered, and is kept for another attempt")
	}
}

// EventOf describes a delivered entry with its case as it was then, so that a repeat shows no later move of the case.
// Without names, officers appear by their ids. Webhooks ask for that, because their events carry no personal data.
func (e *Engine) EventOf(ctx context.Context, delivery subscription.Delivery, withNames bool) (view.Event, error) {
	ctx, call, err := Begin(ctx, e.Operator(), Present)
	if err != nil {
		return view.Event{}, err
	}

	if delivery.Epoch != nil { // the delivery announces a new epoch, and has no case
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
	// Each call has its own copy of the district's facts, so dropping the names affects no other response.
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
			Entries:  journal.Entries,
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

// deliveredEvent builds the event for the last entry of a case, which must have its history and its procedure.
func deliveredEvent(described *presenter.Case, entry *journal.Entry, delivery *subscription.Delivery) view.Event {
	event := described.Event(entry, delivery.Position)
	// After a restore another entry may get the same sequence number, but not the same hash.
	event.ID = fmt.Sprintf("%s_%s_%d_%x", delivery.District, delivery.Case, delivery.Seq, delivery.Hash[:4])
	event.BeyondCalendar = described.File.BeyondCalendar()

	// The handler may change what it gets, and these slices belong to an entry that is cached.
	event.Entry.Lacks = slices.Clone(event.Entry.Lacks)
	event.Entry.Slips = slices.Clone(event.Entry.Slips)
	event.Entry.Evidence = slices.Clone(event.Entry.Evidence)
	return event
}
