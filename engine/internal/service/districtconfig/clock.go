package districtconfig

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/view"
)

// Now returns the engine's current time, in UTC and truncated to microseconds. It comes from the database server's
// clock if the store has one, and otherwise from the system clock. Tests and simulations use a virtual clock instead.
//
// If the system clock appears to be wrong, Now returns the last trusted time plus the time measured since; see
// [Service.UntrustedClock]. It returns ErrUnavailable if this machine's clock and the database server's clock differ by
// more than the configured tolerance, Node.Skew.
func (svc *Service) Now(ctx context.Context) (time.Time, error) {
	now, err := svc.Node.Clock.Trusted(ctx)
	return now, errmap.Wrap(err)
}

// UntrustedClock reports whether the engine has stopped trusting the system clock. It returns the clock's reading and
// the last trusted time, or nil if the clock is trusted. The engine stops trusting the clock if:
//
//   - the clock jumps by five minutes or more while the engine runs; or
//   - at startup, the clock is five minutes behind the time at which the store was last used, or more than ten working
//     days ahead of that time.
//
// Until the clock is corrected or an administrator confirms the time, no timer fires and changes are refused. Queries
// use an estimate that is based on the last trusted time.
//
// A virtual clock is always trusted. So is a clock that agrees with a database server on another machine. A negative
// Skew in the node's configuration turns the check off.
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

// CheckClock returns ErrUnavailable if changes must be refused because the current time is uncertain, for example after
// the system clock has jumped. See [Service.UntrustedClock].
func (svc *Service) CheckClock(ctx context.Context) error {
	if svc.IsVirtual {
		return nil
	}
	_, err := svc.Node.Clock.Now(ctx)
	return errmap.Wrap(err)
}

// VirtualEpoch is the timestamp of configuration records that are written before a virtual clock has been started. It
// is early enough that those records are in force for everything that follows. It must not be modified.
var VirtualEpoch = time.Unix(0, 0).UTC()

// advancePast makes a configuration change with the given timestamp visible to the next command or query. A change is
// in force only after its timestamp, so a virtual clock is advanced to one microsecond later. A real clock cannot be
// advanced, so the timestamp is saved for [Service.QueryTime] instead.
func (svc *Service) advancePast(ctx context.Context, at time.Time) error {
	if !svc.IsVirtual {
		svc.lastChange.Store(at.UnixMicro())
		return nil
	}
	return errmap.Wrap(svc.Store.Advance(ctx, at.Add(calendar.Tick)))
}

// QueryTime returns the time as of which a query should read the store. That is the current time, or one microsecond
// later if this engine has changed a configuration in the current microsecond. A change is in force only after its
// timestamp, so the query would otherwise miss it.
func (svc *Service) QueryTime(ctx context.Context) (time.Time, error) {
	now, err := svc.Node.Clock.QueryTime(ctx)
	if !svc.IsVirtual && now.UnixMicro() == svc.lastChange.Load() {
		now = now.Add(calendar.Tick)
	}
	return now, errmap.Wrap(err)
}
