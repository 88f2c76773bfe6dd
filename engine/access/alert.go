package access

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/view"
)

// tokenNotice is how long before a token expires somebody must replace it.
const tokenNotice = 14 * 24 * time.Hour

// Alerts returns an alert for each token, in all districts that answer. It is due 14 days before the token expires,
// or in the last third of a life shorter than six weeks. It stays due for as long again after the expiry, unless the
// token is revoked or the district issues another. Alerts checks no right and writes nothing.
func (a *Access) Alerts(ctx context.Context) (all []view.Alert, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}
	items, err := a.host.Items(ctx, kv.Token, "")
	if _, err = node.Missing(err); err != nil {
		return nil, err
	}
	for _, item := range items {
		g, err := kv.Decode[grant](item)
		if err != nil {
			continue // it lets nobody in
		}
		g.district, g.name = item.District, item.Name
		notice := min(tokenNotice, g.Expires.Sub(g.Created)/3)
		alert := view.Alert{What: "token", District: g.district, Left: g.Expires.Sub(now) - notice}
		if alert.Left < -2*notice {
			continue
		}
		if alert.IsDue() { // only these are shown, so only these are worth reading a register for
			roster, err := a.roster(ctx, g.district)
			if o := a.host.Node.Districts.LastOutline(g.district); o != nil && o.HasLeft { // its tokens went along
				continue
			}
			if err != nil || !g.hasHolder(roster) || errors.Is(a.checkToken(ctx, &g), engine.ErrUnauthenticated) {
				continue
			}
			holder := g.Officer
			if g.Service != nil {
				holder = g.Service.Name
			}
			alert.Cause = i18n.Textf("Khóa truy cập %s của «%s» chỉ dùng được đến %s.", "The token %s of «%s» is valid only until %s.",
				g.name[:idLength], holder, view.FormatTime(g.Expires, roster.Zone))
			alert.Remedy = i18n.T("Cấp khóa mới cho chương trình đang dùng khóa này, rồi thu hồi khóa cũ.",
				"Issue a new token to the program that uses it, and then revoke the old one.")
		}
		all = append(all, alert)
	}
	return all, nil
}
