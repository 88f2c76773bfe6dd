package admin

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/view"
)

// The alerts about messages that were not delivered. Left is how long after the first failure somebody must act.
var (
	waitingEvents = view.Alert{
		What: "delivery", Left: time.Hour,
		Cause:  i18n.T("Another program is not accepting case events."),
		Remedy: i18n.T("Find the error on the webhooks page or in the server log. The events are kept and retried automatically."),
	}
	waitingEpoch = view.Alert{
		What: "delivery", Left: time.Hour,
		Cause:  i18n.T("Another program has not accepted the event that reports a restore or failover, so all case events are waiting."),
		Remedy: i18n.T("Find the error on the webhooks page or in the server log. A program that rejects the type district.epoch must be changed to accept it."),
	}
	waitingNotifications = view.Alert{
		What: "notifications", Left: 24 * time.Hour, Remedy: readTheLog,
		Cause: i18n.T("A notification to an applicant keeps failing."),
	}
	rejectedEvents = view.Alert{
		What: "dead_letter", Left: time.Hour,
		Cause:  i18n.T("Another program has rejected case events."),
		Remedy: i18n.T("Find the error on the webhooks page or in the server log. Once that program is fixed, retry the events."),
	}
	// The cause of rejectedNotifications names the recipients, so deliveryAlerts adds it.
	rejectedNotifications = view.Alert{
		What: "notification_rejected", Left: 24 * time.Hour,
		Remedy: i18n.T("Tell these people in another way, and then correct or remove the address."),
	}
)

const (
	// maxNamed is how many rejected notifications an alert names.
	maxNamed = 10
	// minNotificationAttempts keeps a notification that has failed just before closing time from raising an alert overnight. With
	// fewer attempts, its countdown stops an hour before the end.
	minNotificationAttempts = 10
)

// deliveryAlerts returns the alerts about the parked cases and the dead letters of this engine's subscriptions, and
// about rejected notifications. There is one of each kind for a lineage, dated by its oldest failure.
func deliveryAlerts(ctx context.Context, host *core.Engine, now time.Time) (all []view.Alert, err error) {
	subs := host.Node.Subscriptions.All()
	if len(subs) == 0 {
		return nil, nil
	}
	index, named := map[[2]string]int{}, map[int][]string{}
	add := func(a view.Alert, log, subscription string, since time.Time, reason subscription.Reason) int {
		lineage, _, _ := host.Districts.LineageOf(ctx, log)
		a.District = cmp.Or(lineage, log)
		a.Left -= now.Sub(since)
		a.Err = fmt.Errorf("%s: %s", subscription, reason.Error)
		key := [2]string{a.Cause.EN, a.District}
		i, isKnown := index[key]
		if !isKnown {
			i = len(all)
			index[key] = i
			all = append(all, a)
		} else if a.Left < all[i].Left {
			all[i] = a
		}
		return i
	}
	parked, parkedErr := host.Districts.Parked(ctx, "")
	for _, p := range parked {
		switch {
		case !p.HasFailed() || subs[p.Subscription] == nil:
		case subscription.IsBuiltIn(p.Subscription):
			if p.Attempts < minNotificationAttempts {
				p.Since = calendar.Later(p.Since, now.Add(time.Hour-waitingNotifications.Left))
			}
			if p.Attempts > 0 { // the others only wait for a sender that is paused, which has its own alert
				add(waitingNotifications, p.District, p.Subscription, p.Since, p.Reason)
			}
		case p.Case == uuid.Nil:
			add(waitingEpoch, p.District, p.Subscription, p.Since, p.Reason)
		default:
			add(waitingEvents, p.District, p.Subscription, p.Since, p.Reason)
		}
	}
	letters, lettersErr := host.Districts.DeadLetters(ctx, "")
	for _, l := range letters {
		if now.Sub(l.Since) >= subscription.DeadLetterAge {
			continue
		}
		if l.Officer == "" && !subscription.IsBuiltIn(l.Subscription) {
			if subs[l.Subscription] != nil {
				add(rejectedEvents, l.District, l.Subscription, l.Since, l.Reason)
			}
		} else if i := add(rejectedNotifications, l.District, "notifications", l.Since, l.Reason); len(named[i]) < maxNamed {
			named[i] = append(named[i], cmp.Or(l.Officer, l.Number))
		}
	}
	for i, names := range named {
		all[i].Cause = i18n.T("Notifications were rejected, most likely for a wrong address: %s.", strings.Join(names, ", "))
	}
	_, err = directory.Missing(cmp.Or(parkedErr, lettersErr))
	return all, errmap.Wrap(err)
}
