package engine

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/internal/node/subscription"
)

// Observation is a command or a delivery that has ended, for metrics and traces; see Config.Observe.
type Observation struct {
	// Context is that of the command or of the handler, so it has the caller's trace. It may have ended.
	Context context.Context
	Kind    ObservationKind
	// Name is the event of a command, or the name of a subscription as in [view.Parked]. A failed
	// command may have any text as its event, so do not use that as a metric label.
	Name string
	// District and Case are ids. They are empty if a command failed before its case was found.
	District, Case string
	// Seq is the entry that the command made or that was delivered, or 0.
	Seq int64
	// Attempt counts the deliveries of an entry since it first failed, from 1. It is 0 for a command.
	Attempt int
	// Start comes from the system clock, even if the store has a virtual one.
	Start    time.Time
	Duration time.Duration
	// Err is what the command or the handler returned. Its text may quote what the caller sent.
	Err error
}

// ObservationKind says what was observed.
type ObservationKind string

// The kinds of observation.
const (
	ObservedCommand  ObservationKind = "command"  // a call of [Client.OpenCase] or [Client.Do]
	ObservedDelivery ObservationKind = "delivery" // a call of a handler of [Engine.On] or [Engine.Work], or of a webhook
)

// observeCommand runs a command, and reports it to Config.Observe.
func (e *Engine) observeCommand(ctx context.Context, event string, run func() (Result, error)) (Result, error) {
	if e.observe == nil {
		return run()
	}

	start := time.Now()
	result, err := run()
	observation := Observation{
		Context:  ctx,
		Kind:     ObservedCommand,
		Name:     event,
		District: result.District,
		Case:     result.Case,
		Seq:      result.Entry.Seq,
		Start:    start,
		Duration: time.Since(start),
		Err:      err,
	}

	// A refused command has no result, so the district and the case are taken from its error.
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		observation.District = refused.District
		observation.Case = refused.Case
	}
	e.observe(observation)
	return result, err
}

// observeDelivery reports the call of a handler to Config.Observe.
func (e *Engine) observeDelivery(
	ctx context.Context, name string, delivery subscription.Delivery, start time.Time, err error,
) {
	if e.observe == nil {
		return
	}
	e.observe(Observation{
		Context:  ctx,
		Kind:     ObservedDelivery,
		Name:     name,
		District: delivery.District,
		Case:     delivery.Case.String(),
		Seq:      delivery.Seq,
		Attempt:  delivery.Attempt,
		Start:    start,
		Duration: time.Since(start),
		Err:      err,
	})
}
