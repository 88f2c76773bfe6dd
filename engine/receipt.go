package engine

import (
	"cmp"
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// registerIfVersionChanged returns the register of a district if it has ever changed or dropped its version of a
// procedure. Otherwise it returns nil, and the time of receipt makes no difference.
func (c *call) registerIfVersionChanged(ctx context.Context, district, name string) *register.State {
	state, err := c.node.Registers.Get(ctx, district)
	if err != nil || len(state.Timeline.Versions(name)) < 2 { // loading the case reports the error
		return nil
	}
	return state
}

// chooseVersion gives an opening the version of the receipt that it will count from: the stated one, or that
// of the voided case which it replaces. An earlier receipt never takes a case out of a confidential version.
func (c *call) chooseVersion(ctx context.Context, r *request) error {
	if r.opening.Received == "" && r.newCase.Predecessor.Receipt.IsZero() {
		return nil
	}
	state, err := c.districts.Register(ctx, r.key.District)
	if err != nil {
		return err
	}
	cal, receipt := state.LatestCalendar(), r.now
	if p := &r.newCase.Predecessor; p.TakesOver(cal, r.now) {
		receipt = p.Receipt
	}
	if stated, ok := calendar.ParseInstant(r.opening.Received, cal.Zone()); ok && stated.Before(receipt) {
		receipt = stated
	}
	if !receipt.Before(r.now) {
		return nil
	}
	m, err := c.districts.VersionAt(ctx, state, r.opening.Procedure, receipt)
	if m == nil {
		return err
	}
	if current := state.Timeline.At(r.now).Version(m.Name); current > 0 && !m.Confidential {
		if p, err := c.districts.Procedure(ctx, m.Name, current); err != nil || p.Confidential {
			return err
		}
	}
	r.version = m.Version
	return err
}

// foreseePredecessor gives an opening that will not be sent the case that it would follow, on which its version and
// its due date depend.
func (c *call) foreseePredecessor(ctx context.Context, r *request) error {
	if who := c.client.who; who.isOutsider() && !who.isApplicant() {
		return nil // a service may read the form before it knows for whom it acts
	}
	if err := c.nameApplicant(r.opening); err != nil {
		return err
	}
	if r.opening.Follows == "" {
		return errmap.Wrap(c.recognise(ctx, r))
	}
	earlier, err := c.findFollowed(ctx, r)
	if err != nil {
		return err
	}
	return c.follow(ctx, r, earlier)
}

// findReceiptVersions finds the versions to which an open case must migrate if the earlier receipt that is
// stated or pending is confirmed, and if it is declined.
func (c *call) findReceiptVersions(ctx context.Context, r *request, f *casefile.Case) (err error) {
	var stated time.Time
	state := c.registerIfVersionChanged(ctx, f.District, f.Procedure)
	switch {
	case state == nil:
		return nil
	case f.Pending != nil && f.Pending.Event == ReceivedEarlier:
		stated = f.Pending.Stated
	case r.cmd.Event == ReceivedEarlier:
		stated, _ = calendar.ParseInstant(r.cmd.Values[Stated], state.LatestCalendar().Zone())
	}
	if stated.IsZero() {
		return nil
	}
	counted := f.CountsFrom()
	if counted.Before(stated) {
		stated = counted
	}
	if r.versions.IfConfirmed, err = c.districts.VersionToMigrateTo(ctx, state, f, stated); err != nil {
		return err
	}
	if state.Timeline.At(counted).Version(f.Procedure) != f.Version { // otherwise the request has not chosen the version
		r.versions.IfDeclined, err = c.districts.VersionToMigrateTo(ctx, state, f, counted)
	}
	return err
}

// checkReceipt returns an ErrInvalid if a command says that an application was received before the date from
// which its version applies. That is so only if the district has never run a version for that day.
func checkReceipt(cmd *casefile.Command, m *procedure.Machine, cal *calendar.Calendar) error {
	m = cmp.Or(cmd.Versions.IfConfirmed, m)
	if cmd.Event != ReceivedEarlier || cmd.Stated.IsZero() || cal.DateOf(cmd.Stated) >= m.Legal.From {
		return nil
	}
	t := i18n.T("version %d of «%s» applies only from %s, so it cannot take a case that was received on %s", m.Version, m.Title, cal.Zone().FormatDate(m.Legal.From), cal.Zone().FormatDate(cal.DateOf(cmd.Stated)))
	return errs.New(ErrInvalid, "%s", t).WithHint("ask an administrator to put the version of that day in force while you enter this case")
}
