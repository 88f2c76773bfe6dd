package notification

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// Somebody must act once the mail server or the gateway has been unreachable for outageGrace, or one officer's
// notifications have failed for notificationGrace.
const (
	outageGrace       = time.Hour
	notificationGrace = 24 * time.Hour
)

var readTheLog = i18n.T("Ask the server's operator to find the error in the server log. Once it is fixed, the notifications are sent automatically.")

// outages lists the senders that are paused, and the officers whom this engine fails to reach. Package admin lists
// the parked cases and the dead letters.
func (nf *notifier) outages(ctx context.Context, now time.Time) (all []view.Alert, err error) {
	pauses, err := kv.All[districts.Pause](ctx, nf.Store, kv.Pause, kv.WholeStore)
	for _, p := range pauses {
		cause := map[string]i18n.Text{
			mailDestination:    i18n.T("The mail server is not accepting messages, so notifications are waiting."),
			gatewayDestination: i18n.T("The gateway is not accepting messages, so notifications are waiting."),
		}[p.Name]
		if !cause.IsZero() && p.Value.IsCurrent(now) {
			all = append(all, view.Alert{
				What: "notifications", Left: outageGrace - min(now.Sub(p.Value.Since), p.Value.Until.Sub(p.Value.Since)), Cause: cause, Err: errors.New(cmp.Or(p.Value.Error, p.Name)),
				Remedy: readTheLog,
			})
		}
	}
	for key, stored := range nf.failedAt.Range {
		if who, f := key.([2]string), stored.(failures); now.Sub(f.last) < notificationGrace {
			all = append(all, view.Alert{
				What: "notifications", District: who[0], Left: notificationGrace - f.last.Sub(f.first), Remedy: readTheLog,
				Cause: i18n.T("The notifications to %s keep failing.", who[1]),
			})
		}
	}
	return all, errmap.Wrap(err)
}
