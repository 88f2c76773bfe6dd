package admin

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/view"
)

// ClockConfirmed describes a jump of the system clock that a person has confirmed as correct, for example after a long
// downtime.
type ClockConfirmed struct {
	From time.Time `json:"from"` // the last trusted time before the jump
	To   time.Time `json:"to"`   // the time that the clock showed when it was confirmed

	// Zone is the time zone used when the response is formatted as text.
	Zone calendar.Zone `json:"-"`
}

// UntrustedClock reports whether the engine has stopped trusting the system clock. It returns the conflicting times, or
// nil if the clock is trusted. A wrong clock must not fire timers or date journal entries, so the engine stops trusting
// the clock
//
//   - if, while the engine runs, the clock drifts five minutes from the time that has really elapsed;
//   - if, at start-up, the clock is five minutes behind the time at which the store was last used, or more than ten
//     working days ahead of that time.
//
// While the clock is not trusted, no timer fires, changes fail with [errs.ErrUnavailable], and queries show the state
// at the last trusted time. To resume, correct the clock or call [Client.ConfirmClock].
//
// The engine always trusts a virtual clock, and a clock that agrees with a database server on another machine. A
// negative Config.Skew turns the check off. UntrustedClock returns an error only if the store fails.
func UntrustedClock(ctx context.Context, e *engine.Engine) (*view.UntrustedClock, error) {
	return apicall.Unwrap(e).Districts.UntrustedClock(ctx)
}

// ConfirmClock tells the engine that a jump of the system clock is correct, as after a long downtime, so that work can
// resume; see [UntrustedClock]. Pass the current date and time, as a person has read it from another clock.
//
// The jump and the person who confirmed it are recorded in the configuration log of every district that is still in
// this database. Overdue timers then fire with the times at which they were due, so the interruption hides no lateness.
//
// If the clock is wrong after all, entries dated in the future cannot be undone. ConfirmClock therefore calls backUp,
// if it is not nil, once all checks have passed. If backUp fails, its error is returned and nothing is written.
//
// The caller needs [auth.OpClockConfirm] in every district. The error is [errs.ErrInvalid] if the clock is already
// trusted, if the given time differs from the system clock by five minutes or more, or if the system clock is behind
// the latest entry.
func (c Client) ConfirmClock(
	ctx context.Context, stated time.Time, backUp func(context.Context) error,
) (ClockConfirmed, error) {
	ctx, call, err := c.begin(ctx, apicall.ChangeIgnoringClock)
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

// checkStated is called when the system clock has jumped, and a person confirms the new time by typing it in. It
// validates stated, the typed time.
//
// It returns ErrInvalid if there was no jump (untrusted == nil), if the typed time differs from the system clock by
// clock.MaxJump or more, or if a journal entry is later than the system clock.
func (c *call) checkStated(ctx context.Context, untrusted *view.UntrustedClock, stated time.Time) error {
	if untrusted == nil {
		return errs.New(errs.ErrInvalid, "the system clock has not jumped, so there is nothing to confirm")
	}

	format := func(t time.Time) string { return view.FormatTime(t, untrusted.Zone) }
	if stated.Sub(untrusted.Seen).Abs() >= clock.MaxJump {
		return errs.New(errs.ErrInvalid, "the system clock shows %s, but you entered %s; correct whichever is wrong", format(untrusted.Seen), format(stated))
	}

	districts, err := c.Store.Districts(ctx)
	for _, d := range districts {
		if d.Last.After(untrusted.Seen) {
			return errs.New(errs.ErrInvalid, "the journal has an entry dated %s, which is in the future; if that entry's date is wrong, restore a backup from before the entry was made", format(d.Last))
		}
	}
	return errmap.Wrap(err)
}

// recordConfirmation makes the engine trust the system clock again, after the clock has jumped and a person has
// confirmed that it is right. It first records the jump in each district's configuration log.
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
		if state.HasLeft() { // relocated to another database, so its log here is closed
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

	// Read the clock again. ConfirmClock may have spent minutes on a backup since the first reading.
	current, err := c.Districts.UntrustedClock(ctx)
	if err != nil {
		return err
	}
	// The clock may already be trusted again, because the engine trusts a clock that is close to the store's latest
	// write, and the loop above has just written.
	if current == nil {
		return nil
	}
	return errmap.Wrap(c.Node.Clock.Trust(ctx, current.Seen))
}
