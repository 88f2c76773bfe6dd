package notification

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// subscriptionName names the plugin's subscription. [engine.Engine.On] does not accept this name, so it cannot
	// clash with a program's own.
	subscriptionName = "engine:notices"
	// roundInterval is the longest time between two rounds of a district during working hours.
	roundInterval = 5 * time.Minute
	// A notification that has failed is tried again after firstResend, and then after twice as long each time, up to
	// lastResend.
	firstResend = 15 * time.Second
	lastResend  = 15 * time.Minute
	// maxRounds is how many districts can have their round at the same time.
	maxRounds = 8
)

// round is one pass over a district, which sends the notifications that are due there.
type round struct {
	*notifier
	districtID string
	district   *describe.District
	site       string // the base of links, without a trailing slash
	news       []news
	next       time.Time // when the district needs its next round
}

// hold holds the round, unless another engine is holding one for the district. A district that is closed at this hour,
// or that has merged into another, sends only alerts.
func (r *round) hold(ctx context.Context) error {
	ctx, q, err := core.Begin(ctx, r.Engine.Operator(), core.Present)
	if err == nil {
		r.district, err = q.District(ctx, r.districtID)
	}
	if errors.Is(err, errs.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if isSilent, err := r.Node.IsSilent(ctx, r.districtID); isSilent {
		if !r.district.Register.HasLeft() {
			r.comeBack(time.Time{}) // at the next poll, because another process may record the approval
		}
		return tenant.Wrap(err)
	}
	now, isOpen, err := r.clock(ctx)
	if err != nil {
		return err
	}
	alertErr := r.sendAlerts(ctx, now)
	if !isOpen || r.district.Organisation().ContinuedBy() != "" {
		return alertErr
	}
	r.site = strings.TrimSuffix(r.plugin.URL, "/")
	isDone, err := r.Node.Exclusively(ctx, r.districtID, "notices", func(ctx context.Context) error {
		if err := r.readNews(ctx, now); err != nil {
			return err
		}
		return errors.Join(r.tellOfficers(ctx), r.tellApplicants(ctx))
	})
	if !isDone {
		r.comeBack(now.Add(r.Config.Lease))
	}
	return errors.Join(alertErr, tenant.Wrap(err))
}

// wasQuiet reports whether the district was found quiet at some time since it opened today. Its officers then needed no
// morning notification.
func (r *round) wasQuiet(today calendar.Date) bool {
	at, ok := r.quietAt.Load(r.districtID)
	cal := r.district.Calendar()
	return ok && !at.(time.Time).Before(cal.NextOpen(cal.Midnight(today)))
}

// clock returns the current time, and whether the district is open. If it is closed, clock asks for a round at the time
// when it opens.
func (r *round) clock(ctx context.Context) (now time.Time, isOpen bool, err error) {
	if now, err = r.Node.Now(ctx); err != nil {
		return now, false, tenant.Wrap(err)
	}
	cal := r.district.Calendar()
	if opens := cal.NextOpen(now); opens.After(now) {
		r.comeBack(opens)
	}
	return now, cal.Between(now, now.Add(calendar.Tick)) > 0, nil
}

// comeBack asks for another round no later than the given time.
func (r *round) comeBack(at time.Time) {
	if at.Before(r.next) {
		r.next = at
	}
}

// saveItems stores what the round has done, even if the engine is stopping. Otherwise a notification would be sent
// again.
func (r *round) saveItems(ctx context.Context, district string, items ...store.Item) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.Config.Lease)
	defer cancel()
	return tenant.Wrap(kv.Write(ctx, r.Store, district, items...))
}

// send calls [round.attempt] if the district is still open, and reports whether the notification was sent.
func (r *round) send(ctx context.Context, recipient string, n view.Notification) bool {
	now, isOpen, _ := r.clock(ctx) // if the clock fails, the district counts as closed
	return isOpen && r.attempt(ctx, recipient, n, now)
}

// attempt sends a notification at any hour, and reports whether the sender accepted it. It sends nothing while the
// recipient's last failure is waiting for its retry. recipient is the id of an officer, a case or an alert.
func (r *round) attempt(ctx context.Context, recipient string, n view.Notification, now time.Time) bool {
	key := r.districtID + " " + recipient
	stored, _ := r.resends.Load(key)
	last, _ := stored.(resend)
	if last.at.After(now) {
		r.comeBack(last.at)
		return false
	}
	n.District, n.Sender = r.districtID, r.district.Names.District.In(n.Language)
	limited, cancel := context.WithTimeout(ctx, r.Config.HandlerTimeout)
	defer cancel()
	err := r.plugin.senderTo(n.To).SendNotification(limited, n)
	if err == nil {
		r.resends.Delete(key)
		return true
	}
	last.failures++
	last.at = now.Add(backoff.Delay(firstResend, lastResend, last.failures))
	r.resends.Store(key, last)
	r.comeBack(last.at)
	r.failures.Add(1)
	r.Config.Log.WarnContext(ctx, "a notice was not sent, and will be tried again", "district", r.districtID, "for", recipient, "error", err)
	return false
}
