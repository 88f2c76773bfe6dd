package signin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/view"
)

const (
	// tokenNotice is how long before a token expires somebody must replace it.
	tokenNotice = 14 * 24 * time.Hour
	// temporaryToken is the life below which a token is meant to expire.
	temporaryToken = 7 * 24 * time.Hour
)

// notice returns how long before its expiry a token must be replaced, or 0 if it is temporary.
func (g *grant) notice() time.Duration {
	if life := g.Expires.Sub(g.Created); life >= temporaryToken {
		return min(tokenNotice, life/3)
	}
	return 0
}

// isReplacedBy reports whether another token of the same holder was issued to succeed this one. One that was issued
// long before the expiry is taken to belong to another program.
func (g *grant) isReplacedBy(other grant) bool {
	return other.notice() > 0 && other.Expires.After(g.Expires) && g.Expires.Sub(other.Created) <= 2*g.notice()
}

// Alerts returns an alert for each token that has not been replaced, in all reachable districts. It is due 14 days
// before the expiry, or in the last third of a life shorter than six weeks. It stays due for as long again
// afterwards, unless the token is revoked or the district issues another. The alert for a token that lives less than
// a week counts down to the expiry, and is never due. Alerts checks no right and writes nothing.
func (a *Access) Alerts(ctx context.Context) (all []view.Alert, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}
	items, err := a.host.Districts.Items(ctx, kv.Token, "")
	if _, err = directory.Missing(err); err != nil {
		return nil, err
	}
	byHolder := map[[3]string][]grant{}
	for _, item := range items {
		if g, err := kv.Decode[grant](item); err == nil { // a token that cannot be read lets nobody in
			g.district, g.name = item.District, item.Name
			holder := [3]string{g.district, g.Officer, g.serviceName()}
			byHolder[holder] = append(byHolder[holder], g)
		}
	}
	for _, tokens := range byHolder {
		for _, g := range tokens {
			alert := view.Alert{What: "token", District: g.district, Left: g.Expires.Sub(now) - g.notice()}
			if alert.Left < -2*g.notice() || slices.ContainsFunc(tokens, g.isReplacedBy) {
				continue
			}
			if !alert.IsDue() || a.explain(ctx, &alert, &g) { // only a due alert is worth reading a register for
				all = append(all, alert)
			}
		}
	}
	return all, nil
}

func (g *grant) serviceName() string {
	if g.Service == nil {
		return ""
	}
	return g.Service.Name
}

// explain adds the cause and the remedy to the alert about a token. It reports false if the token is of no use here
// anyway, or its district cannot be read.
func (a *Access) explain(ctx context.Context, alert *view.Alert, g *grant) bool {
	roster, err := a.roster(ctx, g.district)
	if meta := a.host.Node.Registers.LastMetadata(g.district); meta != nil && meta.HasLeft { // its tokens went along
		return false
	}
	if err != nil || !g.hasHolder(roster) || errors.Is(a.checkToken(ctx, g), engine.ErrUnauthenticated) {
		return false
	}
	alert.Cause = i18n.T("The token %s of «%s» is valid only until %s.", g.name[:idLength], cmp.Or(g.serviceName(), g.Officer), view.FormatTime(g.Expires, roster.Zone))
	alert.Remedy = i18n.T("Issue a new token to the program that uses it, or revoke it if it is no longer needed.")
	return true
}
