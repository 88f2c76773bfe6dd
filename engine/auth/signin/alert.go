package signin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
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
	lifetime := g.Expires.Sub(g.Created)
	if lifetime < temporaryToken {
		return 0
	}
	return min(tokenNotice, lifetime/3)
}

// isReplacedBy reports whether another token of the same holder was issued to succeed this one. One that was issued
// long before the expiry is taken to belong to another program.
func (g *grant) isReplacedBy(other grant) bool {
	isLasting := other.notice() > 0
	expiresLater := other.Expires.After(g.Expires)
	isIssuedNearExpiry := g.Expires.Sub(other.Created) <= 2*g.notice()
	return isLasting && expiresLater && isIssuedNearExpiry
}

// Alerts returns alerts about the expiry of tokens that have not been replaced, in all reachable districts. An alert is
// due 14 days before the expiry, or in the last third of a life shorter than six weeks. It stays due for as long again
// after the expiry, unless the token is revoked, is replaced or is of no use for another reason. The alert for a token
// that lives less than a week only counts down to the expiry, and then ends. Alerts checks no right and writes nothing.
func (a *Access) Alerts(ctx context.Context) ([]adminview.Alert, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}

	// Missing drops the error that says that only some districts did not answer. items then has those of the others.
	items, err := a.host.Districts.Items(ctx, kv.Token, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, err
	}

	var alerts []adminview.Alert
	for _, tokens := range tokensByHolder(items) {
		for _, token := range tokens {
			left := token.Expires.Sub(now) - token.notice()
			alert := adminview.Alert{What: "token", District: token.district, Left: left}
			// An alert about a token that nobody revokes must end some time, and one about a replaced token asks for
			// what has been done. Left is -notice at the expiry, so the alert outlasts that by one more notice.
			isLongExpired := alert.Left < -2*token.notice()
			if isLongExpired || slices.ContainsFunc(tokens, token.isReplacedBy) {
				continue
			}

			// Only a due alert is worth reading a register for. The others are returned without a cause, so that
			// monitoring can count down to them.
			if alert.IsDue() {
				if isRelevant := a.explain(ctx, &alert, &token); !isRelevant {
					continue
				}
			}
			alerts = append(alerts, alert)
		}
	}
	return alerts, nil
}

// tokenHolder is the officer or the service of a district as whom a token acts.
type tokenHolder struct{ district, officer, service string }

// tokensByHolder decodes stored tokens and groups them. It skips a token that cannot be read, which lets nobody in.
func tokensByHolder(items []store.Item) map[tokenHolder][]grant {
	byHolder := map[tokenHolder][]grant{}
	for _, item := range items {
		token, err := kv.Decode[grant](item)
		if err != nil {
			continue
		}
		token.district = item.District
		token.name = item.Name

		holder := tokenHolder{district: token.district, officer: token.Officer, service: token.serviceName()}
		byHolder[holder] = append(byHolder[holder], token)
	}
	return byHolder
}

func (g *grant) serviceName() string {
	if g.Service == nil {
		return ""
	}
	return g.Service.Name
}

// explain adds the cause and the remedy to the alert about a token. It reports false if the token is of no use here
// anyway, or if the roster of its district cannot be read.
func (a *Access) explain(ctx context.Context, alert *adminview.Alert, token *grant) bool {
	// One district that cannot be read must not suppress the alerts of the others, so the error is dropped.
	roster, err := a.roster(ctx, token.district)
	if err != nil {
		return false
	}

	// A district that has moved to another database took its tokens along. checkToken refuses them too, but this test
	// reads nothing from the store, and so cannot fail. meta is nil if this node has none in memory.
	if meta := a.host.Node.ConfigLogs.LastMetadata(token.district); meta != nil && meta.HasLeft {
		return false
	}
	// A token that has lost its holder, or that checkToken finds invalid, needs no successor. Any other error of
	// checkToken, such as that the district awaits approval, may be temporary, so the alert stays.
	if !token.hasHolder(roster) || errors.Is(a.checkToken(ctx, token), errs.ErrUnauthenticated) {
		return false
	}

	holder := cmp.Or(token.serviceName(), token.Officer)
	expiry := view.FormatTime(token.Expires, roster.Zone)
	alert.Cause = i18n.T("The token %s of «%s» is valid only until %s.", token.id(), holder, expiry)
	alert.Remedy = i18n.T("Issue a new token to the program that uses it, or revoke it if it is no longer needed.")
	return true
}
