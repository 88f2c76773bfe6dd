package admin

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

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
func Hold(ctx context.Context, e *engine.Engine) (*view.ClockHold, error) {
	return core.HostOf(e).Hold(ctx)
}

// ConfirmClock ends a hold after real downtime; see [Engine.Hold]. stated is the date and time as
// a person has read them from another clock. The register of every district records who confirmed
// what gap. Timers then fire at their own instants, so a hold hides no lateness.
//
// It returns ErrInvalid if the engine does not hold, if stated is five minutes or more from the
// machine's clock, or if that is before the last entry.
//
// No entry can undo one that a wrong clock has dated in the future. So if backUp is not nil, it is
// called once all checks have passed, and its error is returned before anything is written.
func (c Client) ConfirmClock(ctx context.Context, stated time.Time, backUp func(context.Context) error) (view.ClockConfirmed, error) {
	ctx, q, err := c.begin(ctx, core.UnheldChange)
	if err == nil {
		err = q.Check(ctx, engine.OpClockConfirm, "", "")
	}
	if err != nil {
		return view.ClockConfirmed{}, err
	}
	hold, err := q.Hold(ctx)
	if err == nil {
		err = q.checkStated(ctx, hold, stated)
	}
	if err == nil && backUp != nil {
		err = backUp(ctx)
	}
	if err != nil {
		return view.ClockConfirmed{}, err
	}
	return view.ClockConfirmed{From: hold.Trusted, To: hold.Seen, Zone: hold.Zone}, q.recordConfirmation(ctx, hold)
}

// checkStated checks that there is a hold, and that a stated time bears out the machine's clock.
func (c *call) checkStated(ctx context.Context, hold *view.ClockHold, stated time.Time) error {
	if hold == nil {
		return errs.New(errs.ErrInvalid, "đồng hồ không bị nghi ngờ nên không cần xác nhận", "the clock is not in doubt, so there is nothing to confirm")
	}
	format := func(t time.Time) string { return view.FormatTime(t, hold.Zone) }
	if stated.Sub(hold.Seen).Abs() >= node.MaxLeap {
		return errs.New(errs.ErrInvalid, "đồng hồ của máy chỉ "+format(hold.Seen)+", không phải "+format(stated)+"; nếu đồng hồ sai thì chỉnh lại nó",
			"the machine's clock shows "+format(hold.Seen)+", not "+format(stated)+"; if the clock is wrong, put it right")
	}
	districts, err := c.Store.Districts(ctx)
	for _, d := range districts {
		if d.Last.After(hold.Seen) {
			return errs.New(errs.ErrInvalid, "nhật ký đã có mục ghi lúc "+format(d.Last)+", sau giờ này; nếu mục ấy sai giờ thì phải khôi phục bản sao lưu trước đó",
				"the journal has an entry of "+format(d.Last)+", which is later; if a wrong clock made it, restore an earlier backup")
		}
	}
	return tenant.Wrap(err)
}

// recordConfirmation writes the gap of a hold into every register, and then ends the hold.
func (c *call) recordConfirmation(ctx context.Context, hold *view.ClockHold) error {
	districts, err := c.Store.Districts(ctx)
	if err != nil {
		return tenant.Wrap(err)
	}
	for _, d := range districts {
		by, err := c.AuthorIn(ctx, d.Name)
		if err == nil {
			_, err = c.AppendAt(ctx, d.Name, hold.Seen, func(s *register.State, at time.Time) ([]register.Record, error) {
				return s.RecordsForGap(register.Gap{From: hold.Trusted, To: hold.Seen}, by, at)
			})
		}
		if err != nil {
			return err
		}
	}
	now, err := c.Hold(ctx) // a backup may have taken minutes
	if now == nil {
		return err
	}
	return tenant.Wrap(c.Node.Trust(ctx, now.Seen))
}
