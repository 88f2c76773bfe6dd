package notification

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// subscriptionName is a name that [Engine.On] does not accept.
	subscriptionName = "engine:notices"
	// roundInterval is the longest time between two rounds of a ward in working hours.
	roundInterval = 5 * time.Minute
	// A notice that has failed waits firstResend, and twice as long each time up to lastResend.
	firstResend = 15 * time.Second
	lastResend  = 15 * time.Minute
	// maxRounds is how many wards have their round at a time.
	maxRounds = 8
)

// schedule is when this engine does what for notices. Losing it only makes that earlier.
type schedule struct {
	rounds  sync.Map // *time.Time of the next round, by district; without one it is due
	quietAt sync.Map // the time.Time at which a round was last left out, by district
	resends sync.Map // resend by district and recipient

	roundSlots chan struct{} // a semaphore of maxRounds slots
	failures   atomic.Int64
}

// resend is when a notice that has failed is tried again, and how often it has failed in a row.
type resend struct {
	at       time.Time
	failures int
}

// holdRounds is the job that holds the rounds that are due. There are none while the clock is in doubt. On a
// virtual clock they are held one after the other, so that a scenario runs the same way every time.
func (nf *notifier) holdRounds(ctx context.Context) (again bool, err error) {
	now, err := nf.Node.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	names, err := nf.Node.Directory.Names(ctx)
	running := new(now.Add(roundInterval))
	due := slices.DeleteFunc(names, func(district string) bool {
		next, ok := nf.rounds.Load(district)
		return ok && next.(*time.Time).After(now)
	})
	for _, district := range due {
		nf.rounds.Store(district, running)
	}
	quiet := nf.quietAmong(ctx, due)
	var rounds sync.WaitGroup
	errs := make([]error, len(due))
	for i, district := range due {
		if quiet[district] {
			nf.quietAt.Store(district, now)
			continue
		}
		nf.roundSlots <- struct{}{}
		rounds.Go(func() {
			defer func() { <-nf.roundSlots }()
			r := &round{notifier: nf, districtID: district, next: *running}
			if err := r.hold(ctx); err != nil {
				r.next, errs[i] = now.Add(time.Minute), fmt.Errorf("%s: %w", district, err)
			}
			nf.rounds.CompareAndSwap(district, running, &r.next) // unless news has come meanwhile
		})
		if nf.IsVirtual {
			rounds.Wait()
		}
	}
	rounds.Wait()
	return false, errors.Join(tenant.Wrap(err), errors.Join(errs...))
}

// quietAmong returns those of many districts that can have nothing to tell, so that their registers need not be
// read: they are no ward, or have no entry, list or alert. In doubt a district is not quiet.
func (nf *notifier) quietAmong(ctx context.Context, districts []string) map[string]bool {
	if len(districts) <= node.FewDistricts {
		return nil
	}
	logs, _ := nf.Node.Logs(ctx, districts...)
	outlines, _ := nf.Node.Outlines(ctx, logs)
	quiet, isEmpty := map[string]bool{}, map[string]bool{}
	for _, d := range logs {
		isEmpty[d.Name] = d.Log == 0
	}
	for _, o := range outlines {
		if o.ContinuedBy != "" || o.HasLeft || isEmpty[o.District] && !o.HasLists && len(o.Continues) == 0 {
			quiet[o.District] = true
		}
	}
	if len(quiet) == 0 {
		return nil
	}
	alerts, err := nf.Items(ctx, kv.Alert, "")
	if err != nil {
		return nil
	}
	for _, item := range alerts {
		delete(quiet, item.District)
	}
	return quiet
}

// wasQuiet reports whether the ward had nothing to tell at some time since it opened on a day. Its officers
// then needed no morning notice.
func (r *round) wasQuiet(today calendar.Date) bool {
	at, ok := r.quietAt.Load(r.districtID)
	cal := r.district.Calendar()
	return ok && !at.(time.Time).Before(cal.NextOpen(cal.Midnight(today)))
}

// round sends the notices of one ward.
type round struct {
	*notifier
	districtID string
	district   *describe.District
	site       string
	news       []news
	next       time.Time // when the ward needs another
}

// hold does the round, unless another engine is at it. A district that is closed, or that another continues,
// sends only alerts.
func (r *round) hold(ctx context.Context) error {
	ctx, q, err := core.Begin(ctx, r.Engine.Operator(), core.Present)
	if err == nil {
		r.district, err = q.District(ctx, r.districtID)
	}
	if errors.Is(err, errs.ErrNotFound) || err == nil && r.district.Register.HasLeft() {
		return nil
	}
	if err != nil {
		return err
	}
	now, isOpen, err := r.clock(ctx)
	if err != nil {
		return err
	}
	alertErr := r.sendAlerts(ctx, now)
	if !isOpen || r.district.Organisation().ContinuedBy() != "" {
		return alertErr
	}
	r.site = strings.TrimSuffix(r.config.URL, "/")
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

// clock returns the time, and whether the ward is open. If it is not, the next round is when it opens.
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

// comeBack asks for another round by an instant.
func (r *round) comeBack(at time.Time) {
	if at.Before(r.next) {
		r.next = at
	}
}

// saveItems stores what the round has done, even if the engine is stopping. Otherwise a notice would come again.
func (r *round) saveItems(ctx context.Context, district string, items ...store.Item) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.Config.Lease)
	defer cancel()
	return tenant.Wrap(kv.Write(ctx, r.Store, district, items...))
}

// send sends a notice unless the ward has closed or the last one to its recipient has just failed, and
// reports whether it was accepted. recipient is an officer's id or a case's.
func (r *round) send(ctx context.Context, recipient string, n view.Notification) bool {
	now, isOpen, _ := r.clock(ctx) // a clock that fails is not open
	return isOpen && r.attempt(ctx, recipient, n, now)
}

// attempt is send at any hour.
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
	err := r.config.senderTo(n.To).SendNotification(limited, n)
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
