package signin

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// grant is the stored form of a token, a session or an invitation.
type grant struct {
	Officer string          `json:"officer"`
	Created time.Time       `json:"made"`
	Expires time.Time       `json:"until"`
	By      engine.Identity `json:"by,omitzero"` // who issued a token or an invitation; zero for the command line
	// PasswordOnly marks a session that started without a second factor, or a token whose officer
	// made it when their post required none.
	PasswordOnly bool `json:"password_only,omitempty"`
	// Epoch is the district's epoch when the grant was issued. Only a token is valid in a later one.
	Epoch string `json:"epoch,omitempty"`
	// Service is set, in place of Officer, for the token of a service.
	Service *view.Service `json:"service,omitempty"`

	district, name string
}

// identity returns as whom a grant lets somebody in.
func (g *grant) identity() engine.Identity {
	return engine.Identity{District: g.district, Officer: g.Officer, Service: (*auth.Service)(g.Service)}
}

// hasHolder reports whether the officer of a grant has served since it was issued or, for a service,
// whether its district still stands alone.
func (g *grant) hasHolder(roster Roster) bool {
	if g.Service != nil {
		return roster.Organisation != nil && roster.Organisation.ContinuedBy() == ""
	}
	return roster.HasServedSince(g.Officer, g.Created)
}

// listGrants returns the grants of a table in the lineage of a district, including expired ones.
func (a *Access) listGrants(ctx context.Context, table kv.Table, district string) ([]grant, error) {
	districts, err := a.lineageDistricts(ctx, district)
	if err != nil {
		return nil, err
	}
	var all []grant
	for _, d := range districts {
		stored, err := kv.All[grant](ctx, a.items, table, d)
		if err != nil {
			return nil, explainUnreadable(err)
		}
		for _, item := range stored {
			item.Value.district, item.Value.name = item.District, item.Name
			all = append(all, item.Value)
		}
	}
	return all, nil
}

// issue stores g under the hash of a new secret, and returns the secret. A grant for a district that was continued
// goes to the continuing one. issue also deletes the lineage's expired grants in that table. The register records a
// token or an invitation first.
func (a *Access) issue(ctx context.Context, table kv.Table, g grant, life time.Duration) (secret string, _ grant, err error) {
	var random [32]byte
	rand.Read(random[:]) // never fails
	return a.issueWith(ctx, table, g, life, random)
}

// issueWith is issue with the random part of the secret.
func (a *Access) issueWith(ctx context.Context, table kv.Table, g grant, life time.Duration, random [32]byte) (secret string, _ grant, err error) {
	districts, err := a.lineageDistricts(ctx, g.district)
	if err != nil {
		return "", g, err
	}
	g.district = districts[0]
	district, officer := g.district, g.Officer
	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", g, err
	}
	roster, err := a.roster(ctx, district)
	if err != nil {
		return "", g, err
	}
	if g.Service == nil && !roster.HasServedSince(officer, now) {
		title := cmp.Or(roster.Title, i18n.Verbatim(district))
		return "", g, &engine.Error{
			Kind:    engine.ErrNotFound,
			Message: i18n.T("«%s» has no post in %s", officer, title),
			Noun:    errs.NounOfficer,
		}
	}
	secret = secretOf(table, district, random)
	g.name, g.Epoch = hash(secret), roster.Epoch
	isReset := false
	if table == kv.Invitation {
		_, err := a.loadAccount(ctx, g.identity())
		if isReset = err == nil; !isReset && !errors.Is(err, engine.ErrUnauthenticated) {
			return "", g, err
		}
	}
	if table != kv.Session {
		err = a.host.RecordCredential(ctx, core.Credential{
			IsInvitation: table == kv.Invitation, IsReset: isReset, ID: g.name[:idLength], For: g.identity(), By: g.By, Until: now.Add(life),
		})
	}
	if err != nil {
		return "", g, err
	}
	g, err = a.saveGrant(ctx, table, g, life)
	if err != nil {
		return "", g, err
	}
	return secret, g, a.deleteGrants(ctx, table, district, func(old *grant) bool { return !g.Created.Before(old.Expires) })
}

// saveGrant stores g, valid for life from now.
func (a *Access) saveGrant(ctx context.Context, table kv.Table, g grant, life time.Duration) (grant, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return g, err
	}
	g.Created, g.Expires = now, now.Add(life)
	return g, table.Put(ctx, a.items, g.district, g.name, g)
}

// deleteGrants deletes the matching grants of a table in the lineage of a district.
func (a *Access) deleteGrants(ctx context.Context, table kv.Table, district string, match func(*grant) bool) error {
	all, err := a.listGrants(ctx, table, district)
	if err != nil {
		return err
	}
	gone := map[string][]string{}
	for _, g := range all {
		if match(&g) {
			gone[g.district] = append(gone[g.district], g.name)
		}
	}
	for district, names := range gone {
		if err := table.Delete(ctx, a.items, district, names...); err != nil {
			return err
		}
	}
	return nil
}

// secretOf returns the district, a dot and 256 random bits. An invitation is typed from paper and lasts three
// days, so it has 100 bits, in five groups of letters and digits that do not look alike.
func secretOf(table kv.Table, district string, random [32]byte) string {
	if table != kv.Invitation {
		return district + "." + base64.RawURLEncoding.EncodeToString(random[:])
	}
	typed := base32.NewEncoding("23456789abcdefghijkmnpqrstuvwxyz").EncodeToString(random[:])
	return district + "." + strings.Join([]string{typed[:4], typed[4:8], typed[8:12], typed[12:16], typed[16:20]}, "-")
}

// secretPattern matches the results of secretOf.
var secretPattern = regexp.MustCompile(`^[a-z0-9]+([-_][a-z0-9]+)*\.([A-Za-z0-9_-]{43}|[a-z2-9-]{24})$`)

// authenticate returns the grant of a secret. It returns ErrUnauthenticated if the grant is
// missing or expired, if it is no token and of an earlier epoch, or if its officer has been without a post since it
// was issued. So a grant does not revive when a merger gives its officer's id to someone else.
func (a *Access) authenticate(ctx context.Context, table kv.Table, secret string) (grant, error) {
	if !secretPattern.MatchString(secret) {
		return grant{}, errUnauthenticated()
	}
	district, _, _ := strings.Cut(secret, ".")
	if err := a.host.Node.Health.CheckAnswering(district); err != nil {
		return grant{}, errmap.Wrap(err)
	}
	g, err := a.loadGrant(ctx, table, district, hash(secret))
	if err != nil {
		return grant{}, err
	}
	roster, err := a.roster(ctx, district)
	if err != nil {
		return grant{}, err
	}
	if !g.hasHolder(roster) || g.Epoch != roster.Epoch && table != kv.Token {
		return grant{}, errUnauthenticated()
	}
	return g, nil
}

// loadGrant returns a grant by name, or ErrUnauthenticated if it is missing or expired.
func (a *Access) loadGrant(ctx context.Context, table kv.Table, district, name string) (grant, error) {
	g, err := load[grant](ctx, a, table, district, name)
	if err != nil {
		return grant{}, err
	}
	g.district, g.name = district, name
	now, err := a.engine.Now(ctx)
	if err != nil {
		return grant{}, err
	}
	if !now.Before(g.Expires) {
		return grant{}, errUnauthenticated()
	}
	return g, nil
}

// load returns the value of an item, or ErrUnauthenticated if it is missing.
func load[T any](ctx context.Context, a *Access, table kv.Table, district, name string) (v T, err error) {
	value, err := table.Bytes(ctx, a.items, district, name)
	if value == nil {
		return v, cmp.Or(err, errUnauthenticated())
	}
	item := table.Item("", value) // without the name, which an error must not reveal
	item.District = district
	v, err = kv.Decode[T](item)
	return v, explainUnreadable(err)
}

func hash(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// explainUnreadable turns the error for an item that cannot be decoded into an error of the engine.
// It returns any other error as it is.
func explainUnreadable(err error) error {
	corrupt, ok := err.(*store.CorruptError) // the engine has already wrapped those of the store
	if !ok {
		return err
	}
	return &engine.Error{
		Kind:    engine.ErrCorrupt,
		Message: i18n.T("the sign-in data of «%s» cannot be read", corrupt.District),
		Err:     err,
	}
}

// AuthenticateSession returns the officer of a session cookie, or ErrUnauthenticated. Each
// call postpones the idle timeout.
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (engine.Identity, error) {
	who, seen, err := a.loadSession(ctx, secret)
	if err != nil {
		return engine.Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return engine.Identity{}, err
	}
	if now.Sub(seen.Created) > a.config.Idle/8 {
		// avoid a write on every request
		// Activity is a separate item, so that a write racing with a sign-out cannot revive the session.
		brief, cancel := context.WithTimeout(ctx, activityTimeout)
		defer cancel()
		if _, err = a.saveGrant(brief, kv.Seen, seen, a.config.Idle); errors.Is(err, engine.ErrUnavailable) {
			err = nil // pages can be read while nothing can be written; the next request tries again
		}
	}
	if err != nil {
		return engine.Identity{}, err
	}
	return who, nil
}

// activityTimeout is how long a request waits for the record of its session's activity.
const activityTimeout = time.Second

// PeekSession is AuthenticateSession for requests that a page sends by itself. It does not
// postpone the idle timeout.
func (a *Access) PeekSession(ctx context.Context, secret string) (engine.Identity, error) {
	who, _, err := a.loadSession(ctx, secret)
	return who, err
}

// loadSession returns the officer of a live session, and its last activity.
func (a *Access) loadSession(ctx context.Context, secret string) (who engine.Identity, seen grant, err error) {
	g, err := a.authenticate(ctx, kv.Session, secret)
	if err != nil {
		return who, seen, err
	}
	seen, err = a.loadGrant(ctx, kv.Seen, g.district, g.name)
	if err != nil {
		return who, seen, err
	}
	if err := a.checkFactor(ctx, &g); err != nil {
		return who, seen, err
	}
	return engine.Identity{District: g.district, Officer: g.Officer, Channel: auth.SignedIn}, seen, nil
}

// checkFactor returns ErrUnauthenticated for a grant that a password alone has earned, if its
// officer now has a post that requires a second factor.
func (a *Access) checkFactor(ctx context.Context, g *grant) error {
	if !g.PasswordOnly {
		return nil
	}
	needs, err := a.needsFactor(ctx, engine.Identity{District: g.district, Officer: g.Officer})
	if err == nil && needs {
		return errUnauthenticated()
	}
	return err
}

// StartSession starts a session without checking credentials, and returns the secret for its
// cookie. It is for officers whom an identity provider has authenticated, and for the demo.
func (a *Access) StartSession(ctx context.Context, district, officer string) (secret string, who engine.Identity, err error) {
	return a.startSession(ctx, district, officer, false)
}

func (a *Access) startSession(ctx context.Context, district, officer string, passwordOnly bool) (secret string, who engine.Identity, err error) {
	secret, g, err := a.issue(ctx, kv.Session, grant{district: district, Officer: officer, PasswordOnly: passwordOnly}, a.config.Session)
	if err != nil {
		return "", who, err
	}
	_, err = a.saveGrant(ctx, kv.Seen, g, a.config.Idle)
	if err != nil {
		return "", who, err
	}
	err = a.deleteGrants(ctx, kv.Seen, district, func(old *grant) bool { return g.Created.After(old.Expires) })
	if err != nil {
		return "", who, err
	}
	return secret, engine.Identity{District: g.district, Officer: officer, Channel: auth.SignedIn}, nil
}

// SignOut ends a session. It is not an error if the session has already ended.
func (a *Access) SignOut(ctx context.Context, secret string) error {
	g, err := a.authenticate(ctx, kv.Session, secret)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return a.deleteGrants(ctx, kv.Session, g.district, func(old *grant) bool { return old.name == g.name })
}

// AuthenticateToken returns the officer or the service of a bearer token, or ErrUnauthenticated or
// [ErrUnapproved]. For a service, the caller adds whom it acts for; the engine checks whether it may.
func (a *Access) AuthenticateToken(ctx context.Context, secret string) (engine.Identity, error) {
	g, err := a.authenticate(ctx, kv.Token, secret)
	if err != nil {
		return engine.Identity{}, err
	}
	if err := a.checkToken(ctx, &g); err != nil {
		return engine.Identity{}, err
	}
	who := g.identity()
	who.Channel = auth.WithToken
	return who, nil
}

// checkToken returns ErrUnauthenticated if whoever made a token could not make it today, or if its district has left.
// Otherwise it returns ErrUnapproved while the district awaits approval.
func (a *Access) checkToken(ctx context.Context, g *grant) error {
	state, err := a.host.Districts.Register(ctx, g.district)
	switch {
	case err != nil:
	case !state.KeepsTokens(g.Epoch):
		err = errUnauthenticated()
	case g.Service != nil:
		err = a.checkIssuer(ctx, g)
	default:
		err = a.checkFactor(ctx, g)
	}
	if err != nil || !state.AwaitsApproval() {
		return err
	}
	return &engine.Error{
		Kind:    ErrUnapproved,
		Message: i18n.T("the database was restored or moved, and no administrator has approved it yet"),
		Hint:    i18n.T("keep the token, and try again later"),
	}
}
