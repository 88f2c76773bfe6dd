package tenant

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/view"
)

// Now returns the instant at which a command would be decided, in UTC and truncated to
// microseconds. It comes from the wall clock, from the store's clock if the store is on
// another machine, or from the store's virtual clock. It returns ErrUnavailable if the
// clocks of this machine and the store differ by more than Config.Skew. While the engine
// holds, it is the trusted instant; see [Registry.Hold].
func (r *Registry) Now(ctx context.Context) (time.Time, error) {
	now, err := r.Node.Trusted(ctx)
	return now, Wrap(err)
}

// Hold returns nil unless the engine has stopped believing the clock. It does so
//
//   - if, while it runs, the clock and elapsed time drift five minutes apart;
//   - if, at start, the clock is five minutes behind the last instant at which the store was in
//     use, or more than ten working days ahead of it.
//
// While it holds, no timer fires and nothing can be changed; queries answer as of the trusted
// instant. The hold ends when the clock is put right, or with [Client.ConfirmClock]. A virtual
// clock is never doubted, nor one that agrees with a database server on another machine, nor any
// if Config.Skew is negative.
func (r *Registry) Hold(ctx context.Context) (*view.ClockHold, error) {
	if r.IsVirtual {
		return nil, nil
	}
	_, err := r.Node.Now(ctx)
	if hold, ok := errors.AsType[*node.HoldError](err); ok {
		return &view.ClockHold{Seen: hold.Seen, Trusted: hold.Trusted, Zone: hold.Zone}, nil
	}
	return nil, Wrap(err)
}

// CheckClock returns an ErrUnavailable if the engine holds.
func (r *Registry) CheckClock(ctx context.Context) error {
	if r.IsVirtual {
		return nil
	}
	_, err := r.Node.Now(ctx)
	return Wrap(err)
}

// VirtualEpoch is the instant of records made before a virtual clock has started, so that
// they are in force for everything that follows.
var VirtualEpoch = time.Unix(0, 0).UTC()

// advancePast moves a virtual clock past a change, which counts only after its instant.
func (r *Registry) advancePast(ctx context.Context, at time.Time) error {
	if !r.IsVirtual {
		return nil
	}
	return Wrap(r.Store.Advance(ctx, at.Add(calendar.Tick)))
}
