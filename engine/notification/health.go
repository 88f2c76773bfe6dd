package notification

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// outageGrace is how long the mail server or the gateway may be unreachable before somebody must act.
const outageGrace = time.Hour

// outages lists the senders that are paused. The core lists the parked cases and the dead letters.
func (nf *notifier) outages(ctx context.Context, now time.Time) (all []view.Alert, err error) {
	pauses, err := kv.All[tenant.Pause](ctx, nf.Store, kv.Pause, kv.WholeStore)
	for _, p := range pauses {
		cause := map[string]i18n.Text{
			mailDestination:    {VI: "Máy chủ thư không nhận thư, nên các thông báo đang phải chờ.", EN: "The mail server takes no messages, so notices are waiting."},
			gatewayDestination: {VI: "Cổng tin nhắn không nhận tin, nên các thông báo đang phải chờ.", EN: "The gateway takes no messages, so notices are waiting."},
		}[p.Name]
		if !cause.IsZero() && p.Value.IsCurrent(now) {
			all = append(all, view.Alert{
				What: "notices", Left: outageGrace - now.Sub(p.Value.Since), Cause: cause, Err: errors.New(cmp.Or(p.Value.Error, p.Name)),
				Remedy: i18n.T("Người vận hành máy chủ tìm lỗi trong nhật ký máy chủ. Sửa xong thì thông báo tự được gửi.",
					"The server's operator finds the error in the server log. Once it is fixed, the notices are sent by themselves."),
			})
		}
	}
	return all, tenant.Wrap(err)
}
