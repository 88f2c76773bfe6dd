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
	"github.com/motcua/motcua/engine/view"
)

// handlerGrace is how long a handler has to return once its context has ended.
const handlerGrace = time.Second

// CallHandler calls h for a delivery to the named subscription. It limits the call to Config.HandlerTimeout, and reports
// it. h is the program's code, which may panic, end its goroutine or never return. A goroutine for each call would be
// simpler, but costs as much as the event.
func (e *Engine) CallHandler(outer context.Context, name string, d subscription.Delivery, h func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(outer, e.Config.HandlerTimeout)
	defer cancel()
	start := time.Now()
	var isOver atomic.Bool
	abandon := func(failure error) {
		if !isOver.Swap(true) {
			e.reportDelivery(ctx, name, d, start, failure, outer.Err() != nil)
			d.Abandon(failure)
		}
	}
	unwatch := context.AfterFunc(ctx, func() {
		time.AfterFunc(min(handlerGrace, e.Config.HandlerTimeout), func() { abandon(fmt.Errorf("the handler did not return: %w", ctx.Err())) })
	})
	defer unwatch()
	hasReturned := false
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		} else if !hasReturned {
			go abandon(errors.New("the handler ended its goroutine"))
			return
		}
		if isOver.Swap(true) {
			runtime.Goexit() // it was abandoned
		}
		e.reportDelivery(ctx, name, d, start, err, outer.Err() != nil)
	}()
	err = h(ctx)
	hasReturned = true
	return err
}

// reportDelivery reports the call of a handler to OnDelivery, and its failure to Config.Log unless the
// engine has interrupted it.
func (e *Engine) reportDelivery(ctx context.Context, name string, d subscription.Delivery, start time.Time, err error, isInterrupted bool) {
	if !subscription.WasTried(err) {
		return
	}
	if e.OnDelivery != nil {
		e.OnDelivery(ctx, name, d, start, err)
	}
	if err == nil || isInterrupted {
		return
	}
	log := e.Config.Log.With("subscription", name, "district", d.District, "case", d.Case.String(), "seq", d.Seq, "attempt", d.Attempt, "error", err)
	if errors.Is(err, subscription.ErrRejected) {
		log.WarnContext(ctx, "a message was rejected and will not be retried")
	} else {
		log.WarnContext(ctx, "a message was not delivered, and is kept for another attempt")
	}
}

// EventOf describes a delivered entry with its case as it was then, so that a repeat says the same.
// Without names, officers appear by their ids.
func (e *Engine) EventOf(ctx context.Context, delivery subscription.Delivery, withNames bool) (event view.Event, err error) {
	ctx, call, err := Begin(ctx, e.Operator(), Present)
	if err != nil {
		return view.Event{}, err
	}
	if delivery.Epoch != nil {
		district, err := call.District(ctx, delivery.District)
		if err != nil {
			return view.Event{}, err
		}
		return district.EpochEvent(*delivery.Epoch), nil
	}
	j, err := e.Node.Subscriptions.JournalUpTo(ctx, delivery)
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	entry := &j.Entries[len(j.Entries)-1]
	district, err := call.District(ctx, delivery.District)
	if err != nil {
		return view.Event{}, err
	}
	if !withNames {
		district.Names = &presenter.Names{District: district.Names.District}
	}
	err = j.WithHistory(district.Register, func(h *history.History) error {
		d := &presenter.Case{District: district, File: h.Case, Machine: h.Machine, Number: j.Number, Now: entry.At, Entries: j.Entries, History: h}
		if err := call.Read.AddProcedure(ctx, d); err != nil {
			return err
		}
		event = d.Event(entry, delivery.Position)
		// After a restore another entry may get the same sequence number, but not the same hash.
		event.ID = fmt.Sprintf("%s_%s_%d_%x", delivery.District, delivery.Case, delivery.Seq, delivery.Hash[:4])
		event.Findings = d.Proved()
		event.BeyondCalendar = h.Case.BeyondCalendar()
		x := &event.Entry // the handler may change what it gets, and the entry is cached
		x.Lacks = slices.Clone(x.Lacks)
		x.Slips = slices.Clone(x.Slips)
		x.Cites = slices.Clone(x.Cites)
		event.ParentKey, err = call.ParentKey(ctx, h.Case)
		return err
	})
	return event, errmap.Wrap(err)
}
