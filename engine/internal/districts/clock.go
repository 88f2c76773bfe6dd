package districts

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/view"
)

// Now returns the time at which a command would be decided, in UTC and truncated to microseconds. It comes from the
// system clock, from the store's clock if the store is on another machine, or from the store's virtual clock. While the
// clock is untrusted, it is the last trusted time; see [Service.UntrustedClock]. It returns ErrUnavailable if the
// clocks of this machine and the store differ by more than the node's Skew.
func (svc *Service) Now(ctx context.Context) (time.Time, error) {
	now, err := svc.Node.Clock.Trusted(ctx)
	return now, errmap.Wrap(err)
}

// UntrustedClock returns nil unless the engine has stopped trusting the system clock. That happens
//
//   - if the clock and the elapsed time drift five minutes apart while the engine runs;
//   - if, at start, the clock is five minutes behind the last time at which the store was in use, or more than ten
//     working days ahead of that time.
//
// Meanwhile no timer fires, nothing can be changed, and queries answer as of the last trusted time. That
// ends when the clock is corrected, or when an administrator confirms the time. The engine always trusts a virtual
// clock, a clock that agrees with a database server on another machine, and any clock if the node's Skew is negative.
func (svc *Service) UntrustedClock(ctx context.Context) (*view.UntrustedClock, error) {
	if svc.IsVirtual {
		return nil, nil
	}

	_, err := svc.Node.Clock.Now(ctx)
	if untrusted, ok := errors.AsType[*clock.UntrustedClockError](err); ok {
		return &view.UntrustedClock{Seen: untrusted.Seen, Trusted: untrusted.Trusted, Zone: untrusted.Zone}, nil
	}
	return nil, errmap.Wrap(err)
}

// CheckClock returns ErrUnavailable if the clock cannot be used for a change, as when it is untrusted.
func (svc *Service) CheckClock(ctx context.Context) error {
	if svc.IsVirtual {
		return nil
	}
	_, err := svc.Node.Clock.Now(ctx)
	return errmap.Wrap(err)
}

// VirtualEpoch is the time of the records that are made before a virtual clock has started, so that they are in
// force for everything that follows. It must not be changed.
var VirtualEpoch = time.Unix(0, 0).UTC()

// advancePast moves a virtual clock just past the time of a change, because a change is in force only after its
// time. A real clock cannot be moved, so the time is noted for [Service.QueryTime].
func (svc *Service) advancePast(ctx context.Context, at time.Time) error {
	if !svc.IsVirtual {
		svc.lastChange.Store(at.UnixMicro())
		return nil
	}
	return errmap.Wrap(svc.Store.Advance(ctx, at.Add(calendar.Tick)))
}

// QueryTime is [Service.Now] for a query. A command at the very time of a change to a register is dated one tick
// later. If the clock has not moved since this engine made such a change, the query must look that far too.
func (svc *Service) QueryTime(ctx context.Context) (time.Time, error) {
	now, err := svc.Node.Clock.QueryTime(ctx)
	if !svc.IsVirtual && now.UnixMicro() == svc.lastChange.Load() {
		now = now.Add(calendar.Tick)
	}
	return now, errmap.Wrap(err)
}
