package admin

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/view"
)

// ClockConfirmed is a gap in time that somebody has confirmed to be real.
type ClockConfirmed struct {
	From time.Time `json:"from"` // the last trusted time before it
	To   time.Time `json:"to"`   // what the clock showed when it was confirmed

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// UntrustedClock returns the times that disagree, or nil if the engine trusts the system clock. A wrong clock must
// be kept from firing timers and dating entries, so the engine stops trusting it
//
//   - if the system clock and the elapsed time drift five minutes apart while the engine runs;
//   - if, at start-up, the clock is five minutes behind the time at which the store was last in use, or more than ten
//     working days ahead of it.
//
// Meanwhile no timer fires, changes fail with [errs.ErrUnavailable], and queries answer as of the last trusted
// time. The clock is trusted again when it is corrected, or with [Client.ConfirmClock].
//
// The engine always trusts a virtual clock, a clock that agrees with a database server on another machine, and any
// clock if Config.Skew is negative. UntrustedClock returns an error only if the store fails.
func UntrustedClock(ctx context.Context, e *engine.Engine) (*view.UntrustedClock, error) {
	return core.Unwrap(e).Districts.UntrustedClock(ctx)
}

// ConfirmClock makes the engine trust its clock again after real downtime. stated is the date and time that a person
// has read from another clock. The register of every district that has not left this database records the gap and who
// confirmed it. Timers then fire with the times at which they were due, so an untrusted clock hides no lateness.
//
// An entry that a wrong clock has dated in the future cannot be undone. For that reason ConfirmClock calls backUp,
// unless it is nil, after all checks have passed. If backUp fails, its error is returned and nothing is written.
//
// The caller needs [auth.OpClockConfirm] in every district. The error is [errs.ErrInvalid] if the clock is trusted,
// if stated differs from the system clock by five minutes or more, or if the system clock is behind the latest entry.
func (c Client) ConfirmClock(
	ctx context.Context, stated time.Time, backUp func(context.Context) error,
) (ClockConfirmed, error) {
	ctx, call, err := c.begin(ctx, core.ChangeIgnoringClock)
	if err != nil {
		return ClockConfirmed{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpClockConfirm, "", ""); err != nil {
		return ClockConfirmed{}, err
	}

	untrusted, err := call.Districts.UntrustedClock(ctx)
	if err != nil {
		return ClockConfirmed{}, err
	}
	if err := call.checkStated(ctx, untrusted, stated); err != nil {
		return ClockConfirmed{}, err
	}

	if backUp != nil {
		if err := backUp(ctx); err != nil {
			return ClockConfirmed{}, err
		}
	}

	if err := call.recordConfirmation(ctx, untrusted); err != nil {
		return ClockConfirmed{}, err
	}
	return ClockConfirmed{From: untrusted.Trusted, To: untrusted.Seen, Zone: untrusted.Zone}, nil
}

// checkStated checks that the clock is untrusted, that the stated time agrees with the system clock, and that no entry
// is later.
func (c *call) checkStated(ctx context.Context, untrusted *view.UntrustedClock, stated time.Time) error {
	if untrusted == nil {
		return errs.New(errs.ErrInvalid, "the system clock has not jumped, so there is nothing to confirm")
	}

	format := func(t time.Time) string { return view.FormatTime(t, untrusted.Zone) }
	if stated.Sub(untrusted.Seen).Abs() >= clock.MaxJump {
		return errs.New(errs.ErrInvalid, "the system clock shows %s, not %s; if the clock is wrong, correct it", format(untrusted.Seen), format(stated))
	}

	districts, err := c.Store.Districts(ctx)
	for _, d := range districts {
		if d.Last.After(untrusted.Seen) {
			return errs.New(errs.ErrInvalid, "the journal has an entry dated %s, which is later than the current time; if the clock was wrong then, restore an earlier backup", format(d.Last))
		}
	}
	return errmap.Wrap(err)
}

// recordConfirmation writes the gap in time into the register of every district that has not left, and then trusts the
// clock again.
func (c *call) recordConfirmation(ctx context.Context, untrusted *view.UntrustedClock) error {
	districts, err := c.Store.Districts(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	gap := configlog.Gap{From: untrusted.Trusted, To: untrusted.Seen}
	for _, d := range districts {
		state, err := c.Node.ConfigLogs.Refresh(ctx, d.Name)
		if err != nil {
			return errmap.Wrap(err)
		}
		if state.HasLeft() { // it has moved to another database, and takes no record here
			continue
		}

		by, err := c.Rights.AuthorIn(ctx, d.Name)
		if err != nil {
			return err
		}
		records := func(s *configlog.State, at time.Time) ([]configlog.Record, error) {
			return s.RecordsForGap(gap, by, at)
		}
		if _, err := c.Districts.AppendAt(ctx, d.Name, untrusted.Seen, records); err != nil {
			return err
		}
	}

	// Read the clock again, because a backup may have taken minutes.
	current, err := c.Districts.UntrustedClock(ctx)
	if err != nil {
		return err
	}
	// The clock may be trusted already, because it counts the records above as made at a trusted time.
	if current == nil {
		return nil
	}
	return errmap.Wrap(c.Node.Clock.Trust(ctx, current.Seen))
}
