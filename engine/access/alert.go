package access

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/view"
)

const (
	// tokenNotice is how long before a token expires somebody must replace it.
	tokenNotice = 14 * 24 * time.Hour
	// temporaryToken is the life below which a token is meant to expire.
	temporaryToken = 7 * 24 * time.Hour
)

// Alerts returns an alert for the token of each officer and service that expires last, in all districts that answer.
// It is due 14 days before the expiry, or in the last third of a life shorter than six weeks. It stays due for as long
// again afterwards, unless the token is revoked or the district issues another. The alert for a token that lives less
// than a week counts down to the expiry, and is never due. Alerts checks no right and writes nothing.
func (a *Access) Alerts(ctx context.Context) (all []view.Alert, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}
	items, err := a.host.Items(ctx, kv.Token, "")
	if _, err = node.Missing(err); err != nil {
		return nil, err
	}
	type holder struct{ district, officer, service string }
	latest := map[holder]grant{}
	for _, item := range items {
		g, err := kv.Decode[grant](item)
		g.district, g.name = item.District, item.Name
		h := holder{district: g.district, officer: g.Officer}
		if g.Service != nil {
			h.service = g.Service.Name
		}
		if err == nil && g.Expires.After(latest[h].Expires) { // a token that cannot be read lets nobody in
			latest[h] = g
		}
	}
	for h, g := range latest {
		var notice time.Duration
		if life := g.Expires.Sub(g.Created); life >= temporaryToken {
			notice = min(tokenNotice, life/3)
		}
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
			alert.Cause = i18n.Textf("Khóa truy cập %s của «%s» chỉ dùng được đến %s.", "The token %s of «%s» is valid only until %s.",
				g.name[:idLength], cmp.Or(h.service, h.officer), view.FormatTime(g.Expires, roster.Zone))
			alert.Remedy = i18n.T("Cấp khóa mới cho chương trình đang dùng khóa này, hoặc thu hồi nếu không cần nữa.",
				"Issue a new token to the program that uses it, or revoke it if it is no longer needed.")
		}
		all = append(all, alert)
	}
	return all, nil
}
