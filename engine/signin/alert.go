package signin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

const (
	// tokenNotice is the longest advance warning that administrators get before an API token expires.
	tokenNotice = 14 * 24 * time.Hour
	// temporaryTokenLifetime is the lifetime below which a token is assumed to be temporary, so that its expiry needs
	// no warning.
	temporaryTokenLifetime = 7 * 24 * time.Hour
)

// notice returns the warning period for an API token: how long before its expiry administrators are told to replace it.
// The period is a third of the token's lifetime, up to 14 days. For example, a 30-day token gets 10 days' warning.
//
// The result is 0 if the lifetime is under a week, because such a token is assumed to be temporary.
func (g *grant) notice() time.Duration {
	lifetime := g.Expires.Sub(g.Created)
	if lifetime < temporaryTokenLifetime {
		return 0
	}
	return min(tokenNotice, lifetime/3)
}

// isReplacedBy reports whether a newer API token appears to be the successor of g, so that nobody needs a warning that
// g will expire. The caller must pass a token of the same officer or service.
//
// A successor lasts at least a week, and expires later than g. It must also be recent, because an older token is
// assumed to be for a different program. The cut-off is twice g's warning period: if warnings start 14 days before g
// expires, a successor is issued at most 28 days before g expires.
func (g *grant) isReplacedBy(other grant) bool {
	isLasting := other.notice() > 0
	expiresLater := other.Expires.After(g.Expires)
	isIssuedNearExpiry := g.Expires.Sub(other.Created) <= 2*g.notice()
	return isLasting && expiresLater && isIssuedNearExpiry
}

// Alerts returns an expiry alert for each API token that has not been replaced yet, so that administrators can replace
// it in time. It covers all reachable districts.
//
// An alert is due (needs action) from 14 days before the token expires until 14 days after. For a token that lasts
// under six weeks, a third of its lifetime is used instead of 14 days. A token that lasts under a week is assumed to be
// temporary, and its alert never becomes due.
//
// The result includes alerts that are not due yet, so that monitoring can count down to them. A due alert is omitted if
// the token is unusable anyway, for example because its officer has left. Alerts checks no permissions and writes
// nothing.
func (a *Access) Alerts(ctx context.Context) ([]adminview.Alert, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}

	// Ignore the error if it says only that some districts are unreachable. In that case items has the tokens of the
	// other districts.
	items, err := a.host.Districts.Items(ctx, kv.Token, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, err
	}

	var alerts []adminview.Alert
	for _, tokens := range tokensByHolder(items) {
		for _, token := range tokens {
			left := token.Expires.Sub(now) - token.notice()
			alert := adminview.Alert{What: "token", District: token.district, Left: left}
			// Drop the alert if the token has been replaced or is long expired. The alert is due for one warning period
			// (token.notice) before the expiry and one after, so two periods in all.
			isLongExpired := alert.Left < -2*token.notice()
			if isLongExpired || slices.ContainsFunc(tokens, token.isReplacedBy) {
				continue
			}

			// Add an explanation only to a due alert, because that requires reading the district's configuration. The
			// other alerts are only for monitoring to count down.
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

// tokenHolder identifies the owner of an API token: an officer or a service in a district.
type tokenHolder struct{ district, officer, service string }

// tokensByHolder decodes stored API tokens, and groups them by the officer or service that owns them. It skips a token
// that cannot be decoded, because nobody can authenticate with such a token.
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

// explain fills in the Cause and Remedy of an alert about an expiring API token, and reports whether the alert should
// be shown. It returns false if the token is unusable anyway, for example because its officer has left, or if the
// district's staff list cannot be read.
func (a *Access) explain(ctx context.Context, alert *adminview.Alert, token *grant) bool {
	// Ignore the error, so that one unreadable district does not suppress the alerts of the others.
	roster, err := a.roster(ctx, token.district)
	if err != nil {
		return false
	}

	// Skip a district that was relocated to another database, because its tokens are managed there. Use the cache,
	// because the same test in checkToken reads the store and so can fail.
	if meta := a.host.Node.ConfigLogs.LastMetadata(token.district); meta != nil && meta.HasLeft {
		return false
	}
	// A token needs no replacement if its owner is gone or if it is permanently invalid. Other errors from checkToken
	// may be temporary, such as a restore that awaits approval, so keep the alert for those.
	if !token.hasHolder(roster) || errors.Is(a.checkToken(ctx, token), errs.ErrUnauthenticated) {
		return false
	}

	holder := cmp.Or(token.serviceName(), token.Officer)
	expiry := view.FormatTime(token.Expires, roster.Zone)
	alert.Cause = i18n.T("The API token %s, issued to “%s”, is valid only until %s.", token.id(), holder, expiry)
	alert.Remedy = i18n.T("Issue a new token to the program that uses it, or revoke it if it is no longer needed.")
	return true
}
